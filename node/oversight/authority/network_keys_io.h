/* authority/network_keys_io.h: the authority's copy of the network keys.
 *
 * Version 1 of the file holds the keys in the clear (charter/key.h).  Version 2 holds each key
 * encrypted to every official who signs roots or members, so that any one of them can decrypt:
 *
 *     huren network keys v2
 *     network <name>
 *     epoch <number> <base64 of the check value> <from> <ended, 0 = current>    rising
 *     for <base64 of an official's Ed25519 key> <base64 of the sealed key>      one or more
 *
 * A key is sealed as for a member (crypto/networkkey.h), to the X25519 form of the official's
 * key.  A new epoch therefore needs no secret; only giving out an existing key does.  A failure
 * writes one line to `error`. */
#ifndef NODE_AUTHORITY_NETWORK_KEYS_IO_H
#define NODE_AUTHORITY_NETWORK_KEYS_IO_H

#include "crypto/keyfile.h"
#include "node/core/charter/key.h"
#include "node/core/home/file_io.h"
#include "node/oversight/authority/officials.h"

struct encrypted_epoch {
    bool locked; /* This epoch's key has not been decrypted. */
    uint8_t check[NETWORK_KEY_CHECK_BYTES];
    size_t count;
    struct {
        uint8_t official[KEY_BYTES], sealed[NETWORK_KEY_SEALED_BYTES];
    } copies[CHARTER_KEYS_MAX];
};

struct network_keys_file {
    char path[FILE_PATH_CHARS_MAX];
    bool exists, encrypted;
    struct charter_epoch_keys keys;
    struct encrypted_epoch epochs[NETWORK_KEY_EPOCHS_MAX]; /* parallel to keys.epochs */
};

/* Read the file `path`, or HOME/network-keys-NETWORK if `path` is NULL.  A missing file has no
 * epochs.  End *out with network_keys_free, which wipes it. */
MUST_USE enum status network_keys_read(const char *home, const char *path, const char *network,
                                       struct network_keys_file **out,
                                       char error[FILE_ERROR_CHARS]);
void network_keys_free(struct network_keys_file *file);

/* Decrypt the epochs that are encrypted to this official.  Returns how many stay locked. */
size_t network_keys_unlock(struct network_keys_file *file, const struct keyfile *official);

/* Write the public check value of the key file->keys.epochs[i], which need not be decrypted. */
void network_keys_check(const struct network_keys_file *file, size_t index,
                        uint8_t check[NETWORK_KEY_CHECK_BYTES]);

/* End the current epoch, and add one with a random key.  `file` must have fewer than
 * NETWORK_KEY_EPOCHS_MAX epochs. */
void network_keys_add(struct network_keys_file *file, uint32_t epoch, int64_t now_s);

/* Write the file.  If file->encrypted is set, each decrypted epoch is encrypted anew for the
 * officials of `root` who sign roots or member lists.  If `root` is NULL, the recipients of the
 * newest encrypted epoch are used. */
MUST_USE enum status network_keys_write(struct network_keys_file *file,
                                        const struct charter_document *root,
                                        char error[FILE_ERROR_CHARS]);

/* Return whether every epoch is encrypted for exactly those officials in `all` who sign roots
 * or member lists. */
bool network_keys_follow(const struct network_keys_file *file, const struct officials *all);

/* Write HOME/network-keys-NETWORK with a first epoch, encrypted to the officials of `root`,
 * which may be unsigned.  STATUS_EXISTS: there is such a file. */
MUST_USE enum status network_keys_create(const char *home, const char *network,
                                         const struct charter_document *root, int64_t now_s,
                                         char error[FILE_ERROR_CHARS]);

#endif
