/* authority/grow.c: see authority/grow.h. */
#include "node/oversight/authority/grow.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/quality_row.h"
#include "node/core/home/embedded.h"
#include "node/core/table/sheet.h"
#include "node/oversight/authority/other_texts.h"
#include "node/results/rules/pack/table.h"
#include "proto/base.h"
#include "proto/imaging.h"
#include "proto/list.h"
#include "proto/words.h"

struct grower {
    struct pb_arena *arena;
    const char *name; /* of the table */
    bool corrects;
    char *error;
    size_t error_bytes;
};

static enum status
no_memory(const struct grower *g)
{
    snprintf(g->error, g->error_bytes, _("out of memory"));
    return STATUS_NO_MEMORY;
}

static char *
copy(const struct grower *g, const char *text)
{
    char *out = pb_take(g->arena, strlen(text) + 1);
    return out == NULL ? NULL : strcpy(out, text);
}

/* ---- the table -------------------------------------------------------------- */

/* By hospital and item, as rows are sorted, then by round. */
static int
compare_rounds(const void *a, const void *b)
{
    const struct quality_result *x = a, *y = b;
    int c = strcmp(x->institution, y->institution);
    c = c != 0 ? c : strcmp(x->item, y->item);
    c = c != 0 ? c : strcmp(x->organiser, y->organiser);
    return c != 0 ? c : strcmp(x->date, y->date);
}

static int
compare(const void *a, const void *b)
{
    const struct quality_result *x = a, *y = b;
    int c = compare_rounds(x, y);
    return c != 0 ? c : (x->line > y->line) - (x->line < y->line);
}

/* Refuse two results of one round that contradict each other, or that only a date which was
 * given for the whole table has made one. */
static enum status
check_repeat(const struct grower *g, const struct quality_result *before,
             const struct quality_result *one)
{
    const struct row_prefix place = other_row_prefix(g->name, one->sheet, one->line);
    if (before->sheet_day[0] != '\0' && one->sheet_day[0] != '\0' &&
        strcmp(before->sheet_day, one->sheet_day) != 0) {
        snprintf(
            g->error, g->error_bytes,
            _("%sthis sheet is dated %s, and the sheet %s is dated %s, but they would become "
              "one round. Give no date for the whole table, and label each sheet's date %s."),
            place.text, one->sheet_day, before->sheet, before->sheet_day, "评价日期");
        return STATUS_MALFORMED;
    }
    if (before->passed == one->passed) {
        return STATUS_OK;
    }

    if (strcmp(before->sheet, one->sheet) != 0) {
        snprintf(g->error, g->error_bytes,
                 _("%s%s %s is passed and failed in one round (see line %u of the sheet %s)"),
                 place.text, one->institution, one->item, (unsigned)before->line,
                 before->sheet);
    } else {
        snprintf(g->error, g->error_bytes,
                 _("%s%s %s is passed and failed in one round (see line %u)"), place.text,
                 one->institution, one->item, (unsigned)before->line);
    }
    return STATUS_MALFORMED;
}

/* Sort the results, and leave each of them only once. */
static enum status
sort(const struct grower *g, struct rounds *r)
{
    size_t kept = 0;
    list_sort(r->results, r->count, sizeof *r->results, compare);
    for (size_t i = 0; i < r->count; i++) {
        const struct quality_result *one = &r->results[i];
        const struct quality_result *before = kept == 0 ? NULL : &r->results[kept - 1];
        if (before == NULL || compare_rounds(before, one) != 0) {
            r->results[kept++] = *one;
        } else {
            TRY(check_repeat(g, before, one));
        }
    }
    r->count = kept;
    return STATUS_OK;
}

/* ---- one row of the document ------------------------------------------------- */

/* The result says the opposite of what is known of this round. */
static enum status
correct(const struct grower *g, struct quality_result *one)
{
    if (!g->corrects) {
        snprintf(g->error, g->error_bytes,
                 one->passed ? _("%s%s %s is passed here, but was failed so far (%s "
                                 "%s); if the centre corrected it, say that this table "
                                 "corrects earlier results (--corrects)")
                             : _("%s%s %s is FAILED here, but was passed so far (%s "
                                 "%s); if the centre corrected it, say that this table "
                                 "corrects earlier results (--corrects)"),
                 other_row_prefix(g->name, one->sheet, one->line).text, one->institution,
                 quality_item(one->item), one->organiser, one->date);
        return STATUS_REFUSED;
    }
    one->news = NEWS_CORRECTED;
    return STATUS_OK;
}

static enum status
add_round(const struct grower *g, Hr__QualityRow *row, struct quality_result *one)
{
    const struct round_list known = quality_rounds(row);
    for (size_t i = 0; i < known.count; i++) {
        Hr__Round *r = known.at[i];
        if (strcmp(r->organiser, one->organiser) == 0 && strcmp(r->date, one->date) == 0) {
            enum status st = (r->passed != 0) == one->passed ? STATUS_OK : correct(g, one);
            r->passed = st == STATUS_OK ? one->passed : r->passed;
            return st;
        }
    }
    Hr__Round *r = pb_new(g->arena, &hr__round__descriptor);
    if (r == NULL || (r->organiser = copy(g, one->organiser)) == NULL ||
        (r->date = copy(g, one->date)) == NULL) {
        return no_memory(g);
    }
    r->passed = one->passed;
    r->copied = one->copied;
    r->entered = one->entered;
    if (organiser_is_local(one->organiser)) {
        row->local_rounds[row->n_local_rounds++] = r;
    } else {
        row->rounds[row->n_rounds++] = r;
    }
    one->news = NEWS_ADDED;
    return STATUS_OK;
}

static enum status
add_half(const struct grower *g, Hr__QualityRow *row, struct quality_result *one)
{
    for (size_t i = 0; i < row->n_institution_halves; i++) {
        Hr__HalfYear *h = row->institution_halves[i];
        if (strcmp(h->half, one->date) == 0) {
            enum status st = (h->passed != 0) == one->passed ? STATUS_OK : correct(g, one);
            h->passed = st == STATUS_OK ? one->passed : h->passed;
            return st;
        }
    }
    Hr__HalfYear *h = pb_new(g->arena, &hr__half_year__descriptor);
    if (h == NULL || (h->half = copy(g, one->date)) == NULL) {
        return no_memory(g);
    }
    h->passed = one->passed;
    row->institution_halves[row->n_institution_halves++] = h;
    one->news = NEWS_ADDED;
    return STATUS_OK;
}

/* Of inspections a row keeps only the last year with a failure. */
static enum status
add_inspection(const struct grower *g, Hr__QualityRow *row, struct quality_result *one)
{
    uint32_t year = (uint32_t)strtoul(one->date, NULL, 10);
    if (one->passed && year == row->inspection_failed_year) {
        enum status st = correct(g, one);
        row->inspection_failed_year = st == STATUS_OK ? 0 : year;
        return st;
    }
    if (!one->passed && year > row->inspection_failed_year) {
        row->inspection_failed_year = year;
        one->news = NEWS_ADDED;
    }
    return STATUS_OK;
}

/* A list with room for `more` entries. */
static void *
with_room(const struct grower *g, void *list, size_t count, size_t more)
{
    void **longer = pb_take(g->arena, (count + more + 1) * sizeof *longer);
    if (longer != NULL && count > 0) {
        memcpy(longer, list, count * sizeof *longer);
    }
    return longer;
}

/* Add `count` results of one hospital and item to its row; `row` NULL: there is none yet. */
static enum status
grow_row(const struct grower *g, Hr__QualityRow **row, struct quality_result *results,
         size_t count)
{
    bool first = *row == NULL;
    Hr__QualityRow *q = first ? pb_new(g->arena, &hr__quality_row__descriptor) : *row;
    if (q == NULL ||
        (first && ((q->institution = copy(g, results->institution)) == NULL ||
                   (q->item = copy(g, results->item)) == NULL)) ||
        (q->rounds = with_room(g, q->rounds, q->n_rounds, count)) == NULL ||
        (q->local_rounds = with_room(g, q->local_rounds, q->n_local_rounds, count)) == NULL ||
        (q->institution_halves =
             with_room(g, q->institution_halves, q->n_institution_halves, count)) == NULL) {
        return no_memory(g);
    }
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        struct quality_result *one = &results[i];
        one->news = first && i == 0 ? NEWS_ADDED : NEWS_NONE; /* an inspection passed, too */
        st = strcmp(one->organiser, "inspection") == 0  ? add_inspection(g, q, one)
             : strcmp(one->organiser, "half_year") == 0 ? add_half(g, q, one)
                                                        : add_round(g, q, one);
    }
    *row = q;
    return st;
}

/* ---- all -------------------------------------------------------------------- */

static enum status
read_base(const struct grower *g, const struct charter_document *base, size_t i,
          Hr__QualityRow **out)
{
    char reason[CHARTER_REASON_CHARS];
    ProtobufCMessage *m;
    enum status st = charter_row_decode(CHARTER_QUALITY, base->header.network, base->rows[i],
                                        g->arena, &m, reason);
    if (st != STATUS_OK) {
        snprintf(g->error, g->error_bytes, "%s", reason);
        return st;
    }
    *out = (Hr__QualityRow *)m;
    return STATUS_OK;
}

/* ---- rounds that hold for several items ---- */

/* Add `one` for another item, unless the table has that round for the item itself.  The first
 * `given` results are the table's own, and are sorted. */
static void
copy_round(struct rounds *r, size_t given, struct quality_result one, const char *item)
{
    snprintf(one.item, sizeof one.item, "%s", item);
    struct quality_result *own = bsearch(&one, r->results, given, sizeof one, compare_rounds);
    if (own != NULL) {
        own->entered = true;
        return;
    }
    one.copied = true;
    one.entered = false;
    list_grow(&r->results, &r->room, r->count + 1, sizeof one);
    r->results[r->count++] = one;
}

/* Histology reports are read from HE sections, and cytology has its kinds of specimen. */
static enum status
copy_pathology(const struct grower *g, struct rounds *r, size_t given, size_t at)
{
    static const char path[] = "policy/catalog/catalog-relations.csv";
    const struct quality_result one = r->results[at];
    const char *parent = strcmp(one.item, "PATH.HE") == 0 ? "PATH.REPORT" : one.item;
    struct pack_csv csv = {0};
    TRY(pack_csv_read(embedded_find(path)->data, path, &csv, g->error, g->error_bytes));
    const size_t from = pack_csv_column(&csv, "code_a"), to = pack_csv_column(&csv, "code_b");
    const size_t relation = pack_csv_column(&csv, "relation");
    copy_round(r, given, one, parent);
    for (size_t i = 1; i < csv.row_count; i++) {
        if (strcmp(pack_csv_cell(&csv, i, to), parent) == 0 &&
            strcmp(pack_csv_cell(&csv, i, relation), "narrower") == 0) {
            copy_round(r, given, one, pack_csv_cell(&csv, i, from));
        }
    }
    pack_csv_free(&csv);
    return STATUS_OK;
}

/* Return where a hospital's results begin among sorted ones. */
static size_t
first_of_hospital(const struct rounds *sorted, const char *institution)
{
    size_t low = 0, high = sorted->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (strcmp(sorted->results[middle].institution, institution) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Copy the rounds of a class of imaging to a hospital's `item`, if that is a member.  `classes`
 * lists those rounds, sorted by hospital. */
static void
copy_to_member(struct rounds *r, size_t given, const struct rounds *classes,
               const char *institution, const char *item)
{
    char own[IMAGING_MODALITY_CHARS], modality[IMAGING_MODALITY_CHARS];
    imaging_modality(item, own);
    if (own[0] == '\0') {
        return;
    }
    for (size_t i = first_of_hospital(classes, institution);
         i < classes->count && strcmp(classes->results[i].institution, institution) == 0; i++) {
        imaging_modality(classes->results[i].item, modality);
        if (strcmp(own, modality) == 0) {
            copy_round(r, given, classes->results[i], item);
        }
    }
}

/* A decision reads only an item's own row, or else its modality's, and logged ones must
 * recompute to the same facts.  So a class's round is entered for the modality, and for each
 * member that has a row.  New rows for all members would hide the modality's other rounds. */
static enum status
copy_to_members(const struct grower *g, const struct charter_document *base, struct rounds *r)
{
    const size_t given = r->count;
    struct rounds classes = {0};
    enum status st = STATUS_OK;
    for (size_t i = 0; i < given; i++) {
        const struct quality_result one = r->results[i];
        char modality[IMAGING_MODALITY_CHARS];
        imaging_modality(one.item, modality);
        if (text_is_any(text_view(one.item), "PATH.HE|PATH.CYTO")) {
            THEN(st, copy_pathology(g, r, given, i));
        } else if (text_begins(text_view(one.item), "IMG.CLASS.") && modality[0] != '\0') {
            list_grow(&classes.results, &classes.room, classes.count + 1, sizeof one);
            classes.results[classes.count] = one;
            /* A modality's local rounds count for all its members anyway. */
            classes.count += !organiser_is_local(one.organiser);
            copy_round(r, given, one, modality);
        }
    }
    for (size_t i = 0; i < given && classes.count > 0; i++) {
        const struct quality_result one = r->results[i];
        if (!organiser_is_local(one.organiser)) {
            copy_to_member(r, given, &classes, one.institution, one.item);
        }
    }
    for (size_t i = 0; st == STATUS_OK && i < base->row_count && classes.count > 0; i++) {
        Hr__QualityRow *row;
        if ((st = read_base(g, base, i, &row)) == STATUS_OK) {
            copy_to_member(r, given, &classes, row->institution, row->item);
        }
    }
    free(classes.results);
    return st == STATUS_OK && r->count > given ? sort(g, r) : st;
}

/* Give local rounds the items of their own rows, and sort them accordingly. */
static void
set_apart_local(struct rounds *r)
{
    for (size_t i = 0; i < r->count; i++) {
        const struct quality_result one = r->results[i];
        if (organiser_is_local(one.organiser)) {
            snprintf(r->results[i].item, sizeof one.item, LOCAL_ROW_PREFIX "%.*s",
                     CODE_CHARS_MAX, one.item);
        }
    }
    list_sort(r->results, r->count, sizeof *r->results, compare);
}

enum status
quality_grow(struct pb_arena *arena, const struct charter_document *base, struct rounds *rounds,
             const char *name, bool corrects, ProtobufCMessage ***rows, size_t *row_count,
             char *error, size_t error_bytes)
{
    const struct grower g = {arena, name, corrects, error, error_bytes};
    *rows = NULL;
    *row_count = 0;
    TRY(sort(&g, rounds));
    TRY(copy_to_members(&g, base, rounds));
    set_apart_local(rounds);
    struct quality_result *at = rounds->results;
    *rows = xcalloc(base->row_count + rounds->count + 1, sizeof **rows);
    enum status st = STATUS_OK;
    const struct quality_result *end = at == NULL ? at : at + rounds->count;
    Hr__QualityRow *next = NULL; /* of `base`, sorted like the results */
    for (size_t i = 0; st == STATUS_OK && (i < base->row_count || next != NULL || at < end);) {
        if (next == NULL && i < base->row_count) {
            st = read_base(&g, base, i++, &next);
            continue;
        }
        int order = next == NULL ? 1
                    : at == end  ? -1
                                 : strcmp(next->institution, at->institution);
        order = order != 0 ? order : strcmp(next->item, at->item);
        Hr__QualityRow *row = order > 0 ? NULL : next;
        size_t count = 0;
        while (order >= 0 && at + count < end &&
               strcmp(at[count].institution, at->institution) == 0 &&
               strcmp(at[count].item, at->item) == 0) {
            count++;
        }
        st = count > 0 ? grow_row(&g, &row, at, count) : STATUS_OK;
        at = count > 0 ? at + count : at;
        next = order > 0 ? next : NULL;
        (*rows)[(*row_count)++] = &row->base;
    }
    if (st != STATUS_OK) {
        free(*rows);
        *rows = NULL;
        *row_count = 0;
    }
    return st;
}
