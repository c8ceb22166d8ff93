#include "node/operations/migration/cli/codemap_rows.h"

#include "proto/base.h"

#include "node/core/home/home_io.h"
#include "node/core/table/open_io.h"
#include "node/core/table/sheet.h"
#include "node/results/import/codes/codemap.h"

/* Write one row as CSV, with a leading # if `as_comment`.  The cell in column `cut` is
 * truncated at its first space. */
static void
put_row(struct page *page, const struct sheet *sheet, size_t row, bool as_comment, size_t cut)
{
    for (size_t i = 0; i < sheet->rows[row].count; i++) {
        const char *text = sheet_cell(sheet, row, i);
        struct page cell = {0};
        page_put(&cell, "%s%.*s", as_comment && i == 0 ? "#" : "",
                 (int)strcspn(text, i == cut ? " " : ""), text);
        char *whole = page_take(&cell);
        page_put_cell(page, whole);
        page_put(page, "%s", i + 1 < sheet->rows[row].count ? "," : "\n");
        free(whole);
    }
}

static size_t
retire_rows(const struct sheet *sheet, size_t system_at, size_t item_at, struct page *out)
{
    size_t count = 0;
    page_put(out, "\xEF\xBB\xBF");
    for (size_t row = 0; row < sheet->row_count; row++) {
        const char *system = sheet_cell(sheet, row, system_at),
                   *item = sheet_cell(sheet, row, item_at);
        const bool is_read = sheet_cell(sheet, row, 0)[0] != '#';
        const bool is_word = is_read && strcmp(system, "word") == 0;
        const bool has_several = is_read && !codemap_is_field(text_view(system)) &&
                                 (uint8_t)item[0] < 0x80 && strchr(item, ' ') != NULL;
        if (has_several) {
            put_row(out, sheet, row, false, item_at);
        }
        put_row(out, sheet, row, is_word || has_several, SIZE_MAX);
        count += is_word || has_several;
    }
    return count;
}

size_t
codemap_rows_retire(const char *home, struct page *out)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t size = 0, count = 0, system_at, item_at;
    struct sheet sheet = {0};
    enum status st = home_io_path(home, "codemap.csv", path);
    THEN(st, table_open(path, IMPORT_FILE_BYTES_MAX, codemap_is_heading, &bytes, &size, error));
    THEN(st, sheet_read((struct view){bytes, size}, path, &sheet, error, sizeof error));
    if (st == STATUS_OK && codemap_find_columns(&sheet, &system_at, &item_at)) {
        count = retire_rows(&sheet, system_at, item_at, out);
    }
    sheet_free(&sheet);
    free(bytes);
    return count;
}
