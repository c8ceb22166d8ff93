/* source/cli/run_comparison.c: finds the published reports that the view no longer shows, and
 * decides whether they were deleted or aged out. */
#include "node/results/source/cli/run.h"

#include "node/core/home/config.h"
#include "node/results/source/database/windows.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "proto/list.h"
#include "proto/memory.h"

enum {
    VIEW_DAYS_MIN = 2, /* A database view is assumed to keep reports at least this long. */
    VIEW_DAYS_SHORT = 6,
    VIEW_DAYS_USUAL = 13, /* The manual asks for views that keep two weeks of reports. */
    SLICE_REPORTS = 10000
};

struct comparison {
    size_t network; /* an index of run.networks */
    struct span span;
    struct recent *at; /* the reports listed from the register, sorted by position */
    size_t count, room;
    /* the newest report that aged out of the view; zeroed if none did */
    struct dated_report edge;
    bool short_view, asks;
};

/* ---- the register ---- */

static int64_t
position_of(const struct recent *report)
{
    return (int64_t)get_be64(report->place);
}

static bool
is_within(struct span span, const struct recent *report)
{
    return position_of(report) >= span.from && (span.to == 0 || position_of(report) < span.to);
}

static bool
was_seen(const struct run *run, uint64_t hash)
{
    return run->seen_count > 0 &&
           bsearch(&hash, run->seen, run->seen_count, sizeof hash, list_order_u64) != NULL;
}

static bool
is_missing(const struct run *run, const struct comparison *comparison,
           const struct recent *report)
{
    return is_within(comparison->span, report) &&
           !was_seen(run, get_be64(report->place + SIGHTING_PLACE_BYTES - 8)) &&
           !(report->published && was_seen(run, report->group));
}

static bool
lost_rows(const struct run *run, const struct recent *report)
{
    return was_seen(run, ~get_be64(report->place + SIGHTING_PLACE_BYTES - 8));
}

/* Return whether this run found a report of a later day with the same number and patient. */
static bool
is_replaced(const struct run *run, const struct recent *report)
{
    const uint64_t hash = get_be64(report->place + SIGHTING_PLACE_BYTES - 8);
    return json_object_getn(run->replaced, (const char *)&hash, sizeof hash) != NULL;
}

/* Fill comparison->at with the register's reports in `span`, page by page, stopping once it has
 * at least `most`.  Also sort run->seen for was_seen. */
static bool
list_reports(struct run *run, struct span span, size_t most, struct comparison *comparison)
{
    uint8_t place[SIGHTING_PLACE_BYTES] = {0};
    struct run_answer page = {0};
    bool good = true, within = true;
    comparison->count = 0;
    run_enter_network(run, comparison->network);
    put_be64(place, (uint64_t)span.from);
    list_sort(run->seen, run->seen_count, sizeof *run->seen, list_order_u64);
    do {
        good = run_call(run, "source-recent", &(struct view){place, sizeof place}, 1, &page);
        const struct recent *list = page.bytes;
        const size_t count = page.count / sizeof *list;
        list_grow(&comparison->at, &comparison->room, comparison->count + count + 1,
                  sizeof *list);
        for (size_t i = 0; good && within && i < count; i++) {
            memcpy(place, list[i].place, sizeof place);
            within = is_within(span, &list[i]);
            comparison->at[comparison->count] = list[i];
            comparison->count += within;
        }
    } while (good && within && page.count > 0 && comparison->count < most);
    free(page.bytes);
    return good;
}

bool
run_slice(struct run *run, struct span *span)
{
    struct comparison comparison = {0};
    const bool good = list_reports(run, *span, SLICE_REPORTS + 1, &comparison);
    if (good && comparison.count > SLICE_REPORTS) {
        span->to = position_of(&comparison.at[SLICE_REPORTS]) + 1;
    }
    free(comparison.at);
    return good;
}

/* ---- ageing ---- */

/* Return a report's day and position, and whether it is published but some or all of its rows
 * are gone from the view.  A view may drop old rows by collection time or by change time, so
 * the earlier day is used. */
static struct dated_report
dated(const struct run *run, const struct comparison *comparison, const struct recent *report)
{
    const int64_t changed_day = report->first / DAY_S;
    const bool changed_first = run->database.statement.scale.kind != SCALE_COUNTER &&
                               report->first != 0 && changed_day < report->day;
    return (struct dated_report){
        changed_first ? changed_day : report->day, report->first,
        report->published && (is_missing(run, comparison, report) || lost_rows(run, report))};
}

static bool
has_aged(const struct run *run, const struct comparison *comparison,
         const struct recent *report)
{
    const struct dated_report one = dated(run, comparison, report);
    return one.gone && dated_order(&one, &comparison->edge) <= 0;
}

static int64_t
days_ago(const struct run *run, int64_t days)
{
    return run->local_s / DAY_S - days;
}

/* Return the lowest position of the reports that are gone from the view, and set *day to their
 * earliest day.  Both are INT64_MAX if none is gone. */
static int64_t
first_gone(const struct run *run, const struct comparison *comparison, int64_t *day)
{
    int64_t first = *day = INT64_MAX;
    for (size_t i = 0; i < comparison->count; i++) {
        const struct dated_report one = dated(run, comparison, &comparison->at[i]);
        if (one.gone) {
            first = one.position < first ? one.position : first;
            *day = one.day < *day ? one.day : *day;
        }
    }
    return first;
}

bool
run_read_again(struct run *run, struct span span)
{
    const size_t unchanged = run->unchanged, waiting = run->waiting, refused = run->refused;
    const bool good = run_read(run, span);
    run->unchanged = unchanged;
    run->waiting = waiting;
    run->refused = refused;
    return good;
}

/* Extend the comparison back to a week before the oldest report that is gone.  That week shows
 * whether the report aged out of the view. */
static bool
widen(struct run *run, struct comparison *comparison)
{
    while (list_reports(run, (struct span){0}, SIZE_MAX, comparison)) {
        int64_t day;
        size_t i = 0;
        (void)first_gone(run, comparison, &day);
        while (i < comparison->count &&
               dated(run, comparison, &comparison->at[i]).day < day - SOURCE_DAYS) {
            i++;
        }
        if (i == comparison->count ||
            position_of(&comparison->at[i]) >= comparison->span.from) {
            return true;
        }
        const struct span earlier = {position_of(&comparison->at[i]), comparison->span.from};
        comparison->span.from = earlier.from;
        if (!run_read_again(run, earlier)) {
            break;
        }
    }
    return false;
}

/* Return whether the missing reports up to `edge` can be taken to have aged out of the view,
 * without asking the operator.  The more recent `edge` is, the more evidence is needed. */
static bool
is_credible(const struct run *run, const struct dated_report *oldest,
            const struct dated_report *edge)
{
    if (json_flag(run->poll, "short_view") || edge->day <= days_ago(run, VIEW_DAYS_USUAL)) {
        return true;
    }
    int64_t lead = json_number(run->poll, "aged");
    for (const struct dated_report *one = oldest; one <= edge; one++) {
        lead += one->gone ? 1 : -1;
    }
    return lead > 0 && edge->day <= days_ago(run, VIEW_DAYS_SHORT);
}

static void
find_edge(struct run *run, struct comparison *comparison)
{
    struct dated_report *all = xcalloc(comparison->count + 1, sizeof *all);

    /* The view may drop old rows if reports aged out before, or one is gone without a
     * replacement. */
    bool may_roll = json_number(run->poll, "aged") > 0;
    size_t count = 0;
    for (size_t i = 0; i < comparison->count; i++) {
        all[count] = dated(run, comparison, &comparison->at[i]);
        may_roll = may_roll || (all[count].gone && !is_replaced(run, &comparison->at[i]));
        count += comparison->at[i].published;
    }

    const size_t aged = (size_t)json_number(run->poll, "aged");
    const struct dated_report *edge =
        may_roll ? view_edge(all, count, aged, days_ago(run, VIEW_DAYS_MIN)) : NULL;
    if (edge != NULL && is_credible(run, all, edge)) {
        comparison->edge = *edge;
    } else if (edge != NULL) {
        int64_t day;
        const int64_t recent = run_before(run, run->cursor, (int64_t)VIEW_DAYS_MIN * DAY_S);
        comparison->short_view = first_gone(run, comparison, &day) <= recent || recent == 0 ||
                                 day <= days_ago(run, VIEW_DAYS_SHORT);
    }
    free(all);
}

static bool
find_missing(struct run *run, struct comparison *comparison)
{
    int64_t day;

    /* A held-back report keeps its old position in the register, which may lie outside the
     * span.  So list all reports if any was held back. */
    const struct span listed = run->held > 0 ? (struct span){0} : comparison->span;
    if (!list_reports(run, listed, SIZE_MAX, comparison)) {
        return false;
    }

    const int64_t first = first_gone(run, comparison, &day);
    if (first == INT64_MAX) {
        return true;
    }

    const bool may_have_aged = day <= days_ago(run, VIEW_DAYS_MIN);
    if (may_have_aged && !widen(run, comparison)) {
        return false;
    }

    /* Read again before treating a report as gone.  It may have been rewritten during the first
     * read, or have lost only its recent rows. */
    const int64_t from = first_gone(run, comparison, &day);
    const bool good =
        (from == INT64_MAX || run_read_again(run, (struct span){from, comparison->span.to})) &&
        (comparison->span.to == 0 || run_read_again(run, run_newest(run))) &&
        list_reports(run, may_have_aged ? (struct span){0} : listed, SIZE_MAX, comparison);
    if (good && may_have_aged) {
        find_edge(run, comparison);
    }
    return good;
}

/* ---- withdrawing ---- */

/* Return whether a missing report counts as corrected, so that the operator need not be asked:
 * it has a successor, and the view is not suspected of being short. */
static bool
is_corrected(const struct run *run, const struct comparison *comparison,
             const struct recent *report)
{
    return is_replaced(run, report) && !comparison->short_view;
}

static bool
release_held(struct run *run, const struct comparison *comparison, size_t held)
{
    run->hold_below = 0;
    run->aged_until_day = comparison->edge.day;
    run->unchanged -= held <= run->unchanged && !run->keep ? held : 0;
    const bool good =
        run->held == 0 || run_read_again(run, (struct span){json_number(run->poll, "held_from"),
                                                            comparison->span.to});
    json_set_flag(run->poll, "holds", !good);
    return good;
}

enum absence { PRESENT, AGED_OUT, DELETED, UNDECIDED };

static enum absence
absence_of(const struct run *run, const struct comparison *comparison,
           const struct recent *report)
{
    if (!is_missing(run, comparison, report)) {
        return PRESENT;
    }
    if (has_aged(run, comparison, report)) {
        return AGED_OUT;
    }
    const bool awaits_answer =
        comparison->asks && report->published && !is_corrected(run, comparison, report);
    return awaits_answer ? UNDECIDED : DELETED;
}

/* Tell the daemon of the reports that are absent in one way.  Those that aged out stay
 * published, and the undecided ones are only marked. */
static bool
send_missing(struct run *run, const struct comparison *comparison, enum absence absence)
{
    struct view keys[RUN_CALL_BLOBS];
    const char *command = absence == UNDECIDED ? "source-miss" : "source-vanish";
    const bool answer = run->keep;
    bool good = true;
    run->keep = answer || absence == AGED_OUT;
    run_enter_network(run, comparison->network);
    for (size_t i = 0, used = 0; good && i < comparison->count; i++) {
        const struct recent *report = &comparison->at[i];
        if (absence_of(run, comparison, report) == absence) {
            keys[used++] = (struct view){report->place + 8, SIGHTING_KEY_BYTES};
        }
        if (used == RUN_CALL_BLOBS || (used > 0 && i + 1 == comparison->count)) {
            good = run_call(run, command, keys, used, NULL);
            used = 0;
        }
    }

    run->keep = answer;
    return good;
}

/* Return the comparison of the network in which the most reports are gone.  It decides for all
 * networks, so the operator is asked only once. */
static struct comparison *
choose_judge(const struct run *run, struct comparison *all)
{
    struct comparison *judge = all;
    size_t most = 0;
    for (struct comparison *comparison = all; comparison < all + json_array_size(run->networks);
         comparison++) {
        size_t gone = 0;
        for (size_t i = 0; i < comparison->count; i++) {
            gone += dated(run, comparison, &comparison->at[i]).gone;
        }
        if (gone > most) {
            most = gone;
            judge = comparison;
        }
    }
    return judge;
}

static bool
settle_missing(struct run *run, struct comparison *all)
{
    struct comparison *comparison = choose_judge(run, all);
    size_t compared = 0, aged = 0, deleted = 0, held = 0;
    int64_t oldest = run->cursor;
    for (size_t i = 0; i < comparison->count; i++) {
        const struct recent *report = &comparison->at[i];
        compared += report->published && is_within(comparison->span, report);
        if (has_aged(run, comparison, report)) {
            aged++;
        } else if (lost_rows(run, report)) {
            held++;
        } else if (report->published && is_missing(run, comparison, report) &&
                   !is_corrected(run, comparison, report)) {
            oldest = deleted++ == 0 ? position_of(report) : oldest;
        }
    }

    /* In a scheduled run, the operator's answer is void if more reports are affected now than
     * the question stated. */
    const size_t asked = (size_t)json_number(run->poll, "vanished"), affected = deleted + held;
    const bool answered =
        (run->withdraw || run->keep) && (affected <= asked || !run->scheduled);
    const bool is_approved =
        json_flag(run->poll, "profile_changed") && affected > 0 && affected <= run->approved;
    comparison->asks = !answered && !is_approved &&
                       (sighting_are_many(affected, compared) || comparison->short_view);
    run->keep = run->keep && answered;
    for (struct comparison *one = all; one < all + json_array_size(run->networks); one++) {
        one->edge = comparison->edge;
        one->short_view = comparison->short_view;
        one->asks = comparison->asks;
        if (!send_missing(run, one, AGED_OUT) || !send_missing(run, one, DELETED) ||
            !send_missing(run, one, UNDECIDED)) {
            return false;
        }
    }
    if (!comparison->asks && !release_held(run, comparison, held)) {
        return false;
    }

    if (run->keep && comparison->short_view) {
        json_set_flag(run->poll, "short_view", true);
    }

    run->withdrawn += comparison->asks || run->keep ? 0 : deleted;
    json_set_number(run->poll, "aged",
                    (size_t)json_number(run->poll, "aged") + aged + (run->keep ? deleted : 0));
    json_set_number(run->poll, "vanished", comparison->asks ? affected : 0);
    json_set_number(run->poll, "vanished_from", oldest);
    if (!comparison->asks || asked == 0) {
        json_set_number(run->poll, "vanished_since", comparison->asks ? run->now_s : 0);
        json_set_number(run->poll, "asked_at_cursor", run->cursor);
    }
    return true;
}

bool
run_compare(struct run *run, struct span span, int64_t read_from)
{
    struct comparison all[CONFIG_NETWORKS_MAX] = {0};
    const size_t networks = json_array_size(run->networks);
    assert(networks <= CONFIG_NETWORKS_MAX);
    run->held = run->seen_count = 0;
    run->aged_until_day = 0;
    run->undated = (struct undated){0};
    bool good = run_read(run, (struct span){read_from, span.to});
    if (good && read_from == 0) {
        json_set_number(run->poll, "undated", run->undated.skipped);
        json_set_number(run->poll, "undated_unclear", run->undated.unclear);
    }

    for (size_t k = 0; good && k < networks; k++) {
        all[k] = (struct comparison){.network = k, .span = span};
        good = find_missing(run, &all[k]);
    }

    good = good && settle_missing(run, all);
    for (size_t k = 0; k < networks; k++) {
        free(all[k].at);
    }
    return good;
}
