/* recall/cli/recall.h: huren recall.  Its action `overdue` is an audit of the exchange logs, so
 * the audit defines the command, and passes in the function that finds those rows. */
#ifndef NODE_RECALL_CLI_RECALL_H
#define NODE_RECALL_CLI_RECALL_H

#include "node/results/questions/cli/question.h"

/* Append the rows of `huren recall overdue` to `rows`, and return its exit code.  `args` has
 * the question's arguments, and "no_values" if report numbers must be left out. */
typedef int recall_find_overdue(struct cli *cli, const json_t *args, json_t *rows);

int recall_command(struct cli *cli, int argc, char **argv, recall_find_overdue *find_overdue);
int recall_answer(struct cli *cli, const struct ask *a, const json_t *question,
                  recall_find_overdue *find_overdue);

#endif
