#include "node/core/ledger/withheld.h"

#include "store/cursor.h"
#include "store/index.h"
#include "store/kv.h"

enum status
opted_out_row(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
              struct view *value)
{
    return store_kv_get(txn, SPACE_OPT_OUT, text_view(network),
                        (struct view){person, HANDLE_BYTES}, value);
}

enum status
opted_out_has(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
              bool *has)
{
    struct view value;
    enum status st = opted_out_row(txn, network, person, &value);
    *has = st == STATUS_OK;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
opt_out_covers(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf,
               bool *is)
{
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    *is = false;
    THEN(st, opted_out_has(txn, network, row.person, is));
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
erased_unpack(struct view value, struct pb_arena *arena, Hr__ErasedPerson **out)
{
    ProtobufCMessage *message = NULL;
    enum status st = pb_unpack(&hr__erased_person__descriptor, value, STORE_KV_VALUE_BYTES_MAX,
                               arena, &message);
    *out = (Hr__ErasedPerson *)message;
    return st == STATUS_MALFORMED || st == STATUS_TOO_BIG ? STATUS_CORRUPT : st;
}

enum status
erased_get(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
           struct pb_arena *arena, Hr__ErasedPerson **out)
{
    struct view value;
    TRY(store_kv_get(txn, SPACE_ERASED, text_view(network), (struct view){person, HANDLE_BYTES},
                     &value));
    return erased_unpack(value, arena, out);
}

enum status
erased_takes(struct store_txn *txn, uint32_t log, uint64_t leaf, int64_t at_s, uint64_t size,
             bool *takes)
{
    struct ledger_entry entry;
    struct ledger_row row;
    uint16_t day = 0;
    enum status st = STATUS_OK;
    while (leaf >= size && (st = ledger_entry(txn, log, leaf, &entry)) == STATUS_OK &&
           entry.follows < leaf) {
        leaf = entry.follows;
    }

    *takes = leaf < size;
    if (st != STATUS_OK || *takes || at_s == 0) {
        return st;
    }

    st = ledger_get(txn, log, leaf, &row);
    if (st != STATUS_OK) {
        *takes = size == 0;
        return none_is_fine(st);
    }

    int64_t made_s = row.version.first_s != 0 ? row.version.first_s : row.version.sent_s;
    const bool made_before = made_s != 0 && made_s <= at_s;
    const bool examined_before =
        token_day_of_ms(at_s * 1000, &day) == STATUS_OK && row.day < day;
    *takes = made_before || examined_before;
    return STATUS_OK;
}

/* ---- results whose erasure is still pending ---- */

struct pending_search {
    struct store_txn *txn;
    const char *network;
    uint32_t log;
    struct ledger_row row;
    int64_t at_s;
    enum status status;
};

/* Check one entry of a result for a pending erasure, and return whether to search on.  The
 * result is erased if either of its patient's two identifiers is. */
static bool
take_pending(void *ctx, uint32_t log, uint64_t leaf)
{
    struct pending_search *search = ctx;
    struct ledger_row row;
    struct pb_box box;
    Hr__ErasedPerson *said = NULL;
    bool takes = false;
    enum status st =
        log == search->log ? ledger_get(search->txn, log, leaf, &row) : STATUS_NOT_FOUND;
    THEN(st,
         row.group == search->row.group && ledger_is_live(&row) ? STATUS_OK : STATUS_NOT_FOUND);
    pb_box_init(&box);
    THEN(st, erased_get(search->txn, search->network, row.person, &box.arena, &said));
    if (st == STATUS_OK && said->open && !erased_is_lifted(said)) {
        st = erased_takes(search->txn, log, leaf, said->at, said->size, &takes);
        search->at_s = takes ? said->at : 0;
    }

    pb_close(&box);
    search->status = none_is_fine(st);
    return search->status == STATUS_OK && !takes;
}

enum status
erased_pending_since(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf,
                     int64_t *at_s)
{
    struct pending_search search = {.txn = txn, .network = network, .log = log};
    enum status st = store_kv_any(txn, SPACE_ERASED, network);
    THEN(st, ledger_get(txn, log, leaf, &search.row));
    if (st == STATUS_OK && ledger_is_live(&search.row) && take_pending(&search, log, leaf)) {
        st = store_index_find(txn, search.row.handle, take_pending, &search);
    }
    THEN(st, search.status);
    *at_s = search.at_s;
    return none_is_fine(st);
}
