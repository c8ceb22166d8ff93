/* remap.h: applies today's code map and patient tables to the published reports.
 *
 * After a change, a survey reads all reports, and finds each code's newest result.  The reports
 * that may need something are then read again, to count and to replace them.  Without a change,
 * only those without an item are read.  Each page is committed by itself, so the next run
 * completes one that was interrupted. */
#ifndef NODE_IMPORT_CLI_REMAP_H
#define NODE_IMPORT_CLI_REMAP_H

#include "node/results/import/cli/repair.h"
#include "node/results/import/cli/unmapped.h"

struct remap {
    struct importer *importer;
    const struct import_options *options;
    enum repair_mode mode;
    /* If not NULL, unmapped codes are only collected in this list, and no report is changed. */
    struct unmapped_list *collects;
    bool only_newest; /* List the unmapped codes of the newest reports only. */

    /* Counts of all results, and of the unmapped ones, in the reports that still lack an
     * item. */
    uint32_t results, unmapped;
    /* Set if the change withdraws so many reports that it needs a confirmation. */
    bool is_withheld;
};

/* Print how the published reports would change, and change them as far as `remap->mode` allows.
 * REPAIR_PREVIEW covers only the newest ones.  Return false after printing an error. */
MUST_USE bool remap_published(struct remap *remap);

/* Fetch a page of published reports with the RPC "uncoded" (publish/daemon/uncoded.c).  The
 * caller owns *page.  The reports are left in `im->blobs`. */
MUST_USE enum status remap_read_page(struct importer *im, const char *which, json_int_t from,
                                     json_t **page);

#endif
