/* import/cli/remap_block.h: one step of a job of import/remap_job.h.
 *
 * It fetches the next block of reports.  If the job compares all reports, a survey first finds
 * each code's newest result, because a changed row covers only the results that are like it. */
#ifndef NODE_IMPORT_CLI_REMAP_BLOCK_H
#define NODE_IMPORT_CLI_REMAP_BLOCK_H

#include "node/results/import/cli/importer.h"
#include "node/results/import/remap_job.h"

enum { REMAP_BLOCK_REPORTS = 1000 };

struct remap_block {
    struct importer *importer; /* It is set to the job's network. */
    const struct import_options *options;
    struct remap_job *job;
    const struct remap_facts *facts;
    const json_t *consents;
    json_t *newest;  /* import/again.h; the caller keeps it for as long as the job */
    bool is_preview; /* Count every change as made, and make none. */
    bool lists_left; /* Print each report that may have to be sent again. */
    /* How much may still be done, in reports.  A step lowers it, and ends when it is 0. */
    size_t budget;
};

/* Read reports below the job's position, correct them, and move the position and the counts. */
MUST_USE enum status remap_block_run(struct remap_block *block);

#endif
