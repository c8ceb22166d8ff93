/* figures/update_io.h: brings the cache up to date with the exchange logs in the store.  Call
 * these functions outside the daemon's process, because they open the store themselves,
 * read-only. */
#ifndef NODE_FIGURES_UPDATE_IO_H
#define NODE_FIGURES_UPDATE_IO_H

#include "node/oversight/audit/read_io.h"
#include "node/oversight/figures/facts_io.h"

struct update_result {
    uint64_t logs, entries; /* the numbers of exchange logs, and of newly read entries */
    /* the number of months that were recounted, summed over hospitals */
    uint64_t months;
    uint64_t facts;               /* the number of facts that were counted */
    uint64_t failed;              /* the number of logs whose new entries could not be read */
    char error[FILE_ERROR_CHARS]; /* why the update, or else the last failed log, failed */
};

/* Read the new entries of the exchange logs, and recount the months that they affect.  A log
 * that cannot be read does not fail the update; the overview shows its entries as missing. */
MUST_USE enum status update_figures(const char *home, int64_t now_ms,
                                    struct update_result *out);
/* Like update_figures, but unless `audit` is NULL, report the improper repeats of open months
 * to it.  Months before audit->first_month may be skipped if they have no new facts. */
MUST_USE enum status update_for_audit(const char *home, int64_t now_ms,
                                      const struct facts_audit *audit,
                                      struct update_result *out);

/* Delete the cache. */
MUST_USE enum status update_drop(const char *home, char error[FILE_ERROR_CHARS]);

/* The callback audit_logs.read for the monthly form: supply the month's facts from the cache.
 * If the cache cannot be written or a log fails, read all logs directly instead, which also
 * reports the fault. */
MUST_USE enum status update_read(struct read_plan *plan);
/* The same for a page, which must not wait for the end of a recount: use the facts of the early
 * pass if they cover the month. */
MUST_USE enum status update_read_early(struct read_plan *plan);

#endif
