/* lookup/cli/comparison.h: repeats a look-up in the hospital's other networks, for every
 * interface.  Their answers add only caveats (order/other_networks.h).
 *
 * A page's or card's question may have these members besides those of questions/ask.c:
 *
 *   all_networks  Whether to compare, in place of the default.
 *   can_switch    The physician can answer in the other network, so its results are eligible.
 *   prompts       The object of lookup/prompts.h, which the comparison extends.
 *   lines         The order as it was given, if `items` has further tests.
 *   whole_lines   As in struct order_state, and so is `noted`. */
#ifndef NODE_LOOKUP_CLI_COMPARISON_H
#define NODE_LOOKUP_CLI_COMPARISON_H

#include "node/core/commands/caller.h"
#include "node/exchange/order/answer.h"

bool comparison_is_wanted(const json_t *question);

/* Ask the networks that `answer` names, and add what they say to it.  `sent` has the arguments
 * that `caller` sent for `question`. */
void comparison_add(struct cli *cli, struct caller *caller, const json_t *question,
                    json_t *sent, struct order_answer *answer);

#endif
