#include "proto/json/pbjson.h"

#include <inttypes.h>
#include <stdint.h>
#include <stdio.h>

/* The size in bytes of one value of a repeated field. */
static size_t
value_bytes(ProtobufCType type)
{
    switch (type) {
    case PROTOBUF_C_TYPE_INT32:
    case PROTOBUF_C_TYPE_SINT32:
    case PROTOBUF_C_TYPE_SFIXED32:
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
    case PROTOBUF_C_TYPE_ENUM:
        return sizeof(uint32_t);
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_SFIXED64:
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        return sizeof(uint64_t);
    case PROTOBUF_C_TYPE_FLOAT:
        return sizeof(float);
    case PROTOBUF_C_TYPE_DOUBLE:
        return sizeof(double);
    case PROTOBUF_C_TYPE_BOOL:
        return sizeof(protobuf_c_boolean);
    case PROTOBUF_C_TYPE_BYTES:
        return sizeof(ProtobufCBinaryData);
    case PROTOBUF_C_TYPE_STRING:
    case PROTOBUF_C_TYPE_MESSAGE:
        break;
    }
    return sizeof(void *);
}

static json_t *
enum_json(const ProtobufCFieldDescriptor *f, int value)
{
    const ProtobufCEnumValue *v = protobuf_c_enum_descriptor_get_value(f->descriptor, value);
    return v == NULL ? json_integer(value) : json_string(v->name);
}

static json_t *
unsigned_json(uint64_t value)
{
    return value > INT64_MAX ? json_sprintf("%" PRIu64, value)
                             : json_integer((json_int_t)value);
}

static json_t *
value_json(const ProtobufCFieldDescriptor *f, const void *p, pb_json_fn look)
{
    json_t *own = look == NULL ? NULL : look(f, p);
    if (own != NULL) {
        return own;
    }
    switch (f->type) {
    case PROTOBUF_C_TYPE_INT32:
    case PROTOBUF_C_TYPE_SINT32:
    case PROTOBUF_C_TYPE_SFIXED32:
        return json_integer(*(const int32_t *)p);
    case PROTOBUF_C_TYPE_UINT32:
    case PROTOBUF_C_TYPE_FIXED32:
        return json_integer(*(const uint32_t *)p);
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_SFIXED64:
        return json_integer(*(const int64_t *)p);
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
        return unsigned_json(*(const uint64_t *)p);
    case PROTOBUF_C_TYPE_FLOAT:
        return json_real((double)*(const float *)p);
    case PROTOBUF_C_TYPE_DOUBLE:
        return json_real(*(const double *)p);
    case PROTOBUF_C_TYPE_BOOL:
        return json_boolean(*(const protobuf_c_boolean *)p);
    case PROTOBUF_C_TYPE_ENUM:
        return enum_json(f, *(const int *)p);
    case PROTOBUF_C_TYPE_STRING:
        return json_string(*(const char *const *)p);
    case PROTOBUF_C_TYPE_MESSAGE: {
        const ProtobufCMessage *m = *(const ProtobufCMessage *const *)p;
        return m == NULL ? json_null() : pb_json(m, look);
    }
    case PROTOBUF_C_TYPE_BYTES:
        break;
    }
    return NULL;
}

json_t *
pb_json_field(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f, pb_json_fn look)
{
    const char *base = (const char *)m;
    bool repeated = f->label == PROTOBUF_C_LABEL_REPEATED;
    if (m == NULL || !repeated) {
        return m != NULL  ? value_json(f, base + f->offset, look)
               : repeated ? json_array()
                          : json_null();
    }
    const char *at = *(const char *const *)(const void *)(base + f->offset);
    size_t count = *(const size_t *)(const void *)(base + f->quantifier_offset);
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++, at += value_bytes(f->type)) {
        if (json_array_append_new(list, value_json(f, at, look)) != 0) {
            json_decref(list);
            return NULL;
        }
    }
    return list;
}

/* Return whether the field is the one of its oneof that is set.  The others share its
 * memory. */
static bool
is_set(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f)
{
    const char *base = (const char *)m;
    return (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) == 0 ||
           *(const uint32_t *)(const void *)(base + f->quantifier_offset) == f->id;
}

json_t *
pb_json(const ProtobufCMessage *m, pb_json_fn look)
{
    json_t *o = json_object();
    for (unsigned i = 0; o != NULL && i < m->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *f = &m->descriptor->fields[i];
        if (is_set(m, f) && json_object_set_new(o, f->name, pb_json_field(m, f, look)) != 0) {
            json_decref(o);
            o = NULL;
        }
    }
    return o;
}
