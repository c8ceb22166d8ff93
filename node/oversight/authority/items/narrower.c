#include "node/oversight/authority/items/narrower.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"
#include "node/results/import/codes/examination_words.h"
#include "policy/catalog.h"
#include "policy/text.h"

struct extension {
    const struct hr_catalog *catalog;
    /* For each index in the catalog, the list's row for that item, or NULL. */
    const struct item_row **printed;
};

/* Cut the next qualifier's words off the text of qualifiers.csv.  Begin with a zeroed `rest`.
 */
static bool
next_qualifier(struct view *rest, char words[ITEM_TEXT_BYTES])
{
    struct view line;
    if (rest->bytes == NULL) {
        *rest = embedded_find("policy/catalog/qualifiers.csv")->data;
        (void)text_next_line(rest, &line); /* Skip the line of headings. */
    }
    if (!text_next_line(rest, &line)) {
        return false;
    }
    text_show(line, words, ITEM_TEXT_BYTES);
    return true;
}

static bool
has_qualifiers(const char *name, const char *printed)
{
    char words[ITEM_TEXT_BYTES];
    for (struct view rest = {0}; next_qualifier(&rest, words);) {
        if (text_has_any(text_view(printed), words) && !text_has_any(text_view(name), words)) {
            return false;
        }
    }
    return true;
}

struct view
item_remark_qualifier(const char *remark)
{
    struct view text = text_view(remark);
    text = view_from(text, text_begins_any(text, "仅限|只限|限|仅|必须|须|需要|需|要求|应"));
    text.count -= text_ends_any(text, "。");
    text.count -= text_ends_any(text, "采血|抽血|采样|标本|状态|检测|结果");

    char words[ITEM_TEXT_BYTES];
    for (struct view rest = {0}; next_qualifier(&rest, words);) {
        const size_t length = text_begins_any(text, words);
        if (length > 0 && (length == text.count || text_is(view_from(text, length), "重建"))) {
            return text;
        }
    }
    return text_view("");
}

/* Whether the qualifiers in the row's remark narrow it.  An exclusion stays whole, and a remark
 * such as 无需空腹 or 空腹或餐后均可 demands nothing. */
static bool
is_narrowed_by_remark(const struct item_row *row)
{
    if (row->fate == ITEM_EXCLUDED) {
        return false;
    }
    return !text_has_any(text_view(row->remark),
                         "非|无需|无须|不需|不必|不限|不要求|或|均可|除外");
}

static struct examination
all_stated(const struct examinations *reading)
{
    struct examination all = {0};
    for (size_t i = 0; i < reading->count; i++) {
        all.traits |= reading->at[i].traits;
        all.sides |= reading->at[i].sides;
    }
    return all;
}

/* Return whether the narrower `item` has the qualifiers, side and views that `row` prints for
 * the item `wider`.  For example, the row 胸部正位 (frontal chest film) does not cover a
 * lateral film. */
static bool
has_what_row_names(const struct hr_item *item, const struct hr_item *wider,
                   const struct item_row *row)
{
    char name[ITEM_TEXT_BYTES], wider_name[ITEM_TEXT_BYTES];
    snprintf(name, sizeof name, "%.*s", (int)item->name_zh.size, item->name_zh.bytes);
    snprintf(wider_name, sizeof wider_name, "%.*s", (int)wider->name_zh.size,
             wider->name_zh.bytes);
    const bool is_named = !row->of_group && !hr_text_is(wider->code, row->text);
    if (!has_qualifiers(name, is_named ? row->text : wider_name) ||
        (is_narrowed_by_remark(row) && !has_qualifiers(name, row->remark))) {
        return false;
    }
    if (!is_named || item->kind != HR_IMAGING) {
        return true;
    }

    const struct examinations study = examinations_of_item(row->code, name),
                              listed = examinations_of_item(row->code, row->text),
                              general = examinations_of_item(row->code, wider_name);
    const struct examination has = all_stated(&study), asked = all_stated(&listed);

    /* These traits need not appear in the narrower item's name.  They include sequences, which
     * the name of a side or segment never states. */
    const uint64_t implied =
        all_stated(&general).traits | TRAIT_PLAIN | words_traits(ROLE_SEQUENCE);
    const bool has_side = (asked.sides & ~has.sides) == 0;
    const bool names_one_part = wider->site_open && !text_has(text_view(row->text), "四肢");
    return (asked.traits & ~implied & ~has.traits) == 0 && has_side &&
           (!names_one_part || examinations_could_be(&study, &listed));
}

bool
item_is_narrower(const struct hr_catalog *catalog, const struct hr_item *item,
                 const struct hr_item *wider)
{
    size_t count;
    const struct relation_row *row = hr_catalog_relations(catalog, item, &count);
    for (size_t i = 0; i < count; i++) {
        if (row[i].relation != RELATION_NARROWER && row[i].relation != RELATION_NARROWER_IF) {
            continue;
        }
        const struct hr_item *next = hr_catalog_by_code(catalog, row[i].to);
        if (next == wider || item_is_narrower(catalog, next, wider)) {
            return true;
        }
    }
    return false;
}

static bool
stands_for(const struct extension *extension, size_t wider, const struct hr_item *item)
{
    return extension->printed[wider] != NULL &&
           item_is_narrower(extension->catalog, item, &extension->catalog->items[wider]) &&
           has_what_row_names(item, &extension->catalog->items[wider],
                              extension->printed[wider]);
}

/* Return whether a more specific row than that of `wider`, not a panel's or class's, covers
 * `item`.  For example, the row for the knee decides about the left knee, whatever the row for
 * all limbs says. */
static bool
has_nearer_row(const struct extension *extension, size_t wider, const struct hr_item *item)
{
    for (size_t i = 0; i < extension->catalog->count; i++) {
        if (extension->printed[i] != NULL && !extension->printed[i]->of_group &&
            stands_for(extension, i, item) &&
            item_is_narrower(extension->catalog, &extension->catalog->items[i],
                             &extension->catalog->items[wider])) {
            return true;
        }
    }
    return false;
}

static const struct item_row *
deciding_row(const struct extension *extension, size_t index)
{
    const struct hr_item *item = &extension->catalog->items[index];
    const struct item_row *best = extension->printed[index];
    if (best != NULL && !best->of_group) {
        return best;
    }
    for (size_t i = 0; i < extension->catalog->count; i++) {
        if (stands_for(extension, i, item) &&
            (best == NULL ||
             item_row_leniency(extension->printed[i]) < item_row_leniency(best)) &&
            !has_nearer_row(extension, i, item)) {
            best = extension->printed[i];
        }
    }
    return best;
}

const struct item_row **
item_rows_deciding(const struct item_preview *preview, const struct policy_set *set)
{
    const struct hr_catalog *catalog = policy_set_catalog(set);
    assert(policy_set_network_item(set, 0, NULL) == NULL);
    const struct extension extension = {catalog,
                                        xcalloc(catalog->count, sizeof(struct item_row *))};
    const struct item_row **deciding = xcalloc(catalog->count, sizeof(struct item_row *));
    for (const struct item_row *row = preview->rows; row < preview->rows + preview->count;
         row++) {
        const struct hr_item *item = policy_set_item(set, row->code);
        if (item != NULL && row->fate != ITEM_OTHER) {
            extension.printed[item - catalog->items] = row;
        }
    }

    for (size_t i = 0; i < catalog->count; i++) {
        deciding[i] = deciding_row(&extension, i);
    }

    free(extension.printed);
    return deciding;
}
