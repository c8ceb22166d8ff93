#include "node/results/import/sheets/heading_words.h"

#include "node/core/table/columns.h"
#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/span.h"

enum { WORD_BYTES_MAX = 64, UNKNOWN_COST = 10 };

/* The cheapest segmentation found so far for a prefix of a word. */
struct reading {
    unsigned cost;
    uint64_t ideas;
};

static void
offer(struct reading *best, struct reading from, unsigned cost, uint64_t ideas)
{
    if (best->cost == 0 || from.cost + cost < best->cost) {
        *best = (struct reading){from.cost + cost, from.ideas | ideas};
    }
}

/* Return the length of the first word in `words` if `text` begins with it, and otherwise 0. */
static size_t
shared_word(const char *words, const char *text)
{
    size_t length = 0;
    while (text[length] != '\0' && words[length] == text[length]) {
        length++;
    }
    return words[length] == ' ' || words[length] == '\0' ? length : 0;
}

/* For each vocabulary word that `rest` begins with, add its idea to by_length[the word's
 * length]. */
static void
find_words(const char *rest, const char *const *spelling, uint64_t *by_length)
{
    for (size_t idea = 0; idea < IDEA_UNKNOWN; idea++) {
        const char *list = spelling[idea];
        for (const char *word = list; (word = strchr(word, rest[0])) != NULL; word++) {
            const size_t length = word == list || word[-1] == ' ' ? shared_word(word, rest) : 0;
            if (length > 0) {
                by_length[length] |= UINT64_C(1) << idea;
            }
        }
    }
}

/* Split a "$"-terminated word into as few vocabulary words and unknown bytes as possible. */
static struct reading
read_word(const char *word, const char *const *spelling)
{
    struct reading best[WORD_BYTES_MAX + 2] = {{1, 0}};
    const size_t count = strlen(word);
    for (size_t at = 0; at < count; at++) {
        uint64_t by_length[WORD_BYTES_MAX + 2] = {0};
        find_words(word + at, spelling, by_length);
        for (size_t n = 1; at + n <= count; n++) {
            if (by_length[n] != 0) {
                offer(&best[at + n], best[at], word[at + n - 1] == '$' ? 1 : 2, by_length[n]);
            }
        }
        const bool end = word[at] == '$';
        offer(&best[at + 1], best[at], end ? 0 : UNKNOWN_COST, end ? 0 : IDEA(UNKNOWN));
    }
    return best[count];
}

static uint64_t
ideas_of_word(struct view text)
{
    char word[WORD_BYTES_MAX + 2] = "";
    if (text.count < 2 || text.count > WORD_BYTES_MAX) {
        /* Ignore a single letter, which is a prefix like the F in F_XM. */
        return text.count < 2 ? 0 : IDEA(UNKNOWN);
    }

    for (size_t i = 0; i < text.count; i++) {
        word[i] = (char)(text_is_upper(text.bytes[i]) ? text.bytes[i] | ' ' : text.bytes[i]);
    }

    word[text.count] = '$';
    const struct reading written = read_word(word, vocabulary_idea);
    if ((written.ideas & IDEA(UNKNOWN)) == 0) {
        return written.ideas;
    }

    const struct reading initials = read_word(word, vocabulary_initials);

    /* Require a close fit, because any English word has some letter pairs that match pinyin
     * initials. */
    const bool plausible = initials.cost < written.cost && initials.cost < 3 * UNKNOWN_COST;
    return plausible ? initials.ideas : written.ideas;
}

/* Words end at signs and digits, between scripts, and before the capitals of camelCase. */
static uint64_t
ideas_of_step(struct view step)
{
    uint64_t ideas = 0;
    size_t begin = 0;
    for (size_t i = 0; i <= step.count; i++) {
        const uint8_t byte = i < step.count ? step.bytes[i] : 0;
        const uint8_t before = i > begin ? step.bytes[i - 1] : byte;
        const bool sign = byte < 0x80 && !text_is_letter(byte);
        const bool lower_follows =
            i + 1 < step.count && step.bytes[i + 1] >= 'a' && step.bytes[i + 1] <= 'z';
        const bool capital = text_is_upper(byte) && (!text_is_upper(before) || lower_follows);
        if (sign || capital || (byte < 0x80) != (before < 0x80)) {
            ideas |= ideas_of_word((struct view){step.bytes + begin, i - begin});
            begin = i + sign;
        }
    }

    /* The word "indicator" usually means a flag, but at the start of a longer heading it means
     * a test. */
    if (text_begins_any(step, "indicator") > 0 && ideas != IDEA(FLAG)) {
        ideas = (ideas & ~IDEA(FLAG)) | IDEA(PART);
    }
    return ideas & ~IDEA(FILLER);
}

/* Cut the last step off a path. */
static struct view
last_step(struct view *path)
{
    const size_t at = span_through_last(*path, '/');
    const struct view step = view_from(*path, at);
    path->count = at == 0 ? 0 : at - 1;
    return step;
}

uint64_t
heading_ideas(struct view heading)
{
    const uint64_t vague = IDEA(NAME) | IDEA(NUMBER) | IDEA(CODE) | IDEA(TIME) | IDEA(TYPE);
    uint8_t narrow[FOLD_BYTES_MAX];
    if (heading.count == 0 || heading.count > sizeof narrow) {
        return IDEA(UNKNOWN);
    }

    heading = (struct view){narrow, text_narrow(heading, narrow)};
    const struct view remark = columns_remark(heading);
    if (remark.count > 0 && (columns_is_plain(remark) || text_has_any(remark, "/|%"))) {
        heading.count = (size_t)(remark.bytes - heading.bytes);
    }

    const struct view leaf = last_step(&heading);
    const uint64_t own = ideas_of_step(leaf);
    const uint64_t parent = ideas_of_step(last_step(&heading)) & ~IDEA(UNKNOWN);
    const bool is_content = text_is_any(leaf, "value|text") && parent != 0 &&
                            (parent & ~(IDEA(ITEM) | IDEA(PART) | IDEA(TEST))) != 0;
    if (is_content) {
        return parent;
    }
    if ((own & ~vague) == 0) {
        return own | parent;
    }

    const bool of_person =
        (own & (IDEA(CARD) | IDEA(PERSON) | IDEA(DOCUMENT) | IDEA(SEX))) != 0;
    return own | (parent & IDEA(OTHER)) | (of_person ? parent & IDEA(STAFF) : 0);
}

bool
heading_is_understood(struct view text)
{
    const uint64_t ideas = heading_ideas(text);
    return ideas != 0 && (ideas & IDEA(UNKNOWN)) == 0;
}
