/* audit/access_sheet.h: the HTML of the sheet that tells a patient who saw her results.  Pure.
 */
#ifndef NODE_AUDIT_ACCESS_SHEET_H
#define NODE_AUDIT_ACCESS_SHEET_H

#include "proto/page.h"

/* Untranslated sentences that both the HTML sheet and the plain-text access list print. */
extern const char access_sheet_empty[], access_sheet_limits[];

/* Begin a standalone HTML document.  `ending` has the last digits of the patient's ID
 * number. */
void access_sheet_head(struct page *page, const char *ending);
/* Write the table row for one access.  Any of the texts may be NULL. */
void access_sheet_row(struct page *page, const char *time, const char *hospital,
                      const char *act, const char *results, const char *reasons);
/* Write the table and the notes below it.  `rows` is the output of access_sheet_row, or
 * NULL.  `referral` says who else must be asked, or is empty. */
void access_sheet_table(struct page *page, const char *rows, const char *referral,
                        const char *documents);

#endif
