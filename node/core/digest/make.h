/* make.h: the digest of a stretch of a log that this node holds whole: our own, whose digests
 * we publish, or another one, whose digests we check. Pure: reads a snapshot of the store.
 *
 * A patient who has entries of any kind in the stretch is in the set: results, corrections,
 * withdrawals, and reports that are held back. */
#ifndef NODE_DIGEST_MAKE_H
#define NODE_DIGEST_MAKE_H

#include "node/core/digest/entry.h"
#include "node/core/digest/set.h"
#include "store/store.h"

struct digest_tokens {
    struct token *at; /* sorted; the place of a token in the set is its index */
    size_t count;
};

/* Collect the distinct patient tokens of entries [from, to) of a log.  Call digest_tokens_free
 * even after a failure.
 *
 * STATUS_NOT_FOUND  the log is missing or too short.
 * STATUS_TOO_BIG    the range has more than DIGEST_ENTRIES_MAX entries or DIGEST_TOKENS_MAX
 *                   tokens; try half of it.
 * Other statuses come from the store. */
MUST_USE enum status digest_tokens(struct store_txn *txn, uint32_t log, uint64_t from,
                                   uint64_t to, struct digest_tokens *out);
void digest_tokens_free(struct digest_tokens *tokens);

struct digest_made {
    uint8_t entry[DIGEST_ENTRY_BYTES_MAX];
    size_t entry_count;
    uint8_t *set; /* the encoded set, or NULL if digest_make failed */
    size_t set_count;
};

/* Build the digest of entries [from, to), which were published after `since_s` and by
 * `until_s`. *out gets the log entry and the encoded set.  Call digest_made_free even after a
 * failure.  The statuses are those of digest_tokens. */
MUST_USE enum status digest_make(struct store_txn *txn, uint32_t log, uint64_t from,
                                 uint64_t to, int64_t since_s, int64_t until_s,
                                 struct digest_made *out);
void digest_made_free(struct digest_made *made);

/* Gives the entry at `index` of a log, with the statuses of store_entry_get. */
typedef enum status (*digest_source_fn)(void *context, uint64_t index, struct view *entry);

/* Verify the Digest `entry`, which is entry `leaf` of the log `origin`, by recomputing it.
 *
 * STATUS_BAD_PROOF  the digest contradicts the log, for example by omitting a patient.
 * Other failures come from `source`. */
MUST_USE enum status digest_check(const struct digest_entry *entry, uint64_t leaf,
                                  struct view origin, digest_source_fn source, void *context);

/* Run digest_check on a log in the store.  STATUS_NOT_FOUND: the log is missing or too
 * short. */
MUST_USE enum status digest_verify(struct store_txn *txn, uint32_t log, uint64_t leaf,
                                   const struct digest_entry *entry);

#endif
