/* huren network keys: shows who can decrypt the authority's copy of the network keys and, with
 * --encrypt, encrypts that copy for the present officials. */
#include "proto/base.h"

#include "node/oversight/authority/cli/network.h"
#include "node/oversight/authority/cli/propose.h"
#include "node/oversight/authority/network_keys_io.h"

static void
show_epoch(struct cli *cli, const struct network_keys_file *file, size_t index,
           const struct officials *all)
{
    json_t *names = json_array();
    size_t former = 0;
    uint32_t epoch = file->keys.epochs[index].key.epoch;
    for (size_t k = 0; k < file->epochs[index].count; k++) {
        const struct official *official =
            officials_find(all, file->epochs[index].copies[k].official);
        former += official == NULL;
        if (official != NULL) {
            json_array_append_new(names, json_string(official->name));
        }
    }
    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:I,s:b,s:o,s:I}", "epoch", (json_int_t)epoch,
                                      "encrypted", file->encrypted, "officials", names,
                                      "former_officials", (json_int_t)former));
        return;
    }

    cli_print(cli,
              file->encrypted ? N_("epoch %" PRIu32 ": encrypted for")
                              : N_("epoch %" PRIu32 ": NOT ENCRYPTED"),
              epoch);
    JSON_EACH (name, names) {
        fprintf(cli->out, " %s", json_string_value(name));
    }

    if (former > 0) {
        cli_print(cli, " and %zu keys of former officials", former);
    }

    fputc('\n', cli->out);
    json_decref(names);
}

static int
encrypt_for_officials(struct drafts *drafts, struct network_keys_file *file,
                      const struct officials *all)
{
    char error[FILE_ERROR_CHARS];
    bool was_clear = !file->encrypted, proven = false;
    size_t locked = file->encrypted ? file->keys.count : 0;
    for (size_t i = 0; i < drafts->keys.count; i++) {
        proven = proven || official_keeps_keys(officials_find_key(all, &drafts->keys.at[i]));
        locked = network_keys_unlock(file, &drafts->keys.at[i]);
    }

    /* Replace the file only if a given key can decrypt at least one epoch or, for a plaintext
     * file, will be able to decrypt the new one. */
    if (was_clear ? !proven : locked == file->keys.count) {
        return cli_error(drafts->cli, CLI_NO,
                         was_clear
                             ? N_("give the key file of an official who signs members "
                                  "(--key), to prove that the keys can be decrypted again")
                             : N_("give the key file of an official who can decrypt the "
                                  "network keys (--key); huren network keys lists them"));
    }

    file->encrypted = true;
    if (network_keys_write(file, charter_document(drafts->charter, CHARTER_ROOT), error) !=
        STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s", error);
    }

    if (was_clear) {
        cli_error(drafts->cli, CLI_YES,
                  "earlier backups and copies of %s still hold these keys in the clear: "
                  "destroy them",
                  file->path);
    }

    return locked == 0 ? CLI_YES
                       : cli_error(drafts->cli, CLI_NO,
                                   "%zu epochs stay as they were, because this key cannot "
                                   "decrypt them",
                                   locked);
}

static int
run(struct drafts *drafts, struct network_keys_file *file, bool encrypts)
{
    struct officials all;
    char own[INSTITUTION_CHARS_MAX + 1];
    enum status st = officials_read(charter_document(drafts->charter, CHARTER_ROOT), &all);
    if (st != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s", status_text(st));
    }
    if (!file->exists) {
        return cli_error(drafts->cli, CLI_NO,
                         "%s does not exist: this node keeps no network keys", file->path);
    }

    bool was_encrypted = file->encrypted;
    int code = encrypts ? encrypt_for_officials(drafts, file, &all) : CLI_YES;
    file->encrypted = was_encrypted || (encrypts && code == CLI_YES);
    for (size_t i = 0; code != CLI_TROUBLE && i < file->keys.count; i++) {
        show_epoch(drafts->cli, file, i, &all);
    }
    if (own_institution(drafts->cli, own) != CLI_YES) {
        return CLI_TROUBLE;
    }

    const Hr__MemberRow *member = charter_member(drafts->charter, own);
    if (member != NULL && member->n_network_keys > 0) {
        cli_error(drafts->cli, CLI_YES,
                  "this node is also a hospital, so it receives the network keys as a member, "
                  "whether this file is encrypted or not");
    }
    return code;
}

int
cmd_network_keys(struct cli *cli, int argc, char **argv)
{
    const char *network, *path;
    bool encrypts;
    struct signing_options signing;
    const struct cli_option options[] = {{"--network", .value = &network},
                                         {"--network-keys", .value = &path},
                                         {"--encrypt", .flag = &encrypts},
                                         SIGNING_OPTIONS(signing),
                                         {0}};
    struct drafts drafts = {.lock = -1};
    struct network_keys_file *file = NULL;
    char error[FILE_ERROR_CHARS];
    if (!cli_operands(cli, options, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }

    int code = signing_keys_read(cli, &signing, &drafts.keys);
    code = code == CLI_YES ? drafts_open(cli, network, &drafts) : code;
    if (code == CLI_YES) {
        code = network_keys_read(cli->home, path, charter_network(drafts.charter), &file,
                                 error) == STATUS_OK
                   ? run(&drafts, file, encrypts)
                   : cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    network_keys_free(file);
    drafts_close(&drafts);
    return code;
}
