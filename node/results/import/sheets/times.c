#include "node/results/import/sheets/times.h"

#include "node/core/table/spreadsheet.h"
#include "proto/day.h"

enum { PLACEHOLDER_YEAR_MAX = 1970, YEAR_MAX = 2100, CLOCK_CHARS = 32 };

/* Read Unix seconds or milliseconds, also in the form /Date(...)/ of .NET. */
static bool
read_epoch(struct view cell, struct civil *out)
{
    const bool wrapped = text_begins(cell, "/Date(");
    const struct view number = view_from(cell, wrapped ? strlen("/Date(") : 0);
    size_t digits = 0;
    int64_t seconds = 0;
    while (digits < number.count && number.bytes[digits] >= '0' &&
           number.bytes[digits] <= '9') {
        seconds = digits < 10 ? 10 * seconds + (number.bytes[digits] - '0') : seconds;
        digits++;
    }

    /* Ten digits count only if they begin with 1, because 20... is a YYYYMMDDHH date. */
    const bool fits = digits == 13 || (digits == 10 && number.bytes[0] == '1');
    if (!fits || (!wrapped && digits < number.count)) {
        return false;
    }

    seconds += (int64_t)CIVIL_CHINA_MIN * 60;
    *out = civil_from_days((int32_t)(seconds / DAY_S));
    out->hour = (int32_t)(seconds % DAY_S / 3600);
    out->minute = (int32_t)(seconds % 3600 / 60);
    out->second = (int32_t)(seconds % 60);
    out->precision = CIVIL_SECOND;
    out->has_offset = true;
    out->offset_min = CIVIL_CHINA_MIN;
    return true;
}

static bool
read_date(struct view cell, struct civil *out)
{
    return read_epoch(cell, out) ||
           (spreadsheet_time(cell, text_view(""), out) == NULL && out->precision >= CIVIL_DAY);
}

/* Read 07:30, 0730 or 073000 as a time of day on a placeholder date. */
static bool
read_clock(struct view cell, struct civil *out)
{
    char text[CLOCK_CHARS];
    uint32_t number;
    if ((cell.count == 4 || cell.count == 6) && text_to_u32(cell, &number)) {
        number *= cell.count == 4 ? 100 : 1;
        snprintf(text, sizeof text, "%02u:%02u:%02u", number / 10000, number / 100 % 100,
                 number % 100);
        cell = text_view(text);
    }
    return spreadsheet_time(cell, text_view("1970-01-01"), out) == NULL &&
           out->year <= PLACEHOLDER_YEAR_MAX && out->precision > CIVIL_DAY;
}

bool
times_is_date(struct view cell)
{
    struct civil civil;
    return read_date(cell, &civil) && civil.year < YEAR_MAX;
}

bool
times_is_clock(struct view cell)
{
    struct civil civil;
    return read_clock(cell, &civil);
}

static bool
has_clock(const struct civil *civil)
{
    return civil->hour + civil->minute + civil->second > 0;
}

/* Give `day` the hour of this cell, unless the cell names another day. */
static void
take_clock(struct view cell, struct civil *day)
{
    struct civil civil;
    const bool fits =
        read_clock(cell, &civil) || (read_date(cell, &civil) && civil.year == day->year &&
                                     civil.month == day->month && civil.day == day->day);
    if (fits && has_clock(&civil)) {
        civil.year = day->year;
        civil.month = day->month;
        civil.day = day->day;
        *day = civil;
    }
}

struct view
times_join(const struct view *cells, size_t count, char room[CIVIL_CHARS_MAX])
{
    struct civil day = {0}, civil;
    struct view lone_clock = text_view("");
    for (size_t i = 0; i < count && day.year == 0; i++) {
        if (read_date(cells[i], &civil)) {
            day = civil.year > PLACEHOLDER_YEAR_MAX ? civil : day;
        } else if (read_clock(cells[i], &civil)) {
            lone_clock = has_clock(&civil) ? cells[i] : lone_clock;
        } else if (!text_begins(cells[i], "0000")) {
            return cells[i];
        }
    }
    if (day.year == 0) {
        return lone_clock;
    }

    for (size_t i = 0; i < count && !has_clock(&day); i++) {
        take_clock(cells[i], &day);
    }

    civil_format(&day, room);
    return text_view(room);
}
