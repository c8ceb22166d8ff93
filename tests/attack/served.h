/* served.h: logs that a hostile member signs and serves.
 *
 * The entries are computed when they are asked for, so that a log of a million entries
 * costs the attacker next to nothing: only its tree hashes are kept. */
#ifndef TESTS_ATTACK_SERVED_H
#define TESTS_ATTACK_SERVED_H

#include "attack.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tile.h"
#include "crypto/token.h"

enum { SERVED_LOGS_MAX = 32, SERVED_LEVELS = 3, SERVED_ENTRY_BYTES_MAX = 16 * 1024 };

/* What the entries are made of. */
enum served_kind {
    SERVED_NOISE,   /* random bytes: no pub entries at all */
    SERVED_PLANTED, /* valid Publish entries under `token`, with any items */
};

struct served {
    enum served_kind kind;
    size_t entry_bytes; /* of SERVED_NOISE */
    struct token token; /* of SERVED_PLANTED, */
    struct patient_keys patient;
    char origin[ORIGIN_CHARS_MAX + 1]; /* the log that the briefs are sealed for */
    uint64_t size;
    struct hash *levels[SERVED_LEVELS]; /* tile hashes: of entries, of 256, of 65,536 */
    size_t log_count;                   /* number of logs with these entries */
    char origins[SERVED_LOGS_MAX][ORIGIN_CHARS_MAX + 1];
    uint8_t heads[SERVED_LOGS_MAX][1024];
    size_t head_counts[SERVED_LOGS_MAX];
    int delay_ms;  /* delay of each answer with entries, and of those to look-ups, which are
                      empty */
    uint32_t most; /* entries in one answer at most; 0: all */
    uint64_t given, given_bytes; /* entries */
};

/* Compute the tree of `size` entries; kind, entry_bytes and token are set. */
void served_build(struct served *s, uint64_t size);
/* Sign a head of it for one more log: the pub log of `me`, or one with a number. */
void served_sign(struct served *s, const struct party *me, bool numbered, uint32_t number);

/* Push all heads to the node, then answer its requests until `until_ms`.  If the node ends
 * the session, a new one is opened; returns how often. */
unsigned served_run(struct served *s, struct mate *m, const struct party *me,
                    const struct party *node, int64_t until_ms);

#endif
