/* order/fit.h: applies lookup/fit.h to the rows of an order.  Pure. */
#ifndef NODE_ORDER_FIT_H
#define NODE_ORDER_FIT_H

#include "node/exchange/lookup/fit.h"
#include "node/exchange/order/rows.h"

static inline struct result
row_result(const struct order_row *row)
{
    return (struct result){row->report, row->measured};
}

/* An unopened report and one on paper state nothing, and so fit every order. */
static inline struct comparison
order_compare(const struct policy_set *policy, const struct order_subject *order,
              const struct order_row *row)
{
    if (!row->opened || row->result->paper) {
        return (struct comparison){FIT_FITS, ""};
    }
    return fit_compare(policy, row->asked, order, row_result(row));
}

#endif
