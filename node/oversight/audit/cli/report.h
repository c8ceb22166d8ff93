/* audit/cli/report.h: the monthly form for a page, and the network that commands count. */
#ifndef NODE_AUDIT_CLI_REPORT_H
#define NODE_AUDIT_CLI_REPORT_H

#include "node/core/commands/cli.h"

/* The rows of `huren audit report`, after form_finish (paper/form.h).  What makes the numbers
 * doubtful is reported by cli_error, and the rows are returned all the same.  A new reference,
 * or NULL after an error was written. */
json_t *figures_form(struct cli *cli, const char *network, int32_t month);

/* Each commission checks its own figures, so those of several networks are never added up.  If
 * *network is NULL, point it to the one that the office pages show first, which is kept in
 * `chosen`, and name it if there are others.  False: an error was written. */
MUST_USE bool report_choose_network(struct cli *cli, const char **network,
                                    char chosen[NETWORK_CHARS_MAX + 1]);

#endif
