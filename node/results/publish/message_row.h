/* message_row.h: stores a protobuf message as a row of one of the publisher's tables. */
#ifndef NODE_PUBLISH_MESSAGE_ROW_H
#define NODE_PUBLISH_MESSAGE_ROW_H

#include <protobuf-c/protobuf-c.h>

#include "proto/base.h"
#include "store/kv.h"

MUST_USE static inline enum status
message_row_put(struct store_txn *txn, uint8_t space, const char *network, struct view name,
                const ProtobufCMessage *message)
{
    uint8_t *bytes = xmalloc(protobuf_c_message_get_packed_size(message));
    const struct view value = {bytes, protobuf_c_message_pack(message, bytes)};
    const enum status st = store_kv_put(txn, space, text_view(network), name, value);
    free(bytes);
    return st;
}

#endif
