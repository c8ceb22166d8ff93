#include "node/results/import/result_days.h"

#include "node/results/import/isolates.h"
#include "proto/civil.h"
#include "proto/day.h"

enum { MINUTE_MS = 60000 };
static const int64_t no_day = INT64_MIN;

/* Return the day of `time` in China, or no_day. */
static int64_t
day_of(const char *time)
{
    struct civil civil;
    if (civil_parse_rfc3339(text_view(time), &civil) != STATUS_OK) {
        return no_day;
    }
    return (civil_unix_ms(&civil, CIVIL_CHINA_MIN) + CIVIL_CHINA_MIN * MINUTE_MS) / DAY_MS;
}

/* A culture is read over several days, but all its rows are of one specimen. */
static bool
is_culture(const Hr__Report *report)
{
    bool is = text_has_any(text_view(report->service), vocabulary_microbiology);
    for (size_t i = 0; !is && i < report->n_items; i++) {
        is = isolate_is_susceptibility(report->items[i]);
    }
    return is;
}

/* Return the time of the last row of the newest day, or NULL if no row has a time. */
static char *
newest_time(const Hr__Report *report, size_t from)
{
    char *newest = NULL;
    for (size_t i = from; i < report->n_items; i++) {
        char *time = report->items[i]->examined_at;
        if (time[0] != '\0' && (newest == NULL || day_of(time) >= day_of(newest))) {
            newest = time;
        }
    }
    return newest;
}

/* Give the report a later time.  Its first `count` rows keep the one that it had. */
static void
move_report(Hr__Report *report, size_t count, char *time)
{
    for (size_t i = 0; i < count; i++) {
        Hr__Item *row = report->items[i];
        if (row->collected_at[0] == '\0') {
            row->collected_at = report->examined_at;
        }
    }
    report->examined_at = time;
}

static void
keep_earlier_days(Hr__Report *report, size_t from)
{
    const int64_t report_day = day_of(report->examined_at);
    json_auto_t *last_rows = json_object(); /* This maps a day to the index of its last row. */
    for (size_t i = report->n_items; i-- > from;) {
        Hr__Item *row = report->items[i];
        const int64_t day = day_of(row->examined_at);
        if (day == no_day || day >= report_day) {
            continue;
        }

        char key[24];
        snprintf(key, sizeof key, "%lld", (long long)day);
        if (json_object_get(last_rows, key) == NULL) {
            json_set_number(last_rows, key, (json_int_t)i);
        }
        row->collected_at = report->items[json_number(last_rows, key)]->examined_at;
    }
}

void
result_days_take(struct draft *draft, size_t from)
{
    Hr__Report *report = draft->report;
    char *newest = newest_time(report, from);
    if (newest == NULL) {
        return;
    }
    if (report->examined_at[0] == '\0') {
        report->examined_at = newest;
    }
    if (strcmp(report->kind, "laboratory") != 0 || is_culture(report)) {
        return;
    }

    if (draft->substitute_time && day_of(newest) > day_of(report->examined_at)) {
        move_report(report, from, newest);
    }
    keep_earlier_days(report, from);
}
