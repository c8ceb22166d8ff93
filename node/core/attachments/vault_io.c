#include "node/core/attachments/vault_io.h"

#include <sodium.h>
#include <sys/stat.h>

#include "crypto/sha256.h"
#include "proto/memory.h"

enum { BOX_AT = HASH_BYTES + crypto_secretbox_NONCEBYTES };
static_assert(VAULT_ADDED_BYTES == BOX_AT + crypto_secretbox_MACBYTES, "the layout of a file");

enum status
vault_path(const char *home, const char *name, char out[HOME_IO_PATH_CHARS])
{
    char inside[ATTACHMENT_HASH_CHARS + 32];
    snprintf(inside, sizeof inside, VAULT_FOLDER "/%.2s/%.64s", name, name);
    return home_io_path(home, inside, out);
}

enum status
vault_parcel_path(const char *folder, size_t place, char out[HOME_IO_PATH_CHARS])
{
    char name[24];
    snprintf(name, sizeof name, "A%zu", place);
    return home_io_path(folder, name, out);
}

static void
derive_key(const uint8_t secret[KEY_BYTES], const char *hash, uint8_t key[KEY_BYTES])
{
    static const uint8_t personal[crypto_generichash_blake2b_PERSONALBYTES] = "huren attach v1";
    crypto_generichash_blake2b_salt_personal(key, KEY_BYTES, (const uint8_t *)hash,
                                             strlen(hash), secret, KEY_BYTES, NULL, personal);
}

static struct hash
checksum_of(struct view file)
{
    struct hash sum;
    sha256(file.bytes + HASH_BYTES, file.count - HASH_BYTES, &sum);
    return sum;
}

uint8_t *
vault_seal(const uint8_t secret[KEY_BYTES], const char *sha256, struct view content)
{
    uint8_t key[KEY_BYTES], *file = xmalloc(content.count + VAULT_ADDED_BYTES);
    derive_key(secret, sha256, key);
    randombytes_buf(file + HASH_BYTES, crypto_secretbox_NONCEBYTES);
    (void)crypto_secretbox_easy(file + BOX_AT, content.bytes, content.count, file + HASH_BYTES,
                                key);
    sodium_memzero(key, sizeof key);
    const struct hash sum = checksum_of((struct view){file, content.count + VAULT_ADDED_BYTES});
    memcpy(file, sum.bytes, HASH_BYTES);
    return file;
}

bool
vault_is_intact(struct view file)
{
    if (file.count <= VAULT_ADDED_BYTES) {
        return false;
    }
    const struct hash sum = checksum_of(file);
    return memcmp(sum.bytes, file.bytes, HASH_BYTES) == 0;
}

enum status
vault_read(const char *path, const uint8_t secret[KEY_BYTES], const char *sha256,
           uint8_t **content, size_t *count)
{
    char error[FILE_ERROR_CHARS];
    uint8_t key[KEY_BYTES], *file;
    size_t size;
    TRY(file_read_own(path, VAULT_FILE_BYTES_MAX, &file, &size, error));
    derive_key(secret, sha256, key);
    const bool opens = vault_is_intact((struct view){file, size}) &&
                       crypto_secretbox_open_easy(file + BOX_AT, file + BOX_AT, size - BOX_AT,
                                                  file + HASH_BYTES, key) == 0;
    sodium_memzero(key, sizeof key);
    if (!opens) {
        free(file);
        return STATUS_CORRUPT;
    }

    *count = size - VAULT_ADDED_BYTES;
    *content = memmove(file, file + BOX_AT, *count);
    return STATUS_OK;
}

/* Make the `depth` folders above a path, so that they survive a power failure. */
static enum status
make_folders(char *path, unsigned depth, char *error)
{
    char *slash = strrchr(path, '/');
    if (depth == 0 || slash == NULL) {
        return STATUS_OK;
    }
    *slash = '\0';
    enum status st = make_folders(path, depth - 1, error);
    THEN(st, mkdir(path, 0700) == 0 ? file_sync_folder(path, error) : STATUS_OK);
    *slash = '/';
    return st;
}

enum status
vault_write(char *path, const uint8_t secret[KEY_BYTES], const char *sha256,
            struct view content, char error[FILE_ERROR_CHARS])
{
    uint8_t *file;
    size_t count;
    if (vault_read(path, secret, sha256, &file, &count) == STATUS_OK) {
        free(file);
        return STATUS_OK;
    }
    TRY(make_folders(path, 2, error));
    file = vault_seal(secret, sha256, content);
    const enum status st = file_write_own(
        path, (struct view){file, content.count + VAULT_ADDED_BYTES}, 0600, 0, error);
    free(file);
    return st;
}
