#include "node/core/ledger/label.h"

#include "proto/base.h"
#include <sodium.h>

#include "proto/bigend.h"

/* One keyed BLAKE2b block is the key stream. */
static void
apply_stream(const uint8_t ledger_key[KEY_BYTES], const struct hash *sealed, uint8_t *bytes,
             size_t count)
{
    static const uint8_t personal[crypto_generichash_blake2b_PERSONALBYTES] = "huren label v1";
    uint8_t stream[LABEL_BYTES_MAX];
    crypto_generichash_blake2b_salt_personal(stream, sizeof stream, sealed->bytes, HASH_BYTES,
                                             ledger_key, KEY_BYTES, NULL, personal);
    for (size_t i = 0; i < count; i++) {
        bytes[i] ^= stream[i];
    }
}

size_t
label_seal(const uint8_t ledger_key[KEY_BYTES], const struct hash *sealed, uint16_t day,
           const char *number, bool opaque, uint8_t out[LABEL_BYTES_MAX])
{
    size_t length = strnlen(number, LABEL_NUMBER_BYTES);
    /* Do not cut inside a UTF-8 character. */
    while (length > 0 && ((uint8_t)number[length] & 0xc0) == 0x80) {
        length--;
    }
    const size_t step = opaque ? LABEL_BYTES_MAX : LABEL_STEP_BYTES;
    const size_t count = (2 + length + step - 1) / step * step;
    memset(out, 0, count);
    put_be16(out, day);
    memcpy(out + 2, number, length);
    apply_stream(ledger_key, sealed, out, count);
    return count;
}

bool
label_open(const uint8_t ledger_key[KEY_BYTES], const struct hash *sealed, struct view bytes,
           struct label *out)
{
    uint8_t plain[LABEL_BYTES_MAX + 1] = {0};
    if (bytes.count < LABEL_STEP_BYTES || bytes.count > LABEL_BYTES_MAX) {
        return false;
    }
    memcpy(plain, bytes.bytes, bytes.count);
    apply_stream(ledger_key, sealed, plain, bytes.count);
    out->day = get_be16(plain);
    memcpy(out->number, plain + 2, sizeof out->number);
    const size_t length = strlen(out->number);
    return sodium_is_zero(plain + 2 + length, bytes.count - 2 - length) == 1 &&
           text_is_utf8(text_view(out->number), &(size_t){0});
}
