/* web/order_names.h: collects the order names that programs send and that are not understood,
 * for the operator's to-do list (tokens/usage.h). */
#ifndef NODE_LIVE_ORDER_NAMES_H
#define NODE_LIVE_ORDER_NAMES_H

#include "node/app/web/turn.h"

/* Note a line of an order if it has an unknown name, unless it is too long, may name a patient,
 * or the list is full.  `line` may be NULL. */
void order_names_note(struct turn *turn, const char *line);

/* Remove from the list of unknown order names those that the code map or the catalog now
 * explains. */
void order_names_prune(struct site *site);

#endif
