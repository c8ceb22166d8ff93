/* Extends an item list to the narrower sides, views and segments of its rows.  Pure.
 *
 * A decision looks up only an item's own code in an annex, so the annex gets a row for each.
 * A narrower item must have whatever the printed row names: its region, side and views, and
 * the words of the model-written policy/catalog/qualifiers.csv, such as 空腹, which may
 * also stand in the row's remark. */
#ifndef NODE_AUTHORITY_ITEMS_NARROWER_H
#define NODE_AUTHORITY_ITEMS_NARROWER_H

#include "node/oversight/authority/items/list.h"

/* Return the row that decides about each item, by the item's index in the catalog; NULL: none.
 * That is the item's own row, or else the strictest of its panel's row and the rows of its
 * nearest wider items.  It may be a row that excludes.  The caller frees the array.
 * `set` must have only built-in items, because a network's item and its twin form a cycle. */
MUST_USE const struct item_row **item_rows_deciding(const struct item_preview *preview,
                                                    const struct policy_set *set);

/* Whether `item` is one kind of `wider`, in a catalog of only built-in items. */
bool item_is_narrower(const struct hr_catalog *catalog, const struct hr_item *item,
                      const struct hr_item *wider);

/* If a remark says nothing but a qualifier, as 须空腹 does, return that; otherwise an empty
 * view. */
struct view item_remark_qualifier(const char *remark);

#endif
