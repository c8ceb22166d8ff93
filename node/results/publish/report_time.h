/* report_time.h: matches versions of a report when the collection time cannot identify them.
 *
 * If a sender states only the report time, that substitutes for the collection time, which is
 * part of a result's identity.  A row with the same number, patient and test but a later time
 * may then be a correction, or a second report under a reused number.  It replaces the earlier
 * report only if its status says so and only one report can be meant.  Otherwise both stay
 * current, and the earlier values that differ become doubtful and get a note, which sends their
 * users a recall.  This also applies if one of the two versions has a collection time.  A
 * correction that changes the collection time may likewise be a second draw.  Both stay
 * current, and if the correction fits only one current result, with another value, that result
 * becomes doubtful in the same way.  A doubtful result that is resent gets its note again.
 */
#ifndef NODE_PUBLISH_REPORT_TIME_H
#define NODE_PUBLISH_REPORT_TIME_H

#include "node/results/publish/publisher.h"

/* Match `message` with its other versions; call this before publishing it.  `report` is the
 * report of `message`, and may be changed to point into `arena`. *doubts tells whether steps
 * were queued that mark published results as doubtful. */
MUST_USE enum status report_time_settle(struct publisher *publisher,
                                        const struct publish_message *message,
                                        Hr__Report *report, struct report_arena *arena,
                                        bool *doubts);

#endif
