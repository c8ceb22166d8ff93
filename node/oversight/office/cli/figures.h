/* office/cli/figures.h: fills the totals, tables, cases and form of a view. */
#ifndef NODE_OFFICE_CLI_FIGURES_H
#define NODE_OFFICE_CLI_FIGURES_H

#include "node/core/commands/cli.h"
#include "node/oversight/office/names_io.h"

/* Fill in the totals of `view`, and the tables, cases and form that query->parts asks for.
 * `view` must already have its month, members, uploaded tables and prices.  Returns an exit
 * code. */
MUST_USE int office_figures(struct cli *cli, const struct office_query *query,
                            const struct office_names *names, struct office_view *view);

/* The month that a page shows unless the user chose one. */
int32_t office_default_month(const char *home, const char *network, const char *hospital,
                             int64_t now_s);

#endif
