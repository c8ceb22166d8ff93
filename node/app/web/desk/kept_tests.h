/* web/desk/kept_tests.h: tells the daemon which tests stay in an order without a choice, so
 * that it can end their earlier acceptances (lookup/daemon/acceptance.h).
 *
 * That happens at the call `orders`, and when a typed order is confirmed.  A page that is
 * merely reloaded after the signature cannot put a test back into the order. */
#ifndef NODE_WEB_DESK_KEPT_TESTS_H
#define NODE_WEB_DESK_KEPT_TESTS_H

#include "node/app/web/turn.h"
#include "node/exchange/order/lines.h"

/* Add one view's tests to `kept`.  A test with an outcome in any view is not kept. */
void kept_tests_add(json_t *kept, const struct order_model *order, const json_t *question);

/* `is_final` is false for a link that she has yet to open.  After a failure, the next call of
 * `orders` tells the daemon again.  Any session or link may have ended afterwards. */
void kept_tests_tell(struct turn *turn, const json_t *kept, bool is_final);

#endif
