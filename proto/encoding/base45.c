#include "proto/encoding/base45.h"

#include <string.h>

static const char characters[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

void
base45_encode(struct view data, char *out)
{
    for (size_t i = 0; i < data.count; i += 2) {
        bool pair = i + 1 < data.count;
        unsigned n = pair ? data.bytes[i] * 256U + data.bytes[i + 1] : data.bytes[i];
        *out++ = characters[n % 45];
        *out++ = characters[n / 45 % 45];
        if (pair) {
            *out++ = characters[n / 45 / 45];
        }
    }
}

/* The value of a character; 45: it has none. */
static unsigned
value_of(uint8_t c)
{
    const char *at = c == '\0' ? NULL : strchr(characters, c);
    return at == NULL ? 45 : (unsigned)(at - characters);
}

enum status
base45_decode(struct view text, uint8_t *out, size_t *count)
{
    *count = 0;
    if (text.count % 3 == 1) {
        return STATUS_MALFORMED;
    }
    for (size_t i = 0; i < text.count; i += 3) {
        bool pair = i + 2 < text.count;
        unsigned a = value_of(text.bytes[i]), b = value_of(text.bytes[i + 1]);
        unsigned c = pair ? value_of(text.bytes[i + 2]) : 0;
        unsigned n = a + 45 * b + 45 * 45 * c;
        if (a == 45 || b == 45 || c == 45 || n > (pair ? 0xFFFFU : 0xFFU)) {
            return STATUS_MALFORMED;
        }
        if (pair) {
            out[(*count)++] = (uint8_t)(n >> 8);
        }
        out[(*count)++] = (uint8_t)n;
    }
    return STATUS_OK;
}
