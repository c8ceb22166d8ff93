#include "node/results/source/database/windows.h"
#include "proto/list.h"

enum { WEEK_DAYS = 7, MARK_GAP_S = 60 };

static int64_t
mark(const json_t *marks, size_t index, const char *member)
{
    return json_number(json_array_get(marks, index), member);
}

void
cursor_mark(json_t *marks, int64_t now_s, int64_t cursor)
{
    const size_t count = json_array_size(marks);
    if (count > 0 && mark(marks, count - 1, "cursor") >= cursor) {
        return;
    }
    (void)json_array_append_new(
        marks, json_pack("{s:I,s:I}", "at", (json_int_t)now_s, "cursor", (json_int_t)cursor));
    /* Drop a mark if its neighbours are within MARK_GAP_S plus a quarter of their age.  This
     * can only make cursor_before reach further back. */
    for (size_t i = 1; i + 1 < json_array_size(marks); i++) {
        const int64_t later_s = mark(marks, i + 1, "at");
        if (later_s - mark(marks, i - 1, "at") <= MARK_GAP_S + (now_s - later_s) / 4) {
            (void)json_array_remove(marks, i--);
        }
    }
}

int64_t
cursor_before(const json_t *marks, int64_t position, int64_t seconds)
{
    size_t count = json_array_size(marks);
    while (count > 0 && mark(marks, count - 1, "cursor") > position) {
        count--;
    }
    for (size_t i = count; i > 0; i--) {
        if (mark(marks, i - 1, "at") <= mark(marks, count - 1, "at") - seconds) {
            return mark(marks, i - 1, "cursor");
        }
    }
    return 0;
}

int
dated_order(const void *a, const void *b)
{
    const struct dated_report *one = a, *other = b;
    if (one->day != other->day) {
        return one->day < other->day ? -1 : 1;
    }
    if (one->position != other->position) {
        return one->position < other->position ? -1 : 1;
    }
    return one->gone - other->gone;
}

const struct dated_report *
view_edge(struct dated_report *reports, size_t count, size_t aged_earlier, int64_t last_day)
{
    const struct dated_report *edge = NULL;

    /* `older` counts the reports before the current one that the view still shows, and
     * `week_before` those of them in the preceding week. */
    size_t older = 0, week_before = 0, week_begin = 0, week_end = 0;
    int64_t best_lead = 0;
    list_sort(reports, count, sizeof *reports, dated_order);
    for (size_t i = 0; i < count && reports[i].day <= last_day; i++) {
        const struct dated_report *report = &reports[i];
        if (!report->gone) {
            older++;
            week_before++;
            continue;
        }
        for (; reports[week_begin].day < report->day - WEEK_DAYS; week_begin++) {
            week_before -= !reports[week_begin].gone;
        }
        while (week_end < count && reports[week_end].day <= report->day + WEEK_DAYS) {
            week_end++;
        }
        const size_t newer = count - i - 1, week_after = week_end - i - 1;
        const int64_t lead = (int64_t)(i + 1 - older) - (int64_t)older;
        const bool most_older_are_gone = lead > best_lead;

        /* Test whether the preceding week is nearly empty.  Up to two remaining reports are
         * judged more leniently, since in a small view they would look like many. */
        const bool sparse = 4 * week_before <= week_after ||
                            (week_before <= 2 && 4 * older <= newer + aged_earlier);
        const bool only_stragglers_remain = sparse && older < newer + aged_earlier;
        if (most_older_are_gone || only_stragglers_remain) {
            edge = report;
        }
        best_lead = most_older_are_gone ? lead : best_lead;
    }
    return edge;
}
