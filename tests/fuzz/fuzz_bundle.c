/* What a stick brings: a state that is accepted has its form; the peer that answers from a file
 * answers each ask once, within the limits of a frame, whatever the file holds.
 * Input: a selector; 0: the message of a state, then a byte 255 and its lines, whose true hash
 * is put in; 1: frames as they stand in a file, which are noted and then asked for. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/exchange/bundle/contents.h"
#include "node/exchange/bundle/state.h"
#include "proto/frame.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { FRAMES_MAX = 64 };

struct noted {
    size_t count;
    struct frame frames[FRAMES_MAX];
};

static void
must(bool condition)
{
    if (!condition) {
        abort();
    }
}

static void
check_state(struct view bytes)
{
    struct bundle_state s;
    struct frontier_line line;
    const uint8_t *end = bytes.count == 0 ? NULL : memchr(bytes.bytes, 0xff, bytes.count);
    size_t n = end == NULL ? bytes.count : (size_t)(end - bytes.bytes);
    struct view lines = {bytes.bytes + n + (end != NULL), bytes.count - n - (end != NULL)};
    uint8_t *message = malloc(n + HASH_BYTES + 2);
    struct hash hash;
    must(message != NULL);
    memcpy(message, bytes.bytes, n);
    sha256(lines.bytes, lines.count, &hash);
    for (size_t i = 0; i + HASH_BYTES + 2 <= n; i++) { /* field 6, 32 bytes */
        if (message[i] == 0x32 && message[i + 1] == HASH_BYTES) {
            memcpy(message + i + 2, hash.bytes, HASH_BYTES);
            break;
        }
    }
    if (bundle_state_open((struct view){message, n}, lines, "n.cn", &s) == STATUS_OK) {
        must(strcmp(s.m->network, "n.cn") == 0 && s.m->number > 0);
        (void)bundle_state_find(&s, FRONTIER_LOG, (struct view){lines.bytes, lines.count / 2},
                                &line);
    }
    bundle_state_close(&s);
    free(message);
}

static enum status
load(void *ctx, struct bundle_place place, struct frame *out)
{
    const struct noted *n = ctx;
    must(place.number < n->count);
    *out = n->frames[place.number];
    return STATUS_OK;
}

static void
check_contents(struct view rest)
{
    struct noted n = {.count = 0};
    struct bundle_contents *c = bundle_contents_make();
    must(c != NULL);
    while (rest.count >= 2 && n.count < FRAMES_MAX) {
        size_t size = (size_t)rest.bytes[0] << 8 | rest.bytes[1];
        size = size < rest.count - 2 ? size : rest.count - 2;
        struct frame *f = &n.frames[n.count];
        if (frame_decode((struct view){rest.bytes + 2, size}, f) == STATUS_OK) {
            must(bundle_contents_add(c, f, (struct bundle_place){0, (uint32_t)n.count}) ==
                 STATUS_OK);
            n.count++;
        }
        rest = (struct view){rest.bytes + 2 + size, rest.count - 2 - size};
    }
    bundle_contents_end(c);
    for (size_t i = 0; i < n.count; i++) {
        struct frame_queue q = {.bytes_max = 4 * FRAME_BYTES_MAX};
        if ((n.frames[i].kind & FRAME_ANSWER) == 0) {
            must(bundle_contents_answer(c, &n.frames[i], load, &n, &q) == STATUS_OK);
            must(frame_queue_view(&q).count > FRAME_LENGTH_BYTES);
        }
        frame_queue_free(&q);
    }
    for (size_t i = 0; i < bundle_contents_log_count(c); i++) {
        const struct bundle_log *log = bundle_contents_log(c, i);
        struct bundle_span span;
        (void)bundle_contents_next(c, log->origin, false, log->size / 2, &span);
    }
    bundle_contents_free(c);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (sodium_init() < 0 || size == 0) {
        return 0;
    }
    const struct view rest = {data + 1, size - 1};
    if (data[0] % 2 == 0) {
        check_state(rest);
    } else {
        check_contents(rest);
    }
    return 0;
}
