#include "node/exchange/lookup/daemon/justification.h"

#include "proto/base.h"

#include "node/core/decision/input.h"
#include "node/core/engine/engine.h"
#include "node/core/logs/outcome_kinds.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/recall/daemon/decision.h"
#include "node/results/rules/replay.h"

/* Return the entry if it is of this kind, or NULL.  Close `box` in any case. */
static const Hr__ExchEntry *
open_entry(const struct network *network, struct store_txn *txn, uint64_t index, int kind,
           struct pb_box *box)
{
    struct view bytes;
    pb_box_init(box);
    if (engine_own_entry(network, txn, network->exch.id, index, &bytes) != STATUS_OK ||
        exch_open(box, bytes) != STATUS_OK) {
        return NULL;
    }
    const Hr__ExchEntry *entry = box->message;
    return (int)entry->what_case == kind ? entry : NULL;
}

static bool
is_eligible(const Hr__Decided *decided)
{
    return decided->offered && decided->input != NULL && decided->verdict >= HR_SHOULD &&
           decided->verdict <= HR_MUST;
}

/* A missing signature is a duty that remains open, and does not make a repeat improper. */
static bool
rules_allow(const struct policy_set *policy, const Hr__Decided *decided,
            const Hr__Outcome *outcome)
{
    if (outcome->advised != 0 && outcome->advised_by_network) {
        return true;
    }

    const struct hr_pack *pack = again_rules(policy, decided->pack_hash);
    const struct policy_repeat repeat = {
        .codes = outcome->codes, .count = outcome->n_codes, .noted = outcome->note.len > 0};
    enum policy_reason reason;
    return pack != NULL &&
           policy_input_reason(pack, policy_set_catalog(policy), decided->input, &repeat,
                               &reason) == STATUS_OK &&
           (reason == POLICY_REASON_ENOUGH || reason == POLICY_REASON_UNSIGNED);
}

bool
justification_holds(const struct network *network, struct store_txn *txn,
                    const struct recall_row *outcome)
{
    /* The row does not name the outcome's log, which is the decision's unless a restore has
     * begun a new one since. */
    if (outcome->what != OUTCOME_REPEATED || outcome->exch_log != network->exch.id) {
        return false;
    }

    struct pb_box first, second;
    const Hr__ExchEntry *entry =
        open_entry(network, txn, outcome->exch, HR__EXCH_ENTRY__WHAT_DECIDED, &first);
    const Hr__ExchEntry *other =
        open_entry(network, txn, outcome->by, HR__EXCH_ENTRY__WHAT_OUTCOME, &second);
    const bool holds = entry != NULL && other != NULL && is_eligible(entry->decided) &&
                       rules_allow(network->engine->policy, entry->decided, other->outcome);
    pb_close(&first);
    pb_close(&second);
    return holds;
}
