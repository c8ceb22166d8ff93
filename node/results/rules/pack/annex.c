#include "node/results/rules/pack/annex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/line.h"
#include "node/results/rules/pack/table.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

struct entry {
    char code[CODE_CHARS_MAX + 1];
    size_t line;
    struct policy_annex_row row;
};

struct policy_annex {
    size_t count, listed_count, item_count;
    struct entry *entries; /* sorted by code */
    struct network_item *items;
};

static int
compare(const void *a, const void *b)
{
    const struct entry *x = a;
    const struct entry *y = b;
    return strcmp(x->code, y->code);
}

/* Read a time limit in days.  An empty text means no limit. */
static bool
read_limit(const char *text, struct policy_annex_row *row)
{
    uint64_t days = 0;
    row->limited = text[0] != '\0';
    const bool good = !row->limited ||
                      line_decimal(text_view(text), ANNEX_LIMIT_DAYS_MAX, &days) == STATUS_OK;
    row->limit_days = (int32_t)days;
    return good;
}

static const char *
read_item(const struct pack_csv *csv, size_t row, struct network_item *out)
{
    bool good = true;
    for (size_t i = 0; i < NETWORK_ITEM_FIELDS; i++) {
        size_t column = pack_csv_column(csv, network_item_column(i));
        good = good && network_item_set(out, i, text_view(pack_csv_cell(csv, row, column)));
    }
    return good && network_item_is_sound(out)
               ? NULL
               : _("the code is not the one that this item's definition gives");
}

/* `second`: the row stands in the second part. */
static const char *
read_entry(const struct pack_csv *csv, const size_t columns[4], size_t row, bool second,
           const struct hr_catalog *catalog, struct policy_annex *annex)
{
    struct entry *out = &annex->entries[annex->count++];
    const char *code = pack_csv_cell(csv, row, columns[0]);
    if (strlen(code) > CODE_CHARS_MAX ||
        (!second &&
         hr_catalog_by_code(catalog, (struct hr_text){code, strlen(code)}) == NULL)) {
        return _("item is not in the catalog");
    }
    if (!read_limit(pack_csv_cell(csv, row, columns[1]), &out->row)) {
        return _("limit_days is not a plain number of days");
    }
    out->row.listed = !second || strcmp(pack_csv_cell(csv, row, columns[3]), "yes") == 0;
    out->row.limited = out->row.limited && out->row.listed;
    if (out->row.listed && pack_csv_cell(csv, row, columns[2])[0] == '\0') {
        return _("item has no citation");
    }
    memcpy(out->code, code, strlen(code));
    out->line = csv->lines[row];
    annex->listed_count += out->row.listed;
    return second && network_item_is_code(code)
               ? read_item(csv, row, &annex->items[annex->item_count++])
               : NULL;
}

static const char *
read_entries(const struct pack_csv *csv, bool second, const struct hr_catalog *catalog,
             struct policy_annex *annex, size_t *line)
{
    static const char *const names[] = {"code", "limit_days", "citation"};
    size_t columns[4] = {[3] = pack_csv_column(csv, "listed")};
    *line = 1;
    for (size_t i = 0; i < 3; i++) {
        columns[i] = pack_csv_column(csv, names[i]);
        if (columns[i] == SIZE_MAX) {
            return _("the columns code, limit_days and citation are needed");
        }
    }
    for (size_t row = 1; row < csv->row_count; row++) {
        *line = csv->lines[row];
        const char *bad = read_entry(csv, columns, row, second, catalog, annex);
        if (bad != NULL) {
            return bad;
        }
    }
    qsort(annex->entries, annex->count, sizeof *annex->entries, compare);
    for (size_t i = 1; i < annex->count; i++) {
        if (compare(&annex->entries[i], &annex->entries[i - 1]) == 0) {
            size_t a = annex->entries[i].line;
            size_t b = annex->entries[i - 1].line;
            *line = a > b ? a : b;
            return _("an item occurs twice");
        }
    }
    return NULL;
}

enum status
policy_annex_load(struct view data, struct view more, const char *name,
                  const struct hr_catalog *catalog, struct policy_annex **out, char *error,
                  size_t error_bytes)
{
    struct pack_csv first = {0}, second = {0};
    struct policy_annex *annex = NULL;
    size_t line = 0;
    enum status st = pack_csv_read(data, name, &first, error, error_bytes);
    if (st == STATUS_OK && more.count > 0) {
        st = pack_csv_read(more, name, &second, error, error_bytes);
    }
    size_t rows = first.row_count + second.row_count + 1;
    if (st == STATUS_OK) {
        annex = xcalloc(1, sizeof *annex);
        annex->entries = xcalloc(rows, sizeof *annex->entries);
        annex->items = xcalloc(second.row_count + 1, sizeof *annex->items);
        const char *bad = read_entries(&first, false, catalog, annex, &line);
        if (bad == NULL && more.count > 0) {
            bad = read_entries(&second, true, catalog, annex, &line);
        }
        if (bad != NULL) {
            snprintf(error, error_bytes, "%s:%zu: %s", name, line, bad);
            st = STATUS_MALFORMED;
        }
    }
    pack_csv_free(&first);
    pack_csv_free(&second);
    if (st != STATUS_OK) {
        policy_annex_free(annex);
        annex = NULL;
    }
    *out = annex;
    return st;
}

void
policy_annex_free(struct policy_annex *annex)
{
    if (annex != NULL) {
        free(annex->entries);
        free(annex->items);
        free(annex);
    }
}

size_t
policy_annex_count(const struct policy_annex *annex)
{
    return annex->listed_count;
}

const struct network_item *
policy_annex_items(const struct policy_annex *annex, size_t *count)
{
    *count = annex->item_count;
    return annex->items;
}

struct policy_annex_row
policy_annex_find(const struct policy_annex *annex, struct hr_text code)
{
    struct entry wanted = {.line = 0};
    if (code.size > 0 && code.size <= CODE_CHARS_MAX) {
        memcpy(wanted.code, code.bytes, code.size);
    }
    const struct entry *found =
        bsearch(&wanted, annex->entries, annex->count, sizeof *annex->entries, compare);
    return found == NULL ? (struct policy_annex_row){false, false, 0} : found->row;
}

void
policy_annex_add(struct policy_annex_row *all, struct policy_annex_row one)
{
    if (one.limited && (!all->limited || one.limit_days < all->limit_days)) {
        all->limited = true;
        all->limit_days = one.limit_days;
    }
    all->listed = all->listed || one.listed;
}

Hr__Decision__Annex *
policy_annex_message(struct policy_annex_row row, struct pb_arena *memory)
{
    Hr__Decision__Annex *o = pb_new(memory, &hr__decision__annex__descriptor);
    if (o != NULL) {
        o->has_listed = 1;
        o->listed = row.listed;
        o->has_limit_days = row.limited;
        o->limit_days = row.limited ? row.limit_days : 0;
    }
    return o;
}
