/* pbjson.h: protobuf messages as JSON, by the names of their schema.
 *
 * Each field becomes a JSON member, in the order of field numbers.  A repeated field becomes a
 * list, and a message that is not set becomes null.  Of a oneof only the field that is set
 * appears.  Integers that JSON readers may round (above 2^63 - 1) are decimal text, enum values
 * are their names.  Pure but for memory. */
#ifndef PROTO_PBJSON_H
#define PROTO_PBJSON_H

#include <jansson.h>
#include <protobuf-c/protobuf-c.h>

#include "proto/status.h"

/* Converts one value to JSON.  Returns a new reference, or NULL to use the usual form.
 * `value` points to the content of the field; for text and messages that is a pointer
 * itself.  Bytes have no usual form, so messages with bytes need such a function. */
typedef json_t *(*pb_json_fn)(const ProtobufCFieldDescriptor *f, const void *value);

/* Convert a message to JSON.  `look` (may be NULL) is called for each value, also in nested
 * messages.  Returns a new reference; NULL if memory ran out or `look` did not convert a
 * field of bytes. */
MUST_USE json_t *pb_json(const ProtobufCMessage *m, pb_json_fn look);

/* Convert one field.  If `m` is NULL, the result is an empty list or null. */
MUST_USE json_t *pb_json_field(const ProtobufCMessage *m, const ProtobufCFieldDescriptor *f,
                               pb_json_fn look);

#endif
