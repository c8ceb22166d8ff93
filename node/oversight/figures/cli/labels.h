/* figures/cli/labels.h: asks the daemon for details that the cache does not hold, such as staff
 * numbers.  Each function returns an exit code, and reports errors by cli_error. */
#ifndef NODE_FIGURES_CLI_LABELS_H
#define NODE_FIGURES_CLI_LABELS_H

#include "node/core/commands/cli.h"
#include "node/oversight/figures/figures_io.h"

/* Set each row's `person` to the staff number, which only the hospital's own node can
 * decrypt. */
int figures_name_persons(struct cli *cli, struct figures_table *table);

/* Fill in each case's issuer, time of examination and price.  If `named` is set, also fill in
 * the staff number and the encounter.  `prices` may be NULL. */
int figures_describe(struct cli *cli, struct figures_case *cases, size_t count, bool named,
                     const struct price_list *prices);

#endif
