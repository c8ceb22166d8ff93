#include "node/core/ledger/returns.h"

#include "crypto/tlog/origin.h"
#include "node/core/ledger/ledger.h"
#include "store/index.h"
#include "store/kv.h"
#include "store/log.h"

enum status
returned_from(struct store_txn *txn, const char *network, struct view origin, uint64_t *first)
{
    struct view value;
    *first = NO_LEAF;
    enum status st = store_kv_get(txn, SPACE_RETURNED, text_view(network), origin, &value);
    THEN(st, store_kv_get_u64(txn, SPACE_RETURNED, text_view(network), origin, first));
    return none_is_fine(st);
}

/* Special row names in SPACE_RETURNED, whose other rows are named by a log's origin. */
static const struct view name_pending = {(const uint8_t *)"pending", 7};
static const struct view name_latest = {(const uint8_t *)"latest", 6};
static const struct view name_replayed = {(const uint8_t *)"replayed", 8};

enum status
returned_pending(struct store_txn *txn, const char *network, uint64_t *first)
{
    return returned_from(txn, network, name_pending, first);
}

enum status
returned_replayed(struct store_txn *txn, const char *network, int64_t now_s)
{
    uint64_t first;
    TRY(returned_pending(txn, network, &first));
    TRY(store_kv_put_u64(txn, SPACE_RETURNED, text_view(network), name_latest, first));
    TRY(store_kv_drop(txn, SPACE_RETURNED, text_view(network), name_pending));
    return store_kv_put_u64(txn, SPACE_RETURNED, text_view(network), name_replayed,
                            (uint64_t)now_s);
}

enum status
returned_replayed_at(struct store_txn *txn, const char *network, int64_t *at_s)
{
    uint64_t at = 0;
    enum status st =
        store_kv_get_u64(txn, SPACE_RETURNED, text_view(network), name_replayed, &at);
    *at_s = (int64_t)at;
    return st;
}

static enum status
lower(struct store_txn *txn, const char *network, struct view origin, uint64_t first)
{
    uint64_t before;
    enum status st = returned_from(txn, network, origin, &before);
    if (st != STATUS_OK || before <= first) {
        return st;
    }
    return store_kv_put_u64(txn, SPACE_RETURNED, text_view(network), origin, first);
}

enum status
returned_note(struct store_txn *txn, const char *network, struct view origin, uint64_t first)
{
    enum status st = lower(txn, network, origin, first);
    return st == STATUS_OK ? lower(txn, network, name_pending, first) : st;
}

enum status
returned_latest(struct store_txn *txn, const char *network, uint64_t *first)
{
    return returned_from(txn, network, name_latest, first);
}

/* ---- is a leaf replaced by one that came back? ---- */

struct replacer {
    struct store_txn *txn;
    uint32_t log;
    uint64_t from, leaf;
    bool found;
    enum status status;
};

static bool
look_at(void *ctx, uint32_t log, uint64_t leaf)
{
    struct replacer *replacer = ctx;
    struct ledger_entry entry;
    if (log == replacer->log && leaf >= replacer->from && leaf > replacer->leaf) {
        replacer->status = ledger_entry(replacer->txn, log, leaf, &entry);
        replacer->found = replacer->status == STATUS_OK && entry.replaces == replacer->leaf;
    }
    return replacer->status == STATUS_OK && !replacer->found;
}

enum status
returned_is_live(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *live)
{
    struct replacer replacer = {.txn = txn, .log = log, .leaf = leaf, .status = STATUS_OK};
    struct store_log row;
    struct origin origin;
    struct ledger_entry entry;
    enum status st = store_log_get(txn, log, &row);
    if (st == STATUS_OK && origin_parse(row.origin, &origin) != STATUS_OK) {
        st = STATUS_CORRUPT;
    }

    st = st == STATUS_OK ? returned_from(txn, origin.network, row.origin, &replacer.from) : st;
    if (st != STATUS_OK || replacer.from == NO_LEAF) {
        return st;
    }

    st = ledger_entry(txn, log, leaf, &entry);
    st = st == STATUS_OK ? store_index_find(txn, entry.token, look_at, &replacer) : st;
    *live = *live && !replacer.found;
    return st == STATUS_OK ? replacer.status : st;
}

enum status
publisher_is_live(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *live)
{
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    *live = st == STATUS_OK && ledger_is_live(&row);
    return *live ? returned_is_live(txn, log, leaf, live) : st;
}
