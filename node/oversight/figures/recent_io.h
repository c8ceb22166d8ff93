/* figures/recent_io.h: lets a recount give the figures of this month and the last one first.
 *
 * An early pass reads only the end of each log, and writes an overview whose stamp is the first
 * month that it counted.  Its facts have their own folder and lock, so that the page of the
 * monthly form can use them while the full pass holds cache_lock. */
#ifndef NODE_FIGURES_RECENT_IO_H
#define NODE_FIGURES_RECENT_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/audit/held.h"

#define RECENT_FOLDER "logs/recent"

/* Return the index from which a log must be read to count the months from `month` on.  The
 * last entry is always included.  The search samples unverified dates, and errs towards reading
 * more. */
uint64_t recent_first_entry(const struct held *held, int32_t month);

/* Wait for the lock of RECENT_FOLDER; closing *fd releases it. */
MUST_USE enum status recent_lock(const char *home, int *fd, char error[FILE_ERROR_CHARS]);

#endif
