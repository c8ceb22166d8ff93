/* audit/nightly_io.h: the result of the audit that an auditor's node runs every night, and the
 * open findings of the ledger, summarized for a page.  Any thread may read them. */
#ifndef NODE_AUDIT_NIGHTLY_IO_H
#define NODE_AUDIT_NIGHTLY_IO_H

#include "node/audit/finding.h"
#include "node/home/file_io.h"

enum { NIGHTLY_OVERDUE_S = 2 * 86400, NIGHTLY_GROUPS_MAX = 200, NIGHTLY_WORDS_CHARS = 600 };

struct nightly_run {
    int64_t began_s;    /* the last attempt; 0: there was none */
    int64_t finished_s; /* the last audit that read all logs to the end; 0: there was none */
    uint64_t logs, entries;       /* that it read */
    char error[FILE_ERROR_CHARS]; /* why the last attempt failed; "": it did not */
};
/* A data directory without a record gives zeros. */
void nightly_run_read(const char *home, struct nightly_run *out);

/* The open findings of one kind and level about one hospital; a pattern is one per month. */
struct nightly_group {
    enum trail_code code;
    enum trail_grade grade;
    char hospital[INSTITUTION_CHARS_MAX + 1]; /* "h3"; "": it concerns this node */
    uint64_t findings, count;                 /* and how many entries or cases they cover */
    char month[8];                            /* of a pattern: `count` of `base` cases, */
    uint64_t base;                            /* where `limit` per cent are tolerated */
    unsigned limit;
    int64_t seen_s; /* when the newest was found */
    /* The newest finding, and the entry that it is about, if any. */
    char id[TRAIL_ID_CHARS], log[ORIGIN_CHARS_MAX + 1], what[TRAIL_WHAT_CHARS];
    bool has_entry;
    uint64_t entry;
};

struct nightly_findings {
    uint64_t open, handled; /* findings; "could not tell" of the last audit counts as open */
    size_t count, more;     /* groups here, and beyond NIGHTLY_GROUPS_MAX */
    struct nightly_group groups[NIGHTLY_GROUPS_MAX]; /* proofs first, then newest first */
};
/* The cost does not grow with the ledger, unless that has changed.  Statuses as ledger_open. */
MUST_USE enum status nightly_findings(const char *home, struct nightly_findings *out,
                                      char error[FILE_ERROR_CHARS]);

/* Say in the user's language what was found, with its numbers.  Returns a short title. */
const char *nightly_words(const struct nightly_group *g, char out[NIGHTLY_WORDS_CHARS]);

/* Read proof 1 or 2 of a finding, which `huren verify` checks.  Findings of the level "proof"
 * have them.  *bytes is malloced, and `name` is the file's name.  STATUS_NOT_FOUND. */
MUST_USE enum status nightly_evidence(const char *home, const char *id, unsigned number,
                                      uint8_t **bytes, size_t *count, char name[64]);

#endif
