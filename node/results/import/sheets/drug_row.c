#include "node/results/import/sheets/drug_row.h"

#include "node/core/table/spreadsheet.h"
#include "node/results/clinical/reading.h"
#include "node/results/import/isolates.h"

static bool
is_verdict(struct view text)
{
    return !text_is_decimal(text) &&
           (text_has_any(text, vocabulary_verdict) || isolate_is_named(text));
}

static bool
names_culture(struct view text)
{
    return text_has_any(text, vocabulary_microbiology) || text_has_any(text, "细菌|微生物") ||
           isolate_is_named(text);
}

struct view
drug_row_read(const struct drug_column *columns, const struct view *cells, size_t count,
              struct view *fields)
{
    const struct view none = text_view(""), title = fields[COLUMN_ITEM_NAME],
                      verdict = fields[COLUMN_VALUE];
    struct view name = title, value = none, rating = fields[COLUMN_FLAGS];
    if (text_is_decimal(verdict) && rating.count == 0) {
        return none;
    }
    for (size_t i = 0; i < count; i++) {
        const size_t field = columns[i].field;
        const struct view cell = spreadsheet_text(text_trim(cells[i])),
                          heading = columns[i].heading;
        if (cell.count == 0 || is_placeholder(cell)) {
            continue;
        }
        if (field == COLUMN_ITEM_NAME && !view_equal(cell, name) && !isolate_names_drug(name)) {
            name = isolate_names_drug(cell) || names_culture(name) ? cell : name;
        } else if ((field == COLUMN_VALUE || text_has(heading, "敏")) &&
                   reading_is_susceptibility(cell)) {
            rating = reading_is_susceptibility(rating) ? rating : cell;
        } else if (field == COLUMN_VALUE && value.count == 0 && !is_verdict(cell) &&
                   !text_has_any(heading, vocabulary_inhibition_zone)) {
            value = cell;
        }
    }
    /* Outside a culture, R may mean "reactive". */
    if (!reading_is_susceptibility(rating) || names_culture(name) ||
        !(fields[FIELD_ORGANISM].count > 0 || names_culture(title) ||
          names_culture(fields[COLUMN_SERVICE]) || isolate_is_named(verdict) ||
          isolate_names_drug(name))) {
        return none;
    }
    fields[COLUMN_ITEM_NAME] = name;
    if (names_culture(title)) {
        const size_t field = isolate_is_named(title) ? FIELD_ORGANISM : COLUMN_SERVICE;
        fields[field] = view_or(fields[field], title);
    }
    if (reading_is_susceptibility(verdict) && value.count > 0) {
        fields[COLUMN_FLAGS] =
            reading_is_susceptibility(fields[COLUMN_FLAGS]) ? fields[COLUMN_FLAGS] : verdict;
        fields[COLUMN_VALUE] = value;
        return verdict;
    }
    const bool is_screening = text_has_any(name, vocabulary_screening);
    if (!is_verdict(verdict) || (is_screening && value.count == 0)) {
        return none;
    }
    fields[FIELD_ORGANISM] = view_or(fields[FIELD_ORGANISM], verdict);
    fields[COLUMN_VALUE] = view_or(value, rating);
    return verdict;
}
