/* audit/logfile.h: reads one file that a log's author signed: a head (C2SP checkpoint), or an
 * entry with its path to a head (C2SP tlog-proof).  All bytes may be hostile.  Pure. */
#ifndef NODE_AUDIT_LOGFILE_H
#define NODE_AUDIT_LOGFILE_H

#include <jansson.h>

#include "crypto/tlog/tlogproof.h"
#include "node/core/logs/claim.h"
#include "node/oversight/audit/audit.h"

struct logfile {
    char origin[ORIGIN_CHARS_MAX + 1];
    bool proof; /* of the entry `index`; else it is a head */
    uint64_t index;
    struct view file;
};

/* An exported exchange log carries these documents: each root by its version, and the members.
 */
#define LOGFILE_ROOT "charter/root-%" PRIu64 ".charter"
#define LOGFILE_MEMBERS "charter/members.charter"

/* Read the file as far as it says which keys are needed.  False: it is of neither kind. */
bool logfile_read(struct view file, struct logfile *out);

/* A claim, with the memory into which it points. */
struct logfile_claim {
    struct claim claim;
    struct tlogproof proof;
    uint8_t entry[ENTRY_BYTES_MAX];
};

/* Read what the file claims, for claim_judge.  `entry` is the entry that a proof is about;
 * without bytes, the one in the file (nobody signs that line, but the path covers it).
 * STATUS_NOT_FOUND: the file does not hold the entry, and none was given. */
MUST_USE enum status logfile_claim(const struct logfile *l, struct view entry,
                                   struct logfile_claim *out);

/* The kind of an entry, when it was written, and of a decision all of it.  A new reference. */
json_t *logfile_describe(const char *log, struct view entry);

#endif
