#include "crypto/totp.h"

#include <openssl/hmac.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "proto/bigend.h"

enum {
    KEY_BYTES = 20,
    MAC_BYTES = 20,
    STEP_S = 30,
    DIGITS = 6,
    LETTERS = TOTP_SECRET_CHARS - 1
};
static const char base32[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

void
totp_make_secret(const uint8_t random[TOTP_SECRET_CHARS - 1], char out[TOTP_SECRET_CHARS])
{
    for (size_t i = 0; i < LETTERS; i++) {
        out[i] = base32[random[i] % 32];
    }
    out[LETTERS] = '\0';
}

int64_t
totp_step(const char *secret, const char *code, int64_t now_s)
{
    uint8_t key[KEY_BYTES] = {0}, counter[8], mac[MAC_BYTES];
    int64_t found = 0;
    if (strspn(secret, base32) != LETTERS || secret[LETTERS] != '\0' ||
        strlen(code) != DIGITS) {
        return 0;
    }

    for (size_t bit = 0; bit < 8 * sizeof key; bit++) {
        const size_t letter = (size_t)(strchr(base32, secret[bit / 5]) - base32);
        key[bit / 8] |= (uint8_t)((letter >> (4 - bit % 5) & 1) << (7 - bit % 8));
    }

    for (int64_t step = now_s / STEP_S - 1; step <= now_s / STEP_S + 1; step++) {
        char expected[DIGITS + 1];
        put_be64(counter, (uint64_t)step);
        if (HMAC(EVP_sha1(), key, sizeof key, counter, sizeof counter, mac, NULL) == NULL) {
            break;
        }
        const uint32_t number = get_be32(mac + (mac[MAC_BYTES - 1] & 15)) & INT32_MAX;
        snprintf(expected, sizeof expected, "%06u", number % 1000000);
        found = sodium_memcmp(expected, code, DIGITS) == 0 ? step : found;
    }

    sodium_memzero(key, sizeof key);
    return found;
}
