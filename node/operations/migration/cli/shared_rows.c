#include "node/operations/migration/cli/shared_rows.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/keys.h"
#include "crypto/tlog/origin.h"
#include "node/core/home/config.h"
#include "node/core/home/seeds_io.h"
#include "node/core/logs/kept_batch.h"
#include "node/exchange/recall/outcomes.h"
#include "node/exchange/recall/use.h"
#include "store/log.h"

enum { SLICE_ENTRIES = 8192, SLICE_BYTES = SLICE_ENTRIES * 1024 };

static enum status
split_group(struct store_txn *txn, const char *network)
{
    struct outcome_group group;
    TRY(outcomes_take(txn, network, &group));
    for (size_t i = 0; i < OUTCOME_GROUP_ENTRIES; i++) {
        const struct recall_row row = {.kind = RECALL_OUTCOME,
                                       .exch_log = group.log,
                                       .exch = group.first + i,
                                       .by = group.at[i].by,
                                       .at_ms = group.at[i].at_ms,
                                       .what = group.at[i].what};
        TRY(row.what != 0 ? recall_row_put(txn, network, &row) : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
shared_outcomes_split(struct store *store, const char *network)
{
    for (enum status st = STATUS_OK; st == STATUS_OK;) {
        struct store_txn *txn;
        TRY(store_begin_write(store, STORE_EXCHANGE, SLICE_BYTES, &txn));
        for (int i = 0; st == STATUS_OK && i < SLICE_ENTRIES / OUTCOME_GROUP_ENTRIES; i++) {
            st = split_group(txn, network);
        }
        TRY(store_finish(txn, none_is_fine(st)));
    }
    return STATUS_OK;
}

static enum status
split_entry(struct store_txn *txn, const uint8_t key[KEY_BYTES], uint32_t log, uint64_t entry)
{
    TRY(none_is_fine(kept_split(txn, key, log, entry)));
    return none_is_fine(recall_use_split(txn, log, entry));
}

static enum status
split_log(struct store *store, const uint8_t key[KEY_BYTES], const struct store_log *log)
{
    for (uint64_t entry = 0; entry < log->size;) {
        struct store_txn *txn;
        TRY(store_begin_write(store, STORE_EXCHANGE, SLICE_BYTES, &txn));
        for (int i = 0; i < SLICE_ENTRIES && entry < log->size; i++) {
            const enum status st = split_entry(txn, key, log->id, entry++);
            if (st != STATUS_OK) {
                store_abort(txn);
                return st;
            }
        }
        TRY(store_commit(txn));
    }
    return STATUS_OK;
}

/* Read the log whose origin follows `origin` in the store, and overwrite `origin` with that
 * log's origin. */
static enum status
next_log(struct store *store, char origin[ORIGIN_CHARS_MAX + 1], struct store_log *log)
{
    struct store_txn *txn;
    TRY(store_begin_read(store, &txn));
    const enum status st = store_log_next(txn, text_view(origin), log);
    if (st == STATUS_OK) {
        snprintf(origin, ORIGIN_CHARS_MAX + 1, "%.*s", (int)log->origin.count,
                 (const char *)log->origin.bytes);
    }
    store_abort(txn);
    return st;
}

static enum status
split_logs(struct store *store, const uint8_t seed[KEY_BYTES])
{
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    enum status st;
    while ((st = next_log(store, origin, &log)) == STATUS_OK) {
        struct origin parsed;
        uint8_t key[KEY_BYTES];
        if ((log.flags & STORE_LOG_OWN) == 0 ||
            origin_parse(text_view(origin), &parsed) != STATUS_OK ||
            parsed.log != ORIGIN_EXCH) {
            continue;
        }
        keys_ledger(seed, parsed.network, key);
        st = split_log(store, key, &log);
        sodium_memzero(key, sizeof key);
        TRY(st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
shared_rows_split(const char *home, struct store *store, char error[FILE_ERROR_CHARS])
{
    struct config *config = NULL;
    struct seeds seeds;
    enum status st = config_load(home, &config, error, FILE_ERROR_CHARS);
    THEN(st, seeds_io_read(home, config_passphrase(config), &seeds, error));
    THEN(st, split_logs(store, seeds.at[0]));
    seeds_io_wipe(&seeds);
    config_free(config);
    return st;
}
