/* commands/token_rules.h: who may give which access to whom.
 *
 * A function that returns false has written an error. */
#ifndef NODE_COMMANDS_TOKEN_RULES_H
#define NODE_COMMANDS_TOKEN_RULES_H

#include "node/core/commands/cli.h"
#include "node/core/tokens/token.h"

MUST_USE bool token_may_bind(struct cli *cli, const struct live_token *token, const char *name);
/* Whether the caller may give or extend access for the person `name`.  At sign-in level 3, the
 * holder of a token cannot change their own access. */
MUST_USE bool token_may_give_to(struct cli *cli, const char *name);
MUST_USE bool token_may_name(struct cli *cli, const struct live_token *token, const char *name);
MUST_USE bool token_member_may_have(struct cli *cli, const struct live_token *token);
/* Warn about each person (a key of `persons`) who has a revoked token and no later one with all
 * roles of *token.  At a terminal, ask whether to restore their access.  Call this without the
 * token file's lock, so that the prompt delays no revocation. */
MUST_USE bool token_may_readmit(struct cli *cli, const json_t *persons,
                                const struct live_token *token);

#endif
