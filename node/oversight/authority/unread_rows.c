#include "node/oversight/authority/unread_rows.h"

#include "proto/base.h"

#include "node/oversight/authority/headings.h"
#include "node/oversight/authority/other_texts.h"
#include "node/results/clinical/span.h"

enum { HEAD_ROWS_MAX = 3 };

const char *
unread_in_row(const struct names *names, const struct sheet *sheet, size_t row)
{
    const char *member = NULL;
    for (size_t column = 0; member == NULL && column < sheet->rows[row].count; column++) {
        member = names_mentioned(names, sheet_cell(sheet, row, column));
    }
    return member;
}

const char *
unread_in_skipped(const struct names *names, const struct sheet *sheet,
                  const struct columns *columns, size_t row)
{
    const char *hospital = sheet_cell(sheet, row, columns->at[COLUMN_INSTITUTION]);
    const bool is_meant = other_is_note(other_first(sheet, row)) || hospital[0] == '#';
    return is_meant || sheet_filled(sheet, row) < 2 ? NULL : names_mentioned(names, hospital);
}

/* Whether a name stands by itself in the cell, and not as the value of a label: 填报单位：… */
static bool
is_listed(const char *cell, const char *name)
{
    for (struct view rest = text_view(cell); rest.count > 0;) {
        struct view part = text_trim(span_cut(&rest, "、|，|；|,|;|.|．|\n| |(|（|)|）"));
        part.count = span_before_any(part, ":|：");
        if (text_is(part, name)) {
            return true;
        }
    }
    return false;
}

const char *
unread_in_notes(const struct names *names, const struct sheet *sheet, size_t row)
{
    if (text_has_any(text_view(sheet->name), "封面|示例|样例|范例|example")) {
        return NULL;
    }
    for (size_t column = 0; column < sheet->rows[row].count; column++) {
        const char *cell = sheet_cell(sheet, row, column);
        const char *member = names_mentioned(names, cell);
        if (member != NULL && is_listed(cell, member)) {
            return member;
        }
    }
    return NULL;
}

bool
unread_has_only_pairs(const struct names *names, const struct columns *columns)
{
    char code[NAME_CODE_BYTES];
    for (size_t column = 0; column < columns->width; column++) {
        const struct view heading = columns->headings[column];
        if (heading.count > 0 && columns->of[column] == COLUMNS_UNKNOWN &&
            names_find(names, NAME_ITEM, (const char *)heading.bytes, 0, code) &&
            strcmp(code, NAME_NONE) != 0) {
            return false;
        }
    }
    return columns->at[COLUMN_ITEM] != SIZE_MAX &&
           (columns->at[COLUMN_INSTITUTION] != SIZE_MAX ||
            columns->at[COLUMN_CODE] != SIZE_MAX);
}

bool
unread_is_empty_list(const struct sheet *sheet)
{
    struct columns columns;
    if (sheet->row_count > HEAD_ROWS_MAX + 1) {
        return false;
    }

    char *last = other_of_row(sheet, sheet->row_count - 1);
    const bool is_empty = last[0] != '\0' && text_is_made_of(text_view(last), "无| |/|-|—");
    free(last);
    return is_empty && !headings_find(sheet, &columns);
}
