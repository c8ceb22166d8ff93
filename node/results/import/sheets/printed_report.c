#include "node/results/import/sheets/printed_report.h"

#include "proto/base.h"

#include "node/results/import/sheets/csv.h"
#include "proto/list.h"
#include "proto/patient/stated_age.h"

/* The columns that identify the patient. */
static const uint64_t people = COLUMNS_BIT(COLUMN_RESIDENT_CARD) |
                               COLUMNS_BIT(COLUMN_IDENTIFIER) | COLUMNS_BIT(COLUMN_PATIENT_ID) |
                               COLUMNS_BIT(COLUMN_NAME);
static const uint64_t numbers = COLUMNS_BIT(COLUMN_REPORT_ID) | COLUMNS_BIT(COLUMN_SPECIMEN_ID);
/* Further report fields whose label may fill a cell of its own, without a colon. */
static const uint64_t others =
    COLUMNS_BIT(COLUMN_SEX) | COLUMNS_BIT(COLUMN_BIRTH_DATE) | COLUMNS_BIT(COLUMN_EXAMINED_AT) |
    COLUMNS_BIT(COLUMN_REPORTED_AT) | COLUMNS_BIT(COLUMN_SPECIMEN) |
    COLUMNS_BIT(COLUMN_DEPARTMENT) | COLUMNS_BIT(COLUMN_PLACER_ID) |
    COLUMNS_BIT(COLUMN_ORDERER) | COLUMNS_BIT(COLUMN_AUTHOR) | COLUMNS_BIT(COLUMN_REVIEWER);
static const uint64_t tests = COLUMNS_BIT(COLUMN_ITEM) | COLUMNS_BIT(COLUMN_LOCAL_CODE) |
                              COLUMNS_BIT(COLUMN_LOINC) | COLUMNS_BIT(COLUMN_ITEM_NAME);

struct row {
    uint32_t line;
    size_t first, count; /* the row's range in the array `cells` */
};

struct single {
    uint32_t sheet;
    struct report_arena *arena;
    struct view said[COLUMN_COUNT]; /* the current report's labelled fields; empty if absent */
    struct view age;
    struct view headings[CSV_COLUMNS_MAX];
    uint32_t header_line;
    size_t width, period; /* the number of headings, and after how many they repeat */
    uint64_t has;         /* bit set of the columns that the headings name */
    struct row *rows;
    size_t row_count, row_room;
    struct view *cells;
    size_t cell_count, cell_room;
    struct view titles, next_titles; /* title texts for the current report and for the next */
    uint8_t *out;
    size_t count, room;
    uint32_t line; /* the number of the next output line */
};

/* ---- writing ---- */

static void
put(struct single *single, const void *bytes, size_t count)
{
    list_add_bytes(&single->out, &single->count, &single->room, bytes, count);
}

static void
put_cell(struct single *single, struct view cell, bool first)
{
    put(single, first ? "\"" : ",\"", first ? 1 : 2);
    for (size_t i = 0; i < cell.count; i++) {
        bool line = cell.bytes[i] == '\n' || cell.bytes[i] == '\r';
        put(single, line ? (const void *)" " : &cell.bytes[i], 1);
        if (cell.bytes[i] == '"') {
            put(single, "\"", 1);
        }
    }
    put(single, "\"", 1);
}

/* Pad the output with empty lines, so that the next line keeps its original number. */
static void
go_to(struct single *single, uint32_t line)
{
    for (; single->line < line; single->line++) {
        put(single, "\n", 1);
    }
    single->line++;
}

/* Write one CSV line: the report's labelled fields (their names, for a `header`), followed by
 * `cells`. */
static void
put_line(struct single *single, uint32_t line, const struct view *cells, size_t count,
         bool header)
{
    bool first = true;
    go_to(single, line);
    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        if (single->said[k].count > 0 && (single->has & COLUMNS_BIT(k)) == 0) {
            struct view name = text_view(csv_wanted.names[k]);
            name.count = strcspn(csv_wanted.names[k], " ");
            put_cell(single, header ? name : single->said[k], first);
            first = false;
        }
    }

    if (single->age.count > 0) {
        put_cell(single, header ? text_view("age") : single->age, first);
        first = false;
    }

    for (size_t i = 0; i < single->period; i++) {
        put_cell(single, i < count ? cells[i] : text_view(""), first);
        first = false;
    }
    put(single, "\n", 1);
}

/* Write the current report if it has results and a patient, and reset the state for the next
 * one. */
static void
end_report(struct single *single)
{
    bool whose = false;
    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        whose = whose || ((people & COLUMNS_BIT(k)) != 0 && single->said[k].count > 0);
    }

    if (single->row_count > 0 && whose) {
        if (single->titles.count > 0) {
            go_to(single, 0);
            put_cell(single, single->titles, true);
            put(single, "\n", 1);
        }
        put_line(single, single->header_line, single->headings, single->period, true);
        for (size_t from = 0; from < single->width; from += single->period) {
            for (size_t i = 0; i < single->row_count; i++) {
                const struct row *row = &single->rows[i];
                const struct view *cells = single->cells + row->first + from;
                size_t count = row->count > from ? row->count - from : 0;
                count = count < single->period ? count : single->period;
                bool filled = false;
                for (size_t c = 0; c < count; c++) {
                    filled = filled || cells[c].count > 0;
                }
                if (filled) {
                    put_line(single, from == 0 ? row->line : 0, cells, count, false);
                }
            }
        }
    }

    single->row_count = single->cell_count = 0;
    memset(single->said, 0, sizeof single->said);
    single->age = text_view("");
    single->titles = single->next_titles;
    single->next_titles = text_view("");
}

/* ---- reading ---- */

static struct view
keep(struct single *single, struct view text)
{
    return text_view(report_text(single->arena, text));
}

/* Return the length of an ASCII or full-width colon at `at`, or 0. */
static size_t
colon(struct view text, size_t at)
{
    return text_begins_any(view_from(text, at), ":|：");
}

/* Return the offset of the next label in a cell, such as "性别：" in "张三 性别：男", or
 * text.count.  A time like 08:30 is not a label. */
static size_t
next_label(struct view text, size_t from)
{
    size_t word = from;
    for (size_t at = from; at < text.count; at++) {
        if (text.bytes[at] == ' ' || text.bytes[at] == '\t') {
            word = at + 1;
        } else if (colon(text, at) > 0 && at > word &&
                   (text.bytes[word] < '0' || text.bytes[word] > '9')) {
            return word;
        }
    }
    return text.count;
}

/* Record a labelled value for the current report.  Set *known if the label names a column. */
static void
say(struct single *single, struct view label, struct view value, bool *known)
{
    size_t k = columns_of(&csv_wanted, label);
    value = text_trim(value);
    if (single->row_count == 0 && stated_age_is_named(label)) {
        single->age = keep(single, value);
    }

    *known = *known || k < COLUMN_COUNT;
    if (k >= COLUMN_COUNT || value.count == 0) {
        return;
    }

    /* After results, a patient field starts a new report.  So does a number, if the report
     * already has one. */
    bool other = single->row_count > 0 &&
                 ((people & COLUMNS_BIT(k)) != 0 ||
                  ((numbers & COLUMNS_BIT(k)) != 0 && single->said[k].count > 0));
    if (other) {
        end_report(single);
    }
    single->said[k] = single->said[k].count > 0 ? single->said[k] : keep(single, value);
}

/* Is cell `index` a label, such as 身份证号, whose value is in the next cell? */
static bool
is_label(const struct csv_row *row, size_t index)
{
    size_t k = columns_of(&csv_wanted, row->cells[index]);
    const bool is_of_report =
        k < COLUMN_COUNT && ((people | numbers | others) & COLUMNS_BIT(k)) != 0;
    return (is_of_report || stated_age_is_named(row->cells[index])) && index + 1 < row->count &&
           row->cells[index + 1].count > 0 &&
           columns_of(&csv_wanted, row->cells[index + 1]) == COLUMNS_UNKNOWN;
}

/* Read the labelled values in a row.  Set *known if any label names a column. */
static void
read_labels(struct single *single, const struct csv_row *row, bool *known)
{
    for (size_t i = 0; i < row->count; i++) {
        struct view text = row->cells[i];
        if (is_label(row, i)) {
            say(single, text, row->cells[i + 1], known);
        }
        for (size_t at = next_label(text, 0), next; at < text.count; at = next) {
            size_t end = at;
            while (colon(text, end) == 0) {
                end++;
            }
            size_t begin = end + colon(text, end);
            next = next_label(text, begin);
            struct view value = text_trim((struct view){text.bytes + begin, next - begin});
            if (value.count == 0 && next == text.count && i + 1 < row->count &&
                next_label(row->cells[i + 1], 0) == row->cells[i + 1].count) {
                /* The label ends its cell, so the value is in the next one. */
                value = row->cells[i + 1];
            }
            say(single, (struct view){text.bytes + at, end - at}, value, known);
        }
    }
}

/* Read the row as the header of the results.  Return false if it is not one. */
static bool
read_header(struct single *single, const struct csv_row *row)
{
    uint64_t has = 0;
    for (size_t i = 0; i < row->count; i++) {
        size_t k = columns_of(&csv_wanted, row->cells[i]);
        has |= k < COLUMN_COUNT ? COLUMNS_BIT(k) : 0;
    }
    if ((has & tests) == 0 || (has & COLUMNS_BIT(COLUMN_VALUE)) == 0 || (has & people) != 0) {
        return false;
    }

    single->has = has;
    single->header_line = row->line;
    single->width = row->count;
    while (single->width > 0 && row->cells[single->width - 1].count == 0) {
        single->width--;
    }

    for (size_t i = 0; i < single->width; i++) {
        single->headings[i] = keep(single, row->cells[i]);
    }

    /* Detect repeated headings (项目 结果 项目 结果), which put several results in each row. */
    single->period = single->width;
    for (size_t p = single->width / 2; p >= 2; p--) {
        bool again = true;
        for (size_t i = 0; again && i + p < single->width; i++) {
            again = view_equal(single->headings[i], single->headings[i + p]);
        }
        single->period = again ? p : single->period;
    }
    return true;
}

static void
add_row(struct single *single, const struct csv_row *row)
{
    size_t count = row->count < single->width ? row->count : single->width;
    list_grow(&single->rows, &single->row_room, single->row_count + 1, sizeof *single->rows);
    list_grow(&single->cells, &single->cell_room, single->cell_count + count + 1,
              sizeof *single->cells);
    single->rows[single->row_count++] = (struct row){row->line, single->cell_count, count};
    for (size_t i = 0; i < count; i++) {
        single->cells[single->cell_count++] = keep(single, row->cells[i]);
    }
}

static void
add_title(struct single *single, struct view *title, struct view text)
{
    if (text.count > 0) {
        *title = text_view(report_join(single->arena, report_text(single->arena, *title), " ",
                                       report_text(single->arena, text)));
    }
}

static enum status
take_row(void *user, const struct csv_row *row)
{
    struct single *single = user;
    struct view *next = single->row_count > 0 ? &single->next_titles : &single->titles;
    if (row->sheet != single->sheet) { /* The name of a new sheet counts as a title. */
        single->sheet = row->sheet;
        add_title(single, next, row->sheet_name);
    }

    add_title(single, &single->titles, row->remark);
    bool known = false;
    read_labels(single, row, &known);
    size_t filled = 0;
    for (size_t i = 0; i < row->count; i++) {
        filled += row->cells[i].count > 0;
    }
    if (known || read_header(single, row)) {
        return STATUS_OK;
    }
    if (single->width > 0 && filled > 1 && !columns_is_note(row->cells, row->count)) {
        add_row(single, row);
        return STATUS_OK;
    }

    struct view *title = single->row_count > 0 ? &single->next_titles : &single->titles;
    for (size_t i = 0; i < row->count; i++) {
        add_title(single, title, row->cells[i]);
    }
    return STATUS_OK;
}

enum status
single_table(struct view text, char delimiter, struct report_arena *arena, struct view *out)
{
    struct csv_error error;
    struct single *single = xcalloc(1, sizeof *single);
    *out = text_view("");
    single->arena = arena;
    single->titles = single->next_titles = *out;
    single->line = 1;
    enum status st = csv_read(text, delimiter, take_row, single, &error);
    if (st == STATUS_OK) {
        end_report(single);
    }
    if (st == STATUS_OK && single->count > 0) {
        *out = keep(single, (struct view){single->out, single->count});
        st = report_arena_failed(arena) ? STATUS_NO_MEMORY : st;
    }

    free(single->rows);
    free(single->cells);
    free(single->out);
    free(single);
    return st;
}
