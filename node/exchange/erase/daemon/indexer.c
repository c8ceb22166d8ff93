/* erase/daemon/indexer.c: keeps the patient index of our exchange logs (erase/patients.h) up to
 * date, a slice at a time.  After an upgrade, a restore or an erasure it builds what is
 * missing. A command without a daemon does this only while it searches those logs anyway. */
#include "node/core/engine/parts.h"
#include "node/core/logs/walk.h"
#include "node/exchange/erase/daemon/erase.h"
#include "node/exchange/erase/patients.h"

enum { SLICE_MS = 3 };

extern const struct part engine_indexer_part;

struct indexer {
    bool complete;     /* whether the last check found the index complete */
    uint64_t reached;  /* full segments of the current exchange log at the last check */
    uint64_t erasures; /* erase_home.ended at the last check */
    uint32_t log;      /* the log that the job indexes */
};

static struct indexer *
indexer_of(const struct network *network)
{
    return network_state(network, &engine_indexer_part);
}

static enum status
write_slice(struct network *network, struct store_txn *txn)
{
    const int64_t until_ms = net_time_ms() + SLICE_MS;
    enum status st;
    do {
        st = patients_index_next(txn, network->ledger_key, indexer_of(network)->log);
    } while (st == STATUS_OK && net_time_ms() < until_ms);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Find one of our exchange logs whose index lags. */
static bool
find_log(struct network *network, struct store_txn *txn)
{
    struct indexer *indexer = indexer_of(network);
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    *indexer = (struct indexer){.reached = network->exch.signed_size / PATIENTS_SEGMENT,
                                .erasures = erase_of(network->engine)->ended};
    while (indexer->log == 0 &&
           logwalk_next(txn, network->name, ORIGIN_EXCH, at, &log, &origin) == STATUS_OK) {
        indexer->log =
            (log.flags & STORE_LOG_OWN) != 0 && patients_index_lags(txn, &log) ? log.id : 0;
    }
    indexer->complete = indexer->log == 0;
    return !indexer->complete;
}

static bool
may_run(struct network *network)
{
    const struct indexer *indexer = indexer_of(network);
    const struct engine *engine = network->engine;
    const bool runs =
        engine->daemon || engine->readings != NULL || erase_of(engine)->erasings != NULL;
    const bool lags = !indexer->complete || indexer->erasures != erase_of(engine)->ended ||
                      indexer->reached != network->exch.signed_size / PATIENTS_SEGMENT;
    return runs && lags;
}

static const struct part_chore chore = {.may_run = may_run,
                                        .find = find_log,
                                        .write = write_slice,
                                        .purpose = STORE_PUBLISH,
                                        .bytes = 65536};

const struct part engine_indexer_part = {.network_bytes = sizeof(struct indexer),
                                         .chore = &chore};
