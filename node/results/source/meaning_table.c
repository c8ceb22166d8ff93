#include "node/results/source/meaning_table.h"

#include "node/results/import/sheets/heading_words.h"

/* The kinds of source that cannot have some meanings. */
enum { PANELS = 1 << 0, EXAMINATIONS = 1 << 1, WIDE = 1 << 2 /* a column for each test */ };

static const struct meaning {
    const char *name, *label;
    size_t field;
    /* A chosen column joins the row's others.  These may hold a haemolysis note, a void flag or
     * the hour that belongs to a date. */
    bool adds;
    unsigned absent_from;
} meanings[] = {
    {"report_number", N_("number of the report"), COLUMN_REPORT_ID, false, 0},
    {"collection_time", N_("time of collection or examination"), COLUMN_EXAMINED_AT, true, 0},
    {"status", N_("status (reviewed, void)"), COLUMN_STATUS, true, 0},
    {"title", N_("title of the report"), COLUMN_SERVICE, false, 0},
    {"specimen", N_("kind of specimen"), COLUMN_SPECIMEN, false, 0},
    {"test", N_("test or drug"), COLUMN_ITEM_NAME, false, EXAMINATIONS | WIDE},
    {"value", N_("value or MIC"), COLUMN_VALUE, false, EXAMINATIONS},
    {"flag", N_("flag (H, L, S, I, R)"), COLUMN_FLAGS, false, EXAMINATIONS | WIDE},
    {"critical_flag", N_("critical flag"), COLUMN_CRITICAL, false, WIDE},
    {"organism", N_("organism that grew"), FIELD_ORGANISM, false, PANELS | EXAMINATIONS | WIDE},
    {"colony_count", N_("colony count, notes"), COLUMN_NOTE, true,
     PANELS | EXAMINATIONS | WIDE},
    {"findings", N_("findings (description)"), COLUMN_FINDINGS, false, PANELS},
    {"impression", N_("impression (conclusion)"), COLUMN_IMPRESSION, false, PANELS}};

/* ---- the table ---- */

static unsigned
kind_of_source(const struct profile *profile, bool has_only_panels)
{
    if (profile_has_field(profile, FIELD_TEST)) {
        return WIDE;
    }
    if (profile_has_field(profile, COLUMN_FINDINGS) &&
        !profile_has_field(profile, COLUMN_VALUE) &&
        !profile_has_field(profile, FIELD_ORGANISM) &&
        !profile_has_field(profile, COLUMN_SPECIMEN)) {
        return EXAMINATIONS;
    }
    return has_only_panels ? PANELS : 0;
}

/* Such a column may tell drafts from reviewed reports, even if its codes look like no status.
 * It is only pointed out, because a question would make the reports of existing scripts wait.
 */
static bool
is_unread_status(const struct profile_column *column)
{
    return column->field >= FIELD_UNREAD && !column->declined &&
           (heading_ideas(text_view(column->heading)) & IDEA(STATUS)) != 0;
}

static json_t *
describe_row(const struct meaning *meaning, const struct profile *profile,
             const json_t *columns)
{
    json_t *read = json_array(), *suggested = json_array();
    JSON_EACH (column, columns) {
        const struct profile_column *described = &profile->columns[column_at];
        if (described->field == meaning->field ||
            (described->field == FIELD_TEST && meaning->field == COLUMN_VALUE)) {
            json_array_append_new(read,
                                  json_pack("{s:s,s:O*}", "heading", described->heading,
                                            "examples", json_object_get(column, "examples")));
        } else if (json_says(column, "suggestion", field_name(meaning->field)) ||
                   (meaning->field == COLUMN_STATUS && is_unread_status(described))) {
            json_array_append_new(suggested, json_string(described->heading));
        }
    }

    return json_pack("{s:i,s:s,s:s,s:s,s:b,s:s?,s:o,s:o}", "number",
                     (int)(meaning - meanings) + 1, "meaning", meaning->name, "label",
                     _(meaning->label), "field", field_name(meaning->field), "adds",
                     meaning->adds, "constant", profile->constants[meaning->field], "columns",
                     read, "suggested", suggested);
}

json_t *
meaning_table_describe(const struct profile *profile, const json_t *columns,
                       bool has_only_panels)
{
    assert(json_array_size(columns) == profile->column_count);
    const unsigned kind = kind_of_source(profile, has_only_panels);
    json_t *rows = json_array();
    for (size_t i = 0;
         profile->kind != PROFILE_MESSAGES && i < sizeof meanings / sizeof *meanings; i++) {
        /* A guess must be seen even where it is not expected.  Any source may have notes. */
        const struct meaning *meaning = &meanings[i];
        const bool is_guessed =
            meaning->field != COLUMN_NOTE && profile_has_field(profile, meaning->field);
        if ((meaning->absent_from & kind) == 0 || is_guessed) {
            json_array_append_new(rows, describe_row(meaning, profile, columns));
        }
    }
    return rows;
}

const char *
meaning_table_label(const json_t *row)
{
    const size_t index = (size_t)json_number(row, "number") - 1;
    assert(index < sizeof meanings / sizeof *meanings);
    return _(meanings[index].label);
}

/* ---- changes ---- */

void
meaning_table_change(const json_t *row, const json_t *headings, json_t *changes)
{
    JSON_EACH (column, json_object_get(row, "columns")) {
        /* Another row may have taken the column, as when findings and impression are swapped.
         */
        const char *heading = json_text(column, "heading");
        if (!json_flag(row, "adds") && !json_has_text(changes, heading)) {
            json_set_text(changes, heading, "");
        }
    }

    JSON_EACH (heading, headings) {
        json_set_text(changes, json_string_value(heading), json_text(row, "field"));
    }
}

static void
assign(struct profile_column *column, size_t field)
{
    column->field = field;
    column->settled = true;
    column->declined = false;
    column->doubt = DOUBT_NONE;
    column->usual = NULL;
}

void
meaning_table_settle(struct profile *profile, struct profile_column *column, size_t field)
{
    for (size_t i = 0; field == COLUMN_SERVICE && i < profile->column_count; i++) {
        if (profile->columns[i].field == COLUMN_SERVICE && !profile->columns[i].settled) {
            assign(&profile->columns[i], FIELD_UNREAD);
        }
    }

    assign(column, field);
    column->declined = field == FIELD_UNREAD;
}

/* Make the importer prefer a chosen time, and use the row's other columns only where it is
 * empty or lacks the hour.  The earliest event counts, and within it the first column. */
static void
prefer_time(struct profile *profile, size_t chosen)
{
    struct profile_column time = profile->columns[chosen];
    size_t first = chosen;
    for (size_t i = 0; i < profile->column_count; i++) {
        if (profile->columns[i].field == COLUMN_EXAMINED_AT) {
            time.event =
                profile->columns[i].event < time.event ? profile->columns[i].event : time.event;
            first = i < first ? i : first;
        }
    }

    memmove(&profile->columns[first + 1], &profile->columns[first],
            (chosen - first) * sizeof time);
    profile->columns[first] = time;
}

void
meaning_table_apply(struct profile *profile, const json_t *changes)
{
    /* prefer_time moves only columns that this loop has passed. */
    for (size_t i = 0; i < profile->column_count; i++) {
        const char *name =
            json_string_value(json_object_get(changes, profile->columns[i].heading));
        if (name == NULL) {
            continue;
        }

        assign(&profile->columns[i],
               name[0] == '\0' ? FIELD_UNREAD : field_find(text_view(name)));
        if (profile->columns[i].field == COLUMN_EXAMINED_AT) {
            prefer_time(profile, i);
        }
    }
}

size_t
meaning_table_changed_report(const json_t *before, const json_t *after)
{
    JSON_EACH (report, json_object_get(after, "preview")) {
        if (!json_equal(report,
                        json_array_get(json_object_get(before, "preview"), report_at))) {
            return report_at;
        }
    }
    return 0;
}
