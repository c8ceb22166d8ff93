/* lookup/daemon/case_file.h: the look-up for a visit's case file.
 *
 * It lists the visit's standing acceptances (stay.h) with the values that were kept beside
 * their decisions, and the times of its repeats.  It fetches the current version of each
 * accepted report.  It is logged like a look-up of all reports, and gives no verdict. */
#ifndef NODE_LOOKUP_DAEMON_CASE_FILE_H
#define NODE_LOOKUP_DAEMON_CASE_FILE_H

#include "node/exchange/lookup/daemon/lookup.h"

/* After visit_read, leave out every report that is no version of an accepted one.  The
 * listing also needs the recalled reports of an accepted paper's hospital, because only their
 * summaries tell whether they may be that paper.  Their records are not fetched. */
void case_file_narrow(struct lookup *lookup, bool for_listing);

/* Set answer->case_file.  A failure is noted in the look-up's arena. */
void case_file_answer(const struct lookup_run *run, Hr__Answer__Lookup *answer);

#endif
