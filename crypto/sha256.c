/* The calls that OpenSSL 3 recommends allocate memory for each hash, which costs a third of the
 * time of a short one and can fail.  These do not (crypto/README.md, decision 1). */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "crypto/sha256.h"

#include <assert.h>
#include <string.h>

#include <openssl/sha.h>

#include "proto/bigend.h"

_Static_assert(HASH_BYTES == SHA256_DIGEST_LENGTH, "one digest size");

bool
hash_equal(const struct hash *a, const struct hash *b)
{
    return memcmp(a->bytes, b->bytes, HASH_BYTES) == 0;
}

void
sha256(const uint8_t *data, size_t count, struct hash *out)
{
    sha256_3((struct view){data, count}, (struct view){NULL, 0}, (struct view){NULL, 0}, out);
}

void
sha256_2(struct view a, struct view b, struct hash *out)
{
    sha256_3(a, b, (struct view){NULL, 0}, out);
}

void
sha256_3(struct view a, struct view b, struct view c, struct hash *out)
{
    const struct view pieces[3] = {a, b, c};
    SHA256_CTX state;
    SHA256_Init(&state);
    for (size_t i = 0; i < 3; i++) {
        assert(pieces[i].bytes != NULL || pieces[i].count == 0);
        if (pieces[i].count > 0) {
            SHA256_Update(&state, pieces[i].bytes, pieces[i].count);
        }
    }
    SHA256_Final(out->bytes, &state);
}

#ifdef HR_SHA256_LANES
/* ---- several at once ---- */

/* A round of SHA-256 waits for the one before.  libcrypto has a function for TLS that meanwhile
 * works at other messages; it stands in none of its headers.  These are its arguments: word w
 * of lane l is word[w][l], and a lane ends after its own number of blocks. */
enum { LANES = 8, BLOCKS_MAX = 16 /* of a message that is hashed so */ };

struct lane {
    const uint8_t *bytes;
    int blocks;
};

void sha256_multi_block(uint32_t word[8][LANES], const struct lane *lanes, int fours);

/* Messages of as many blocks, which wait for each other. */
struct company {
    size_t count, at[LANES];
};

/* Write prefix || item with the padding of FIPS 180-4, section 5.1.1. */
static void
pad(struct view prefix, struct view item, size_t blocks, uint8_t *out)
{
    size_t count = prefix.count + item.count, end = blocks * SHA256_CBLOCK;
    if (prefix.count > 0) {
        memcpy(out, prefix.bytes, prefix.count);
    }
    if (item.count > 0) {
        memcpy(out + prefix.count, item.bytes, item.count);
    }
    out[count] = 0x80;
    memset(out + count + 1, 0, end - count - 1);
    put_be64(out + end - 8, (uint64_t)count * 8);
}

static void
hash_company(struct view prefix, const struct view *items, size_t blocks, struct company *c,
             struct hash *outs)
{
    uint8_t padded[LANES][BLOCKS_MAX * SHA256_CBLOCK];
    uint32_t word[8][LANES];
    struct lane lanes[LANES];
    SHA256_CTX begin;
    SHA256_Init(&begin);
    for (size_t l = 0; l < LANES; l++) {
        lanes[l] = (struct lane){padded[l], l < c->count ? (int)blocks : 0};
        for (size_t w = 0; w < 8; w++) {
            word[w][l] = begin.h[w];
        }
        if (l < c->count) {
            pad(prefix, items[c->at[l]], blocks, padded[l]);
        }
    }
    sha256_multi_block(word, lanes, c->count > 4 ? 2 : 1); /* AVX2 takes two fours at once */
    for (size_t l = 0; l < c->count; l++) {
        for (size_t w = 0; w < 8; w++) {
            put_be32(outs[c->at[l]].bytes + 4 * w, word[w][l]);
        }
    }
    c->count = 0;
}

void
sha256_many(struct view prefix, const struct view *items, size_t count, struct hash *outs)
{
    struct company waiting[BLOCKS_MAX + 1] = {{0}};
    for (size_t i = 0; i < count; i++) {
        size_t blocks = (prefix.count + items[i].count + 8) / SHA256_CBLOCK + 1;
        if (blocks > BLOCKS_MAX) {
            sha256_2(prefix, items[i], &outs[i]);
            continue;
        }
        struct company *c = &waiting[blocks];
        c->at[c->count++] = i;
        if (c->count == LANES) {
            hash_company(prefix, items, blocks, c, outs);
        }
    }
    for (size_t blocks = 1; blocks <= BLOCKS_MAX; blocks++) {
        struct company *c = &waiting[blocks];
        if (c->count == 1) {
            sha256_2(prefix, items[c->at[0]], &outs[c->at[0]]);
        } else if (c->count > 1) {
            hash_company(prefix, items, blocks, c, outs);
        }
    }
}
#else
void
sha256_many(struct view prefix, const struct view *items, size_t count, struct hash *outs)
{
    for (size_t i = 0; i < count; i++) {
        sha256_2(prefix, items[i], &outs[i]);
    }
}
#endif
