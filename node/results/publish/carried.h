/* publish/carried.h: lists the opt-outs that a move or merge carried over to another patient,
 * until somebody confirms or lifts them.
 *
 * Each has a SPACE_HOME row, named "carried/" plus the person's hash, whose value is the
 * member, a zero byte, and the sealed identifier.  Journal items create and delete the rows, so
 * a restore rebuilds them.
 */
#ifndef NODE_PUBLISH_CARRIED_H
#define NODE_PUBLISH_CARRIED_H

#include "node/results/publish/publisher.h"
#include "proto/ledger.pb-c.h"

/* Test for a person's carried-over opt-out, or advance `person` (all zeros at first) to the
 * next one.  Both return STATUS_NOT_FOUND if there is none. */
MUST_USE enum status carried_has(struct store_txn *txn, const char *network,
                                 const uint8_t *person);
MUST_USE enum status carried_next(struct store_txn *txn, const char *network,
                                  uint8_t person[HANDLE_BYTES], const char **member,
                                  struct view *sealed);

MUST_USE enum status carried_drop(struct store_txn *txn, const char *network,
                                  const uint8_t *person);

/* Update the list for an OptOut journal item.  An item marks a carried-over opt-out by
 * repeating its first person at the end, which earlier releases ignore. */
MUST_USE enum status carried_apply(struct publisher *publisher, const Hr__OptOut *item);

/* Add the sealed identifier to a carried-over opt-out.  It comes from the record of the move,
 * which follows the OptOut item in the journal. */
MUST_USE enum status carried_identify(struct publisher *publisher,
                                      const Hr__PatientNumber *moved);

#endif
