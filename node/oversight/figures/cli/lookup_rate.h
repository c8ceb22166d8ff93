/* figures/cli/lookup_rate.h: the look-up rate beside a table of figures.  The rate is known
 * only for whole hospitals, and comes from the query's overview. */
#ifndef NODE_FIGURES_CLI_LOOKUP_RATE_H
#define NODE_FIGURES_CLI_LOOKUP_RATE_H

#include "node/oversight/figures/figures_io.h"
#include "node/oversight/figures/overview_io.h"

/* Whether the rows of a table by these keys have a look-up rate.  Its total always has one. */
bool lookup_rate_applies(unsigned by);

/* Add up the known totals of the row's hospitals.  For the table's total, `by` is 0. */
struct overview_lookups lookup_rate_of(const struct figures_query *query,
                                       const struct figures_row *row, unsigned by);

/* A hospital that never looks up has no cases, and so no row.  Give it an empty row in a table
 * by hospital, if it has patients who count for the rate. */
void lookup_rate_add_rows(const struct figures_query *query, struct figures_table *table);

#endif
