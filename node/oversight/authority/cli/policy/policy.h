/* authority/cli/policy/policy.h: the subcommands of `huren policy`, by file. */
#ifndef NODE_COMMANDS_POLICY_H
#define NODE_COMMANDS_POLICY_H

#include "node/core/commands/cli.h"

/* authority/cli/policy/items.c */
int cmd_policy_items(struct cli *cli, int argc, char **argv);

/* authority/cli/policy/packs.c */
int cmd_policy_list(struct cli *cli, int argc, char **argv);
int cmd_policy_check(struct cli *cli, int argc, char **argv);
int cmd_policy_build(struct cli *cli, int argc, char **argv);
int cmd_policy_export(struct cli *cli, int argc, char **argv);

/* authority/cli/policy/simulate.c, which also holds `adopt` */
int cmd_policy_simulate(struct cli *cli, int argc, char **argv);
int cmd_policy_adopt(struct cli *cli, int argc, char **argv);

/* authority/cli/policy/facts.c */
int cmd_policy_facts(struct cli *cli, int argc, char **argv);

#endif
