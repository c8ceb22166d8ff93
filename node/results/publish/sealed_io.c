#include "node/results/publish/sealed_io.h"

#include "proto/base.h"

void
sealed_close(const uint8_t secret[KEY_BYTES], const char *label, uint8_t *box, size_t count)
{
    uint8_t key[KEY_BYTES];
    identity_subkey(secret, label, key);
    randombytes_buf(box, crypto_secretbox_NONCEBYTES);
    (void)crypto_secretbox_easy(box + crypto_secretbox_NONCEBYTES, box + SEAL_BYTES,
                                count - SEAL_BYTES, box, key);
    sodium_memzero(key, sizeof key);
}

bool
sealed_open(const uint8_t secret[KEY_BYTES], const char *label, uint8_t *box, size_t count)
{
    uint8_t key[KEY_BYTES];
    identity_subkey(secret, label, key);
    const bool opens =
        count >= SEAL_BYTES &&
        crypto_secretbox_open_easy(box + SEAL_BYTES, box + crypto_secretbox_NONCEBYTES,
                                   count - crypto_secretbox_NONCEBYTES, box, key) == 0;
    sodium_memzero(key, sizeof key);
    return opens;
}
