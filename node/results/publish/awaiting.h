/* awaiting.h: the sentences with which a published result says that its correction waits
 * (pending.h).  Pure.
 *
 * Such a sentence is the last line of the result's note.  It names no value, which may be
 * restricted or another patient's.  Release 0.16.0 takes it for a change of the result, and so
 * does not call that result unchanged. */
#ifndef NODE_PUBLISH_AWAITING_H
#define NODE_PUBLISH_AWAITING_H

#include "proto/report.h"
#include "proto/view.h"

enum awaiting {
    AWAITING_NOTHING,
    AWAITING_VALUE,
    AWAITING_CRITICAL,
    AWAITING_PATIENT,
    AWAITINGS
};

/* Return the gravest thing that a result awaits. */
enum awaiting awaiting_of(const Hr__Item *item);

/* Mark a result as being corrected, with the sentence of `awaiting` in place of any other. */
void awaiting_set(struct report_arena *arena, Hr__Item *item, enum awaiting awaiting);

/* Return a note without that sentence, and without what follows it. */
struct view awaiting_cut(const char *note);

#endif
