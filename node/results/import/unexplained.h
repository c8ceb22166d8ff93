/* unexplained.h: decides what becomes of a fact that is stated but not understood.  Pure.
 *
 * Only an absent fact takes a default.  A report waits if its patient, issuer, status or time
 * zone is unexplained, and a result loses its item if its specimen is.  An upgrade must not
 * stop a feed, however, so a sender that an earlier release knew keeps the default, and the
 * operator gets a task (publish/daemon/assumptions.h).  No sender keeps a default status. */
#ifndef NODE_IMPORT_UNEXPLAINED_H
#define NODE_IMPORT_UNEXPLAINED_H

#include "node/results/import/run.h"

enum fact { FACT_PATIENT, FACT_ISSUER, FACT_SPECIMEN, FACT_ZONE };

/* May the current record take the default for this fact?  If so, run->assumed notes `text`,
 * except for FACT_PATIENT.  `profile` is that of its source, or NULL. */
bool unexplained_takes_default(struct import_run *run, const struct profile *profile,
                               enum fact fact, struct view text);

#endif
