#include "node/exchange/erase/table_rows.h"

#include <ctype.h>

#include "crypto/keys.h"
#include "proto/encoding/csv.h"

/* A result needs a patient, a time, a test and a value.  A shorter row that names her is a
 * title, or a line of a printed form, and her name may stand above it. */
enum { RESULT_CELLS_MIN = 4, NUMBER_DIGITS_MIN = 6 };

struct cutting {
    patient_test *names_her;
    const void *user;
    const uint8_t *read; /* the end of the previous row */
    uint8_t *rest;
    size_t kept;       /* bytes in `rest` */
    size_t column;     /* where the table first names her, or SIZE_MAX */
    size_t unnumbered; /* counts the rows without a number, such as the header */
    bool is_hers, has_others, has_guessed;
};

static enum status
find_column(void *user, const struct csv_row *row)
{
    struct cutting *cutting = user;
    size_t filled = 0;
    if (cutting->column != SIZE_MAX) {
        return STATUS_OK;
    }

    for (size_t i = row->count; i-- > 0;) {
        filled += row->cells[i].count > 0;
        cutting->column =
            cutting->names_her(cutting->user, row->cells[i]) ? i : cutting->column;
    }
    return cutting->column == SIZE_MAX || filled >= RESULT_CELLS_MIN ? STATUS_OK
                                                                     : STATUS_UNSUPPORTED;
}

/* The digits must follow each other, unlike those of a date or a reference interval. */
static bool
has_number(struct view cell)
{
    size_t digits = 0;
    for (size_t i = 0; i < cell.count && digits < NUMBER_DIGITS_MIN; i++) {
        digits = isdigit(cell.bytes[i]) ? digits + 1 : 0;
    }
    return digits == NUMBER_DIGITS_MIN;
}

static enum status
cut_row(void *user, const struct csv_row *row)
{
    struct cutting *cutting = user;
    const size_t bytes = (size_t)(row->raw.bytes + row->raw.count - cutting->read);
    if (cutting->names_her(cutting->user, row->raw)) {
        cutting->is_hers = true;
    } else if (cutting->column < row->count && has_number(row->cells[cutting->column])) {
        cutting->is_hers = false;
        cutting->has_others = true;
    } else {
        cutting->has_guessed |= cutting->is_hers;
        cutting->unnumbered++;
    }

    if (!cutting->is_hers) {
        memcpy(cutting->rest + cutting->kept, cutting->read, bytes);
        cutting->kept += bytes;
    }
    cutting->read += bytes;
    return STATUS_OK;
}

size_t
table_rows_cut(uint8_t *text, size_t bytes, patient_test *names_her, const void *user,
               bool *is_exact)
{
    const struct view table = {text, bytes};
    struct csv_error error;
    struct cutting cutting = {names_her, user, text, xmalloc(bytes), .column = SIZE_MAX};
    const bool is_table =
        text_is_utf8(table, NULL) && text_begins_any(text_trim(table), "<|{|[") == 0 &&
        csv_read(table, csv_delimiter(table), find_column, &cutting, &error) == STATUS_OK &&
        csv_read(table, csv_delimiter(table), cut_row, &cutting, &error) == STATUS_OK;

    const size_t kept = is_table && cutting.has_others ? cutting.kept : 0;
    memcpy(text, cutting.rest, kept);
    free_secret(cutting.rest, bytes);
    *is_exact =
        is_table && !cutting.has_guessed && (cutting.has_others || cutting.unnumbered == 1);
    return kept;
}
