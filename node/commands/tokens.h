/* commands/tokens.h: the tokens of a home (live/token.h). */
#ifndef NODE_COMMANDS_TOKENS_H
#define NODE_COMMANDS_TOKENS_H

#include "node/commands/cli.h"
#include "node/home/file_io.h"
#include "node/live/token.h"

/* Read HOME/tokens; a home without this file has none.  False: `error` has one line. */
bool tokens_load(const char *home, struct live_tokens *out, char error[FILE_ERROR_CHARS]);

/* Make a token and store its hash.  `name` may be NULL.  False: an error was written. */
MUST_USE bool tokens_issue(struct cli *cli, enum live_role role, const char *name,
                           char text[LIVE_TOKEN_CHARS], struct live_token *out);

#endif
