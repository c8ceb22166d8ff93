/* division.h: divides the rows of one number, patient and day into reports.  Pure.
 *
 * The laboratory's rows are one report, whatever their panels.  An examination with its own
 * text or measurements is a report by itself, and examinations with one text share a report. */
#ifndef NODE_IMPORT_SHEETS_DIVISION_H
#define NODE_IMPORT_SHEETS_DIVISION_H

#include "node/results/import/run.h"

/* What a row says about its examination, besides what its result holds. */
struct division_row {
    const char *title, *kind, *specimen, *site, *side, *accession, *study_uid;
    bool is_merged; /* Its empty cells repeat those above. */
    /* division_make sets these two. */
    size_t report;   /* the number of its report, from 0 */
    bool needs_site; /* Only its site tells it from another examination of its name. */
};

/* Whether result `at` is a void row that names no test but only its order, which has this
 * title.  Such a row is a report by itself, because it withdraws that whole order. */
bool division_voids_order(const struct draft *draft, size_t at, const char *title);

/* `rows` has one element for each result of the draft.  Return the number of reports. */
size_t division_make(struct import_run *run, const struct draft *draft,
                     struct division_row *rows);

#endif
