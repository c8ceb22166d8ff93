/* web/desk/specimen_block.h: prints the reports of one specimen (order/specimens.h) as a block.
 */
#ifndef NODE_WEB_DESK_SPECIMEN_BLOCK_H
#define NODE_WEB_DESK_SPECIMEN_BLOCK_H

#include "node/app/web/desk/warning_line.h"

/* Write the block of each specimen that a line shows.  If an earlier line has that block, only
 * name this line's reports. */
void specimen_blocks_put(const struct desk *desk, const struct line *line,
                         struct warning_line *warnings);

/* Return the heading of the block that has this row of `values`. */
const char *specimen_heading(const struct order_values *values, const struct order_row *row);
/* Write on which day a result was reported, or else examined. */
void specimen_put_day(const struct desk *desk, const struct order_row *row);
/* Return whether a caveat of `row` only quotes another report of its block. */
bool specimen_quotes_block(const struct desk *desk, const struct order_row *row,
                           const struct caveat *caveat);

#endif
