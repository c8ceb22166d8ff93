/* admit.h: decides whether a report may be published, and whether it must be restricted.
 *
 * Every path to publication calls admit(): an import, a retry from quarantine, a resend after a
 * restore, and a move.  A rule about a person, such as an erasure, belongs in that function and
 * in the journal.
 */
#ifndef NODE_PUBLISH_ADMIT_H
#define NODE_PUBLISH_ADMIT_H

#include "node/results/publish/whose.h"

/* The verdict of admit().  ADMIT_ERASED and ADMIT_TOO_OLD bar only new results; published ones
 * can still be corrected or withdrawn. */
enum admission {
    ADMIT_OPEN,
    ADMIT_RESTRICTED,
    ADMIT_ERASED, /* the patient was erased after the examination */
    ADMIT_TOO_OLD /* the report is older than the retention period */
};

static inline bool
admit_bars(enum admission admission)
{
    return admission >= ADMIT_ERASED;
}

/* Decide whether the report of `message` may be published for the patient `named`.  `by_number`
 * says that local patient numbers identified the patient, so the erasure of anybody who had one
 * of those numbers applies too. */
MUST_USE enum status admit(struct publisher *publisher, const struct publish_message *message,
                           const struct named *named, bool by_number, enum admission *out);

#endif
