#include "node/results/publish/feeds/holidays.h"

#include "proto/base.h"
#include <math.h>

#include "proto/civil.h"

/* The day of the new moon that is nearest to `day`, in China's time, give or take one.  Mean
 * new moons: J. Meeus, Astronomical Algorithms, chapter 49. */
static int32_t
new_moon(int32_t day)
{
    /* `first` is the new moon of 2000-01-06, in days since 1970. */
    const double month = 29.530588861, first = 10962.5977 + 8.0 / 24;
    return (int32_t)floor(first + month * round((day - first) / month));
}

bool
holidays_have(int32_t days)
{
    static const struct {
        int32_t month, day, count;
    } fixed[] = {{1, 1, 3}, {4, 4, 3}, {5, 1, 5}, {10, 1, 8}};

    /* The lunar holidays, each relative to the new moon nearest to a date: Spring Festival (the
     * new moon itself), Dragon Boat (the fifth day) and Mid-Autumn (the full moon). */
    static const struct {
        int32_t month, day, from, count;
    } moon[] = {{2, 5, -2, 11}, {6, 7, 2, 5}, {9, 8, 12, 5}};
    const int32_t year = civil_from_days(days).year;
    bool is = false;
    for (size_t i = 0; i < sizeof fixed / sizeof fixed[0] && !is; i++) {
        const int32_t from = civil_days(year, fixed[i].month, fixed[i].day);
        is = days >= from && days < from + fixed[i].count;
    }

    for (size_t i = 0; i < sizeof moon / sizeof moon[0] && !is; i++) {
        const int32_t from =
            new_moon(civil_days(year, moon[i].month, moon[i].day)) + moon[i].from;
        is = days >= from && days < from + moon[i].count;
    }
    return is;
}
