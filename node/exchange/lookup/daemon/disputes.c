#include "node/exchange/lookup/daemon/disputes.h"

#include "node/core/logs/parties.h"
#include "node/core/tokens/staff_number.h"
#include "node/exchange/lookup/arena_text.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/proof.h"
#include "proto/base.h"

static bool
has_any(const struct lookup_run *run, struct store_txn *txn)
{
    bool any = false;
    const enum status st = recall_row_any(txn, run->network->name, RECALL_ALL,
                                          recall_row_of(RECALL_DOUBTED, "", "", 0), &any);
    return st != STATUS_OK || any;
}

static enum status
get_ours(const struct lookup_run *run, struct store_txn *txn, const char *origin, uint64_t leaf,
         struct recall_row *out)
{
    *out = recall_row_of(RECALL_DOUBTED, run->network->engine->institution, origin, leaf);
    return recall_row_get(txn, run->network->name, out);
}

static bool
has_arrived(const struct lookup_run *run, struct store_txn *txn, const struct candidate *report,
            const struct recall_row *doubt)
{
    struct recall_row send =
        recall_row_of(RECALL_DOUBT_SEND, report->node, doubt->origin, doubt->leaf);
    return recall_row_get(txn, run->network->name, &send) == STATUS_NOT_FOUND;
}

uint64_t
disputes_version(const struct lookup_run *run, struct store_txn *txn)
{
    const struct candidates *reports = &run->lookup->candidates;
    const size_t count = has_any(run, txn) ? reports->count : 0;
    uint64_t version = 0;
    for (size_t i = 0; i < count; i++) {
        const struct candidate *report = &reports->at[i];
        struct recall_row doubt;
        if (get_ours(run, txn, report->origin, report->leaf, &doubt) == STATUS_OK) {
            version += doubt.at_ms + doubt.said_ms + doubt.then_ms +
                       has_arrived(run, txn, report, &doubt);
        }
    }
    return version;
}

/* ---- the answer ---- */

/* Find the asking member's dispute of a report, or of its nearest earlier version.  Those of
 * the node's other members are not its business. */
static bool
find_own(const struct lookup_run *run, struct store_txn *txn, const struct candidate *report,
         struct recall_row *out)
{
    uint64_t leaf = report->leaf;
    for (int i = 0; i < RECALL_VERSIONS_MAX; i++) {
        struct parties by;
        if (get_ours(run, txn, report->origin, leaf, out) == STATUS_OK) {
            return parties_read(txn, out->exch_log, out->exch, &by) &&
                   strcmp(by.member, run->stated.member) == 0;
        }
        if (recall_earlier(txn, report->origin, &leaf, NULL) != STATUS_OK) {
            return false;
        }
    }
    return false;
}

/* Texts that were erased or lost are empty. */
static const Hr__Kept *
texts_of(const struct lookup_run *run, struct store_txn *txn, const struct recall_row *row)
{
    static const Hr__Kept none = HR__KEPT__INIT;
    Hr__Kept *kept;
    const enum status st = kept_get(txn, run->network->ledger_key, row->exch_log, row->exch,
                                    &run->lookup->memory, NULL, &kept);
    return st == STATUS_OK ? kept : &none;
}

/* Return whether a dispute's test and answer may stand beside another result of its report. */
static bool
may_be_shown(const struct lookup *lookup, const struct lookup_leaf *leaf,
             const Hr__Answer__Dispute *dispute)
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    item.code = dispute->item;
    report.note = dispute->answer_note;
    const bool is_restricted = leaf->c.held || leaf->state == LOOKUP_HELD;
    return !is_restricted && !lookup->place.is_sensitive(lookup->place.ctx, &report, &item) &&
           !lookup->place.is_sensitive(lookup->place.ctx, &report, NULL);
}

static Hr__Answer__Dispute *
describe(const struct lookup_run *run, struct store_txn *txn,
         const struct lookup_result *result, const struct recall_row *doubt)
{
    struct lookup *lookup = run->lookup;
    const struct lookup_leaf *leaf = &lookup->leaves[result->leaf];
    Hr__Answer__Dispute *dispute = pb_new(&lookup->memory, &hr__answer__dispute__descriptor);
    if (dispute == NULL) {
        return NULL;
    }

    /* The first line of a dispute's words is its test (recall/daemon/doubt.c). */
    const Hr__Kept *said = texts_of(run, txn, doubt);
    dispute->item = arena_text(
        &lookup->memory, (struct view){(const uint8_t *)said->note, strcspn(said->note, "\n")});
    dispute->reason = text_lend(doubt_reason_name(doubt->count));
    dispute->is_askers =
        said->person[0] != '\0' && staff_is_same(said->person, run->stated.person);
    dispute->arrived = has_arrived(run, txn, &leaf->c, doubt);
    dispute->answered = doubt_answer(txn, run->network->name, doubt) != 0;
    dispute->confirmed = doubt->what == DOUBT_CONFIRMED;

    struct recall_row answer =
        recall_row_of(RECALL_CONFIRMED, doubt->who, doubt->origin, doubt->leaf);
    if (dispute->confirmed && recall_row_get(txn, run->network->name, &answer) == STATUS_OK) {
        dispute->answer_note = texts_of(run, txn, &answer)->note;
    }

    const bool is_own_test = result->item != NULL && strcmp(result->code, dispute->item) == 0;
    if (!is_own_test && !may_be_shown(lookup, leaf, dispute)) {
        dispute->item = dispute->answer_note = text_lend("");
    }
    return dispute;
}

void
disputes_answer(const struct lookup_run *run, Hr__Answer__Lookup *answer)
{
    struct lookup *lookup = run->lookup;
    struct store_txn *txn = NULL;
    THEN(lookup->memory.trouble, store_begin_read(run->network->engine->store, &txn));
    if (txn == NULL) {
        return;
    }

    const size_t count = has_any(run, txn) ? answer->n_results : 0;
    const bool tells_answers = lookup->question.history == HISTORY_DATED;
    for (size_t i = 0; i < count && lookup->memory.trouble == STATUS_OK; i++) {
        const struct lookup_leaf *leaf = &lookup->leaves[lookup->results[i].leaf];
        struct open_doubts open = {0};
        struct recall_row own;
        if (leaf->doubted != 0) {
            lookup->memory.trouble =
                doubt_find_open(txn, run->network->name, run->network->engine->institution,
                                leaf->c.origin, leaf->c.leaf, &open);
            answer->results[i]->disputed_ms = (int64_t)open.latest_ms;
        }

        const bool is_wanted = leaf->paper == NULL && (leaf->doubted != 0 || tells_answers);
        if (is_wanted && find_own(run, txn, &leaf->c, &own)) {
            answer->results[i]->dispute = describe(run, txn, &lookup->results[i], &own);
        }
    }
    store_abort(txn);
}
