/* authority/cli/signing.h: the secret keys of officials while a command or request uses them.
 */
#ifndef NODE_AUTHORITY_CLI_SIGNING_H
#define NODE_AUTHORITY_CLI_SIGNING_H

#include "crypto/keyfile.h"
#include "node/core/charter/document.h"
#include "node/core/commands/cli.h"

enum { SIGNING_KEYS_MAX = 16 };

/* The officials' decrypted secret keys.  Wipe the struct after use. */
struct signing_keys {
    size_t count;
    struct keyfile at[SIGNING_KEYS_MAX];
    const char *paths[SIGNING_KEYS_MAX]; /* each key's file; NULL for an uploaded key */
    /* Allow a key to sign a second, different text with the same version number
     * (cli/once.c). */
    bool again;
};

struct signing_options {
    struct cli_values files;
    const char *passphrase_file;
};

/* The rows of a command's options that fill a struct signing_options. */
#define SIGNING_OPTIONS(options)                                                               \
    {"--key", .values = &(options).files, .most = SIGNING_KEYS_MAX},                           \
    {                                                                                          \
        "--passphrase-file", .value = &(options).passphrase_file                               \
    }

/* Read the key files.  Without a passphrase file, a terminal is asked for the passphrase of
 * each encrypted key.  Returns the exit code. */
MUST_USE int signing_keys_read(struct cli *cli, const struct signing_options *options,
                               struct signing_keys *out);

/* Add a key from the bytes of its file.  Returns the exit code. */
MUST_USE int signing_keys_add(struct cli *cli, struct view file, struct view passphrase,
                              struct signing_keys *keys);

/* Find the *.key file in the working directory whose public key, in *.key.pub, is listed in
 * `root`.  Returns false unless there is exactly one. */
bool signing_key_here(const struct charter_document *root, char *path, size_t path_bytes);

/* Ask this data directory's node whether a document of `network` may be signed or published.  A
 * restored node might reuse a version number, and one with a wrong clock would misdate the
 * document.  Returns the exit code, which is CLI_YES if no daemon runs and the directory was
 * not restored. */
MUST_USE int signing_gate(struct cli *cli, const char *network);

#endif
