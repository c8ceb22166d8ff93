/* office/cli/orders.h: joins the findings of a group that concern the same order. */
#ifndef NODE_OFFICE_CLI_ORDERS_H
#define NODE_OFFICE_CLI_ORDERS_H

#include "node/core/commands/cli.h"
#include "node/oversight/audit/ledger_io.h"
#include "node/oversight/office/names_io.h"

/* Set view->order_count, and fill view->orders with the page that the query names.  An order is
 * an array of findings of view->group, which get `item` and `department` if the log states
 * them.  A finding that names no decision is an order of its own. */
void orders_load(struct cli *cli, struct ledger *ledger, const struct office_query *query,
                 const struct office_names *names, struct office_view *view);

#endif
