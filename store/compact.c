#include "store/compact.h"

#include <pthread.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "crypto/blake2b.h"
#include "crypto/keys.h"
#include "crypto/record.h"
#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/secrets.h"

/* row = mark, check, length of the record, nonce, encrypted (k, zstd frame, zeros), tag */
enum {
    /* The first byte of a compact row.  An ordinary record begins with its version, a small
     * number. */
    MARK = 0xc1,
    CHECK_AT = 1,
    CHECK_BYTES = 16,
    LENGTH_AT = CHECK_AT + CHECK_BYTES,
    NONCE_AT = LENGTH_AT + 4,
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SECRET_AT = NONCE_AT + NONCE_BYTES,
    TAG_BYTES = crypto_aead_xchacha20poly1305_ietf_ABYTES,
    OVERHEAD_BYTES = SECRET_AT + KEY_BYTES + TAG_BYTES,
    SHORT_RECORD_BYTES = 1024, /* Shorter records are not worth compacting. */
    ZSTD_LEVEL = 1
};

/* The allowed lengths of a compact row: the longest values of which LMDB fits 6, 4, 3 and 2 on
 * a page of 4,096 bytes, and then those that fill 1, 2, 4 ... pages. */
static const uint32_t STEPS[] = {658, 998, 1338, 2018, 4080, 8176, 16368, 32752, 65520, 131056};

struct compactor {
    bool has_key;
    uint8_t key[KEY_BYTES], nonce_key[KEY_BYTES];
    ZSTD_CCtx *packer;    /* used only by the store's writer */
    uint8_t *room;        /* the writer's buffer for a decrypted record and its compact row */
    pthread_mutex_t lock; /* guards `unpacker` */
    ZSTD_DCtx *unpacker;
};

struct compactor *
compact_new(void)
{
    struct compactor *compactor = xcalloc(1, sizeof *compactor);

    if (pthread_mutex_init(&compactor->lock, NULL) != 0) {
        free(compactor);
        return NULL;
    }
    secrets_add(compactor, sizeof *compactor);
    return compactor;
}

void
compact_free(struct compactor *compactor)
{
    if (compactor != NULL) {
        ZSTD_freeCCtx(compactor->packer);
        ZSTD_freeDCtx(compactor->unpacker);
        free(compactor->room);
        pthread_mutex_destroy(&compactor->lock);
        secrets_remove(compactor, sizeof *compactor);
        free(compactor);
    }
}

void
compact_set_key(struct compactor *compactor, const uint8_t seed[KEY_BYTES])
{
    const struct view key = text_view("huren compact key v1");
    const struct view nonce = text_view("huren compact nonce v1");

    blake2b_parts(seed, &key, 1, compactor->key, KEY_BYTES);
    blake2b_parts(seed, &nonce, 1, compactor->nonce_key, KEY_BYTES);
    compactor->has_key = true;
}

static void
make_check(struct view row, const struct hash *sealed, uint8_t check[CHECK_BYTES])
{
    struct hash hash;

    sha256_2((struct view){sealed->bytes, HASH_BYTES}, view_from(row, LENGTH_AT), &hash);
    memcpy(check, hash.bytes, CHECK_BYTES);
}

/* Return the smallest of STEPS that holds `needed` bytes, is at least 3/8 of the record's
 * length and is shorter than the record, or 0 if there is none.  At most three steps lie in
 * that range. */
static size_t
step_for(size_t needed, size_t record_bytes)
{
    for (size_t i = 0; i < sizeof STEPS / sizeof *STEPS && STEPS[i] < record_bytes; i++) {
        if (STEPS[i] >= needed && 8 * (size_t)STEPS[i] >= 3 * record_bytes) {
            return STEPS[i];
        }
    }
    return 0;
}

static bool
can_make(struct compactor *compactor)
{
    compactor->packer = compactor->packer != NULL ? compactor->packer : ZSTD_createCCtx();
    compactor->room =
        compactor->room != NULL ? compactor->room : xmalloc(2 * (size_t)RECORD_BYTES_MAX);
    return compactor->packer != NULL;
}

struct view
compact_make(struct compactor *compactor, struct view record, const struct hash *sealed,
             const uint8_t k[KEY_BYTES])
{
    if (!compactor->has_key || record.count < SHORT_RECORD_BYTES || !can_make(compactor)) {
        return record;
    }

    uint8_t *const opened = compactor->room, *const row = opened + record.count;
    uint8_t *const secret = row + SECRET_AT, *const frame = secret + KEY_BYTES;
    memcpy(opened, record.bytes, record.count);
    record_toggle_cipher(opened, record.count, k);
    const size_t packed =
        ZSTD_compressCCtx(compactor->packer, frame, record.count - OVERHEAD_BYTES, opened,
                          record.count, ZSTD_LEVEL);
    const size_t bytes =
        ZSTD_isError(packed) ? 0 : step_for(OVERHEAD_BYTES + packed, record.count);
    sodium_memzero(opened, record.count);
    if (bytes == 0) {
        sodium_memzero(row, record.count);
        return record;
    }

    const struct view plain = {secret, bytes - SECRET_AT - TAG_BYTES};
    row[0] = MARK;
    put_be32(row + LENGTH_AT, (uint32_t)record.count);
    memcpy(secret, k, KEY_BYTES);
    memset(frame + packed, 0, bytes - OVERHEAD_BYTES - packed);
    blake2b_parts(compactor->nonce_key, &plain, 1, row + NONCE_AT, NONCE_BYTES);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(
        secret, NULL, plain.bytes, plain.count, NULL, 0, NULL, row + NONCE_AT, compactor->key);
    make_check((struct view){row, bytes}, sealed, row + CHECK_AT);
    return (struct view){row, bytes};
}

size_t
compact_record_bytes(struct view row, const struct hash *sealed)
{
    uint8_t check[CHECK_BYTES];

    if (row.count <= OVERHEAD_BYTES || row.bytes[0] != MARK) {
        return 0;
    }
    const size_t bytes = get_be32(row.bytes + LENGTH_AT);
    make_check(row, sealed, check);
    return memcmp(check, row.bytes + CHECK_AT, CHECK_BYTES) == 0 && bytes > row.count &&
                   bytes <= RECORD_BYTES_MAX
               ? bytes
               : 0;
}

static enum status
unpack(struct compactor *compactor, struct view frame, uint8_t *out, size_t bytes)
{
    const size_t packed = ZSTD_findFrameCompressedSize(frame.bytes, frame.count);
    enum status st = STATUS_NO_MEMORY;

    if (ZSTD_isError(packed)) {
        return STATUS_CORRUPT;
    }

    pthread_mutex_lock(&compactor->lock);
    compactor->unpacker = compactor->unpacker != NULL ? compactor->unpacker : ZSTD_createDCtx();
    if (compactor->unpacker != NULL) {
        st = ZSTD_decompressDCtx(compactor->unpacker, out, bytes, frame.bytes, packed) == bytes
                 ? STATUS_OK
                 : STATUS_CORRUPT;
    }

    pthread_mutex_unlock(&compactor->lock);
    return st;
}

enum status
compact_rebuild(struct compactor *compactor, struct view row, uint8_t *out, size_t record_bytes)
{
    const struct view sealed = view_from(row, SECRET_AT);
    const size_t count = sealed.count - TAG_BYTES;
    uint8_t *plain = xmalloc(count);
    enum status st = STATUS_BAD_KEY;

    if (compactor->has_key && crypto_aead_xchacha20poly1305_ietf_decrypt(
                                  plain, NULL, NULL, sealed.bytes, sealed.count, NULL, 0,
                                  row.bytes + NONCE_AT, compactor->key) == 0) {
        st = unpack(compactor, (struct view){plain + KEY_BYTES, count - KEY_BYTES}, out,
                    record_bytes);
    }
    if (st == STATUS_OK) {
        record_toggle_cipher(out, record_bytes, plain);
    }

    free_secret(plain, count);
    return st;
}
