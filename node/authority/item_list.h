/* authority/item_list.h: a list of items as a health commission publishes it, as the annex of a
 * pack (rules/pack/annex.h): titles, names and 30天 become codes and numbers.  Pure. */
#ifndef NODE_AUTHORITY_ITEM_LIST_H
#define NODE_AUTHORITY_ITEM_LIST_H

#include "node/authority/names.h"
#include "node/table/columns.h"

/* Is this the heading of a column of such a list? */
bool item_list_is_heading(struct view heading);

/* Write the list as UTF-8 text with the columns code, limit_days and citation.  The same list
 * gives the same bytes, whatever form it had.  *out is allocated.  `error` is one line; on
 * success it is empty, or says what was read.
 *
 * STATUS_MALFORMED, STATUS_NO_MEMORY */
MUST_USE enum status item_list_write(struct view table, const char *path,
                                     const struct names *names, char **out, char *error,
                                     size_t error_bytes);

#endif
