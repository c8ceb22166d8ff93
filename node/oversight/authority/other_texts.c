#include "node/oversight/authority/other_texts.h"

#include "proto/base.h"

#include "crypto/sha256.h"
#include "node/core/table/columns.h"
#include "node/core/table/notes_mark.h"
#include "node/core/table/spreadsheet.h"
#include "node/oversight/authority/signature.h"
#include "proto/bigend.h"
#include "proto/page.h"

enum { JOINED_BYTES_MAX = 12000, KEY_SHOWN_BYTES = 150 };

void
other_key(const char *text, const char *beside, char out[OTHER_KEY_BYTES])
{
    char shown[KEY_SHOWN_BYTES];
    struct page both = {0};
    struct hash hash;
    page_put(&both, "%s\n%s", text, beside);
    sha256((const uint8_t *)both.bytes, both.size, &hash);
    free(both.bytes);

    text_show(text_view(text), shown, sizeof shown);
    snprintf(out, OTHER_KEY_BYTES, "%s #%08" PRIx32, shown, get_be32(hash.bytes));
}

struct view
other_key_text(const char *key)
{
    struct view text = text_view(key);
    const size_t hash_bytes = strlen(" #01234567");
    if (text.count > hash_bytes &&
        text_begins(view_from(text, text.count - hash_bytes), " #")) {
        text.count -= hash_bytes;
    }
    return text;
}

bool
other_unmark(struct sheet *part)
{
    const bool is_marked = part->name[0] == WORKBOOK_NOTES_MARK;
    part->name += is_marked;
    return is_marked;
}

static void
join(struct page *page, const char *gap, const char *text)
{
    if (text[0] == '\0' || page->size > JOINED_BYTES_MAX) {
        return;
    }
    page_put(page, "%s%s", page->size == 0 ? "" : gap, text);
    if (page->size > JOINED_BYTES_MAX) {
        page_put(page, " ...");
    }
}

static void
join_row(struct page *page, const struct sheet *sheet, size_t row)
{
    for (size_t column = 0; column < sheet->rows[row].count; column++) {
        const char *cell = sheet_cell(sheet, row, column);
        join(page, " ", text_is_decimal(text_view(cell)) ? "" : cell);
    }
}

char *
other_of_row(const struct sheet *sheet, size_t row)
{
    struct page page = {0};
    join_row(&page, sheet, row);
    return page_take(&page);
}

char *
other_of_sheet(const struct sheet *sheet)
{
    struct page page = {0};
    join(&page, "", sheet->name);
    for (size_t row = 0; row < sheet->row_count; row++) {
        if (strcmp(sheet_cell(sheet, row, 0), sheet->name) != 0 ||
            sheet_filled(sheet, row) > 1) {
            join_row(&page, sheet, row);
        }
        join(&page, " ", sheet->rows[row].remark);
    }
    return page_take(&page);
}

char *
other_of_column(const struct sheet *sheet, size_t begin, size_t column, struct view heading)
{
    struct page page = {0};
    json_auto_t *seen = json_object();
    page_put(&page, "%.*s", (int)heading.count, (const char *)heading.bytes);
    for (size_t row = begin; row < sheet->row_count && page.size <= JOINED_BYTES_MAX; row++) {
        const char *cell = sheet_cell(sheet, row, column);
        if (cell[0] != '\0' && !json_flag(seen, cell)) {
            join(&page, json_object_size(seen) == 0 ? "：" : "、", cell);
            json_set_flag(seen, cell, true);
        }
    }

    if (json_object_size(seen) == 0) {
        free(page.bytes);
        return NULL;
    }
    return page_take(&page);
}

bool
other_is_comment(const struct sheet *sheet, size_t row)
{
    const char *first = sheet_cell(sheet, row, 0);
    return first[0] == '#' && spreadsheet_number_error(text_view(first)) == NULL;
}

bool
other_is_note(const char *text)
{
    const struct view view = text_view(text);
    return columns_is_sum(view) || signature_length(view) > 0 ||
           text_is_any(view, "注|平均|平均分|平均值") ||
           text_begins_any(view, "注：|注:|注 |注1|注2|注3|备注|说明|制表|填表|填报|审核|联系|"
                                 "抄送") > 0;
}

const char *
other_first(const struct sheet *sheet, size_t row)
{
    size_t column = 0;
    while (column < sheet->rows[row].count && sheet_cell(sheet, row, column)[0] == '\0') {
        column++;
    }
    return sheet_cell(sheet, row, column);
}

bool
other_is_signature(const struct sheet *sheet, size_t row)
{
    return signature_length(text_view(other_first(sheet, row))) > 0;
}

struct row_prefix
other_row_prefix(const char *file, const char *sheet, uint32_t line)
{
    char place[SHEET_PLACE_CHARS];
    if (file != sheet_upload_name() || sheet[0] == '\0') {
        return sheet_row_prefix(sheet_place(file, sheet, place), line);
    }

    struct row_prefix prefix;
    snprintf(prefix.text, sizeof prefix.text, _("Sheet %.200s, row %u: "), sheet,
             (unsigned)line);
    return prefix;
}

size_t
other_last_data(const struct sheet *sheet)
{
    struct view cells[CSV_COLUMNS_MAX];
    for (size_t row = sheet->row_count; row-- > 0;) {
        if (sheet_filled(sheet, row) > 1 && !other_is_signature(sheet, row) &&
            !columns_is_note(cells, sheet_cells(sheet, row, cells))) {
            return row;
        }
    }
    return 0;
}
