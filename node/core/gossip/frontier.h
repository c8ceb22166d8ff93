/* frontier.h: lists what a node holds, in lines that two nodes can compare.
 *
 * Source: DESIGN 9.  One line for each log, offered head and charter document:
 *
 *   <origin> <size> <root, base64>          newest head that is held and verified
 *   <origin>#cosigned <size> <set>          newest offered head; bit i of the number: a line
 *                                           of witness i of this log is known
 *   <origin>#fork 1 0                       two heads of it contradict each other, provably
 *   <origin>#digest <number> <0, base64>    1 + the leaf of its newest digest here; only in
 *                                           networks that have them.  Releases that do not know
 *                                           this line read it as that of a log, and ignore it
 *   charter/<kind> <version> <hash, base64> SHA-256 of the text of the note
 *   charter/<kind>#signed <version> <signers, base64>
 *                                           whose signatures are under it (charter_signers);
 *                                           read as a charter line of the kind <kind>#signed
 *
 * The key of a line is the text before its first blank.  Lines are sorted as bytes and ended
 * by LF; the digest is the SHA-256 of them all.  A line is in the bucket numbered by the first
 * byte of the SHA-256 of its key. Pure but for memory. */
#ifndef NODE_GOSSIP_FRONTIER_H
#define NODE_GOSSIP_FRONTIER_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/tlog/tree.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    FRONTIER_LINE_CHARS_MAX = ORIGIN_CHARS_MAX + 80,
    FRONTIER_LINES_MAX = 3 * LOGS_MAX + 16,
};

/* Suffix of the kind in a line that says whose signatures are under a document. */
#define FRONTIER_SIGNED "#signed"

enum frontier_what {
    FRONTIER_LOG = 1,
    FRONTIER_COSIGNED,
    FRONTIER_CHARTER,
    FRONTIER_FORK,
    FRONTIER_DIGEST
};

struct frontier_line {
    enum frontier_what what;
    struct view name; /* origin, or kind of charter document; points into the text */
    uint64_t number;  /* size or version */
    /* bit i: witness i has signed. A mere count would hide from two nodes that each has a
     * signature which the other lacks */
    uint64_t cosigned;
    struct hash hash; /* root of the log, or SHA-256 of the note's text */
};

/* Read a line that came from outside, without its LF. STATUS_MALFORMED: it has none of the
 * forms above. Numbers must be below 2^63 and have no leading zeros. */
MUST_USE enum status frontier_read(struct view text, struct frontier_line *out);

/* Write a line without LF; returns its length.  The name must fit (asserted). */
size_t frontier_write(const struct frontier_line *line, char out[FRONTIER_LINE_CHARS_MAX + 1]);

/* The bucket of a line's text. */
uint8_t frontier_bucket(struct view text);

/* A set of lines.  Zero it to begin; frontier_free at the end. */
struct frontier {
    size_t count, room;
    char **lines; /* sorted after frontier_seal, NUL at the end */
    uint8_t *bucket_of;
    struct hash digest;
    bool buckets_known;
    struct hash buckets[GOSSIP_BUCKETS]; /* see frontier_buckets */
};

/* STATUS_TOO_BIG: the set already has FRONTIER_LINES_MAX lines. */
MUST_USE enum status frontier_add(struct frontier *f, const struct frontier_line *line);
/* Sort and compute the digest; no more lines afterwards. */
void frontier_seal(struct frontier *f);
/* The digest of each bucket: SHA-256 of its sorted lines, each ended by LF. Also fills
 * bucket_of. Call it after frontier_seal. */
const struct hash *frontier_buckets(struct frontier *f);
/* Forget all lines (the memory is kept); then zero or more frontier_add. */
void frontier_clear(struct frontier *f);
void frontier_free(struct frontier *f);

#endif
