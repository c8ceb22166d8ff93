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
#include "node/results/import/specimen.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum status
table_warn(struct table *t, const char *reason)
{
    struct problem p = {.kind = PROBLEM_WARNING, .file = t->run->file, .reason = reason};
    t->run->counts->warnings++;
    return t->run->handler->problem(t->run->handler->user, &p);
}

/* Is this the header of a table that has a column for each test?  If it may be, but some
 * columns are not known, say so. */
static bool
is_wide(struct table *t, uint32_t line, struct table_part *part)
{
    char unclear[400];
    struct import_run *r = t->run;
    const struct csv_row headings = {
        .line = line, .count = part->header.width, .cells = part->header.headings};
    r->sender =
        (struct codemap_sender){.names = {text_view(""), text_view(""),
                                          text_view(r->o->sender == NULL ? "" : r->o->sender)}};
    size_t count = wide_tests(r, &headings, part->is_test, unclear, sizeof unclear);
    if (count > 0 && unclear[0] != '\0') {
        t->missing = NULL;
        snprintf(t->error, sizeof t->error,
                 _("line %u has a column for each test, but these columns are not known: %s; "
                   "delete those that are not tests, or write the table with one row for each "
                   "result (columns item_name and value)"),
                 (unsigned)line, unclear);
        memset(part->is_test, 0, sizeof part->is_test);
        t->known = SIZE_MAX; /* Keep this error: no later line may replace it. */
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
    const struct columns *c = &part->header;
    for (size_t i = 0; i < c->width; i++) {
        bool read =
            part->is_test[i] || (c->of[i] != COLUMNS_UNKNOWN && c->of[i] != COLUMN_REVIEWED);
        part->beside[i] = c->headings[i].count == 0 || read ? BESIDE_NOTHING
                                                            : beside_of_heading(c->headings[i]);
    }
    for (size_t i = 0; i < sizeof remarks / sizeof *remarks; i++) {
        if (c->at[remarks[i]] != SIZE_MAX) {
            part->beside[c->at[remarks[i]]] = BESIDE_REMARK;
        }
    }
}

/* Add a heading to a list. */
static void
append(char *list, size_t cap, struct view name)
{
    char shown[64];
    size_t n = strlen(list);
    text_show(name, shown, sizeof shown);
    snprintf(list + n, cap - n, "%s%s", n == 0 ? "" : ", ", shown);
}

enum status
table_tell_header(struct table *t)
{
    const struct columns *c = &t->part->header;
    char line[900], unread[400] = "", doubled[400] = "", guessed[400] = "";
    for (size_t i = 0; i < c->width; i++) {
        if (i == layout_column(t->part->layout, FIELD_INSTITUTION) &&
            issuer_hosts_clinics(t->run->o)) {
            continue;
        }
        if (c->rank[i] == HEADING_INFERRED) {
            append(guessed, sizeof guessed, c->headings[i]);
            const size_t n = strlen(guessed);
            snprintf(guessed + n, sizeof guessed - n, "=%s", field_label(c->of[i]));
        }
        /* Addendum columns are read, except for a laboratory's supplementary diagnosis
         * (read_addenda in row.c). */
        const bool is_addendum =
            t->profile == NULL && heading_is_addendum(c->headings[i]) &&
            (c->at[COLUMN_VALUE] == SIZE_MAX || text_has(c->headings[i], "报告"));
        if (c->headings[i].count > 0 && c->of[i] == COLUMNS_UNKNOWN &&
            field_of_age(c->headings[i]) == FIELD_OPEN && t->part->beside[i] <= BESIDE_REMARK &&
            t->part->test_count == 0 && !is_addendum &&
            !text_has_any(c->headings[i], vocabulary_purpose)) {
            append(unread, sizeof unread, c->headings[i]);
        }
    }
    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        if (c->other[k] != SIZE_MAX) {
            char used[64], rest[64];
            text_show(c->headings[c->at[k]], used, sizeof used);
            text_show(c->headings[c->other[k]], rest, sizeof rest);
            snprintf(line, sizeof line, _("%s is used, %s where it is empty"), used, rest);
            size_t n = strlen(doubled);
            snprintf(doubled + n, sizeof doubled - n, "%s%.200s", n == 0 ? "" : ", ", line);
        }
    }
    enum status st = STATUS_OK;
    if (guessed[0] != '\0') {
        snprintf(line, sizeof line,
                 _("the meaning of these headings was inferred; confirm it with huren source "
                   "add: %s"),
                 guessed);
        TRY(table_warn(t, line));
    }
    if (unread[0] != '\0') {
        snprintf(line, sizeof line, _("columns that are not read: %s"), unread);
        st = table_warn(t, line);
    }
    if (st == STATUS_OK && doubled[0] != '\0') {
        snprintf(line, sizeof line, _("several columns have the same meaning: %s"), doubled);
        st = table_warn(t, line);
    }
    if (st == STATUS_OK && t->part->remark[0] != '\0') {
        text_show(text_view(t->part->remark), unread, sizeof unread);
        snprintf(line, sizeof line, _("the headings have a comment: %s"), unread);
        st = table_warn(t, line);
    }
    t->part->told = true;
    return st;
}

/* Brackets may change a heading's meaning, as in 身份证号（母亲） (the mother's ID) or
 * 结果（上次） (last result).  In columns for patient, test, result, time and status, they must
 * be understood or confirmed by a profile. */
static void
read_brackets(struct table *t, struct table_part *part, size_t column, size_t field)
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
        part->specimens = t->profile != NULL && specimens == SPECIMEN_BLOOD ? 0 : specimens;
    } else if (field == COLUMN_VALUE && text_has_any(remark, "/|%")) {
        part->unit = remark;
    } else if (t->profile == NULL) {
        text_show(heading, shown, sizeof shown);
        snprintf(line, sizeof line,
                 _("the brackets of the heading '%s' are not understood: delete them if "
                   "they change nothing, or else rename the column"),
                 shown);
        part->why = report_text(t->texts, text_view(line));
        part->column = (uint32_t)column + 1;
    }
}

static void
read_heading(struct table *t, struct table_part *part, size_t column)
{
    const size_t field = layout_field(part->layout, column);
    if (part->header.headings[column].count > 0 || field < FIELD_UNREAD) {
        part->header.width = column + 1;
    }
    if (field != FIELD_TEST) {
        read_brackets(t, part, column, field);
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
    part->beside[FIELD_ORGANISM] = BESIDE_ORGANISM;
    part->beside[FIELD_MOMENT] = BESIDE_MOMENT;
}

/* Match the headings with the saved profile, or with the unsaved one that they imply. */
static enum status
apply_profile(struct table *t, struct table_part *part)
{
    const struct columns *header = &part->header;
    part->layout = t->profile != NULL
                       ? layout_new(t->profile, t->run->o->map, header->headings, part->cells)
                       : layout_infer(header, part->is_test);
    if (part->layout == NULL) {
        return STATUS_NO_MEMORY;
    }
    for (size_t i = 0; i < part->cells; i++) {
        read_heading(t, part, i);
    }
    if (t->profile != NULL) {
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
begin_part(struct table *t, uint32_t line, const struct table_part *found, bool again)
{
    if (!again && t->part != NULL && view_equal(t->part->header_raw, found->header_raw)) {
        return STATUS_OK; /* A printout repeats the same header on each page. */
    }
    if (!again && t->part_count == TABLE_PARTS_MAX) {
        t->limit = _("the file has more than 4,096 tables");
        return STATUS_TOO_BIG;
    }
    struct table_part *part = again ? t->part : xmalloc(sizeof *part);
    if (again) {
        layout_free(part->layout);
    } else {
        t->first_line = t->part_count == 0 ? line : t->first_line;
        t->part = t->parts[t->part_count++] = part;
    }
    *part = *found;
    return apply_profile(t, part);
}

/* Are most of the non-empty texts, and at least three, headings of the saved profile? */
static bool
fits_profile(struct table *t, const struct view *cells, size_t count)
{
    size_t filled = 0, known = 0;
    for (size_t i = 0; i < count; i++) {
        char name[LAYOUT_HEADING_CHARS];
        if (cells[i].count > 0) {
            filled++;
            known += profile_column(t->profile, layout_heading(cells, i, name)) != NULL;
        }
    }
    snprintf(t->error, sizeof t->error,
             _("no line has the headings of the source %s; if its layout has changed, "
               "confirm the new one with huren source add"),
             t->profile->name);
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

/* Read a row as headings, combined with the row above if `joins` is set.  Return false if they
 * do not form a usable header. */
static bool
read_header(struct table *t, const struct csv_row *row, bool joins, struct table_part *part)
{
    char missing[COLUMNS_SAID_CHARS];
    struct view cells[CSV_COLUMNS_MAX] = {{0}};
    /* Copy the cells, because headings outlive the row. */
    for (size_t i = 0; i < row->count; i++) {
        cells[i] = text_view(report_text(t->texts, row->cells[i]));
    }
    memset(part, 0, sizeof *part);
    part->header_raw = row->raw;
    if (joins) {
        part->header = t->upper;
        part->header_raw = (struct view){
            t->upper_raw.bytes, (size_t)(row->raw.bytes + row->raw.count - t->upper_raw.bytes)};
    }
    part->why = row->struck ? sheet_row_doubt(row) : NULL;
    part->remark = report_text(t->texts, row->remark);
    part->cells = row->count > part->header.width ? row->count : part->header.width;
    if (t->profile != NULL) {
        memcpy(part->header.headings, cells, row->count * sizeof *cells);
        return table_is_generated(t) || fits_profile(t, cells, row->count);
    }
    part->fitting_source = fitting_source(t->run->o, cells, row->count);
    const size_t known = columns_read(&csv_wanted, cells, row->count, &part->header);
    if (csv_is_wide(&part->header) && is_wide(t, row->line, part)) {
        return true;
    }
    headings_complete(&part->header);
    if (!columns_lack(&csv_wanted, &part->header, missing)) {
        return true;
    }
    if (t->part == NULL && part->fitting_source != NULL) {
        t->known = SIZE_MAX; /* Keep this error: no later line may replace it. */
        t->missing = report_text(t->texts, text_view(missing));
        snprintf(
            t->error, sizeof t->error,
            _("has the columns of a saved source; read it with: huren source add %.200s FILE"),
            shell_word(part->fitting_source->name).text);
    } else if (t->part == NULL && (t->known == 0 || known > t->known)) {
        t->known = known;
        t->missing = report_text(t->texts, text_view(missing));
        snprintf(t->error, sizeof t->error,
                 _("line %u is not a recognized header; missing: %s (huren help import lists "
                   "the column names, and huren source add sets up any other layout)"),
                 (unsigned)row->line, missing);
    }
    return false;
}

/* If this row holds the units of the test columns above it, add it to the header and return
 * true. */
static bool
take_units(struct table *t, const struct csv_row *row)
{
    if (!wide_units(row, t->part->tests, t->part->test_count)) {
        return false;
    }
    t->part->header_raw.count =
        (size_t)(row->raw.bytes + row->raw.count - t->part->header_raw.bytes);
    return true;
}

enum status
table_try_header(struct table *t, const struct csv_row *row, bool *is_header)
{

    struct table_part *part = xmalloc(sizeof *part);
    struct columns_wanted open = csv_wanted;
    bool above = t->upper.width > 0, again = above && t->upper_is_header;
    /* If the row above is not a header yet, a heading may also be a test's name. */
    open.open = !again;
    *is_header = read_header(t, row, false, part);
    if (*is_header) {
        again = false;
    } else if (above && columns_go_on(&open, &t->upper, row->cells, row->count)) {
        *is_header = read_header(t, row, true, part);
    } else if (t->part != NULL && (again || t->part->rows == 0) && take_units(t, row)) {
        *is_header = true;
        free(part);
        return STATUS_OK;
    }
    /* If the arena is exhausted, a heading may have been lost. */
    enum status st = report_arena_failed(t->texts) ? STATUS_NO_MEMORY : STATUS_OK;
    st = st == STATUS_OK && *is_header ? begin_part(t, row->line, part, again) : st;
    if (st == STATUS_OK) {
        t->upper = part->header;
        t->upper_raw = part->header_raw;
        t->upper_is_header = *is_header;
    }
    free(part);
    return st;
}

bool
table_may_be_header(const struct table *t, const struct csv_row *row)
{
    if (t->profile != NULL) {
        return !table_is_generated(t) &&
               (t->part->rows == 0 || profile_column(t->profile, row->cells[0]) != NULL);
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
            (row->raw.count > 0 && t->part->header_raw.count >= row->raw.count &&
             memcmp(t->part->header_raw.bytes, row->raw.bytes, row->raw.count) == 0));
}
