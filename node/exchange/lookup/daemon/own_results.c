#include "node/exchange/lookup/daemon/own_results.h"
#include "proto/report.pb-c.h"

#include <sodium.h>
#include <string.h>

#include "crypto/record.h"
#include "node/core/engine/acting.h"
#include "node/core/logs/sealed_report.h"
#include "node/results/publish/restricted_keys.h"
#include "store/log.h"

enum status
own_results_find(const struct network *n, struct store_txn *txn, const char *member,
                 const char *type, const char *value, uint32_t first, uint32_t last,
                 struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX], struct candidates *out)
{
    enum status st = STATUS_OK;
    size_t kept = 0;
    for (size_t i = 0; st == STATUS_OK && i < n->epoch_count; i++) {
        st = token_patient_keys(&n->epochs[i], type, value, &keys[i]);
    }
    st = st == STATUS_OK ? candidates_find(txn, n->name, keys, n->epoch_count, first, last, out)
                         : st;
    for (size_t i = 0; st == STATUS_OK && i < out->count; i++) {
        if (strcmp(out->at[i].node, n->engine->institution) == 0 &&
            strcmp(out->at[i].institution, acting_institution(n, member)) == 0) {
            out->at[kept++] = out->at[i];
        }
    }
    out->count = kept;
    candidates_open_own(out, keys, acting_institution(n, member), n->ledger_key);
    return st;
}

enum status
own_results_open(const struct network *n, struct store_txn *txn, const struct candidate *c,
                 const struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX], struct pb_box *box)
{
    struct view record;
    uint8_t k[KEY_BYTES];
    Hr__Report *report = NULL;
    pb_box_init(box);
    enum status st = store_record_get(txn, c->log, c->leaf, &c->sealed, &record);
    if (st == STATUS_OK) {
        st = c->held ? held_k(txn, n->ledger_key, c->log, c->leaf, k)
                     : record_k(record, keys[c->patient].record_key, k);
    }
    THEN(st, sealed_report_open((struct sealed_report){record, n->name, c->institution}, k,
                                &box->arena, &report));
    box->message = report;
    sodium_memzero(k, sizeof k);
    return st;
}
