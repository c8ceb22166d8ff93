/* upgrade/entry.h: decodes a log entry of any release into today's message.
 *
 *     struct pb_box box;
 *     st = exch_open(&box, bytes);
 *     const Hr__ExchEntry *entry = box.message;
 *     ...
 *     pb_close(&box);
 *
 * Reading entries this way keeps their old formats within this module.  A stored entry is never
 * rewritten, so its hash stays the same.  Pure, except that it allocates. */
#ifndef NODE_UPGRADE_ENTRY_H
#define NODE_UPGRADE_ENTRY_H

#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"

/* Unpack an entry of an exchange log into a new box.  Call pb_close whatever the status.
 *
 * STATUS_NEWER  a later release wrote the entry, and this one cannot interpret it.  Conclude
 *               nothing from it, nor from entries that seem to be missing beside it.
 * Other failures are STATUS_MALFORMED and STATUS_TOO_BIG. */
MUST_USE enum status exch_open(struct pb_box *box, struct view entry);

/* Like exch_open, for an entry of a publication log. */
MUST_USE enum status pub_open(struct pb_box *box, struct view entry);

/* Whether the entry withdraws a result because it was erased, which implies no doubt about its
 * value. */
bool pub_erases(const Hr__PubEntry *entry);

/* Whether this entry of a publication log needs a later release to be interpreted. */
bool pub_is_newer(struct view entry);

/* Whether a decision was recorded in format 1.  That format's contract used the same terms with
 * other meanings, so today's rules and facts cannot refute such a decision. */
bool exch_is_old(const Hr__Decided *decided);

#endif
