/* setup/cli/network.h: the subcommands of `huren network` that found a network and invite. */
#ifndef NODE_ENROL_CLI_NETWORK_H
#define NODE_ENROL_CLI_NETWORK_H

#include "node/core/commands/cli.h"
#include "node/oversight/enrol/hospitals_io.h"

int cmd_network_create(struct cli *cli, int argc, char **argv);
int cmd_network_invite(struct cli *cli, int argc, char **argv);
int cmd_network_list(struct cli *cli, int argc, char **argv);
int cmd_network_refuse(struct cli *cli, int argc, char **argv);

/* Read a table of hospitals, and warn about the parts that were skipped.  The caller frees
 * list->at.  Return false after printing an error. */
MUST_USE bool invite_read(struct cli *cli, const char *path, const struct cli_values *means,
                          struct hospitals *list);

/* Give each hospital that has no code a new one, made of the region and a serial number.  Avoid
 * the codes in `taken` and in the charter `charter`, which may be NULL.  Return the number of
 * codes assigned. */
size_t invite_number(struct hospitals *list, const char *region, const struct charter *charter,
                     const struct enrol_record *taken, size_t taken_count);

/* Print the hospitals, and warn about missing levels, ownerships, cities and telephone numbers.
 * `numbered` is the number of hospitals whose code was generated.  The short form has only
 * the rows that a warning about codes, levels, ownerships or cities may concern. */
void invite_show(struct cli *cli, const struct hospitals *list, const char *region,
                 size_t numbered, bool is_short);

/* Record the invitations, and write FOLDER/invitations/CODE.invitation for each hospital that
 * is not hosted.  List the files in `answer`.  Return false after printing an error. */
MUST_USE bool invite_write(struct cli *cli, const struct charter *charter,
                           const char *authority, const struct hospitals *list,
                           const char *folder, json_t *answer);

#endif
