#include "proto/pbcheck.h"
#include "proto/memory.h"
#include "proto/text.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#if PROTOBUF_C_VERSION_NUMBER < 1004001
#error "protobuf-c before 1.4.1 has CVE-2022-48468 and CVE-2022-33070"
#endif

enum { PIECE_BYTES = 32 * 1024, ALIGN_BYTES = 16 };

struct pb_piece {
    struct pb_piece *next;
    size_t count; /* of the bytes that follow; keeps them aligned too */
};
static_assert(sizeof(struct pb_piece) % ALIGN_BYTES == 0, "bytes after it are aligned");

/* ---- arena ---------------------------------------------------------------- */

static void *
arena_take(struct pb_arena *a, size_t size)
{
    void *p = a->at;
    a->at += size;
    a->left -= size;
    return p;
}

static void *
arena_alloc(void *data, size_t size)
{
    struct pb_arena *a = data;
    if (size > SIZE_MAX - ALIGN_BYTES) {
        return NULL;
    }
    size = (size + ALIGN_BYTES - 1) / ALIGN_BYTES * ALIGN_BYTES;
    if (size <= a->left) {
        return arena_take(a, size);
    }
    size_t room = size > PIECE_BYTES ? size : PIECE_BYTES;
    if (a->heap_left < sizeof(struct pb_piece)) {
        a->trouble = STATUS_TOO_BIG;
        return NULL;
    }
    if (room > a->heap_left - sizeof(struct pb_piece)) {
        room = (a->heap_left - sizeof(struct pb_piece)) / ALIGN_BYTES * ALIGN_BYTES;
    }
    if (size > room) {
        a->trouble = STATUS_TOO_BIG;
        return NULL;
    }
    struct pb_piece *piece = xmalloc(sizeof *piece + room);
    *piece = (struct pb_piece){a->pieces, room};
    a->pieces = piece;
    a->heap_left -= sizeof *piece + room;
    a->at = (uint8_t *)(piece + 1);
    a->left = room;
    return arena_take(a, size);
}

/* Single allocations are not freed: pb_free frees all of them. */
static void
arena_free_nothing(void *data, void *pointer)
{
    (void)data;
    (void)pointer;
}

static void
arena_begin(struct pb_arena *a)
{
    size_t skip = (ALIGN_BYTES - (uintptr_t)a->memory % ALIGN_BYTES) % ALIGN_BYTES;
    skip = skip < a->memory_count ? skip : a->memory_count;
    a->at = a->memory + skip;
    a->left = a->memory_count - skip;
    a->heap_left = a->heap_max;
    a->pieces = NULL;
    a->trouble = STATUS_OK;
}

void
pb_arena_init(struct pb_arena *a, void *memory, size_t count, size_t heap_bytes_max)
{
    assert(memory != NULL);
    *a = (struct pb_arena){.allocator = {arena_alloc, arena_free_nothing, a},
                           .memory = memory,
                           .memory_count = count,
                           .heap_max = heap_bytes_max};
    arena_begin(a);
}

void
pb_free(struct pb_arena *a)
{
    while (a->pieces != NULL) {
        struct pb_piece *piece = a->pieces;
        a->pieces = piece->next;
        free(piece);
    }
    arena_begin(a);
}

void *
pb_take(struct pb_arena *a, size_t bytes)
{
    void *p = arena_alloc(a, bytes);
    if (p != NULL) {
        memset(p, 0, bytes);
    }
    return p;
}

void *
pb_new(struct pb_arena *a, const ProtobufCMessageDescriptor *d)
{
    ProtobufCMessage *m = pb_take(a, d->sizeof_message);
    if (m != NULL) {
        protobuf_c_message_init(d, m);
    }
    return m;
}

void *
pb_new_list(struct pb_arena *a, const ProtobufCMessageDescriptor *d, size_t count)
{
    void **list = pb_take(a, (count + 1) * sizeof *list);
    for (size_t i = 0; list != NULL && i < count; i++) {
        list[i] = pb_new(a, d);
        if (list[i] == NULL) {
            return NULL;
        }
    }
    return list;
}

/* ---- scan ----------------------------------------------------------------- */

struct scan {
    const uint8_t *at;
    const uint8_t *end;
};

/* Read a varint.  Only its shortest form is accepted. */
static bool
scan_varint(struct scan *s, uint64_t *out)
{
    if (s->at < s->end && *s->at < 0x80) { /* the usual case */
        *out = *s->at++;
        return true;
    }
    uint64_t v = 0;
    for (unsigned shift = 0; shift < 70 && s->at < s->end; shift += 7) {
        uint8_t byte = *s->at++;
        if (shift == 63 && byte > 1) {
            return false;
        }
        v |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            *out = v;
            return byte != 0; /* a last byte of zero means a longer form than needed */
        }
    }
    return false;
}

static bool
scan_skip(struct scan *s, uint64_t count)
{
    if (count > (uint64_t)(s->end - s->at)) {
        return false;
    }
    s->at += count;
    return true;
}

static bool
utf8_text(const uint8_t *p, size_t count)
{
    return memchr(p, '\0', count) == NULL && text_is_utf8((struct view){p, count}, NULL);
}

enum wire { WIRE_VARINT = 0, WIRE_64 = 1, WIRE_BYTES = 2, WIRE_32 = 5 };

static enum wire
wire_of(ProtobufCType type)
{
    switch (type) {
    case PROTOBUF_C_TYPE_SFIXED32:
    case PROTOBUF_C_TYPE_FIXED32:
    case PROTOBUF_C_TYPE_FLOAT:
        return WIRE_32;
    case PROTOBUF_C_TYPE_SFIXED64:
    case PROTOBUF_C_TYPE_FIXED64:
    case PROTOBUF_C_TYPE_DOUBLE:
        return WIRE_64;
    case PROTOBUF_C_TYPE_STRING:
    case PROTOBUF_C_TYPE_BYTES:
    case PROTOBUF_C_TYPE_MESSAGE:
        return WIRE_BYTES;
    case PROTOBUF_C_TYPE_INT32:
    case PROTOBUF_C_TYPE_SINT32:
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_BOOL:
    case PROTOBUF_C_TYPE_ENUM:
        break;
    }
    return WIRE_VARINT;
}

/* Check a packed field: it must contain whole values of its type and nothing else. */
static bool
scan_packed(struct scan s, enum wire wire)
{
    uint64_t v;
    if (wire != WIRE_VARINT) {
        return (s.end - s.at) % (wire == WIRE_32 ? 4 : 8) == 0;
    }
    while (s.at < s.end) {
        if (!scan_varint(&s, &v)) {
            return false;
        }
    }
    return true;
}

/* What a scan has found. */
struct found {
    unsigned fields;
    bool sure; /* packing the message again surely gives the same bytes */
};

/* Return whether protobuf-c always packs this field to the bytes that it was unpacked from.
 * `value` is the varint or length of the field.  A wrong "no" only costs time, because the
 * bytes are then compared.
 *
 * Singular fields in order with non-default values, and repeated strings, bytes, messages and
 * unpacked uint32, always pack to the same bytes.  Any other message is packed again and
 * compared. */
static bool
field_is_sure(const ProtobufCFieldDescriptor *f, bool again, unsigned wire, uint64_t value)
{
    bool oneof = (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
    if (f->label == PROTOBUF_C_LABEL_REPEATED) {
        return wire_of(f->type) == WIRE_BYTES ||
               (f->type == PROTOBUF_C_TYPE_UINT32 && wire == WIRE_VARINT &&
                value <= UINT32_MAX && (f->flags & PROTOBUF_C_FIELD_FLAG_PACKED) == 0);
    }
    if (again) {
        return false;
    }
    /* Others are left out if they are empty or 0.  Unpacking fails without a required field. */
    bool packed = value != 0 || oneof || f->label == PROTOBUF_C_LABEL_OPTIONAL ||
                  f->label == PROTOBUF_C_LABEL_REQUIRED;
    switch ((int)f->type) {
    case PROTOBUF_C_TYPE_MESSAGE:
        return true;
    case PROTOBUF_C_TYPE_STRING:
    case PROTOBUF_C_TYPE_BYTES:
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_SINT64:
        return packed;
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_SINT32:
        return packed && value <= UINT32_MAX;
    case PROTOBUF_C_TYPE_ENUM:
    case PROTOBUF_C_TYPE_INT32:
        return packed && value <= INT32_MAX;
    case PROTOBUF_C_TYPE_BOOL:
        return packed && value <= 1;
    default:
        return false;
    }
}

static enum status scan_message(const ProtobufCMessageDescriptor *d, struct scan s,
                                unsigned depth, struct found *found);

/* Check the content of a field of wire type WIRE_BYTES; `f` is NULL if the field is unknown. */
static enum status
scan_inside(const ProtobufCFieldDescriptor *f, struct scan inside, unsigned depth,
            struct found *found)
{
    if (f == NULL || f->type == PROTOBUF_C_TYPE_BYTES) {
        return STATUS_OK;
    }
    if (f->type == PROTOBUF_C_TYPE_STRING) {
        return utf8_text(inside.at, (size_t)(inside.end - inside.at)) ? STATUS_OK
                                                                      : STATUS_MALFORMED;
    }
    if (f->type == PROTOBUF_C_TYPE_MESSAGE) {
        return scan_message(f->descriptor, inside, depth + 1, found);
    }
    if (f->label != PROTOBUF_C_LABEL_REPEATED || !scan_packed(inside, wire_of(f->type))) {
        return STATUS_MALFORMED;
    }
    return STATUS_OK;
}

/* Check one value, whose tag was already read.  `value` is set to its varint or its length. */
static enum status
scan_value(const ProtobufCFieldDescriptor *f, unsigned wire, struct scan *s, unsigned depth,
           struct found *found, uint64_t *value)
{
    struct scan inside;
    switch (wire) {
    case WIRE_VARINT:
        return scan_varint(s, value) ? STATUS_OK : STATUS_MALFORMED;
    case WIRE_64:
        return scan_skip(s, 8) ? STATUS_OK : STATUS_MALFORMED;
    case WIRE_32:
        return scan_skip(s, 4) ? STATUS_OK : STATUS_MALFORMED;
    case WIRE_BYTES:
        if (!scan_varint(s, value)) {
            return STATUS_MALFORMED;
        }
        inside.at = s->at;
        if (!scan_skip(s, *value)) {
            return STATUS_MALFORMED;
        }
        inside.end = s->at;
        return scan_inside(f, inside, depth, found);
    default: /* a group (3, 4), or no wire type (6, 7) */
        return STATUS_MALFORMED;
    }
}

/* Fields must come in the order of their numbers, because they are packed that way; fields
 * that later versions add have the highest numbers. */
static enum status
scan_message(const ProtobufCMessageDescriptor *d, struct scan s, unsigned depth,
             struct found *found)
{
    if (depth > MESSAGE_DEPTH_MAX) {
        return STATUS_TOO_BIG;
    }
    uint64_t before = 0;
    unsigned next = 0; /* d->fields is sorted by number */
    bool oneof = false;
    while (s.at < s.end) {
        uint64_t key, value = 0;
        if (!scan_varint(&s, &key) || key > UINT32_MAX || key >> 3 < before || key >> 3 == 0) {
            return STATUS_MALFORMED;
        }
        if (++found->fields > MESSAGE_FIELDS_MAX) {
            return STATUS_TOO_BIG;
        }
        uint64_t number = key >> 3;
        while (next < d->n_fields && d->fields[next].id < number) {
            next++;
        }
        const ProtobufCFieldDescriptor *f =
            next < d->n_fields && d->fields[next].id == number ? &d->fields[next] : NULL;
        unsigned wire = (unsigned)(key & 7);
        if (f != NULL && wire != WIRE_BYTES && wire != (unsigned)wire_of(f->type)) {
            return STATUS_MALFORMED;
        }
        enum status st = scan_value(f, wire, &s, depth, found, &value);
        if (st != STATUS_OK) {
            return st;
        }
        if (f == NULL || !field_is_sure(f, number == before, wire, value)) {
            found->sure = false;
        } else if ((f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
            found->sure = found->sure && !oneof;
            oneof = true;
        }
        before = number;
    }
    return STATUS_OK;
}

static enum status
scan(const ProtobufCMessageDescriptor *d, struct view bytes, size_t bytes_max, bool *sure)
{
    struct found found = {0, true};
    *sure = true;
    if (bytes.count > bytes_max) {
        return STATUS_TOO_BIG;
    }
    if (bytes.count == 0) {
        return STATUS_OK;
    }
    enum status st =
        scan_message(d, (struct scan){bytes.bytes, bytes.bytes + bytes.count}, 1, &found);
    *sure = found.sure;
    return st;
}

enum status
pb_scan(const ProtobufCMessageDescriptor *d, struct view bytes, size_t bytes_max)
{
    bool sure;
    return scan(d, bytes, bytes_max, &sure);
}

/* ---- unpack ---------------------------------------------------------------- */

/* A protobuf-c buffer that compares what is packed into it instead of keeping it. */
struct compare {
    ProtobufCBuffer base;
    const uint8_t *at;
    size_t left;
    bool same;
};

static void
compare_append(ProtobufCBuffer *buffer, size_t count, const uint8_t *bytes)
{
    struct compare *c = (struct compare *)buffer;
    if (count == 0) {
        return;
    }
    if (!c->same || count > c->left || memcmp(c->at, bytes, count) != 0) {
        c->same = false;
        return;
    }
    c->at += count;
    c->left -= count;
}

void
pb_box_init(struct pb_box *box)
{
    box->message = NULL;
    pb_arena_init(&box->arena, box->memory, sizeof box->memory, MESSAGE_HEAP_BYTES_MAX);
}

enum status
pb_open(struct pb_box *box, const ProtobufCMessageDescriptor *d, struct view bytes,
        size_t bytes_max)
{
    ProtobufCMessage *m = NULL;
    pb_box_init(box);
    enum status st = pb_unpack(d, bytes, bytes_max, &box->arena, &m);
    box->message = st == STATUS_OK ? m : NULL;
    return st;
}

void
pb_close(struct pb_box *box)
{
    pb_free(&box->arena);
    box->message = NULL;
}

bool
pb_is_canonical(const ProtobufCMessage *m, struct view bytes)
{
    struct compare c = {{compare_append}, bytes.bytes, bytes.count, true};
    (void)protobuf_c_message_pack_to_buffer(m, &c.base);
    return c.same && c.left == 0;
}

enum status
pb_unpack(const ProtobufCMessageDescriptor *d, struct view bytes, size_t bytes_max,
          struct pb_arena *a, ProtobufCMessage **out)
{
    static const uint8_t none = 0; /* the pointer of an empty view may be NULL */
    bool sure;
    *out = NULL;
    enum status st = scan(d, bytes, bytes_max, &sure);
    if (st != STATUS_OK) {
        return st;
    }
    if (bytes.count == 0) {
        bytes.bytes = &none;
    }
    a->trouble = STATUS_OK;
    ProtobufCMessage *m = protobuf_c_message_unpack(d, &a->allocator, bytes.count, bytes.bytes);
    if (m == NULL) {
        return a->trouble != STATUS_OK ? a->trouble : STATUS_MALFORMED;
    }
    if (!sure && !pb_is_canonical(m, bytes)) {
        return STATUS_MALFORMED;
    }
    *out = m;
    return STATUS_OK;
}

bool
pb_equal(const ProtobufCMessage *a, const ProtobufCMessage *b)
{
    uint8_t here[PB_ARENA_BYTES];
    size_t count = protobuf_c_message_get_packed_size(a);
    if (count != protobuf_c_message_get_packed_size(b)) {
        return false;
    }
    uint8_t *bytes = count <= sizeof here ? here : xmalloc(count);
    (void)protobuf_c_message_pack(a, bytes);
    const bool same = pb_is_canonical(b, (struct view){bytes, count});
    if (bytes != here) {
        free(bytes);
    }
    return same;
}

enum status
pb_pack(const ProtobufCMessage *m, uint8_t *out, size_t out_max, size_t *count)
{
    const bool fits = protobuf_c_message_get_packed_size(m) <= out_max;
    *count = fits ? protobuf_c_message_pack(m, out) : 0;
    return fits ? STATUS_OK : STATUS_TOO_BIG;
}
