/* recall/known.c: the questions of recall/recall.h about what this home knows of a leaf. */
#include "crypto/tlog/origin.h"
#include "node/core/logs/parties.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recall.h"
#include "node/exchange/recall/rows.h"
#include "proto/base.h"
#include "store/log.h"

enum status
recall_known(struct store_txn *txn, const char *network, const char *origin, uint64_t leaf,
             uint64_t *by, uint8_t *what, uint64_t *heard_ms)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry e;
    struct recall_row row = recall_row_of(RECALL_HEARD, "", origin, leaf);
    enum status st = recall_row_get(txn, network, &row);
    *heard_ms = row.at_ms;
    *by = row.by;
    *what = row.what;
    if (st == STATUS_NOT_FOUND) {
        st = store_log_find(txn, text_view(origin), &log);
        st = st == STATUS_OK ? recall_replaced(txn, log.id, leaf, by, NULL) : st;
        st = st == STATUS_OK ? store_entry_get(txn, log.id, *by, &bytes) : st;
        st = st == STATUS_OK ? recall_entry_read(bytes, &e) : st;
        *what = st == STATUS_OK ? recall_entry_what(&e) : 0;
    }
    return st;
}

uint64_t
recall_reissued(struct store_txn *txn, const char *network, const char *origin, uint64_t leaf)
{
    struct recall_row row = recall_row_of(RECALL_REISSUED, "", origin, leaf);
    return recall_row_get(txn, network, &row) == STATUS_OK ? row.by : 0;
}

enum status
recall_last_use(struct store_txn *txn, const char *network, const char *member,
                const char *origin, uint64_t leaf, uint64_t *at_ms)
{
    struct recall_row row = recall_row_of(RECALL_USE, "", origin, leaf);
    bool begun = false;
    enum status st;
    *at_ms = 0;
    while ((st = recall_next_use_by(txn, network, member, &row, &begun)) == STATUS_OK) {
        *at_ms = row.at_ms > *at_ms ? row.at_ms : *at_ms;
    }
    return st == STATUS_NOT_FOUND && *at_ms != 0 ? STATUS_OK : st;
}

void
recall_issuer(struct store_txn *txn, const char *network, const char *origin, uint64_t leaf,
              char out[INSTITUTION_CHARS_MAX + 1])
{
    struct recall_row use = recall_row_of(RECALL_USE, "", origin, leaf);
    struct parties decision = {.peer_member = ""};
    struct origin o;
    bool begun = false, found = parties_publisher(txn, origin, leaf, decision.peer_member);
    while (!found && recall_row_next(txn, network, RECALL_LEAF, &use, &begun) == STATUS_OK) {
        found = use.exch != UINT64_MAX && parties_read(txn, use.exch_log, use.exch, &decision);
    }
    const bool named = origin_parse(text_view(origin), &o) == STATUS_OK;
    strcpy(out, party_code(named ? o.institution : "", decision.peer_member));
}
