/* lookup/daemon/folder_sheets.h: the paper reports in a patient's folder (folder.h).
 *
 * A sheet is one part of a report.  It has the report's `paper` as in lookup/paper.h, a `name`,
 * the typed result `printed`, and the `items` that it is offered for, which may be none.  Its
 * text gives the results of the tests `typed_for`, which are its items unless the page says
 * otherwise.  The daemon adds `entered_ms` and `entered_by`, and later `removed_ms` and
 * `removed_by`.  Sheets of release 0.17.0 have no name. */
#ifndef NODE_LOOKUP_DAEMON_FOLDER_SHEETS_H
#define NODE_LOOKUP_DAEMON_FOLDER_SHEETS_H

#include "node/exchange/lookup/daemon/lookup.h"

/* Return lookup_paper.words of a `paper`, as a new string. */
json_t *folder_sheets_words(const json_t *paper);

/* If the report that `change` adds has no number, give it one that says so.  No other report of
 * its day has that, unless the very same was entered before. */
void folder_sheets_number(struct lookup_run *run, const json_t *change);
/* Return what the physician must mend in the sheets that `change` adds, or NULL. */
const char *folder_sheets_fault(struct lookup_run *run, const json_t *change);
/* Move the report that `change` removes from `sheets` to `removed`.  Of a report that it adds,
 * delete the sheets that it mends, and those that were removed.  Return whether a list changed.
 */
bool folder_sheets_take_out(struct lookup_run *run, const json_t *change, json_t *sheets,
                            json_t *removed);
void folder_sheets_add(struct lookup_run *run, const json_t *change, json_t *sheets);
/* Bring sheets into the order of struct folder. */
void folder_sheets_sort(json_t *sheets);

/* Add the sheets that have an ordered test to run->papers.  Return STATUS_OK or
 * STATUS_NO_MEMORY. */
enum status folder_sheets_offer(struct lookup_run *run);

/* Return the sheet that now has a test on the report with these `words`, preferring one with
 * the text `printed`.  Return NULL if the folder has none, or if it is sensitive. */
const json_t *folder_sheets_find(const struct lookup_run *run, const char *words,
                                 const char *item, const char *printed);

/* Describe the folder for a page, in the look-up's memory.  Return NULL if it is empty. */
Hr__Answer__Folder *folder_sheets_answer(struct lookup_run *run);

#endif
