/* charter/document.h: one charter document: its note, its rows, its file.
 *
 * Source: DESIGN 7.  The text of the note, every line ended by LF:
 *
 *     huren charter v1
 *     network <name>
 *     kind root|members|quality|policy
 *     version <decimal, from 1>
 *     issued_at <decimal Unix seconds>
 *     valid_from <decimal Unix seconds>
 *     stale_after <decimal Unix seconds, after issued_at>
 *     rows <decimal, up to CHARTER_ROWS_MAX>
 *     tree <base64 of the RFC 6962 root of the rows>
 *
 * signed (note type 0x01) by charter keys named <network>/charter/<key name>.
 * A row is one leaf: a packed message of proto/charter.proto.  Rows stand in
 * rising order of their keys.  As a file the document is a CharterDocument:
 * note first, then all rows, nothing else, lengths in their shortest form.
 *
 * Evidence holds documents in part: the note and some rows with their inclusion proofs.
 * Pure except for memory allocation; all input may be hostile. */
#ifndef NODE_CHARTER_DOCUMENT_H
#define NODE_CHARTER_DOCUMENT_H

#include "crypto/tlog/note.h"
#include "crypto/tlog/tree.h"
#include "proto/limits.h"
#include "proto/pbcheck.h"
#include "proto/status.h"
#include "proto/view.h"

enum charter_kind {
    CHARTER_ROOT,
    CHARTER_MEMBERS,
    CHARTER_QUALITY,
    CHARTER_POLICY,
    CHARTER_KIND_COUNT
};

/* "root", "members", "quality", "policy". */
const char *charter_kind_text(enum charter_kind kind);
MUST_USE bool charter_kind_parse(struct view text, enum charter_kind *out);

/* The content of a note's text. */
struct charter_header {
    char network[NETWORK_CHARS_MAX + 1];
    enum charter_kind kind;
    uint64_t version;
    int64_t issued_at_s;
    int64_t valid_from_s;
    int64_t stale_after_s;
    uint32_t row_count; /* of the whole document */
    struct hash tree;   /* root over the rows */
    struct hash hash;   /* SHA-256 of the text: identifies the document */
};

enum { CHARTER_TEXT_BYTES_MAX = 512, CHARTER_REASON_CHARS = 320 };
#define CHARTER_LOG_DAY_MAX (UINT64_C(1) << 50) /* of log_entries_day and log_bytes_day */

/* Parse the text of a note.
 *
 * STATUS_OK
 * STATUS_UNSUPPORTED  the first line is a different one, or the kind is unknown.
 * STATUS_NEWER        it is of a later version of this format.
 * STATUS_TOO_BIG      the text or a number in it exceeds its limit.
 * STATUS_MALFORMED    anything else differs from the format above. */
MUST_USE enum status charter_header_parse(struct view text, struct charter_header *out);

/* Write the text, and set head->hash.  The header must be valid: the text is parsed again,
 * and an assertion checks the result. */
void charter_header_encode(struct charter_header *head, uint8_t text[CHARTER_TEXT_BYTES_MAX],
                           size_t *count);

/* Parse a note as note_parse does, but also accept a note that has no signature yet (only
 * the text and the empty line); out->signature_count is then 0.  Statuses as note_parse. */
MUST_USE enum status charter_note_read(struct view bytes, struct note *out);

/* A document, whole or in part.  Its views point into the bytes that it was made from,
 * which the caller must keep.  Free it with charter_document_free. */
struct charter_document {
    struct charter_header header;
    struct view note;            /* with its signature lines */
    bool whole;                  /* `rows` has all rows of the document */
    size_t row_count;            /* number of entries in `rows` */
    struct view *rows;           /* in rising order of index */
    uint32_t *indexes;           /* index of each row in the document; NULL if whole */
    struct charter_stored *kept; /* of a charter, if the document lies in one; else NULL */
};

/* Make a document from its note and all its rows.  This checks the text, the number of
 * rows, the size and form of each row (charter_row_decode), the order of keys, and the
 * root.  It does not check signatures.  On failure `reason` is a sentence for people that
 * names the row.
 *
 * STATUS_OK
 * STATUS_UNSUPPORTED, STATUS_TOO_BIG, STATUS_MALFORMED
 * STATUS_BAD_PROOF  the rows do not have the root that the note gives. */
MUST_USE enum status charter_document_make(struct view note, const struct view *rows,
                                           size_t row_count, struct charter_document *out,
                                           char reason[CHARTER_REASON_CHARS]);

/* The same for a document that was checked before it was stored.  Of a quality document, which
 * may have a million rows, only the root is checked: charter_load reads each row anyway. */
MUST_USE enum status charter_document_reopen(struct view note, const struct view *rows,
                                             size_t row_count, struct charter_document *out,
                                             char reason[CHARTER_REASON_CHARS]);

/* Make a document from a file (CharterDocument) of at most CHARTER_FILE_BYTES_MAX bytes.
 * Checks and statuses as charter_document_make. */
MUST_USE enum status charter_document_decode(struct view file, struct charter_document *out,
                                             char reason[CHARTER_REASON_CHARS]);

/* Split a file into note and rows without any further check.  *rows is allocated, even if
 * there are no rows; the caller frees it.
 *
 * STATUS_OK, STATUS_MALFORMED, STATUS_TOO_BIG */
MUST_USE enum status charter_file_split(struct view file, struct view *note, struct view **rows,
                                        size_t *row_count);

/* A row with its inclusion proof, as evidence holds it. */
struct charter_proven_row {
    struct view row;
    uint64_t index;
    const struct hash *proof;
    size_t proof_count;
};

/* Make a document from some of its rows.  `rows` must be in rising order of index.  Each
 * proof is checked against the root in the note.  If all rows are given, the document is
 * `whole`.  Statuses as charter_document_make. */
MUST_USE enum status charter_document_make_part(struct view note,
                                                const struct charter_proven_row *rows,
                                                size_t row_count, struct charter_document *out,
                                                char reason[CHARTER_REASON_CHARS]);

/* Free what the document owns.  A zeroed document and NULL are allowed. */
void charter_document_free(struct charter_document *d);

/* The number of bytes that charter_file_encode writes. */
size_t charter_file_bytes(struct view note, const struct view *rows, size_t row_count);
/* Write a file of charter_file_bytes bytes. */
void charter_file_encode(struct view note, const struct view *rows, size_t row_count,
                         uint8_t *out);

/* Make the inclusion proof of row `index` of a whole document.
 * STATUS_OK; STATUS_NOT_FOUND: there is no such row, or the document is not whole. */
MUST_USE enum status charter_document_prove(const struct charter_document *d, uint32_t index,
                                            struct hash proof[TREE_PROOF_HASHES_MAX],
                                            size_t *proof_count);

/* Unpack one row into the arena and check it: canonical encoding (pb_unpack), words from
 * fixed lists, dates, names, lengths.  The message is a Hr__RootRow, Hr__MemberRow,
 * Hr__QualityRow or Hr__PolicyRow.  `network` is the network of the document; log origins
 * in a row must belong to it.
 *
 * STATUS_OK
 * STATUS_MALFORMED  `reason` names the field.
 * STATUS_TOO_BIG    the row exceeds CHARTER_ROW_BYTES_MAX, or a field exceeds its limit. */
MUST_USE enum status charter_row_decode(enum charter_kind kind, const char *network,
                                        struct view row, struct pb_arena *arena,
                                        ProtobufCMessage **out,
                                        char reason[CHARTER_REASON_CHARS]);

/* Do the same for a row of the document with this header.  The message is put into `box`,
 * which the caller must close whatever the status is. */
MUST_USE enum status charter_row_open(const struct charter_header *head, struct view row,
                                      struct pb_box *box, char reason[CHARTER_REASON_CHARS]);

/* The longest key of a row: an institution code, a zero byte, an item code. */
enum { CHARTER_KEY_BYTES_MAX = INSTITUTION_CHARS_MAX + 1 + CODE_CHARS_MAX };

/* Whether the texts that form the key of a row fit into CHARTER_KEY_BYTES_MAX. */
bool charter_row_key_fits(enum charter_kind kind, const ProtobufCMessage *row);

/* Write the key of an unpacked row.  Keys are compared as bytes.  `out` has room for
 * CHARTER_KEY_BYTES_MAX bytes.  Returns the number of bytes written. */
size_t charter_row_key(enum charter_kind kind, const ProtobufCMessage *row,
                       uint8_t out[CHARTER_KEY_BYTES_MAX]);

/* The root of the tree over packed rows. */
void charter_rows_root(const struct view *rows, size_t count, struct hash *root);

#endif
