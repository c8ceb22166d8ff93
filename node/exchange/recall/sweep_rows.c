#include "node/exchange/recall/sweep_rows.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/core/digest/collection.h"
#include "node/exchange/recall/recovery.h"
#include "store/log.h"

enum status
sweep_review_get(struct store_txn *txn, const char *network, struct recall_row *out)
{
    *out = recall_row_of(RECALL_REVIEW, "", "", 0);
    /* Without a REVIEW row, review everything, because earlier releases wrote no WATCHED
     * rows. */
    out->what = REVIEW_EVERYTHING;
    return none_is_fine(recall_row_get(txn, network, out));
}

enum status
sweep_review_request(struct store_txn *txn, const char *network, enum review_scope scope)
{
    struct recall_row row;
    TRY(sweep_review_get(txn, network, &row));
    row.by++;
    if (scope == REVIEW_EVERYTHING) {
        row.then_ms = row.by;
    }
    if (row.what < scope) {
        row.what = (uint8_t)scope;
    }
    return recall_row_put(txn, network, &row);
}

static enum status
store_reviewed(struct store_txn *txn, const char *network, uint64_t requests)
{
    struct recall_row row;
    TRY(sweep_review_get(txn, network, &row));
    if (row.then_ms <= requests) { /* More requests may have come during the review. */
        row.what = row.by == requests ? REVIEW_NOTHING : REVIEW_FORGOTTEN;
    }
    return recall_row_put(txn, network, &row);
}

enum status
sweep_watch(struct store_txn *txn, const char *network, const char *origin, uint64_t leaf)
{
    struct recall_row row = recall_row_of(RECALL_WATCHED, "", origin, leaf);
    const enum status st = recall_row_get(txn, network, &row);
    return st == STATUS_NOT_FOUND ? recall_row_put(txn, network, &row) : st;
}

static uint64_t
log_size(struct store_txn *txn, const char *origin)
{
    struct store_log log;
    return store_log_find(txn, text_view(origin), &log) == STATUS_OK ? log.size : 0;
}

static bool
is_recent(struct store_txn *txn, const struct recall_place *place, struct recall_row *row)
{
    return recall_row_get(txn, place->network, row) == STATUS_OK &&
           place->at_ms <= row->at_ms + RESTORED_MS_MAX;
}

/* If this node has no current copy of the issuer's log, only the issuer can report that a
 * result was replaced, and a restore may have made it forget that this node relies on it.  So
 * the issuer is reminded at intervals that grow with the age of the reliance, about fifty times
 * in all. */
struct concern
sweep_concern(struct store_txn *txn, const struct recall_place *place, const char *origin,
              uint64_t leaf)
{
    struct recall_row heard = recall_row_of(RECALL_HEARD, "", origin, leaf);
    struct recall_row doubt = recall_row_of(RECALL_DOUBTED, place->institution, origin, leaf);
    struct recall_row relied = recall_row_of(RECALL_RELIED, "", origin, leaf);
    struct digest_cover digests;
    struct concern concern = {.heard = is_recent(txn, place, &heard)};
    concern.doubted = !concern.heard &&
                      recall_row_get(txn, place->network, &doubt) == STATUS_OK &&
                      doubt.what == 0;
    concern.lasts = concern.heard || concern.doubted;
    if (!is_recent(txn, place, &relied)) {
        return concern;
    }

    const bool far =
        digest_covered(txn, place->network, text_view(origin), &digests) == STATUS_OK &&
        digests.to > log_size(txn, origin);
    const bool may_become_far = place->at_ms < relied.at_ms + DAY_MS;
    const bool confirmed = relied.then_ms >= relied.at_ms;
    concern.due = far && confirmed &&
                  place->at_ms >= relied.then_ms + (relied.then_ms - relied.at_ms) / 4;
    concern.lasts = concern.lasts || far || may_become_far;
    return concern;
}

static enum status
store_watch(struct store_txn *txn, const struct recall_place *place,
            const struct recall_store *store)
{
    if (sweep_concern(txn, place, store->origin, store->leaf).lasts) {
        return sweep_watch(txn, place->network, store->origin, store->leaf);
    }
    const struct recall_row row = recall_row_of(RECALL_WATCHED, "", store->origin, store->leaf);
    return none_is_fine(recall_row_drop(txn, place->network, &row));
}

enum status
sweep_store(struct store_txn *txn, const struct recall_place *place,
            const struct recall_store *store)
{
    if (store->type == RECALL_STORE_WATCH) {
        return store_watch(txn, place, store);
    }
    if (store->type == RECALL_STORE_REVIEWED) {
        return store_reviewed(txn, place->network, store->by);
    }
    if (store->type == RECALL_STORE_SKIPPED) {
        TRY(sweep_review_request(txn, place->network, REVIEW_EVERYTHING));
    }
    struct recall_row position = recall_row_of(RECALL_SWEPT, "", store->origin, 0);
    const bool was_dropped = log_size(txn, store->origin) < store->by;
    position.by = was_dropped ? 0 : store->by;
    return recall_row_put(txn, place->network, &position);
}
