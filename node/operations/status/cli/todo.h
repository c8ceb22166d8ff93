/* status/cli/todo.h: prints the operator's tasks (net/todo.h) for commands. */
#ifndef NODE_STATUS_CLI_TODO_H
#define NODE_STATUS_CLI_TODO_H

#include "node/core/commands/cli.h"

/* Print one warning with its urgency, its start time and the command that helps, and optionally
 * its network. */
void todo_print(struct cli *cli, const json_t *status, bool names_network);

#endif
