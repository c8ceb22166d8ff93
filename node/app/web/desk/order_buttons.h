/* web/desk/order_buttons.h: the two buttons that decide an order.  The main one confirms the
 * choices, and the other keeps the whole order because the patient's condition has changed. */
#ifndef NODE_WEB_DESK_ORDER_BUTTONS_H
#define NODE_WEB_DESK_ORDER_BUTTONS_H

#include "node/app/web/desk/desk.h"

/* The field that the second button sends. */
#define ORDER_CONDITION_CHANGED "condition_changed"

void order_buttons_put(const struct desk *desk);

/* Return the attribute by which order.js knows a line whose acceptance removes no test from the
 * order, or "". */
const char *order_buttons_mark(const struct desk *desk, const struct line *line);

/* Return the attribute by which order.js knows that an element needs a choice or a tick, or "".
 */
const char *order_buttons_need(const struct line *line);

/* Change a line's tick and the `fields` of its form as the second button does. */
void order_buttons_keep_line(const struct line *line, struct order_choices *choices,
                             json_t *fields);

/* Return whether a repeat needs a signature that the form lacks.  Whoever presses the second
 * button has not met that field. */
bool order_buttons_lack_signer(const struct order_model *order);

#endif
