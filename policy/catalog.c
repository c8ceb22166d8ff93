#include "policy/catalog.h"

#include <string.h>

#include "policy/lines.h"
#include "policy/text.h"

const char *const hr_relation_names[RELATION_COUNT] = {
    "narrower", "narrower_if", "class_member",  "class_member_if",
    "contains", "component",   "not_equivalent"};
static const char *const kind_names[] = {NULL, "lab", "imaging", "pathology"};
static const char *const side_names[] = {"", "left", "right", NULL, "open"};

/* item NUMBER CODE KIND CATEGORY ZH EN ABBREVIATION LOINC SIDE SITE SENSITIVE */
enum { ITEM_FIELDS = 12, RELATION_FIELDS = 4 };

static void
count_lines(const char *text, size_t size, size_t *items, size_t *relations)
{
    struct lines l;
    *items = *relations = 0;
    hr_lines_begin(&l, text, size);
    while (hr_lines_skim(&l)) {
        *items += hr_text_is(l.fields[0], "item");
        *relations += hr_text_is(l.fields[0], "relation");
    }
}

static size_t
code_slots_for(size_t items)
{
    return 2 * items + 1;
}

size_t
hr_catalog_memory_bytes(const char *text, size_t size)
{
    size_t items;
    size_t relations;
    count_lines(text, size, &items, &relations);
    return sizeof(struct hr_catalog) +
           items * (sizeof(struct hr_item) + sizeof(uint32_t) + sizeof(struct relation_range)) +
           code_slots_for(items) * sizeof(uint32_t) + relations * sizeof(struct relation_row) +
           8 * BLOCK_ALIGN;
}

static bool
read_item(struct lines *l, struct hr_catalog *c)
{
    struct hr_item item = {0};
    int32_t number = hr_decimal(hr_lines_field(l, 1));
    int kind = hr_word_index(hr_lines_field(l, 3), kind_names, 4);
    int side = hr_word_index(hr_lines_field(l, 9), side_names, 5);
    struct hr_text site = hr_lines_field(l, 10);
    struct hr_text sensitive = hr_lines_field(l, 11);
    if (l->field_count != ITEM_FIELDS) {
        return hr_lines_refuse(l, "an item has 12 fields");
    }
    if (number < 1 || (c->count > 0 && (uint32_t)number <= c->items[c->count - 1].number)) {
        return hr_lines_refuse(l, "item numbers must rise");
    }
    if (kind < 0 || side < 0 || hr_lines_field(l, 2).size == 0 ||
        (site.size > 0 && !hr_text_is(site, "open")) ||
        (sensitive.size > 0 && !hr_text_is(sensitive, "yes"))) {
        return hr_lines_refuse(l,
                               "code, kind, side, site or sensitive is not one that is known");
    }
    item.number = (uint32_t)number;
    item.code = hr_lines_field(l, 2);
    item.kind = (enum hr_kind)kind;
    item.category = hr_lines_field(l, 4);
    item.name_zh = hr_lines_field(l, 5);
    item.name_en = hr_lines_field(l, 6);
    item.abbreviation = hr_lines_field(l, 7);
    item.loinc = hr_lines_field(l, 8);
    item.side = (enum hr_side)side;
    item.site_open = site.size > 0;
    item.sensitive = sensitive.size > 0;
    if (item.loinc.size > 0) {
        c->by_loinc[c->loinc_count++] = (uint32_t)c->count;
    }
    c->items[c->count++] = item;
    return true;
}

static int
compare_relations(const struct relation_row *a, const struct relation_row *b)
{
    int order = hr_text_compare(a->from, b->from);
    if (order == 0) {
        order = (int)a->relation - (int)b->relation;
    }
    return order != 0 ? order : hr_text_compare(a->to, b->to);
}

static bool
read_relation(struct lines *l, struct hr_catalog *c)
{
    struct relation_row row = {hr_lines_field(l, 1), hr_lines_field(l, 3), RELATION_NARROWER};
    int relation = hr_word_index(hr_lines_field(l, 2), hr_relation_names, RELATION_COUNT);
    if (l->field_count != RELATION_FIELDS || relation < 0) {
        return hr_lines_refuse(l, "relation is not one that is known");
    }
    row.relation = (enum relation)relation;
    if (c->relation_count > 0 &&
        compare_relations(&c->relations[c->relation_count - 1], &row) >= 0) {
        return hr_lines_refuse(l, "relations must be sorted, without repeats");
    }
    c->relations[c->relation_count++] = row;
    return true;
}

/* Return the slot of `by_code` that has this code, or else the free one where it belongs. */
static size_t
slot_of_code(const struct hr_catalog *c, struct hr_text code)
{
    uint32_t hash = 2166136261U; /* FNV-1a */
    for (size_t i = 0; code.bytes != NULL && i < code.size; i++) {
        hash = (hash ^ (unsigned char)code.bytes[i]) * 16777619U;
    }

    size_t slot = hash % c->code_slots;
    while (c->by_code[slot] != 0 && !hr_text_equal(c->items[c->by_code[slot] - 1].code, code)) {
        slot = (slot + 1) % c->code_slots;
    }
    return slot;
}

static bool
index_codes(struct lines *l, struct hr_catalog *c)
{
    memset(c->by_code, 0, c->code_slots * sizeof *c->by_code);
    for (size_t i = 0; i < c->count; i++) {
        const size_t slot = slot_of_code(c, c->items[i].code);
        if (c->by_code[slot] != 0) {
            return hr_lines_refuse(l, "an item code occurs twice");
        }
        c->by_code[slot] = (uint32_t)i + 1;
    }
    return true;
}

static int
compare_loinc(const void *context, uint32_t a, uint32_t b)
{
    const struct hr_catalog *c = context;
    return hr_text_compare(c->items[a].loinc, c->items[b].loinc);
}

static bool
check_unique(struct lines *l, const struct hr_catalog *c)
{
    for (size_t i = 1; i < c->loinc_count; i++) {
        if (compare_loinc(c, c->by_loinc[i - 1], c->by_loinc[i]) == 0) {
            return hr_lines_refuse(l, "a LOINC code occurs twice");
        }
    }
    for (size_t i = 0; i < c->relation_count; i++) {
        if (hr_catalog_by_code(c, c->relations[i].from) == NULL ||
            hr_catalog_by_code(c, c->relations[i].to) == NULL) {
            return hr_lines_refuse(l, "a relation names a code that is not an item");
        }
    }
    return true;
}

static struct relation_range
find_relations(const struct hr_catalog *c, struct hr_text code)
{
    size_t low = 0;
    size_t high = c->relation_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (hr_text_compare(c->relations[middle].from, code) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    size_t end = low;
    while (end < c->relation_count && hr_text_equal(c->relations[end].from, code)) {
        end++;
    }
    return (struct relation_range){(uint32_t)low, (uint32_t)(end - low)};
}

static bool
read_catalog(struct lines *l, struct hr_catalog *c)
{
    if (!hr_lines_next(l) || l->field_count != 1 ||
        !hr_text_is(l->fields[0], "huren catalog 2")) {
        return hr_lines_refuse(
            l, hr_lines_number(l, "huren catalog ") > 2
                   ? "was compiled by a newer version of huren; upgrade this one"
                   : "is not a compiled catalog of version 2");
    }
    if (!hr_lines_check_end(l)) {
        return false;
    }
    while (hr_lines_next(l)) {
        bool ok = hr_text_is(l->fields[0], "item")       ? read_item(l, c)
                  : hr_text_is(l->fields[0], "relation") ? read_relation(l, c)
                                                         : hr_lines_refuse(l, "unknown line");
        if (!ok) {
            return false;
        }
    }
    if (l->bad != NULL) {
        return false;
    }
    hr_sort_indexes(c->by_loinc, c->loinc_count, compare_loinc, c);
    for (size_t i = 0; i < c->count; i++) {
        c->relations_of[i] = find_relations(c, c->items[i].code);
    }
    return index_codes(l, c) && check_unique(l, c);
}

const struct hr_catalog *
hr_catalog_load(const char *text, size_t size, void *memory, size_t memory_bytes,
                struct hr_load_error *error)
{
    struct block block = hr_block_begin(memory, memory_bytes);
    struct lines l;
    size_t items;
    size_t relations;
    count_lines(text, size, &items, &relations);
    struct hr_catalog *c = hr_block_take(&block, 1, sizeof *c);
    hr_lines_begin(&l, text, size);
    if (c != NULL) {
        memset(c, 0, sizeof *c);
        c->items = hr_block_take(&block, items, sizeof *c->items);
        c->code_slots = code_slots_for(items);
        c->by_code = hr_block_take(&block, c->code_slots, sizeof *c->by_code);
        c->by_loinc = hr_block_take(&block, items, sizeof *c->by_loinc);
        c->relations = hr_block_take(&block, relations, sizeof *c->relations);
        c->relations_of = hr_block_take(&block, items, sizeof *c->relations_of);
    }
    if (c == NULL || c->items == NULL || c->by_code == NULL || c->by_loinc == NULL ||
        c->relations == NULL || c->relations_of == NULL) {
        hr_lines_refuse(&l, "memory is too small");
    } else if (read_catalog(&l, c)) {
        return c;
    }
    if (error != NULL) {
        *error = (struct hr_load_error){l.number, l.bad};
    }
    return NULL;
}

/* A program that has no catalog gets the answers of an empty one. */
static const struct hr_catalog *
given(const struct hr_catalog *catalog)
{
    static const struct hr_catalog none = {0};
    return catalog == NULL ? &none : catalog;
}

size_t
hr_catalog_count(const struct hr_catalog *catalog)
{
    return given(catalog)->count;
}

const struct hr_item *
hr_catalog_at(const struct hr_catalog *catalog, size_t index)
{
    return index < given(catalog)->count ? &catalog->items[index] : NULL;
}

const struct hr_item *
hr_catalog_by_number(const struct hr_catalog *catalog, uint32_t number)
{
    size_t low = 0;
    size_t high = given(catalog)->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (catalog->items[middle].number == number) {
            return &catalog->items[middle];
        }
        if (catalog->items[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return NULL;
}

const struct hr_item *
hr_catalog_by_code(const struct hr_catalog *catalog, struct hr_text code)
{
    const uint32_t found = catalog == NULL ? 0 : catalog->by_code[slot_of_code(catalog, code)];
    return found == 0 ? NULL : &catalog->items[found - 1];
}

const struct hr_item *
hr_catalog_by_loinc(const struct hr_catalog *catalog, struct hr_text loinc)
{
    size_t low = 0;
    size_t high = given(catalog)->loinc_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        const struct hr_item *item = &catalog->items[catalog->by_loinc[middle]];
        int order = hr_text_compare(item->loinc, loinc);
        if (order == 0) {
            return item;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return NULL;
}

const struct relation_row *
hr_catalog_relations(const struct hr_catalog *c, const struct hr_item *item, size_t *count)
{
    const struct relation_range range = c->relations_of[item - c->items];
    *count = range.count;
    return c->relations + range.first;
}

/* ---- how a result answers an order ------------------------------------------- */

/* How an examination `a` answers an order for `b`, if a has this relation to b. */
static enum hr_answer
answer_of(enum relation relation)
{
    static const enum hr_answer answers[RELATION_COUNT] = {
        [RELATION_NARROWER] = HR_ANSWERS_KIND,     [RELATION_NARROWER_IF] = HR_ANSWERS_KIND,
        [RELATION_CLASS_MEMBER] = HR_ANSWERS_KIND, [RELATION_CLASS_MEMBER_IF] = HR_ANSWERS_KIND,
        [RELATION_CONTAINS] = HR_ANSWERS_CONTAINS, [RELATION_COMPONENT] = HR_ANSWERS_PART};
    return answers[relation];
}

/* The same if b has this relation to a.  For a whole class the answer is unknown. */
static enum hr_answer
answer_of_wider(enum relation relation)
{
    return relation == RELATION_COMPONENT ? HR_ANSWERS_CONTAINS
           : relation == RELATION_NARROWER || relation == RELATION_NARROWER_IF
               ? HR_ANSWERS_PERHAPS
               : HR_ANSWERS_NOT;
}

/* The strongest answer that a single relation between the two gives. */
static enum hr_answer
answer_directly(const struct hr_catalog *c, const struct hr_item *ordered,
                const struct hr_item *held)
{
    enum hr_answer best = held == ordered ? HR_ANSWERS_SAME : HR_ANSWERS_NOT;
    size_t count;
    const struct relation_row *r = hr_catalog_relations(c, held, &count);
    for (size_t i = 0; i < count; i++) {
        enum hr_answer answer = answer_of(r[i].relation);
        best = answer > best && hr_text_equal(r[i].to, ordered->code) ? answer : best;
    }
    r = hr_catalog_relations(c, ordered, &count);
    for (size_t i = 0; i < count; i++) {
        enum hr_answer answer = answer_of_wider(r[i].relation);
        best = answer > best && hr_text_equal(r[i].to, held->code) ? answer : best;
    }
    return best;
}

enum hr_answer
hr_catalog_answer(const struct hr_catalog *catalog, const struct hr_item *ordered,
                  const struct hr_item *held)
{
    if (catalog == NULL || ordered == NULL || held == NULL) {
        return HR_ANSWERS_NOT;
    }
    enum hr_answer best = answer_directly(catalog, ordered, held);
    size_t count;
    const struct relation_row *r = hr_catalog_relations(catalog, held, &count);
    for (size_t i = 0; i < count; i++) {
        /* Try two relations, by way of another item: a spine with contrast contains the plain
         * spine, and the plain neck is a kind of that.  But two kinds of the same thing do not
         * answer each other. */
        enum hr_answer first = answer_of(r[i].relation);
        if (first != HR_ANSWERS_KIND && first != HR_ANSWERS_CONTAINS) {
            continue;
        }
        const struct hr_item *between = hr_catalog_by_code(catalog, r[i].to);
        enum hr_answer second = answer_directly(catalog, ordered, between);
        enum hr_answer whole = second < first ? second : first;
        if (whole > best && (second >= HR_ANSWERS_CONTAINS || first == HR_ANSWERS_CONTAINS)) {
            best = whole;
        }
    }
    return best;
}

const struct hr_item *
hr_catalog_whole(const struct hr_catalog *catalog, const struct hr_item *part)
{
    size_t count = 0;
    const struct relation_row *r =
        catalog == NULL || part == NULL ? NULL : hr_catalog_relations(catalog, part, &count);
    for (size_t i = 0; i < count; i++) {
        if (r[i].relation == RELATION_COMPONENT) {
            return hr_catalog_by_code(catalog, r[i].to);
        }
    }
    return NULL;
}
