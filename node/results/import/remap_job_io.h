/* import/remap_job_io.h: the files of the jobs of remap_job.h.  Whoever writes one holds the
 * lock of the code map.
 *
 * REMAP_JOBS has `jobs`, by network; `consents` (import/again.h), until the jobs have applied
 * them; and `retries`, if the worker is to read the quarantine again.  REMAP_NEWEST has, by
 * network, the `newest` of import/again.h.  If the files are lost, the work begins anew, and
 * large losses need a new consent. */
#ifndef NODE_IMPORT_REMAP_JOB_IO_H
#define NODE_IMPORT_REMAP_JOB_IO_H

#include "node/core/home/file_io.h"
#include "node/results/import/remap_job.h"

#define REMAP_JOBS "codes/jobs"
#define REMAP_NEWEST "codes/newest"

/* Return an empty object if the file is missing or damaged. */
MUST_USE json_t *remap_file_read(const char *home, const char *name);
MUST_USE enum status remap_file_write(const char *home, const char *name, const json_t *content,
                                      char error[FILE_ERROR_CHARS]);

/* Return a network's job in the content of REMAP_JOBS. */
struct remap_job remap_job_of(const json_t *content, const char *network);

#endif
