#include "node/oversight/authority/items/group.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"
#include "node/core/table/fold.h"
#include "node/core/table/sheet.h"
#include "node/results/import/codes/order_items.h"

enum { CLASS_PART, CLASS_NAMES, CLASS_CODES };

struct item_groups {
    struct ordered_book *panels;
    struct sheet classes;
};

enum status
item_groups_new(const struct catalog_texts *tables, struct item_groups **out)
{
    char error[200];
    struct item_groups *groups = *out = xcalloc(1, sizeof *groups);
    TRY(ordered_open(tables->items, tables->names,
                     embedded_find("policy/catalog/orders.csv")->data, &groups->panels));
    return sheet_read(embedded_find("policy/catalog/classes.csv")->data, "classes.csv",
                      &groups->classes, error, sizeof error);
}

void
item_groups_free(struct item_groups *groups)
{
    if (groups != NULL) {
        ordered_close(groups->panels);
        sheet_free(&groups->classes);
        free(groups);
    }
}

static bool
find_panel(const struct item_groups *groups, const char *name, struct item_group *out)
{
    json_auto_t *parts = json_array();
    ordered_read_names(groups->panels, text_view(name), parts);
    const size_t count = json_array_size(parts);

    /* 生化 (biochemistry) means a panel in an order, but a whole discipline in an item list. */
    const bool is_discipline = strcmp(name, "生化") == 0;
    if (count < 2 || count > GROUP_ITEMS_MAX || is_discipline) {
        return false;
    }

    for (size_t i = 0; i < count; i++) {
        out->items[i] = ordered_item(groups->panels, json_array_get(parts, i));
        if (out->items[i] == NULL || out->items[i]->site_open) {
            /* Reject an unknown item, and one whose body site is left open: a row that names
             * one limb must not list all limbs. */
            return false;
        }
    }

    out->count = count;
    return true;
}

static struct view
folded_view(struct view text, struct folded *buffer)
{
    size_t at = 0;
    fold(text, &at, buffer);
    return (struct view){buffer->upper, buffer->count};
}

/* Search `classes` from *row on for a method or site (as `part` says) with the folded `name`.
 * Return that row's codes and advance *row past it, or return NULL if there is none. */
static const char *
next_codes(const struct sheet *classes, const char *part, struct view name, size_t *row)
{
    for (; *row < classes->row_count; ++*row) {
        if (strcmp(sheet_cell(classes, *row, CLASS_PART), part) != 0) {
            continue;
        }
        for (const char *names = sheet_cell(classes, *row, CLASS_NAMES); *names != '\0';) {
            struct folded buffer;
            const struct view one = {(const uint8_t *)names, strcspn(names, "|")};
            if (view_equal(folded_view(one, &buffer), name)) {
                return sheet_cell(classes, (*row)++, CLASS_CODES);
            }
            names += one.count + (names[one.count] == '|');
        }
    }
    return NULL;
}

/* Add the items whose code has one of `methods` and one of `sites` (any site if NULL); both are
 * lists separated by "|".  A site may include its method, because DR.PELVIS shows bones while
 * CT.PELVIS shows organs. */
static void
add_members(const struct item_groups *groups, const char *methods, const char *sites,
            struct item_group *out)
{
    size_t count;
    const struct catalog_item *items =
        catalog_items(codemap_catalog(ordered_map(groups->panels)), &count);
    for (size_t i = 0; i < count; i++) {
        const char *code = items[i].code;
        const struct view method = {(const uint8_t *)code, strcspn(code, ".")};
        const size_t site_at = method.count + (code[method.count] == '.');
        const struct view both = {method.bytes, site_at + strcspn(code + site_at, ".")};
        const bool at_site = sites == NULL || text_is_any(view_from(both, site_at), sites) ||
                             text_is_any(both, sites);
        if (at_site && text_is_any(method, methods)) {
            /* Only built-in items can match, because a network's own codes begin with no
             * method. */
            assert(out->count < GROUP_ITEMS_MAX);
            out->items[out->count++] = &items[i];
        }
    }
}

static bool
find_class(const struct item_groups *groups, struct view method, struct view site,
           struct item_group *out)
{
    size_t row = 0;
    const char *methods = next_codes(&groups->classes, "method", method, &row);
    if (methods == NULL) {
        return false;
    }
    if (site.count == 0) {
        add_members(groups, methods, NULL, out);
        out->may_be_heading = text_is_any(text_view(methods), "DR|CT|MR|US|ENDO|EP");
        return true;
    }

    row = 0;
    for (const char *sites;
         (sites = next_codes(&groups->classes, "site", site, &row)) != NULL;) {
        add_members(groups, methods, sites, out);
    }
    return out->count > 0;
}

bool
item_groups_find(const struct item_groups *groups, const char *name, struct item_group *out)
{
    struct folded buffer;
    struct view text = folded_view(text_view(name), &buffer);
    text = view_from(text, text_begins_any(text, "各部位|各类|全部"));
    text.count -= text_ends_any(text, "检查项目|检查|项目|类");
    *out = (struct item_group){.count = 0};
    for (size_t cut = 0; cut < text.count;) {
        uint32_t letter;
        const struct view head = {text.bytes, cut}, tail = view_from(text, cut);
        if (find_class(groups, tail, head, out) || find_class(groups, head, tail, out)) {
            return true;
        }
        const size_t length = text_next(text, cut, &letter);
        cut += length > 0 ? length : 1;
    }
    return find_panel(groups, name, out);
}
