#include "node/results/import/sheets/table_header.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/table/columns.h"
#include "node/core/table/sheet.h"
#include "node/core/table/spreadsheet.h"
#include "node/results/import/advice.h"
#include "node/results/import/issuer.h"
#include "node/results/import/sheets/headings.h"
#include "node/results/import/sheets/numbering.h"
#include "node/results/import/specimen.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum status
table_warn(struct table *table, const char *reason, enum problem_cause cause)
{
    struct problem problem = {
        .kind = PROBLEM_WARNING, .cause = cause, .file = table->run->file, .reason = reason};
    table->run->counts->warnings++;
    return table->run->handler->problem(table->run->handler->user, &problem);
}

/* Is this the header of a table that has a column for each test?  If it may be, but some
 * columns are not known, say so. */
static bool
is_wide(struct table *table, uint32_t line, struct table_part *part)
{
    char unclear[400];
    struct import_run *run = table->run;
    const struct csv_row headings = {
        .line = line, .count = part->header.width, .cells = part->header.headings};
    run->sender = (struct codemap_sender){
        .names = {text_view(""), text_view(""),
                  text_view(run->o->sender == NULL ? "" : run->o->sender)}};
    size_t count = wide_tests(run, &headings, part->is_test, unclear, sizeof unclear);
    if (count > 0 && unclear[0] != '\0') {
        table->missing = NULL;
        table->cause = PROBLEM_OTHER;
        snprintf(table->error, sizeof table->error,
                 _("line %u has a column for each test, but these columns are not known: %s; "
                   "delete those that are not tests, or write the table with one row for each "
                   "result (columns item_name and value)"),
                 (unsigned)line, unclear);
        memset(part->is_test, 0, sizeof part->is_test);
        table->known = SIZE_MAX; /* Keep this error: no later line may replace it. */
    }
    return count > 0 && unclear[0] == '\0';
}

/* Classify the unread columns, and a few read ones, by what they may say about a result. */
static void
look_beside(struct table_part *part)
{
    static const enum csv_column remarks[] = {COLUMN_NOTE,      COLUMN_KIND,  COLUMN_METHOD,
                                              COLUMN_BODY_SITE, COLUMN_FLAGS, COLUMN_SERVICE,
                                              COLUMN_DEVICE};
    const struct columns *columns = &part->header;
    for (size_t i = 0; i < columns->width; i++) {
        bool read = part->is_test[i] ||
                    (columns->of[i] != COLUMNS_UNKNOWN && columns->of[i] != COLUMN_REVIEWED);
        part->beside[i] = columns->headings[i].count == 0 || read
                              ? BESIDE_NOTHING
                              : beside_of_heading(columns->headings[i]);
    }

    for (size_t i = 0; i < sizeof remarks / sizeof *remarks; i++) {
        if (columns->at[remarks[i]] != SIZE_MAX) {
            part->beside[columns->at[remarks[i]]] = BESIDE_REMARK;
        }
    }
}

/* Add a heading to a list. */
static void
append(char *list, size_t cap, struct view name)
{
    char shown[64];
    size_t length = strlen(list);
    text_show(name, shown, sizeof shown);
    snprintf(list + length, cap - length, "%s%s", length == 0 ? "" : ", ", shown);
}

enum status
table_tell_header(struct table *table)
{
    const struct columns *columns = &table->part->header;
    char line[900], unread[400] = "", doubled[400] = "", guessed[400] = "";
    for (size_t i = 0; i < columns->width; i++) {
        if (i == layout_column(table->part->layout, FIELD_INSTITUTION) &&
            issuer_hosts_clinics(table->run->o)) {
            continue;
        }
        if (columns->rank[i] == HEADING_INFERRED) {
            append(guessed, sizeof guessed, columns->headings[i]);
            const size_t length = strlen(guessed);
            snprintf(guessed + length, sizeof guessed - length, "=%s",
                     field_label(columns->of[i]));
        }

        /* Addendum columns are read, except for a laboratory's supplementary diagnosis
         * (read_addenda in row.c). */
        const bool is_addendum =
            table->profile == NULL && heading_is_addendum(columns->headings[i]) &&
            (columns->at[COLUMN_VALUE] == SIZE_MAX || text_has(columns->headings[i], "报告"));
        if (columns->headings[i].count == 0 || columns->of[i] != COLUMNS_UNKNOWN) {
            continue;
        }
        const bool is_read_otherwise = field_of_age(columns->headings[i]) != FIELD_OPEN ||
                                       layout_flag(table->part->layout, i) != FLAGS_NOTHING ||
                                       table->part->beside[i] > BESIDE_REMARK ||
                                       table->part->test_count != 0 || is_addendum;
        if (!is_read_otherwise && !text_has_any(columns->headings[i], vocabulary_purpose)) {
            append(unread, sizeof unread, columns->headings[i]);
        }
    }

    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        if (columns->other[k] != SIZE_MAX) {
            char used[64], rest[64];
            text_show(columns->headings[columns->at[k]], used, sizeof used);
            text_show(columns->headings[columns->other[k]], rest, sizeof rest);
            snprintf(line, sizeof line, _("%s is used, %s where it is empty"), used, rest);
            size_t length = strlen(doubled);
            snprintf(doubled + length, sizeof doubled - length, "%s%.200s",
                     length == 0 ? "" : ", ", line);
        }
    }

    enum status st = STATUS_OK;
    if (guessed[0] != '\0') {
        snprintf(line, sizeof line,
                 _("the meaning of these headings was inferred; confirm it with huren source "
                   "add: %s"),
                 guessed);
        TRY(table_warn(table, line, PROBLEM_NEEDS_SOURCE));
    }
    if (unread[0] != '\0') {
        snprintf(line, sizeof line, _("columns that are not read: %s"), unread);
        st = table_warn(table, line, PROBLEM_OTHER);
    }
    if (st == STATUS_OK && doubled[0] != '\0') {
        snprintf(line, sizeof line, _("several columns have the same meaning: %s"), doubled);
        st = table_warn(table, line, PROBLEM_OTHER);
    }
    if (st == STATUS_OK && table->part->remark[0] != '\0') {
        text_show(text_view(table->part->remark), unread, sizeof unread);
        snprintf(line, sizeof line, _("the headings have a comment: %s"), unread);
        st = table_warn(table, line, PROBLEM_OTHER);
    }

    table->part->told = true;
    return st;
}

/* Brackets may change a heading's meaning, as in 身份证号（母亲） (the mother's ID) or
 * 结果（上次） (last result).  In columns for patient, test, result, time and status, they must
 * be understood or confirmed by a profile. */
static void
read_brackets(struct table *table, struct table_part *part, size_t column, size_t field)
{
    const bool of_result = field == COLUMN_VALUE || field == COLUMN_ITEM_NAME;
    const bool of_patient = field == COLUMN_RESIDENT_CARD || field == COLUMN_IDENTIFIER ||
                            field == COLUMN_PATIENT_ID || field == COLUMN_NAME;
    const bool of_report = field == COLUMN_FINDINGS || field == COLUMN_IMPRESSION ||
                           field == COLUMN_EXAMINED_AT || field == COLUMN_STATUS;
    if (!of_result && !of_patient && !of_report) {
        return;
    }

    char line[400], shown[100];
    const struct view heading = part->header.headings[column], remark = columns_remark(heading);
    if (columns_is_plain(remark) || columns_is(&csv_wanted, field, remark)) {
        return;
    }

    const uint32_t specimens = of_result ? specimen_of_text(remark) : 0;
    if (specimens != 0) {
        /* With a saved profile, ignore "blood", because its earlier reports were published
         * without it. */
        part->specimens = table->profile != NULL && specimens == SPECIMEN_BLOOD ? 0 : specimens;
    } else if (field == COLUMN_VALUE && text_has_any(remark, "/|%")) {
        part->unit = remark;
    } else if (table->profile == NULL) {
        text_show(heading, shown, sizeof shown);
        snprintf(line, sizeof line,
                 _("the brackets of the heading '%s' are not understood: delete them if "
                   "they change nothing, or else rename the column"),
                 shown);
        part->why = report_text(table->texts, text_view(line));
        part->column = (uint32_t)column + 1;
    }
}

static void
read_heading(struct table *table, struct table_part *part, size_t column)
{
    const size_t field = layout_field(part->layout, column);
    if (part->header.headings[column].count > 0 || field < FIELD_UNREAD) {
        part->header.width = column + 1;
    }
    if (field != FIELD_TEST) {
        read_brackets(table, part, column, field);
    } else if (part->test_count == WIDE_TESTS_MAX) {
        part->why = _("the table has more than 256 columns of tests");
    } else {
        struct wide_test *test = &part->tests[part->test_count++];
        test->cell = column;
        wide_heading(spreadsheet_text(layout_label(part->layout, column)), test);
    }
}

static void
mark_annotating_fields(struct table_part *part)
{
    part->beside[COLUMN_NOTE] = part->beside[COLUMN_METHOD] = BESIDE_REMARK;
    part->beside[FIELD_SPECIMEN_STATE] = BESIDE_CONDITION;
    part->beside[FIELD_COLLECTION_SITE] = BESIDE_SITE;
    part->beside[FIELD_PERFORMER] = BESIDE_PERFORMER;
    part->beside[FIELD_REQUESTER] = BESIDE_REQUESTER;
    part->beside[FIELD_ORGANISM] = BESIDE_ORGANISM;
    part->beside[FIELD_MOMENT] = BESIDE_MOMENT;
}

/* Match the headings with the saved profile, or with the unsaved one that they imply. */
static enum status
apply_profile(struct table *table, struct table_part *part)
{
    const struct columns *header = &part->header;
    part->layout = table->profile != NULL ? layout_new(table->profile, table->run->o->map,
                                                       header->headings, part->cells)
                                          : layout_infer(header, part->is_test);
    if (part->layout == NULL) {
        return STATUS_NO_MEMORY;
    }
    if (table->run->o->had_all_columns) {
        layout_excuse_missing_columns(part->layout);
    }

    for (size_t i = 0; i < part->cells; i++) {
        read_heading(table, part, i);
    }
    if (table->profile != NULL) {
        part->told = true;
        mark_annotating_fields(part);
        return STATUS_OK;
    }

    look_beside(part);
    if (columns_twice(header) != SIZE_MAX) {
        part->why = _("the headings come twice: if two lists stand side by side, move the "
                      "right one below the left one");
        part->column = (uint32_t)columns_twice(header) + 1;
    }
    return STATUS_OK;
}

/* Start a new table with the header `found`.  With `again`, replace the current table's header,
 * which this row continues. */
static enum status
begin_part(struct table *table, uint32_t line, const struct table_part *found, bool again)
{
    if (!again && table->part != NULL &&
        view_equal(table->part->header_raw, found->header_raw)) {
        return STATUS_OK; /* A printout repeats the same header on each page. */
    }
    if (!again && table->part_count == TABLE_PARTS_MAX) {
        table->limit = _("the file has more than 4,096 tables");
        return STATUS_TOO_BIG;
    }

    struct table_part *part = again ? table->part : xmalloc(sizeof *part);
    if (again) {
        layout_free(part->layout);
    } else {
        table->first_line = table->part_count == 0 ? line : table->first_line;
        table->part = table->parts[table->part_count++] = part;
    }

    *part = *found;
    return apply_profile(table, part);
}

/* Are most of the non-empty texts, and at least three, headings of the saved profile? */
static bool
fits_profile(struct table *table, const struct view *cells, size_t count)
{
    size_t filled = 0, known = 0;
    for (size_t i = 0; i < count; i++) {
        char name[LAYOUT_HEADING_CHARS];
        if (cells[i].count > 0) {
            filled++;
            known += profile_column(table->profile, layout_heading(cells, i, name)) != NULL;
        }
    }
    snprintf(table->error, sizeof table->error,
             _("no line has the headings of the source %s; if its layout has changed, "
               "confirm the new one with huren source add"),
             table->profile->name);
    return known >= 3 && 2 * known > filled;
}

/* Return the saved source that could read a table with this header, or NULL.  A clinic gets
 * none, because that source may be its host's. */
static const struct profile *
fitting_source(const struct import_options *options, const struct view *cells, size_t count)
{
    json_auto_t *headings = json_array();
    for (size_t i = 0; i < count; i++) {
        char name[LAYOUT_HEADING_CHARS];
        const struct view heading = layout_heading(cells, i, name);
        json_array_append_new(headings,
                              json_stringn_nocheck((const char *)heading.bytes, heading.count));
    }
    return issuer_acting_clinic(options) == NULL
               ? advice_fitting_source(options, PROFILE_TABLE, headings)
               : NULL;
}

/* Refuse a usable header if its reports would stand beside those of a saved source.  A page's
 * drafts are exempt, because they are read again each time that they are shown. */
static bool
refuse_doubling(struct table *table, const struct table_part *part)
{
    const struct import_options *options = table->run->o;
    if (options->cell_read != NULL || issuer_acting_clinic(options) != NULL) {
        return false;
    }
    const struct profile *source = numbering_other_source(options, &part->header);
    if (source == NULL) {
        return false;
    }

    table->known = SIZE_MAX; /* Keep this error: no later line may replace it. */
    table->missing = NULL;
    table->cause = PROBLEM_NEEDS_SOURCE;
    snprintf(
        table->error, sizeof table->error,
        source->kind == PROFILE_DATABASE
            ? _("would be published twice, because a saved source takes its report numbers "
                "from another column; read its database with: huren source run %.200s")
            : _("would be published twice, because a saved source takes its report numbers "
                "from another column; read it with: huren source add %.200s FILE"),
        shell_word(source->name).text);
    return true;
}

/* Read a row as headings, combined with the row above if `joins` is set.  Return false if they
 * do not form a usable header. */
static bool
read_header(struct table *table, const struct csv_row *row, bool joins, struct table_part *part)
{
    char missing[COLUMNS_SAID_CHARS];
    struct view cells[CSV_COLUMNS_MAX] = {{0}};

    /* Copy the cells, because headings outlive the row. */
    for (size_t i = 0; i < row->count; i++) {
        cells[i] = text_view(report_text(table->texts, row->cells[i]));
    }

    memset(part, 0, sizeof *part);
    part->header_raw = row->raw;
    if (joins) {
        part->header = table->upper;
        part->header_raw =
            (struct view){table->upper_raw.bytes,
                          (size_t)(row->raw.bytes + row->raw.count - table->upper_raw.bytes)};
    }

    part->why = row->struck ? sheet_row_doubt(row) : NULL;
    part->remark = report_text(table->texts, row->remark);
    part->cells = row->count > part->header.width ? row->count : part->header.width;
    if (table->profile != NULL) {
        memcpy(part->header.headings, cells, row->count * sizeof *cells);
        return table_is_generated(table) || fits_profile(table, cells, row->count);
    }

    part->fitting_source = fitting_source(table->run->o, cells, row->count);
    const size_t known = columns_read(&csv_wanted, cells, row->count, &part->header);
    if (csv_is_wide(&part->header) && is_wide(table, row->line, part)) {
        return !refuse_doubling(table, part);
    }

    headings_complete(&part->header);
    if (!columns_lack(&csv_wanted, &part->header, missing)) {
        return !refuse_doubling(table, part);
    }

    if (table->part == NULL && part->fitting_source != NULL) {
        table->known = SIZE_MAX; /* Keep this error: no later line may replace it. */
        table->missing = report_text(table->texts, text_view(missing));
        table->cause = PROBLEM_NEEDS_SOURCE;
        snprintf(
            table->error, sizeof table->error,
            _("has the columns of a saved source; read it with: huren source add %.200s FILE"),
            shell_word(part->fitting_source->name).text);
    } else if (table->part == NULL &&
               ((table->missing == NULL && table->known == 0) || known > table->known)) {
        table->known = known;
        table->missing = report_text(table->texts, text_view(missing));
        table->cause = PROBLEM_NEEDS_SOURCE;
        snprintf(table->error, sizeof table->error,
                 _("line %u is not a recognized header; missing: %s (huren help import lists "
                   "the column names, and huren source add sets up any other layout)"),
                 (unsigned)row->line, missing);
    }
    return false;
}

/* If this row holds the units of the test columns above it, add it to the header and return
 * true. */
static bool
take_units(struct table *table, const struct csv_row *row)
{
    if (!wide_units(row, table->part->tests, table->part->test_count)) {
        return false;
    }
    table->part->header_raw.count =
        (size_t)(row->raw.bytes + row->raw.count - table->part->header_raw.bytes);
    return true;
}

enum status
table_try_header(struct table *table, const struct csv_row *row, bool *is_header)
{

    struct table_part *part = xmalloc(sizeof *part);
    struct columns_wanted open = csv_wanted;
    bool above = table->upper.width > 0, again = above && table->upper_is_header;

    /* If the row above is not a header yet, a heading may also be a test's name. */
    open.open = !again;
    *is_header = read_header(table, row, false, part);
    if (*is_header) {
        again = false;
    } else if (above && columns_go_on(&open, &table->upper, row->cells, row->count)) {
        *is_header = read_header(table, row, true, part);
    } else if (table->part != NULL && (again || table->part->rows == 0) &&
               take_units(table, row)) {
        *is_header = true;
        free(part);
        return STATUS_OK;
    }

    /* If the arena is exhausted, a heading may have been lost. */
    enum status st = report_arena_failed(table->texts) ? STATUS_NO_MEMORY : STATUS_OK;
    st = st == STATUS_OK && *is_header ? begin_part(table, row->line, part, again) : st;
    if (st == STATUS_OK) {
        table->upper = part->header;
        table->upper_raw = part->header_raw;
        table->upper_is_header = *is_header;
    }

    free(part);
    return st;
}

bool
table_may_be_header(const struct table *table, const struct csv_row *row)
{
    if (table->profile != NULL) {
        return !table_is_generated(table) &&
               (table->part->rows == 0 ||
                profile_column(table->profile, row->cells[0]) != NULL);
    }

    size_t digits = 0, filled = 0;
    for (size_t i = 0; i < row->count; i++) {
        filled += row->cells[i].count > 0;
    }

    for (size_t i = 0; i < row->raw.count && digits < 4; i++) {
        digits = row->raw.bytes[i] >= '0' && row->raw.bytes[i] <= '9' ? digits + 1 : 0;
    }

    size_t first = 0;
    while (first < row->count && row->cells[first].count == 0) {
        first++;
    }

    return digits < 4 && filled >= 3 &&
           (csv_is_column(row->cells[first]) ||
            (row->raw.count > 0 && table->part->header_raw.count >= row->raw.count &&
             memcmp(table->part->header_raw.bytes, row->raw.bytes, row->raw.count) == 0));
}
