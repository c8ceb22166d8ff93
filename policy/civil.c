#include "policy/civil.h"

enum { CHINA_OFFSET_S = 8 * 3600, DAY_S = 86400 };

static bool
leap(int32_t year)
{
    return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
}

/* Years are counted from March, so that a leap day is a year's last day; an
 * era is 400 years, 146097 days. */
int32_t
hr_civil_day(int32_t year, int32_t month, int32_t day)
{
    year += 400 - (month <= 2); /* add an era, so that the year is never negative */
    int32_t of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
    int32_t days = year * 365 + year / 4 - year / 100 + year / 400 + of_year;
    return days - 719468 - 146097;
}

void
hr_civil_year_month(int32_t day, int32_t *year, int32_t *month)
{
    int64_t shifted = (int64_t)day + 719468;
    int64_t era = (shifted >= 0 ? shifted : shifted - 146096) / 146097;
    int32_t of_era = (int32_t)(shifted - era * 146097);
    int32_t y = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
    int32_t of_year = of_era - (365 * y + y / 4 - y / 100);
    int32_t m = (5 * of_year + 2) / 153;
    *month = m < 10 ? m + 3 : m - 9;
    *year = (int32_t)(y + era * 400) + (*month <= 2);
}

struct hr_date
hr_civil_date(struct hr_time time)
{
    /* The range from 0000-01-01 to 9999-12-31 that hr_time_parse gives, with some room. */
    int64_t limit = (int64_t)4000000 * DAY_S;
    if (!time.known || time.second > limit || time.second < -limit) {
        return (struct hr_date){false, 0};
    }
    int64_t local = time.second + CHINA_OFFSET_S;
    int64_t day = local / DAY_S - (local % DAY_S < 0);
    return (struct hr_date){true, (int32_t)day};
}

int
hr_civil_compare(struct hr_time a, struct hr_time b)
{
    if (a.second != b.second) {
        return a.second < b.second ? -1 : 1;
    }
    size_t size = a.fraction.size > b.fraction.size ? a.fraction.size : b.fraction.size;
    for (size_t i = 0; i < size; i++) {
        char x = i < a.fraction.size ? a.fraction.bytes[i] : '0';
        char y = i < b.fraction.size ? b.fraction.bytes[i] : '0';
        if (x != y) {
            return x < y ? -1 : 1;
        }
    }
    return 0;
}

/* Read `digits` digits at `at`, at most 9; -1 if there are fewer. */
static int32_t
number_at(struct hr_text t, size_t at, size_t digits)
{
    int32_t value = 0;
    if (t.bytes == NULL || t.size < at + digits) {
        return -1;
    }
    for (size_t i = at; i < at + digits; i++) {
        if (t.bytes[i] < '0' || t.bytes[i] > '9') {
            return -1;
        }
        value = value * 10 + (t.bytes[i] - '0');
    }
    return value;
}

/* Read a date that begins the text: "2025-03-01", or without `dashes` "20250301". */
static bool
date_at(struct hr_text t, bool dashes, int32_t *out)
{
    static const int8_t lengths[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    int32_t year = number_at(t, 0, 4);
    int32_t month = number_at(t, dashes ? 5 : 4, 2);
    int32_t day = number_at(t, dashes ? 8 : 6, 2);
    if (year < 0 || month < 1 || month > 12 || day < 1 ||
        (dashes && (t.bytes[4] != '-' || t.bytes[7] != '-')) ||
        day > lengths[month - 1] + (month == 2 && leap(year))) {
        return false;
    }
    *out = hr_civil_day(year, month, day);
    return true;
}

struct hr_date
hr_date_parse(struct hr_text text)
{
    struct hr_date date = {false, 0};
    bool dashes = text.size == 10;
    date.known = (dashes || text.size == 8) && date_at(text, dashes, &date.day);
    return date.known ? date : (struct hr_date){false, 0};
}

/* Read an offset to the end of the text, "+08:00" or without a colon "+0800". */
static bool
offset_at(struct hr_text t, size_t at, bool colon, int32_t *out)
{
    if (t.size != at + (colon ? 6 : 5) || (t.bytes[at] != '+' && t.bytes[at] != '-') ||
        (colon && t.bytes[at + 3] != ':')) {
        return false;
    }
    int32_t hour = number_at(t, at + 1, 2);
    int32_t minute = number_at(t, at + (colon ? 4 : 3), 2);
    if (hour < 0 || hour > 23 || minute < 0 || minute > 59) {
        return false;
    }
    *out = (hour * 3600 + minute * 60) * (t.bytes[at] == '-' ? -1 : 1);
    return true;
}

/* Read ".25" at *at, if it is there; false: there is a point without digits. */
static bool
fraction_at(struct hr_text t, size_t *at, struct hr_text *out)
{
    *out = (struct hr_text){NULL, 0};
    if (*at >= t.size || t.bytes[*at] != '.') {
        return true;
    }
    size_t begin = ++*at;
    while (*at < t.size && t.bytes[*at] >= '0' && t.bytes[*at] <= '9') {
        ++*at;
    }
    *out = (struct hr_text){t.bytes + begin, *at - begin};
    return out->size > 0;
}

/* The instant of these numbers, which are -1 if they could not be read. */
static struct hr_time
instant(int32_t day, int32_t hour, int32_t minute, int32_t second, int32_t offset,
        struct hr_text fraction)
{
    if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60) {
        return (struct hr_time){false, 0, {NULL, 0}}; /* 60: a leap second, after :59 */
    }
    int64_t at = (int64_t)day * DAY_S + hour * 3600 + minute * 60 + second - offset;
    return (struct hr_time){true, at, fraction};
}

/* "20250301093000.25+0800"; seconds, fraction and offset may be missing. */
static struct hr_time
hl7_time(struct hr_text t)
{
    const struct hr_time unknown = {false, 0, {NULL, 0}};
    int32_t day;
    int32_t offset = CHINA_OFFSET_S;
    struct hr_text fraction = {NULL, 0};
    size_t at = 12;
    if (!date_at(t, false, &day)) {
        return unknown;
    }
    int32_t second = number_at(t, at, 2);
    if (second >= 0) {
        at += 2;
        if (!fraction_at(t, &at, &fraction)) {
            return unknown;
        }
    }
    if (at != t.size && !offset_at(t, at, false, &offset)) {
        return unknown;
    }
    return instant(day, number_at(t, 8, 2), number_at(t, 10, 2), second < 0 ? 0 : second,
                   offset, fraction);
}

struct hr_time
hr_time_parse(struct hr_text t)
{
    const struct hr_time unknown = {false, 0, {NULL, 0}};
    int32_t day;
    int32_t offset = 0;
    struct hr_text fraction;
    size_t at = 19;
    if (number_at(t, 0, 6) >= 0 && number_at(t, 6, 6) >= 0) {
        return hl7_time(t);
    }
    if (t.size < 20 || !date_at(t, true, &day) || (t.bytes[10] != 'T' && t.bytes[10] != 't') ||
        t.bytes[13] != ':' || t.bytes[16] != ':' || !fraction_at(t, &at, &fraction)) {
        return unknown;
    }
    bool utc = t.size == at + 1 && (t.bytes[at] == 'Z' || t.bytes[at] == 'z');
    if (!utc && !offset_at(t, at, true, &offset)) {
        return unknown;
    }
    return instant(day, number_at(t, 11, 2), number_at(t, 14, 2), number_at(t, 17, 2), offset,
                   fraction);
}
