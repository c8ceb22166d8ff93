/* authority/items/row.h: what one name in an item list means.  Internal to authority/items. */
#ifndef NODE_AUTHORITY_ITEMS_ROW_H
#define NODE_AUTHORITY_ITEMS_ROW_H

#include "node/oversight/authority/items/answers.h"
#include "node/oversight/authority/items/group.h"

enum item_column {
    COLUMN_NAME,
    COLUMN_CODE,
    COLUMN_LIMIT,
    COLUMN_CITATION,
    COLUMN_GROUP,
    COLUMN_SPECIMEN,
    COLUMN_UNIT,
    COLUMN_LOINC,
    COLUMN_ENGLISH,
    COLUMN_ABBREVIATION,
    COLUMN_SENSITIVE,
    COLUMN_RECOGNIZED,
    COLUMN_IS_NEW,
    COLUMN_REMARK,
    ITEM_COLUMNS
};

/* The places around a row whose texts give it context, from the nearest (its group column) to
 * the farthest (the title). */
enum item_context { IN_COLUMN, IN_SUBGROUP, IN_GROUP, IN_UPPER, IN_SHEET, IN_TITLE, CONTEXTS };

/* The cells and the context of one row of an item list.  A missing text is "", never NULL. */
struct item_cells {
    const char *cell[ITEM_COLUMNS];
    const char *context[CONTEXTS];
};

struct item_names; /* opaque: the catalog, the names that regulations print, and the answers */

MUST_USE enum status item_names_new(const struct item_answers *answers,
                                    const struct policy_set *set, struct item_names **out);
void item_names_free(struct item_names *item_names);

/* Return whether `name` is answered as an item, or identifies one catalog item in the context
 * of the row `cells`. */
bool item_is_known(const struct item_names *names, const struct item_cells *cells,
                   const char *name);

/* Return the catalog item that `name` identifies, if it has no word that might say more; or
 * NULL. */
const struct catalog_item *item_plainly_named(const struct item_names *names,
                                              const struct item_cells *cells, const char *name);

/* Identify the item that row->text names.  Sets the row's `fate`, `code`, `suggestion` and
 * `item` as they apply, and raises doubts. */
void item_identify(const struct item_names *names, const struct item_cells *cells,
                   struct item_row *row);

/* Find the items of a name that stands for a panel or class.  Returns false if it does not, if
 * the catalog, the row or an answer makes one item of it, or if an unconfirmed panel does not
 * fit the row's context. */
bool item_expand(const struct item_names *names, const struct item_cells *cells,
                 const char *name, struct item_group *out);

/* Fill `row` with `member`, one of the items that item_expand found for a panel or class. */
void item_take_member(const struct item_names *names, const struct item_cells *cells,
                      const struct catalog_item *member, struct item_row *row);

#endif
