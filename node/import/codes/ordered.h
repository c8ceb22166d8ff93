/* import/codes/ordered.h: what a doctor orders, as items of the catalog.
 *
 * Orders name panels (血常规), short forms (胸部CT, AST) and several at once (钾 钠 氯,
 * 血常规+CRP). Source: policy/catalog/orders.csv, then the names of the catalog.  Pure. */
#ifndef NODE_IMPORT_ORDERED_H
#define NODE_IMPORT_ORDERED_H

#include <jansson.h>

#include "proto/status.h"
#include "proto/view.h"

struct ordered_book; /* opaque */

/* The three tables of policy/catalog.  STATUS_MALFORMED, STATUS_NO_MEMORY. */
MUST_USE enum status ordered_open(struct view catalog, struct view names, struct view orders,
                                  struct ordered_book **out);
void ordered_close(struct ordered_book *b); /* NULL is allowed */

/* Append an object for each item that `text` orders: "item" is its code, or the text itself if
 * nothing has that name; "panel" is the panel that it belongs to, and "beyond" what that panel
 * has besides the catalog.  An item of a panel that is there already is not added again. */
void ordered_read(const struct ordered_book *b, struct view text, json_t *list);

#endif
