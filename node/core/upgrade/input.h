/* upgrade/input.h: the recorded input of a decision, in whatever form it was recorded.
 *
 * In logs and evidence of format 1 it is JSON, since then a message.  Pure but for memory. */
#ifndef NODE_UPGRADE_INPUT_H
#define NODE_UPGRADE_INPUT_H

#include "proto/base.h"

#include "proto/decision.pb-c.h"
#include "proto/pbcheck.h"

/* Whether it was recorded in format 1: as JSON, since no message begins as an object does. */
bool input_is_old(struct view bytes);

/* Read an input into the arena; it does not point into `bytes`.
 * STATUS_MALFORMED, STATUS_TOO_BIG. */
MUST_USE enum status input_open(struct view bytes, struct pb_arena *memory,
                                Hr__Decision__Input **out);

#endif
