#include "node/exchange/lookup/daemon/case_file.h"

#include "node/core/charter/hosts.h"
#include "node/exchange/lookup/arena_text.h"
#include "node/exchange/lookup/changes_elsewhere.h"
#include "node/exchange/lookup/daemon/correction/correction.h"
#include "node/exchange/lookup/daemon/folder_sheets.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/paper_match.h"
#include "node/exchange/lookup/stay.h"
#include "node/exchange/recall/doubt.h"
#include "node/exchange/recall/recovery.h"
#include "node/exchange/recall/state_words.h"
#include "store/archive.h"

/* Return whether `candidate` is the report that `outcome` accepted, or a later version of it.
 */
static bool
is_version_of(const struct candidates *found, const struct candidate *candidate,
              const struct visit_outcome *outcome)
{
    if (strcmp(candidate->origin, outcome->origin) != 0) {
        return false;
    }
    while (candidate != NULL && candidate->leaf > outcome->leaf) {
        const struct candidate *before = correction_predecessor(found, candidate);
        candidate = before != NULL && before->leaf < candidate->leaf ? before : NULL;
    }
    return candidate != NULL && candidate->leaf == outcome->leaf;
}

static bool
may_recall_paper(const struct lookup *lookup, const struct candidate *candidate,
                 const struct visit_outcome *outcome)
{
    const Hr__MemberRow *issuer = paper_issuer_anywhere(lookup, outcome->kept->paper);
    return issuer != NULL && strcmp(issuer->institution, candidate->institution) == 0 &&
           (candidate->correct || candidate->state == CANDIDATE_WITHDRAWN);
}

void
case_file_narrow(struct lookup *lookup, bool for_listing)
{
    for (size_t i = 0; i < lookup->candidates.count; i++) {
        struct candidate *candidate = &lookup->candidates.at[i];
        candidate->unused = true;
        OUTCOMES_EACH (outcome, &lookup->visit) {
            const bool is_needed =
                is_version_of(&lookup->candidates, candidate, outcome) ||
                (for_listing && may_recall_paper(lookup, candidate, outcome));
            candidate->unused &= !is_needed || !stay_stands(&lookup->visit, outcome);
        }
    }
}

/* ---- one acceptance ---- */

static Hr__Answer__Acceptance__Lack
lack_of_version(const struct candidate *candidate, const struct lookup_leaf *leaf)
{
    /* The look-up ignores an erased version that nobody here has used. */
    if (candidate->state == CANDIDATE_ERASED ||
        (candidate->state == CANDIDATE_IGNORED && candidate->unused)) {
        return HR__ANSWER__ACCEPTANCE__LACK__erased;
    }
    if (candidate->state != CANDIDATE_LIVE) {
        return HR__ANSWER__ACCEPTANCE__LACK__nothing;
    }
    if (leaf != NULL && leaf->state == LOOKUP_HELD) {
        return HR__ANSWER__ACCEPTANCE__LACK__restricted;
    }
    if (leaf == NULL || leaf->report == NULL) {
        return HR__ANSWER__ACCEPTANCE__LACK__unreachable;
    }

    return leaf->withheld ? HR__ANSWER__ACCEPTANCE__LACK__sensitive
                          : HR__ANSWER__ACCEPTANCE__LACK__nothing;
}

/* Say what the look-up has got of the report.  A large or corrected report may now stand in
 * several entries.  Call this after set_fate. */
static void
set_lack(const struct lookup *lookup, const struct visit_outcome *outcome,
         Hr__Answer__Acceptance *to)
{
    bool is_fetched = false;
    for (size_t i = 0; i < lookup->candidates.count; i++) {
        const struct candidate *candidate = &lookup->candidates.at[i];
        if (!is_version_of(&lookup->candidates, candidate, outcome)) {
            continue;
        }
        struct lookup_leaf *leaf = entries_leaf(lookup, candidate);
        const Hr__Answer__Acceptance__Lack lack = lack_of_version(candidate, leaf);
        to->lack = lack > to->lack ? lack : to->lack;
        is_fetched |= leaf != NULL && leaf->report != NULL;
        if (leaf != NULL && leaf->in_doubt) {
            to->identity_in_doubt = leaf->doubt;
        }
    }

    if (!is_fetched && to->lack == HR__ANSWER__ACCEPTANCE__LACK__nothing) {
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__unreachable;
    }
    if (to->fate == HR__ANSWER__ACCEPTANCE__FATE__withdrawn &&
        to->lack == HR__ANSWER__ACCEPTANCE__LACK__unreachable) {
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__nothing; /* Nothing is left to fetch. */
    }
}

static void
set_fate(const struct lookup_run *run, struct store_txn *txn,
         const struct visit_outcome *outcome, Hr__Answer__Acceptance *to)
{
    struct recall_row use =
        recall_row_of(RECALL_USE, run->stated.member, outcome->origin, outcome->leaf);
    use.exch_log = outcome->log;
    use.exch = outcome->entry;
    snprintf(use.item, sizeof use.item, "%s", outcome->item);
    const struct correction correction =
        correction_of(run->network, txn, &use, &run->lookup->memory);
    if (!correction_matters(&correction)) {
        return;
    }

    to->fate = correction.state == CORRECTION_WITHDRAWN
                   ? HR__ANSWER__ACCEPTANCE__FATE__withdrawn
                   : HR__ANSWER__ACCEPTANCE__FATE__corrected;
    to->new_value = arena_text(&run->lookup->memory,
                               text_view(recall_translated(correction.new_value).text));
    to->misfiled =
        text_lend(correction_misfiled_words(run->network, &correction, outcome->item));
}

static bool
names_sensitive_test(const struct lookup *lookup, const Hr__Answer__Acceptance *accepted)
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    item.code = accepted->item;
    report.findings = item.value = accepted->value;
    report.impression = accepted->new_value;
    return lookup->place.is_sensitive(lookup->place.ctx, &report, &item) ||
           lookup->place.is_sensitive(lookup->place.ctx, &report, NULL);
}

/* One typed text may give the results of several tests. */
static bool
shares_text_with_sensitive_test(const struct lookup *lookup,
                                const struct visit_outcome *outcome)
{
    const Hr__Kept *kept = outcome->kept;
    OUTCOMES_EACH (other, &lookup->visit) {
        Hr__Answer__Acceptance test = HR__ANSWER__ACCEPTANCE__INIT;
        test.item = text_lend(other->item);
        if (strcmp(other->kept->paper, kept->paper) == 0 &&
            strcmp(other->kept->decided_value, kept->decided_value) == 0 &&
            names_sensitive_test(lookup, &test)) {
            return true;
        }
    }
    return false;
}

/* Say what has become of the typed result of an accepted paper report. */
static void
set_typed_fate(const struct lookup_run *run, const struct visit_outcome *outcome,
               Hr__Answer__Acceptance *to)
{
    const json_t *sheet =
        folder_sheets_find(run, outcome->kept->paper, outcome->item, to->value);
    const char *printed = json_text(sheet, "printed");
    if (json_says(sheet, "printed", to->value) &&
        json_array_size(json_object_get(sheet, "items")) > 1) {
        to->part = text_lend(json_text(sheet, "name"));
    }
    to->is_removed = outcome->is_removed;
    if (printed[0] != '\0' && strcmp(printed, to->value) != 0 &&
        to->fate == HR__ANSWER__ACCEPTANCE__FATE__stands) {
        to->fate = HR__ANSWER__ACCEPTANCE__FATE__corrected;
        to->new_value = text_lend(printed);
    }
    if (to->value[0] != '\0' && shares_text_with_sensitive_test(run->lookup, outcome)) {
        to->value = to->new_value = text_lend("");
    }
}

static void
set_dispute(const struct lookup_run *run, struct store_txn *txn,
            const struct visit_outcome *outcome, Hr__Answer__Acceptance *to)
{
    struct open_doubts open = {0};
    THEN(run->lookup->memory.trouble,
         doubt_find_open(txn, run->network->name, run->network->engine->institution,
                         outcome->origin, outcome->leaf, &open));
    to->doubted = text_lend(doubt_reason_name(open.reason));
}

/* Whoever fetches the case file has not ordered the test, so a sensitive one is not named.
 * Return what may still be shown of it.  A field that is not listed here stays empty. */
static Hr__Answer__Acceptance
without_test(const Hr__Answer__Acceptance *whole)
{
    Hr__Answer__Acceptance shown = HR__ANSWER__ACCEPTANCE__INIT;
    shown.issuer_name = whole->issuer_name;
    shown.report_id = whole->report_id;
    shown.examined_at = whole->examined_at;
    shown.precedes_admission = whole->precedes_admission;
    shown.person = whole->person;
    shown.fate = whole->fate;
    shown.lack = whole->lack;
    shown.doubted = whole->doubted;
    shown.is_removed = whole->is_removed;
    shown.misfiled = whole->misfiled;
    shown.identity_in_doubt = whole->identity_in_doubt;
    return shown;
}

static void
describe(const struct lookup_run *run, struct store_txn *txn,
         const struct visit_outcome *outcome, Hr__Answer__Acceptance *to)
{
    const struct lookup *lookup = run->lookup;
    to->item = text_lend(outcome->item);
    to->value = outcome->kept->decided_value;
    to->examined_at = text_lend(outcome->examined_on);
    to->side = outcome->kept->side;
    to->precedes_admission = outcome->precedes_admission;
    to->person = outcome->kept->person;

    if (outcome->origin[0] == '\0') {
        to->issuer_name = outcome->kept->paper;
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__paper;
        if (outcome->kept->paper[0] != '\0') {
            to->fate = paper_fate(lookup, outcome->kept->paper, outcome->item);
        }
        set_typed_fate(run, outcome, to);
    } else {
        char issuer[INSTITUTION_CHARS_MAX + 1];
        recall_issuer(txn, run->network->name, outcome->origin, outcome->leaf, issuer);
        const Hr__MemberRow *member = charter_member(lookup->place.charter, issuer);
        to->issuer_name = member == NULL ? text_lend(outcome->origin) : member->name;
        to->report_id = outcome->kept->report;
        set_fate(run, txn, outcome, to);
        set_lack(lookup, outcome, to);
        set_dispute(run, txn, outcome, to);
    }
    if (names_sensitive_test(lookup, to)) {
        *to = without_test(to);
    }
}

/* ---- the list ---- */

/* A value may stand unchanged in several versions of its report. */
static bool
is_same_value(const struct visit_outcome *a, const struct visit_outcome *b)
{
    const bool is_typed_alike = a->kept->paper[0] == '\0' ||
                                (a->is_removed == b->is_removed &&
                                 strcmp(a->kept->decided_value, b->kept->decided_value) == 0);
    const bool is_same_report = strcmp(a->kept->report, b->kept->report) == 0 &&
                                strcmp(a->origin, b->origin) == 0 &&
                                strcmp(a->kept->paper, b->kept->paper) == 0;
    return is_same_report && is_typed_alike && strcmp(a->item, b->item) == 0 &&
           view_equal(pb_view(a->kept->decided_print), pb_view(b->kept->decided_print));
}

/* Several physicians may have accepted one value.  Only the first of them is listed. */
static bool
is_listed(const struct visit_outcomes *outcomes, const struct visit_outcome *outcome)
{
    OUTCOMES_EACH (other, outcomes) {
        const bool is_earlier = other->at_ms < outcome->at_ms ||
                                (other->at_ms == outcome->at_ms && other < outcome);
        const bool is_same =
            is_same_value(other, outcome) && (other->ended_ms == 0) == (outcome->ended_ms == 0);
        if (is_earlier && is_same && stay_stands(outcomes, other)) {
            return false;
        }
    }
    return stay_stands(outcomes, outcome);
}

void
case_file_answer(const struct lookup_run *run, Hr__Answer__Lookup *answer)
{
    struct lookup *lookup = run->lookup;
    Hr__Answer__CaseFile *file = pb_new(&lookup->memory, &hr__answer__case_file__descriptor);
    Hr__Answer__Acceptance **list =
        pb_new_list(&lookup->memory, &hr__answer__acceptance__descriptor, lookup->visit.count);
    struct store_txn *txn = NULL;
    THEN(lookup->memory.trouble, store_begin_read(run->network->engine->store, &txn));
    if (txn == NULL) {
        return;
    }

    answer->case_file = file;
    file->accepted = list;
    file->erased = lookup->visit.has_erased;
    uint64_t first_ms = run->at_ms;
    OUTCOMES_EACH (outcome, &lookup->visit) {
        first_ms = (uint64_t)outcome->at_ms < first_ms ? (uint64_t)outcome->at_ms : first_ms;
        if (outcome->is_accepted && !is_listed(&lookup->visit, outcome)) {
            continue;
        }

        Hr__Answer__Acceptance *entry = list[file->n_accepted++];
        if (outcome->is_accepted) {
            describe(run, txn, outcome, entry);
        }
        entry->at_ms = outcome->at_ms;
        entry->ended_ms = outcome->ended_ms;
        entry->asked = text_lend(outcome->asked);
        entry->is_repeat = !outcome->is_accepted;
    }

    /* The visit's first day is unknown, so a restore counts unless it was long before. */
    struct restored_gap gap;
    if (restored_lately(txn, run->network->name, run->network->engine->institution, first_ms,
                        &gap)) {
        file->lost_since = (int64_t)(gap.since_ms / 1000);
        file->lost_until = (int64_t)(gap.until_ms / 1000);
    }

    THEN(lookup->memory.trouble, store_archive_status(txn));
    store_abort(txn);
}
