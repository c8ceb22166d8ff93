/* import/cli/orders.h: the names and codes by which this hospital orders. */
#ifndef NODE_COMMANDS_ORDERS_H
#define NODE_COMMANDS_ORDERS_H

#include "node/core/commands/cli.h"
#include "node/results/import/codes/order_items.h"

/* The catalog's names and panels, with the code map of the data directory.  They are read again
 * when either changes, so the result is valid until the next call.  A code map that
 * cannot be read is left out, which makes its codes unknown items; the import reports it. NULL:
 * the catalog cannot be read. */
const struct ordered_book *orders_kept(const struct cli *cli);

#endif
