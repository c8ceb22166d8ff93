/* commands/token_file.h: how a command reads and changes HOME/tokens, and logs the change.
 *
 * A function that returns false has written an error. */
#ifndef NODE_COMMANDS_TOKEN_FILE_H
#define NODE_COMMANDS_TOKEN_FILE_H

#include "node/core/commands/cli.h"
#include "node/core/tokens/changes_io.h"

/* Lock the token file and load it.  Returns a descriptor that holds the lock until it is
 * closed, or -1 after printing an error.  The lock keeps a concurrent change from undoing a
 * revocation. */
MUST_USE int token_file_lock(struct cli *cli, struct live_tokens *tokens);
MUST_USE bool token_file_load(struct cli *cli, struct live_tokens *tokens);
/* Write the changes to the token log, save the tokens, and record an event for each change. */
MUST_USE bool token_file_commit(struct cli *cli, const struct live_tokens *tokens,
                                json_t *changes, const char *person);
/* Revoke *token and add that to `changes`, unless *token is already revoked. */
void token_file_revoke(json_t *changes, struct live_token *token);
/* Revoke every bound token that has the same holder as *token and one of `roles`, except the
 * caller's own token. */
void token_file_revoke_holder(const struct cli *cli, struct live_tokens *tokens,
                              json_t *changes, const struct live_token *token, unsigned roles);
MUST_USE bool token_file_has_room(struct cli *cli, const struct live_tokens *tokens,
                                  size_t more);
/* Give *token a new secret, returned in `text`, and append it to `tokens`.  Its ID is made
 * unique, because sessions know a token only by its ID, and random IDs are likely to collide
 * among 100,000 tokens. */
void token_file_add(struct cli *cli, struct live_tokens *tokens, struct live_token *token,
                    char text[LIVE_TOKEN_CHARS]);

#endif
