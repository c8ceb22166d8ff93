#include "proto/patient/identifier.h"

#include <string.h>

#include "proto/civil.h"
#include "proto/patient/country.h"
#include "proto/text.h"
#include "proto/words.h"

bool
identifier_is_person_wide(const char *type)
{
    static const char *const types[] = {"RI", "PP", "HM", "TW", "RP"};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        if (strcmp(type, types[i]) == 0) {
            return true;
        }
    }
    return false;
}

static char
card_digit(const char card[17])
{
    static const int weights[] = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};
    int sum = 0;
    for (size_t i = 0; i < 17; i++) {
        sum += (card[i] - '0') * weights[i];
    }
    return "10X98765432"[sum % 11];
}

bool
identifier_card_digit_is_right(const char card[18])
{
    return card[17] == card_digit(card);
}

bool
identifier_loinc_is_right(struct view code)
{
    int sum = 0;
    if (code.count < 3 || code.count > 10 || code.bytes[code.count - 2] != '-') {
        return false;
    }
    for (size_t i = 0; i + 2 < code.count; i++) {
        int digit = code.bytes[code.count - 3 - i] - '0';
        if (digit < 0 || digit > 9) {
            return false;
        }
        digit = i % 2 == 0 ? digit * 2 : digit;
        sum += digit > 9 ? digit - 9 : digit;
    }
    return code.bytes[code.count - 1] == (uint8_t)('0' + (10 - sum % 10) % 10);
}

static bool
all_digits(const char *s, size_t n)
{
    return strspn(s, "0123456789") >= n;
}

/* Convert to half-width upper case without blanks, hyphens and invisible marks.  An input
 * method may type the check digit X as × or as the Roman numeral ten. */
static bool
fold(struct view value, char out[IDENTIFIER_CHARS_MAX + 1])
{
    size_t n = 0;
    for (size_t at = 0; at < value.count;) {
        uint32_t p = 0;
        size_t length = text_next(value, at, &p);
        uint8_t bytes[4];
        if (length == 0) {
            return false;
        }
        at += length;
        p = p >= 0xFF01 && p <= 0xFF5E ? p - 0xFF01 + '!' : p;
        p = p >= 'a' && p <= 'z' ? p - 32 : p;
        p = p == 0xD7 || p == 0x2169 || p == 0x2179 ? 'X' : p;
        if (!text_is_printable(p) || p == ' ' || p == '-' || p == 0xA0 || p == 0x3000 ||
            (p >= 0x2010 && p <= 0x2015) || p == 0x2212) {
            continue;
        }
        length = text_put(p, bytes);
        if (length > IDENTIFIER_CHARS_MAX - n) {
            return false;
        }
        memcpy(out + n, bytes, length);
        n += length;
    }
    out[n] = '\0';
    return true;
}

static const char *
check_card(char out[IDENTIFIER_CHARS_MAX + 1], bool permit, int32_t today)
{
    size_t n = strlen(out);
    /* The permanent-residence card of 2017: nationality, then twelve digits. */
    if (permit && n == 15 && strspn(out, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 3 &&
        all_digits(out + 3, 12)) {
        return NULL;
    }
    if (n == 15 && all_digits(out, 15) && !permit) {
        memmove(out + 8, out + 6, 9);
        memcpy(out + 6, "19", 2);
        out[17] = card_digit(out);
        out[18] = '\0';
        n = 18;
    }
    if (n != 18 || !all_digits(out, 17) || (out[17] != 'X' && !all_digits(out + 17, 1))) {
        return _("is not a card number of 18 or 15 digits");
    }
    bool is_permit = out[0] == '9' || (out[0] == '8' && out[1] >= '1' && out[1] <= '3');
    if (permit != is_permit || (!permit && (out[0] < '1' || out[0] > '7'))) {
        return permit ? _("is not the number of a residence permit")
                      : _("has an area code that resident cards do not have");
    }
    uint32_t date = 0;
    (void)text_to_u32((struct view){(const uint8_t *)out + 6, 8}, &date);
    int32_t year = (int32_t)(date / 10000), month = (int32_t)(date / 100 % 100),
            day = (int32_t)(date % 100);
    if (!civil_is_date(year, month, day) || year < 1850 ||
        civil_days(year, month, day) > today) {
        return _("has a birth date that does not exist or lies in the future");
    }
    return identifier_card_digit_is_right(out) ? NULL : _("has a wrong check digit");
}

/* Chinese passport numbers: E12345678, EA1234567, G12345678, older and official series. */
static bool
is_chinese_passport(const char *s)
{
    size_t n = strlen(s);
    if (n != 9 || strchr("DEGPS", s[0]) == NULL) {
        return false;
    }
    bool second_letter = s[1] >= 'A' && s[1] <= 'Z';
    return all_digits(s + (second_letter ? 2 : 1), second_letter ? 7 : 8);
}

static const char *
check_passport(char out[IDENTIFIER_CHARS_MAX + 1], struct view country)
{
    char code[4], number[IDENTIFIER_CHARS_MAX + 1];
    const char *slash = strchr(out, '/'), *known = country_code(country, code);
    if (slash != NULL) {
        struct view before = {(const uint8_t *)out, (size_t)(slash - out)};
        known = country_code(before, code);
        if (known == NULL) {
            return _("names a country that ISO 3166 does not know");
        }
        memcpy(number, slash + 1, strlen(slash + 1) + 1);
    } else {
        memcpy(number, out, strlen(out) + 1);
    }
    size_t n = strlen(number);
    for (size_t i = 0; i < n; i++) {
        if (!all_digits(number + i, 1) && (number[i] < 'A' || number[i] > 'Z')) {
            return _("is not a passport number of letters and digits");
        }
    }
    if (n < 5 || n > 20) {
        return _("is not a passport number of 5 to 20 characters");
    }
    if ((known == NULL || strcmp(known, "CHN") == 0) && is_chinese_passport(number)) {
        memcpy(out, number, n + 1);
        return NULL;
    }
    if (known == NULL) {
        return _("is a passport whose country is not stated");
    }
    memcpy(out, known, 3);
    out[3] = '/';
    memcpy(out + 4, number, n + 1);
    return NULL;
}

static const char *
check_permit(char out[IDENTIFIER_CHARS_MAX + 1], bool taiwan)
{
    size_t n = strlen(out);
    if (taiwan) {
        return n == 8 && all_digits(out, 8) ? NULL
                                            : _("is not a travel permit number of 8 digits");
    }
    size_t letters =
        n > 1 && out[1] == 'A' ? 2 : 1; /* HA, MA: residents of other nationalities */
    if ((n != 9 && n != 11) || (out[0] != 'H' && out[0] != 'M') ||
        !all_digits(out + letters, n - letters)) {
        return _("is not a travel permit number of H or M and 8 digits");
    }
    out[9] = '\0'; /* the two digits after it count the issues of the card */
    return NULL;
}

enum status
identifier_normalise(const char *type, struct view value, struct view country, int32_t today,
                     char out[IDENTIFIER_CHARS_MAX + 1], const char **why)
{
    const char *ignored, *problem;
    why = why == NULL ? &ignored : why;
    *why = NULL;
    out[0] = '\0';
    if (!fold(value, out)) {
        out[0] = '\0';
        *why = _("is longer than an identifier may be, or is not text");
        return STATUS_TOO_BIG;
    }
    if (strcmp(type, "RI") == 0 || strcmp(type, "RP") == 0) {
        problem = check_card(out, type[1] == 'P', today);
    } else if (strcmp(type, "PP") == 0) {
        problem = check_passport(out, country);
    } else if (strcmp(type, "HM") == 0 || strcmp(type, "TW") == 0) {
        problem = check_permit(out, type[0] == 'T');
    } else {
        *why = _("is of a type that only one hospital knows");
        return STATUS_UNSUPPORTED;
    }
    *why = problem;
    return problem == NULL ? STATUS_OK : STATUS_MALFORMED;
}

const char *
identifier_type_of(const char *type, struct view value)
{
    char out[IDENTIFIER_CHARS_MAX + 1];
    return strcmp(type, "RI") == 0 && fold(value, out) &&
                   check_card(out, true, IDENTIFIER_ANY_DAY) == NULL
               ? "RP"
               : type;
}
