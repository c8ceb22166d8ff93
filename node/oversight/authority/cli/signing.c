/* authority/cli/signing.c: see authority/cli/signing.h. */
#include "node/oversight/authority/cli/signing.h"

#include "proto/base.h"
#include <dirent.h>
#include <sodium.h>
#include <unistd.h>

#include "node/core/charter/key.h"
#include "node/core/commands/files.h"
#include "node/core/home/backup_history_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/keyfile_io.h"
#include "node/core/net/call.h"
#include "node/core/net/control.h"
#include "node/oversight/authority/officials.h"

static bool
is_signing_key(const struct keyfile *key)
{
    return key->kind == KEYFILE_SIGNING &&
           keys_vet_name(key->name, INSTITUTION_CHARS_MAX) == STATUS_OK;
}

static int
read_one(struct cli *cli, const char *path, struct view passphrase, struct keyfile *out)
{
    char error[FILE_ERROR_CHARS];
    enum status st = keyfile_io_read(path, passphrase, out, error);
    if (st == STATUS_BAD_KEY && passphrase.count == 0 && isatty(STDIN_FILENO) == 1) {
        struct view typed;
        snprintf(error, sizeof error, _("Passphrase of %.300s: "), path);
        if (!passphrase_ask(cli, error, &typed)) {
            return CLI_TROUBLE;
        }
        st = keyfile_io_read(path, typed, out, error);
        passphrase_free(typed);
    }
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    return is_signing_key(out)
               ? CLI_YES
               : cli_error(cli, CLI_TROUBLE,
                           "%s is not the key file of an official, such as official.key", path);
}

int
signing_keys_read(struct cli *cli, const struct signing_options *options,
                  struct signing_keys *out)
{
    struct view passphrase;
    if (!passphrase_read(cli, options->passphrase_file, &passphrase)) {
        return CLI_TROUBLE;
    }
    int code = CLI_YES;
    for (out->count = 0; code == CLI_YES && out->count < options->files.count; out->count++) {
        out->paths[out->count] = options->files.at[out->count];
        code = read_one(cli, options->files.at[out->count], passphrase, &out->at[out->count]);
    }
    passphrase_free(passphrase);
    return code;
}

int
signing_keys_add(struct cli *cli, struct view file, struct view passphrase,
                 struct signing_keys *keys)
{
    struct keyfile *key = &keys->at[keys->count];
    enum status st = keyfile_decode(file, passphrase, key);
    if (st == STATUS_BAD_KEY) {
        return cli_error(cli, CLI_NO, "the passphrase does not open this key file");
    }
    if (st == STATUS_NO_MEMORY) {
        return cli_error(cli, CLI_TROUBLE, "out of memory");
    }
    if (st != STATUS_OK || !is_signing_key(key)) {
        keyfile_wipe(key);
        return cli_error(cli, CLI_NO,
                         "this is not an official's key file. Choose the file whose name ends "
                         "in .key");
    }

    keys->paths[keys->count++] = NULL;
    return CLI_YES;
}

static bool
is_listed(const struct officials *all, const char *public_path)
{
    char error[FILE_ERROR_CHARS];
    struct charter_public_key key;
    uint8_t *bytes;
    size_t count;
    bool listed = file_read(public_path, CHARTER_PUBLIC_KEY_BYTES_MAX, &bytes, &count, error) ==
                      STATUS_OK &&
                  charter_public_key_decode((struct view){bytes, count}, &key) == STATUS_OK &&
                  officials_find(all, key.public_key) != NULL;
    free(bytes);
    return listed;
}

bool
signing_key_here(const struct charter_document *root, char *path, size_t path_bytes)
{
    struct officials all;
    size_t found = 0;
    DIR *here = officials_read(root, &all) == STATUS_OK ? opendir(".") : NULL;
    for (const struct dirent *entry; here != NULL && (entry = readdir(here)) != NULL;) {
        char public_path[FILE_PATH_CHARS_MAX];
        snprintf(public_path, sizeof public_path, "%s.pub", entry->d_name);
        if (text_ends_any(text_view(entry->d_name), ".key") > 0 &&
            is_listed(&all, public_path) && found++ == 0) {
            snprintf(path, path_bytes, "%s", entry->d_name);
        }
    }

    if (here != NULL) {
        closedir(here);
    }
    return found == 1;
}

int
signing_gate(struct cli *cli, const char *network)
{
    char control[HOME_IO_PATH_CHARS];
    struct backup_history history;
    backup_history_read(cli->home, &history);
    const bool running =
        home_io_path(cli->home, "control", control) == STATUS_OK && control_answers(control);
    if (!running && history.restored_s == 0) {
        return CLI_YES;
    }
    json_auto_t *answer = NULL;
    const int code =
        call_run_read(cli, "charter-gate", json_pack("{s:s}", "network", network), &answer);
    const char *obstacle = json_text(answer, "obstacle");
    return obstacle[0] == '\0' ? code : cli_error(cli, CLI_NO, "%s", obstacle);
}
