/* figures/count_io.h: counts one month of one hospital from the filed facts, and writes its
 * cases and their sums.
 *
 * While a month is open, an update counts only the visits that new facts touch: once without
 * those facts and once with them.  It adds the difference to the files.  The whole month is
 * counted if its files do not fit each other or the logs, as after an interrupted update. */
#ifndef NODE_FIGURES_COUNT_IO_H
#define NODE_FIGURES_COUNT_IO_H

#include "node/oversight/figures/facts_io.h"

/* All exchange logs of one hospital and of its hosts. */
struct count_hospital {
    const struct charter *charter;
    const char *institution;
    struct facts_log *logs;
    size_t log_count;
};

/* Count the month and write its files, unless they are current. *counted tells whether they
 * were out of date.  With from->audit, an open month is always counted in full. */
MUST_USE enum status count_month(struct facts_source *from,
                                 const struct count_hospital *hospital, int32_t month,
                                 bool *counted);

#endif
