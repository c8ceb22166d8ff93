/* Finds impossible times: examinations in the future, or later than the message that reports
 * them.  They occur when an engine writes UTC where the laboratory writes local time. */
#include <string.h>

#include "node/results/import/advice.h"
#include "node/results/import/run.h"
#include "node/results/import/unexplained.h"
#include "proto/civil.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    SKEW_S = 600,          /* clocks of hospitals differ */
    ZONES_S = 14 * 3600,   /* no two zones differ by more */
    FIRST_YEAR = 1990,     /* some systems write an earlier one for "no date" */
    CHINA_OFFSET_MIN = 480 /* for days, which state no zone */
};

/* The first second that a time can mean; false: there is none. */
static bool
seconds_of(const char *text, int64_t *out)
{
    struct civil t;
    if (text[0] == '\0' || civil_parse_rfc3339(text_view(text), &t) != STATUS_OK) {
        return false;
    }
    *out = civil_unix_ms(&t, CHINA_OFFSET_MIN) / 1000;
    return true;
}

/* Is the examination later than its message by what a confusion of zones explains?  Any other
 * gap comes from a slow clock, or from a message that repeats the time of its order. */
static bool
mixes_zones(const struct import_run *r, const char *text, int64_t at)
{
    enum { DAY_S = 86400, TURNAROUND_S = 3 * 3600 };
    int64_t gap_s = at - r->sent_s, zone_s = (int64_t)r->o->offset_min * 60;
    bool only_a_date = (r->sent_s + zone_s) % DAY_S == 0;
    struct civil t;
    if (r->sent_s <= 0 || r->zone_known || only_a_date || gap_s <= SKEW_S ||
        civil_parse_rfc3339(text_view(text), &t) != STATUS_OK) {
        return false;
    }
    if (t.has_offset && t.offset_min != r->o->offset_min) {
        return gap_s <= zone_s - (int64_t)t.offset_min * 60 + SKEW_S;
    }
    return gap_s >= zone_s - TURNAROUND_S && gap_s <= zone_s + SKEW_S;
}

/* Is the examination so much later than its message, or than its arrival, that it may be a
 * local time under the offset that it states? */
static bool
is_mislabelled(const struct import_run *r, const Hr__Report *report)
{
    enum { FAST_CLOCK_S = 3600, DAY_S = 86400 };
    int64_t at;
    int32_t stated_min;
    if (r->foreign_zone[0] == '\0' ||
        !civil_parse_offset(text_view(r->foreign_zone), &stated_min) ||
        !seconds_of(report->examined_at, &at)) {
        return false;
    }
    const int64_t shift_s = (int64_t)(r->o->offset_min - stated_min) * 60;
    const bool only_a_date = (r->sent_s + (int64_t)r->o->offset_min * 60) % DAY_S == 0;
    const int64_t limits_s[] = {only_a_date ? 0 : r->sent_s,
                                r->o->arrived_s != 0 ? r->o->arrived_s : r->o->now_s};
    for (size_t i = 0; i < sizeof limits_s / sizeof *limits_s; i++) {
        if (at > limits_s[i] + FAST_CLOCK_S && at <= limits_s[i] + shift_s + SKEW_S) {
            return true;
        }
    }
    return false;
}

/* The row names the sender, because other senders may state the same offset truthfully. */
static const char *
ask_for_zone(struct import_run *r)
{
    char zone[16];
    snprintf(zone, sizeof zone, "%+03d:%02d", r->o->offset_min / 60,
             abs(r->o->offset_min) % 60);
    return advice_row(r,
                      _("the examination is later than its message or its arrival; if the "
                        "sender labels local times with the wrong offset"),
                      (struct advised_row){"MSH-7", r->foreign_zone, zone});
}

/* Why this time of examination cannot be right, or NULL. */
static const char *
examined(struct import_run *r, const char *text)
{
    int64_t at;
    if (!seconds_of(text, &at)) {
        return NULL;
    }
    if (strtol(text, NULL, 10) < FIRST_YEAR) { /* The text begins with its year. */
        return _("the time of examination is a placeholder for \"no date\"");
    }
    bool ahead = r->o->now_s > 0 && at > r->o->now_s + SKEW_S;
    int64_t until_s = ahead ? at - SKEW_S : 0; /* from then on it is taken in */
    r->until_s = until_s > r->until_s ? until_s : r->until_s;
    r->row_helps = ahead ? at < r->o->now_s + ZONES_S : mixes_zones(r, text, at);
    if (r->o->now_s > 0 && at > r->o->now_s + SKEW_S) {
        return at < r->o->now_s + ZONES_S
                   ? _("the examination time is a few hours in the future: the sender may mix "
                       "UTC and local time; if its times are local, the code map needs the row "
                       "*,MSH-7,,+08:00, so run: huren map --retry --system MSH-7 '' +08:00")
                   : _("the examination time is in the future; the report will be published "
                       "then");
    }
    return mixes_zones(r, text, at)
               ? _("the examination is later than the message that reports it: the sender may "
                   "mix UTC and local time; if its times are local, the code map needs the row "
                   "*,MSH-7,,+08:00, so run: huren map --retry --system MSH-7 '' +08:00")
               : NULL;
}

/* Was the specimen taken after its report?  Of a day, a month or a year, the last second
 * counts. */
static bool
is_after_report(const Hr__Report *report)
{
    enum { YEAR_CHARS = 4, MONTH_CHARS = 7, DATE_CHARS = 10, DAY_S = 86400 };
    enum { SLOW_CLOCK_S = 45 * 60 }; /* the ward and the laboratory each have their own clock */
    int64_t taken, reported;
    size_t chars = strlen(report->reported_at);
    int64_t days = chars <= YEAR_CHARS ? 366 : chars <= MONTH_CHARS ? 31 : chars <= DATE_CHARS;
    return seconds_of(report->examined_at, &taken) &&
           seconds_of(report->reported_at, &reported) &&
           taken > reported + SLOW_CLOCK_S + days * DAY_S;
}

const char *
why_implausible(struct import_run *r, const Hr__Report *report)
{
    int64_t at;
    const char *why = examined(r, report->examined_at);
    if (is_mislabelled(r, report)) {
        if (!unexplained_takes_default(r, import_profile(r), FACT_ZONE,
                                       text_view(r->foreign_zone))) {
            r->until_s = 0; /* The time would still be wrong when it has come. */
            return ask_for_zone(r);
        }
        if (why != NULL) {
            return ask_for_zone(r);
        }
        for (size_t i = 0; i < report->n_items; i++) {
            report->items[i]->doubtful = true;
        }
    }
    for (size_t i = 0; why == NULL && i < report->n_items; i++) {
        why = strcmp(report->items[i]->examined_at, report->examined_at) == 0
                  ? NULL
                  : examined(r, report->items[i]->examined_at);
    }
    if (why == NULL && is_after_report(report)) {
        return _(
            "the specimen was taken, or the examination made, after its report: one of the "
            "two times is wrong");
    }
    if (why == NULL && r->o->now_s > 0 && seconds_of(report->reported_at, &at) &&
        at > r->o->now_s + ZONES_S) {
        r->until_s = at;
        return _(
            "the report time is in the future: a later correction would look older than it");
    }
    return why;
}
