#include "node/table/open_io.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/table/workbook_io.h"
#include "proto/text.h"

static const char *wished_sheet;
static char read_sheet[WORKBOOK_SHEET_BYTES];

void
table_wish_sheet(const char *sheet)
{
    wished_sheet = sheet;
}

const char *
table_sheet(void)
{
    return read_sheet;
}

enum status
table_open(const char *path, size_t bytes_max, bool (*known)(struct view heading),
           uint8_t **out, size_t *count, char error[FILE_ERROR_CHARS])
{
    enum status st = file_read(path, bytes_max, out, count, error);
    return st == STATUS_OK ? table_decode(path, known, out, count, error) : st;
}

enum status
table_decode(const char *path, bool (*known)(struct view heading), uint8_t **out, size_t *count,
             char error[FILE_ERROR_CHARS])
{
    const struct workbook_wish wish = {wished_sheet, known};
    char said[WORKBOOK_SAID_CHARS];
    error[0] = read_sheet[0] = '\0';
    if (!workbook_is((struct view){*out, *count})) {
        return STATUS_OK;
    }
    uint8_t *text;
    enum status st =
        workbook_read((struct view){*out, *count}, &wish, &text, count, read_sheet, said);
    free(*out);
    *out = text;
    if (st != STATUS_OK && said[0] == '\0') {
        snprintf(said, sizeof said, "%s", status_text(st));
    }
    if (said[0] != '\0') {
        snprintf(error, FILE_ERROR_CHARS, "%.200s: %.300s", path, said);
    }
    return st;
}

static bool
ends_with(const char *path, const char *end)
{
    size_t length = strlen(path), n = strlen(end);
    return length > n && text_is_nocase(text_view(path + length - n), end);
}

bool
table_is_book(const char *path)
{
    return ends_with(path, ".xlsx");
}

bool
table_is_name(const char *path)
{
    static const char *const ends[] = {".csv", ".xlsx", ".xls", ".et", ".xlsm", ".tsv"};
    bool is = false;
    for (size_t i = 0; !is && i < sizeof ends / sizeof *ends; i++) {
        is = ends_with(path, ends[i]);
    }
    return is;
}
