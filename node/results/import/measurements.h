/* import/measurements.h: examinations whose rows are numbers, such as an ECG with its heart
 * rate.  Only the title tells them from a laboratory's report, and their rows are no laboratory
 * tests: in an ECG, PA is the amplitude of the P wave and not prealbumin.  Pure. */
#ifndef NODE_IMPORT_MEASUREMENTS_H
#define NODE_IMPORT_MEASUREMENTS_H

#include "node/results/import/run.h"

/* Return whether a title is exactly an examination of the catalog.  胃镜前检查 (tests before a
 * gastroscopy) is none.  Nor is the title of a report that names a laboratory's specimen,
 * because an abbreviation such as HRV may also mean a virus. */
bool measurements_title_is_examination(struct import_run *run, const char *title,
                                       const char *specimen);

/* Take the laboratory items from the draft's rows, beginning with row `from`. */
void measurements_unmap(struct import_run *run, struct draft *draft, size_t from);

/* A table that has a row for each measurement has none for the examination, which an order
 * looks for.  If the draft is such an examination, set its kind and add that row in front.  A
 * draft with several titles is left alone. */
void measurements_take_table(struct import_run *run, struct draft *draft);

#endif
