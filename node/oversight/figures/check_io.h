/* figures/check_io.h: compares the cached figures with the sums that the audit has recorded for
 * each month.  A month is compared when its record or one of its cache files has changed.  If
 * the sums differ, the cache is rebuilt, and the hospitals whose figures this corrects are
 * reported as findings. */
#ifndef NODE_FIGURES_CHECK_IO_H
#define NODE_FIGURES_CHECK_IO_H

#include <jansson.h>

#include "node/core/home/file_io.h"

struct figures_check {
    const char *home, *network;
    int64_t now_ms;
    /* Receives each finding about the cache, and takes over its reference. */
    void (*found)(void *ctx, json_t *finding);
    /* Receives each finding of an improper repeat, and takes over its reference. */
    void (*repeat)(void *ctx, json_t *finding);
    void *ctx;
};
/* Update the cache, and compare it with the audit's records.  Does nothing if the network has
 * no cached figures.  Like update_figures, it must run outside the daemon's process. */
MUST_USE enum status figures_check(const struct figures_check *check,
                                   char error[FILE_ERROR_CHARS]);

#endif
