/* clinical_sheet.h: the clinical table as a sheet that laboratory directors edit.  Pure.
 *
 * A network signs only the items that differ from the built-in table, as rows in the form of
 * clinical/row.h.  The parameters named `rows` hold these. */
#ifndef NODE_AUTHORITY_ITEMS_CLINICAL_SHEET_H
#define NODE_AUTHORITY_ITEMS_CLINICAL_SHEET_H

#include "node/core/table/sheet.h"
#include "node/results/rules/rules.h"
#include "proto/base.h"
#include "proto/page.h"

enum { CLINICAL_ERROR_CHARS = 600 };

/* Write the whole table as CSV in the present language. */
void clinical_sheet_write(struct view rows, const struct policy_set *set, struct page *out);

/* Return whether a sheet has the headings of a clinical table, rather than of an item list. */
bool clinical_sheet_is(const struct sheet *sheet);

/* Apply a sheet to the network's rows.  Items that it leaves out stay as they are.  A whole
 * table whose sources all say "reviewed" gets the mark of clinical/review.h.  The caller frees
 * `*out`.  After STATUS_MALFORMED or STATUS_TOO_BIG, `error` says what to correct. */
MUST_USE enum status clinical_sheet_read(const struct sheet *sheet, struct view rows,
                                         const struct policy_set *set, char **out,
                                         char error[CLINICAL_ERROR_CHARS]);

/* Write one line for each row that differs between two versions in more than its source. */
void clinical_sheet_compare(struct view rows_before, struct view rows_after,
                            const struct policy_set *set, struct page *out);

/* Write one sentence for each test whose critical limit is removed or widened, on a line of its
 * own. */
void clinical_sheet_lost_alarms(struct view rows_before, struct view rows_after,
                                const struct policy_set *set, struct page *out);

#endif
