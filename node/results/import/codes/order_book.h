/* import/codes/order_book.h: resolves a single order name to a panel or an item.  Private to
 * this folder.  Pure. */
#ifndef NODE_IMPORT_CODES_ORDER_BOOK_H
#define NODE_IMPORT_CODES_ORDER_BOOK_H

#include "node/results/import/codes/order_items.h"

/* The panel or the item that an order name means.  Both are NULL if the name is unknown. */
struct order_meaning {
    const struct ordered_panel *panel;
    const struct catalog_item *item;
};

/* Cut the first part off `rest`, up to a separator outside brackets.  `ends` lists the
 * separators, joined by "|". */
struct view order_take_part(struct view *rest, const char *ends);
#define ORDER_SUM_SIGNS "+|＋|/|&"
#define ORDER_LIST_SIGNS ",|，|、|;|；|\n|\r"
#define ORDER_BLANKS " |\t|　"

bool order_is_known(struct order_meaning meaning);
struct order_meaning order_find(const struct ordered_book *book, struct view name);

/* Does the text list a laboratory test, as 胸片,Cr does, or a numeric hospital code?  The
 * parser of examinations would skip those parts. */
bool order_lists_other_than_examinations(const struct ordered_book *book, struct view text);

/* Return the count that a name states, as 肝功7项 does, or 0. */
uint32_t order_count(struct view name);

/* Return a new array of the item codes of panels that have a name beginning with the stem of
 * `name`.  A stem shorter than two Chinese characters matches none. */
json_t *order_kin(const struct ordered_book *book, struct view name);

/* Return whether `name` adds nothing to the names of `meaning`.  For example, 乙肝病毒定量 adds
 * nothing to HBV-DNA. */
bool order_says_no_more(const struct ordered_book *book, struct view name,
                        struct order_meaning meaning);

#endif
