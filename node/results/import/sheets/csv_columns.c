/* The documented header of CSV files (see import/sheets/csv.h). */
#include "node/core/table/spreadsheet.h"
#include "node/results/import/run.h"
#include "node/results/import/sheets/csv.h"
#include "proto/text.h"

static_assert((int)COLUMN_COUNT <= (int)COLUMNS_MAX, "a set of columns has no more bits");
const struct columns_wanted csv_wanted = {
    .names = vocabulary_column,
    .count = COLUMN_COUNT,
    .needed = {COLUMNS_BIT(COLUMN_REPORT_ID) | COLUMNS_BIT(COLUMN_SPECIMEN_ID),
               COLUMNS_BIT(COLUMN_RESIDENT_CARD) | COLUMNS_BIT(COLUMN_IDENTIFIER) |
                   COLUMNS_BIT(COLUMN_PATIENT_ID) | COLUMNS_BIT(COLUMN_NAME) |
                   COLUMNS_BIT(COLUMN_FAMILY_NAME),
               COLUMNS_BIT(COLUMN_ITEM) | COLUMNS_BIT(COLUMN_LOCAL_CODE) |
                   COLUMNS_BIT(COLUMN_LOINC) | COLUMNS_BIT(COLUMN_ITEM_NAME) |
                   COLUMNS_BIT(COLUMN_OBSERVATION) | COLUMNS_BIT(COLUMN_SERVICE),
               COLUMNS_BIT(COLUMN_VALUE) | COLUMNS_BIT(COLUMN_OBSERVATION) |
                   COLUMNS_BIT(COLUMN_FINDINGS) | COLUMNS_BIT(COLUMN_IMPRESSION),
               COLUMNS_BIT(COLUMN_EXAMINED_AT)}};

bool
csv_is_column(struct view name)
{
    return columns_is_any(&csv_wanted, name);
}

bool
csv_is_of_result(enum csv_column c)
{
    return c == COLUMN_ITEM || (c >= COLUMN_LOCAL_CODE && c <= COLUMN_CRITICAL) ||
           c == COLUMN_NOTE || c == COLUMN_METHOD || c == COLUMN_FINDINGS ||
           c == COLUMN_IMPRESSION || c == COLUMN_MARK;
}

bool
csv_is_wide(const struct columns *c)
{
    static const enum csv_column tell[] = {
        COLUMN_ITEM,  COLUMN_LOCAL_CODE,  COLUMN_LOINC,    COLUMN_ITEM_NAME,
        COLUMN_VALUE, COLUMN_OBSERVATION, COLUMN_FINDINGS, COLUMN_IMPRESSION};
    struct columns_wanted w = csv_wanted;
    char missing[COLUMNS_SAID_CHARS];
    bool told = false; /* 检查项目 may name the panel */
    for (size_t i = 0; i < sizeof tell / sizeof *tell; i++) {
        told = told || c->at[tell[i]] != SIZE_MAX;
    }
    w.needed[2] = COLUMNS_BIT(COLUMN_EXAMINED_AT);
    w.needed[3] = 0;
    return !told && !columns_lack(&w, c, missing);
}

struct view
csv_text(size_t c, struct view cell)
{
    if (cell.count == 0) {
        return text_view("");
    }
    struct view v = spreadsheet_text(cell);
    bool naming = c == COLUMN_REPORT_ID || c == COLUMN_SPECIMEN_ID || c == COLUMN_PLACER_ID ||
                  c == COLUMN_RESIDENT_CARD || c == COLUMN_IDENTIFIER || c == COLUMN_PATIENT_ID;
    v = naming ? spreadsheet_number(v) : v;
    bool empty = c == COLUMN_VALUE || c == COLUMN_OBSERVATION /* "-" is negative there */
                     ? text_is_nocase(v, "null") || text_is(v, "\"\"")
                     : is_placeholder(v);
    return empty ? text_view("") : v;
}

struct view
csv_field(const struct csv_row *fields, enum csv_column c)
{
    return csv_text(c, fields->cells[c]);
}

bool
csv_is_marked_text(const struct csv_row *fields, enum csv_column c)
{
    return spreadsheet_text(fields->cells[c]).count < fields->cells[c].count;
}
