/* packs.h: the rule packs that a command uses for decisions. */
#ifndef NODE_COMMANDS_PACKS_H
#define NODE_COMMANDS_PACKS_H

#include "node/core/commands/cli.h"
#include "node/results/rules/home.h"

/* Load the packs built into this program and those of the home; a daemon may run.  If the
 * home cannot be read, a warning is written and the command goes on without it.  False: an
 * error was written. */
MUST_USE bool policy_home_load(struct cli *cli, struct policy_set **out);

/* The catalog and the packs that this process has needed so far.  They are kept until it ends:
 * a pack is known by the hash of its text, so none of them can become outdated. */
struct policy_set *packs_kept(void);
/* Add the items of the home's networks to a set.  Without a readable store it adds none. */
void packs_add_items(const struct cli *cli, struct policy_set *set);
/* The tables of the kept catalog, with the items that the home has now. */
const struct catalog_texts *packs_tables(const struct cli *cli);
/* See that they have the pack with this hash, of this program or of the home, and prefer it to
 * other versions. */
void packs_need(struct cli *cli, const uint8_t hash[HASH_BYTES]);

#endif
