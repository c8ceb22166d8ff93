#include "proto/patient/person.h"

#include <stdio.h>

#include "proto/civil.h"
#include "proto/text.h"

enum { YEAR_MIN = 1850 };

const char *
person_sex(struct view text)
{
    static const struct {
        const char *word, *sex;
    } words[] = {{"M", "M"},     {"F", "F"},    {"O", "O"},      {"U", "U"},
                 {"A", "O"},     {"N", "U"},    {"1", "M"},      {"2", "F"},
                 {"0", "U"},     {"9", "U"},    {"男", "M"},     {"女", "F"},
                 {"男性", "M"},  {"女性", "F"}, {"Male", "M"},   {"Female", "F"},
                 {"未知", "U"},  {"不详", "U"}, {"未说明", "U"}, {"Unknown", "U"},
                 {"Other", "O"}, {"UNK", "U"}};
    text = text_trim(text);
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (text_is_nocase(text, words[i].word)) {
            return words[i].sex;
        }
    }
    return text.count == 0 ? "" : "U";
}

bool
person_birth_date(struct view view, char out[PERSON_DATE_CHARS])
{
    struct civil civil;
    char text[CIVIL_CHARS_MAX];
    if (civil_parse(text_trim(view), &civil) != STATUS_OK || civil.year < YEAR_MIN) {
        return false;
    }
    civil.precision = civil.precision > CIVIL_DAY ? CIVIL_DAY : civil.precision;
    civil_format(&civil, text);
    snprintf(out, PERSON_DATE_CHARS, "%.10s", text);
    return true;
}
