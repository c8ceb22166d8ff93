#include "node/core/table/number.h"

#include "proto/base.h"
#include <math.h>

#include "proto/civil.h"
#include "proto/day.h"

enum { SECTION_CHARS = 96, DIGITS_CHARS = 64, DECIMALS_MAX = 20 };

const char *
number_format_built_in(uint32_t id)
{
    static const struct {
        uint32_t first, last;
        const char *code;
    } known[] = {
        {1, 1, "0"},          {2, 2, "0.00"},       {3, 3, "0"},           {4, 4, "0.00"},
        {5, 6, "0"},          {7, 8, "0.00"},       {9, 9, "0%"},          {10, 10, "0.00%"},
        {14, 15, "ymd"},      {16, 16, "md"},       {17, 17, "ym"},        {18, 18, "hh:mm"},
        {19, 19, "hh:mm:ss"}, {20, 20, "h:mm"},     {21, 21, "h:mm:ss"},   {22, 22, "ymd"},
        {27, 27, "ym"},       {28, 29, "md"},       {30, 31, "ymd"},       {32, 35, "hh:mm"},
        {36, 36, "ym"},       {37, 38, "0"},        {39, 40, "0.00"},      {41, 42, "0"},
        {43, 44, "0.00"},     {45, 45, "hh:mm:ss"}, {46, 46, "[h]:mm:ss"}, {47, 47, "hh:mm:ss"},
        {50, 50, "ym"},       {51, 51, "md"},       {52, 52, "ym"},        {53, 54, "md"},
        {55, 56, "hh:mm"},    {57, 57, "ym"},       {58, 58, "md"}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (id >= known[i].first && id <= known[i].last) {
            return known[i].code;
        }
    }
    return "";
}

/* ---- formats ---- */

/* One of the semicolon-separated sections of an Excel format code. */
struct section {
    char text[SECTION_CHARS];
    char signs[SECTION_CHARS]; /* `text` in lower case, with literals replaced by blanks */
    size_t count;
    char compare[3]; /* the operator of a condition like [<=20], or "" */
    double bound;
};

static void
put(struct section *section, char character, bool literal)
{
    if (section->count < SECTION_CHARS - 1) {
        section->text[section->count] = character;
        const char lower =
            character >= 'A' && character <= 'Z' ? (char)(character + 32) : character;
        section->signs[section->count++] = literal || (character & 0x80) != 0 ? ' ' : lower;
    }
}

/* Read a section; returns where the next one begins, or NULL. */
static const char *
read_section(const char *format, struct section *section)
{
    *section = (struct section){.count = 0};
    for (bool quoted = false; *format != '\0' && (quoted || *format != ';'); format++) {
        const struct view rest = {(const uint8_t *)format, strnlen(format, 16)};
        const size_t general = text_begins_any(rest, "General|GENERAL|general|G/通用格式|@");
        const size_t currency = text_begins_any(rest, "¥|￥|$|€|£");
        uint32_t point;
        if (*format == '"') {
            quoted = !quoted;
        } else if (currency > 0) {
            format += currency - 1;
        } else if (quoted) {
            put(section, *format, true);
        } else if (general > 0) {
            put(section, '@', false);
            format += general - 1;
        } else if (*format == '_' || *format == '*') {
            /* These codes pad with the next character, so skip that too. */
            format += rest.count > 1 ? text_next(rest, 1, &point) : 0;
        } else if (*format == '\\' || *format == '!') {
            if (format[1] != '\0' && format[1] != '$' && (format[1] & 0x80) == 0) {
                put(section, *++format, true);
            }
        } else if (*format == '[') {
            /* Keep conditions and elapsed times; ignore colours and locales such as [Red] and
             * [$-804]. */
            const size_t length = strspn(format + 1, "<>="), end = strcspn(format, "]");
            if (length == 1 || length == 2) {
                memcpy(section->compare, format + 1, length);
                section->bound = strtod(format + 1 + length, NULL);
            } else if (end > 1 && strspn(format + 1, "hHmMsS") == end - 1) {
                put(section, '[', false);
            }
            format += end - (format[end] == '\0');
        } else {
            put(section, *format, false);
        }
    }
    return *format == ';' ? format + 1 : NULL;
}

static bool
holds(const struct section *section, double number)
{
    return (number < section->bound && strchr(section->compare, '<') != NULL) ||
           (number > section->bound && strchr(section->compare, '>') != NULL) ||
           (number == section->bound && strchr(section->compare, '=') != NULL);
}

/* Select the section of `format` that applies to `number`.  Without conditions, the sections
 * are for positive numbers, negative numbers and zero, in that order. */
static void
choose(const char *format, double number, struct section *section)
{
    const char *next = read_section(format, section);
    if (section->compare[0] != '\0') {
        while (section->compare[0] != '\0' && !holds(section, number)) {
            next = read_section(next == NULL ? "" : next, section);
        }
        return;
    }

    struct section other;
    if (next == NULL || number > 0) {
        next = NULL;
    } else if (!(number < 0)) {
        next = read_section(next, &other);
    }

    if (next != NULL) {
        (void)read_section(next, &other);
        /* Ignore a section that only adds accounting style (brackets, red digits, a dash), so
         * that the number keeps its sign. */
        if (strspn(other.text, "0#?.,()- %@") < other.count) {
            *section = other;
        }
    }
}

static bool
is_date(const struct section *section)
{
    const char *zero = strpbrk(section->signs, "0#?@"),
               *letter = strpbrk(section->signs, "ymdhs[");
    return letter != NULL && (zero == NULL || (letter < zero && zero[-1] == '.'));
}

bool
number_is_date(const char *format)
{
    struct section section;
    (void)read_section(format, &section);
    return is_date(&section);
}

/* ---- numbers ---- */

static size_t
write_general(double number, char out[DIGITS_CHARS])
{
    if (!(fabs(number) < 1e15)) { /* Excel keeps only 15 digits, so show that some were lost. */
        return (size_t)snprintf(out, DIGITS_CHARS, "%.5E", number);
    }
    /* Excel shows ten digits.  Larger numbers may be codes, or days with their time. */
    int length = snprintf(out, DIGITS_CHARS, "%.*g", fabs(number) < 1e4 ? 10 : 15, number);
    if (strchr(out, 'e') != NULL && fabs(number) >= 1e-11 && fabs(number) < 1) {
        length =
            snprintf(out, DIGITS_CHARS, "%.*f", 9 - (int)floor(log10(fabs(number))), number);
        while (out[length - 1] == '0') {
            out[--length] = '\0';
        }
    }
    return (size_t)length;
}

static size_t
count_of(const char *from, const char *to, const char *signs)
{
    size_t count = 0;
    for (; from < to; from++) {
        count += strchr(signs, *from) != NULL;
    }
    return count;
}

/* The digits of a number that is not negative, rounded half up as Excel does: 2.675 is 2.68. */
static void
write_digits(double number, const char *first, const char *end, char out[DIGITS_CHARS])
{
    const char *point = memchr(first, '.', (size_t)(end - first));
    point = point == NULL ? end : point;
    size_t most = count_of(point, end, "0#?"), least = count_of(point, end, "0");
    size_t whole = count_of(first, point, "0");
    most = most > DECIMALS_MAX ? DECIMALS_MAX : most;
    whole = whole > DECIMALS_MAX ? DECIMALS_MAX : whole;
    const double scale = pow(10, (double)most);
    if (number * scale < 1e14) {
        snprintf(out, DIGITS_CHARS, "%.15g", number * scale);
        number = round(strtod(out, NULL)) / scale;
    }

    int length = snprintf(out, DIGITS_CHARS, "%0*.*f", (int)(whole + most + (most > 0)),
                          (int)most, number);
    for (; most > least && out[length - 1] == '0'; most--) {
        length -= most == 1 ? 2 : 1;
    }
    out[length] = '\0';
}

/* Fill the digit placeholders [first, end) of a section with `digits`, aligned right, keeping
 * the literals between them, as in 000-0000. */
static size_t
fill_places(const struct section *section, size_t first, size_t end, const char *digits,
            char *out)
{
    size_t length = 0, left = strlen(digits);
    size_t places = count_of(section->signs + first, section->signs + end, "0#?");
    for (size_t i = first; i < end; i++) {
        if (strchr("0#?", section->signs[i]) != NULL) {
            for (places--; left > places; left--) {
                out[length++] = *digits++;
            }
        } else if (section->signs[i] != ',') {
            out[length++] = section->text[i];
        }
    }
    return length;
}

static size_t
write_number(double number, const struct section *section, char out[NUMBER_CHARS])
{
    char digits[DIGITS_CHARS];
    const char *first = strpbrk(section->signs, "0#?@."),
               *end = section->signs + section->count;
    if (first == NULL &&
        section->count > 0) { /* The section is only a text, as in [=1]"阳性". */
        return (size_t)snprintf(out, NUMBER_CHARS, "%s", section->text);
    }
    if (first == NULL) {
        return write_general(number, out);
    }

    while (strchr("0#?@.", end[-1]) == NULL) {
        end--;
    }

    const size_t from = (size_t)(first - section->signs), to = (size_t)(end - section->signs);

    /* Each comma after the digit placeholders divides by a thousand. */
    const size_t commas = strspn(end, ",");
    const bool negative = number < 0 && memchr(section->text, '-', from) == NULL;
    number = fabs(number) * (strchr(section->signs, '%') != NULL ? 100 : 1) /
             pow(1000, (double)commas);
    /* Scientific and fraction formats fall back on the General format. */
    const bool general = count_of(first, end, "@e/") > 0 || !(number < 1e15);
    if (general) {
        (void)write_general(number, digits);
    } else {
        write_digits(number, first, end, digits);
    }

    const bool zero = digits[strspn(digits, "0.")] == '\0';
    size_t length = (size_t)snprintf(out, NUMBER_CHARS, "%.*s%s", (int)from, section->text,
                                     negative && !zero ? "-" : "");
    length += general || count_of(first, end, ".") > 0
                  ? (size_t)snprintf(out + length, DIGITS_CHARS, "%s", digits)
                  : fill_places(section, from, to, digits, out + length);
    return length + (size_t)snprintf(out + length, NUMBER_CHARS - length, "%s",
                                     section->text + to + commas);
}

static size_t
write_date(double number, const char *format, bool days_from_1904, char out[NUMBER_CHARS])
{
    const int64_t seconds = (int64_t)llround(number * DAY_S);
    int64_t days = seconds / DAY_S;
    const int clock = (int)(seconds % DAY_S);
    const int hour = clock / 3600, minute = clock / 60 % 60, second = clock % 60;
    const bool year = strchr(format, 'y') != NULL, day = strchr(format, 'd') != NULL;
    const bool time = strpbrk(format, "hs") != NULL;
    if (strchr(format, '[') != NULL) {
        return (size_t)snprintf(out, NUMBER_CHARS, "%lld:%02d:%02d",
                                (long long)(seconds / 3600), minute, second);
    }

    /* Write a bare time without a date, so that a titer which Excel took for a time stays
     * 1:40. */
    if (days == 0 && !year && !day) {
        return (size_t)snprintf(out, NUMBER_CHARS,
                                second == 0 && strchr(format, 's') == NULL ? "%0*d:%02d"
                                                                           : "%0*d:%02d:%02d",
                                strstr(format, "hh") != NULL ? 2 : 1, hour, minute, second);
    }

    /* Convert to days since 30 December 1899.  Excel wrongly counts a 29 February 1900 as day
     * 60. */
    if (days_from_1904) {
        days += 1462;
    } else if (days < 60) {
        days++;
    }

    const struct civil civil = civil_from_days((int32_t)days - 25569);
    if (year && !day && !time && civil.day == 1 && clock == 0) {
        return (size_t)snprintf(out, NUMBER_CHARS, "%04d-%02d", (int)civil.year,
                                (int)civil.month);
    }
    if (day && !year && clock == 0) {
        return (size_t)snprintf(out, NUMBER_CHARS, "%d月%d日(%04d)", (int)civil.month,
                                (int)civil.day, (int)civil.year);
    }

    int length = snprintf(out, NUMBER_CHARS, "%04d-%02d-%02d", (int)civil.year,
                          (int)civil.month, (int)civil.day);
    if (clock != 0) {
        length +=
            snprintf(out + length, NUMBER_CHARS - (size_t)length,
                     second == 0 ? " %02d:%02d" : " %02d:%02d:%02d", hour, minute, second);
    }
    return (size_t)length;
}

size_t
number_write(double number, const char *format, bool days_from_1904, char out[NUMBER_CHARS])
{
    struct section section;
    choose(format, number, &section);
    if (!is_date(&section)) {
        return write_number(number, &section, out);
    }
    return number >= 0 && number < 2958466 /* the end of the year 9999 */
               ? write_date(number, section.signs, days_from_1904, out)
               : write_general(number, out);
}
