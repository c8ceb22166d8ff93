/* import/sheets/numbering.h: keeps a plain import and a source from publishing one table under
 * two columns of numbers, such as 样本号 and 条码号, which would double its reports.  Pure. */
#ifndef NODE_IMPORT_SHEETS_NUMBERING_H
#define NODE_IMPORT_SHEETS_NUMBERING_H

#include "node/core/table/columns.h"
#include "node/results/import/import.h"
#include "node/results/import/profile.h"

/* Give the numbers of reports and specimens the columns that a plain import would read them
 * from.  `profile` is new, and has one column for each of the `headings`, in their order.  It
 * stays as it is if a plain import cannot read such a table. */
void numbering_adopt(struct profile *profile, const struct view *headings);

/* Return a saved source that can read the table of this plain import, but numbers its reports
 * by another column; or NULL. */
const struct profile *numbering_other_source(const struct import_options *options,
                                             const struct columns *header);

#endif
