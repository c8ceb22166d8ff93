/* bundle/file.h: the file of a bundle: frames in chunks that open alone.
 *
 * Source: proto/FORMATS.md, Bundles.  The file is one of age (crypto/age.h).  The plain text of
 * each chunk begins with a u16, big-endian: where in this chunk the first frame begins (0: none
 * does).  The rest is a stream of frames (proto/frame.h).  So a damaged chunk costs the frames
 * that touch it, and reading goes on at the next one.  Pure: the caller does the input and the
 * output, and gives the random bytes. */
#ifndef NODE_BUNDLE_FILE_H
#define NODE_BUNDLE_FILE_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/age.h"
#include "proto/frame.h"
#include "proto/limits.h"

/* Kinds of frames that stand in bundles only, beside those of sessions. */
enum bundle_kind {
    BUNDLE_STATE = 12,  /* what its maker holds and has received */
    BUNDLE_LETTER = 13, /* signed, from one member to another */
    BUNDLE_PACKED = 14, /* raw: whole frames, compressed by zstd */
    BUNDLE_END = 15     /* the end of a part; `last`: no other part follows */
};

enum {
    BUNDLE_SET_CHARS = 16,             /* hex digits that the parts of one bundle share */
    BUNDLE_PACKED_BYTES = 1024 * 1024, /* of frames in a packed one, unpacked */
    BUNDLE_LABEL_CHARS = AGE_LABEL_CHARS_MAX
};

/* What anybody can read of a bundle without a key. */
struct bundle_label {
    char network[NETWORK_CHARS_MAX + 1];
    char maker[INSTITUTION_CHARS_MAX + 1]; /* institution code */
    char day[11];                          /* of its making: YYYY-MM-DD, UTC+8 */
    char set[BUNDLE_SET_CHARS + 1];
    uint32_t part;        /* from 1 */
    struct view for_whom; /* institution codes with commas between them, or "all"; borrowed */
};

/* Write a label as the text of a stanza; `out` has BUNDLE_LABEL_CHARS + 1 characters.
 * STATUS_TOO_BIG: too many recipients; name them "all". */
MUST_USE enum status bundle_label_write(const struct bundle_label *label, char *out);

/* STATUS_MALFORMED: not the label of a bundle.  STATUS_NEWER: of a later version. */
MUST_USE enum status bundle_label_read(struct view text, struct bundle_label *out);

/* ---- writing ---- */

/* Takes the next bytes of the file.  Any status but STATUS_OK ends the writing. */
typedef enum status bundle_write_fn(void *ctx, struct view bytes);

struct bundle_writer; /* opaque */

/* Begin a file that `recipients` can open.  `random`: 32 fresh random bytes.
 *
 * STATUS_OK         end with bundle_writer_close.
 * STATUS_TOO_BIG    the label is too long.
 * STATUS_NO_MEMORY, or a status of `write`. */
MUST_USE enum status bundle_writer_open(const struct bundle_label *label,
                                        const uint8_t (*recipients)[KEY_BYTES],
                                        size_t recipient_count, const uint8_t random[KEY_BYTES],
                                        bundle_write_fn *write, void *ctx,
                                        struct bundle_writer **out);

/* Append a frame.  `pack`: compress it together with its neighbours; worth it for what shrinks
 * (charter documents, exchange logs), not for what is sealed.  The frame passes frame_check
 * (asserted).  STATUS_NO_MEMORY, or a status of `write`. */
MUST_USE enum status bundle_write_frame(struct bundle_writer *w, const struct frame *f,
                                        bool pack);

/* How many bytes the file has so far, those that wait included. */
uint64_t bundle_writer_bytes(const struct bundle_writer *w);

/* Write what waits and the end of the file, unless `drop`; free `w` in any case.  NULL does
 * nothing. */
MUST_USE enum status bundle_writer_close(struct bundle_writer *w, bool drop);

/* ---- reading ---- */

/* Takes a frame, whose views are valid during the call.  Any status but STATUS_OK ends the
 * reading. */
typedef enum status bundle_read_fn(void *ctx, const struct frame *f);

/* Where a frame stands: the chunk in which it begins, and how many frames begin there before
 * it.  The frames in a packed one begin where that begins. */
struct bundle_place {
    uint64_t chunk;
    uint32_t number;
};

struct bundle_reader {
    struct age_stream stream;
    uint64_t chunk;            /* number of the next chunk */
    uint64_t read;             /* bytes of chunks so far */
    uint64_t unpacked;         /* bytes that packed frames grew to */
    size_t damaged;            /* chunks that did not open, or whose frames are malformed */
    bool lost;                 /* true until a chunk says where a frame begins */
    struct bundle_place place; /* of the frame that is given to `each` */
    struct frame_reader frames;
    uint8_t *plain;  /* of one chunk: */
    uint64_t opened; /* its number, from 1; 0: none */
    uint8_t *frames_of_packed;
};

/* Begin to read the chunks of a file whose header gave `stream`. */
void bundle_reader_open(const struct age_stream *stream, struct bundle_reader *r);

/* Read the next chunk: AGE_SEALED_BYTES of the file, or what remains of it with `last`.  Damage
 * is counted in r->damaged and does not end the reading.
 *
 * STATUS_OK
 * STATUS_TOO_BIG    packed frames grow to more than a bundle of this size may hold.
 * STATUS_NO_MEMORY, or a status of `each`. */
MUST_USE enum status bundle_read_chunk(struct bundle_reader *r, struct view sealed, bool last,
                                       bundle_read_fn *each, void *ctx);

/* Go on reading at this chunk, with the first frame that begins there. */
void bundle_reader_seek(struct bundle_reader *r, uint64_t chunk);

void bundle_reader_close(struct bundle_reader *r);

#endif
