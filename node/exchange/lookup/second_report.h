/* second_report.h: decides which results a second report of one examination must not hide.
 *
 * A report with the same time of examination and another number is usually a reissue, which
 * supersedes the first (measurement.h).  But it may be an addendum or a second tube.  Pure. */
#ifndef NODE_LOOKUP_SECOND_REPORT_H
#define NODE_LOOKUP_SECOND_REPORT_H

#include "node/exchange/lookup/lookup.h"

/* Return whether `first` stays valid beside `second`.  That holds for an examination's
 * differing text, a differing blood group or positive antibody screen, and an alarm that
 * `second` could not end as a recheck.  This is a together_spares, whose context is the
 * look-up.  Each row's `entry` must be the index of its leaf. */
bool second_report_spares(const void *context, const struct together_row *second,
                          const struct together_row *first, bool differs);

#endif
