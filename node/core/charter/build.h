/* charter/build.h: making and signing charter documents.
 *
 * Source: DESIGN 7.  Before the first signature, the note of a document consists of its
 * text and the empty line.  charter_document_decode reads such a note; charter_check_next
 * refuses it.  Pure except for memory allocation. */
#ifndef NODE_CHARTER_BUILD_H
#define NODE_CHARTER_BUILD_H

#include "node/core/charter/document.h"

/* Encode a note and its rows as a file of *count bytes, unchecked.  The caller frees it. */
MUST_USE uint8_t *charter_file_make(struct view note, const struct view *rows, size_t row_count,
                                    size_t *count);

/* Make the unsigned file of a document.  `head` gives the network, kind, version and times;
 * this function fills in the number of rows, the root and the hash.  `rows` are messages of
 * that kind in any order.  The result is decoded once more, so it is known to be valid.
 * *file is allocated; the caller frees it.
 *
 * STATUS_OK
 * STATUS_MALFORMED  a row is not allowed, or two rows have the same key; see `reason`.
 * STATUS_TOO_BIG */
MUST_USE enum status charter_build(struct charter_header *head, ProtobufCMessage *const *rows,
                                   size_t row_count, uint8_t **file, size_t *file_count,
                                   char reason[CHARTER_REASON_CHARS]);

/* Add a signature to a file.  The signer's key is named <network>/charter/<name>
 * (origin_charter_name).  *out is allocated; the caller frees it.
 *
 * STATUS_OK
 * STATUS_EXISTS     this key has already signed the document.
 * STATUS_MALFORMED  the file is not a charter document; see `reason`.
 * STATUS_TOO_BIG    the note already has NOTE_SIGNATURES_MAX lines.
 * STATUS_BAD_KEY, STATUS_BAD_SIGNATURE */
MUST_USE enum status charter_sign(struct view file, const struct note_signer *signer,
                                  uint8_t **out, size_t *out_count,
                                  char reason[CHARTER_REASON_CHARS]);

#endif
