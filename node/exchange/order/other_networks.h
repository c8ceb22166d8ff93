/* order/other_networks.h: what the answers of the hospital's other networks add to an order.
 *
 * Answers are never merged, because each network has its own rules and logs.  Another answer
 * only adds caveats, whose button leads to that network.  Pure. */
#ifndef NODE_ORDER_OTHER_NETWORKS_H
#define NODE_ORDER_OTHER_NETWORKS_H

#include "node/exchange/lookup/later_reports.h"
#include "node/exchange/order/answer.h"

/* Compare each of answer->others with `answer`, add the caveats, and set answer->news. */
void other_networks_compare(struct order_answer *answer);
/* Return whether `result`, from another network, is another hospital's result that is not void,
 * and that `answer` neither has nor counts as skipped history. */
bool other_networks_is_news(const Hr__Answer__Lookup *answer, const Hr__Answer__Result *result);
/* The reports that follow a result (lookup/sequel.h), and that only other networks have.  Their
 * strings live as long as the answer.  A doubted report has no name and no impression. */
struct later_elsewhere {
    Hr__Answer__LaterReport reports[LATER_REPORTS_MAX];
    const char *networks[LATER_REPORTS_MAX];
    size_t count;
};
struct later_elsewhere other_networks_later_reports(const struct order_answer *answer,
                                                    const Hr__Answer__Result *result);
/* Return the ID of the decision under which `result` can be accepted in `network`, or "". */
const char *other_networks_decision(const struct order_answer *answer, const char *network,
                                    const Hr__Answer__Result *result);
/* Return the message to show after a confirmation if results in `network` still need a
 * response. */
MUST_USE json_t *other_networks_open_text(const char *network);
/* Return a message if another network has, or may have, a result of the ordered `item`.
 * Otherwise return `absence`. */
const char *other_networks_absence(const struct order_answer *answer, const char *item,
                                   const char *absence);

#endif
