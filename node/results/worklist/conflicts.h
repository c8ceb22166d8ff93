/* worklist/conflicts.h: compares a draft with the clinic's other entries.  Pure.
 *
 * A withdrawn entry leaves the page, but is kept for WORKLIST_DAYS.  The withdrawal belongs to
 * its report, whatever a later table says, and only the doctor's Save undoes it. */
#ifndef NODE_WORKLIST_CONFLICTS_H
#define NODE_WORKLIST_CONFLICTS_H

#include "proto/base.h"

/* Return the latest of the `withdrawn` entries that has the report number and the patient of
 * `entry`, or NULL. */
const json_t *conflicts_predecessor(const json_t *entry, const json_t *withdrawn);

/* Whether a first version has the report number and a test of a published `other`, and its
 * patient's name or ID number.  It may be a second sample, or a correction that cannot replace
 * that report. */
bool conflicts_reuses_number(const json_t *draft, const json_t *other);

/* Whether two first versions have these things in common, and also their day.  One may be a
 * second sample, or a correction of the other's time, specimen or ID number. */
bool conflicts_shares_number(const json_t *draft, const json_t *other);

/* Return the first of the `others` that came before the draft, and may be its twin (twins.h);
 * or NULL. */
json_t *conflicts_twin(const json_t *draft, const json_t *others);

/* Set the obstacle of a reviewed draft that a restore holds, whose report was withdrawn or
 * deleted, that has a replaced value again, that may repeat one of the `others`, or that
 * clashes with one by its patient's name or its number; or of a correction that empties a
 * published text. */
void conflicts_mark(json_t *entry, const json_t *others, const json_t *withdrawn);

#endif
