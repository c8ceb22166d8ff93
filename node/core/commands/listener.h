/* commands/listener.h: the main loop of a server for clients other than nodes (huren console,
 * huren mllp).  It restarts the listener after a relevant change of config.yaml. */
#ifndef NODE_COMMANDS_LISTENER_H
#define NODE_COMMANDS_LISTENER_H

#include "node/core/commands/caller.h"
#include "node/core/commands/cli.h"
#include "node/core/home/config.h"

struct door {
    /* the command-line option that overrides the configured address */
    const char *option;
    /* Return the configured address, or "" if there is none. */
    const char *(*address)(const struct config *config);
    /* the error message for a missing address */
    const char *missing;
    /* how the server calls the daemon; passed to caller_take_turns */
    struct caller_turns *turns;
    /* Return the file names of the certificate and its key, or "" for none.  The listener
     * restarts when either file changes.  Leave both NULL if the server needs no such
     * restart. */
    const char *(*certificate)(const struct config *config),
        *(*key)(const struct config *config);
    /* Whether the listener can keep running when configuration `a` changes to `b`.  If this is
     * NULL, every change restarts the listener. */
    bool (*is_same)(const struct config *a, const struct config *b);
    /* Listen, and answer while door_is_open. */
    int (*serve)(struct cli *cli, const struct config *config, const char *address);
};

int door_run(struct cli *cli, const struct door *kind, int argc, char **argv);

/* Whether the server should keep listening.  False after SIGTERM or SIGINT, or when a new
 * configuration or certificate requires a restart of the listener. */
bool door_is_open(void);
/* The newest configuration; valid until the next door_is_open. */
const struct config *door_config(void);

#endif
