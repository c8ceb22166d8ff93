#include "node/exchange/lookup/daemon/acceptance.h"

#include <sodium.h>

#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/outcome_kinds.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/daemon/folder_rows.h"
#include "node/exchange/recall/daemon/correction/state.h"
#include "node/exchange/recall/daemon/decision.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/outcomes.h"

enum status
acceptance_open(struct network *network, struct store_txn *txn, uint32_t log, uint64_t entry,
                struct acceptance *out)
{
    out->network = network;
    out->txn = txn;
    out->outcome = (struct recall_row){.kind = RECALL_OUTCOME, .exch_log = log, .exch = entry};
    pb_box_init(&out->box);

    /* The outcome's row does not name a log, so the Undone must be in that of its decision. */
    TRY(recall_row_get(txn, network->name, &out->outcome));
    if (out->outcome.what != OUTCOME_RECOGNIZED || log != network->exch.id) {
        return STATUS_NOT_FOUND;
    }

    struct view bytes;
    Hr__Kept *kept;
    TRY(engine_own_entry(network, txn, log, entry, &bytes));
    TRY(exch_open(&out->box, bytes));
    TRY(kept_get(txn, network->ledger_key, log, entry, &out->box.arena, NULL, &kept));
    const Hr__ExchEntry *opened = out->box.message;
    if (opened->what_case != HR__EXCH_ENTRY__WHAT_DECIDED || kept->erased != 0) {
        return STATUS_NOT_FOUND;
    }

    out->decided = opened->decided;
    out->kept = kept;
    out->member = opened->member;
    return STATUS_OK;
}

void
acceptance_close(struct acceptance *acceptance)
{
    pb_close(&acceptance->box);
}

bool
acceptance_is_in_question(const struct acceptance *acceptance)
{
    const struct network *network = acceptance->network;
    const Hr__Leaf *used = acceptance->decided->leaf;
    if (used == NULL) {
        int64_t removed_ms;
        return folder_removed_ms(network, acceptance->txn, acceptance->member, acceptance->kept,
                                 acceptance->decided->at_ms, &removed_ms) == STATUS_OK &&
               (uint64_t)removed_ms > acceptance->outcome.at_ms;
    }

    char value[CORRECTION_VALUE_CHARS];
    if (correction_refusal(network, acceptance->txn, used->origin, used->index,
                           &acceptance->outcome, value) != CALL_REASON_COUNT) {
        return true;
    }

    struct open_doubts open;
    return doubt_find_open(acceptance->txn, network->name, network->engine->institution,
                           used->origin, used->index, &open) == STATUS_OK &&
           open.latest_ms > acceptance->outcome.at_ms;
}

enum status
acceptance_end(struct acceptance *acceptance)
{
    struct network *network = acceptance->network;
    struct recall_row *outcome = &acceptance->outcome;
    struct hash decided;
    TRY(store_leaf_get(acceptance->txn, outcome->exch_log, outcome->exch, &decided));

    Hr__Undone undone = HR__UNDONE__INIT;
    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    undone.at_ms = (uint64_t)engine_now_ms();
    undone.decided = (ProtobufCBinaryData){HASH_BYTES, decided.bytes};
    entry.what_case = HR__EXCH_ENTRY__WHAT_UNDONE;
    entry.undone = &undone;
    parties_mark(&entry, acceptance->member, NULL);
    TRY(engine_exch_log(network, acceptance->txn, &entry, &outcome->by));

    Hr__Kept kept = HR__KEPT__INIT;
    uint8_t salt[STORE_SALT_BYTES];
    kept.was_accepted = true;
    kept.accepted_ms = outcome->at_ms;
    randombytes_buf(salt, sizeof salt);
    TRY(kept_put(acceptance->txn, network->ledger_key, network->exch.id, outcome->by, salt,
                 &kept));

    outcome->what = OUTCOME_UNDONE;
    outcome->at_ms = undone.at_ms;
    return outcomes_put(acceptance->txn, network->name, outcome);
}
