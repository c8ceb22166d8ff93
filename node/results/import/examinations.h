/* import/examinations.h: gives an imaging report one result for each examination that its name,
 * site and method state.  The original result takes the first item.  Copies of it, marked as
 * parts in sub_id, take the other items.  One more copy, without an item, represents all
 * examinations that have no item.  Pure. */
#ifndef NODE_IMPORT_EXAMINATIONS_H
#define NODE_IMPORT_EXAMINATIONS_H

#include "node/results/clinical/part.h"
#include "node/results/import/codes/examination.h"
#include "node/results/import/run.h"

/* A report has no field for the modality that its source states in a column.  Put it before the
 * method of an unmapped result if the name cannot be read without it. */
void examinations_note_modality(struct import_run *run, const Hr__Report *report,
                                Hr__Item *item, struct view modality);

/* Split each imaging result into one result per examination, replacing the parts from an
 * earlier call.  A mapped result keeps its item, unless its name has no region (CT平扫) and its
 * site names a different one. */
void examinations_divide(struct import_run *run, Hr__Report *report);

/* Return what a result says that it examined, with the words that the code map explains. */
struct examination_source examinations_source(const struct import_run *run,
                                              const Hr__Report *report, const Hr__Item *item);

/* Return whether an unmapped imaging result needs no answer from the operator, because the
 * catalog simply has no item for it.  That holds if it has no unknown word, and either is a
 * part or has words that the operator explained. */
bool examinations_need_no_answer(const struct import_run *run, const Hr__Report *report,
                                 const Hr__Item *item);

#endif
