/* Writes a confirmed item list as the two parts of an annex. */
#include "proto/base.h"

#include "node/oversight/authority/items/narrower.h"
#include "proto/page.h"

static bool
is_listed(const struct item_row *row)
{
    return row->fate == ITEM_UNDERSTOOD || row->fate == ITEM_NEW;
}

/* Write the CSV cells code, limit_days and citation.  `listing` is the row that lists the item;
 * if it is NULL, the last two cells are empty. */
static void
put_listing(struct page *out, const char *code, const struct item_row *listing)
{
    page_put(out, "%s,", code);
    if (listing != NULL && listing->limit_days != ITEM_NO_LIMIT) {
        page_put(out, "%d", (int)listing->limit_days);
    }
    page_put(out, ",");
    page_put_csv(out, listing == NULL ? "" : listing->citation);
}

static void
put_later(struct page *out, const char *code, const struct item_row *listing,
          const struct network_item *item)
{
    if (out->size == 0) {
        page_put(out, "code,limit_days,citation,listed");
        for (size_t i = 1; i < NETWORK_ITEM_FIELDS; i++) {
            page_put(out, ",%s", network_item_column(i));
        }
        page_put(out, "\n");
    }
    put_listing(out, code, listing);
    page_put(out, ",%s", listing != NULL ? "yes" : "");
    for (size_t i = 1; i < NETWORK_ITEM_FIELDS; i++) {
        page_put(out, ",");
        page_put_cell(out, network_item_get(item, i));
    }
    page_put(out, "\n");
}

static const struct item_row *
listing_of(const struct item_preview *preview, struct hr_text code)
{
    for (size_t i = 0; i < preview->count; i++) {
        if (is_listed(&preview->rows[i]) && strlen(preview->rows[i].code) == code.size &&
            memcmp(preview->rows[i].code, code.bytes, code.size) == 0) {
            return &preview->rows[i];
        }
    }
    return NULL;
}

static void
put_built_in(struct page *known, const struct hr_item *item, const struct item_row *listing)
{
    char code[CODE_CHARS_MAX + 1];
    if (listing == NULL || !is_listed(listing)) {
        return;
    }
    snprintf(code, sizeof code, "%.*s", (int)item->code.size, item->code.bytes);
    put_listing(known, code, listing);
    page_put(known, "\n");
}

/* Write the listed rows in their printed order, and then the narrower items that they cover.
 * Built-in items go to `known`, and the network's own to `later`. */
static void
put_rows(const struct item_preview *preview, struct page *known, struct page *later)
{
    struct policy_set *built_in = policy_set_load_catalog();
    const struct hr_catalog *catalog = policy_set_catalog(built_in);
    const struct item_row **unwritten = item_rows_deciding(preview, built_in);
    for (const struct item_row *row = preview->rows; row < preview->rows + preview->count;
         row++) {
        const struct hr_item *item = policy_set_item(built_in, row->code);
        if (is_listed(row) && item == NULL) {
            put_later(later, row->code, row, &row->item);
        } else if (is_listed(row)) {
            const ptrdiff_t index = item - hr_catalog_at(catalog, 0);
            put_built_in(known, item, unwritten[index]);
            unwritten[index] = NULL;
        }
    }

    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        put_built_in(known, hr_catalog_at(catalog, i), unwritten[i]);
    }

    free(unwritten);
    policy_set_free(built_in);
}

enum status
item_list_write(const struct item_preview *preview, const struct policy_set *set, char **first,
                char **more)
{
    struct page known = {.size = 0}, later = {.size = 0};
    const struct network_item *item;
    const struct hr_item *twin;
    *first = *more = NULL;
    if (preview->of[ITEM_TO_CONFIRM] > 0 ||
        preview->of[ITEM_UNDERSTOOD] + preview->of[ITEM_NEW] == 0) {
        return STATUS_REFUSED;
    }

    page_put(&known, "code,limit_days,citation\n");
    page_put(&later, "%s", "");
    put_rows(preview, &known, &later);

    /* Add the network's items that the list omits.  If the catalog has since gained an
     * equivalent item (`twin`) that is listed, list the network's item too, to cover its
     * earlier results. */
    for (size_t i = 0; (item = policy_set_network_item(set, i, &twin)) != NULL; i++) {
        if (listing_of(preview, (struct hr_text){item->code, strlen(item->code)}) == NULL) {
            put_later(&later, item->code, twin == NULL ? NULL : listing_of(preview, twin->code),
                      item);
        }
    }

    *first = page_take(&known);
    *more = page_take(&later);
    return STATUS_OK;
}
