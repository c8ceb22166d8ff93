#include "node/results/publish/feeds/feed.h"

#include "proto/base.h"
#include <math.h>

#include "node/results/publish/feeds/holidays.h"
#include "proto/civil.h"
#include "proto/day.h"

enum {
    WEEK = 7,
    LATE_STEPS = 4,      /* a sender may be an hour late without counting as stopped */
    SAME_FILE_STEPS = 8, /* arrivals up to two hours apart count as one delivery */
    PAUSES_LEAST = 4     /* the fewest pauses that establish a regular schedule */
};
/* The alarm threshold, as -ln of a probability.  A sender with random arrivals has such a
 * silence less than once a year. */
static const double SURPRISE = 12;

/* ---- recording arrivals ---- */

static bool
has_arrival(const struct feed *feed, uint64_t step)
{
    const uint64_t at = step % FEED_STEPS;
    return step >= feed->first && step <= feed->last && step + FEED_STEPS > feed->last &&
           (feed->steps[at / 8] >> at % 8 & 1) != 0;
}

bool
feed_note(struct feed *feed, int64_t now_s)
{
    const uint64_t now = (uint64_t)now_s / FEED_STEP_S;
    if (feed->first != 0 && now <= feed->last) {
        return false; /* This quarter-hour is already recorded, or the clock was set back. */
    }

    if (feed->first == 0 || now - feed->last >= FEED_STEPS) {
        memset(feed->steps, 0, sizeof feed->steps);
        feed->first = now;
    } else {
        for (uint64_t step = feed->last + 1; step < now; step++) {
            feed->steps[step % FEED_STEPS / 8] &= (uint8_t)~(1 << step % 8);
        }
    }

    feed->steps[now % FEED_STEPS / 8] |= (uint8_t)(1 << now % 8);
    feed->last = now;
    return true;
}

/* ---- what is usual ---- */

/* A sender's history, with quarter-hours counted back from `now` so that midnight plays no
 * role.  Day 0 is the last 24 hours, and every seventh day before it is the same weekday. */
struct past {
    const struct feed *feed;
    uint64_t now;
    uint64_t today;               /* the current date in China, in days since 1970 */
    bool holidays[FEED_DAYS + 3]; /* indexed by the number of days before today */
};

static uint64_t
day_of(uint64_t step)
{
    return (step * FEED_STEP_S + (uint64_t)CIVIL_CHINA_MIN * 60) / DAY_S;
}

static bool
is_holiday(const struct past *past, uint64_t step)
{
    return past->holidays[past->today - day_of(step)];
}

/* Count the holidays among the days that the quarter-hours `from` to `to` touch. */
static unsigned
count_holidays(const struct past *past, uint64_t from, uint64_t to)
{
    unsigned count = 0;
    for (uint64_t day = day_of(from); day <= day_of(to); day++) {
        count += past->holidays[past->today - day];
    }
    return count;
}

static void
init_past(struct past *past, const struct feed *feed, uint64_t now)
{
    *past = (struct past){.feed = feed, .now = now};
    past->today = day_of(now);
    for (unsigned day = 0; day < FEED_DAYS + 3; day++) {
        past->holidays[day] = holidays_have((int32_t)past->today - (int32_t)day);
    }
}

/* Return how surprising it is that nothing arrived `back` quarter-hours ago: -ln of its
 * probability, estimated from that time on the same weekdays, or 0 if there are too few of
 * them.  On a holiday, the quietest of all seven weekdays is used. */
static double
surprise(const struct past *past, unsigned back)
{
    const uint64_t step = past->now - 1 - back;
    const bool holiday = is_holiday(past, step);
    double least = 0;
    for (unsigned weekday = 1; weekday <= (holiday ? WEEK : 1); weekday++) {
        unsigned days = 0, came = 0;
        for (unsigned day = holiday ? weekday : WEEK; day < FEED_DAYS; day += WEEK) {
            const uint64_t then = step - (uint64_t)day * FEED_DAY_STEPS;
            /* Skip holidays, and days outside the recorded history. */
            if (then >= past->feed->first && past->now - then < FEED_STEPS &&
                !is_holiday(past, then)) {
                days++;
                came += has_arrival(past->feed, then);
            }
        }
        const bool chance = days < 2 || (holiday && 2 * came <= days);
        const double one = chance ? 0 : -log(1 - came / (days + 1.0));
        least = weekday == 1 || one < least ? one : least;
    }
    return least;
}

/* For a frequent sender: whether a silence over the last `silent` quarter-hours is improbable
 * enough to report. */
static bool
is_surprising(const struct past *past, uint64_t silent)
{
    double sum = 0;
    for (unsigned back = 0; back < silent && back < FEED_STEPS / 2 && sum < SURPRISE; back++) {
        sum += surprise(past, back);
    }
    return sum >= SURPRISE;
}

/* For a sender of daily or weekly files: whether the earlier pauses that began on the same
 * weekday were regular, and the silence clearly exceeds them.  Pauses that contain a holiday
 * are ignored, and holidays do not count towards the silence. */
static bool
is_overdue(const struct past *past, uint64_t silent)
{
    const uint64_t last = past->feed->last, weekday = day_of(last) % WEEK;
    const uint64_t oldest = past->now - FEED_STEPS;
    uint64_t before = 0, most = 0, least = UINT64_MAX;
    unsigned pauses = 0;
    if (silent <= FEED_DAY_STEPS / 2) {
        return false; /* A regular pause lasts at least half a day, so this is not overdue. */
    }

    for (uint64_t step = oldest > past->feed->first ? oldest : past->feed->first;
         step <= last && most < silent; step++) {
        if (!has_arrival(past->feed, step)) {
            continue;
        }
        const uint64_t pause = step - before;
        if (before != 0 && pause > SAME_FILE_STEPS && day_of(before) % WEEK == weekday &&
            count_holidays(past, before, step) == 0) {
            most = pause > most ? pause : most;
            least = pause < least ? pause : least;
            pauses++;
        }
        before = step;
    }

    const uint64_t free = count_holidays(past, last, past->now) * FEED_DAY_STEPS;
    return pauses >= PAUSES_LEAST && least >= FEED_DAY_STEPS / 2 && 3 * least >= most &&
           silent > free + most + most / 8 + LATE_STEPS;
}

bool
feed_is_silent(const struct feed *feed, int64_t up_s, int64_t now_s)
{
    const uint64_t now = (uint64_t)now_s / FEED_STEP_S, up = (uint64_t)up_s / FEED_STEP_S + 1;
    const uint64_t since = feed->last + 1 > up ? feed->last + 1 : up;
    if (feed->first == 0 || now < since + LATE_STEPS || now - feed->last >= FEED_STEPS) {
        return false;
    }
    struct past past;
    init_past(&past, feed, now);
    return is_surprising(&past, now - since) || is_overdue(&past, now - since);
}

bool
feed_is_successor(const struct feed *other, const struct feed *silent)
{
    const uint64_t week = (uint64_t)WEEK * FEED_DAY_STEPS;
    const bool is_new =
        other->first > silent->first + week && other->first + 2 * week > silent->last;
    return other->last > silent->last + (is_new ? 0 : week);
}
