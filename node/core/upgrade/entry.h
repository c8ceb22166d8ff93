/* upgrade/entry.h: an entry of a log, whatever release wrote it, as the message of today.
 *
 *   struct pb_box box;
 *   st = exch_open(&box, bytes);
 *   const Hr__ExchEntry *e = box.message;
 *   ...
 *   pb_close(&box);
 *
 * Everybody reads these entries in this way, so only this room knows their old forms.  An
 * entry keeps its bytes, and so its hash: nobody writes it anew.  Pure but for memory. */
#ifndef NODE_UPGRADE_ENTRY_H
#define NODE_UPGRADE_ENTRY_H

#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"

/* Unpack an entry into a new box.  Call pb_close whatever the status.
 *
 * STATUS_OK
 * STATUS_NEWER      a later release wrote it, and this one cannot tell what it says.  Nothing
 *                   may be concluded from it, and nothing from what is missing beside it.
 * STATUS_MALFORMED, STATUS_TOO_BIG */
MUST_USE enum status exch_open(struct pb_box *box, struct view entry);

/* The same for an entry of a publication log. */
MUST_USE enum status pub_open(struct pb_box *box, struct view entry);

/* Whether it says that its hospital erased a result: nothing is said against the value. */
bool pub_erases(const Hr__PubEntry *e);

/* Whether a later release wrote this entry of a publication log. */
bool pub_is_newer(struct view entry);

/* Whether a decision was recorded in format 1: under the first contract, which said other
 * things in the same words, so that today's rules and facts refute nothing in it. */
bool exch_is_old(const Hr__Decided *d);

#endif
