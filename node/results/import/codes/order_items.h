/* import/codes/order_items.h: what a doctor orders, as items of the catalog.
 *
 * Orders name panels (血常规), short forms (胸部CT, AST) and several at once (钾 钠 氯,
 * 血常规+CRP).  They may be names of a price list (血清钾测定, CT胸部平扫), or the hospital's
 * own codes, alone or as SYSTEM|CODE.  Sources: the code map, policy/catalog/orders.csv,
 * order_words.h and the names of the catalog.  Nothing is guessed: a name with a word that is
 * not understood stays unknown. Pure. */
#ifndef NODE_IMPORT_CODES_ORDER_ITEMS_H
#define NODE_IMPORT_CODES_ORDER_ITEMS_H

#include "proto/base.h"

#include "node/results/import/codes/codemap.h"
#include "node/results/import/codes/spelling.h"

struct ordered_book; /* opaque: the catalog, panels and code map that orders are read by */

/* Build a book from three CSV tables of policy/catalog.  It may fail with STATUS_MALFORMED or
 * STATUS_TOO_BIG. */
MUST_USE enum status ordered_open(struct view catalog, struct view names, struct view orders,
                                  struct ordered_book **out);
void ordered_close(struct ordered_book *book); /* `book` may be NULL. */

/* Append an object for each item that `text` orders: "item" is its code, or the text itself if
 * nothing has that name; "panel" is the panel that it belongs to, and "beyond" what that panel
 * has besides the catalog; "said" is what the code map says for the text, and "no_test" is true
 * if that is "-"; "words" are those that named an examination, and may state more than its
 * item.  An item of a panel that is there already is not added again. */
void ordered_read(const struct ordered_book *book, struct view text, json_t *list);

/* Like ordered_read, but ignore the code map. */
void ordered_read_names(const struct ordered_book *book, struct view text, json_t *list);

/* Like ordered_read_names, for the members that a dictionary lists for `panel`. */
void ordered_read_members(const struct ordered_book *book, const char *panel, struct view text,
                          json_t *list);

/* Is this list from ordered_read non-empty, with a catalog item for every entry? */
bool ordered_are_known(const struct ordered_book *book, const json_t *list);
/* Does this entry from ordered_read need the operator's explanation?  An unknown one does,
 * unless it is marked "no_test" or is a bare modality such as CT. */
bool ordered_is_open(const struct ordered_book *book, const json_t *one);

/* Find the word that keeps a name unknown, and that a `word` row of the code map could explain.
 */
bool ordered_unknown_word(const struct ordered_book *book, const char *name,
                          char word[SPELLING_CHARS]);
/* Return a new array of the codes of items that an unknown name is likely to include. */
json_t *ordered_choices(const struct ordered_book *book, const char *name);

/* Return the catalog item of an entry from ordered_read, or NULL if it is unknown. */
const struct catalog_item *ordered_item(const struct ordered_book *book, const json_t *one);

/* Does the code map say that this code orders something?  A row with "-" gives false.  `system`
 * may be empty. */
bool ordered_is_local(const struct ordered_book *book, struct view system, struct view code);

/* The book's code map.  It has no rows until the caller adds the hospital's. */
struct codemap *ordered_map(const struct ordered_book *book);

/* A row of orders.csv: a panel, or a short name of one item. */
struct ordered_panel {
    const char *names, *items, *beyond; /* `names` are separated by "|", `items` by spaces. */
};

/* Return row `index` of orders.csv, or NULL past the end. */
const struct ordered_panel *ordered_panel_at(const struct ordered_book *book, size_t index);

#endif
