#include "node/exchange/evidence/codes.h"

#include <stdio.h>
#include <string.h>

#include "crypto/sha256.h"
#include "proto/formats.h"

static const char MARK[] = "HR1:";
enum { MARK_CHARS = sizeof MARK - 1 };

size_t
codes_count(size_t slip_bytes)
{
    size_t count = (slip_bytes + CODE_PIECE_BYTES - 1) / CODE_PIECE_BYTES;
    return count > CODES_MAX ? 0 : count;
}

void
codes_write(struct view slip, size_t at, char out[CODE_CHARS + 1])
{
    uint8_t bytes[CODE_HEAD_BYTES + CODE_PIECE_BYTES];
    struct hash hash;
    size_t count = codes_count(slip.count);
    size_t piece = (slip.count + count - 1) / count; /* all codes are about as large */
    size_t from = at * piece;
    size_t n = slip.count - from < piece ? slip.count - from : piece;
    sha256(slip.bytes, slip.count, &hash);
    bytes[0] = (uint8_t)at;
    bytes[1] = (uint8_t)count;
    memcpy(bytes + 2, hash.bytes, 4);
    memcpy(bytes + CODE_HEAD_BYTES, slip.bytes + from, n);
    memcpy(out, MARK, MARK_CHARS);
    base45_encode((struct view){bytes, CODE_HEAD_BYTES + n}, out + MARK_CHARS);
    out[MARK_CHARS + BASE45_CHARS(CODE_HEAD_BYTES + n)] = '\0';
}

/* ---- reading ---- */

enum status
codes_add(struct codes *c, struct view text)
{
    uint8_t bytes[CODE_CHARS];
    size_t count = 0;
    if (text.count < MARK_CHARS || memcmp(text.bytes, MARK, MARK_CHARS) != 0) {
        enum status st = format_refusal(text, "HR1");
        c->newer = c->newer || st == STATUS_NEWER;
        return st;
    }
    if (text.count > CODE_CHARS ||
        base45_decode(view_from(text, MARK_CHARS), bytes, &count) != STATUS_OK ||
        count <= CODE_HEAD_BYTES || count > CODE_HEAD_BYTES + CODE_PIECE_BYTES ||
        bytes[1] > CODES_MAX || bytes[0] >= bytes[1]) {
        return STATUS_MALFORMED;
    }
    struct code one = {
        .place = bytes[0], .of = bytes[1], .bytes = (uint16_t)(count - CODE_HEAD_BYTES)};
    memcpy(one.slip, bytes + 2, sizeof one.slip);
    memcpy(one.piece, bytes + CODE_HEAD_BYTES, one.bytes);
    for (size_t i = 0; i < c->count; i++) {
        if (memcmp(&c->at[i], &one, sizeof one) == 0) {
            return STATUS_OK;
        }
    }
    if (c->count == CODES_READ_MAX) {
        return STATUS_TOO_BIG;
    }
    c->at[c->count++] = one;
    return STATUS_OK;
}

static bool
is_of(const struct code *a, const struct code *b)
{
    return memcmp(a->slip, b->slip, sizeof a->slip) == 0;
}

enum status
codes_next(const struct codes *c, size_t *next, uint8_t room[CODES_MAX * CODE_PIECE_BYTES],
           struct codes_slip *out)
{
    const struct code *first = NULL;
    for (; *next < c->count && first == NULL; (*next)++) {
        first = &c->at[*next];
        for (size_t i = 0; first != NULL && i < *next; i++) {
            first = is_of(&c->at[i], first) ? NULL : first; /* it was joined before */
        }
    }
    if (first == NULL) {
        return STATUS_NOT_FOUND;
    }
    *out = (struct codes_slip){.of = first->of};
    snprintf(out->name, sizeof out->name, "%02x%02x%02x%02x", first->slip[0], first->slip[1],
             first->slip[2], first->slip[3]);
    size_t count = 0, all = 0;
    for (unsigned place = 0; place < first->of; place++) {
        const struct code *found = NULL;
        for (size_t i = 0; i < c->count && found == NULL; i++) {
            found = is_of(&c->at[i], first) && c->at[i].place == place ? &c->at[i] : NULL;
        }
        if (found == NULL) {
            out->first = out->missing++ == 0 ? place + 1 : out->first;
            continue;
        }
        memcpy(room + count, found->piece, found->bytes);
        count += found->bytes;
    }
    for (size_t i = 0; i < c->count; i++) {
        all += is_of(&c->at[i], first);
    }
    struct hash hash;
    sha256(room, count, &hash);
    if (all > out->of - out->missing ||
        (out->missing == 0 && memcmp(hash.bytes, first->slip, 4) != 0)) {
        return STATUS_BAD_PROOF;
    }
    out->bytes = (struct view){room, out->missing == 0 ? count : 0};
    return STATUS_OK;
}
