/* The issuer withholds the summary key of a report that is restricted, opted out, erased, not
 * resent after a restore, or withdrawn as another patient's. */
#include "node/exchange/lookup/disclosure.h"

#include <string.h>

#include "node/results/publish/returned.h"
#include "store/log.h"

/* Set the verdict on `leaf` from that entry and its later versions, which may have restricted
 * the report or withdrawn it as another patient's. */
static enum status
judge_versions(const struct disclosure_request *request, uint64_t leaf, struct disclosure *out)
{
    struct ledger_row row;
    struct ledger_entry next = {.what = PUBLISH_CORRECT};
    bool restricted = false, current = true;
    for (uint64_t at = leaf; next.what != PUBLISH_WITHDRAW; at = row.replaced_by) {
        TRY(ledger_get(request->txn, request->log, at, &row));
        restricted = restricted || row.held;
        if (row.replaced_by == NO_LEAF) {
            TRY(returned_is_live(request->txn, request->log, at, &current));
            out->live = current && at == leaf;
            break;
        }
        TRY(ledger_entry(request->txn, request->log, row.replaced_by, &next));
    }

    /* The report's present state is unknown if later versions were recovered from peers after a
     * restore, or moved to another pseudonym. */
    const bool fate_is_known = current && next.reason != REASON_CORRECTED;
    if (next.reason == REASON_WRONG_PATIENT) {
        out->verdict = DISCLOSE_MISFILED;
    } else if (fate_is_known && row.type != LEDGER_ERASED) {
        out->verdict = restricted ? DISCLOSE_RESTRICTED : DISCLOSE_OPEN;
    }
    return STATUS_OK;
}

static enum status
judge_entry(const struct disclosure_request *request, uint64_t leaf, struct disclosure *out)
{
    bool withheld = false;
    TRY(ledger_entry(request->txn, request->log, leaf, &out->entry));
    if (out->entry.what == PUBLISH_WITHDRAW ||
        strcmp(out->entry.member, request->member) != 0) {
        return STATUS_NOT_FOUND;
    }

    TRY(judge_versions(request, leaf, out));
    if (out->verdict == DISCLOSE_NOTHING || out->verdict == DISCLOSE_MISFILED) {
        return STATUS_OK;
    }

    TRY(request->opted_out(request->ctx, request->txn, leaf, &withheld));
    if (withheld) {
        out->verdict = DISCLOSE_OPTED_OUT;
        return STATUS_OK;
    }

    /* A request for corrections only gets no content of a first version.  A replaced,
     * restricted one is still reported, because the requester finds its grant for the
     * correction through it. */
    const bool has_content = out->live || out->verdict == DISCLOSE_OPEN;
    if (request->only_corrections && out->entry.follows == NO_LEAF && has_content) {
        return STATUS_NOT_FOUND;
    }
    return store_record_has(request->txn, request->log, leaf);
}

enum status
disclosure_judge(const struct disclosure_request *request, uint64_t leaf,
                 struct disclosure *out)
{
    out->verdict = DISCLOSE_NOTHING;
    out->live = false;
    enum status st = judge_entry(request, leaf, out);
    if (st != STATUS_OK) {
        out->verdict = DISCLOSE_NOTHING;
    }
    return st == STATUS_NOT_FOUND || st == STATUS_NOT_YET ? STATUS_OK : st;
}
