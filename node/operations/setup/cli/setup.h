/* setup/cli/setup.h: what `huren network create` and `huren join` both do to set up a node. */
#ifndef NODE_ENROL_CLI_SETUP_H
#define NODE_ENROL_CLI_SETUP_H

#include "node/core/home/home_io.h"
#include "node/core/tokens/token.h"
#include "node/operations/setup/cli/operation.h"

struct setup {
    /* The addresses from the options, or NULL.  setup_addresses chooses a default for
     * `listen`, and setup_ask for `http`. */
    const char *listen, *advertise, *http;
    bool service, no_service;
    /* This is a dry run, so the user is not asked about pages, backups or alarms. */
    bool is_trial;
    struct operation operation;
    char own_listen[ADDRESS_CHARS_MAX + 1], own_http[ADDRESS_CHARS_MAX + 1];
    /* The path of the join file, and the address at which members reach this node.  setup_home
     * sets both. */
    char join_path[HOME_IO_PATH_CHARS], address[ADDRESS_CHARS_MAX + 1];
    bool restart; /* A network was added to an existing node, which needs a restart. */
};

/* The rows of a struct cli_option table that fill a struct setup. */
/* clang-format off */
#define SETUP_OPTIONS(setup) \
    {"--listen", .value = &(setup).listen}, {"--advertise", .value = &(setup).advertise}, \
    OPERATION_OPTIONS((setup).operation), {"--service", .flag = &(setup).service}, \
    {"--no-service", .flag = &(setup).no_service}
/* clang-format on */

/* Check the options, without asking anything.  Without --listen, a new `online` node listens on
 * a free port of the address from which this machine reaches `peer`, or of the machine's only
 * IPv4 address if `peer` is NULL.  Return false after printing an error. */
MUST_USE bool setup_addresses(struct cli *cli, struct setup *setup, bool online,
                              const char *peer);

/* After setup_addresses, ask for a new node's missing settings of pages, backups and alarms.
 * Return false if a required answer is missing. */
MUST_USE bool setup_ask(struct cli *cli, struct setup *setup);

/* Create the data directory, or add the network to the institution's existing one.  Return
 * false after printing an error. */
MUST_USE bool setup_home(struct cli *cli, struct setup *setup, const char *institution,
                         const char *name, const char *network);

/* Get the path of the data directory's join file for this network.  Return false after printing
 * an error. */
MUST_USE bool setup_join_path(struct cli *cli, const char *network,
                              char out[HOME_IO_PATH_CHARS]);

/* Adopt the charter documents in `files`.  `root` is the hex hash of the root document to
 * trust, or NULL to trust the one among the files.  Return the exit code. */
int setup_adopt(struct cli *cli, const char *root, const struct view *files, size_t count);

/* Unless the data directory has access tokens, issue one for each of `roles`, which ends with
 * LIVE_NOBODY.  Add the tokens and the pages' address to `answer`, and print them unless --json
 * is given.  At a terminal, invite one named operator instead, who also gets the roles in the
 * bit mask `more_roles`.  Return false after printing an error. */
MUST_USE bool setup_tokens(struct cli *cli, const enum live_role *roles, unsigned more_roles,
                           json_t *answer);

/* Offer to enable the packaged systemd service, or print how to start the node.  Return false
 * after printing an error. */
MUST_USE bool setup_service(struct cli *cli, const struct setup *setup);

#endif
