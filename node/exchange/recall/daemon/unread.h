/* recall/daemon/unread.h: a table with a row for each recall that somebody at this node must
 * still be told of.
 *
 * The table lives in memory.  Each start rebuilds it from the store, one slice per event-loop
 * iteration, so it cannot be stale after a restore, upgrade or rollback.  After that, a recall
 * is judged again only when something touches a version of its report.
 */
#ifndef NODE_RECALL_UNREAD_H
#define NODE_RECALL_UNREAD_H

#include "node/exchange/recall/daemon/correction/state.h"
#include "node/exchange/recall/recovery.h"

enum {
    /* How long a recall is reported to physicians who saw the value but did not recognize
     * it. */
    RECALL_FRESH_MS = 7 * 24 * 3600 * 1000,
    UNREAD_KEY_CHARS = ORIGIN_CHARS_MAX + 24
};

/* Call unread_heard when a recall of `leaf` is stored, and unread_touch when anything else
 * about its uses is stored.  It does no harm if the transaction fails afterwards. */
void unread_heard(const struct network *network, const char *origin, uint64_t leaf);
void unread_touch(const struct network *network, const char *origin, uint64_t leaf);
/* Discard the table, so that all recalls are judged again, as when a restore turns out to have
 * lost decisions. */
void unread_rebuild(const struct network *network);

/* Bring the table up to date before reading it.  With `one_slice`, do a limited amount of work,
 * and return STATUS_NOT_YET if more remains. */
MUST_USE enum status unread_update(const struct network *network, struct store_txn *txn,
                                   bool one_slice);

/* Return the table {KEY: {MEMBER: {items: SET, persons: SET, tell_until, warn_until}}}, valid
 * until the next update.  The member's polls list the uses of these items by these persons
 * until tell_until, and `status` warns until warn_until.  `items` is absent if a restore has
 * lost the uses. */
json_t *unread_rows(const struct network *network);
/* Return the entry of unread_rows for this recall and member, or NULL if the member need not be
 * told any more. */
const json_t *unread_for(const struct network *network, const struct recall_row *heard,
                         const char *member);
const char *unread_key(const char *origin, uint64_t leaf, char out[UNREAD_KEY_CHARS]);
struct recall_row unread_recall_of(const char *key);

/* Return until when the correction of this use has to be reported, in Unix ms, or 0 if nobody
 * has to be told. */
uint64_t unread_use_until(const struct network *network, struct store_txn *txn,
                          const struct recall_row *heard, const struct recall_row *use,
                          const struct correction *correction);
/* Set *used if the row already says that the recall concerns this node (heard->count), or if
 * the recalled leaf was used here, before or after the recall arrived. */
MUST_USE enum status unread_concerns_us(const struct network *network, struct store_txn *txn,
                                        const struct recall_row *heard, bool *used);
/* Might a decision that a restore lost have used this recalled result? */
bool unread_may_be_lost(const struct network *network, struct store_txn *txn,
                        const struct recall_row *heard, struct restored_gap *gap);

struct unread_counts {
    /* `heard` counts the received recalls that are not quiet (recall_row_is_quiet), and `used`
     * the recent ones of results that were used here. */
    json_int_t heard, used;
    uint64_t used_ms; /* when the earliest recall counted in `used` arrived */
};
/* Count the received recalls.  `by_member` maps each member ("" for the host) to the number of
 * reports that `status` warns of.  `details` gets {MEMBER: {critical, contacts: SET}}, where
 * the contacts are the issuers of awaited values. */
struct unread_counts unread_count(const struct network *network, json_t *by_member,
                                  json_t *details);

#endif
