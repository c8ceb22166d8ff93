/* audit/nightly/crew_io.h: does one job for each log of the nightly audit, on several threads.
 *
 * One thread does the whole job for a log, and the facts are sorted afterwards.  So no result
 * depends on the order of the threads. */
#ifndef NODE_AUDIT_CREW_IO_H
#define NODE_AUDIT_CREW_IO_H

#include "node/oversight/audit/charters_io.h"
#include "node/oversight/audit/read_io.h"

struct crew_hand; /* opaque: the state of one worker thread */

typedef enum status crew_job(void *ctx, struct crew_hand *hand, size_t number);

/* Run `job` for each number below plan->sources->count, and add the facts that it keeps to
 * plan->facts.  No further job starts after a failure.  Returns the status of a failed worker,
 * if any, with its errno. */
MUST_USE enum status crew_run(struct read_plan *plan, crew_job *job, void *ctx);

/* Add a fact to the worker's sorter, unless it duplicates a recent fact.  Returns the statuses
 * of sorter_add. */
MUST_USE enum status crew_keep(struct crew_hand *hand, const struct trail_fact *fact);
struct charters *crew_charters(struct crew_hand *hand);

#endif
