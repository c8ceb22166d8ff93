/* audit/nightly_io.h: the result of the audit that an auditor's node runs every night, and the
 * open findings of the ledger, summarized for a page.  Any thread may read them. */
#ifndef NODE_AUDIT_NIGHTLY_IO_H
#define NODE_AUDIT_NIGHTLY_IO_H

#include "node/core/home/file_io.h"
#include "node/oversight/audit/explanation.h"

enum { NIGHTLY_OVERDUE_S = 2 * 86400, NIGHTLY_GROUPS_MAX = 200 };

struct nightly_run {
    int64_t began_s;    /* the last attempt; 0: there was none */
    int64_t finished_s; /* the last audit that read all logs to the end; 0: there was none */
    uint64_t logs, entries;       /* that it read */
    uint64_t findings;            /* in the ledger after it */
    char error[FILE_ERROR_CHARS]; /* why the last attempt failed; "": it did not */
};
/* A data directory without a record gives zeros. */
void nightly_run_read(const char *home, struct nightly_run *out);

/* `unknown` replaces the findings of the level "could not tell", unless it is NULL. */
MUST_USE enum status nightly_run_write(const char *home, const struct nightly_run *run,
                                       const json_t *unknown, char error[FILE_ERROR_CHARS]);
/* The path of a file in HOME/audit, which holds these records and the proofs. */
void nightly_path(const char *home, const char *name, char out[FILE_PATH_CHARS_MAX]);
/* Read such a file as JSON; NULL: it is missing or damaged. */
json_t *nightly_read(const char *home, const char *name);
MUST_USE enum status nightly_write(const char *home, const char *name, const json_t *o,
                                   char error[FILE_ERROR_CHARS]);

struct nightly_findings {
    uint64_t open;      /* the ledger's open groups */
    size_t count, more; /* the groups here, and the open ones that are not */
    struct nightly_group groups[NIGHTLY_GROUPS_MAX];
};
/* List the first open groups of a hospital (NULL: of all), and then what the last audit could
 * not tell.  `network` and the statuses are as in ledger_open_network. */
MUST_USE enum status nightly_findings(const char *home, const char *network,
                                      const char *hospital, struct nightly_findings *out,
                                      char error[FILE_ERROR_CHARS]);

/* Read proof 1 or 2 of a finding, which `huren verify` checks.  Findings of the level "proof"
 * have them.  *bytes is malloced, and `name` is the file's name.  STATUS_NOT_FOUND. */
MUST_USE enum status nightly_evidence(const char *home, const char *id, unsigned number,
                                      uint8_t **bytes, size_t *count, char name[64]);

#endif
