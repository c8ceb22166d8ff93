#include "node/import/codes/catalog.h"

#include <stdlib.h>
#include <string.h>

#include "node/import/specimen.h"
#include "proto/encoding/csv.h"
#include "proto/list.h"
#include "proto/report.h"
#include "proto/text.h"

enum { ITEMS_MAX = 20000, NAMES_MAX = 100000, TEXT_BYTES_MAX = 16 * 1024 * 1024 };

struct catalog {
    struct report_arena *arena; /* all texts */
    struct catalog_item *items;
    size_t item_count, item_room;
    const struct catalog_item **by_code, **by_loinc;
    size_t loinc_count;
    struct catalog_name *names;
    size_t name_count, name_room;
};

/* A table and where its columns are. */
struct reader {
    struct catalog *c;
    const char *const *columns;
    int32_t at[12];
    size_t column_count;
    bool header_read;
};

static enum status
read_header(struct reader *r, const struct csv_row *row)
{
    r->header_read = true;
    for (size_t k = 0; k < r->column_count; k++) {
        r->at[k] = -1;
        for (size_t i = 0; i < row->count; i++) {
            r->at[k] = text_is(row->cells[i], r->columns[k]) ? (int32_t)i : r->at[k];
        }
        if (r->at[k] < 0) {
            return STATUS_MALFORMED;
        }
    }
    return STATUS_OK;
}

static struct view
cell(const struct reader *r, const struct csv_row *row, size_t k)
{
    return (size_t)r->at[k] < row->count ? row->cells[r->at[k]] : text_view("");
}

/* ---- items ---- */

static const char *const item_columns[] = {"number",    "code", "kind",  "name_zh",
                                           "name_en",   "abbr", "loinc", "specimen",
                                           "sensitive", "notes"};
enum { NUMBER, CODE, KIND, NAME_ZH, NAME_EN, ABBREVIATION, LOINC, SPECIMEN, SENSITIVE, NOTES };

static enum status
take_item(void *user, const struct csv_row *row)
{
    struct reader *r = user;
    struct catalog *c = r->c;
    if (!r->header_read) {
        return read_header(r, row);
    }
    if (c->item_count == ITEMS_MAX) {
        return STATUS_TOO_BIG;
    }
    if (!list_grow(&c->items, &c->item_room, c->item_count + 1, sizeof *c->items)) {
        return STATUS_NO_MEMORY;
    }
    struct view kind = cell(r, row, KIND);
    struct catalog_item item = {
        .kind = text_is(kind, "lab")         ? "laboratory"
                : text_is(kind, "imaging")   ? "imaging"
                : text_is(kind, "pathology") ? "pathology"
                                             : NULL,
        .code = report_text(c->arena, cell(r, row, CODE)),
        .name = report_text(c->arena, cell(r, row, NAME_ZH)),
        .name_en = report_text(c->arena, cell(r, row, NAME_EN)),
        .abbreviation = report_text(c->arena, cell(r, row, ABBREVIATION)),
        .loinc = report_text(c->arena, cell(r, row, LOINC)),
        .specimen = report_text(c->arena, cell(r, row, SPECIMEN)),
        .specimens = specimen_of_text(cell(r, row, SPECIMEN)),
        .sensitive = text_is(cell(r, row, SENSITIVE), "yes"),
        .measured = text_has(cell(r, row, NOTES), "usual_unit="),
    };
    if (item.kind == NULL || !text_to_u32(cell(r, row, NUMBER), &item.number)) {
        return STATUS_MALFORMED;
    }
    c->items[c->item_count++] = item;
    return STATUS_OK;
}

static int
compare_code(const void *a, const void *b)
{
    const struct catalog_item *const *x = a, *const *y = b;
    return strcmp((*x)->code, (*y)->code);
}

static int
compare_loinc(const void *a, const void *b)
{
    const struct catalog_item *const *x = a, *const *y = b;
    return strcmp((*x)->loinc, (*y)->loinc);
}

static enum status
sort_items(struct catalog *c)
{
    if (c->item_count == 0) {
        return STATUS_MALFORMED;
    }
    c->by_code = calloc(c->item_count, sizeof(struct catalog_item *));
    c->by_loinc = calloc(c->item_count, sizeof(struct catalog_item *));
    if (c->by_code == NULL || c->by_loinc == NULL) {
        return STATUS_NO_MEMORY;
    }
    for (size_t i = 0; i < c->item_count; i++) {
        c->by_code[i] = &c->items[i];
        if (c->items[i].loinc[0] != '\0') {
            c->by_loinc[c->loinc_count++] = &c->items[i];
        }
    }
    qsort(c->by_code, c->item_count, sizeof(struct catalog_item *), compare_code);
    qsort(c->by_loinc, c->loinc_count, sizeof(struct catalog_item *), compare_loinc);
    return STATUS_OK;
}

/* ---- names ---- */

static const char *const name_columns[] = {"item", "match", "text"};

static bool
read_match(struct view v, enum catalog_match *out)
{
    static const char *const words[] = {"name",     "word",  "not",  "like",
                                        "serology", "panel", "loinc"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (text_is(v, words[i])) {
            *out = (enum catalog_match)i;
            return true;
        }
    }
    return false;
}

/* A row holds several texts, parted by "|". */
static enum status
take_names(void *user, const struct csv_row *row)
{
    struct reader *r = user;
    struct catalog *c = r->c;
    if (!r->header_read) {
        return read_header(r, row);
    }
    struct catalog_name name = {.item = catalog_by_code(c, cell(r, row, 0))};
    struct view rest = cell(r, row, 2);
    if (name.item == NULL || !read_match(cell(r, row, 1), &name.match)) {
        return STATUS_MALFORMED;
    }
    while (rest.count > 0) {
        const uint8_t *end = memchr(rest.bytes, '|', rest.count);
        size_t n = end == NULL ? rest.count : (size_t)(end - rest.bytes);
        if (c->name_count == NAMES_MAX) {
            return STATUS_TOO_BIG;
        }
        if (!list_grow(&c->names, &c->name_room, c->name_count + 1, sizeof *c->names)) {
            return STATUS_NO_MEMORY;
        }
        name.text = report_text(c->arena, (struct view){rest.bytes, n});
        c->names[c->name_count++] = name;
        n += end != NULL;
        rest = view_from(rest, n);
    }
    return STATUS_OK;
}

/* ---- the whole ---- */

enum status
catalog_new(struct view items, struct view names, struct catalog **out)
{
    struct csv_error error;
    struct catalog *c = calloc(1, sizeof *c);
    *out = NULL;
    if (c == NULL || (c->arena = report_arena_new(TEXT_BYTES_MAX)) == NULL) {
        catalog_free(c);
        return STATUS_NO_MEMORY;
    }
    struct reader first = {.c = c,
                           .columns = item_columns,
                           .column_count = sizeof item_columns / sizeof *item_columns};
    struct reader second = {.c = c,
                            .columns = name_columns,
                            .column_count = sizeof name_columns / sizeof *name_columns};
    enum status st = csv_read(items, ',', take_item, &first, &error);
    st = st == STATUS_OK ? sort_items(c) : st;
    st = st == STATUS_OK ? csv_read(names, ',', take_names, &second, &error) : st;
    if (report_arena_failed(c->arena)) { /* a text that got no memory looks malformed, too */
        st = STATUS_NO_MEMORY;
    }
    if (st != STATUS_OK) {
        catalog_free(c);
        return st;
    }
    *out = c;
    return STATUS_OK;
}

void
catalog_free(struct catalog *c)
{
    if (c != NULL) {
        report_arena_free(c->arena);
        free(c->items);
        free(c->by_code);
        free(c->by_loinc);
        free(c->names);
        free(c);
    }
}

const struct catalog_item *
catalog_items(const struct catalog *c, size_t *count)
{
    *count = c->item_count;
    return c->items;
}

const struct catalog_name *
catalog_names(const struct catalog *c, size_t *count)
{
    *count = c->name_count;
    return c->names;
}

static const struct catalog_item *
search(const struct catalog_item *const *list, size_t count, bool by_loinc, struct view key)
{
    size_t at;
    LIST_PLACE(at, count, text_compare(key, by_loinc ? list[at]->loinc : list[at]->code) > 0);
    return at < count && text_is(key, by_loinc ? list[at]->loinc : list[at]->code) ? list[at]
                                                                                   : NULL;
}

const struct catalog_item *
catalog_by_code(const struct catalog *c, struct view code)
{
    return search(c->by_code, c->item_count, false, code);
}

const struct catalog_item *
catalog_by_loinc(const struct catalog *c, struct view loinc)
{
    return search(c->by_loinc, c->loinc_count, true, loinc);
}
