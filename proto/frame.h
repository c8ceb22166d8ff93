/* frame.h: the frames that two nodes exchange in a session.
 *
 * Source: DESIGN section 11.  In the byte stream a frame stands as
 *
 *   u32  bytes that follow (FRAME_HEAD_BYTES to FRAME_BYTES_MAX)
 *   u32  request id       0 for a push, which nobody answers
 *   u8   kind             enum frame_kind; an answer has FRAME_ANSWER set
 *   u8   last             1 on the last (or only) frame of an answer, else 0
 *   u32  bytes of the message, at most MESSAGE_BYTES_MAX
 *        the message      one protobuf message (proto/wire.proto)
 *        raw bytes        the rest: entries, tiles, records
 *
 * integers big-endian.  A frame is complete in itself: a large answer is
 * several frames of one request id, each with a message of its own.
 *
 * Pure.  The reader and the queue allocate, within the bounds given them. */
#ifndef PROTO_FRAME_H
#define PROTO_FRAME_H

#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum frame_kind {
    FRAME_HELLO = 1, /* sent and read by the session itself, never by others */
    FRAME_FRONTIER = 2,
    FRAME_HEAD = 3,
    FRAME_RANGE = 4,
    FRAME_CHARTER = 5,
    FRAME_LOOKUP = 6,
    FRAME_RECEIPT = 7,
    FRAME_RELY = 8,
    FRAME_BLOB = 9,
    FRAME_RECALL = 10,
    FRAME_RELEASE = 11,
    /* Bundles use 12 to 14 (FORMATS 11), and peers also push 12. */
    FRAME_DOUBT = 15,
    FRAME_IMAGE = 16,
    FRAME_DIGEST = 17,
    FRAME_PLACES = 18,
    FRAME_REACH = 19,
    FRAME_KIND_MAX = FRAME_REACH, /* the highest kind that this version knows */
    FRAME_ANSWER = 0x80
};

enum {
    FRAME_LENGTH_BYTES = 4, /* the length before a frame; not part of it */
    FRAME_HEAD_BYTES = 10   /* request, kind, last, message length */
};

/* One frame.  The views are borrowed. */
struct frame {
    uint32_t request;
    uint8_t kind;
    bool last;
    struct view message;
    struct view raw;
};

/* The number of bytes that `f` takes in the stream, its length field included. */
size_t frame_bytes(const struct frame *f);

/* Check the sizes of a frame.  STATUS_TOO_BIG: the message or the whole frame is over its
 * limit. */
MUST_USE enum status frame_check(const struct frame *f);

/* Write `f` to `out`, which has room for frame_bytes(f) bytes.  The caller has checked `f`
 * with frame_check (asserted). */
void frame_encode(const struct frame *f, uint8_t *out);

/* Decode one frame, without the length before it.  The bytes may be hostile.
 * The views of `out` point into `bytes`.
 *
 * STATUS_OK
 * STATUS_MALFORMED  shorter than its head, `last` neither 0 nor 1, or a message
 *                   longer than what is there.
 * STATUS_TOO_BIG    over FRAME_BYTES_MAX, or the message over MESSAGE_BYTES_MAX. */
MUST_USE enum status frame_decode(struct view bytes, struct frame *out);

/* Take the next frame off the front of `frames`, which holds whole ones, each after its length.
 * The bytes may be hostile.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  there are no more.
 * STATUS_MALFORMED, STATUS_TOO_BIG  as frame_decode; the rest cannot be read. */
MUST_USE enum status frame_next(struct view *frames, struct frame *out);

/* Reads frames from a stream that arrives in pieces.  Begin with a zeroed struct.  A length
 * over the limit is refused before memory is allocated, and memory grows with the bytes that
 * arrived, not with the announced length. */
struct frame_reader {
    uint8_t *bytes; /* the part of a frame that has arrived */
    size_t count;
    size_t capacity;
    bool delivered; /* the last call returned the frame in `bytes` */
};

/* Take bytes from the front of `input`, which then begins after them, until a frame is complete
 * or the input is empty.  `got` says whether `out` holds a frame; its views are valid until the
 * next call, and as long as the bytes of `input`.
 *
 * STATUS_OK
 * STATUS_MALFORMED, STATUS_TOO_BIG  as frame_decode; the rest of the stream cannot be read. */
MUST_USE enum status frame_reader_next(struct frame_reader *r, struct view *input,
                                       struct frame *out, bool *got);
void frame_reader_free(struct frame_reader *r);

/* Bytes that wait to be sent, in order, at most `bytes_max` of them.  Begin with a zeroed
 * struct and set bytes_max. */
struct frame_queue {
    size_t bytes_max;
    uint8_t *bytes;
    size_t first; /* where the waiting bytes begin */
    size_t count; /* how many bytes wait */
    size_t capacity;
};

/* Append a copy of `f`.
 *
 * STATUS_OK
 * STATUS_TOO_BIG    as frame_check; nothing was appended.
 * STATUS_BUSY       there is no room for it now; nothing was appended. */
MUST_USE enum status frame_queue_add(struct frame_queue *q, const struct frame *f);

/* The waiting bytes; valid until the next call on `q`. */
struct view frame_queue_view(const struct frame_queue *q);

/* Remove the first `count` waiting bytes, which were sent; count <= q->count (asserted). */
void frame_queue_drop(struct frame_queue *q, size_t count);
void frame_queue_free(struct frame_queue *q);

#endif
