/* authority/unread_rows.h: finds the members in those parts of a round that give no result, so
 * that no failure is lost there.  Internal to rounds.c.  Pure. */
#ifndef NODE_AUTHORITY_UNREAD_ROWS_H
#define NODE_AUTHORITY_UNREAD_ROWS_H

#include "node/core/table/columns.h"
#include "node/oversight/authority/names.h"

/* Each of these returns the name of a member, or NULL. */

/* Any that the row mentions. */
const char *unread_in_row(const struct names *names, const struct sheet *sheet, size_t row);
/* That of a row with results which begins like a heading or a comment, and so is skipped. */
const char *unread_in_skipped(const struct names *names, const struct sheet *sheet,
                              const struct columns *columns, size_t row);
/* One that a row of a sheet without a table lists.  A sentence, a cover or an example lists
 * none. */
const char *unread_in_notes(const struct names *names, const struct sheet *sheet, size_t row);

/* Whether the hospitals and the items have a column each, and no heading names an item.  A
 * further column, such as 测定值 or 不合格原因, is then no item either. */
bool unread_has_only_pairs(const struct names *names, const struct columns *columns);

/* Whether a sheet has only 无 below its title and headings, and these are not known. */
bool unread_is_empty_list(const struct sheet *sheet);

#endif
