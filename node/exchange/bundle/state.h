/* bundle/state.h: what a member says it holds, signed by it.
 *
 * Source: proto/FORMATS.md, Bundles; proto/bundle.proto.  A state travels in each bundle.  It
 * tells others where the next bundle for this member may begin, and which challenges of
 * restored homes it has heard.  It says nothing about results: those prove themselves.  Pure.
 */
#ifndef NODE_BUNDLE_STATE_H
#define NODE_BUNDLE_STATE_H

#include <stddef.h>

#include "crypto/keys.h"
#include "node/core/charter/charter.h"
#include "node/core/gossip/frontier.h"
#include "proto/bundle.pb-c.h"
#include "proto/pbcheck.h"
#include "store/store.h"

enum {
    BUNDLE_CHALLENGE_BYTES = 16,
    BUNDLE_HEARD_MAX = 512,
    BUNDLE_MAIL_MAX = 512,
    BUNDLE_LINES_BYTES_MAX = FRAME_BYTES_MAX - MESSAGE_BYTES_MAX - 64
};

/* Sign `s`, whose other fields are filled, and write it to `out`.
 * STATUS_OK, or STATUS_TOO_BIG. */
MUST_USE enum status bundle_state_sign(Hr__State *s, const struct sign_key *statement,
                                       uint8_t out[MESSAGE_BYTES_MAX], size_t *count);

/* The number of the next state that is made with this exchange log; it is then used up.  Each
 * log counts from 1.  Returns a status of the store. */
MUST_USE enum status bundle_state_number(struct store_txn *txn, const char *network,
                                         const char *exch, uint64_t *number);

/* A state that was read.  Its texts and lines point into the bytes that it was read from, or
 * into `kept`. */
struct bundle_state {
    const Hr__State *m;
    struct view message, lines;
    struct pb_box box;
    uint8_t *kept; /* malloced, or NULL */
};

/* Read a state of `network` from outside; end with bundle_state_close, whatever the status.
 *
 * STATUS_OK
 * STATUS_REFUSED    of another network.
 * STATUS_MALFORMED, STATUS_TOO_BIG */
MUST_USE enum status bundle_state_open(struct view message, struct view lines,
                                       const char *network, struct bundle_state *out);
void bundle_state_close(struct bundle_state *s); /* a zeroed state is allowed */

/* Check who signed it.  A revoked key proves nothing, whatever time the state names.
 *
 * STATUS_OK
 * STATUS_UNKNOWN_KEY    its maker never was a member.
 * STATUS_BAD_SIGNATURE  not signed by a key of its maker that was in force.
 * STATUS_NOT_YET        it is later than our clock. */
MUST_USE enum status bundle_state_check(const struct bundle_state *s, const struct charter *c,
                                        int64_t now_s);

/* Find what the maker holds of a log (FRONTIER_LOG) or of a kind of charter document
 * (FRONTIER_CHARTER).  False: nothing. */
bool bundle_state_find(const struct bundle_state *s, enum frontier_what what, struct view name,
                       struct frontier_line *out);

/* Return how far the member has the records of a log of which it holds `size` entries. */
uint64_t bundle_state_records(const struct bundle_state *s, struct view origin, uint64_t size);

/* Whether `s` is newer than `kept`, of the same maker.  A restored home counts from 1 again, in
 * another exchange log. */
bool bundle_state_is_newer(const struct bundle_state *s, const struct bundle_state *kept);

/* ---- the newest state of each member, in the store ---- */

/* Keep a checked state, unless the one in hand is as new.  *news says whether it was kept.
 * Returns a status of the store. */
MUST_USE enum status bundle_state_keep(struct store_txn *txn, const struct bundle_state *s,
                                       bool *news);

/* Get the newest state of a member; end with bundle_state_close, whatever the status.
 * STATUS_NOT_FOUND: it was never heard.  Or a status of the store. */
MUST_USE enum status bundle_state_newest(struct store_txn *txn, const char *network,
                                         const char *institution, struct bundle_state *out);

/* The same without its lines, which may be many: only its message is read. */
MUST_USE enum status bundle_state_glance(struct store_txn *txn, const char *network,
                                         const char *institution, struct bundle_state *out);

/* Whether bundles travel between this node and the member: a recent one had its state. */
bool bundle_has_courier(struct store_txn *txn, const char *network, const char *institution,
                        int64_t now_ms);

/* Whether the newest state of some witness shows that our log `origin` had other entries than
 * are here, or more.  Then our store is an old one, and who signs with it forks the log.  True
 * also if a state cannot be read. */
bool bundle_state_shows_loss(struct store_txn *txn, const struct charter *c, const char *origin,
                             const struct charter_witness *witnesses, size_t count);

#endif
