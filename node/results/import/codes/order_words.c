#include "node/results/import/codes/order_words.h"

#include "node/results/import/specimen.h"

/* Give a remark at the end of a bracket its own one: 肌酐(尿、酶法) becomes 肌酐(尿)(酶法). Two
 * methods stay together, because they may be two tests. */
static void
split_remark(struct rewording *rewording)
{
    const struct rewording before = *rewording;
    const char *open = strrchr(before.text, '(');
    const char *close = open == NULL ? NULL : strchr(open, ')');
    if (close == NULL || strlen(before.text) + 1 >= sizeof rewording->text) {
        return;
    }

    const struct view note = {(const uint8_t *)open, (size_t)(close - open)};
    struct view head = note;
    while (head.count > 0 && text_ends_any(head, ",|、|;") == 0) {
        head.count--;
    }

    const struct view tail = view_from(note, head.count);
    const bool is_remark = head.count > 0 && (text_is_made_of(tail, order_words("method")) ||
                                              text_is_any(tail, order_words("remark")));
    if (is_remark && !text_has(head, "法")) {
        const size_t at =
            (size_t)(open - before.text) + head.count - text_ends_any(head, ",|、|;");
        snprintf(rewording->text + at, sizeof rewording->text - at, ")(%s", open + head.count);
    }
}

struct rewording
rewording_begin(struct view name)
{
    struct spellings all;
    struct rewording rewording = {0};
    spellings_begin(&all, name);
    if (all.count > 0) {
        memcpy(rewording.text, all.list[0].text, sizeof rewording.text);
    }

    split_remark(&rewording);

    /* A dash or a colon begins a note too, as in 钾测定-电极法(急), but not in D-二聚体. */
    char *colon = strrchr(rewording.text, ':');
    char *dash = colon != NULL ? colon : strrchr(rewording.text, '-');
    const size_t count = strlen(rewording.text);
    if (dash == NULL || dash < rewording.text + 3 || count + 1 >= sizeof rewording.text) {
        return rewording;
    }

    char *end = dash + strcspn(dash, "()");
    const bool follows_name = colon != NULL || dash[-1] == ')' || (uint8_t)dash[-3] >= 0xE4;
    if (follows_name && (uint8_t)dash[1] >= 0xE4 && *end != ')') {
        memmove(end + 1, end, strlen(end) + 1);
        *dash = '(';
        *end = ')';
    }
    return rewording;
}

bool
order_note_at(struct view name, size_t index, struct order_note *out)
{
    const struct rewording rewording = rewording_begin(name);
    const char *open = NULL;
    size_t depth = 0;
    for (const char *at = rewording.text; *at != '\0'; at++) {
        if (strchr("([{", *at) != NULL && depth++ == 0) {
            open = at;
        } else if (strchr(")]}", *at) != NULL && depth > 0 && --depth == 0 && index-- == 0) {
            snprintf(out->text, sizeof out->text, "%.*s", (int)(at - open - 1), open + 1);
            snprintf(out->rest, sizeof out->rest, "%.*s%s", (int)(open - rewording.text),
                     rewording.text, at + 1);
            out->is_list = false;
            return true;
        }
    }
    return false;
}

bool
order_list_at(struct view name, size_t index, struct order_note *out)
{
    struct spellings all;
    spellings_begin(&all, name);
    const char *text = all.count > 0 ? all.list[0].text : "",
               *ends = order_words("heading end");
    for (size_t at = 0, end = strcspn(text, "+,;"); at < end; at++) {
        if (text_ends_any((struct view){(const uint8_t *)text, at}, ends) == 0 ||
            strchr(text + at, ':') != NULL) {
            continue;
        }
        const bool has_sign = strchr(":-", text[at - 1]) != NULL;
        const bool begins_order =
            text_begins_any(text_view(text + at), " |\t|\n|\r|+|/|&|,|;|、|(|)|及|和") > 0;
        if ((has_sign || !begins_order) && index-- == 0) {
            snprintf(out->rest, sizeof out->rest, "%.*s", (int)(at - has_sign), text);
            snprintf(out->text, sizeof out->text, "%s", text + at + strspn(text + at, " "));
            out->is_list = true;
            return true;
        }
    }
    return false;
}

static bool
fills_note(const struct word_row *row, struct view note)
{
    if (strcmp(row->role, "campus") == 0) {
        const size_t ending = text_ends_any(note, row->words);
        return ending > 0 && note.count - ending <= strlen("某某") &&
               !text_has_any(note, order_words("time")) && specimen_of_text(note) == 0;
    }
    if (strcmp(row->role, "limit") == 0) {
        return text_begins_any(note, row->words) > 0 &&
               text_has_any(note, order_words("limited")) &&
               !text_has_any(note, order_words("time")) && !text_has_any(note, "+|含");
    }

    /* A delivery note must mention the result or report, because a bare (2小时) is the time of
     * the draw. */
    const bool may_apply = strcmp(row->role, "delivery") != 0 ||
                           text_ends_any(note, "出结果|出报告|取结果|取报告") > 0;
    return may_apply && text_is_made_of(note, row->words);
}

/* Replace a bracket that holds only words of the row. */
static bool
replace_note(struct rewording *rewording, const struct word_row *row)
{
    struct order_note note;
    for (size_t i = 0; order_note_at(text_view(rewording->text), i, &note); i++) {
        const bool is_done = strstr(row->means, note.text) != NULL;
        if (!is_done && fills_note(row, text_view(note.text))) {
            snprintf(rewording->text, sizeof rewording->text, "%s%s", note.rest, row->means);
            return true;
        }
    }
    return false;
}

/* Replace the last word of the row that stands where its role allows. */
static bool
replace_word(struct rewording *rewording, const struct word_row *row)
{
    const struct rewording before = *rewording;
    const struct view text = text_view(before.text);
    const bool front = strcmp(row->role, "front") == 0, back = strcmp(row->role, "back") == 0;
    for (size_t end = text_has_any(text, row->words) ? text.count : 0; end > 0; end--) {
        const size_t length = text_ends_any((struct view){text.bytes, end}, row->words);
        if (length > 0 && (!front || length == end) && (!back || end == text.count)) {
            return snprintf(rewording->text, sizeof rewording->text, "%.*s%s%s",
                            (int)(end - length), before.text, row->means,
                            before.text + end) < SPELLING_CHARS;
        }
    }
    return false;
}

/* Put a plus between the first two words of the row that adjoin, as in 肝功血脂. */
static bool
separate_words(struct rewording *rewording, const struct word_row *row)
{
    const struct view text = text_view(rewording->text);
    for (size_t at = 1; at < text.count && text.count + 1 < sizeof rewording->text; at++) {
        if (text_begins_any(view_from(text, at), row->words) > 0 &&
            text_ends_any((struct view){text.bytes, at}, row->words) > 0) {
            memmove(rewording->text + at + 1, rewording->text + at, text.count - at + 1);
            rewording->text[at] = '+';
            return true;
        }
    }
    return false;
}

bool
rewording_next(struct rewording *rewording)
{
    const struct word_filter filter = word_filter_of(text_view(rewording->text));
    for (const struct word_row *row;
         (row = &word_rows(WORDS_OF_ORDERS)[rewording->row])->role != NULL; rewording->row++) {
        const struct view role = text_view(row->role);
        if (text_is(role, "line") ||
            (text_is(role, "unclear") &&
             text_begins_any(text_view(rewording->text), row->words) > 0)) {
            return false;
        }
        if (text_is(role, "if") && !text_has_any(text_view(rewording->text), row->words)) {
            rewording->row++;
        }
        if (!word_filter_admits(&filter, row)) {
            continue;
        }
        if (text_is(role, "joined") && separate_words(rewording, row)) {
            return true;
        }
        if (text_is_any(role, "note|method|delivery|campus|limit|department") &&
            replace_note(rewording, row)) {
            rewording->is_own |= text_is_any(role, "limit|department");
            return true;
        }
        if (text_is_any(role, "word|front|back|own|panel|set|elided") &&
            replace_word(rewording, row)) {
            rewording->is_panel |= text_is_any(role, "panel|set");
            rewording->is_own |= text_is_any(role, "own|set");
            rewording->is_elided |= text_is(role, "elided");
            /* Only removals are repeated, because a replacement may contain its word. */
            rewording->row += row->means[0] != '\0';
            return true;
        }
    }
    return false;
}

struct rewording
rewording_of_line(struct view line)
{
    struct rewording rewording = rewording_begin(line), changed = {0};
    while (strcmp(word_rows(WORDS_OF_ORDERS)[rewording.row++].role, "line") != 0) {
    }
    while (rewording_next(&rewording)) {
        changed = rewording;
    }
    return changed;
}

struct view
order_name_in_line(struct view text, struct view line)
{
    const struct word_row *row = word_rows(WORDS_OF_ORDERS), *beside = row;
    const struct rewording rewording = rewording_begin(text);
    const struct view name = text_view(rewording.text);
    for (; text_is_any(text_view(row->role), "beside|namesake"); row++) {
        const size_t length = text_begins_any(name, row->words);
        if (strcmp(row->role, "beside") == 0) {
            beside = row;
        } else if (length > 0 &&
                   text_is_made_of(view_from(name, length), order_words("after namesake")) &&
                   text_has_any(line, beside->words) && !text_has_any(line, beside->means)) {
            return text_view(row->means);
        }
    }
    return text;
}
