#include "node/oversight/authority/cli/signers.h"

#include "proto/base.h"
#include <sodium.h>
#include <unistd.h>

#include "crypto/keys.h"
#include "crypto/tlog/origin.h"
#include "node/core/charter/build.h"
#include "node/core/commands/files.h"
#include "node/core/home/keyfile_io.h"
#include "node/oversight/authority/officials.h"

enum { PROMPT_CHARS = 400, PUBLIC_PATH_CHARS = FILE_PATH_CHARS_MAX + 4 };

bool
signers_vet(struct cli *cli, const struct signers *all)
{
    const size_t files = all->passphrase_files.count;
    for (size_t i = 0; i < all->names.count; i++) {
        bool good = official_name_is_valid(all->names.at[i]);
        for (size_t k = 0; k < i; k++) {
            good = good && strcmp(all->names.at[k], all->names.at[i]) != 0;
        }
        if (!good) {
            return cli_fail(cli,
                            "%s: give each official a different name of a-z 0-9 . _ -, as li",
                            all->names.at[i]);
        }
    }
    if ((files > 1 && files != all->names.count) || (files > 0 && all->no_passphrase)) {
        return cli_fail(cli, "give %s once, or once for each official, or --no-passphrase",
                        all->passphrase_option);
    }
    return true;
}

static void
derive_public(struct signer *signer)
{
    struct sign_key pair;
    keys_sign_key(signer->key.secret, &pair);
    memcpy(signer->public.public_key, pair.public_key, KEY_BYTES);
    sodium_memzero(&pair, sizeof pair);
}

void
signer_draw(struct signer *signer)
{
    signer->key.kind = KEYFILE_SIGNING;
    strcpy(signer->key.name, signer->public.name);
    randombytes_buf(signer->key.secret, sizeof signer->key.secret);
    derive_public(signer);
}

struct keyfile_lock
signer_lock(struct view passphrase)
{
    struct keyfile_lock lock = {
        .passphrase = passphrase, .passes = KEYFILE_PASSES, .memory_kib = KEYFILE_MEMORY_KIB};
    randombytes_buf(lock.salt, sizeof lock.salt);
    randombytes_buf(lock.nonce, sizeof lock.nonce);
    return lock;
}

bool
recovery_write(struct cli *cli, const char *folder, struct recovery *out)
{
    static const char letters[] = "abcdefghjkmnpqrstuvwxyz23456789";
    struct signer signer = {.public.name = "recovery"};
    char error[FILE_ERROR_CHARS];
    snprintf(out->path, sizeof out->path, "%.4000s/recovery.key", folder);
    for (unsigned n = 2; access(out->path, F_OK) == 0; n++) {
        snprintf(signer.public.name, sizeof signer.public.name, "recovery-%u", n);
        snprintf(out->path, sizeof out->path, "%.4000s/recovery-%u.key", folder, n);
    }

    for (size_t i = 0; i < sizeof out->passphrase; i++) {
        out->passphrase[i] =
            (char)(i % 6 == 5 ? '-' : letters[randombytes_uniform(sizeof letters - 1)]);
    }

    out->passphrase[sizeof out->passphrase - 1] = '\0';
    signer_draw(&signer);
    out->public = signer.public;
    struct keyfile_lock lock = signer_lock(text_view(out->passphrase));

    /* The passphrase has 148 random bits, so it needs no costly key derivation. */
    lock.memory_kib = KEYFILE_MEMORY_KIB_MIN;
    const bool good = keyfile_io_write(out->path, &signer.key, &lock, error) == STATUS_OK;
    keyfile_wipe(&signer.key);
    if (!good) {
        cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return good;
}

static bool
ask_new(struct cli *cli, struct signer *signer)
{
    char prompt[PROMPT_CHARS];
    struct view again = {0};
    snprintf(prompt, sizeof prompt, _("Choose a passphrase for the key of %s: "),
             signer->public.name);
    bool good = passphrase_ask(cli, prompt, &signer->passphrase) &&
                passphrase_ask(cli, _("Type it again: "), &again);
    if (good && !view_equal(again, signer->passphrase)) {
        cli_error(cli, CLI_TROUBLE, "the two passphrases differ; nothing was created");
        good = false;
    }
    passphrase_free(again);
    return good;
}

static bool
get_passphrase(struct cli *cli, struct signers *all, size_t index)
{
    const struct cli_values *files = &all->passphrase_files;
    struct signer *signer = &all->at[index];
    char prompt[PROMPT_CHARS];
    if (files->count > 0) {
        return passphrase_read(cli, files->at[files->count == 1 ? 0 : index],
                               &signer->passphrase);
    }
    if (all->no_passphrase) {
        return true;
    }
    if (!isatty(STDIN_FILENO)) {
        return cli_fail(cli,
                        "no terminal can be asked for the passphrase of %s: give %s "
                        "FILE, or --no-passphrase",
                        signer->public.name, all->passphrase_option);
    }

    snprintf(prompt, sizeof prompt, _("Passphrase of %.200s: "), signer->path);
    return signer->is_new ? ask_new(cli, signer)
                          : passphrase_ask(cli, prompt, &signer->passphrase);
}

static bool
read_public(struct cli *cli, const char *path, struct signer *signer)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes;
    size_t count;
    if (file_read(path, CHARTER_PUBLIC_KEY_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }
    enum status st = charter_public_key_decode((struct view){bytes, count}, &signer->public);
    free(bytes);
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE,
                  "%s is not the key file of an official, such as official.key", path);
    }
    return st == STATUS_OK;
}

static bool
prepare(struct cli *cli, struct signers *all, size_t index)
{
    struct signer *signer = &all->at[index];
    char error[FILE_ERROR_CHARS], public_path[PUBLIC_PATH_CHARS];
    snprintf(public_path, sizeof public_path, "%s.pub", signer->path);
    signer->is_new = access(signer->path, F_OK) != 0;
    if (signer->is_new && access(public_path, F_OK) == 0) {
        signer->is_new = false;
        return read_public(cli, public_path, signer);
    }

    /* Try an existing key without a passphrase first, because it may be unencrypted. */
    bool open = !signer->is_new && keyfile_io_read(signer->path, signer->passphrase,
                                                   &signer->key, error) == STATUS_OK;
    if (!open && !get_passphrase(cli, all, index)) {
        return false;
    }

    if (signer->is_new) {
        signer_draw(signer);
    } else if (!open && keyfile_io_read(signer->path, signer->passphrase, &signer->key,
                                        error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }
    if (signer->key.kind != KEYFILE_SIGNING ||
        keys_vet_name(signer->key.name, INSTITUTION_CHARS_MAX) != STATUS_OK) {
        return cli_fail(cli, "%s is not the key file of an official, such as official.key",
                        signer->path);
    }

    strcpy(signer->public.name, signer->key.name);
    derive_public(signer);
    signer->present = true;
    return true;
}

bool
signers_prepare(struct cli *cli, struct signers *all, const char *folder)
{
    size_t present = 0;
    for (size_t i = 0; i < all->names.count; i++) {
        struct signer *signer = &all->at[all->count++];
        strcpy(signer->public.name, all->names.at[i]);
        if (snprintf(signer->path, sizeof signer->path, "%s/%s.key", folder,
                     all->names.at[i]) >= (int)sizeof signer->path) {
            return cli_fail(cli, "the name of the file is too long");
        }
        if (!prepare(cli, all, i)) {
            return false;
        }
        present += signer->present;
    }

    if (present < all->threshold) {
        cli_error(
            cli, CLI_TROUBLE,
            "%u officials must sign the first documents, but %s has the secret keys of %zu",
            (unsigned)all->threshold, folder, present);
    }
    return present >= all->threshold;
}

bool
signers_write(struct cli *cli, const struct signers *all)
{
    for (const struct signer *signer = all->at; signer < all->at + all->count; signer++) {
        char error[FILE_ERROR_CHARS], path[PUBLIC_PATH_CHARS],
            text[CHARTER_PUBLIC_KEY_BYTES_MAX];
        struct keyfile_lock lock = signer_lock(signer->passphrase);
        if (!signer->is_new) {
            continue;
        }
        snprintf(path, sizeof path, "%.*s.pub", (int)sizeof signer->path - 1, signer->path);
        struct view public = {(const uint8_t *)text,
                              charter_public_key_encode(&signer->public, text)};
        if (keyfile_io_write(signer->path, &signer->key,
                             signer->passphrase.count > 0 ? &lock : NULL, error) != STATUS_OK ||
            file_write(path, public, 0644, false, error) != STATUS_OK) {
            return cli_fail(cli, "%s", error);
        }
    }
    return true;
}

bool
signers_sign(struct cli *cli, const struct signers *all, const char *network, uint8_t **file,
             size_t *count)
{
    for (const struct signer *each = all->at; each < all->at + all->count; each++) {
        char name[KEY_NAME_CHARS_MAX + 1], reason[CHARTER_REASON_CHARS] = "";
        struct note_signer signer;
        uint8_t *signed_file = NULL;
        if (!each->present) {
            continue;
        }
        origin_charter_name(network, each->public.name, name);
        enum status st =
            note_signer_make(text_view(name), NOTE_KEY_ED25519, each->key.secret, &signer);
        if (st == STATUS_OK) {
            st = charter_sign((struct view){*file, *count}, &signer, &signed_file, count,
                              reason);
        }
        note_signer_wipe(&signer);
        if (st != STATUS_OK) {
            return cli_fail(cli, "%s: %s", each->path,
                            reason[0] != '\0' ? reason : _(status_text(st)));
        }
        free(*file);
        *file = signed_file;
    }
    return true;
}

void
signers_wipe(struct signers *all)
{
    for (size_t i = 0; i < all->count; i++) {
        passphrase_free(all->at[i].passphrase);
    }
    sodium_memzero(all->at, sizeof all->at);
    all->count = 0;
}
