/* outside_task.h: asks whether a laboratory that the reports name is the hospital's own.
 *
 * The importer takes an unknown laboratory, such as that of a second campus, for an outside
 * one, and its results then get no recognition mark.  The task ends once an OBX-15 row of the
 * code map names the laboratory, or 30 days after its last result.
 *
 * A row "outside:INSTITUTION LABORATORY" of SPACE_PERFORMED holds the day of that result,
 * counted from 1970.  Earlier releases ignore such rows. */
#ifndef NODE_RULES_DAEMON_OUTSIDE_TASK_H
#define NODE_RULES_DAEMON_OUTSIDE_TASK_H

#include "node/core/engine/core.h"
#include "proto/report.h"

/* Note the outside laboratory of a published result, if a rule pack lists its item. */
MUST_USE enum status outside_task_note(const struct network *network, struct store_txn *txn,
                                       const Hr__Report *report, const Hr__Item *item);

#endif
