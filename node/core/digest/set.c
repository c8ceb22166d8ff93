#include "node/core/digest/set.h"

#include "proto/base.h"

#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/row.h"

enum { COUNT_BYTES = 4, LOW_BYTES = DIGEST_LOW_BITS / 8, WORD_BITS = 64 };

static int
compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct token));
}

size_t
digest_sort(struct token *tokens, size_t count)
{
    return list_sort_distinct(tokens, count, sizeof *tokens, compare);
}

/* Return ceil(log2(count)), or 0 if `count` is less than 2. */
static unsigned
bucket_bits(size_t count)
{
    unsigned bits = 0;
    while (((size_t)1 << bits) < count) {
        bits++;
    }
    return bits;
}

/* Bits of the high part: a 1 for each token, a 0 for each bucket. */
static size_t
high_bits(size_t count)
{
    return count == 0 ? 0 : count + ((size_t)1 << bucket_bits(count));
}

size_t
digest_set_bytes(size_t count)
{
    return COUNT_BYTES + LOW_BYTES * count + (high_bits(count) + 7) / 8;
}

/* Return `count` bits of a token, starting at bit `from`. from + count must not exceed 64. */
static uint32_t
token_bits(const struct token *token, unsigned from, unsigned count)
{
    return count == 0 ? 0 : (uint32_t)(get_be64(token->bytes) << from >> (WORD_BITS - count));
}

static uint32_t
get_low(const uint8_t *low, size_t place)
{
    const uint8_t *bytes = low + LOW_BYTES * place;
    return (uint32_t)bytes[0] << 16 | get_be16(bytes + 1);
}

static bool
get_bit(struct view bits, size_t at)
{
    return (bits.bytes[at / 8] >> (7 - at % 8) & 1) != 0;
}

void
digest_set_make(const struct token *tokens, size_t count, uint8_t *out)
{
    assert(count <= DIGEST_TOKENS_MAX);
    unsigned bits = bucket_bits(count);
    uint8_t *low = out + COUNT_BYTES, *high = low + LOW_BYTES * count;
    memset(out, 0, digest_set_bytes(count));
    put_be32(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        size_t at = i + token_bits(&tokens[i], 0, bits);
        row_put_number(low + LOW_BYTES * i, token_bits(&tokens[i], bits, DIGEST_LOW_BITS),
                       LOW_BYTES);
        high[at / 8] |= (uint8_t)(0x80 >> at % 8);
    }
}

bool
digest_set_next(struct digest_walk *walk, uint64_t *bits)
{
    const struct digest_set *set = walk->set;
    if (walk->place == set->count) {
        return false;
    }
    while (!get_bit(set->high, walk->bit)) {
        walk->bit++;
    }
    uint64_t bucket = walk->bit++ - walk->place;
    uint64_t value = bucket << DIGEST_LOW_BITS | get_low(set->low.bytes, walk->place++);
    *bits = value << (WORD_BITS - DIGEST_LOW_BITS - set->bucket_bits);
    return true;
}

/* Whether the high part has a 1 for each token and ends with the 0 of the last bucket, no
 * bucket is too full, and the tokens are sorted. */
static bool
is_sorted(const struct digest_set *set)
{
    uint32_t place = 0, alike = 0;
    size_t end = high_bits(set->count);
    for (size_t at = 0; at < end; at++) {
        if (!get_bit(set->high, at)) {
            alike = 0;
            continue;
        }
        if (place == set->count || ++alike > DIGEST_ALIKE_MAX ||
            (alike > 1 &&
             get_low(set->low.bytes, place) < get_low(set->low.bytes, (size_t)place - 1))) {
            return false;
        }
        place++;
    }
    return place == set->count && (end == 0 || !get_bit(set->high, end - 1));
}

/* Whether the bits of the last byte behind the first `used` bits are 0. */
static bool
ends_with_0(struct view part, size_t used)
{
    return used % 8 == 0 || (part.bytes[part.count - 1] & (0xff >> used % 8)) == 0;
}

/* Check the size of an encoded set, and locate its low and high parts. */
static enum status
lay_out(struct view bytes, struct digest_set *set)
{
    set->count = bytes.count < COUNT_BYTES ? 0 : get_be32(bytes.bytes);
    if (set->count > DIGEST_TOKENS_MAX) {
        return STATUS_TOO_BIG;
    }
    if (bytes.count != digest_set_bytes(set->count)) {
        return STATUS_MALFORMED;
    }
    set->bucket_bits = bucket_bits(set->count);
    set->low = (struct view){bytes.bytes + COUNT_BYTES, LOW_BYTES * (size_t)set->count};
    set->high = (struct view){set->low.bytes + set->low.count,
                              bytes.count - COUNT_BYTES - set->low.count};
    return STATUS_OK;
}

enum status
digest_set_open(struct view bytes, struct digest_set *out)
{
    struct digest_set set;
    TRY(lay_out(bytes, &set));
    if (!ends_with_0(set.high, high_bits(set.count)) || !is_sorted(&set)) {
        return STATUS_MALFORMED;
    }
    *out = set;
    return STATUS_OK;
}

void
digest_set_again(struct view bytes, struct digest_set *out)
{
    enum status st = lay_out(bytes, out);
    assert(st == STATUS_OK);
}

/* Return the bit position in `high` at which `bucket` begins. */
static size_t
bucket_begins(struct view high, uint32_t bucket)
{
    size_t at = 0;
    uint32_t left = bucket; /* the 0 bits still to skip; each ends one bucket */
    for (; at + WORD_BITS <= high.count * 8; at += WORD_BITS) {
        uint32_t ones = (uint32_t)__builtin_popcountll(get_be64(high.bytes + at / 8));
        if (WORD_BITS - ones >= left) {
            break;
        }
        left -= WORD_BITS - ones;
    }
    for (; left > 0; at++) {
        left -= !get_bit(high, at);
    }
    return at;
}

unsigned
digest_set_find(const struct digest_set *set, const struct token *token, uint32_t *place)
{
    unsigned found = 0;
    if (set->count == 0) {
        return 0;
    }
    uint32_t bucket = token_bits(token, 0, set->bucket_bits);
    uint32_t low = token_bits(token, set->bucket_bits, DIGEST_LOW_BITS);
    for (size_t at = bucket_begins(set->high, bucket); get_bit(set->high, at); at++) {
        uint32_t here = (uint32_t)at - bucket;
        if (get_low(set->low.bytes, here) == low) {
            *place = found++ == 0 ? here : *place;
        }
    }
    return found;
}
