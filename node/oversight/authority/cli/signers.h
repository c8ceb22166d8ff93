/* authority/cli/signers.h: the officials who found or join a network, and their keys. */
#ifndef NODE_AUTHORITY_CLI_SIGNERS_H
#define NODE_AUTHORITY_CLI_SIGNERS_H

#include "crypto/keyfile.h"
#include "node/core/charter/key.h"
#include "node/core/commands/cli.h"
#include "node/core/home/file_io.h"

enum { SIGNERS_MAX = 16 };

struct signer {
    /* the secret key's file; the public key's file adds ".pub" */
    char path[FILE_PATH_CHARS_MAX];
    struct charter_public_key public;
    bool present; /* whether the secret key is available, and not only the public one */
    bool is_new;
    struct keyfile key;
    struct view passphrase; /* the passphrase of the key file; may be empty */
};

struct signers {
    /* The values of the command's options. */
    struct cli_values names, passphrase_files;
    /* the name of the option for passphrase files, for messages */
    const char *passphrase_option;
    bool no_passphrase;
    uint32_t threshold;
    size_t count;
    struct signer at[SIGNERS_MAX];
};

/* Check the officials' names and the passphrase options.  Returns false after reporting an
 * error. */
MUST_USE bool signers_vet(struct cli *cli, const struct signers *all);
/* Generate a random signing key for the official signer->public.name. */
void signer_draw(struct signer *signer);
/* Return the parameters for encrypting a new key file with `passphrase`, with a fresh salt and
 * nonce. */
struct keyfile_lock signer_lock(struct view passphrase);

/* recovery_write generates a recovery key, for use when an official's key is lost, and writes
 * it to `folder` under a random passphrase.  The key gets no .pub file, so that no command uses
 * it by default. */
enum { RECOVERY_PASSPHRASE_CHARS = 36 };
struct recovery {
    struct charter_public_key public; /* `public.name` is "" if there is no recovery key. */
    char path[FILE_PATH_CHARS_MAX], passphrase[RECOVERY_PASSPHRASE_CHARS];
};
MUST_USE bool recovery_write(struct cli *cli, const char *folder, struct recovery *out);

/* For each name, read NAME.key or else NAME.key.pub from `folder`, or generate a key if neither
 * exists.  This may ask for passphrases, and writes no file.  Like signers_write and
 * signers_sign, it returns false after reporting an error. */
MUST_USE bool signers_prepare(struct cli *cli, struct signers *all, const char *folder);
/* Write the secret and public files of the newly generated keys. */
MUST_USE bool signers_write(struct cli *cli, const struct signers *all);
/* Replace *file by a copy that is signed with every available secret key. */
MUST_USE bool signers_sign(struct cli *cli, const struct signers *all, const char *network,
                           uint8_t **file, size_t *count);
void signers_wipe(struct signers *all);

#endif
