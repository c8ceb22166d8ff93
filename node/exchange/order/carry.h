/* order/carry.h: carries a physician's choices from an earlier page into a changed order.
 *
 * A repeat follows its test to whichever result is now offered.  An acceptance holds only for
 * the same value, and only while nothing new speaks against it.  A carried outcome keeps the
 * decision under which it was logged, so confirming it logs nothing.  Pure. */
#ifndef NODE_ORDER_CARRY_H
#define NODE_ORDER_CARRY_H

#include "node/exchange/order/lines.h"

struct carry {
    const struct order_model *now; /* the changed order, without any outcomes */
    /* The order's choices, which receive the outcomes.  A line that offers a test
     * which she wanted to repeat also gets `turn` as its member "repeated" in now->sent. */
    struct order_choices *choices;
    json_t *open; /* the set of tests on which no page has spoken yet */
    unsigned
        turn; /* The caller may set it to when she last decided on the page that it passes. */
};

/* Begin to carry choices into `now`.  The caller releases the member `open`. */
struct carry carry_begin(const struct order_model *now, struct order_choices *choices);
/* Take what one page says about the open tests.  Pass the page of her latest choice first.  If
 * the page is of another network, its outcomes do not apply, and a repeat only removes the
 * preselection.  But a different decision there overrules the earlier pages. */
void carry_from(struct carry *carry, const struct order_model *earlier, bool same_network);

/* Return whether any outcome of the order was carried. */
bool carry_has_any(const struct order_model *all);
/* Return whether carried choices answer all that an untouched page asks, so that it needs no
 * new confirmation. */
bool carry_settles(const struct order_model *all);

#endif
