#include "node/exchange/lookup/selection_passes.h"

#include "proto/base.h"

#include "node/exchange/lookup/age.h"
#include "node/exchange/lookup/assays.h"
#include "node/exchange/lookup/cautions.h"
#include "node/exchange/lookup/later_reports.h"
#include "node/exchange/lookup/month.h"
#include "node/exchange/lookup/twins.h"
#include "node/exchange/lookup/unjudged.h"

static bool
may_have_related_test(const struct lookup *lookup, const struct brief *brief,
                      const char *const *items, size_t count)
{
    bool has = brief->more && count > 0;
    for (uint32_t i = 0; !has && i < brief->count; i++) {
        char text[CODE_CHARS_MAX + 1];
        const char *code = choose_code_of(lookup, brief->numbers[i], text);
        for (size_t k = 0; !has && k < count; k++) {
            has = items_are_related(code, items[k]);
        }
    }
    return has;
}

/* Return whether another hospital's critical report is too old for the alarm banner, but may
 * still matter to the order's page: the order has an unknown or related test (up to
 * LOOKUP_LISTED_DAYS), or one that may be of the same draw (up to AGE_GREY_DAYS). */
static bool
is_relevant_older_critical(const struct selection *selection, const struct report *report)
{
    const struct lookup_question *question = &selection->lookup->question;
    const struct candidate *candidate = report->choice.c;
    const int64_t days = lookup_day(question->at_s) - candidate->brief.day;
    const bool is_critical = candidate->state == CANDIDATE_LIVE &&
                             candidate_has_summary(candidate) && candidate->brief.critical;
    const bool is_past_alarm = days > LOOKUP_CRITICAL_DAYS && days <= AGE_GREY_DAYS;
    if (!lookup_is_for_page(question) || !is_critical || !is_past_alarm ||
        strcmp(candidate->institution, selection->lookup->place.institution) == 0) {
        return false;
    }

    bool matters = days <= LOOKUP_LISTED_DAYS &&
                   (question->has_unknown_test ||
                    may_have_related_test(selection->lookup, &candidate->brief, question->items,
                                          question->item_count));
    for (const struct report *other = selection->reports;
         !matters && other < selection->reports + selection->report_count; other++) {
        matters = other->hospital == report->hospital &&
                  other->choice.c->brief.day == candidate->brief.day &&
                  !item_set_is_empty(&other->choice.use.needed);
    }
    return matters;
}

/* Return the newest final report, from `report` on, that may have the test of item `number`, by
 * any assay, and is not older than `since`, or NULL. */
static struct report *
newest_final_with_item(struct selection *selection, struct report *report, uint32_t number,
                       const struct candidate *since)
{
    char code[CODE_CHARS_MAX + 1];
    const struct assays assays =
        assays_of_test(selection->lookup, choose_code_of(selection->lookup, number, code));
    for (; report < selection->reports + selection->report_count; report++) {
        const struct candidate *candidate = report->choice.c;
        if (!choose_is_final(candidate) || candidate->brief.day < since->brief.day) {
            continue;
        }
        bool logged_before = candidate->brief.day == since->brief.day &&
                             candidate->log == since->log && candidate->leaf <= since->leaf;
        bool may_have_test = candidate_may_hold(candidate, number);
        for (size_t i = 0; i < assays.count; i++) {
            may_have_test |= candidate_may_hold(candidate, assays.numbers[i]);
        }
        if (!logged_before && may_have_test) {
            return report;
        }
    }
    return NULL;
}

static bool
has_endangering_test(const struct lookup *lookup, const struct brief *brief, const char *item)
{
    bool has = false;
    for (uint32_t i = 0; !has && i < brief->count; i++) {
        char code[CODE_CHARS_MAX + 1];
        has = caution_endangers(choose_code_of(lookup, brief->numbers[i], code), item);
    }
    return has;
}

/* Select the critical reports that may speak against `newest`, which is a report of the ordered
 * `item`.  If it is NULL, that report is in another network, and may be of any day. */
static void
add_related_to(struct selection *selection, const char *item, const struct candidate *newest)
{
    uint32_t added = 0;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        const struct candidate *candidate = report->choice.c;
        const int64_t days =
            lookup_day(selection->lookup->question.at_s) - candidate->brief.day;
        if (candidate == newest || candidate->state != CANDIDATE_LIVE ||
            !candidate_has_summary(candidate) || !choose_may_be_critical(candidate) ||
            days > LOOKUP_LISTED_DAYS) {
            continue;
        }

        const bool follows = newest == NULL || candidate->brief.day >= newest->brief.day;
        const bool endangers = (follows || days <= LOOKUP_CRITICAL_DAYS) &&
                               has_endangering_test(selection->lookup, &candidate->brief, item);
        if (endangers || (follows && may_have_related_test(selection->lookup, &candidate->brief,
                                                           &item, 1))) {
            report->choice.use.related = true;
            report->choice.use.critical = candidate->brief.critical;
            select_with_rank(report, NEED_NOTICE, added++);
        }
    }
}

/* Do so for the newest report of a series, unless that report is this hospital's own. */
static void
add_related(struct selection *selection, const struct mention *mention,
            const struct mention *end)
{
    while (mention + 1 < end && mention->need != NEED_NEWEST) {
        mention++;
    }

    const struct candidate *newest = selection->reports[mention->report].choice.c;
    if (strcmp(newest->institution, selection->lookup->place.institution) != 0) {
        add_related_to(selection, selection->lookup->question.items[mention->asked], newest);
    }
}

/* Select the newest reports that may have a critical value. */
static void
add_critical(struct selection *selection)
{
    enum { OLDER_MAX = 8 };
    uint32_t added = 0, older = 0;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        const struct candidate *candidate = report->choice.c;
        const bool is_recent =
            choose_may_be_critical(candidate) && choose_is_recent(selection->lookup, candidate);
        report->choice.use.critical |= is_recent
                                           ? candidate->brief.critical
                                           : is_relevant_older_critical(selection, report);
        if (report->choice.use.rank != unselected ||
            (!is_recent && !report->choice.use.critical)) {
            continue;
        }

        /* Older critical reports whose tests were all repeated get only half the limit, to
         * leave room for a value that nobody has repeated. */
        bool is_repeated = !is_recent && !candidate->brief.unmapped;
        for (uint32_t i = 0; is_repeated && i < candidate->brief.count; i++) {
            is_repeated =
                newest_final_with_item(selection, selection->reports,
                                       candidate->brief.numbers[i], candidate) != NULL;
        }
        const uint32_t older_max = is_repeated ? OLDER_MAX / 2 : OLDER_MAX;
        if (is_recent ? added < LOOKUP_CRITICAL_MAX : older < older_max) {
            older += !is_recent;
            select_with_rank(report, NEED_NOTICE, added++);
        } else if (is_recent) {
            selection->lookup->critical_unread += candidate->brief.critical;
        }
    }
}

static void
add_possibly_unmarked(struct selection *selection)
{
    uint32_t added = 0;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        if (report->choice.use.rank == unselected &&
            choose_is_recent(selection->lookup, report->choice.c) &&
            choose_may_lack_mark(selection->lookup, report->choice.c)) {
            select_with_rank(report, NEED_HISTORY, added++);
        }
    }
}

/* An offered report shows its other abnormal values unless they were measured again.  The index
 * has no time of day, so the reports of the same day that share a test must be read. */
static void
add_same_day(struct selection *selection)
{
    const struct report *end = selection->reports + selection->report_count;
    struct report *day = selection->reports;
    for (struct report *report = selection->reports;
         selection->lookup->question.critical && report < end; report++) {
        const struct candidate *candidate = report->choice.c;
        if (!candidate_has_summary(day->choice.c) ||
            day->choice.c->brief.day != candidate->brief.day) {
            day = report;
        }
        if (item_set_is_empty(&report->choice.use.needed)) {
            continue;
        }
        for (struct report *other = day;
             other < end && other->choice.c->brief.day == candidate->brief.day; other++) {
            if (other->choice.use.rank == unselected &&
                other->choice.c->state == CANDIDATE_LIVE &&
                candidate_has_summary(other->choice.c) &&
                choose_share_item(candidate, other->choice.c)) {
                select_with_rank(other, NEED_HISTORY, LOOKUP_HISTORY_MAX);
            }
        }
    }
}

/* For an order, select each hospital's newest reports with unmapped results; without
 * question.critical, only those that wait to be published.  Only their names can tell whether
 * one of them may be an ordered test (unseen.h). */
static void
add_unmapped(struct selection *selection)
{
    const struct lookup_question *question = &selection->lookup->question;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        const struct candidate *candidate = report->choice.c;
        bool wanted = (question->critical || candidate->waits_s != 0) &&
                      question->item_count > 0 && unseen_is_unmapped(candidate);
        if (wanted && report->hospital->unmapped++ < LOOKUP_UNMAPPED_MAX &&
            report->choice.use.rank == unselected) {
            select_with_rank(report, NEED_HISTORY, report->hospital->unmapped);
        }
    }
}

/* Return whether at most one later day has a final report whose complete summary lists item
 * `number`.  Two days are read because the newest value may turn out not to be a valid
 * recheck. */
static bool
is_of_latest_days(const struct selection *selection, const struct report *report,
                  uint32_t number)
{
    uint32_t later_day = 0;
    for (const struct report *other = selection->reports; other < report; other++) {
        const struct candidate *candidate = other->choice.c;
        if (candidate->brief.day == report->choice.c->brief.day ||
            !choose_is_final(candidate) || candidate->brief.more ||
            !candidate_may_hold(candidate, number)) {
            continue;
        }
        if (later_day != 0 && later_day != candidate->brief.day) {
            return false;
        }
        later_day = candidate->brief.day;
    }
    return true;
}

/* Select the latest reports, from `first_day` on, that may have another assay of the catalog
 * item `number`, which answers the ordered item `asked`.  Select an earlier one too if its
 * alarm still lasts, because a result of the item may have ended that alarm. */
static void
add_assays_since(struct selection *selection, uint32_t asked, uint32_t number,
                 uint32_t first_day)
{
    const struct lookup *lookup = selection->lookup;
    const struct report *end = selection->reports + selection->report_count;
    char text[CODE_CHARS_MAX + 1];
    const char *code = choose_code_of(lookup, number, text);
    const struct assays assays = assays_with_alternatives(lookup, code);

    /* A network may let a result be preselected for longer than reports are listed. */
    struct clinical_item item;
    const bool lasts_longer =
        clinical_find(&selection->table, code, &item) && item.days > LOOKUP_LISTED_DAYS;
    const int64_t days_max = lasts_longer ? item.days : LOOKUP_LISTED_DAYS;

    uint32_t added = 0;
    for (size_t i = 0; i < assays.count; i++) {
        const uint32_t other = assays.numbers[i];
        for (struct report *report = selection->reports; other != number && report < end;
             report++) {
            const struct candidate *candidate = report->choice.c;
            const int64_t days = lookup_day(lookup->question.at_s) - candidate->brief.day;
            const bool follows = candidate->brief.day >= first_day && days <= days_max;
            const bool alarms = candidate->brief.critical && days <= LOOKUP_CRITICAL_DAYS;
            if ((follows || alarms) && candidate->state == CANDIDATE_LIVE &&
                candidate_has_summary(candidate) && candidate_may_hold(candidate, other) &&
                is_of_latest_days(selection, report, other)) {
                item_set_add(&report->choice.use.assays, asked);
                select_with_rank(report, NEED_NOTICE, added++);
            }
        }
    }
}

/* Select the other assays that may follow the current results of a series, such as a blood gas
 * after a serum potassium.  An abnormal one ends a preselection, and a final one may end an
 * alarm.  This hospital's own results are never offered, so only their alarms matter. */
static void
add_later_assays(struct selection *selection, const struct mention *first,
                 const struct mention *end)
{
    uint32_t first_day = UINT32_MAX, final_day = 0;
    for (const struct mention *mention = first; mention < end; mention++) {
        const struct candidate *candidate = selection->reports[mention->report].choice.c;
        if (candidate->brief.day < final_day) {
            break;
        }
        const bool is_own =
            strcmp(candidate->institution, selection->lookup->place.institution) == 0;
        if (mention->need < NEED_NOTICE && (!is_own || choose_may_be_critical(candidate))) {
            first_day = candidate->brief.day;
        }
        if (mention->sure && choose_is_final(candidate) &&
            candidate->brief.day < selection->tomorrow) {
            final_day = candidate->brief.day;
        }
    }
    add_assays_since(selection, first->asked, first->number, first_day);
}

static bool
has_other_assay(const struct selection *selection, const struct report *report)
{
    const struct candidate *candidate = report->choice.c;
    for (uint32_t i = 0; candidate->state == CANDIDATE_LIVE &&
                         candidate_has_summary(candidate) && i < candidate->brief.count;
         i++) {
        if (answered_by_number(selection->lookup, candidate->brief.numbers[i])
                    ->other_assay_of != NULL &&
            is_of_latest_days(selection, report, candidate->brief.numbers[i])) {
            return true;
        }
    }
    return false;
}

static void
add_unjudged(struct selection *selection)
{
    uint32_t added = 0;
    for (struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        if (lookup_has_order(&selection->lookup->question) &&
            (unjudged_wants(selection->lookup, report->choice.c) ||
             has_other_assay(selection, report))) {
            select_with_rank(report, NEED_HISTORY, added++);
            report->choice.use.every_item = true;
        }
    }
}

/* Return whether, by their summaries, `other` may follow the report `candidate` or share its
 * specimen. This hospital's unmapped reports may be second readings, and opening them discloses
 * nothing.
 */
static bool
may_be_sequel(const struct lookup *lookup, const struct candidate *other,
              const struct candidate *candidate)
{
    const struct hr_catalog *catalog = policy_set_catalog(lookup->place.policy);
    for (uint32_t i = 0; i < candidate->brief.count; i++) {
        const struct hr_item *item = hr_catalog_by_number(catalog, candidate->brief.numbers[i]);
        if (item == NULL || item->kind == HR_LAB) {
            return false;
        }

        const bool is_in_time =
            item_is_pathology(item) || other->brief.day >= candidate->brief.day;
        bool may_be =
            other->brief.unmapped && strcmp(other->institution, lookup->place.institution) == 0;
        for (uint32_t k = 0; k < other->brief.count; k++) {
            may_be |= sequel_is_possible(lookup->place.policy,
                                         hr_catalog_by_number(catalog, other->brief.numbers[k]),
                                         item);
        }
        if (is_in_time && may_be) {
            return true;
        }
    }
    return false;
}

static bool
answers_order(struct lookup *lookup, const struct candidate *candidate)
{
    bool answers = false;
    for (uint32_t i = 0; i < candidate->brief.count; i++) {
        answers |= answered_by_number(lookup, candidate->brief.numbers[i])->count > 0;
    }
    return answers;
}

/* Select the newest reports that may follow a current or critical examination or pathology
 * report (sequel.h).  One that answers the order and is not selected yet is mere history. */
static void
add_sequels(struct selection *selection)
{
    const struct report *end = selection->reports + selection->report_count;
    for (const struct report *report = selection->reports; report < end; report++) {
        const bool matters =
            report->choice.use.critical || !item_set_is_empty(&report->choice.use.needed);
        uint32_t added = 0;
        for (struct report *other = selection->reports;
             matters && other < end && added < LATER_REPORTS_MAX; other++) {
            const struct candidate *candidate = other->choice.c;
            if (other->choice.use.rank == unselected && candidate->state == CANDIDATE_LIVE &&
                candidate_has_summary(candidate) &&
                may_be_sequel(selection->lookup, candidate, report->choice.c) &&
                !answers_order(selection->lookup, candidate)) {
                select_with_rank(other, NEED_HISTORY, added++);
            }
        }
    }
}

/* Select the reports that may have rechecked a critical value: the newest of each test, or with
 * `behind` the one before that.  Only their content can end its alarm, because the index does
 * not tell a value from a remark such as "haemolysed". */
static void
add_rechecks(struct selection *selection, bool behind, uint32_t *added)
{
    for (const struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        const struct candidate *candidate = report->choice.c;
        if (report->choice.use.rank == unselected || !report->choice.use.critical) {
            continue;
        }
        for (uint32_t i = 0; i < candidate->brief.count && *added < LOOKUP_CRITICAL_MAX; i++) {
            struct report *recheck = newest_final_with_item(
                selection, selection->reports, candidate->brief.numbers[i], candidate);
            if (recheck != NULL && behind) {
                recheck = newest_final_with_item(selection, recheck + 1,
                                                 candidate->brief.numbers[i], candidate);
            }
            if (recheck != NULL && recheck->choice.use.rank == unselected &&
                !recheck->choice.c->brief.critical) {
                select_with_rank(recheck, NEED_HISTORY, (*added)++);
            }
        }
    }
}

/* Select what may speak against the results of the ordered items.  For a comparison of
 * networks, those results are in the other network, and may be of any day. */
static void
add_objections(struct selection *selection)
{
    for (size_t at = 0; at < selection->mention_count;) {
        const struct mention *end = selection_series_end(selection, &selection->mentions[at]);
        add_related(selection, &selection->mentions[at], end);
        add_later_assays(selection, &selection->mentions[at], end);
        at = (size_t)(end - selection->mentions);
    }

    const struct lookup *lookup = selection->lookup;
    for (uint32_t i = 0; lookup->question.for_comparison && i < lookup->question.item_count;
         i++) {
        add_assays_since(selection, i, lookup->asked[i]->number, 0);
        add_related_to(selection, lookup->question.items[i], NULL);
    }
}

static bool
may_recheck_critical(const struct selection *selection, const struct candidate *later)
{
    for (const struct report *report = selection->reports;
         report < selection->reports + selection->report_count; report++) {
        const struct candidate *critical = report->choice.c;
        if (report->choice.use.critical && critical != later &&
            critical->brief.day <= later->brief.day && choose_share_item(critical, later)) {
            return true;
        }
    }
    return false;
}

/* What seems to recheck a critical value may be the copy of an earlier report.  Select the
 * reports that can be its original. */
static void
add_originals_of_rechecks(struct selection *selection)
{
    const struct report *end = selection->reports + selection->report_count;
    /* The reports that this pass adds rank behind all others, and need no originals. */
    const uint32_t last_rank = (uint32_t)NEED_HISTORY * CANDIDATES_MAX + LOOKUP_CRITICAL_MAX;
    uint32_t added = 0;
    for (const struct report *report = selection->reports; report < end; report++) {
        if (report->choice.use.rank >= last_rank || !choose_is_final(report->choice.c) ||
            !may_recheck_critical(selection, report->choice.c)) {
            continue;
        }
        for (struct report *other = selection->reports;
             other < end && added < LOOKUP_CRITICAL_MAX; other++) {
            if (other->choice.use.rank == unselected &&
                twins_may_be(report->choice.c, other->choice.c)) {
                select_with_rank(other, NEED_HISTORY, LOOKUP_CRITICAL_MAX + added++);
            }
        }
    }
}

static bool
has_other_hospital_near(const struct selection *selection, const struct report *report)
{
    for (const struct report *other = selection->reports;
         other < selection->reports + selection->report_count; other++) {
        if (other->hospital != report->hospital && other->choice.use.rank != unselected &&
            abs(other->choice.c->brief.day - report->choice.c->brief.day) <= 1) {
            return true;
        }
    }
    return false;
}

/* Select the values that a correction left unchanged in an entry of their own.  They tell
 * another hospital's copy of the old report from a recheck (changes_elsewhere.h). */
static void
add_rests_of_corrections(struct selection *selection)
{
    const struct report *end = selection->reports + selection->report_count;
    for (const struct report *report = selection->reports; report < end; report++) {
        const struct candidate *correction = report->choice.c;
        if (report->choice.use.rank == unselected || !correction->correct ||
            correction->confirms || !has_other_hospital_near(selection, report)) {
            continue;
        }
        for (struct report *rest = selection->reports; rest < end; rest++) {
            const struct candidate *candidate = rest->choice.c;
            if (rest->choice.use.rank == unselected && candidate->state == CANDIDATE_LIVE &&
                candidate_has_summary(candidate) && candidate->log == correction->log &&
                candidate->follows == correction->replaces + 1) {
                select_with_rank(rest, NEED_HISTORY, LOOKUP_HISTORY_MAX);
            }
        }
    }
}

static void
add_all_rechecks(struct selection *selection)
{
    uint32_t added = 0;
    add_rechecks(selection, false, &added);
    add_rechecks(selection, true, &added);
}

void
selection_run_passes(struct selection *selection)
{
    /* Most passes skip a report that is already selected, and so leave it its rank.  The limits
     * later cut by rank, so a pass for a graver need stands before one for a lesser need. */
    static void (*const passes[])(struct selection *) = {
        /* It needs only the judged series. */
        add_objections,
        /* Its limit should not be spent on reports that are read anyway. */
        add_critical,
        /* A critical report with unmapped results must keep its higher rank. */
        add_unmapped,
        /* It selects a report again, so the two passes above must not find it selected. */
        add_unjudged,
        /* It follows the reports that the passes above have marked as critical and selected. */
        add_all_rechecks,
        /* It follows those rechecks. */
        add_originals_of_rechecks,
        /* It follows those marks too, and its limit counts only reports that are still unread.
         */
        add_sequels,
        /* It has no limit of its own, so it takes only what no pass above wanted. */
        add_possibly_unmarked,
        /* These only refine what is said of other values, and so come late. */
        add_rests_of_corrections, add_same_day,
        /* No other pass may follow the reports that are only displayed. */
        month_select};
    for (size_t i = 0; i < sizeof passes / sizeof *passes; i++) {
        passes[i](selection);
    }
}
