/* import/cli/remap.h: advances the jobs that apply today's code map and patient tables to the
 * published reports (import/remap_job.h).
 *
 * The work is done in slices.  Each holds the lock of the code map, and reads and stores the
 * jobs, so a command, a page and the worker can take turns.  A hosted clinic's command, and one
 * with further code maps, have jobs of their own, which are not stored.  Each function returns
 * false after printing an error. */
#ifndef NODE_IMPORT_CLI_REMAP_H
#define NODE_IMPORT_CLI_REMAP_H

#include "node/results/import/cli/importer.h"
#include "node/results/import/remap_job.h"

enum remap_manner {
    REMAP_FOR_COMMAND, /* Finish the jobs, with progress, and print what they have done. */
    REMAP_FOR_WORKER,  /* Finish the jobs silently. */
    REMAP_ONE_SLICE    /* Leave the rest to the worker. */
};

/* *out sums up the jobs that this call has worked on, and has REMAP_NONE if there was none. */
MUST_USE bool remap_published(struct importer *importer, const struct import_options *options,
                              struct remap_wish wish, enum remap_manner manner,
                              struct remap_job *out);

/* Foresee what the worker will do to the newest published reports.  *out has REMAP_UNCONFIRMED
 * if it will hold their losses, and a `position` above 0 if there are older reports. */
MUST_USE bool remap_preview(struct importer *importer, const struct import_options *options,
                            struct remap_job *out);
void remap_print_preview(struct cli *cli, const struct remap_job *preview);

/* Record that the operator has consented to the losses that these rows of CODEMAP_CELLS cells
 * cause.  The caller holds the lock of the code map, and then adds the rows. */
MUST_USE bool remap_consent(struct cli *cli, const char *const *cells, size_t rows);

/* Tell the worker whether it is to read the whole quarantine again. */
MUST_USE bool remap_set_retries(struct cli *cli, bool retries);

#endif
