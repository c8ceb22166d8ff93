#include "node/results/source/document/flatten.h"

#include <strings.h>

#include "proto/memory.h"
#include "proto/report.h"

#include "node/results/clinical/reading.h"
#include "node/results/import/sheets/heading_words.h"

/* What a column means for the shape of the table. */
enum role {
    ROLE_TEST = 1,  /* The column names the test. */
    ROLE_VALUE = 2, /* The column holds the result. */
    /* The column describes one result, and the results nested in that one do not inherit it. */
    ROLE_DETAIL = 4,
    ROLE_KEY = 8,     /* The column can serve as a key to join two lists. */
    ROLE_SINGLE = 16, /* Two different texts in one row would make the result ambiguous. */
    ROLE_ORGANISM = 32,
    ROLE_FLAG = 64,
    /* A cell holds a susceptibility (S, I or R).  Only lists have this role. */
    ROLE_RATING = 128,
    ROLE_RESULT = ROLE_TEST | ROLE_VALUE
};

static const struct {
    const char *fields;
    unsigned role;
} field_roles[] = {
    {"item|item_name|local_code|loinc|test", ROLE_TEST},
    {"value|findings|impression|test", ROLE_VALUE},
    {"unit|reference|flags", ROLE_DETAIL},
    {"flags", ROLE_FLAG},
    {"organism", ROLE_ORGANISM | ROLE_SINGLE},
    {"report_id|specimen_id|placer_id|accession|patient_id|resident_card", ROLE_KEY},
    {"report_id|patient_id|resident_card|identifier|name|examined_at|specimen|item|item_name|"
     "local_code|loinc|unit",
     ROLE_SINGLE}};

struct column {
    const char *heading, *name; /* the column's full path, and its last component */
    unsigned roles;
    bool read; /* The profile assigns a field to the column. */
};

/* A cell in a row's linked list.  A row omits empty cells, and may have several for one
 * column. */
struct cell {
    size_t column;
    const char *text;
    struct cell *next;
};

struct row {
    struct cell *first, *last;
    struct row *next;
};

/* The rows made from sibling elements of the same name. */
struct list {
    struct row *first, *last;
    size_t count, cells;
    unsigned roles; /* the union of the enum role bits of the list's cells */
};

struct flattening {
    const struct profile *profile;
    struct report_arena *arena;
    json_t *numbers; /* maps a heading to its index in `columns` */
    struct column columns[CSV_COLUMNS_MAX];
    size_t column_count;
    char *error;
};

/* ---- columns and rows ---- */

static const char *
field_of(const struct profile *profile, const char *heading)
{
    const struct profile_column *known =
        profile == NULL ? NULL : profile_column(profile, text_view(heading));
    return field_name(known == NULL || known->field == FIELD_OPEN ? FIELD_UNREAD
                                                                  : known->field);
}

static unsigned
roles_of(const struct flattening *flattening, const struct column *column)
{
    struct view name = text_view(column->name);
    struct view field = text_view(field_of(flattening->profile, column->heading));
    unsigned roles = 0;
    for (size_t i = 0; i < sizeof field_roles / sizeof *field_roles; i++) {
        if (text_is_any(field, field_roles[i].fields)) {
            roles |= field_roles[i].role;
        }
    }

    if (flattening->profile == NULL && text_ends_any(name, "id|no|号") > 0) {
        roles |= ROLE_KEY;
    }

    /* Generic names are not join keys: they mean something different in each element. */
    if (text_is_any(name, "id|no|code|number|value|extension|序号|编号")) {
        roles &= ~(unsigned)ROLE_KEY;
    }
    return roles;
}

static enum status
find_column(struct flattening *flattening, const char *heading, size_t *number)
{
    if (json_object_get(flattening->numbers, heading) == NULL) {
        if (flattening->column_count == CSV_COLUMNS_MAX) {
            return STATUS_TOO_BIG;
        }
        if (json_set_number(flattening->numbers, heading, flattening->column_count) != 0) {
            return STATUS_NO_MEMORY;
        }
        struct column *column = &flattening->columns[flattening->column_count++];
        column->heading =
            json_object_iter_key(json_object_iter_at(flattening->numbers, heading));
        const char *slash = strrchr(column->heading, '/');
        column->name = slash == NULL ? column->heading : slash + 1;
        column->roles = roles_of(flattening, column);
        column->read = strcmp(field_of(flattening->profile, heading), "-") != 0;
    }

    *number = (size_t)json_number(flattening->numbers, heading);
    return STATUS_OK;
}

static enum status
add_row(struct flattening *flattening, struct list *list)
{
    struct row *row = report_alloc(flattening->arena, sizeof *row);
    if (row == NULL) {
        return STATUS_TOO_BIG;
    }
    *(list->last == NULL ? &list->first : &list->last->next) = row;
    list->last = row;
    list->count++;
    return STATUS_OK;
}

static enum status
add_cell(struct flattening *flattening, struct list *list, struct row *row, size_t column,
         const char *text)
{
    struct cell *cell = report_alloc(flattening->arena, sizeof *cell);
    if (cell == NULL) {
        return STATUS_TOO_BIG;
    }

    *cell = (struct cell){.column = column, .text = text};
    *(row->last == NULL ? &row->first : &row->last->next) = cell;
    row->last = cell;
    list->cells++;
    list->roles |= flattening->columns[column].roles;
    if ((flattening->columns[column].roles & (ROLE_VALUE | ROLE_FLAG)) != 0) {
        const char *meaning =
            profile_meaning(flattening->profile, COLUMN_FLAGS, text_view(text));
        if (reading_is_susceptibility(text_view(meaning != NULL ? meaning : text))) {
            list->roles |= ROLE_RATING | ROLE_VALUE;
        }
    }
    return STATUS_OK;
}

/* Copy the cells of `from` to the row `to` of `list`, except those with a role in `without`. */
static enum status
copy_cells(struct flattening *flattening, struct list *list, struct row *to,
           const struct row *from, unsigned without)
{
    assert(to != from);
    for (const struct cell *cell = from->first; cell != NULL; cell = cell->next) {
        if ((flattening->columns[cell->column].roles & without) == 0) {
            TRY(add_cell(flattening, list, to, cell->column, cell->text));
        }
    }
    return STATUS_OK;
}

/* Move all rows of `from` to the end of `to`. */
static void
move_rows(struct list *to, struct list *from)
{
    if (from->count == 0) {
        return;
    }
    *(to->last == NULL ? &to->first : &to->last->next) = from->first;
    to->last = from->last;
    to->count += from->count;
    to->cells += from->cells;
    to->roles |= from->roles;
    *from = (struct list){0};
}

/* ---- joining two lists by their numbers ---- */

enum { KEYS_MAX = 6, KEY_CHARS = 600 };

struct keys {
    const char *names[KEYS_MAX];
    size_t count;
};

static const char *
text_named(const struct flattening *flattening, const struct row *row, const char *name)
{
    for (const struct cell *cell = row->first; cell != NULL; cell = cell->next) {
        if (strcasecmp(flattening->columns[cell->column].name, name) == 0) {
            return cell->text;
        }
    }
    return "";
}

/* Add to `keys` the name of each key column of `row` for which `other` has a cell of the same
 * name. */
static void
add_shared_keys(const struct flattening *flattening, const struct row *row,
                const struct row *other, struct keys *keys)
{
    bool tried[CSV_COLUMNS_MAX] = {false};
    for (const struct cell *cell = row->first; cell != NULL && keys->count < KEYS_MAX;
         cell = cell->next) {
        const struct column *column = &flattening->columns[cell->column];
        bool is_new_key = (column->roles & ROLE_KEY) != 0 && !tried[cell->column];
        if (is_new_key && text_named(flattening, other, column->name)[0] != '\0') {
            keys->names[keys->count++] = column->name;
        }
        tried[cell->column] = true;
    }
}

static enum status
write_key(const struct flattening *flattening, const struct row *row, const struct keys *keys,
          char key[KEY_CHARS])
{
    size_t used = 0;
    for (size_t i = 0; i < keys->count && used < KEY_CHARS; i++) {
        used += (size_t)snprintf(key + used, KEY_CHARS - used, "%s\n",
                                 text_named(flattening, row, keys->names[i]));
    }
    return used < KEY_CHARS ? STATUS_OK : STATUS_TOO_BIG;
}

/* Copy into each result the cells of the rows of `side` with the same keys, and empty `side`.
 * Unmatched rows are appended to `results`, because they may withdraw a report. */
static enum status
join(struct flattening *flattening, struct list *results, struct list *side,
     const struct keys *keys)
{
    struct partner {
        struct row row;
        bool matched;
    } *partners = report_alloc(flattening->arena, side->count * sizeof *partners);
    json_auto_t *places = json_object();
    char key[KEY_CHARS];
    if (partners == NULL) {
        return STATUS_TOO_BIG;
    }

    for (const struct row *row = side->first; row != NULL; row = row->next) {
        TRY(write_key(flattening, row, keys, key));
        if (json_object_get(places, key) == NULL &&
            json_set_number(places, key, json_object_size(places)) != 0) {
            return STATUS_NO_MEMORY;
        }
        TRY(copy_cells(flattening, side, &partners[json_number(places, key)].row, row, 0));
    }

    for (struct row *row = results->first; row != NULL; row = row->next) {
        TRY(write_key(flattening, row, keys, key));
        if (json_object_get(places, key) != NULL) {
            struct partner *partner = &partners[json_number(places, key)];
            partner->matched = true;
            TRY(copy_cells(flattening, results, row, &partner->row, 0));
        }
    }

    for (size_t i = 0; i < json_object_size(places); i++) {
        if (!partners[i].matched) {
            TRY(add_row(flattening, results));
            TRY(copy_cells(flattening, results, results->last, &partners[i].row, 0));
        }
    }

    *side = (struct list){0};
    return STATUS_OK;
}

/* Join each list of records that shares a key with the results.  One join can bring the key for
 * another: results name their report, and the report names its patient. */
static enum status
join_lists(struct flattening *flattening, struct list *results, struct list *lists,
           size_t count)
{
    for (bool joined = results->count > 0; joined;) {
        joined = false;
        for (size_t i = 0; i < count; i++) {
            struct keys keys = {.count = 0};
            bool is_record = lists[i].cells > lists[i].count;
            if (is_record) {
                add_shared_keys(flattening, lists[i].first, results->first, &keys);
                add_shared_keys(flattening, results->first, lists[i].first, &keys);
            }
            if (keys.count > 0) {
                TRY(join(flattening, results, &lists[i], &keys));
                joined = true;
            }
        }
    }
    return STATUS_OK;
}

/* ---- organisms and drugs in separate lists ---- */

static bool
holds_results(const struct list *list)
{
    return (list->roles & ROLE_RESULT) == ROLE_RESULT;
}

/* Match each row of `list` to the one row of `organisms` with the same keys.  With `copies`,
 * add the organism's cells to the row.  Return STATUS_NOT_FOUND if a row has no match or
 * several. */
static enum status
match_organisms(struct flattening *flattening, struct list *list, const struct list *organisms,
                const struct keys *keys, bool copies)
{
    const struct row **rows =
        report_alloc(flattening->arena, (organisms->count + 1) * sizeof *rows);
    json_auto_t *places = json_object();
    char key[KEY_CHARS];
    size_t count = 0;
    TRY(rows == NULL ? STATUS_TOO_BIG : STATUS_OK);
    for (const struct row *row = organisms->first; row != NULL; row = row->next) {
        TRY(write_key(flattening, row, keys, key));
        rows[++count] = row;
        json_set_number(places, key, json_object_get(places, key) == NULL ? count : 0);
    }

    for (struct row *row = list->first; row != NULL; row = row->next) {
        TRY(write_key(flattening, row, keys, key));
        const struct row *organism = rows[json_number(places, key)];
        TRY(organism == NULL ? STATUS_NOT_FOUND : STATUS_OK);
        for (const struct cell *cell = organism->first; copies && cell != NULL;
             cell = cell->next) {
            if ((flattening->columns[cell->column].roles & ROLE_ORGANISM) != 0) {
                TRY(add_cell(flattening, list, row, cell->column, cell->text));
            }
        }
    }
    return STATUS_OK;
}

/* Return whether the column `name` may link each drug to its organism.  It must always be
 * filled, and its name must suggest an organism, a number or a code.  Unless the name suggests
 * an organism, what may be mere row numbers is rejected, since those match by chance. */
static bool
may_name_organisms(const struct flattening *flattening, const struct list *drugs,
                   const char *name)
{
    const uint64_t ideas = heading_ideas(text_view(name));
    bool repeats = false;
    for (const struct row *row = drugs->first; row != NULL; row = row->next) {
        const char *text = text_named(flattening, row, name);
        if (text[0] == '\0') {
            return false;
        }
        repeats |=
            row->next != NULL && strcmp(text, text_named(flattening, row->next, name)) == 0;
    }

    const bool is_number =
        text_is_decimal(text_view(text_named(flattening, drugs->first, name)));
    const bool may_count_rows =
        !repeats || ideas == IDEA(NUMBER) || (ideas & IDEA(CLERICAL)) != 0;
    return (ideas & IDEA(ORGANISM)) != 0 ||
           ((ideas & (IDEA(NUMBER) | IDEA(CODE))) != 0 &&
            (ideas & (IDEA(RESULT) | IDEA(METHOD))) == 0 && !(is_number && may_count_rows));
}

/* Keep several organisms of one report as separate rows, and copy to each drug its organism if
 * a shared column links them.  Unlinked drugs are left to the importer
 * (import/qualifiers.c). */
static enum status
join_organisms(struct flattening *flattening, struct list *lists, size_t count)
{
    struct list *organisms = NULL, *drugs = NULL;
    for (struct list *list = lists; list < lists + count; list++) {
        const unsigned roles = list->roles & (ROLE_ORGANISM | ROLE_RATING);
        organisms = roles == ROLE_ORGANISM ? list : organisms;
        drugs = roles == ROLE_RATING ? list : drugs;
    }
    if (organisms == NULL || organisms->count < 2) {
        return STATUS_OK;
    }

    struct keys keys = {.count = 0};
    add_shared_keys(flattening, organisms->first, (drugs != NULL ? drugs : organisms)->first,
                    &keys);
    const enum status alone = match_organisms(flattening, organisms, organisms, &keys, false);
    organisms->roles |= alone == STATUS_OK ? 0 : ROLE_RESULT;
    if (drugs == NULL || !holds_results(organisms) || keys.count++ == KEYS_MAX) {
        return none_is_fine(alone);
    }

    for (const struct cell *cell = drugs->first->first; cell != NULL; cell = cell->next) {
        const struct column *column = &flattening->columns[cell->column];
        keys.names[keys.count - 1] = column->name;
        if ((column->roles & (ROLE_VALUE | ROLE_DETAIL)) == 0 &&
            may_name_organisms(flattening, drugs, column->name) &&
            match_organisms(flattening, drugs, organisms, &keys, false) == STATUS_OK) {
            return match_organisms(flattening, drugs, organisms, &keys, true);
        }
    }
    return STATUS_OK;
}

/* ---- from elements to rows ---- */

/* Remove from `lists`, and return, the rows that stay separate rows of the table: those of the
 * lists of results, or else those of the largest suitable list of records. */
static struct list
take_results(struct list *lists, size_t count)
{
    struct list results = {0}, *largest = NULL;
    unsigned roles = 0;
    for (size_t i = 0; i < count; i++) {
        roles |= lists[i].roles;
    }

    for (size_t i = 0; i < count; i++) {
        struct list *list = &lists[i];
        bool value_is_elsewhere = (roles & ~list->roles & ROLE_VALUE) != 0;
        bool repeats_records = list->count > 1 && list->cells > list->count;
        if (holds_results(list) && list->cells > 1) {
            move_rows(&results, list);
        } else if (repeats_records && !value_is_elsewhere &&
                   (largest == NULL || list->cells > largest->cells)) {
            largest = list;
        }
    }

    if (results.count == 0 && largest != NULL) {
        move_rows(&results, largest);
    }
    return results;
}

/* Add the rows of one element to `out`, given the lists of its children. */
static enum status
combine(struct flattening *flattening, struct list *lists, size_t count, struct list *out)
{
    TRY(join_organisms(flattening, lists, count));
    struct list results = take_results(lists, count), shared = {0};
    TRY(join_lists(flattening, &results, lists, count));
    TRY(add_row(flattening, &shared));
    for (size_t i = 0; i < count; i++) {
        for (const struct row *row = lists[i].first; row != NULL; row = row->next) {
            TRY(copy_cells(flattening, &shared, shared.first, row, 0));
        }
    }

    /* An element, such as a culture, may be a result itself and also contain results. */
    bool is_result = holds_results(&shared) && holds_results(&results);
    for (struct row *row = results.first; row != NULL; row = row->next) {
        TRY(copy_cells(flattening, &results, row, shared.first,
                       is_result ? ROLE_RESULT | ROLE_DETAIL : 0));
    }

    if (is_result || (results.count == 0 && shared.cells > 0)) {
        move_rows(out, &shared);
    }

    move_rows(out, &results);
    return STATUS_OK;
}

static enum status add_rows(struct flattening *flattening, json_t *value, const char *path,
                            struct list *out);

static enum status
add_rows_of_object(struct flattening *flattening, json_t *object, const char *path,
                   struct list *out)
{
    const char *name;
    json_t *member;
    if (json_object_size(object) == 1 && (member = json_object_get(object, "")) != NULL) {
        return add_rows(flattening, member, path, out);
    }

    struct list *lists = xcalloc(json_object_size(object) + 1, sizeof *lists);
    enum status st = STATUS_OK;
    size_t count = 0;
    json_object_foreach(object, name, member)
    {
        char heading[FLATTEN_HEADING_CHARS];
        const char *slash = path[0] != '\0' && name[0] != '\0' ? "/" : "";
        size_t length = (size_t)snprintf(heading, sizeof heading, "%s%s%s", path, slash, name);
        THEN(st, length < sizeof heading ? STATUS_OK : STATUS_TOO_BIG);
        THEN(st, add_rows(flattening, member, heading, &lists[count++]));
    }

    THEN(st, combine(flattening, lists, count, out));
    free(lists);
    return st;
}

static enum status
add_rows(struct flattening *flattening, json_t *value, const char *path, struct list *out)
{
    if (json_is_object(value)) {
        return add_rows_of_object(flattening, value, path, out);
    }
    if (json_is_array(value)) {
        JSON_EACH (element, value) {
            TRY(add_rows(flattening, element, path, out));
        }
        return STATUS_OK;
    }

    assert(json_is_string(value));
    size_t column;
    TRY(find_column(flattening, path, &column));
    if (json_string_length(value) == 0) {
        return STATUS_OK;
    }

    TRY(add_row(flattening, out));

    /* Documents often embed the report as a PDF file, which must not be repeated in every row.
     */
    enum { UNREAD_BYTES_MAX = 16 * 1024 };
    bool is_attachment =
        !flattening->columns[column].read && json_string_length(value) > UNREAD_BYTES_MAX;
    return add_cell(flattening, out, out->last, column,
                    is_attachment ? "…" : json_string_value(value));
}

/* ---- the table ---- */

static enum status
append_row(struct flattening *flattening, struct rows *table, const struct row *row)
{
    const char *texts[CSV_COLUMNS_MAX] = {NULL};
    for (const struct cell *cell = row->first; cell != NULL; cell = cell->next) {
        const struct column *column = &flattening->columns[cell->column];
        const char *before = texts[cell->column];
        if (before == NULL || strcmp(before, cell->text) == 0) {
            texts[cell->column] = cell->text;
            continue;
        }
        if ((column->roles & ROLE_SINGLE) != 0) {
            snprintf(flattening->error, PAYLOAD_ERROR_CHARS,
                     _("%s has several values for one result; send one report in each "
                       "document, or repeat the report number in each result"),
                     column->heading);
            return STATUS_MALFORMED;
        }
        size_t bytes = strlen(before) + strlen(cell->text) + 2;
        char *lines = report_alloc(flattening->arena, bytes);
        if (lines == NULL) {
            return STATUS_TOO_BIG;
        }
        snprintf(lines, bytes, "%s\n%s", before, cell->text);
        texts[cell->column] = lines;
    }

    struct view cells[CSV_COLUMNS_MAX];
    for (size_t i = 0; i < flattening->column_count; i++) {
        cells[i] = text_view(texts[i] == NULL ? "" : texts[i]);
    }

    TRY(rows_add(table, cells));
    size_t bytes = table->used + table->count * table->width * sizeof *table->starts;
    return bytes > FLATTEN_BYTES_MAX ? STATUS_TOO_BIG : STATUS_OK;
}

static enum status
fill_table(struct flattening *flattening, json_t *documents, struct rows *table)
{
    struct list rows = {0};
    struct view headings[CSV_COLUMNS_MAX];
    TRY(add_rows(flattening, documents, "", &rows));
    if (flattening->column_count == 0) {
        snprintf(flattening->error, PAYLOAD_ERROR_CHARS, _("the document is empty"));
        return STATUS_MALFORMED;
    }

    for (size_t i = 0; i < flattening->column_count; i++) {
        headings[i] = text_view(flattening->columns[i].heading);
    }

    TRY(rows_begin(table, headings, flattening->column_count));
    for (const struct row *row = rows.first; row != NULL; row = row->next) {
        TRY(append_row(flattening, table, row));
    }
    return STATUS_OK;
}

enum status
flatten_document(struct view text, const struct profile *profile, struct rows *out,
                 char error[PAYLOAD_ERROR_CHARS])
{
    json_auto_t *documents = NULL, *numbers = json_object();
    TRY(payload_read(text, &documents, error));
    struct flattening flattening = {.profile = profile,
                                    .arena = report_arena_new(FLATTEN_BYTES_MAX),
                                    .numbers = numbers,
                                    .error = error};
    enum status st = fill_table(&flattening, documents, out);
    report_arena_free(flattening.arena);
    if (st == STATUS_TOO_BIG) {
        snprintf(error, PAYLOAD_ERROR_CHARS,
                 _("as a table the document exceeds %d columns, %d bytes in a heading, 16 MiB "
                   "in a cell or %d MiB in all; send fewer reports at once"),
                 CSV_COLUMNS_MAX, FLATTEN_HEADING_CHARS - 1, FLATTEN_BYTES_MAX >> 20);
    }
    if (st != STATUS_OK) {
        rows_free(out);
    }
    return st;
}
