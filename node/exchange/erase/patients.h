/* patients.h: an index of our own exchange logs by patient, for `erase` and `audit who`.
 *
 * Each full segment of PATIENTS_SEGMENT entries gets one row that lists which entries have
 * which 32-bit tag.  A search skips the entries without a wanted tag, and examines the others
 * as if there were no index.  So a false match costs only time, and so does a missing or
 * damaged row: the index is a cache, which the daemon builds from the log (daemon/indexer.c).
 *
 * Rows are appended and not keyed by patient, so a look-up dirties no page for them and an
 * incremental backup stays small.  They are encrypted like the texts that they index, and
 * erasing a text drops the row of its segment.  Pure but for the store. */
#ifndef NODE_ERASE_PATIENTS_H
#define NODE_ERASE_PATIENTS_H

#include "node/results/publish/identity.h"
#include "store/log.h"

enum { PATIENTS_SEGMENT = 1024 };

/* Compute an index tag: for entries whose kept texts name `person` (identity_person), for
 * outcomes of the decision with the leaf hash `decided`, and for entries such as answers and
 * refusals that name a result. */
uint32_t patients_tag_of_person(const uint8_t person[HANDLE_BYTES]);
uint32_t patients_tag_of_decision(const struct hash *decided);
uint32_t patients_tag_of_result(const char *origin, uint64_t leaf);

/* Advance the log's index by one full segment, and build that segment's row if it has none.
 * `key` is the network's ledger key.  Returns STATUS_NOT_FOUND if no full segment is left, or
 * else a status of the store. */
MUST_USE enum status patients_index_next(struct store_txn *txn, const uint8_t key[KEY_BYTES],
                                         uint32_t log);
/* Whether patients_index_next has work.  It only reads. */
bool patients_index_lags(struct store_txn *txn, const struct store_log *log);
/* Drop the index row of an entry's segment.  Call this in the transaction that erases the
 * entry's texts. */
MUST_USE enum status patients_forget(struct store_txn *txn, uint32_t log, uint64_t entry);

/* A search in the patient index.  Zero-initialize it, and free it with patients_search_free. */
struct patients_search {
    uint32_t *tags; /* the wanted tags, sorted */
    size_t tag_count, tag_room;
    uint32_t log; /* the log of the cached index row; 0 if none is cached */
    uint64_t segment;
    uint8_t *runs; /* the decrypted index row of `segment`; NULL if it has none */
    size_t run_count;
};
/* Add a tag to search for.  This is allowed in the middle of a search. */
void patients_want(struct patients_search *search, uint32_t tag);
/* Return the first entry at or after `entry` that may have a wanted tag, or else the start of
 * the next segment.  So the caller must examine `entry` if and only if it is returned. */
uint64_t patients_skip(struct patients_search *search, struct store_txn *txn,
                       const uint8_t key[KEY_BYTES], uint32_t log, uint64_t entry);
void patients_search_free(struct patients_search *search);

#endif
