/* unsettled.h: remembers the entries whose mark only the laboratory can end, so that a task can
 * name them: a report that may be another patient's (rivals.h), and one whose correction waits
 * (pending.h).  Such a mark outlasts the record that caused it.
 *
 * Each version with a mark gets a row, which counts while that very entry is current.  The rows
 * stand in SPACE_CONTESTS, behind those that release 0.16.0 reads.  They hold only a time and a
 * leaf, so an erasure can leave them alone. */
#ifndef NODE_PUBLISH_UNSETTLED_H
#define NODE_PUBLISH_UNSETTLED_H

#include "node/results/publish/publisher.h"

/* A row's name is this byte, the time from which the task names the entry, and its leaf. */
enum { UNSETTLED_PREFIX = 0xff, UNSETTLED_NAME_BYTES = 17 };

/* Add a row if the step that makes the entry `leaf` has such a mark. */
MUST_USE enum status unsettled_note(struct publisher *publisher, uint64_t leaf,
                                    const struct plan_step *step);

#endif
