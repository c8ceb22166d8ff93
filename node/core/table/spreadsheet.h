/* table/spreadsheet.h: undoes what Excel and its kin do to cells.  Pure.
 *
 * A number of more than 11 digits is shown as 2.02612E+13, one of more than 15 ends in zeros,
 * "1-2" becomes the second of January.  Certain cases are repaired; for the others an error
 * text says what the user can do. */
#ifndef NODE_TABLE_SPREADSHEET_H
#define NODE_TABLE_SPREADSHEET_H

#include "proto/civil.h"
#include "proto/view.h"

/* The cell without the marks that keep it text: ="0012", '0012, `0012. */
struct view spreadsheet_text(struct view cell);
/* The mark that keeps a spreadsheet from taking this text for a formula, or "". */
const char *spreadsheet_guard(const char *text);

/* A whole number, without the ".0" that a spreadsheet added. */
struct view spreadsheet_number(struct view cell);

/* Write 4.20581001E+08, which has all its digits, as 420581001.  Returns the length; 0: the
 * text is something else, or has lost digits. */
size_t spreadsheet_unfold(struct view cell, char out[24]);

/* Why this is not what somebody typed (#NAME?, ######, 2.02612E+13 in an identifying number,
 * 1月2日 for 1-2), with what to do; or NULL.  Static. */
const char *spreadsheet_number_error(struct view cell);
const char *spreadsheet_value_error(struct view cell);

/* Is a reference range what Excel made of one: 4月10日 of 4-10, 1950-03 of 3-50? */
bool spreadsheet_was_range(struct view cell);

/* Has a number of 16 digits or more only zeros from the 16th on, as Excel writes it? */
bool spreadsheet_is_rounded(struct view number);
const char *spreadsheet_rounded(void); /* the error text for it */
const char *spreadsheet_date(void);    /* and that for a result that became a date */

/* Read a time as cells show it: what civil_parse reads, 2026/12/15 上午 8:05, 8:05 PM,
 * 15-Dec-26, 12/15/2026, a serial number (46371.34).  `date`: another cell of the row that may
 * hold the day when `cell` has only a clock; or empty.  NULL = read, else why not, static. */
const char *spreadsheet_time(struct view cell, struct view date, struct civil *out);

#endif
