/* performers.h: names the outside laboratories that measured some results. */
#ifndef NODE_WEB_DESK_PERFORMERS_H
#define NODE_WEB_DESK_PERFORMERS_H

#include "node/app/web/desk/phrase.h"
#include "node/exchange/order/rows.h"

/* Add a result to `performers`, which begins as an empty object. */
void performers_add(json_t *performers, const struct order_row *row);

/* Name each outside laboratory, with its tests unless it measured all results.  The phrase is
 * empty if there is none. */
struct phrase performers_phrase(json_t *performers);

#endif
