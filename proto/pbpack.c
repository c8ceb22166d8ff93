/* pbpack.c: pb_pack of pbcheck.h.
 *
 * protobuf-c writes without a bound, so it has to walk a message twice, and it calls several
 * functions even for an absent field.  This file writes the same bytes in one bounded pass. */
#include "proto/pbcheck.h"

#include <assert.h>
#include <string.h>

struct packing {
    uint8_t *out;
    size_t count, room;
    bool full;
};

static inline void
put(struct packing *p, const void *bytes, size_t count)
{
    if (count > p->room - p->count) {
        p->full = true;
    } else if (count > 0) {
        memcpy(p->out + p->count, bytes, count);
        p->count += count;
    }
}

static inline void
put_byte(struct packing *p, uint64_t byte)
{
    if (p->count < p->room) {
        p->out[p->count++] = (uint8_t)byte;
    } else {
        p->full = true;
    }
}

static inline void
put_varint(struct packing *p, uint64_t value)
{
    for (; value >= 0x80; value >>= 7) {
        put_byte(p, value | 0x80);
    }
    put_byte(p, value);
}

/* Put the length of what was written since `start` into the byte before it.  A length of
 * several bytes moves the content. */
static inline void
put_length_before(struct packing *p, size_t start)
{
    const size_t length = p->count - start;
    for (size_t rest = length; rest >= 0x80; rest >>= 7) {
        put_byte(p, 0);
    }
    const size_t end = p->count;
    if (p->full) {
        return;
    }
    if (length >= 0x80) {
        memmove(p->out + end - length, p->out + start, length);
    }
    p->count = start - 1;
    put_varint(p, length);
    p->count = end;
}

/* The types that our schemas use. */
static const struct {
    uint8_t wire, bytes;
} types[PROTOBUF_C_TYPE_MESSAGE + 1] = {
    [PROTOBUF_C_TYPE_BOOL] = {PROTOBUF_C_WIRE_TYPE_VARINT, sizeof(protobuf_c_boolean)},
    [PROTOBUF_C_TYPE_ENUM] = {PROTOBUF_C_WIRE_TYPE_VARINT, 4},
    [PROTOBUF_C_TYPE_INT32] = {PROTOBUF_C_WIRE_TYPE_VARINT, 4},
    [PROTOBUF_C_TYPE_SINT32] = {PROTOBUF_C_WIRE_TYPE_VARINT, 4},
    [PROTOBUF_C_TYPE_UINT32] = {PROTOBUF_C_WIRE_TYPE_VARINT, 4},
    [PROTOBUF_C_TYPE_INT64] = {PROTOBUF_C_WIRE_TYPE_VARINT, 8},
    [PROTOBUF_C_TYPE_SINT64] = {PROTOBUF_C_WIRE_TYPE_VARINT, 8},
    [PROTOBUF_C_TYPE_UINT64] = {PROTOBUF_C_WIRE_TYPE_VARINT, 8},
    [PROTOBUF_C_TYPE_FIXED64] = {PROTOBUF_C_WIRE_TYPE_64BIT, 8},
    [PROTOBUF_C_TYPE_STRING] = {PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED, sizeof(char *)},
    [PROTOBUF_C_TYPE_BYTES] = {PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED,
                               sizeof(ProtobufCBinaryData)},
    [PROTOBUF_C_TYPE_MESSAGE] = {PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED, sizeof(void *)}};

static uint64_t
zigzag(int64_t value)
{
    return (uint64_t)value << 1 ^ (value < 0 ? UINT64_MAX : 0);
}

static inline uint64_t
number_of(ProtobufCType type, const void *value)
{
    switch ((int)type) {
    case PROTOBUF_C_TYPE_BOOL:
        return *(const protobuf_c_boolean *)value != 0;
    case PROTOBUF_C_TYPE_UINT32:
        return *(const uint32_t *)value;
    case PROTOBUF_C_TYPE_ENUM:
    case PROTOBUF_C_TYPE_INT32:
        return (uint64_t)(*(const int32_t *)value);
    case PROTOBUF_C_TYPE_SINT32:
        return zigzag(*(const int32_t *)value);
    case PROTOBUF_C_TYPE_SINT64:
        return zigzag(*(const int64_t *)value);
    default:
        assert(types[type].bytes == sizeof(uint64_t));
        return *(const uint64_t *)value;
    }
}

static void put_message(struct packing *p, const ProtobufCMessage *m);

__attribute__((always_inline)) static inline void
put_value(struct packing *p, ProtobufCType type, const void *value)
{
    if (type == PROTOBUF_C_TYPE_STRING) {
        const char *text = *(const char *const *)value;
        const size_t length = text == NULL ? 0 : strlen(text);
        put_varint(p, length);
        put(p, text, length);
    } else if (type == PROTOBUF_C_TYPE_BYTES) {
        const ProtobufCBinaryData *bytes = value;
        put_varint(p, bytes->len);
        put(p, bytes->data, bytes->len);
    } else if (type == PROTOBUF_C_TYPE_MESSAGE) {
        put_varint(p, 0);
        const size_t start = p->count;
        put_message(p, *(const ProtobufCMessage *const *)value);
        put_length_before(p, start);
    } else if (type == PROTOBUF_C_TYPE_FIXED64) {
        for (unsigned shift = 0; shift < 64; shift += 8) {
            put_byte(p, number_of(type, value) >> shift);
        }
    } else {
        put_varint(p, number_of(type, value));
    }
}

static inline void
put_key(struct packing *p, uint32_t number, unsigned wire)
{
    put_varint(p, (uint64_t)number << 3 | wire);
}

static void
put_list(struct packing *p, const ProtobufCFieldDescriptor *f, const char *values, size_t count)
{
    const bool packed = (f->flags & PROTOBUF_C_FIELD_FLAG_PACKED) != 0;
    if (packed) {
        put_key(p, f->id, PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED);
        put_varint(p, 0);
    }
    const size_t start = p->count;
    for (size_t i = 0; i < count && !p->full; i++) {
        if (!packed) {
            put_key(p, f->id, types[f->type].wire);
        }
        put_value(p, f->type, values + i * types[f->type].bytes);
    }
    if (packed) {
        put_length_before(p, start);
    }
}

static inline bool
is_present(const ProtobufCFieldDescriptor *f, const void *value, const void *quantifier)
{
    const bool in_oneof = (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
    if (f->label == PROTOBUF_C_LABEL_NONE && !in_oneof) { /* proto3 omits zeros. */
        switch ((int)f->type) {
        case PROTOBUF_C_TYPE_STRING:
            return *(const char *const *)value != NULL && **(const char *const *)value != '\0';
        case PROTOBUF_C_TYPE_MESSAGE:
            return *(const void *const *)value != NULL;
        case PROTOBUF_C_TYPE_BYTES:
            return ((const ProtobufCBinaryData *)value)->len > 0;
        default:
            return number_of(f->type, value) != 0;
        }
    }
    if (f->label == PROTOBUF_C_LABEL_REPEATED) {
        return *(const size_t *)quantifier > 0;
    }
    if (f->label == PROTOBUF_C_LABEL_REQUIRED) {
        return true;
    }
    if (in_oneof && *(const uint32_t *)quantifier != f->id) {
        return false;
    }
    if (f->type == PROTOBUF_C_TYPE_STRING || f->type == PROTOBUF_C_TYPE_MESSAGE) {
        const void *pointer = *(const void *const *)value;
        return pointer != NULL && pointer != f->default_value;
    }
    return in_oneof || *(const protobuf_c_boolean *)quantifier != 0;
}

static void
put_message(struct packing *p, const ProtobufCMessage *m)
{
    if (m == NULL) {
        return;
    }
    const ProtobufCFieldDescriptor *f = m->descriptor->fields;
    for (unsigned left = m->descriptor->n_fields; left > 0; left--, f++) {
        const void *value = (const char *)m + f->offset;
        const void *quantifier = (const char *)m + f->quantifier_offset;
        if (!is_present(f, value, quantifier)) {
            continue;
        }
        if (f->label == PROTOBUF_C_LABEL_REPEATED) {
            put_list(p, f, *(const char *const *)value, *(const size_t *)quantifier);
        } else {
            put_key(p, f->id, types[f->type].wire);
            put_value(p, f->type, value);
        }
    }
    for (unsigned i = 0; i < m->n_unknown_fields; i++) {
        const ProtobufCMessageUnknownField *unknown = &m->unknown_fields[i];
        put_key(p, unknown->tag, unknown->wire_type);
        put(p, unknown->data, unknown->len);
    }
}

enum status
pb_pack(const ProtobufCMessage *m, uint8_t *out, size_t out_max, size_t *count)
{
    struct packing p = {.out = out, .room = out_max};
    put_message(&p, m);
    if (p.full && p.count > 0) { /* The caller does not know that it has anything to wipe. */
        memset(out, 0, p.count);
    }
    *count = p.full ? 0 : p.count;
    return p.full ? STATUS_TOO_BIG : STATUS_OK;
}
