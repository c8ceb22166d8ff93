/* audit/nightly/nightly_io.h: the result of the audit that an auditor's node runs every night,
 * and the open findings of the ledger, summarized for a page.  Any thread may read them. */
#ifndef NODE_AUDIT_NIGHTLY_IO_H
#define NODE_AUDIT_NIGHTLY_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/audit/explanation.h"

enum { NIGHTLY_OVERDUE_S = 2 * 86400, NIGHTLY_GROUPS_MAX = 200 };

struct nightly_run {
    int64_t began_s;        /* when the last attempt began, or 0 if there was none */
    int64_t finished_s;     /* when the last complete audit finished, or 0 if there was none */
    uint64_t logs, entries; /* how many logs and entries the last complete audit read */
    /* the number of findings in the ledger after the last complete audit */
    uint64_t findings;
    char error[FILE_ERROR_CHARS]; /* why the last attempt failed, or "" if it succeeded */
};
/* Read the record of the last nightly run. *out is all zeros if there is no record. */
void nightly_run_read(const char *home, struct nightly_run *out);

/* Save the record of a nightly run.  Unless `unknown` is NULL, it replaces the saved findings
 * of the grade "could not tell". */
MUST_USE enum status nightly_run_write(const char *home, const struct nightly_run *run,
                                       const json_t *unknown, char error[FILE_ERROR_CHARS]);
/* Write the path HOME/audit/NAME to `out`.  That folder holds the audit's records and
 * proofs. */
void nightly_path(const char *home, const char *name, char out[FILE_PATH_CHARS_MAX]);
/* Read HOME/audit/NAME as JSON.  Returns NULL if the file is missing or damaged. */
json_t *nightly_read(const char *home, const char *name);
MUST_USE enum status nightly_write(const char *home, const char *name, const json_t *json,
                                   char error[FILE_ERROR_CHARS]);

struct nightly_findings {
    uint64_t open; /* the number of open groups of findings in the ledger */
    size_t count;
    struct nightly_group groups[NIGHTLY_GROUPS_MAX];
};
/* List the first open groups of findings of `hospital` (of all hospitals if NULL), followed by
 * the last audit's "could not tell" findings, which `hospital` does not filter.  `network` and
 * the statuses are as in ledger_open_network. */
MUST_USE enum status nightly_findings(const char *home, const char *network,
                                      const char *hospital, struct nightly_findings *out,
                                      char error[FILE_ERROR_CHARS]);

/* Read proof file `number` (1 or 2) of the finding `id`, for `huren verify`.  Findings of the
 * grade "proof" have such files. *bytes is malloced, and `name` gets the file's name.  Returns
 * STATUS_NOT_FOUND if there is no such file. */
MUST_USE enum status nightly_evidence(const char *home, const char *id, unsigned number,
                                      uint8_t **bytes, size_t *count, char name[64]);

#endif
