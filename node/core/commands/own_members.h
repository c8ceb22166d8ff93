/* own_members.h: the institutions for which this node acts, as a client sees them. */
#ifndef NODE_COMMANDS_OWN_MEMBERS_H
#define NODE_COMMANDS_OWN_MEMBERS_H

#include "node/core/commands/cli.h"

/* Fetch the list of this node's institution and clinics (acting_members_json in
 * engine/acting.h).  Returns NULL after printing an error, for example if cli->member is not a
 * clinic of this node. */
MUST_USE json_t *own_members_ask(struct cli *cli);

/* Check cli->member, and clear it if it names the node itself.  False: an error was written. */
MUST_USE bool own_members_check(struct cli *cli);

/* Return the row of own_members_ask for cli->member (the node's own row for ""), or NULL.  The
 * caller releases it. */
MUST_USE json_t *own_members_acting(struct cli *cli);
/* If `answer` has `other_hosts`, tell the user to repeat the command at those hosts. */
void own_members_print_hosts(struct cli *cli, const json_t *answer);

#endif
