/* audit.h: what `huren audit verify` checks beyond the store's own checks: signatures on
 * heads and receipts, all versions of charter documents, entries that contradict each
 * other, and logs that were received as static files.
 *
 * Source: DESIGN 6 (audit), 7, 10; C2SP tlog-tiles. store/check.h checks the rows, hashes
 * and trees of a store, and store/pages.h its pages.  Pure: reads a snapshot, or files
 * through a callback. */
#ifndef NODE_AUDIT_AUDIT_H
#define NODE_AUDIT_AUDIT_H

#include "crypto/tlog/note.h"
#include "node/core/charter/charter.h"
#include "store/log.h"

/* The kind of a finding, and the exit code that follows. */
enum audit_kind {
    AUDIT_DAMAGE,        /* data was damaged or altered: exit 1 */
    AUDIT_CONTRADICTION, /* data is intact, but its author contradicts itself: no damage */
    AUDIT_UNKNOWN,       /* could not be checked: exit 2, unless there is damage */
};
const char *audit_kind_text(enum audit_kind kind); /* "damage", "contradiction", "unknown" */

enum { AUDIT_WHAT_CHARS = 256, AUDIT_KEYS_MAX = 64 };
struct audit_finding {
    enum audit_kind kind;
    const char *part;   /* "entry", "tile", "head", "receipt", "charter" ... */
    struct view origin; /* of the log; for "charter" the network; or empty */
    bool has_index;
    uint64_t index; /* leaf, tile, row or version */
    bool has_level;
    unsigned level;              /* of a tile */
    struct view head;            /* signed, and contradicts this log; or empty */
    char what[AUDIT_WHAT_CHARS]; /* one line */
};
typedef void (*audit_finding_fn)(void *context, const struct audit_finding *finding);

struct audit_sink {
    audit_finding_fn finding;
    void *context;
    uint64_t heads, cosignatures, receipts, documents; /* numbers of verified objects */
    uint64_t damages, contradictions, unknowns;
    struct view head; /* goes with the next finding */
};
__attribute__((format(printf, 6, 7))) void
audit_report(struct audit_sink *s, enum audit_kind kind, const char *part, struct view origin,
             const uint64_t *index, const char *format, ...);

/* ---- what is signed -------------------------------------------------------------- */

/* All keys that may sign notes of one institution's logs. */
struct audit_keys {
    size_t count, log_count; /* the first log_count keys are those of the log itself */
    struct note_key keys[AUDIT_KEYS_MAX];
    /* Of the log's keys: when it was revoked, since others may have it (0: never).  A head that
     * it signed counts if so many witnesses had signed that head before. */
    struct audit_revoked {
        int64_t at_s;
        size_t witnesses;
    } revoked[AUDIT_KEYS_MAX / 2];
};
/* Get the keys from the charter, past and present ones.  `self` (may be NULL) is the home's
 * own institution; its witness key counts even if it does not have the role "witness". */
void audit_keys_of(const struct charter *c, struct view origin, const char *self,
                   struct audit_keys *out);

/* Whether the author of the log signed this head, and no thief of a key that was revoked. */
bool audit_by_author(const struct audit_keys *keys, const struct note *head);

/* Take `key` in the place of all keys of the log itself. */
void audit_keys_set(struct audit_keys *keys, const struct note_key *key);

/* Check the heads of all logs of `network`, including offered and cosigned heads: form,
 * origin, signatures, and the root against the tree.  The head of one of our own logs must
 * not be larger than the log.  If `c` is NULL there is no charter, and signatures are
 * reported as unknown.  Returns a status of the store if reading fails. */
MUST_USE enum status audit_heads(struct store_txn *txn, const char *network,
                                 const struct charter *c, const char *self,
                                 struct audit_sink *sink);

/* Check receipts.  `space` is the store's space of named values that holds them. */
MUST_USE enum status audit_receipts(struct store_txn *txn, uint8_t space, const char *network,
                                    const struct charter *c, struct audit_sink *sink);

/* Check every version of every charter document of `network`: the rows must match the root
 * in the note, and a threshold must have signed.  *out is the charter in force, or NULL. */
MUST_USE enum status audit_charter(struct store_txn *txn, const char *network,
                                   struct charter **out, struct audit_sink *sink);

/* ---- what entries say -------------------------------------------------------------- */

#define AUDIT_DIGEST UINT64_MAX
struct audit_claim {
    /* The Correct or Withdraw at `leaf` replaces the entry at `replaces`; or, with
     * AUDIT_DIGEST, the Digest at `leaf` says which patients other entries have. */
    uint64_t leaf, replaces;
    uint8_t token[TOKEN_BYTES];
};
/* Whether an entry of a pub log says something about others.  *readable is false if the entry
 * is of no kind that we know. */
bool audit_claim_read(struct view entry, struct audit_claim *out, bool *readable);

/* The hash that the record of a pub entry must have, for store_check_options. */
bool audit_sealed_of(struct view origin, struct view entry, uint8_t sealed[HASH_BYTES]);

/* Get the entry at `index` of the log that is being checked.  STATUS_NOT_FOUND and
 * STATUS_CORRUPT count as a missing entry; any other error ends the check. */
typedef enum status (*audit_entry_fn)(void *context, uint64_t index, struct view *entry);

/* Check all claims of one log; they may be in any order and are sorted here.  Each claim
 * must name an earlier entry with the same token that is not replaced yet and is not a
 * Withdraw. A Digest must have the patients of its entries. */
MUST_USE enum status audit_claims(struct audit_claim *claims, size_t count, struct view origin,
                                  audit_entry_fn entry, void *context, struct audit_sink *sink);

/* ---- a log as static files --------------------------------------------------------- */

/* Read a file in the folder of the log into malloced memory.
 * STATUS_NOT_FOUND, STATUS_TOO_BIG, STATUS_IO, STATUS_NO_MEMORY. */
typedef enum status (*audit_read_fn)(void *context, const char *path, size_t max,
                                     uint8_t **bytes, size_t *count);
/* A head of the log from another source, such as the home's copy of the log or a cosigned
 * head. */
struct audit_known {
    const char *name; /* "the copy in this home" */
    uint64_t size;
    struct hash root;
    struct view head;  /* the signed one, if it is at hand */
    bool seen, agrees; /* results: compared, and equal */
};
enum { AUDIT_KNOWN_MAX = 64 };
struct audit_log {
    audit_read_fn read;
    void *context;
    const struct audit_keys *keys; /* NULL or no log key: signatures are unknown */
    struct audit_known known[AUDIT_KNOWN_MAX];
    size_t known_count;
    /* One of `known` is a copy that agrees and has so many entries; 0: there is none.  A head
     * up to this size only means that the log has grown since it was handed over. */
    uint64_t held;
    /* results of the check */
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t size, entries, tiles;
    bool head_signed; /* by a known key of the log */
    bool vouched;     /* and the entries have the root that it signed */
    struct hash root; /* computed from the entries */
};
/* Read only the head.  It sets log->origin and log->size, which the caller needs to find
 * the keys and the heads from other sources. */
MUST_USE enum status audit_log_head(struct audit_log *log);

/* Check a log in the layout of `huren log tiles`: every entry against its tile, every tile
 * against the one above it, and the root against the signed head and the heads in `known`.
 * Several threads can do a part each; all of them call `read`.
 *
 *   audit_check_open
 *   for each part, by any thread: audit_check_part
 *   audit_check_end
 *   audit_check_close      whatever the status was */
struct audit_check;

/* What a thread does with the entries of its part. */
struct audit_taker {
    /* Takes each entry that could be read, in order, with its leaf hash.  Another status than
     * STATUS_OK ends the check.  May be NULL. */
    enum status (*entry)(void *entry_context, uint64_t index, struct view entry,
                         const struct hash *leaf);
    void *entry_context;
    void (*progress)(void *context, uint64_t done); /* may be NULL */
    void *context;
};

/* log->known and its keys have to be set before.  STATUS_OK, here and below, even if there are
 * findings; STATUS_NOT_FOUND: there is no checkpoint file; STATUS_MALFORMED: the file is not a
 * checkpoint; or a status of `read`. */
MUST_USE enum status audit_check_open(struct audit_log *log, size_t parts_max,
                                      struct audit_check **out);
/* How many parts there are, and the first entry of each. */
size_t audit_check_parts(const struct audit_check *c);
uint64_t audit_check_from(const struct audit_check *c, size_t part);
/* Give the entries of a part without any check, as far as they can be read. */
MUST_USE enum status audit_check_skim(const struct audit_check *c, size_t part,
                                      void (*entry)(void *context, struct view entry),
                                      void *context);
MUST_USE enum status audit_check_part(struct audit_check *c, size_t part,
                                      const struct audit_taker *taker, struct audit_sink *sink);
/* Judge the whole log, once all parts were checked. */
MUST_USE enum status audit_check_end(struct audit_check *c, struct audit_sink *sink);
void audit_check_close(struct audit_check *c); /* NULL is allowed. */

#endif
