/* figures/cli/short_figures.h: the short form of huren figures (commands/short_form.h). */
#ifndef NODE_FIGURES_CLI_SHORT_FIGURES_H
#define NODE_FIGURES_CLI_SHORT_FIGURES_H

#include "node/core/commands/short_form.h"
#include "node/oversight/figures/figures_io.h"

/* Print the month's recognition rate, and the table `table` that figures_table made from
 * `query` and `by`.  With `has_gaps` the first line says that the figures are incomplete; the
 * caller then lists the gaps. */
void short_figures_print(struct cli *cli, const struct figures_query *query, unsigned by,
                         const struct figures_table *table, bool has_gaps);

#endif
