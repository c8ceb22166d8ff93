#include "node/results/source/undated.h"

#include "node/results/import/sheets/heading_words.h"
#include "node/results/import/sheets/layout.h"

/* Set *status to the status that the row's own cells state, or "".  Constants, defaults and
 * void flags count only if they yield "withdrawn", since "not void" does not mean
 * "reviewed". */
static enum status
own_status(struct layout *layout, const bool *is_void_flag, const struct rows *rows, size_t row,
           struct view *status)
{
    struct view cells[CSV_COLUMNS_MAX] = {{0}};
    size_t stated = FIELD_OPEN;
    for (size_t i = 0; i < rows->width; i++) {
        const size_t field = layout_field(layout, i);
        cells[i] = text_view(rows_cell(rows, row, i));
        const bool is_status = field == COLUMN_STATUS || field == COLUMN_ORDER_STATUS;
        if (is_status && !is_void_flag[i] && stated != COLUMN_STATUS &&
            csv_text(field, text_trim(cells[i])).count > 0) {
            stated = field;
        }
    }

    const struct view *fields = layout_fields(layout, cells, rows->width);
    if (fields == NULL) {
        return STATUS_NO_MEMORY;
    }

    if (text_is(fields[COLUMN_STATUS], "withdrawn")) {
        stated = COLUMN_STATUS;
    }

    *status = stated == FIELD_OPEN ? text_view("") : fields[stated];
    return STATUS_OK;
}

enum status
undated_filter(const struct profile *profile, size_t changed, struct rows *rows,
               struct undated *counts)
{
    struct view headings[CSV_COLUMNS_MAX] = {{0}};
    struct layout *layout =
        layout_new(profile, NULL, rows_headings(rows, headings), rows->width);
    enum status st = STATUS_OK;
    bool is_void_flag[CSV_COLUMNS_MAX] = {false};
    for (size_t i = 0; i < rows->width; i++) {
        is_void_flag[i] = layout_field(layout, i) == COLUMN_STATUS &&
                          (heading_ideas(headings[i]) & IDEA(VOID)) != 0;
    }

    size_t kept = 0;
    for (size_t row = 0; st == STATUS_OK && row < rows->count; row++) {
        const bool is_dated = rows_cell(rows, row, changed)[0] != '\0';
        struct view status = text_view("");
        st = is_dated ? STATUS_OK : own_status(layout, is_void_flag, rows, row, &status);
        if (is_dated || text_is_any(status, "final|corrected|withdrawn")) {
            kept++;
            memmove(rows->starts + kept * rows->width, rows->starts + (row + 1) * rows->width,
                    rows->width * sizeof *rows->starts);
        } else {
            counts->skipped++;
            counts->unclear += !text_is_any(status, "unreviewed|preliminary");
        }
    }

    rows->count = kept;
    layout_free(layout);
    return st;
}
