/* import/sheets/table_profile.c: reads the rows of a table by its profile.  Rows keep their
 * original text, so a retry reads a quarantined row with the profile that is current then. */
#include "proto/base.h"

#include "node/results/import/sheets/table.h"

bool
table_is_generated(const struct table *table)
{
    return table->profile != NULL && table->profile->kind != PROFILE_TABLE;
}

enum status
table_fields(const struct table_part *part, const struct csv_row *row, struct csv_row *out)
{
    *out = *row;
    out->cells = layout_fields(part->layout, row->cells, row->count);
    out->count = FIELD_TEST;
    return out->cells == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

struct view
table_text(const struct table_row *row)
{
    return row->filled.count > 0 ? row->filled : row->raw;
}

uint32_t
table_column(const struct table_part *part, enum csv_column column)
{
    const size_t at = layout_column(part->layout, column);
    return at == SIZE_MAX ? 0 : (uint32_t)at + 1;
}

/* ---- a patient who is named only in the first of several rows ---- */

struct filling {
    struct table *table;
    struct view cells[CSV_COLUMNS_MAX];
    /* The row has its own time, so it is a new report and inherits only the patient and
     * issuer. */
    bool has_time;
    bool differs; /* The row contradicts the one above, so it may be somebody else's. */
};

static enum status
take_from_above(void *user, const struct csv_row *above)
{
    struct filling *filling = user;
    const struct table_part *part = filling->table->part;
    for (size_t i = 0; i < above->count && i < part->cells; i++) {
        const size_t field = layout_field(part->layout, i);
        const bool of_patient = field >= COLUMN_RESIDENT_CARD && field <= COLUMN_BIRTH_DATE;
        const bool of_report =
            field < COLUMN_COUNT && !csv_is_of_result((enum csv_column)field);
        if (filling->cells[i].count > 0) {
            const bool must_agree =
                of_patient || field == FIELD_INSTITUTION || field <= COLUMN_SPECIMEN_ID;
            filling->differs = filling->differs ||
                               (must_agree && !view_equal(filling->cells[i], above->cells[i]));
        } else if (of_patient || field == FIELD_INSTITUTION ||
                   (of_report && !filling->has_time)) {
            filling->cells[i] = text_view(report_text(filling->table->texts, above->cells[i]));
        }
    }
    return STATUS_OK;
}

/* Write the cells as a line of the table, behind the marks and comments of the row. */
static struct view
line_of(struct table *table, const struct view *cells, const struct csv_row *row)
{
    size_t bytes = row->remark.count + 4, length = 0;
    for (size_t i = 0; i < table->part->cells; i++) {
        bytes += 2 * cells[i].count + 3;
    }

    uint8_t *line = report_alloc(table->texts, bytes);
    if (line == NULL) {
        return text_view("");
    }

    if (row->hidden || row->struck) {
        line[length++] = row->hidden ? CSV_HIDDEN : CSV_STRUCK;
    }
    if (row->remark.count > 0) {
        line[length++] = CSV_REMARK;
        memcpy(line + length, row->remark.bytes, row->remark.count);
        length += row->remark.count;
        line[length++] = CSV_REMARK;
    }

    for (size_t i = 0; i < table->part->cells; i++) {
        line[length++] = '"';
        for (size_t k = 0; k < cells[i].count; k++) {
            if (cells[i].bytes[k] == '"') {
                line[length++] = '"';
            }
            line[length++] = cells[i].bytes[k];
        }
        line[length++] = '"';
        line[length++] = i + 1 < table->part->cells ? (uint8_t)table->delimiter : '\n';
    }
    return (struct view){line, length};
}

/* Does the row have a result and no patient, and directly follow a row that was taken? */
static bool
continues(const struct table *table, const struct csv_row *row, const struct view *fields)
{
    const struct table_row *above = table->count == 0 ? NULL : &table->rows[table->count - 1];
    if (above == NULL || above->part != table->part || row->count > table->part->cells) {
        return false;
    }
    const uint8_t *end = above->raw.bytes + above->raw.count;
    const bool adjacent =
        text_trim((struct view){end, (size_t)(row->raw.bytes - end)}).count == 0;
    bool has_result = fields[COLUMN_VALUE].count > 0;
    for (size_t i = 0; i < table->part->test_count; i++) {
        has_result = has_result || wide_value(row, &table->part->tests[i]).count > 0;
    }
    return adjacent && has_result && layout_patient(fields).count == 0;
}

enum status
table_first_fields(struct table *table, const struct csv_row *row, struct table_row *one,
                   struct csv_row *out)
{
    TRY(table_fields(table->part, row, out));
    if (table->profile == NULL || !table->profile->fill_down ||
        !continues(table, row, out->cells)) {
        return STATUS_OK;
    }

    struct csv_error error;
    struct filling filling = {.table = table,
                              .has_time = out->cells[COLUMN_EXAMINED_AT].count > 0};
    for (size_t i = 0; i < table->part->cells; i++) {
        filling.cells[i] = i < row->count ? row->cells[i] : text_view("");
    }

    TRY(csv_read(table_text(&table->rows[table->count - 1]), table->delimiter, take_from_above,
                 &filling, &error));
    if (filling.differs) {
        return STATUS_OK;
    }

    one->filled = line_of(table, filling.cells, row);
    out->cells = layout_fields(table->part->layout, filling.cells, table->part->cells);
    return out->cells == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}
