#include "node/exchange/lookup/changes_elsewhere.h"

#include "proto/base.h"

#include "node/core/logs/arrivals.h"
#include "node/core/logs/entry_proof.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/listing.h"
#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/rows.h"
#include "node/results/clinical/culture.h"
#include "node/results/publish/plan.h"
#include "store/log.h"

/* How many days before the arrival of its entry a report of an unknown day may be from. */
enum { UNDATED_DAYS = 7 };

/* A report that was changed, or the version that changes it. */
struct change {
    struct lookup *lookup;
    struct store_txn *txn;
    const struct candidate *report;
    const struct lookup_leaf *leaf; /* NULL if the look-up has not selected the report */
    Hr__Answer__ChangeElsewhere__What what;
    int64_t first_day, last_day; /* of the values that it may concern */
    int64_t stated_s;            /* when its sender made it; 0: not known */
    int64_t arrived_s;
};

/* ---- what the log says ---- */

Hr__Answer__Result__Change
correction_stated(const struct lookup_leaf *leaf, const Hr__Item *item)
{
    const struct changed_rows *changed = &leaf->c.changed;
    size_t at = 0;
    while (at < leaf->report->n_items && leaf->report->items[at] != item) {
        at++;
    }
    if (changed->bytes == 0 || at == leaf->report->n_items) {
        return HR__ANSWER__RESULT__CHANGE__unknown;
    }
    return at / 8 < changed->bytes && (changed->bits[at / 8] >> at % 8 & 1) != 0
               ? HR__ANSWER__RESULT__CHANGE__changed
               : HR__ANSWER__RESULT__CHANGE__unchanged;
}

const struct candidate *
correction_predecessor(const struct candidates *found, const struct candidate *candidate)
{
    if (candidate->correct) {
        return candidates_at(found, candidate->log, candidate->replaces);
    }
    if (candidate->follows > 0) {
        return candidates_at(found, candidate->log, candidate->follows - 1);
    }
    return NULL;
}

int64_t
withdrawal_stated_s(struct store_txn *txn, uint32_t log, uint64_t by)
{
    const uint64_t year_10000 = UINT64_C(253402300800);
    struct pb_box box;
    struct view entry;
    int64_t at = 0;
    if (log == 0 || store_entry_get(txn, log, by, &entry) != STATUS_OK) {
        return 0;
    }

    if (pub_open(&box, entry) == STATUS_OK) {
        const Hr__PubEntry *published = box.message;
        bool said = published->what_case == HR__PUB_ENTRY__WHAT_WITHDRAW &&
                    published->withdraw->reason != REASON_CORRECTED &&
                    published->withdraw->at < year_10000;
        at = said ? (int64_t)published->withdraw->at : 0;
    }

    pb_close(&box);
    return at;
}

/* Find the latest time at which entry `leaf` of a report's log can have been published. */
static enum status
find_arrival(const struct change *change, const struct candidate *report, uint64_t leaf,
             int64_t *at_s)
{
    *at_s = report->elsewhere != NULL && leaf == report->leaf ? report->elsewhere->until_s : 0;
    if (report->elsewhere == NULL && report->log != 0) {
        TRY(none_is_fine(arrivals_find(change->txn, change->lookup->place.network, report->log,
                                       leaf, at_s)));
    }
    *at_s = *at_s != 0 ? *at_s : change->lookup->question.at_s;
    return STATUS_OK;
}

/* Return the version before `version`, or NULL.  A log may name any entry, even a later one. */
static const struct candidate *
earlier_version(const struct candidates *found, const struct candidate *version)
{
    const struct candidate *before = correction_predecessor(found, version);
    return before != NULL && before->leaf < version->leaf ? before : NULL;
}

/* Return the catalog number of a value's test, or 0. */
static uint32_t
number_of(const struct lookup *lookup, const Hr__Item *item)
{
    const struct hr_item *known = policy_set_item(lookup->place.policy, item->code);
    return known == NULL ? 0 : known->number;
}

static bool
may_have_test(const struct candidate *report, uint32_t number)
{
    return number == 0 ? report->brief.unmapped || !candidate_has_summary(report)
                       : candidate_may_hold(report, number);
}

/* ---- corrections ---- */

/* Return whether a version may change values of `before`, which is NULL for a first version.
 * Under another token, a correction is a withdrawal and a new entry. */
static bool
may_correct(const struct candidates *found, const struct candidate *version,
            const struct candidate *before)
{
    if (version->correct) {
        return !version->confirms;
    }
    if (before == NULL) {
        return version->follows == 0 && version->brief.status == BRIEF_CORRECTED;
    }
    return before->state == CANDIDATE_REPLACED &&
           candidates_at(found, before->log, before->replaced_by) == NULL;
}

/* Return whether `version` or an earlier one may have corrected the test with this number, or
 * with NULL any test.  A test that a version adds, as by a remapping, corrects nothing. */
static bool
may_have_corrected(const struct candidates *found, const struct candidate *version,
                   const uint32_t *number)
{
    for (const struct candidate *before; version != NULL; version = before) {
        before = earlier_version(found, version);
        if (number != NULL && before != NULL && !may_have_test(before, *number)) {
            return false;
        }
        if (may_correct(found, version, before)) {
            return true;
        }
    }
    return false;
}

static bool
is_marked_corrected(const struct lookup_leaf *leaf, const Hr__Item *item)
{
    return identity_rank(&(struct result){leaf->report, item}) == RANK_CORRECTED;
}

/* Return whether an opened value is known to be a correction, or may be one.  The log names the
 * changed rows only of the newest version. */
static Hr__Answer__Result__Change
change_of_value(const struct lookup *lookup, const struct lookup_leaf *leaf,
                const Hr__Item *item)
{
    const struct candidates *found = &lookup->candidates;
    const uint32_t number = number_of(lookup, item);
    const struct candidate *before = earlier_version(found, &leaf->c);

    /* A culture has a new version whenever something grows. */
    const bool needs_mark = before == NULL || culture_is_result(leaf->report, item);
    if ((needs_mark && !is_marked_corrected(leaf, item)) ||
        !may_have_corrected(found, &leaf->c, &number)) {
        return HR__ANSWER__RESULT__CHANGE__unchanged;
    }

    const Hr__Answer__Result__Change stated = correction_stated(leaf, item);
    const bool was_corrected_before = stated == HR__ANSWER__RESULT__CHANGE__unchanged &&
                                      may_have_corrected(found, before, &number);
    return was_corrected_before ? HR__ANSWER__RESULT__CHANGE__unknown : stated;
}

/* Return whether the issuer has told of a correction that our copy of its log lacks. */
static bool
is_announced(const struct change *change)
{
    return change->leaf != NULL && change->leaf->recalled != 0 && !change->leaf->newer_here;
}

static bool
is_corrected_in(const struct change *change, struct result value)
{
    const struct lookup *lookup = change->lookup;
    const Hr__Report *report = change->leaf == NULL ? NULL : change->leaf->report;
    if (report == NULL) {
        const uint32_t number = number_of(lookup, value.item);
        return number != 0 && !culture_is_result(value.report, value.item) &&
               candidate_may_hold(change->report, number) &&
               (is_announced(change) ||
                may_have_corrected(&lookup->candidates, change->report, &number));
    }

    for (size_t i = 0; i < report->n_items; i++) {
        const struct result now = {report, report->items[i]};
        if (relation_is_same_test(value, now) &&
            (!relation_is_same_value(value, now) || relation_has_further_warning(now, value)) &&
            change_of_value(lookup, change->leaf, now.item) !=
                HR__ANSWER__RESULT__CHANGE__unchanged) {
            return true;
        }
    }
    return false;
}

/* ---- withdrawals ---- */

/* Return whether a version that lacks a test of `before` has it under another item, or none. */
static bool
is_remapping(const struct candidate *version, const struct candidate *before)
{
    bool gains = version->brief.unmapped &&
                 (!before->brief.unmapped || version->brief.status != BRIEF_CORRECTED);
    for (uint32_t i = 0; i < version->brief.count; i++) {
        gains |= !candidate_may_hold(before, version->brief.numbers[i]);
    }
    return version->correct && (gains || version->confirms);
}

/* Return whether a later version takes over the test with this number, or may do so. */
static bool
is_continued(const struct candidates *found, const struct candidate *report, uint32_t number)
{
    for (const struct candidate *next = report + 1;
         next < found->at + found->count && next->log == report->log; next++) {
        if (correction_predecessor(found, next) == report &&
            (!candidate_has_summary(next) || candidate_may_hold(next, number) ||
             is_remapping(next, report))) {
            return true;
        }
    }
    return false;
}

static bool
is_withdrawn_in(const struct change *change, struct result value)
{
    const uint32_t number = number_of(change->lookup, value.item);
    const bool is_lost =
        change->what == HR__ANSWER__CHANGE_ELSEWHERE__WHAT__perhaps_withdrawn ||
        (number != 0 && candidate_may_hold(change->report, number));

    /* A culture's next version may report its growth under another item. */
    const bool is_revised = change->report->state == CANDIDATE_REPLACED &&
                            culture_is_result(value.report, value.item);
    return is_lost && !is_revised &&
           !is_continued(&change->lookup->candidates, change->report, number);
}

/* ---- values of a later draw ---- */

struct agreement {
    size_t equal, different;
};

/* Compare a report's numbers with those of `leaf` that were not corrected, apart from the test
 * of `doubted`. */
static void
compare_unchanged(const struct lookup *lookup, const struct lookup_leaf *leaf,
                  struct result doubted, struct agreement *agreement)
{
    for (size_t i = 0; i < leaf->report->n_items; i++) {
        const struct result kept = {leaf->report, leaf->report->items[i]};
        if (!recheck_is_number(kept.item) || relation_is_same_test(kept, doubted)) {
            continue;
        }

        const Hr__Answer__Result__Change change = change_of_value(lookup, leaf, kept.item);
        for (size_t k = 0; k < doubted.report->n_items; k++) {
            const struct result own = {doubted.report, doubted.report->items[k]};
            if (change == HR__ANSWER__RESULT__CHANGE__changed ||
                !relation_is_same_test(kept, own)) {
                continue;
            }
            const bool is_equal = relation_is_same_value(kept, own);
            agreement->equal += is_equal;
            agreement->different +=
                !is_equal && change == HR__ANSWER__RESULT__CHANGE__unchanged;
        }
    }
}

/* Return the entry that published the first version of a report. */
static const struct candidate *
first_version(const struct candidates *found, const struct candidate *version)
{
    for (const struct candidate *before; (before = earlier_version(found, version)) != NULL;) {
        version = before;
    }
    return version;
}

/* Find whether a value of `leaf` is of a draw that was made after the change. */
static enum status
find_later_draw(const struct change *change, const struct lookup_leaf *leaf,
                struct result value, bool *is_later)
{
    const struct lookup *lookup = change->lookup;
    const int64_t changed_s = change->stated_s != 0 ? change->stated_s : change->arrived_s;
    *is_later = rows_collected_ms(leaf, value.item) / 1000 >= changed_s;
    if (!*is_later) {
        return STATUS_OK;
    }

    struct agreement agreement = {0};
    const uint64_t family = first_version(&lookup->candidates, change->report)->leaf + 1;
    for (const struct lookup_leaf *part = lookup->leaves;
         part < lookup->leaves + lookup->leaf_count; part++) {
        if (relation_may_have(part) && part->c.log == change->report->log &&
            part->family == family) {
            compare_unchanged(lookup, part, value, &agreement);
        }
    }
    if (agreement.equal + agreement.different > 0) {
        *is_later = agreement.different > 0;
        return STATUS_OK;
    }

    /* A correction may keep the report time of its first version. */
    const struct candidate *first = first_version(&lookup->candidates, &leaf->c);
    int64_t arrived_s;
    TRY(find_arrival(change, first, first->leaf, &arrived_s));
    *is_later = first->log == change->report->log && arrived_s == change->arrived_s
                    ? first->leaf > change->report->leaf
                    : arrived_s >= change->arrived_s;
    return STATUS_OK;
}

/* ---- all changes ---- */

/* Return the day of an opened report.  A restricted one has no summary. */
static int64_t
day_of(const struct lookup_leaf *leaf)
{
    return leaf->c.held ? lookup_day(rows_collected_ms(leaf, leaf->report->items[0]) / 1000)
                        : leaf->c.brief.day;
}

static bool
concerns(const struct change *change, struct result value)
{
    return change->what == HR__ANSWER__CHANGE_ELSEWHERE__WHAT__corrected
               ? is_corrected_in(change, value)
               : is_withdrawn_in(change, value);
}

static bool
is_correction(const struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item)
{
    const Hr__Answer__Result__Change change = change_of_value(lookup, leaf, item);
    return change == HR__ANSWER__RESULT__CHANGE__changed ||
           (change == HR__ANSWER__RESULT__CHANGE__unknown && is_marked_corrected(leaf, item));
}

static enum status
doubt_values(const struct change *change, struct lookup_leaf *leaf)
{
    for (size_t i = 0; i < leaf->report->n_items; i++) {
        const struct result value = {leaf->report, leaf->report->items[i]};
        if (!concerns(change, value) || is_correction(change->lookup, leaf, value.item)) {
            continue;
        }

        bool is_later;
        TRY(find_later_draw(change, leaf, value, &is_later));
        struct relation *relation = is_later ? NULL : relation_to_note(change->lookup, leaf, i);
        if (relation != NULL && relation->changed_in == NULL) {
            relation->changed_in = change->report;
            relation->change = change->what;
        }
    }
    return STATUS_OK;
}

/* Return whether the look-up has asked in vain for the summary of a withdrawn report.  Its uses
 * here may have named some of its tests, but not its day. */
static bool
is_undated_withdrawal(const struct lookup *lookup, const struct candidate *report)
{
    const struct lookup_question *question = &lookup->question;
    const bool has_asked = !question->case_file && question->only == NULL;
    return has_asked && report->state == CANDIDATE_WITHDRAWN &&
           (report->closed || report->brief.day == 0) && report->summary.count > 0 &&
           (report->listed == LISTED_WITHDRAWN || report->listed == LISTED_SILENT);
}

/* Set the kind of a change, and return false if its report has none that may be told. */
static bool
classify(struct change *change)
{
    const struct candidates *found = &change->lookup->candidates;
    const struct candidate *report = change->report;
    const struct lookup_leaf *leaf = change->leaf;
    const bool is_open = leaf != NULL && leaf->report != NULL;
    if (!is_open && (report->held || (leaf != NULL && leaf->state == LOOKUP_HELD))) {
        return false;
    }
    if (is_undated_withdrawal(change->lookup, report)) {
        change->what = HR__ANSWER__CHANGE_ELSEWHERE__WHAT__perhaps_withdrawn;
        return true;
    }
    if (!is_open && !candidate_has_summary(report)) {
        return false;
    }

    /* The issuer's answer or notice may tell of a withdrawal before its log does. */
    const bool is_dropped = report->state == CANDIDATE_REPLACED &&
                            candidates_at(found, report->log, report->replaced_by) != NULL;
    if (report->state == CANDIDATE_WITHDRAWN || is_dropped ||
        (leaf != NULL && leaf->recalled == HR__ANSWER__ACCEPTANCE__FATE__withdrawn)) {
        change->what = HR__ANSWER__CHANGE_ELSEWHERE__WHAT__withdrawn;
        return true;
    }

    change->what = HR__ANSWER__CHANGE_ELSEWHERE__WHAT__corrected;
    return report->state == CANDIDATE_LIVE &&
           (is_announced(change) || may_have_corrected(found, report, NULL));
}

static enum status
set_days(struct change *change)
{
    const struct candidate *report = change->report;
    if (change->what == HR__ANSWER__CHANGE_ELSEWHERE__WHAT__perhaps_withdrawn) {
        int64_t arrived_s;
        TRY(find_arrival(change, report, report->leaf, &arrived_s));
        change->first_day = lookup_day(arrived_s) - UNDATED_DAYS;
        change->last_day = lookup_day(arrived_s) + 1;
        return STATUS_OK;
    }

    const int64_t day = change->leaf != NULL && relation_may_have(change->leaf)
                            ? day_of(change->leaf)
                            : report->brief.day;
    change->first_day = day - 1;
    change->last_day = day + 1;
    return STATUS_OK;
}

static enum status
set_times(struct change *change)
{
    const struct candidate *report = change->report;
    if (report->state != CANDIDATE_LIVE) {
        change->stated_s = withdrawal_stated_s(change->txn, report->log, report->replaced_by);
        return find_arrival(change, report, report->replaced_by, &change->arrived_s);
    }
    if (is_announced(change)) {
        change->arrived_s = change->lookup->question.at_s;
        return STATUS_OK;
    }

    int64_t first_s;
    if (change->leaf != NULL && change->leaf->report != NULL) {
        (void)identity_seconds(together_reported_at(change->leaf->report), &first_s,
                               &change->stated_s);
    }
    return find_arrival(change, report, report->leaf, &change->arrived_s);
}

static enum status
apply_change(struct change *change)
{
    struct lookup *lookup = change->lookup;
    TRY(set_days(change));
    for (struct lookup_leaf *leaf = lookup->leaves; leaf < lookup->leaves + lookup->leaf_count;
         leaf++) {
        if (!relation_may_have(leaf) ||
            strcmp(leaf->c.institution, change->report->institution) == 0 ||
            day_of(leaf) < change->first_day || day_of(leaf) > change->last_day) {
            continue;
        }
        TRY(change->arrived_s == 0 ? set_times(change) : STATUS_OK);
        TRY(doubt_values(change, leaf));
    }
    return STATUS_OK;
}

enum status
changes_elsewhere_find(struct lookup *lookup, struct store_txn *txn)
{
    for (size_t i = 0; i < lookup->candidates.count; i++) {
        const struct candidate *report = &lookup->candidates.at[i];
        struct change change = {.lookup = lookup,
                                .txn = txn,
                                .report = report,
                                .leaf = entries_leaf(lookup, report)};
        if (report->waits_s == 0 && classify(&change)) {
            TRY(apply_change(&change));
        }
    }
    return STATUS_OK;
}
