/* commands/adopt.h: hands charter documents to the node as one step of a larger command. */
#ifndef NODE_COMMANDS_ADOPT_H
#define NODE_COMMANDS_ADOPT_H

#include "node/core/net/call.h"

/* Make a call that adopts files, and print only its refusals, even with --json.  This frees
 * `args`, and returns the exit code. */
int adopt_quietly(struct cli *cli, const char *call, json_t *args, const struct view *files,
                  size_t count);

#endif
