/* linked.h: tells which logs continue an earlier log of the same member.
 *
 * Source: DESIGN 6 (pub given up after a fork), 10 (restore).  Such a log counts as unlinked
 * until the `members` document names it: until then only its author claims that it is not a
 * second history.  Pure. */
#ifndef NODE_LOGS_LINKED_H
#define NODE_LOGS_LINKED_H

#include "node/core/charter/charter.h"
#include "store/store.h"

/* Is the log `origin` the first one of its member, or named by the members document? An exch
 * log is the first one unless our copy begins with a `Recovered` entry. `c` may be NULL: then
 * no log is named. False if `origin` is not an origin. */
bool linked_log(const struct charter *c, struct store_txn *txn, struct view origin);

/* The same for a pub log, for which the origin alone is enough. */
bool linked_pub(const struct charter *c, struct view origin);

/* Does the members document name a later log of the same member and kind?  The authority has
 * then dealt with whatever ended this one. */
bool linked_has_successor(const struct charter *c, const char *origin);

#endif
