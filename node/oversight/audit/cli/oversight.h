/* audit/cli/oversight.h: how commands use the lists of lists/lists_io.h. */
#ifndef NODE_AUDIT_CLI_OVERSIGHT_H
#define NODE_AUDIT_CLI_OVERSIGHT_H

#include "node/core/commands/cli.h"
#include "node/oversight/audit/lists/lists_io.h"

/* Run a call, and return the objects of its answer, or NULL after an error.  Takes `args`. */
MUST_USE json_t *oversight_ask(struct cli *cli, const char *call, json_t *args);

/* Open the lists of the network that an answer to "oversight-network" describes. */
MUST_USE struct lists *oversight_open(const struct cli *cli, const json_t *facts);
/* Close them.  Returns false, after writing the error, if anything has failed. */
MUST_USE bool oversight_close(struct cli *cli, struct lists *lists);
/* Do as lists_update, with a progress line at a terminal. */
bool oversight_update(struct lists *lists, enum lists_scope scope, uint64_t entries_max);

/* Update the list of decisions and read it.  `network` may be NULL.  If `entries_max` entries
 * do not bring it up to date, the reader is not called.  Returns the exit code of `huren
 * charter impact`, which is then CLI_TROUBLE. */
int oversight_decisions(struct cli *cli, const char *network, enum lists_scope scope,
                        uint64_t entries_max, const struct lists_reader *reader);

#endif
