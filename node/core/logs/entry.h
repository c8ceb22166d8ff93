/* entry.h: checks what others write into their logs before it is kept and passed on.
 *
 * Source: DESIGN 6.  Entries of publication logs are many and for everybody, so they must have
 * the shape of one.  Fields and kinds that a later version adds are accepted.  Pure. */
#ifndef NODE_LOGS_ENTRY_H
#define NODE_LOGS_ENTRY_H

#include "crypto/tlog/origin.h"
#include "proto/status.h"
#include "proto/view.h"

/* A Correct of today takes 120 bytes; the rest is for later versions. */
enum { PUB_ENTRY_BYTES_MAX = 512 };

/* Check one entry. An entry of a pub log is a Publish, Correct, Withdraw or Digest with fields
 * of the right lengths, or of an unknown kind, and has at most PUB_ENTRY_BYTES_MAX bytes. An
 * entry of an exch log only has to be small enough: who cannot read it must still be able to
 * follow the log, as its author's later entries, and the members' receipts, stand in the same
 * tree. STATUS_OK, STATUS_MALFORMED (not an entry). */
MUST_USE enum status entry_check(enum origin_log log, struct view entry);

/* Whether it is a code of the national list of clinical departments, like 03 or 03.01. Anything
 * else in an entry is text that somebody made up. */
bool entry_department(const char *code);

#endif
