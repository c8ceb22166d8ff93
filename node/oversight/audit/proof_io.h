/* audit/proof_io.h: writes what proves a finding: the entry with its path to a head that the
 * hospital signed.  `huren verify` checks such a file. */
#ifndef NODE_AUDIT_PROOF_IO_H
#define NODE_AUDIT_PROOF_IO_H

#include "node/oversight/audit/finding.h"
#include "node/oversight/audit/sample.h"
#include "node/oversight/audit/sources_io.h"

/* Write FOLDER/ID-number.tlog-proof for an entry, or FOLDER/ID-number.checkpoint for a whole
 * log. `store` is that of the home, or NULL.  Nothing is written for no place, and for a log
 * whose files are damaged there.  STATUS_OK, STATUS_NO_MEMORY, or a status of file_write. */
MUST_USE enum status proof_write(const struct sources *s, struct store *store,
                                 const struct trail_place *place, const char *folder,
                                 const char *id, unsigned number);

/* Write a signed head in the same way, unless it is empty. */
MUST_USE enum status proof_write_head(struct view head, const char *folder, const char *id,
                                      unsigned number);

/* Read an entry from the files that were handed over, else from the home's snapshot `txn`,
 * which may be NULL.  *bytes is malloced. STATUS_NOT_FOUND: the log does not go so far;
 * STATUS_UNAVAILABLE: this part of it is not here.
 */
MUST_USE enum status proof_entry(const struct sources *s, struct store_txn *txn,
                                 const char *origin, uint64_t index, uint8_t **bytes,
                                 size_t *count);

/* Make the proof of one entry, in at most TLOGPROOF_BYTES_MAX bytes.  `store` is not NULL. */
MUST_USE enum status proof_make(const struct sources *s, struct store *store,
                                const char *origin, uint64_t index, uint8_t *out,
                                size_t *count);
/* Give the signed entries of a log, unchecked.  `store` is not NULL. */
MUST_USE enum status proof_scan(const struct sources *s, struct store *store,
                                const char *origin,
                                void (*take)(void *ctx, uint64_t index, struct view entry),
                                void *ctx);

/* A sample (audit/sample.h) of a log that was handed over: its signed head, and the drawn
 * entries (sample_add).  Free both whatever the status. */
struct proof_sample {
    uint8_t *head, *entries;
    size_t head_count, entries_count;
    uint64_t size; /* of the log, as the head says */
};
/* `root` is that of the head from which is drawn; NULL: any.
 * STATUS_BAD_PROOF: the files do not fit the head; STATUS_REFUSED: it is another head;
 * STATUS_NOT_FOUND: the log has hardly any entries that can be drawn, or there is none. */
MUST_USE enum status proof_draw(const char *folder, const struct hash *root,
                                const struct hash *seed, size_t wanted,
                                struct proof_sample *out);

#endif
