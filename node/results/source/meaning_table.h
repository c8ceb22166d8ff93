/* source/meaning_table.h: the table that ends a source's setup.  Each row is a meaning that
 * must not be lost, such as the critical flag, with the columns that are read for it.  The
 * terminal and the page show and change it by these functions.  Pure. */
#ifndef NODE_SOURCE_MEANING_TABLE_H
#define NODE_SOURCE_MEANING_TABLE_H

#include "node/results/import/profile.h"

/* Return the rows that apply to the source, which are none for messages:
 *
 *   [{number, meaning, label, field, adds, constant (or null),
 *     columns [{heading, examples [text]}], suggested [heading]}]
 *
 * A meaning has the same number in every source.  `columns` is the member of that name in the
 * profile's trial (trial.h).  `has_only_panels` says that every report of the sample consists
 * of measurements. */
MUST_USE json_t *meaning_table_describe(const struct profile *profile, const json_t *columns,
                                        bool has_only_panels);

/* Return a row's label in the present language, which may differ from that of its trial. */
const char *meaning_table_label(const json_t *row);

/* Record in `changes` that the operator chose `headings`, which may be empty, for a row.  They
 * replace the row's columns, unless the row only adds.  `changes` maps a heading to its new
 * field, or to "" if it was replaced, and may collect several rows of the same table. */
void meaning_table_change(const json_t *row, const json_t *headings, json_t *changes);

/* Apply such changes to a proposal, before its doubts are raised.  A replaced column is no
 * longer read, but it is not declined, so a warning in it still reaches the physician. */
void meaning_table_apply(struct profile *profile, const json_t *changes);

/* Give a column the field that the operator named for it.  A report has one title, so a named
 * title replaces one that was only guessed. */
void meaning_table_settle(struct profile *profile, struct profile_column *column, size_t field);

/* Return the index of the first report in the preview of the trial `after` that differs from
 * the trial `before`, or 0 if none does. */
size_t meaning_table_changed_report(const json_t *before, const json_t *after);

#endif
