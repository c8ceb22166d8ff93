/* engine/unseal.c: decrypts data that was encrypted to this node, trying each generation of its
 * keys. */
#include "proto/base.h"
#include <sodium.h>

#include "node/core/engine/engine.h"

enum status
engine_unseal(const struct network *network, struct view sealed, uint8_t **plain,
              size_t *plain_count)
{
    struct frame frame;
    size_t count =
        sealed.count < crypto_box_SEALBYTES ? 0 : sealed.count - crypto_box_SEALBYTES;
    enum status st = STATUS_BAD_KEY;
    *plain = xmalloc(count + 1);
    for (size_t i = network->generation_count; i-- > 0 && st != STATUS_OK;) {
        const struct dh_key *box = &network->generations[i].box;
        bool opens = crypto_box_seal_open(*plain, sealed.bytes, sealed.count, box->public_key,
                                          box->secret_key) == 0;
        st = opens ? STATUS_OK : STATUS_BAD_KEY;
    }

    *plain_count = st == STATUS_OK ? count : 0;
    struct view frames = {*plain, *plain_count};
    while (st == STATUS_OK) {
        st = frame_next(&frames, &frame);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
engine_open_header(const struct network *network, struct view bytes, size_t *header_bytes,
                   struct age_stream *stream)
{
    struct dh_key keys[SEEDS_MAX];
    size_t count =
        network->generation_count < SEEDS_MAX ? network->generation_count : SEEDS_MAX;
    for (size_t i = 0; i < count; i++) {
        keys[i] = network->generations[i].box;
    }
    enum status st = age_read_header(bytes, keys, count, header_bytes, stream);
    sodium_memzero(keys, sizeof keys);
    return st;
}
