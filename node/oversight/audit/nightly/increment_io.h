/* audit/nightly/increment_io.h: audits the stored exchange logs from where the last audit
 * ended.
 *
 * HOME/audit/positions says how far each log was audited, and holds the facts that still lack
 * their partner (trail/night.h).  When a month becomes final or is reopened, the run is a
 * closing (closing_io.h).  Other runs check some old entries in turn.  If the file is missing
 * or damaged, or the logs do not continue it, everything is audited anew.
 *
 * If several months are due, a run reads the logs only until the first of them became final,
 * and closes that one.  So temporary files hold about two months, and an interruption loses
 * one. */
#ifndef NODE_AUDIT_INCREMENT_IO_H
#define NODE_AUDIT_INCREMENT_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/audit/child_io.h"

/* The options of increment_audit, passed in audit_work.task. */
struct increment_task {
    bool monthly; /* Compare the open months, even if none closes. */
    bool anew;    /* Ignore what was audited before. */
};

/* Audit the new entries, and return the counts of audit_trail plus "monthly", "reread" and
 * "interim". "interim" is the month just closed if another run must follow at once, and
 * otherwise 0.  Only one such audit may run in a data directory at a time. */
json_t *increment_audit(const struct audit_work *audit_work);
/* Let the next audit continue this one.  Call it once the findings are safe in the ledger. */
MUST_USE enum status increment_commit(const char *home, char error[FILE_ERROR_CHARS]);

#endif
