#include "node/results/import/codes/abbreviation.h"

#include <strings.h>

#include "node/results/import/codes/spelling.h"
#include "node/results/import/codes/word_tables.h"
#include "node/results/import/specimen.h"

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS CAPITALS "abcdefghijklmnopqrstuvwxyz"
#define DIGITS "0123456789+" /* With "+", "1+2" is one word and does not match "2". */
#define GAPS "()[]-_./,: "

/* Return whether the letters of `alias` begin successive words of `name`, as RV-IgM does in
 * "Rubella virus IgM antibody". */
static bool
abbreviates(const char *alias, const char *name)
{
    enum { LETTERS_MIN = 3 }; /* A shorter alias, as in 钙(CI), may match by chance. */
    size_t letters = 0;
    for (; *alias != '\0'; alias++) {
        if (strchr("()[]- ", *alias) != NULL) {
            continue;
        }
        if (letters > 0 && (alias[-1] == '-' || strncasecmp(alias, name, 1) != 0)) {
            name += strcspn(name, " -");
            name += strspn(name, " -");
        }
        if (strncasecmp(alias, name, 1) != 0) {
            return false;
        }
        name++;
        letters++;
    }
    return letters >= LETTERS_MIN;
}

/* Cut the next run of letters, of digits or of other characters off a text. */
static struct view
take_word(const char **text)
{
    const char *at = *text + strspn(*text, GAPS);
    size_t count = strspn(at, text_is_letter((uint8_t)*at) ? LETTERS : DIGITS);
    count = count > 0 ? count : strcspn(at, LETTERS DIGITS GAPS);
    *text = at + count;
    return (struct view){(const uint8_t *)at, count};
}

/* Is `word` the item's unit, or a word or abbreviation of one of its names?  Numbers match only
 * in the main names; otherwise the synonym 维生素D(D2+D3) would admit VD3. */
static bool
is_word_of(const char *const *names, const struct catalog_item *item, const char *word)
{
    for (const char *name; (name = *names++) != NULL;) {
        const bool is_main = name == item->name || name == item->abbreviation;
        if (!is_main && text_is_decimal(text_view(word))) {
            continue;
        }
        for (struct view own; (own = take_word(&name)).count > 0;) {
            if (text_is_nocase(own, word) ||
                (text_is_letter(own.bytes[0]) && abbreviates(word, (const char *)own.bytes))) {
                return true;
            }
        }
    }
    return text_is(item->unit, word);
}

bool
abbreviation_repeats(const char *const *names, const struct catalog_item *item,
                     const char *alias)
{
    /* A shorter alias may be part of another test's name, like the H in 血红蛋白H. */
    enum { BYTES_MIN = 3 };
    size_t bytes = 0;
    const char *rest = alias;
    for (struct view word; (word = take_word(&rest)).count > 0; bytes += word.count) {
        char text[SPELLING_ALIAS_CHARS];
        text_show(word, text, sizeof text);
        if (!is_word_of(names, item, text)) {
            return abbreviates(alias, item->name_en);
        }
    }
    return bytes >= BYTES_MIN && !text_has_any(text_view(alias), test_words("other form"));
}

bool
abbreviation_is_local(const char *const *names, const struct catalog_item *item,
                      const char *alias)
{
    enum { LETTERS_MIN = 2, LETTERS_MAX = 5 };
    const struct view code = {(const uint8_t *)alias + 1, strspn(alias + 1, CAPITALS)};
    const bool is_code = strchr("([", alias[0]) != NULL && strlen(alias) == code.count + 2 &&
                         code.count >= LETTERS_MIN && code.count <= LETTERS_MAX;
    const bool has_forms = item->covers || item->is_panel ||
                           text_has_any(text_view(item->category), test_words("varied")) ||
                           text_is_any(text_view(item->code), test_words("varied")) ||
                           text_has_any(text_view(item->code), test_words("timed"));
    const bool may_be_urine = text_begins(code, "U") || text_ends_any(code, "U") > 0;
    if (!is_code || has_forms || text_is_any(code, test_words("meaningful")) ||
        !specimen_fits(may_be_urine ? SPECIMEN_URINE : specimen_of_text(code),
                       item->specimens)) {
        return false;
    }

    /* Letters around a known abbreviation make another test, as in OXLDL. */
    for (const char *name; (name = *names++) != NULL;) {
        if (name[0] != '\0' && text_has_nocase(code, name)) {
            return false;
        }
    }
    return true;
}
