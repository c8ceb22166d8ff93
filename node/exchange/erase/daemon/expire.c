/* erase/daemon/expire.c: once a day, erases the data that is older than the retention period
 * (keep_years).  Access records are deleted after three years, regardless of that setting. */
#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/walk.h"
#include "node/exchange/erase/access_record.h"
#include "node/exchange/erase/daemon/erase.h"
#include "proto/day.h"

enum { FIRST_MS = 1000, AGAIN_MS = 60 * 1000 };

extern const struct part engine_expire_part;

static enum status
write_sweep(struct network *network, struct store_txn *txn)
{
    struct access_log *due = network_state(network, &engine_expire_part);
    due->txn = txn;
    return access_records_expire(due);
}

static bool
has_expired_records(const struct network *network, struct store_txn *txn,
                    struct access_log *due)
{
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    while (logwalk_next(txn, network->name, ORIGIN_EXCH, at, &log, &origin) == STATUS_OK) {
        *due = (struct access_log){txn, network->ledger_key, log.id, (uint64_t)engine_now_ms()};
        if ((log.flags & STORE_LOG_OWN) != 0 && access_records_are_due(due)) {
            return true;
        }
    }
    return false;
}

/* Find a log with expired access records, provided that the clock is trusted.  A deleted
 * network runs no background jobs, so the first network searches all networks. */
static bool
find_expired_records(struct network *network, struct store_txn *txn)
{
    const struct engine *engine = network->engine;
    if (network != engine->networks || !engine_clock_is_trusted(engine)) {
        return false;
    }
    for (size_t i = 0; i < engine_stored_count(engine); i++) {
        if (has_expired_records(&engine->networks[i], txn,
                                network_state(network, &engine_expire_part))) {
            return true;
        }
    }
    return false;
}

static const struct part_chore sweep = {.find = find_expired_records,
                                        .write = write_sweep,
                                        .purpose = STORE_EXCHANGE,
                                        .bytes = 65536,
                                        .period_ms = AGAIN_MS};

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    if (!engine->daemon) {
        return;
    }

    if (erase_of(engine)->keep_years != engine->config->keep_years ||
        erase_of(engine)->expire_ms == 0) {
        /* This is the first tick, or a new run is needed, as when keep_years has changed. */
        erase_of(engine)->keep_years = engine->config->keep_years;
        erase_of(engine)->expire_ms = now_ms + FIRST_MS;
    }
    if (erase_of(engine)->keep_years == 0 || now_ms < erase_of(engine)->expire_ms ||
        erase_of(engine)->erasings != NULL || !engine_clock_is_trusted(engine)) {
        return;
    }

    erase_of(engine)->expire_ms = now_ms + DAY_MS;
    for (size_t i = 0; i < engine_stored_count(engine); i++) {
        if (!engine_erase_older(&engine->networks[i])) {
            /* The node cannot sign the erasure yet, so retry soon. */
            erase_of(engine)->expire_ms = now_ms + AGAIN_MS;
        }
    }
}

static bool
owes_sweep(const struct engine *engine)
{
    return engine->daemon && erase_of(engine)->keep_years != 0 &&
           erase_of(engine)->expire_ms <= net_time_ms() + FIRST_MS &&
           engine_clock_is_trusted(engine);
}

const struct part engine_expire_part = {.network_bytes = sizeof(struct access_log),
                                        .chore = &sweep,
                                        .owes = owes_sweep,
                                        .tick = on_tick};
