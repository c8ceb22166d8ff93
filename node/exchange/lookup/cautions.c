#include "node/exchange/lookup/cautions.h"

#include <ctype.h>

#include "node/results/clinical/limits.h"
#include "node/results/import/codes/word_tables.h"

enum {
    ABO_TRAITS = BLOOD_A | BLOOD_B | BLOOD_AB | BLOOD_O,
    RHD_TRAITS = BLOOD_RHD_POSITIVE | BLOOD_RHD_NEGATIVE,
    GROUP_BYTES_MAX = 200
};

static bool
has_role(const char *code, const char *role)
{
    return text_is_any(text_view(code), test_words(role));
}

bool
caution_needs_judgement(const Hr__Report *report, const Hr__Item *item)
{
    return has_role(item->code, "judged") || clinical_is_newborn(report, item);
}

bool
caution_endangers(const char *critical, const char *code)
{
    const struct word_row *row = test_rows("endangers");
    return text_is_any(text_view(critical), row->words) &&
           text_is_any(text_view(code), row->means);
}

bool
caution_needs_history(const char *code)
{
    return has_role(code, "abo") || has_role(code, "rhd") || has_role(code, "antibody screen");
}

/* Cut the longest known word off the text, and add its meaning to the traits.  Return false if
 * the text begins with no such word. */
static bool
take_word(struct view *text, uint32_t *traits)
{
    /* These follow the order of enum blood_trait. */
    static const char *const meanings[] = {"A", "B", "AB", "O", "positive", "negative"};
    const char *meaning = "";
    size_t longest = 0;
    for (const struct word_row *row = test_rows("group"); strcmp(row->role, "group") == 0;
         row++) {
        const size_t bytes = text_begins_any(*text, row->words);
        if (bytes > longest) {
            longest = bytes;
            meaning = row->means;
        }
    }

    for (size_t i = 0; i < sizeof meanings / sizeof *meanings; i++) {
        *traits |= (uint32_t)(strcmp(meanings[i], meaning) == 0) << i;
    }

    *text = view_from(*text, longest);
    return longest > 0;
}

/* Parse a blood group into blood_trait bits.  A run of Latin letters counts only if it consists
 * wholly of known words, so "BPos" is read and "Blood" is skipped. */
static uint32_t
read_groups(const char *value)
{
    uint8_t narrow[GROUP_BYTES_MAX];
    struct view rest = {(const uint8_t *)value, strnlen(value, sizeof narrow)};
    rest = (struct view){narrow, text_narrow(rest, narrow)};

    uint32_t traits = 0;
    while (rest.count > 0) {
        const bool is_latin = isalpha(rest.bytes[0]);
        uint32_t of_run = 0;
        bool is_known = true;
        do {
            if (!take_word(&rest, &of_run)) {
                is_known = false;
                rest = view_from(rest, 1);
            }
        } while (is_latin && rest.count > 0 && isalpha(rest.bytes[0]));
        traits |= is_known ? of_run : 0;
    }
    return traits;
}

/* An ABO result may state RhD too, as in "O型RH阴性".  A sign before the "Rh" may be a
 * reaction. */
static uint32_t
read_abo_result(const char *value)
{
    const uint32_t abo = read_groups(value) & ABO_TRAITS;
    if (abo == 0) {
        return 0;
    }

    while (*value != '\0' && text_begins_any(text_view(value), "Rh") == 0) {
        value++;
    }
    return abo | (read_groups(value) & RHD_TRAITS);
}

uint32_t
caution_blood_traits(const Hr__Item *item, enum value_rating rating)
{
    if (has_role(item->code, "antibody screen")) {
        const bool is_negative = rating == RATING_NORMAL && !clinical_is_positive(item->value);
        return is_negative ? 0 : BLOOD_UNUSUAL;
    }

    uint32_t tested = has_role(item->code, "abo") ? ABO_TRAITS : 0;
    tested |= has_role(item->code, "rhd") ? RHD_TRAITS : 0;
    uint32_t traits = read_groups(item->value) & tested;
    if (tested == ABO_TRAITS) {
        traits = read_abo_result(item->value);
    }
    return tested != 0 && traits == 0 ? BLOOD_UNUSUAL : traits;
}

static bool
differ_in(uint32_t system, uint32_t a, uint32_t b)
{
    return (a & system) != 0 && (b & system) != 0 && (a & system) != (b & system);
}

bool
caution_groups_differ(uint32_t a, uint32_t b)
{
    return differ_in(ABO_TRAITS, a, b) || differ_in(RHD_TRAITS, a, b);
}

bool
caution_is_opposed_by(const char *code, uint32_t traits, const char *value)
{
    if (has_role(code, "antibody screen")) {
        return traits == 0 && clinical_is_positive(value);
    }
    /* A bare "negative" may be one reaction of the typing, so it does not count as RhD. */
    return caution_groups_differ(traits, read_abo_result(value));
}
