/* evidence/making.h: collects the charter's signed notes, and its rows with their inclusion
 * proofs, for an evidence file or the proof of a fork. */
#ifndef NODE_EVIDENCE_MAKING_H
#define NODE_EVIDENCE_MAKING_H

#include "node/core/charter/hosts.h"
#include "node/core/logs/claim.h"
#include "proto/evidence.pb-c.h"

enum { MAKING_ROWS_MAX = MEMBER_ROWS_MAX + 2048, MAKING_NOTES_MAX = 1024 };

struct making {
    const struct charter *charter;
    Hr__Evidence e;
    ProtobufCBinaryData notes[MAKING_NOTES_MAX];
    Hr__ProvenRow *rows[MAKING_ROWS_MAX];
    void **blocks;
    size_t block_count, block_room;
    enum status status; /* the first error in adding a note or row, or STATUS_OK */
};

struct making *making_open(const struct charter *charter);
void making_close(struct making *making);

/* Allocate zeroed memory, with one extra zero byte at its end.  It lives until making_close. */
void *making_take(struct making *making, size_t bytes);
ProtobufCBinaryData making_copy(struct making *making, const void *bytes, size_t count);
ProtobufCBinaryData *making_hashes(struct making *making, const struct hash *list,
                                   size_t count);

/* making_pack returns the evidence file, and making_signed_text the bytes that its maker signs;
 * the caller frees both.  The signature does not cover the record and its key, so that they can
 * be removed from the file later. */
uint8_t *making_pack(const Hr__Evidence *evidence, size_t *count);
uint8_t *making_signed_text(const Hr__Evidence *evidence, size_t *count);

/* Verify the charter notes and rows in `evidence` against `known`, and build a charter from
 * them.  The statuses are those of evidence_check. */
MUST_USE enum status evidence_charter(const Hr__Evidence *evidence,
                                      const struct knowledge *known, struct charter **out,
                                      char *reason);

void making_add_note(struct making *making, const struct charter_document *document);
/* Add row `index` of a charter document with its inclusion proof, unless it was already
 * added. */
void making_add_row(struct making *making, const struct charter_document *document,
                    uint32_t index);
/* Add the institution's row of the charter document `kind`, if that document is whole and has
 * one.  `item` is NULL except for quality rows. */
void making_add_row_of(struct making *making, enum charter_kind kind, const char *institution,
                       const char *item);
void making_add_roots(struct making *making);
/* Add the rows of the members that sign and cosign the logs of a node. */
void making_add_signers(struct making *making, const char *node, int64_t now_s);
/* Add the quality rows that a decision on this item reads. */
void making_add_quality(struct making *making, const char *issuer, const char *item);

#endif
