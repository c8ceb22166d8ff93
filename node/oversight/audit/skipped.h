/* audit/skipped.h: the checks that an audit of exported logs skips, wholly or in part, because
 * they need more than those logs.  Pure. */
#ifndef NODE_AUDIT_SKIPPED_H
#define NODE_AUDIT_SKIPPED_H

#include "node/oversight/audit/trail/trail.h"

struct skipped {
    bool lacks_home, lacks_charter;
    bool lacks_hospital; /* A hospital of the network has no log among those that are read. */
    bool lacks_publication; /* The check of a repeat needed an entry that is not here. */
    /* Whether a decision used a publication, and whether an auditor's log dated any. */
    bool needs_dates, has_dates;
};

void skipped_note_fact(struct skipped *skipped, const struct trail_fact *fact);
/* Return a new array with the codes of the findings that the commands `by` (enum trail_by) may
 * have missed, or NULL if there are none. */
json_t *skipped_checks(const struct skipped *skipped, unsigned by);

#endif
