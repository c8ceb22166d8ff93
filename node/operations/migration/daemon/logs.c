/* migration/daemon/logs.c: rebuilds the rows that the store derives from publication logs.
 *
 * For this node's own logs these are the ledger rows (ledger/ledger.h, publish/legacy_rows.h),
 * and for other logs the list of replaced entries (logs/replaced.h).  Rows that already have
 * the current format are left alone, so every step can be repeated. */
#include "proto/base.h"
#include <sodium.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/replaced.h"
#include "node/core/net/net.h"
#include "node/operations/migration/daemon/rows.h"
#include "node/operations/migration/daemon/upgrade.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/legacy_rows.h"
#include "proto/timer.h"
#include "store/kv.h"
#include "store/log.h"

enum {
    SAY_MS = 5000,
    STEP_ENTRIES = 20000, /* log entries converted in one transaction */
    ROW_BYTES = 512,      /* bytes that a transaction reserves for each ledger row */
    SIBLINGS = 3          /* how many entries to search back for another of the same report */
};

/* The log being converted.  Its origin, id and size are copied from `struct store_log`, which
 * is valid only within one transaction. */
struct converted {
    struct network *network;
    struct upgrade_progress *progress;
    char origin[ORIGIN_CHARS_MAX + 1];
    uint32_t id;
    uint64_t size;
    /* Whether ledger rows newer than version 1 have outdated hashes too, and must be
     * cleared. */
    bool clears;
};

/* ---- own publications ---- */

/* Set row->group for an entry of version 1.  The entry joins the group of the entry that it
 * replaces.  If it replaces none, it joins that of a recent entry of the same report: a
 * withdrawal directly before it, or an entry with the same report time.  Otherwise it starts a
 * new group. */
static enum status
find_group(struct store_txn *txn, const struct converted *converted, struct ledger_row *row)
{
    struct ledger_row other;
    enum status st = STATUS_OK;
    row->group = row->leaf;
    if (row->replaces != NO_LEAF) {
        st = ledger_get(txn, converted->id, row->replaces, &other);
        row->group = st == STATUS_OK ? other.group : row->leaf;
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    for (uint64_t back = 1; st == STATUS_OK && back <= SIBLINGS && back <= row->leaf; back++) {
        st = ledger_get(txn, converted->id, row->leaf - back, &other);
        if (st == STATUS_OK && memcmp(other.handle, row->handle, HANDLE_BYTES) == 0 &&
            (other.what == PUBLISH_WITHDRAW ? back == 1
                                            : other.version.first_s == row->version.first_s)) {
            row->group = other.group;
            return STATUS_OK;
        }
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* Mark a complete ledger row as LEDGER_CLEARED, because its hashes were computed by an outdated
 * method, and set *any.  Withdrawals are left alone. */
static enum status
clear_row(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *any)
{
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    if (st != STATUS_OK || !ledger_is_complete(&row) || row.what == PUBLISH_WITHDRAW) {
        return st;
    }
    row.type = LEDGER_CLEARED;
    *any = true;
    return ledger_put_again(txn, log, &row);
}

static enum status
convert_row(struct store_txn *txn, const struct converted *converted, uint64_t leaf, bool *any)
{
    uint8_t k[STORE_SALT_BYTES];
    struct store_own own;
    struct view text;
    struct row1 old;
    enum status st = store_own_get(txn, converted->id, leaf, &own);
    if (st != STATUS_OK) {
        /* An entry that peers returned after a restore has no row to convert. */
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (!row1_read(own.rank, &old)) {
        return converted->clears ? clear_row(txn, converted->id, leaf, any) : STATUS_OK;
    }

    struct ledger_row row = {
        .leaf = leaf,
        .what = old.what,
        .replaces = old.what == ROW1_NEW ? NO_LEAF : old.replaces,
        .replaced_by = NO_LEAF,
        .continues = NO_LEAF,
        .version = {.first_s = (int64_t)old.reported_s, .last_s = (int64_t)old.reported_s}};
    memcpy(row.handle, own.report, HANDLE_BYTES);
    memcpy(row.content, own.content, HANDLE_BYTES);
    memcpy(row.person, old.identifier, HANDLE_BYTES);
    st = store_salt_get(txn, converted->id, leaf, k, &text);
    sodium_memzero(k, sizeof k);
    row.held = st == STATUS_OK;
    st = st == STATUS_OK || st == STATUS_NOT_FOUND ? find_group(txn, converted, &row) : st;
    THEN(st, ledger_put_again(txn, converted->id, &row));
    *any = true;
    return st == STATUS_OK && row.replaces != NO_LEAF
               ? ledger_replace(txn, converted->id, row.replaces, leaf)
               : st;
}

/* Complete the ledger row at `leaf` if it belongs to a restricted report.  This needs no
 * network key, because such a record has its own key in the store. */
static enum status
complete_held(struct publisher *publisher, uint64_t leaf)
{
    struct ledger_row row;
    enum status st = ledger_get(publisher->txn, publisher->log, leaf, &row);
    st = st == STATUS_OK && row.held && !ledger_is_complete(&row)
             ? older_complete_row(publisher, NULL, &row)
             : st;
    publisher_forget(publisher);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- converting one log, in batches ---- */

/* Count `entries` as done, and log the percentage at most every SAY_MS. */
static void
say_progress(struct upgrade_progress *progress, uint64_t entries)
{
    int64_t now_ms = net_time_ms();
    progress->done += entries;
    if (progress->total > 0 && timer_every(&progress->said_ms, now_ms, SAY_MS)) {
        engine_say(progress->engine,
                   "converting the store: %" PRIu64 " %% of %" PRIu64 " entries",
                   progress->done * 100 / progress->total, progress->total);
    }
}

typedef enum status (*step_fn)(struct store_txn *txn, struct converted *converted,
                               uint64_t from, uint64_t to);

static enum status
step_rows(struct store_txn *txn, struct converted *converted, uint64_t from, uint64_t to)
{
    enum status st = STATUS_OK;
    bool any = false;
    for (uint64_t i = from; st == STATUS_OK && i < to; i++) {
        st = convert_row(txn, converted, i, &any);
    }
    /* Record that the log may have incomplete rows.  This must be in the same transaction,
     * because a rerun would find these rows converted already. */
    return st == STATUS_OK && any
               ? store_kv_put_u64(txn, SPACE_OLDER, text_view(converted->network->name),
                                  text_view(converted->origin), converted->size)
               : st;
}

static enum status
step_held(struct store_txn *txn, struct converted *converted, uint64_t from, uint64_t to)
{
    static const struct network_key none = {0};
    struct publish_context context = *engine_publish_context(converted->network);
    struct publisher publisher;
    /* Use a dummy network key: the real ones come with the charter, and this step needs
     * none. */
    context.network_key = &none;
    context.earlier_count = 0;
    enum status st = publisher_begin(&publisher, &context, txn, converted->id);
    for (uint64_t i = from; st == STATUS_OK && i < to; i++) {
        st = complete_held(&publisher, i);
    }
    publisher_end(&publisher);
    return st;
}

static enum status
step_replaced(struct store_txn *txn, struct converted *converted, uint64_t from, uint64_t to)
{
    enum { AT_ONCE = 256 };
    struct view entries[AT_ONCE];
    for (size_t got = 1; from < to && got > 0; from += got) {
        TRY(store_entries_get(txn, converted->id, from, AT_ONCE, entries, &got));
        TRY(replaced_take(txn, converted->id, from, entries, got));
    }
    return STATUS_OK;
}

static enum status
in_steps(struct converted *converted, step_fn step, size_t row_bytes)
{
    struct store *store = converted->network->engine->store;
    enum status st = STATUS_OK;
    for (uint64_t from = 0; st == STATUS_OK && from < converted->size; from += STEP_ENTRIES) {
        uint64_t to =
            from + STEP_ENTRIES < converted->size ? from + STEP_ENTRIES : converted->size;
        struct store_txn *txn;
        TRY(st = store_begin_write(store, STORE_EXCHANGE, (to - from) * row_bytes + 65536,
                                   &txn));
        st = step(txn, converted, from, to);
        if (st != STATUS_OK) {
            store_abort(txn);
            return st;
        }
        st = store_commit(txn);
        say_progress(converted->progress, step == step_held ? 0 : to - from);
    }
    return st;
}

static enum status
convert(struct converted *converted, bool own)
{
    if (!own) {
        return in_steps(converted, step_replaced, 16);
    }
    TRY(in_steps(converted, step_rows, ROW_BYTES));
    return in_steps(converted, step_held, 64);
}

/* ---- all logs ---- */

/* Advance `converted` to the next publication log after converted->origin in the network
 * `name`, or in any network if `name` is NULL. *own tells whether the log is this node's. */
static enum status
next_log(struct store *store, const char *name, struct converted *converted, bool *own)
{
    struct store_txn *txn;
    struct store_log log;
    struct origin origin;
    enum status st = store_begin_read(store, &txn);
    TRY(st);
    while ((st = store_log_next(txn, text_view(converted->origin), &log)) == STATUS_OK) {
        memset(converted->origin, 0, sizeof converted->origin);
        memcpy(converted->origin, log.origin.bytes, log.origin.count);
        if (origin_parse(log.origin, &origin) == STATUS_OK && origin.log == ORIGIN_PUB &&
            (name == NULL || strcmp(origin.network, name) == 0)) {
            converted->id = log.id;
            converted->size = log.size;
            *own = (log.flags & STORE_LOG_OWN) != 0;
            break;
        }
    }

    store_abort(txn);
    return st;
}

enum status
upgrade_logs(struct network *network, struct upgrade_progress *progress)
{
    /* A store of format 2 also reports the number 1, so 1 is treated as 2. */
    const uint32_t form = store_form(network->engine->store).number;
    struct converted converted = {.network = network,
                                  .progress = progress,
                                  .clears = (form == 1 ? 2 : form) < LEDGER_SINCE};
    enum status st;
    bool own;
    while ((st = next_log(network->engine->store, network->name, &converted, &own)) ==
               STATUS_OK &&
           (st = convert(&converted, own)) == STATUS_OK) {
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
upgrade_count(struct engine *engine, uint64_t *entries, uint64_t *own)
{
    struct converted converted = {.size = 0};
    enum status st;
    bool is_own;
    *entries = *own = 0;
    while ((st = next_log(engine->store, NULL, &converted, &is_own)) == STATUS_OK) {
        *entries += converted.size;
        *own += is_own ? converted.size : 0;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
