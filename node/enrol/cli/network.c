/* enrol/cli/network.c: the subcommands of huren network. */
#include "node/enrol/cli/network.h"

int
cmd_network(struct cli *cli, int argc, char **argv)
{
    static const struct cli_command commands[] = {{"create", cmd_network_create},
                                                  {"invite", cmd_network_invite},
                                                  {"list", cmd_network_list},
                                                  {"refuse", cmd_network_refuse},
                                                  {NULL, NULL}};
    return cli_subcommand(cli, commands, argc, argv);
}
