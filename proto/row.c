#include "proto/row.h"

#include <string.h>

size_t
row_put_number(uint8_t *out, uint64_t number, size_t bytes)
{
    for (size_t i = bytes; i-- > 0; number >>= 8) {
        out[i] = (uint8_t)number;
    }
    return bytes;
}

bool
row_take_number(struct view *rest, size_t bytes, uint64_t *out)
{
    if (rest->count < bytes) {
        return false;
    }
    *out = 0;
    for (size_t i = 0; i < bytes; i++) {
        *out = *out << 8 | rest->bytes[i];
    }
    *rest = view_from(*rest, bytes);
    return true;
}

size_t
row_put_text(uint8_t *out, const char *text, bool ended)
{
    size_t count = strlen(text) + ended;
    memcpy(out, text, count);
    return count;
}

bool
row_take_text(struct view *rest, char *out, size_t chars_max, bool ended)
{
    const uint8_t *zero = rest->count > 0 ? memchr(rest->bytes, 0, rest->count) : NULL;
    size_t count = zero != NULL ? (size_t)(zero - rest->bytes) : rest->count;
    if (ended != (zero != NULL) || count > chars_max) {
        return false;
    }
    if (count > 0) {
        memcpy(out, rest->bytes, count);
    }
    out[count] = '\0';
    *rest = view_from(*rest, count + ended);
    return true;
}
