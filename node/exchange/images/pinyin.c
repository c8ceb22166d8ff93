#include "node/exchange/images/pinyin.h"

#include "proto/base.h"
#include <ctype.h>

enum {
    CHARACTERS_MAX = 12,
    /* Names with more characters than this are transliterations, which have many Latin
     * spellings. */
    HAN_CHARACTERS_MAX = 4,
    LETTERS_MAX = 6 * CHARACTERS_MAX
};

static const char *const syllables[][2] = {
#include "node/exchange/images/pinyin_table.h"
};
enum { SYLLABLES = sizeof syllables / sizeof *syllables };

struct name {
    char characters[CHARACTERS_MAX][5];
    size_t count;
};

/* Return whether `letters` are the pinyin of `left` characters of the name, starting at index
 * `at` and wrapping around at the name's end. */
static bool
spells(const struct name *name, size_t at, size_t left, const char *letters)
{
    for (size_t i = 0; left > 0 && i < SYLLABLES; i++) {
        size_t length = strlen(syllables[i][0]);
        if (strncmp(letters, syllables[i][0], length) == 0 &&
            strstr(syllables[i][1], name->characters[at % name->count]) != NULL &&
            spells(name, at + 1, left - 1, letters + length)) {
            return true;
        }
    }
    return left == 0 && letters[0] == '\0';
}

static bool
is_pinyin(const char *letters)
{
    bool ends[LETTERS_MAX + 1] = {true};
    size_t count = strlen(letters);
    for (size_t at = 0; at < count; at++) {
        for (size_t i = 0; ends[at] && i < SYLLABLES; i++) {
            size_t length = strlen(syllables[i][0]);
            if (strncmp(letters + at, syllables[i][0], length) == 0) {
                ends[at + length] = true;
            }
        }
    }
    return count > 0 && ends[count];
}

/* Collect a name's Chinese characters, up to any remark in parentheses.  Returns false if there
 * are none or too many, or if one has no known reading. */
static bool
read_characters(const char *chinese, struct name *name)
{
    const struct view text = text_view(chinese);
    uint32_t point = 0;
    for (size_t at = 0, size; at < text.count && (size = text_next(text, at, &point)) > 0 &&
                              point != '(' && point != 0xFF08;
         at += size) {
        bool known = false;
        if (point < 0x3400) {
            continue;
        }
        if (name->count == CHARACTERS_MAX) {
            return false;
        }
        snprintf(name->characters[name->count], sizeof *name->characters, "%.*s", (int)size,
                 chinese + at);
        for (size_t i = 0; !known && i < SYLLABLES; i++) {
            known = strstr(syllables[i][1], name->characters[name->count]) != NULL;
        }
        if (!known) {
            return false;
        }
        name->count++;
    }
    return name->count > 0;
}

/* Copy only the letters of `latin`, in lower case.  Each spelling of ü (lü, lv, lyu) becomes
 * u. */
static void
read_letters(const char *latin, char out[LETTERS_MAX + 1])
{
    size_t count = 0;
    for (const char *at = latin; *at != '\0' && count < LETTERS_MAX; at++) {
        char letter = (char)(*at > 0 && *at < 0x7F && isalpha(*at) ? tolower(*at) : 0);
        bool lyu = letter == 'y' && count > 0 && out[count - 1] == 'l' && (at[1] | 0x20) == 'u';
        if (letter == 'v' || strncmp(at, "ü", 2) == 0 || strncmp(at, "Ü", 2) == 0) {
            out[count++] = 'u';
        } else if (letter != 0 && !lyu) {
            out[count++] = letter;
        }
    }
    out[count] = '\0';
}

enum likeness
pinyin_compare(const char *chinese, const char *latin)
{
    struct name name = {.count = 0};
    char letters[LETTERS_MAX + 1];
    read_letters(latin, letters);
    if (!read_characters(chinese, &name)) {
        return LIKE_UNKNOWN;
    }
    /* Try the family name first, then last.  It is taken to have one character, or two in a
     * name of four. */
    if (spells(&name, 0, name.count, letters) ||
        spells(&name, name.count == HAN_CHARACTERS_MAX ? 2 : 1, name.count, letters)) {
        return LIKE_SAME;
    }
    return name.count <= HAN_CHARACTERS_MAX && is_pinyin(letters) ? LIKE_OTHER : LIKE_UNKNOWN;
}
