/* Goal: pb_pack writes exactly the bytes of protobuf-c, and nothing beyond its buffer.
 * Method: random messages of our schemas, with absent, empty, negative, long and unknown
 * fields, are packed by both. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/answer.pb-c.h"
#include "proto/kept.pb-c.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"

static struct pb_arena arena;

static uint64_t
draw(void)
{
    static uint64_t state = 88;
    state ^= state << 13;
    state ^= state >> 7;
    state ^= state << 17;
    return state;
}

static ProtobufCMessage *any_message(const ProtobufCMessageDescriptor *d, unsigned depth);

/* Return the size of the value. */
static size_t
any_value(const ProtobufCFieldDescriptor *f, unsigned depth, char *out)
{
    static const size_t lengths[] = {0, 1, 5, 9, 120, 127, 128, 300};
    const size_t length = draw() % 300 == 0 ? 16384 : lengths[draw() % 8];
    const uint64_t bits = draw(), number = draw() % 4 == 0 ? bits : bits >> draw() % 64;
    void *pointer = memset(pb_take(&arena, length + 1), 'a' + (int)(bits % 26), length);
    switch ((int)f->type) {
    case PROTOBUF_C_TYPE_MESSAGE:
        pointer = any_message(f->descriptor, depth + 1);
        memcpy(out, &pointer, sizeof pointer);
        return sizeof pointer;
    case PROTOBUF_C_TYPE_STRING:
        memcpy(out, &pointer, sizeof pointer);
        return sizeof pointer;
    case PROTOBUF_C_TYPE_BYTES: {
        const ProtobufCBinaryData bytes = {length, pointer};
        memcpy(out, &bytes, sizeof bytes);
        return sizeof bytes;
    }
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        memcpy(out, &number, 8);
        return 8;
    default:
        memcpy(out, &number, 4);
        return 4;
    }
}

static ProtobufCMessage *
any_message(const ProtobufCMessageDescriptor *d, unsigned depth)
{
    static uint8_t later[] = {2, 'h', 'r'};
    static ProtobufCMessageUnknownField unknown = {5000, PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED,
                                                   sizeof later, later};
    ProtobufCMessage *m = pb_new(&arena, d);
    for (unsigned i = 0; depth < 7 && i < d->n_fields; i++) {
        const ProtobufCFieldDescriptor *f = &d->fields[i];
        char *value = (char *)m + f->offset, *quantifier = (char *)m + f->quantifier_offset;
        const bool in_oneof = (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
        if (draw() % (in_oneof ? i + 1 : 2) != 0) {
            continue;
        }
        if (f->label == PROTOBUF_C_LABEL_REPEATED) {
            const size_t count = draw() % (f->type < PROTOBUF_C_TYPE_STRING ? 40 : 3);
            char *list = pb_take(&arena, (count + 1) * sizeof(ProtobufCBinaryData));
            memcpy(value, &list, sizeof list);
            memcpy(quantifier, &count, sizeof count);
            for (size_t k = 0; k < count; k++) {
                list += any_value(f, depth, list);
            }
            continue;
        }
        (void)any_value(f, depth, value);
        if (f->quantifier_offset != 0) {
            const uint32_t present = in_oneof ? f->id : (uint32_t)(draw() % 4 != 0);
            memcpy(quantifier, &present, sizeof present);
        }
    }
    m->unknown_fields = &unknown;
    m->n_unknown_fields = draw() % 8 == 0;
    return m;
}

static void
test_any_message_is_packed_as_protobuf_c_packs_it(void **state)
{
    (void)state;
    const ProtobufCMessageDescriptor *const all[] = {
        &hr__exch_entry__descriptor,      &hr__pub_entry__descriptor,
        &hr__report__descriptor,          &hr__kept__descriptor,
        &hr__decision__input__descriptor, &hr__answer__lookup__descriptor,
        &hr__lookup_tell__descriptor,     &hr__receipt__descriptor};
    static uint8_t memory[PB_ARENA_BYTES];
    pb_arena_init(&arena, memory, sizeof memory, SIZE_MAX / 2);
    for (size_t i = 0; i < 4000; i++) {
        const ProtobufCMessage *m = any_message(all[i % (sizeof all / sizeof *all)], 0);
        size_t size = protobuf_c_message_get_packed_size(m), count;
        uint8_t *theirs = malloc(size + 1), *ours = malloc(size + 1);
        protobuf_c_message_pack(m, theirs);
        assert_int_equal(pb_pack(m, ours, size, &count), STATUS_OK);
        assert_int_equal(count, size);
        assert_memory_equal(ours, theirs, size);
        if (size > 0) {
            const size_t room = draw() % 2 == 0 ? size - 1 : draw() % size;
            ours[room] = 0xEE;
            assert_int_equal(pb_pack(m, ours, room, &count), STATUS_TOO_BIG);
            assert_true(count == 0 && ours[room] == 0xEE);
        }
        free(ours);
        free(theirs);
        pb_free(&arena);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_message_is_packed_as_protobuf_c_packs_it)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
