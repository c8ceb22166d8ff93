#include "node/results/import/sheets/numbering.h"

#include "node/results/import/advice.h"
#include "node/results/import/sheets/headings.h"
#include "node/results/import/sheets/layout.h"

/* ---- a new source ---- */

/* Read the headings as a plain import does.  Return false if it would refuse them. */
static bool
read_plainly(const struct view *headings, size_t width, struct columns *header)
{
    char missing[COLUMNS_SAID_CHARS];
    (void)columns_read(&csv_wanted, headings, width, header);
    if (csv_is_wide(header)) {
        return true;
    }

    headings_complete(header);
    return !columns_lack(&csv_wanted, header, missing);
}

static void
adopt_field(struct profile *profile, const struct columns *header, size_t field)
{
    for (size_t i = 0; i < profile->column_count; i++) {
        struct profile_column *column = &profile->columns[i];
        if (i == header->at[field] || i == header->other[field]) {
            column->field = field;
            column->suggestion = FIELD_OPEN;
        } else if (column->field == field || column->suggestion == field) {
            column->field = column->field == field ? FIELD_OPEN : column->field;
            column->suggestion = FIELD_OPEN;
        }
    }
}

/* Of a field's columns, the first in the profile counts, and the next where that is empty. */
static void
put_preferred_first(struct profile *profile, const struct columns *header, size_t field)
{
    const size_t preferred = header->at[field], other = header->other[field];
    if (other < preferred) {
        const struct profile_column column = profile->columns[other];
        profile->columns[other] = profile->columns[preferred];
        profile->columns[preferred] = column;
    }
}

void
numbering_adopt(struct profile *profile, const struct view *headings)
{
    struct columns header = {0};
    if (!read_plainly(headings, profile->column_count, &header)) {
        return;
    }

    adopt_field(profile, &header, COLUMN_REPORT_ID);
    if (header.at[COLUMN_SPECIMEN_ID] != SIZE_MAX) {
        adopt_field(profile, &header, COLUMN_SPECIMEN_ID);
    }
    put_preferred_first(profile, &header, COLUMN_REPORT_ID);
    put_preferred_first(profile, &header, COLUMN_SPECIMEN_ID);
}

/* ---- a plain import ---- */

/* Return the source's column for a column of the table, or NULL. */
static const struct profile_column *
column_in(const struct profile *source, const struct columns *header, size_t column)
{
    char room[LAYOUT_HEADING_CHARS];
    return profile_column(source, layout_heading(header->headings, column, room));
}

static bool
has_all_columns(const struct columns *header, const struct profile *source)
{
    bool is_present[CSV_COLUMNS_MAX] = {false};
    for (size_t i = 0; i < header->width; i++) {
        const struct profile_column *column = column_in(source, header, i);
        if (column != NULL) {
            is_present[column - source->columns] = true;
        }
    }

    for (size_t i = 0; i < source->column_count; i++) {
        if (source->columns[i].field < FIELD_AGE && !is_present[i]) {
            return false;
        }
    }
    return true;
}

/* Return the first column of this field, or NULL. */
static const struct profile_column *
first_column(const struct profile *source, size_t field)
{
    for (size_t i = 0; i < source->column_count; i++) {
        if (source->columns[i].field == field) {
            return &source->columns[i];
        }
    }
    return NULL;
}

static bool
numbers_alike(const struct columns *header, const struct profile *source)
{
    size_t plain = header->at[COLUMN_REPORT_ID];
    if (plain == SIZE_MAX) {
        plain = header->at[COLUMN_SPECIMEN_ID];
    }

    const struct profile_column *saved = first_column(source, COLUMN_REPORT_ID);
    if (saved == NULL) {
        saved = first_column(source, COLUMN_SPECIMEN_ID);
    }
    return saved != NULL && saved == column_in(source, header, plain);
}

const struct profile *
numbering_other_source(const struct import_options *options, const struct columns *header)
{
    const struct profiles *all = options->profiles;
    for (size_t i = 0; all != NULL && options->sender == NULL && i < all->count; i++) {
        const struct profile *source = all->at[i];
        const bool has_table =
            source->kind == PROFILE_TABLE || source->kind == PROFILE_DATABASE;
        if (has_table && advice_is_for(source, options->institution) &&
            has_all_columns(header, source) && !numbers_alike(header, source)) {
            return source;
        }
    }
    return NULL;
}
