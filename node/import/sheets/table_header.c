#include "node/import/sheets/table_header.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/import/issuer.h"
#include "node/import/sheets/headings.h"
#include "node/import/specimen.h"
#include "node/table/columns.h"
#include "node/table/sheet.h"
#include "proto/text.h"
#include "proto/words.h"

enum status
table_warn(struct table *t, uint32_t line, const char *reason)
{
    struct problem p = {
        .kind = PROBLEM_WARNING, .file = t->run->file, .record = line, .reason = reason};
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
    size_t count = wide_tests(r, &headings, part->tests, unclear, sizeof unclear);
    if (count > 0 && unclear[0] != '\0') {
        snprintf(t->error, sizeof t->error,
                 _("line %u has a column for each test, but these columns are not known: %s; "
                   "delete those that are no tests, or write the table with one row for each "
                   "result (columns item_name and value)"),
                 (unsigned)line, unclear);
        t->known = SIZE_MAX; /* no other line explains the file better */
    }
    part->test_count = unclear[0] == '\0' ? count : 0;
    return part->test_count > 0;
}

/* What the columns can say against a result, though they are not read. */
static void
look_beside(struct table_part *part)
{
    static const enum csv_column remarks[] = {COLUMN_NOTE,      COLUMN_KIND,  COLUMN_METHOD,
                                              COLUMN_BODY_SITE, COLUMN_FLAGS, COLUMN_SERVICE,
                                              COLUMN_DEVICE};
    const struct columns *c = &part->header;
    for (size_t i = 0; i < c->width; i++) {
        bool read = c->of[i] != COLUMNS_UNKNOWN && c->of[i] != COLUMN_REVIEWED;
        part->beside[i] = c->headings[i].count == 0 || read ? BESIDE_NOTHING
                                                            : beside_of_heading(c->headings[i]);
    }
    for (size_t i = 0; i < sizeof remarks / sizeof *remarks; i++) {
        if (c->at[remarks[i]] != SIZE_MAX) {
            part->beside[c->at[remarks[i]]] = BESIDE_REMARK;
        }
    }
    for (size_t i = 0; i < part->test_count; i++) {
        part->beside[part->tests[i].cell] = BESIDE_NOTHING;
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
    bool wants_issuer = issuer_hosts_clinics(t->run->o);
    for (size_t i = 0; i < c->width; i++) {
        if (wants_issuer && issuer_is_heading(c->headings[i])) {
            wants_issuer = false; /* Only the first such column is read. */
            continue;
        }
        if (c->rank[i] == HEADING_INFERRED) {
            append(guessed, sizeof guessed, c->headings[i]);
            const size_t n = strlen(guessed);
            snprintf(guessed + n, sizeof guessed - n, "=%s", field_label(c->of[i]));
        }
        if (c->headings[i].count > 0 && c->of[i] == COLUMNS_UNKNOWN &&
            t->part->beside[i] <= BESIDE_REMARK && t->part->test_count == 0) {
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
        TRY(table_warn(t, 0, line));
    }
    if (unread[0] != '\0') {
        snprintf(line, sizeof line, _("columns that are not read: %s"), unread);
        st = table_warn(t, 0, line);
    }
    if (st == STATUS_OK && doubled[0] != '\0') {
        snprintf(line, sizeof line, _("several columns have the same meaning: %s"), doubled);
        st = table_warn(t, 0, line);
    }
    if (st == STATUS_OK && t->part->remark[0] != '\0') {
        text_show(text_view(t->part->remark), unread, sizeof unread);
        snprintf(line, sizeof line, _("the headings have a comment: %s"), unread);
        st = table_warn(t, 0, line);
    }
    t->part->told = true;
    return st;
}

/* Brackets may turn the meaning of a heading: 身份证号（母亲）, 结果（上次）.  In the columns
 * that say whose result it is, of when and what, they must be understood. */
static void
read_brackets(struct table *t, struct table_part *part)
{
    static const enum csv_column vital[] = {
        COLUMN_RESIDENT_CARD, COLUMN_IDENTIFIER, COLUMN_PATIENT_ID, COLUMN_NAME,
        COLUMN_ITEM_NAME,     COLUMN_VALUE,      COLUMN_FINDINGS,   COLUMN_IMPRESSION,
        COLUMN_EXAMINED_AT,   COLUMN_STATUS};
    const struct columns *c = &part->header;
    char line[400], shown[100];
    for (size_t k = 0; k < 2 * sizeof vital / sizeof *vital; k++) {
        const size_t i = (k % 2 == 0 ? c->at : c->other)[vital[k / 2]];
        const struct view remark =
            i == SIZE_MAX ? text_view("") : columns_remark(c->headings[i]);
        if (columns_is_plain(remark) || columns_is(&csv_wanted, vital[k / 2], remark)) {
            continue;
        }
        const bool of_result = vital[k / 2] == COLUMN_VALUE || vital[k / 2] == COLUMN_ITEM_NAME;
        if (of_result && specimen_of_text(remark) != 0) {
            part->specimens = specimen_of_text(remark);
        } else if (vital[k / 2] == COLUMN_VALUE && text_has_any(remark, "/|%")) {
            part->unit = remark;
        } else {
            text_show(c->headings[i], shown, sizeof shown);
            snprintf(line, sizeof line,
                     _("the brackets of the heading '%s' are not understood: delete them if "
                       "they change nothing, or else rename the column"),
                     shown);
            part->why = report_text(t->texts, text_view(line));
            part->column = (uint32_t)i + 1;
        }
    }
    if (columns_twice(c) != SIZE_MAX) {
        part->why = _("the headings come twice: if two lists stand side by side, move the "
                      "right one below the left one");
        part->column = (uint32_t)columns_twice(c) + 1;
    }
}

/* Take a header: for a new table, or instead of the row above, with which it is one. */
static enum status
begin_part(struct table *t, uint32_t line, const struct table_part *found, bool again)
{
    if (!again && t->part != NULL && view_equal(t->part->header_raw, found->header_raw)) {
        return STATUS_OK; /* each page of a print repeats it */
    }
    if (!again && t->part_count == TABLE_PARTS_MAX) {
        t->limit = _("the file has more than 4,096 tables");
        return STATUS_TOO_BIG;
    }
    struct table_part *part = again ? t->part : malloc(sizeof *part);
    if (part == NULL) {
        return STATUS_NO_MEMORY;
    }
    if (again) {
        layout_free(part->layout);
    }
    *part = *found;
    if (part->layout == NULL) {
        look_beside(part);
        read_brackets(t, part);
        part->layout = layout_infer(&part->header);
    }
    if (!again) {
        t->first_line = t->part_count == 0 ? line : t->first_line;
        t->part = t->parts[t->part_count++] = part;
    }
    return part->layout == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

/* Read a row as headings, after the row above if `joins`.  False: something is missing. */
static bool
read_header(struct table *t, const struct csv_row *row, bool joins, struct table_part *part)
{
    char missing[COLUMNS_SAID_CHARS];
    struct view cells[CSV_COLUMNS_MAX];
    size_t known = 0;
    for (size_t i = 0; i < row->count; i++) { /* they must outlive the row */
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
    known = columns_read(&csv_wanted, cells, row->count, &part->header);
    part->cells = row->count > part->header.width ? row->count : part->header.width;
    if (csv_is_wide(&part->header) && is_wide(t, row->line, part)) {
        return true;
    }
    headings_complete(&part->header);
    if (!columns_lack(&csv_wanted, &part->header, missing)) {
        return true;
    }
    if (t->part == NULL && (t->known == 0 || known > t->known)) {
        t->known = known;
        snprintf(t->error, sizeof t->error,
                 _("line %u is no header of results that is known here; missing: %s (huren "
                   "import --help lists all names, and huren source add reads any layout)"),
                 (unsigned)row->line, missing);
    }
    return false;
}

static enum status
try_profile_header(struct table *t, const struct csv_row *row, bool *is_header)
{
    struct table_part *part = calloc(1, sizeof *part);
    if (part == NULL) {
        return STATUS_NO_MEMORY;
    }
    enum status st = table_profile_header(t, row, part);
    *is_header = st == STATUS_OK;
    if (*is_header) {
        st = begin_part(t, row->line, part, false);
    }
    if (t->part == NULL || t->part->layout != part->layout) {
        layout_free(part->layout);
    }
    free(part);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Has this row the units of the tests whose headings stand right above it? */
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
    if (t->profile != NULL) {
        *is_header = t->part != NULL && t->part->rows == 0 && take_units(t, row);
        return *is_header ? STATUS_OK : try_profile_header(t, row, is_header);
    }
    struct table_part *part = malloc(sizeof *part);
    struct columns_wanted open = csv_wanted;
    enum status st = part == NULL ? STATUS_NO_MEMORY : STATUS_OK;
    bool above = t->upper.width > 0, again = above && t->upper_is_header;
    open.open = !again; /* below what is no header yet, a heading may also be a test */
    *is_header = st == STATUS_OK && read_header(t, row, false, part);
    if (*is_header) {
        again = false;
    } else if (st == STATUS_OK && above &&
               columns_go_on(&open, &t->upper, row->cells, row->count)) {
        *is_header = read_header(t, row, true, part);
    } else if (st == STATUS_OK && again && take_units(t, row)) {
        *is_header = true;
        free(part);
        return st;
    }
    st = report_arena_failed(t->texts) ? STATUS_NO_MEMORY : st; /* a heading may be lost */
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
