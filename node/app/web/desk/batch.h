/* web/desk/batch.h: sends the outcomes of a physician's page to the daemon. */
#ifndef NODE_WEB_BATCH_H
#define NODE_WEB_BATCH_H

#include "node/app/web/turn.h"
#include "node/exchange/order/lines.h"

/* The exit code of a request that the node refused. */
enum { OUTCOME_REFUSED = 1 };

/* Outcomes that are logged in one commit, or not at all. */
struct batch {
    json_t *accepted, *repeated; /* arrays of decision ids */
    struct repeat_reason reason;
    enum cause cause; /* why the page did not preselect the repeated results */
    /* One of the batch's results.  If the cause is age, it is the result that is too old. */
    const struct order_row *row;
    bool alone, assisted;
    /* The order line, or NULL if the batch has a single result (`alone`) or joins several
     * lines. */
    const struct line *line;
    /* If the batch's one acceptance is logged in another network, an array with its decision id
     * there.  Otherwise NULL. */
    json_t *there;
};

/* Send the request `outcome`, and return its exit code. *why is NULL on success.  Other
 * requests are served meanwhile, so *view is looked up again, and becomes NULL if the view is
 * gone. */
int outcome_call(struct turn *turn, struct live_view **view, json_t *args, json_t *internal,
                 char **why);

/* Return the arguments that record `what` for all `decisions`, or NULL if there are none. */
json_t *outcome_args(const json_t *decisions, const char *what);

/* Add a result to the batch unless the same outcome is already recorded, so that a form that is
 * sent twice records it once. */
void batch_add(struct batch *batch, const struct order_row *row, enum row_outcome outcome);

/* Whether two batches fit into one call, which has one reason for all repeats and one
 * `assisted` flag. */
bool batch_can_share_call(const struct batch *a, const struct batch *b);

/* Record a batch.  An acceptance is logged in the network that prompts for its item, if that
 * network has the same result.  This answers the prompt, and counts the report in only one
 * network. */
int batch_record(struct turn *turn, struct live_view **view, const struct batch *batch,
                 char **why);

#endif
