/* office/form.h: a hospital's corrections to its monthly form.  The record of a form keeps each
 * correction with its reason, and never replaces what was counted.  Pure. */
#ifndef NODE_OFFICE_FORM_H
#define NODE_OFFICE_FORM_H

#include "node/oversight/office/view.h"
#include "proto/page.h"

/* A numeric column of the monthly form (paper/form.h). */
struct office_column {
    const char *name, *heading; /* the JSON key, and the translated heading */
    /* Money and rates are stored in hundredths.  A rate cannot be corrected. */
    bool money, rate;
};
/* Describe the form's numeric column `index`.  Returns false if `index` is past the last one.
 */
bool office_column(size_t index, struct office_column *out);

/* Format a value of the column, with two decimals for money and rates.  A NULL value gives
 * "". */
struct office_text office_column_text(const struct office_column *column, const json_t *value);
/* Parse a typed value of the column: a whole number or, for money, yuan with up to two
 * decimals, which are stored as fen.  Returns false if the text is not valid. */
MUST_USE bool office_column_read(const struct office_column *column, const char *text,
                                 int64_t *out);

/* Build the form to hand in, as an array of two rows: `row` with the corrections of `record`
 * (may be NULL) and recomputed rates, and the total.  Unless "recognized" is corrected itself,
 * it rises to a corrected "heeded".  Returns a new reference. */
json_t *office_form_corrected(const json_t *row, const json_t *record);

/* Write a form's corrections, each with the counted value and the reason, and its text fields
 * as CSV. */
void office_csv_corrections(struct page *page, const json_t *row, const json_t *record);

/* Get the JSON key and the translated label of the form's text field `index`, such as "Compiled
 * by".  Returns false if `index` is past the last one. */
bool office_form_field(size_t index, const char **member, const char **label);

#endif
