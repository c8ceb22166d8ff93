/* lookup/cli/typed_answer.h: reads the daemon's answer to a look-up. */
#ifndef NODE_LOOKUP_CLI_TYPED_ANSWER_H
#define NODE_LOOKUP_CLI_TYPED_ANSWER_H

#include "node/core/commands/cli.h"
#include "node/exchange/order/answer.h"

/* Unpack an answer into `out`, which stays empty after a failure.  The texts of rules come from
 * the packs of this program and this home. */
MUST_USE enum status typed_answer_read(struct cli *cli, struct view bytes,
                                       struct order_answer *out);

/* Divide the ordered `items` into lines, as order_divide does. */
MUST_USE json_t *typed_answer_lines(struct cli *cli, const struct order_answer *answer,
                                    const json_t *items);

#endif
