/* import/sheets/csv_chunks.h: a CSV file that is read in parts (struct import_more). */
#ifndef NODE_IMPORT_SHEETS_CSV_CHUNKS_H
#define NODE_IMPORT_SHEETS_CSV_CHUNKS_H

#include "node/results/import/sheets/table.h"

/* After a part's rows are read, hold its last report back for the next part, and record where
 * that part begins. */
MUST_USE enum status more_hold_back(struct table *table);

#endif
