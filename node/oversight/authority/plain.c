#include "node/oversight/authority/plain.h"

#include "proto/base.h"

#include "node/oversight/authority/signature.h"

enum {
    PLAIN_BYTES_MAX = 600, /* A longer text is never plain. */
    PLACE_BYTES_MAX = 8 * HAN_BYTES
};

static const char place_ends[] = "省|市|县|区|州|旗|盟";

/* ---- further words ---- */

static void
add_word(struct plain_words *words, struct view stem, const char *end)
{
    char place[PLACE_BYTES_MAX + HAN_BYTES + 1];
    snprintf(place, sizeof place, "%.*s%s", (int)stem.count, (const char *)stem.bytes, end);
    if (words->further.size == 0 || !text_is_any(text_view(place), words->further.bytes)) {
        page_put(&words->further, "%s%s", words->further.size == 0 ? "" : "|", place);
    }
}

void
plain_add_places(struct plain_words *words, const char *member_name)
{
    struct view rest = text_view(member_name);
    rest.count = han_length(rest);
    if (rest.count >= 2 * HAN_BYTES) {
        const struct view stem = {rest.bytes, 2 * HAN_BYTES};
        add_word(words, stem, "市");
        add_word(words, stem, "县");
        add_word(words, stem, "区");
    }

    for (size_t end = 2 * HAN_BYTES; end <= rest.count && end <= PLACE_BYTES_MAX;
         end += HAN_BYTES) {
        const struct view place = {rest.bytes, end};
        if (text_ends_any(place, place_ends) > 0) {
            add_word(words, place, "");
            rest = view_from(rest, end);
            end = HAN_BYTES;
        }
    }
}

void
plain_add_characters(struct plain_words *words, struct view name)
{
    for (size_t at = 0; at < name.count; at++) {
        if (han_length(view_from(name, at)) > 0) {
            add_word(words, (struct view){name.bytes + at, HAN_BYTES}, "");
        }
    }
}

void
plain_words_free(struct plain_words *words)
{
    free(words->further.bytes);
}

/* ---- words ---- */

static size_t
number_length(struct view text)
{
    static const char digits[] = "0|1|2|3|4|5|6|7|8|9|〇|一|二|三|四|五|六|七|八|九|十|Ⅰ|Ⅱ|Ⅲ";
    size_t length = 0, digit;
    while ((digit = text_begins_any(view_from(text, length), digits)) > 0) {
        length += digit;
    }
    return length;
}

/* Return how many bytes at the start of `text` fit one byte of a word, or 0. */
static size_t
match_sign(struct view text, char sign)
{
    if (sign == '#') {
        return number_length(text);
    }
    if (sign == '@') {
        const bool is_year = text_begins_any(text, "19|20") > 0 && number_length(text) == 4;
        return is_year ? 4 : 0;
    }

    const uint8_t byte = text.count == 0 ? 0 : text.bytes[0];
    const bool differs_in_case = text_is_letter(byte) && (byte ^ 0x20) == (uint8_t)sign;
    return byte == (uint8_t)sign || differs_in_case;
}

/* For each of `words` that stands at `at`, mark the place where it ends. */
static void
mark_ends(struct view text, size_t at, const char *words, bool *is_reached)
{
    while (*words != '\0') {
        const size_t word_bytes = strcspn(words, "|");
        size_t end = at, matched = 0, length;
        while (matched < word_bytes &&
               (length = match_sign(view_from(text, end), words[matched])) > 0) {
            end += length;
            matched++;
        }
        is_reached[end] |= matched == word_bytes;
        words += word_bytes + (words[word_bytes] == '|');
    }
}

/* Copy a text in narrow characters, and without blanks and quotation marks.  A title or note
 * also loses its signatures. */
static struct view
squeeze(struct view text, enum plain_role role, uint8_t out[PLAIN_BYTES_MAX])
{
    const struct view narrow = {out, text_narrow(text, out)};
    size_t count = 0;
    for (size_t at = 0; at < narrow.count;) {
        const struct view rest = view_from(narrow, at);
        size_t skipped = text_begins_any(rest, " |\t|\r|\n|\u00A0|\"|“|”|《|》");
        if (skipped == 0 && (role == PLAIN_TITLE || role == PLAIN_NOTE)) {
            skipped = signature_length(rest);
        }
        if (skipped == 0) {
            out[count++] = out[at++];
        }
        at += skipped;
    }
    return (struct view){out, count};
}

bool
plain_is(const struct plain_words *words, enum plain_role role, const char *text)
{
    if (text[0] == '\0') {
        return true;
    }
    if (strlen(text) > PLAIN_BYTES_MAX) {
        return false;
    }

    uint8_t room[PLAIN_BYTES_MAX];
    const struct view squeezed = squeeze(text_view(text), role, room);
    const bool has_further =
        words->further.size > 0 && (role & (PLAIN_TITLE | PLAIN_NOTE | PLAIN_NAME)) != 0;
    bool is_reached[PLAIN_BYTES_MAX + 1] = {true};
    for (size_t at = 0; at < squeezed.count; at++) {
        if (!is_reached[at]) {
            continue;
        }
        if (role == PLAIN_NAME && han_length(view_from(squeezed, at)) == 0) {
            is_reached[at + 1] = true;
        }
        for (const struct plain_row *row = vocabulary_plain; row->words != NULL; row++) {
            if ((row->tables & words->table) != 0 && (row->roles & role) != 0) {
                mark_ends(squeezed, at, row->words, is_reached);
            }
        }
        if (has_further) {
            mark_ends(squeezed, at, words->further.bytes, is_reached);
        }
    }
    return is_reached[squeezed.count];
}
