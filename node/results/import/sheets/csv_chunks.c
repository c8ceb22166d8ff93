#include "node/results/import/sheets/csv_chunks.h"

#include "proto/base.h"

/* Convert the position `at` in the decoded `text` to an offset in `file`, by counting line
 * ends. */
static size_t
place_in(struct view file, const uint8_t *text, const uint8_t *at)
{
    size_t ends = 0, i = 0;
    for (; text < at; text++) {
        ends += text_is_line_end(*text);
    }
    while (ends > 0) {
        ends -= text_is_line_end(file.bytes[i++]);
    }
    return i;
}

/* Keep title and header for the next part. */
static enum status
keep_head(struct table *table, const struct table_row *row)
{
    static const uint8_t none[1];
    struct import_more *more = table->run->more;
    struct table_row head = *row;
    head.raw = (struct view){none, 0};
    const struct view text = table_raw(table, &head, 1);
    if (text.bytes == NULL) {
        return STATUS_NO_MEMORY;
    }
    free(more->head);
    more->head = xmemdup(text.bytes, text.count);
    more->head_count = text.count;
    return STATUS_OK;
}

enum status
more_hold_back(struct table *table)
{
    struct import_more *more = table->run->more;
    size_t first = table->count;
    while (first > 0 &&
           strcmp(table->rows[first - 1].key, table->rows[table->count - 1].key) == 0) {
        first--;
    }

    while (first > 0 && table->rows[first].filled.count > 0) {
        first--;
    }
    if (first == 0) {
        table->count = 0;
        return import_refuse(table->run, (struct place){0},
                             _("no report ends in the next 32 MiB, so nothing from here on was "
                               "imported: is the column of report numbers right?"));
    }

    const struct table_row *row = &table->rows[first];
    more->taken = place_in(table->file, table->begin, row->raw.bytes);
    more->line = row->line;
    table->run->counts->records -= (uint32_t)(table->count - first);
    table->count = first;
    return keep_head(table, row);
}
