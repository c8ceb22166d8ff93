/* net/control_input.h: joins the frames of a call to one struct call (node/core/net/control.h).
 * Pure. */
#ifndef NODE_NET_CONTROL_INPUT_H
#define NODE_NET_CONTROL_INPUT_H

#include <stddef.h>
#include <stdint.h>

#include "node/core/net/call.h"
#include "proto/frame.h"
#include "proto/limits.h"
#include "proto/status.h"

enum {
    CONTROL_NAME_CHARS_MAX = 255,        /* of a command, or of a blob in an answer */
    CONTROL_PART_BYTES_MAX = 512 * 1024, /* raw bytes in one frame */
    CONTROL_BLOBS_MAX = 4096
};

/* Collects bytes that arrive in parts.  Begin with a zeroed struct. */
struct control_bytes {
    uint8_t *bytes;
    size_t count;
    size_t capacity;
};

/* Append a part.  STATUS_TOO_BIG: there would be more than `bytes_max` bytes. */
MUST_USE enum status control_bytes_add(struct control_bytes *b, struct view part,
                                       size_t bytes_max);
void control_bytes_free(struct control_bytes *b);

/* A call of which frames are arriving.  Begin with a zeroed struct. */
struct control_input {
    char command[CONTROL_NAME_CHARS_MAX + 1];
    struct control_bytes args;
    bool args_done;
    struct control_bytes part; /* the blob that is still incomplete */
    bool in_part;
    size_t blob_bytes;  /* of all blobs */
    struct view *blobs; /* the array and each blob are malloc'ed */
    size_t blob_count;
    size_t blob_capacity;
    struct call call; /* valid when `ready` */
    bool ready;
};

/* Read the next frame.  After RUN `ready` is true, and in->call can be passed to a handler.
 *
 * STATUS_OK
 * STATUS_MALFORMED  a frame of the wrong kind, or arguments that are not a JSON object.
 * STATUS_TOO_BIG    arguments or blobs over their limits. */
MUST_USE enum status control_input_take(struct control_input *in, const struct frame *f);
void control_input_free(struct control_input *in);

/* Return whether this can be the name of a command, or of a blob in an answer: 1 to
 * CONTROL_NAME_CHARS_MAX characters, no control characters. */
bool control_name_ok(struct view name);

#endif
