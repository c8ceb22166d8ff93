#include "node/oversight/authority/round_texts.h"

#include "proto/base.h"

#include "node/oversight/authority/headings.h"
#include "node/oversight/authority/other_texts.h"
#include "proto/json/json_set.h"
#include "proto/list.h"

enum { QUESTIONS_MAX = 2000 /* Further ones are asked once these are answered. */ };

static_assert((int)OTHER_KEY_BYTES <= (int)NAME_BYTES_MAX);

void
round_texts_open(struct round_texts *texts, struct names *names, struct rounds *out)
{
    const char *code, *name;
    *texts = (struct round_texts){.names = names,
                                  .out = out,
                                  .plain = {.table = PLAIN_ROUND},
                                  .plain_roles = json_object(),
                                  .titles = json_array(),
                                  .remarks = json_array()};
    for (size_t i = 0; names_member(names, i, &code, &name); i++) {
        plain_add_places(&texts->plain, name);
    }
}

void
round_texts_close(struct round_texts *texts)
{
    plain_words_free(&texts->plain);
    free(texts->legend.bytes);
    free(texts->heading.bytes);
    json_decref(texts->plain_roles);
    json_decref(texts->titles);
    json_decref(texts->remarks);
}

bool
rounds_text(const struct rounds *rounds, const char *name, struct round_text *out)
{
    const json_t *text = json_object_get(rounds->texts, name);
    *out = (struct round_text){(enum round_question)json_number(text, "question"),
                               json_text(text, "said"), json_text(text, "beside"),
                               json_text(text, "sheet"), json_object_get(text, "passes")};
    return text != NULL;
}

/* ---- asking ---- */

static bool
fits(enum round_question question, const char *answer)
{
    const bool is_dismissed = strcmp(answer, NAME_NONE) == 0;
    if (question == ROUND_NOTE) {
        return is_dismissed || strcmp(answer, "yes") == 0;
    }
    return question == ROUND_MARK || !is_dismissed;
}

/* Return the question about a text of this row, whose "answer" is "" while it is open.  Returns
 * NULL if too many are open. */
static json_t *
ask(struct round_texts *texts, size_t row, enum round_question question, const char *said,
    const char *beside)
{
    static const char *const scopes[] = {[ROUND_SECTION] = "section", [ROUND_NOTE] = "note"};
    char key[OTHER_KEY_BYTES], answer[NAME_CODE_BYTES];
    other_key(said, question == ROUND_MARK ? beside : scopes[question], key);
    struct rounds *out = texts->out;
    json_t *asked = json_object_get(out->texts, key);
    if (asked != NULL) {
        return asked;
    }

    const uint32_t line = texts->sheet->rows[row].line;
    if (names_find(texts->names, NAME_RESULT, key, 0, answer) && fits(question, answer)) {
        names_note_use(texts->names, NAME_RESULT, key, texts->sheet->name, line, true);
    } else if (out->unknown_count < QUESTIONS_MAX) {
        answer[0] = '\0';
    } else {
        return NULL;
    }

    asked = json_pack("{s:i,s:s,s:s,s:s,s:s}", "question", (int)question, "said", said,
                      "beside", beside, "sheet", texts->sheet->name, "answer", answer);
    json_object_set_new(out->texts, key, asked);
    if (answer[0] == '\0') {
        list_grow(&out->unknown, &out->unknown_room, out->unknown_count + 1,
                  sizeof *out->unknown);
        struct unknown_name *unknown = &out->unknown[out->unknown_count++];
        *unknown = (struct unknown_name){
            .kind = NAME_RESULT, .sheet = json_text(asked, "sheet"), .line = line};
        snprintf(unknown->text, sizeof unknown->text, "%s", key);
    }
    return asked;
}

static bool
is_member(const struct round_texts *texts, const char *text)
{
    char code[NAME_CODE_BYTES];
    return names_find(texts->names, NAME_INSTITUTION, text, 0, code) &&
           strcmp(code, NAME_NONE) != 0;
}

/* A million rows may have the same category, so each text is looked at only once. */
static bool
is_plain(struct round_texts *texts, enum plain_role role, const char *text)
{
    if (text[0] == '\0') {
        return true;
    }
    const json_int_t known = json_number(texts->plain_roles, text);
    const unsigned seen_bit = (unsigned)role << 8;
    if ((known & seen_bit) != 0) {
        return (known & role) != 0;
    }

    const bool plain = plain_is(&texts->plain, role, text);
    json_set_number(texts->plain_roles, text, known | seen_bit | (plain ? role : 0));
    return plain;
}

static void
add_to_legend(struct round_texts *texts, const char *text)
{
    if (texts->legend.size == 0 || strstr(texts->legend.bytes, text) == NULL) {
        page_put(&texts->legend, "%s%s", texts->legend.size == 0 ? "" : " ", text);
    }
}

static enum ruling
ruling_of(const json_t *asked)
{
    const char *answer = json_text(asked, "answer");
    if (answer[0] == '\0') {
        return RULING_OPEN;
    }
    return strcmp(answer, "no") == 0 ? RULING_NO : RULING_YES;
}

/* Add the question about a text to the array `governing`, and return whether it fails passes.
 */
static bool
is_denied(struct round_texts *texts, size_t row, const char *text, json_t *governing)
{
    json_t *asked = ask(texts, row, ROUND_SECTION, text, "");
    json_array_append(governing, asked);
    return ruling_of(asked) == RULING_NO;
}

static void
check_note(struct round_texts *texts, size_t row, const char *text)
{
    if (strcmp(text, "无") != 0 && !is_plain(texts, PLAIN_NOTE, text)) {
        add_to_legend(texts, text);
        (void)ask(texts, row, ROUND_NOTE, text, "");
    }
}

static void
check_title(struct round_texts *texts, size_t row, const char *text)
{
    if (other_is_note(text)) {
        check_note(texts, row, text);
    } else if (!is_plain(texts, PLAIN_TITLE, text) && !is_member(texts, text)) {
        add_to_legend(texts, text);
        texts->is_denied |= is_denied(texts, row, text, texts->titles);
    }
}

void
round_texts_notes(struct round_texts *texts, const struct sheet *sheet)
{
    char *text = other_of_sheet(sheet);
    texts->sheet = sheet;
    check_note(texts, 0, text);
    free(text);
}

/* ---- above the results ---- */

static bool
is_result_column(const struct round_texts *texts, size_t column)
{
    const struct columns *columns = texts->columns;
    return column < columns->width && columns->headings[column].count > 0 &&
           columns->of[column] == COLUMNS_UNKNOWN;
}

/* The brackets of a heading may take a result back: 结果（钾除外）. */
static void
check_brackets(struct round_texts *texts, size_t column)
{
    char code[NAME_CODE_BYTES];
    const struct view remark = columns_remark(texts->columns->headings[column]);
    if (columns_is_plain(remark) || text_is_ascii(remark) || text_is(remark, "分")) {
        return;
    }

    char *text = xstrndup((const char *)remark.bytes, remark.count);
    const bool is_part_of_name =
        is_result_column(texts, column) &&
        (names_find(texts->names, NAME_ITEM, text, 0, code) ||
         is_member(texts, (const char *)texts->columns->headings[column].bytes));
    if (!is_part_of_name && !is_plain(texts, PLAIN_NOTE, text)) {
        check_note(texts, texts->columns->row,
                   (const char *)texts->columns->headings[column].bytes);
    }
    free(text);
}

static void
check_column(struct round_texts *texts, size_t column)
{
    const struct columns *columns = texts->columns;
    const struct view heading = columns->headings[column];
    if (heading.count == 0 || columns->of[column] == COLUMNS_IGNORED) {
        return;
    }
    if (columns->of[column] != COLUMNS_DROPPED) {
        check_brackets(texts, column);
        return;
    }

    if (is_plain(texts, PLAIN_COLUMN, (const char *)heading.bytes)) {
        return;
    }
    char *text = other_of_column(texts->sheet, columns->begin, column, heading);
    if (text != NULL) {
        (void)ask(texts, columns->row, ROUND_NOTE, text, "");
    }
    free(text);
}

/* Check a cell above the last row of headings. */
static void
check_above(struct round_texts *texts, size_t row, size_t column)
{
    const char *text = sheet_cell(texts->sheet, row, column);
    if (column < texts->columns->width && text_is(texts->columns->headings[column], text)) {
        return; /* The heading itself may be merged over several rows. */
    }

    if (row == texts->upper && is_result_column(texts, column)) {
        /* It is asked where it governs a pass. */
        if (!is_plain(texts, PLAIN_SECTION, text)) {
            add_to_legend(texts, text);
        }
    } else if (row < texts->columns->row) {
        check_title(texts, row, text);
    } else if (!is_plain(texts, PLAIN_COLUMN, text)) {
        check_note(texts, row, text);
    }
}

void
round_texts_begin(struct round_texts *texts, const struct sheet *sheet,
                  const struct columns *columns, size_t upper, bool has_long_rows)
{
    texts->sheet = sheet;
    texts->columns = columns;
    texts->upper = upper;
    texts->last_data = other_last_data(sheet);
    texts->has_long_rows = has_long_rows;
    texts->heading.size = 0;
    texts->is_denied = false;
    texts->denial = (struct denial){0};
    json_array_clear(texts->titles);
    memset(texts->headings, 0, sizeof texts->headings);

    check_title(texts, 0, sheet->name);
    for (size_t row = 0; row < columns->begin; row++) {
        check_note(texts, row, sheet->rows[row].remark);
        const bool has_texts = row + 1 < columns->begin && !other_is_comment(sheet, row);
        for (size_t column = 0; has_texts && column < sheet->rows[row].count; column++) {
            check_above(texts, row, column);
        }
    }
    for (size_t column = 0; column < columns->width; column++) {
        check_column(texts, column);
    }
}

/* ---- among the results ---- */

/* Whether the only text of a row is a result, or a known hospital or item in its column. */
static bool
is_lone_data(const struct round_texts *texts, size_t row, const char *lone)
{
    char code[NAME_CODE_BYTES];
    size_t column = 0;
    while (sheet_cell(texts->sheet, row, column) != lone) {
        column++;
    }

    const size_t kind = column < texts->columns->width ? texts->columns->of[column] : SIZE_MAX;
    if (kind == COLUMN_INSTITUTION || kind == COLUMN_CODE) {
        return names_find(texts->names, NAME_INSTITUTION, lone, 0, code);
    }
    if (kind == COLUMN_ITEM) {
        return names_find(texts->names, NAME_ITEM, lone, 0, code);
    }
    return is_result_column(texts, column) ||
           (kind >= COLUMN_WORD && kind <= COLUMN_FAILED_ITEMS);
}

static void
check_heading(struct round_texts *texts, size_t row, const char *text)
{
    const bool is_harmless = is_plain(texts, PLAIN_SECTION, text);
    if (!is_harmless) {
        add_to_legend(texts, text);
    }
    if (denial_covers(&texts->denial, text)) {
        return;
    }

    const bool needs_answer = !is_harmless || denial_may_cover(&texts->denial, text);
    texts->heading.size = 0;
    page_put(&texts->heading, "%s", needs_answer ? text : "");

    /* Only a numbered heading reaches beyond the next one, as far as denial_covers says. */
    const unsigned depth = section_depth(text_view(text));
    texts->headings[0] = NULL;
    for (unsigned inner = depth; inner <= SECTION_DEPTH_MAX; inner++) {
        texts->headings[inner] = NULL;
    }
    texts->headings[depth] = needs_answer ? ask(texts, row, ROUND_SECTION, text, "") : NULL;
    denial_enter(&texts->denial, text,
                 needs_answer ? ruling_of(texts->headings[depth]) : RULING_YES);
}

bool
round_texts_enter(struct round_texts *texts, size_t row)
{
    struct view cells[CSV_COLUMNS_MAX];
    const struct sheet *sheet = texts->sheet;
    const char *lone = sheet_lone(sheet, row);
    if (other_is_comment(sheet, row)) {
        return true;
    }
    const bool is_other = columns_is_note(cells, sheet_cells(sheet, row, cells)) ||
                          other_is_signature(sheet, row) ||
                          (lone != NULL && !is_lone_data(texts, row, lone));
    if (!is_other) {
        return false;
    }

    char *text = other_of_row(sheet, row);
    if (row < texts->last_data && text[0] != '\0' && !other_is_note(text)) {
        check_heading(texts, row, text);
    } else {
        check_note(texts, row, text);
    }
    check_note(texts, row, sheet->rows[row].remark);
    free(text);
    return true;
}

/* Return the text over a column of items, which may span several columns. */
static const char *
upper_text(const struct round_texts *texts, size_t column)
{
    for (; texts->upper != SIZE_MAX && is_result_column(texts, column); column--) {
        const char *text = sheet_cell(texts->sheet, texts->upper, column);
        if (text[0] != '\0') {
            return text_is(texts->columns->headings[column], text) ? "" : text;
        }
    }
    return "";
}

/* Return the cell of a row if it is a remark, and otherwise "".  A verdict on the whole row,
 * such as 总评, is one unless it is a score or a known word. */
static const char *
remark_in(const struct round_texts *texts, size_t row, size_t column)
{
    char code[NAME_CODE_BYTES];
    int64_t score;
    const char *cell = sheet_cell(texts->sheet, row, column);
    const size_t kind = texts->columns->of[column];
    if (texts->columns->headings[column].count == 0 || kind == COLUMN_REMARK) {
        return cell;
    }
    const bool is_verdict = kind == COLUMN_WORD && !texts->has_long_rows;
    const bool is_known = cell[0] == '\0' || !is_verdict || score_read(cell, &score) ||
                          names_find(texts->names, NAME_RESULT, cell, 0, code);
    return is_known ? "" : cell;
}

/* Put the texts that govern a cell and are not plain into `out`.  Returns their number. */
static size_t
find_governing(struct round_texts *texts, struct round_cell cell,
               const char *out[CSV_COLUMNS_MAX + 3])
{
    const char *const sections[] = {cell.category, upper_text(texts, cell.column)};
    const char *comment = texts->sheet->rows[cell.row].remark;
    size_t count = 0;
    for (size_t i = 0; i < sizeof sections / sizeof *sections; i++) {
        if (!is_plain(texts, PLAIN_SECTION, sections[i])) {
            out[count++] = sections[i];
        }
    }
    if (!is_plain(texts, PLAIN_REMARK, comment)) {
        out[count++] = comment;
    }
    for (size_t column = 0; column < texts->columns->width; column++) {
        const char *remark = remark_in(texts, cell.row, column);
        if (!is_plain(texts, PLAIN_REMARK, remark)) {
            out[count++] = remark;
        }
    }
    return count;
}

bool
round_texts_fail(struct round_texts *texts, struct round_cell cell)
{
    json_array_clear(texts->remarks);
    if (texts->is_denied || texts->denial.is_active) {
        return true;
    }

    const char *governing[CSV_COLUMNS_MAX + 3];
    const size_t count = find_governing(texts, cell, governing);
    bool fails = false;
    for (size_t i = 0; i < count; i++) {
        fails |= is_denied(texts, cell.row, governing[i], texts->remarks);
    }
    return fails;
}

static const char *
name_of(const struct round_texts *texts, enum name_kind kind, const char *code, bool english)
{
    const char *name = names_text(texts->names, kind, code, english);
    return name[0] != '\0' ? name : code;
}

static void
add_pass(const struct round_texts *texts, json_t *asked, const struct quality_result *pass)
{
    if (asked != NULL) {
        json_t *items =
            json_object_in(json_object_in(asked, "passes"),
                           name_of(texts, NAME_INSTITUTION, pass->institution, false));
        json_set_text(items, name_of(texts, NAME_ITEM, pass->item, false),
                      name_of(texts, NAME_ITEM, pass->item, true));
    }
}

void
round_texts_note_pass(struct round_texts *texts, const struct quality_result *pass)
{
    for (size_t i = 0; i < json_array_size(texts->titles); i++) {
        add_pass(texts, json_array_get(texts->titles, i), pass);
    }
    for (size_t depth = 0; depth <= SECTION_DEPTH_MAX; depth++) {
        add_pass(texts, texts->headings[depth], pass);
    }
    for (size_t i = 0; i < json_array_size(texts->remarks); i++) {
        add_pass(texts, json_array_get(texts->remarks, i), pass);
    }
}

const char *
round_texts_mark(struct round_texts *texts, struct round_cell cell, const char *mark)
{
    const char *governing[CSV_COLUMNS_MAX + 3];
    const size_t count = find_governing(texts, cell, governing);
    if (count == 0 && texts->legend.size == 0) {
        return NAME_NONE;
    }

    /* Under a heading, the same mark may mean something else than in the rest of the table. */
    struct page beside = {0};
    for (size_t i = 0; i < count; i++) {
        page_put(&beside, "%s ", governing[i]);
    }
    if (texts->heading.size > 0) {
        page_put(&beside, "%s / ", texts->heading.bytes);
    }
    page_put(&beside, "%s", texts->legend.size > 0 ? texts->legend.bytes : "");
    const char *said = mark[0] != '\0' ? mark : "空白 (blank)";
    const json_t *asked = ask(texts, cell.row, ROUND_MARK, said, beside.bytes);
    free(beside.bytes);
    return json_text(asked, "answer");
}
