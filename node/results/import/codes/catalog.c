#include "node/results/import/codes/catalog.h"

#include <stdlib.h>
#include <string.h>

#include "node/results/import/specimen.h"
#include "proto/fnv.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { CELLS_MAX = 16, TEXT_BYTES_MAX = 16 * 1024 * 1024 };

/* An entry of a hash table with linear probing.  Every command that reads a name builds the
 * tables, so they must be cheaper than sorting. */
struct slot {
    const char *code;
    const struct catalog_item *item;
};

struct catalog {
    char *item_texts, *name_texts; /* the copies of both tables */
    struct catalog_item *items;
    size_t item_count;
    struct slot *by_code, *by_loinc;
    size_t code_slots, loinc_slots;
    struct catalog_name *names;
    size_t name_count;
    struct catalog_name *covered; /* copies of the few names with MATCH_COVERS */
    size_t covered_count, covered_room;
};

/* ---- tables ---- */

/* Every look-up by name reads both tables, so they are split in place, in one copy.  A general
 * CSV reader takes several times as long. */
struct reader {
    char *at, *end;
    char *cells[CELLS_MAX]; /* of the current row; the last one is always empty */
    size_t columns[CELLS_MAX];
};

/* End the cell at r->at with a zero byte, and return it.  *last: it ends its row. */
static char *
take_cell(struct reader *r, bool *last)
{
    char *cell = r->at, *to = cell;
    bool quoted = *r->at == '"';
    for (r->at += quoted; quoted && r->at < r->end; r->at++) {
        if (*r->at == '"' && *++r->at != '"') {
            break;
        }
        *to++ = *r->at;
    }
    r->at += strcspn(r->at, ",\n");
    *last = *r->at != ',';
    *(quoted ? to : r->at) = '\0';
    r->at += r->at < r->end;
    return cell;
}

/* Read the next row that is not empty.  False: there is none. */
static bool
next_row(struct reader *r)
{
    size_t count = 0;
    r->at += strspn(r->at, "\n");
    if (r->at == r->end) {
        return false;
    }
    for (bool last = false; !last;) {
        char *cell = take_cell(r, &last);
        if (count < CELLS_MAX - 1) {
            r->cells[count++] = cell;
        }
    }
    while (count < CELLS_MAX) {
        r->cells[count++] = r->end;
    }
    return true;
}

static char *
cell(const struct reader *r, size_t column)
{
    return r->cells[r->columns[column]];
}

/* Copy a table and read its header.  The first `required` of the columns must be there. */
static enum status
open_table(struct reader *r, struct view table, const char *const *columns, size_t required,
           char **copy)
{
    if (table.count == 0 || table.count > TEXT_BYTES_MAX) {
        return table.count == 0 ? STATUS_MALFORMED : STATUS_TOO_BIG;
    }
    if (memchr(table.bytes, '\0', table.count) != NULL) {
        return STATUS_MALFORMED;
    }
    *copy = xstrndup((const char *)table.bytes, table.count);
    *r = (struct reader){.at = *copy, .end = *copy + table.count};
    bool ok = next_row(r);
    for (size_t k = 0; ok && columns[k] != NULL; k++) {
        size_t i = 0;
        while (i < CELLS_MAX - 1 && strcmp(r->cells[i], columns[k]) != 0) {
            i++;
        }
        r->columns[k] = i;
        ok = i < CELLS_MAX - 1 || k >= required;
    }
    return ok ? STATUS_OK : STATUS_MALFORMED;
}

/* An upper bound of the parts that `separator` leaves in a table. */
static size_t
count_parts(const struct reader *r, char separator)
{
    size_t count = 1;
    for (const char *at = r->at; (at = memchr(at, separator, (size_t)(r->end - at))) != NULL;
         at++) {
        count++;
    }
    return count;
}

/* ---- codes ---- */

/* The slot that has this code, or the free one where it belongs. */
static struct slot *
slot_of(struct slot *table, size_t slots, struct view code)
{
    size_t at = catalog_hash(code) % slots;
    while (table[at].code != NULL && !text_is(code, table[at].code)) {
        at = (at + 1) % slots;
    }
    return &table[at];
}

/* Add a code, unless it is empty.  The first item that has a code keeps it. */
static void
add_code(struct slot *table, size_t slots, const char *code, const struct catalog_item *item)
{
    struct slot *slot = code[0] == '\0' ? NULL : slot_of(table, slots, text_view(code));
    if (slot != NULL && slot->code == NULL) {
        *slot = (struct slot){code, item};
    }
}

static enum status
index_codes(struct catalog *c)
{
    if (c->item_count == 0) {
        return STATUS_MALFORMED;
    }
    c->code_slots = 2 * c->item_count + 1;
    c->by_code = xcalloc(c->code_slots, sizeof *c->by_code);
    for (size_t i = 0; i < c->item_count; i++) {
        add_code(c->by_code, c->code_slots, c->items[i].code, &c->items[i]);
    }
    return STATUS_OK;
}

static void
index_loinc(struct catalog *c)
{
    c->loinc_slots = c->item_count + 1;
    for (size_t i = 0; i < c->name_count; i++) {
        c->loinc_slots += c->names[i].match == MATCH_CODE;
    }
    c->by_loinc = xcalloc(c->loinc_slots, sizeof *c->by_loinc);
    for (size_t i = 0; i < c->item_count; i++) {
        add_code(c->by_loinc, c->loinc_slots, c->items[i].loinc, &c->items[i]);
    }
    for (size_t i = 0; i < c->name_count; i++) {
        if (c->names[i].match == MATCH_CODE) {
            add_code(c->by_loinc, c->loinc_slots, c->names[i].text, c->names[i].item);
        }
    }
}

/* ---- items ---- */

static enum status
read_items(struct catalog *c, struct view table)
{
    static const char *const columns[] = {
        "number",   "code",      "kind",  "name_zh",  "name_en", "abbr", "loinc",
        "specimen", "sensitive", "notes", "category", "side",    "site", NULL};
    enum {
        NUMBER,
        CODE,
        KIND,
        NAME_ZH,
        NAME_EN,
        ABBREVIATION,
        LOINC,
        SPECIMEN,
        SENSITIVE,
        NOTES,
        CATEGORY,
        SIDE,
        SITE
    };
    struct reader r;
    TRY(open_table(&r, table, columns, CATEGORY, &c->item_texts));
    c->items = xcalloc(count_parts(&r, '\n'), sizeof *c->items);
    for (struct catalog_item item = {.specimen = ""}; next_row(&r);) {
        const char *kind = cell(&r, KIND), *specimen = cell(&r, SPECIMEN);
        const char *noted = strstr(cell(&r, NOTES), "usual_unit=");
        const char *unit = noted == NULL ? "" : strchr(noted, '=') + 1;
        item = (struct catalog_item){
            .kind = strcmp(kind, "lab") == 0 ? "laboratory" : kind,
            .code = cell(&r, CODE),
            .category = cell(&r, CATEGORY),
            .side_open = strcmp(cell(&r, SIDE), "open") == 0,
            .site_open = strcmp(cell(&r, SITE), "open") == 0,
            .name = cell(&r, NAME_ZH),
            .name_en = cell(&r, NAME_EN),
            .abbreviation = cell(&r, ABBREVIATION),
            .loinc = cell(&r, LOINC),
            .specimen = specimen,
            .specimens = strcmp(specimen, item.specimen) == 0 && item.specimens != 0
                             ? item.specimens
                             : specimen_of_text(text_view(specimen)),
            .sensitive = strcmp(cell(&r, SENSITIVE), "yes") == 0,
            .unit = {(const uint8_t *)unit, strcspn(unit, ";")},
            .measured = noted != NULL,
            .is_panel = text_begins(text_view(cell(&r, NOTES)), "scope=panel"),
            .is_quantitative_form =
                text_begins(text_view(cell(&r, NOTES)), "scale=quantitative"),
        };
        if (strcmp(item.category, "histology") == 0) {
            item.specimens = 0; /* Its specimen is named by the organ, as 宫颈 or 支气管 is. */
        }
        if ((strcmp(kind, "lab") != 0 && strcmp(kind, "imaging") != 0 &&
             strcmp(kind, "pathology") != 0) ||
            !text_to_u32(text_view(cell(&r, NUMBER)), &item.number)) {
            return STATUS_MALFORMED;
        }
        c->items[c->item_count++] = item;
    }
    return STATUS_OK;
}

/* ---- names ---- */

static bool
read_match(const char *text, enum catalog_match *out)
{
    static const char *const words[] = {"name",     "word",   "not",   "like",
                                        "serology", "panel",  "loinc", "code",
                                        "shared",   "beside", "covers"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (strcmp(text, words[i]) == 0) {
            *out = (enum catalog_match)i;
            return true;
        }
    }
    return false;
}

/* A row holds several texts, parted by "|". */
static enum status
read_names(struct catalog *c, struct view table)
{
    static const char *const columns[] = {"item", "match", "text", NULL};
    enum { ITEM, MATCH, TEXT, COLUMNS };
    struct reader r;
    TRY(open_table(&r, table, columns, COLUMNS, &c->name_texts));
    c->names = xcalloc(count_parts(&r, '\n') + count_parts(&r, '|'), sizeof *c->names);
    while (next_row(&r)) {
        struct catalog_name name = {.item = catalog_by_code(c, text_view(cell(&r, ITEM)))};
        char *rest;
        if (name.item == NULL || !read_match(cell(&r, MATCH), &name.match)) {
            return STATUS_MALFORMED;
        }
        c->items[name.item - c->items].covers |= name.match == MATCH_COVERS;
        for (name.text = strtok_r(cell(&r, TEXT), "|", &rest); name.text != NULL;
             name.text = strtok_r(NULL, "|", &rest)) {
            c->names[c->name_count++] = name;
            if (name.match == MATCH_COVERS) {
                list_grow(&c->covered, &c->covered_room, c->covered_count + 1, sizeof name);
                c->covered[c->covered_count++] = name;
            }
        }
    }
    return STATUS_OK;
}

/* ---- the whole ---- */

enum status
catalog_new(struct view items, struct view names, struct catalog **out)
{
    struct catalog *c = xcalloc(1, sizeof *c);
    *out = NULL;
    enum status st = read_items(c, items);
    THEN(st, index_codes(c));
    THEN(st, read_names(c, names));
    if (st != STATUS_OK) {
        catalog_free(c);
        return st;
    }
    index_loinc(c);
    *out = c;
    return STATUS_OK;
}

void
catalog_free(struct catalog *c)
{
    if (c != NULL) {
        free(c->item_texts);
        free(c->name_texts);
        free(c->items);
        free(c->by_code);
        free(c->by_loinc);
        free(c->names);
        free(c->covered);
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

const struct catalog_item *
catalog_by_code(const struct catalog *c, struct view code)
{
    return slot_of(c->by_code, c->code_slots, code)->item;
}

const struct catalog_item *
catalog_by_loinc(const struct catalog *c, struct view loinc)
{
    return slot_of(c->by_loinc, c->loinc_slots, loinc)->item;
}

bool
catalog_covers(const struct catalog *c, const struct catalog_item *wide,
               const struct catalog_item *narrow)
{
    for (size_t i = 0; wide->covers && i < c->covered_count; i++) {
        const struct catalog_name *n = &c->covered[i];
        if (n->item == wide && strcmp(n->text, narrow->code) == 0) {
            return true;
        }
    }
    return false;
}

uint32_t
catalog_hash(struct view text)
{
    return fnv_add(FNV_START, text);
}
