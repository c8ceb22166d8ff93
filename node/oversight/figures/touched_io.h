/* figures/touched_io.h: selects the new facts of a hospital's month, and all earlier facts that
 * are linked to them, directly or through others.  A late outcome thus brings its decision, the
 * other decisions of that visit, and their outcomes. */
#ifndef NODE_FIGURES_TOUCHED_IO_H
#define NODE_FIGURES_TOUCHED_IO_H

#include "node/oversight/figures/facts_io.h"

struct touched {
    const struct facts_log *logs;
    /* For each log, the mark up to which its facts were counted.  The facts after it are
     * new. */
    const struct pieces_mark *counted;
    size_t log_count;
    int32_t month;

    /* The output: `before` receives the linked earlier facts, and `after` receives those and
     * the new ones. */
    struct sorter *before, *after;
};

/* Fill touched->before and touched->after.  Returns STATUS_CORRUPT if a file is damaged or a
 * log no longer begins with what was counted, and STATUS_TOO_BIG if the chain of links is
 * implausibly long. Updating an index may fail with STATUS_NO_SPACE or STATUS_IO. */
MUST_USE enum status touched_select(struct facts_source *from, const struct touched *touched);

#endif
