#include "node/results/clinical/row.h"

#include "node/results/clinical/notation.h"

struct view
clinical_cut(struct view *rest, char separator)
{
    struct view part = *rest;
    const uint8_t *end = part.count == 0 ? NULL : memchr(part.bytes, separator, part.count);
    if (end == NULL) {
        rest->count = 0;
        return part;
    }
    part.count = (size_t)(end - part.bytes);
    *rest = view_from(*rest, part.count + 1);
    return part;
}

bool
clinical_next_row(struct view *rest, struct clinical_row *out)
{
    if (rest->count == 0) {
        return false;
    }
    struct view line = clinical_cut(rest, '\n');
    for (size_t i = 0; i < CLINICAL_COLUMNS; i++) {
        out->cells[i] = clinical_cut(&line, ',');
    }
    return true;
}

static size_t
start_of_next_row(struct view rows, size_t at)
{
    struct view rest = view_from(rows, at);
    clinical_cut(&rest, '\n');
    return rows.count - rest.count;
}

static int
compare_code(struct view rows, size_t row_start, const char *code)
{
    struct view row = view_from(rows, row_start);
    return text_compare(clinical_cut(&row, ','), code);
}

struct view
clinical_rows_of(struct view rows, const char *code)
{
    if (rows.count == 0) {
        return rows;
    }

    /* Both bounds are starts of rows.  The codes before `low` are smaller than `code`, and
     * those from `high` on are not. */
    size_t low = 0, high = rows.count;
    while (low < high) {
        size_t middle = start_of_next_row(rows, low + (high - low) / 2);
        if (middle >= high) {
            middle = low;
        }
        if (compare_code(rows, middle, code) < 0) {
            low = start_of_next_row(rows, middle);
        } else {
            high = middle;
        }
    }

    while (high < rows.count && compare_code(rows, high, code) == 0) {
        high = start_of_next_row(rows, high);
    }
    return (struct view){rows.bytes + low, high - low};
}

double
clinical_cell_number(struct view cell, double otherwise)
{
    double number;
    return notation_take_number(&cell, &number) && cell.count == 0 ? number : otherwise;
}

bool
clinical_cell_kind(struct view cell, enum clinical_kind *out)
{
    static const char *const names[] = {[CLINICAL_NUMBER] = "number",
                                        [CLINICAL_QUALITATIVE] = "qualitative",
                                        [CLINICAL_EITHER] = "either",
                                        [CLINICAL_TEXT] = "text"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (text_is(cell, names[i])) {
            *out = (enum clinical_kind)i;
            return true;
        }
    }
    return false;
}
