#include "proto/patient/person.h"

#include <stdio.h>

#include "proto/civil.h"
#include "proto/text.h"

enum { YEAR_MIN = 1850 };

const char *
person_sex(struct view v)
{
    static const struct {
        const char *word, *sex;
    } words[] = {{"M", "M"},     {"F", "F"},    {"O", "O"},      {"U", "U"},
                 {"A", "O"},     {"N", "U"},    {"1", "M"},      {"2", "F"},
                 {"0", "U"},     {"9", "U"},    {"男", "M"},     {"女", "F"},
                 {"男性", "M"},  {"女性", "F"}, {"Male", "M"},   {"Female", "F"},
                 {"未知", "U"},  {"不详", "U"}, {"未说明", "U"}, {"Unknown", "U"},
                 {"Other", "O"}, {"UNK", "U"}};
    v = text_trim(v);
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (text_is_nocase(v, words[i].word)) {
            return words[i].sex;
        }
    }
    return v.count == 0 ? "" : "U";
}

bool
person_birth_date(struct view v, char out[PERSON_DATE_CHARS])
{
    struct civil c;
    char text[CIVIL_CHARS_MAX];
    if (civil_parse(text_trim(v), &c) != STATUS_OK || c.year < YEAR_MIN) {
        return false;
    }
    c.precision = c.precision > CIVIL_DAY ? CIVIL_DAY : c.precision;
    civil_format(&c, text);
    snprintf(out, PERSON_DATE_CHARS, "%.10s", text);
    return true;
}
