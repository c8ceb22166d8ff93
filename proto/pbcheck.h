/* pbcheck.h: unpacks protobuf messages from outside safely, which protobuf-c alone does not.
 *
 * Source: DESIGN 11; RELIABILITY P1 to P7.  All bytes from outside (frames, log entries,
 * charter rows, records) are unpacked by pb_unpack, which uses:
 *  - a scan of the bytes first: length, nesting, number of fields, no groups,
 *    wire types as declared, strings UTF-8 without NUL;
 *  - memory from an arena with a budget;
 *  - a comparison: packing the result again must give the same bytes, so that a
 *    value has only one encoding.  Unknown fields are kept, and accepted if their
 *    numbers are above all known ones, as those of new fields always are.
 *
 *   struct pb_box box;
 *   st = pb_open(&box, &hr__pub_entry__descriptor, bytes, ENTRY_BYTES_MAX);
 *   const Hr__PubEntry *entry = box.message;
 *   ...
 *   pb_close(&box);
 *
 * Never call protobuf_c_message_free_unpacked on such a message. */
#ifndef PROTO_PBCHECK_H
#define PROTO_PBCHECK_H

#include <protobuf-c/protobuf-c.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

/* Enough memory for one log entry, which then needs no heap. */
enum { PB_ARENA_BYTES = 4096 };

struct pb_arena {
    ProtobufCAllocator allocator;
    uint8_t *at;     /* next free byte of the current piece */
    size_t left;     /* free bytes in that piece */
    uint8_t *memory; /* the memory that the caller gave */
    size_t memory_count;
    size_t heap_left; /* bytes that may still be taken from the heap */
    size_t heap_max;
    struct pb_piece *pieces; /* memory that was taken from the heap */
    enum status trouble;     /* why the last allocation failed */
};

/* Begin an arena over the caller's `memory` (16 bytes or more; it must outlive
 * the arena).  When it is used up, at most `heap_bytes_max` are taken from the
 * heap.  The arena must not be moved. */
void pb_arena_init(struct pb_arena *a, void *memory, size_t count, size_t heap_bytes_max);

/* Take memory from the arena, zeroed; it is freed with the rest.  NULL: a->trouble says why. */
void *pb_take(struct pb_arena *a, size_t bytes);
/* Make a message of this type without any field set, in the arena.  NULL as pb_take. */
void *pb_new(struct pb_arena *a, const ProtobufCMessageDescriptor *d);

/* Make `count` such messages and the list of pointers to them.  NULL as pb_take. */
void *pb_new_list(struct pb_arena *a, const ProtobufCMessageDescriptor *d, size_t count);

/* Free all messages of the arena.  It can be used again. */
void pb_free(struct pb_arena *a);

/* Check the bytes without unpacking them.
 *
 * STATUS_OK
 * STATUS_TOO_BIG    more than `bytes_max`, nested deeper than MESSAGE_DEPTH_MAX,
 *                   or more than MESSAGE_FIELDS_MAX fields.
 * STATUS_MALFORMED  not protobuf, a group, another wire type than declared, or
 *                   a string that is not UTF-8 or holds a NUL. */
MUST_USE enum status pb_scan(const ProtobufCMessageDescriptor *d, struct view bytes,
                             size_t bytes_max);

/* Unpack hostile bytes.  `out` lives in the arena; NULL unless STATUS_OK.
 * Several messages may share an arena.
 *
 * STATUS_OK
 * STATUS_TOO_BIG    as pb_scan, or the budget of the arena is used up.
 * STATUS_MALFORMED  as pb_scan, or not the one valid encoding of the message. */
MUST_USE enum status pb_unpack(const ProtobufCMessageDescriptor *d, struct view bytes,
                               size_t bytes_max, struct pb_arena *a, ProtobufCMessage **out);

/* One message from outside and the memory that it lives in. */
struct pb_box {
    void *message; /* of the type that belongs to the descriptor; NULL unless STATUS_OK */
    struct pb_arena arena;
    uint8_t memory[PB_ARENA_BYTES];
};

/* Unpack a message, as pb_unpack does, into a new box, which takes up to
 * MESSAGE_HEAP_BYTES_MAX from the heap.  Call pb_close whatever the status, and do not move
 * the box while it is open. */
MUST_USE enum status pb_open(struct pb_box *box, const ProtobufCMessageDescriptor *d,
                             struct view bytes, size_t bytes_max);
void pb_close(struct pb_box *box);
/* Make an open box without a message. */
void pb_box_init(struct pb_box *box);

/* Return whether packing `m` gives exactly `bytes`.  pb_unpack skips this comparison if its
 * scan has already shown that the bytes cannot differ; the fuzz target always compares. */
bool pb_is_canonical(const ProtobufCMessage *m, struct view bytes);

/* Whether both messages are packed to the same bytes. */
bool pb_equal(const ProtobufCMessage *a, const ProtobufCMessage *b);

/* Borrow `v` for a bytes field of a message that is only read or packed. */
static inline ProtobufCBinaryData
pb_bytes(struct view v)
{
    return (ProtobufCBinaryData){v.count, (uint8_t *)(uintptr_t)v.bytes};
}

static inline struct view
pb_view(ProtobufCBinaryData field)
{
    return (struct view){field.data, field.len};
}

/* Pack `m` into `out`.
 *
 * STATUS_OK, or STATUS_TOO_BIG: it takes more than `out_max` bytes. */
MUST_USE enum status pb_pack(const ProtobufCMessage *m, uint8_t *out, size_t out_max,
                             size_t *count);

#endif
