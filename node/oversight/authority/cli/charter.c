/* authority/cli/charter.c: huren charter new, keygen, build, sign, adopt, show. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "crypto/base64.h"
#include "crypto/keys.h"
#include "node/core/charter/key.h"
#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/keyfile_io.h"
#include "node/oversight/authority/cli/charter.h"
#include "node/oversight/authority/cli/signers.h"
#include "node/oversight/authority/examples.h"
#include "node/oversight/authority/source_io.h"
#include "node/results/rules/cli/packs.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_charter;

/* ---- new ------------------------------------------------------------------ */

static int
charter_new(struct cli *cli, int argc, char **argv)
{
    static const char *const examples[CHARTER_KIND_COUNT] = {
        CHARTER_EXAMPLE_ROOT, CHARTER_EXAMPLE_MEMBERS, CHARTER_EXAMPLE_QUALITY,
        CHARTER_EXAMPLE_POLICY};
    const char *out;
    const struct cli_option options[] = {{"-o", .value = &out}, {0}};
    enum charter_kind kind;
    if (!cli_operands(cli, options, &argc, argv, 1, 1,
                      "say which: root, members, quality or policy")) {
        return CLI_TROUBLE;
    }
    if (!charter_read_kind(cli, argv[1], &kind)) {
        return CLI_TROUBLE;
    }
    if (out == NULL) {
        fputs(_(examples[kind]), cli->out);
        return CLI_YES;
    }
    return write_or_say(cli, out, text_view(_(examples[kind])), 0644, false);
}

/* ---- keygen --------------------------------------------------------------- */

static int
write_public(struct cli *cli, const char *secret_path, const struct charter_public_key *key)
{
    const char *name = key->name;
    char path[FILE_PATH_CHARS_MAX], text[CHARTER_PUBLIC_KEY_BYTES_MAX];
    uint8_t b64[BASE64_CHARS(KEY_BYTES) + 1] = "";
    base64_encode((struct view){key->public_key, KEY_BYTES}, b64);
    size_t count = charter_public_key_encode(key, text);
    if (snprintf(path, sizeof path, "%s.pub", secret_path) >= (int)sizeof path) {
        return cli_error(cli, CLI_TROUBLE, "the name of the file is too long");
    }
    if (write_or_say(cli, path, (struct view){(const uint8_t *)text, count}, 0644, false) !=
        CLI_YES) {
        return CLI_TROUBLE;
    }
    if (cli->json) {
        fprintf(cli->out, "{\"name\":\"%s\",\"public_key\":\"%s\"}\n", name, (const char *)b64);
    } else {
        fprintf(cli->out,
                _("secret key  %s (keep it off line)\n"
                  "public key  %s; for root.yaml:\n"
                  "  - name: %s\n"
                  "    public_key: %s\n"
                  "    roles: [root, members, quality, policy]\n"),
                secret_path, path, name, (const char *)b64);
    }
    return CLI_YES;
}

static int
charter_keygen(struct cli *cli, int argc, char **argv)
{
    const char *out, *passphrase_file;
    const struct cli_option options[] = {
        {"-o", .value = &out}, {"--passphrase-file", .value = &passphrase_file}, {0}};
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    struct view passphrase;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 2 || keys_vet_name(argv[1], INSTITUTION_CHARS_MAX) != STATUS_OK ||
        strcmp(argv[1], "previous") == 0) {
        return cli_error(cli, CLI_TROUBLE, "give the key one name of a-z 0-9 . _ -, as li");
    }
    if (snprintf(path, sizeof path, "%s%s", out != NULL ? out : argv[1],
                 out != NULL ? "" : ".key") >= (int)sizeof path) {
        return cli_error(cli, CLI_TROUBLE, "the name of the file is too long");
    }
    if (!passphrase_read(cli, passphrase_file, &passphrase)) {
        return CLI_TROUBLE;
    }
    struct signer s = {.is_new = true};
    const struct keyfile_lock lock = signer_lock(passphrase);
    strcpy(s.public.name, argv[1]);
    signer_draw(&s);
    enum status st =
        keyfile_io_write(path, &s.key, passphrase_file != NULL ? &lock : NULL, error);
    int code = st != STATUS_OK ? cli_error(cli, CLI_TROUBLE, "%s", error)
                               : write_public(cli, path, &s.public);
    keyfile_wipe(&s.key);
    passphrase_free(passphrase);
    return code;
}

/* ---- build ---------------------------------------------------------------- */

struct here {
    struct cli *cli;
    struct charter_judge judge;
};

/* The document in force in the home, for charter_source_build. */
static const struct charter_document *
in_force(void *user, const char *network, enum charter_kind kind)
{
    struct here *here = user;
    if (here->judge.home == NULL &&
        !charter_judge_open(here->cli, NULL, network, &here->judge)) {
        return NULL;
    }
    return here->judge.home != NULL ? charter_document(here->judge.home, kind) : NULL;
}

static uint32_t
look_back_days(void *user, const char *network)
{
    struct here *here = user;
    struct charter_settings settings = {.look_back_days = 365};
    if (in_force(here, network, CHARTER_POLICY) != NULL) {
        charter_settings(here->judge.home, &settings);
    }
    return settings.look_back_days;
}

static struct charter_source_options
default_options(struct here *here)
{
    (void)packs_tables(here->cli);
    return (struct charter_source_options){.home = here->cli->home,
                                           .policy = packs_kept(),
                                           .now_s = time(NULL),
                                           .look_back_epochs = 1,
                                           .in_force = in_force,
                                           .user = here};
}

static int
charter_build_command(struct cli *cli, int argc, char **argv)
{
    const char *out, *epochs, *removes, *undoes;
    struct signing_options signing;
    struct signing_keys keys = {0};
    struct here here = {.cli = cli};
    struct charter_source_options o = default_options(&here);
    const struct cli_option options[] = {{"-o", .value = &out},
                                         {"--previous", .value = &o.previous},
                                         {"--network", .value = &o.network},
                                         {"--version", .value = &o.version},
                                         {"--valid-days", .value = &o.valid_days},
                                         {"--network-keys", .value = &o.network_keys},
                                         {"--look-back-epochs", .value = &epochs},
                                         {"--new-epoch", .flag = &o.new_epoch},
                                         {"--removes", .value = &removes},
                                         {"--undoes", .value = &undoes},
                                         SIGNING_OPTIONS(signing),
                                         {0}};
    char error[CHARTER_SOURCE_ERROR_CHARS];
    uint8_t *file;
    size_t count;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 3 || out == NULL) {
        return cli_error(cli, CLI_TROUBLE, "usage: huren charter build KIND SOURCE -o FILE");
    }
    o.path = argv[2];
    if (!charter_read_kind(cli, argv[1], &o.kind)) {
        return CLI_TROUBLE;
    }
    if (epochs != NULL && !text_to_u32(text_view(epochs), &o.look_back_epochs)) {
        return cli_error(cli, CLI_TROUBLE, "--look-back-epochs is a number");
    }
    o.look_back_days = epochs == NULL ? look_back_days : NULL;
    if (o.kind == CHARTER_MEMBERS && o.network_keys == NULL && !home_io_is_home(cli->home)) {
        return cli_error(
            cli, CLI_TROUBLE,
            "this makes the keys of the network, which stay in the data directory of the "
            "authority: name it with --home (%s is none), or a file with "
            "--network-keys",
            cli->home);
    }
    if (signing_keys_read(cli, &signing, &keys) != CLI_YES) {
        sodium_memzero(&keys, sizeof keys);
        return CLI_TROUBLE;
    }
    o.officials = keys.at;
    o.official_count = keys.count;
    enum status st = charter_source_build(&o, &file, &count, error);
    sodium_memzero(&keys, sizeof keys);
    charter_judge_close(&here.judge);
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (error[0] != '\0') {
        cli_error(cli, CLI_YES, "%s", error);
    }
    int code = charter_check_removed(cli, (struct view){file, count}, removes);
    if (code == CLI_YES) {
        code = charter_check_undone(cli, (struct view){file, count}, undoes);
    }
    if (code == CLI_YES) {
        code = write_or_say(cli, out, (struct view){file, count}, 0644, true);
    }
    free(file);
    return code == CLI_YES ? charter_tell_built(cli, out) : code;
}

/* ---- sign ----------------------------------------------------------------- */

static int
charter_sign_command(struct cli *cli, int argc, char **argv)
{
    const char *out, *root;
    struct signing_options signing;
    struct signing_keys keys = {0};
    const struct cli_option options[] = {SIGNING_OPTIONS(signing),
                                         {"-o", .value = &out},
                                         {"--root", .value = &root},
                                         {"--again", .flag = &keys.again},
                                         {0}};
    struct charter_opened doc;
    int code = CLI_YES;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 2 || signing.files.count == 0) {
        return cli_error(cli, CLI_TROUBLE, "usage: huren charter sign FILE --key KEYFILE...");
    }
    if (!charter_open(cli, argv[1], &doc, &code)) {
        return code;
    }
    charter_tell_effects(cli, &doc.doc);
    code = signing_gate(cli, doc.doc.header.network);
    code = code == CLI_YES ? signing_keys_read(cli, &signing, &keys) : code;
    for (size_t i = 0; code == CLI_YES && i < keys.count; i++) {
        code = charter_sign_opened(cli, &doc, argv[1], &keys, i, keys.at[i].name);
    }
    sodium_memzero(&keys, sizeof keys);
    if (code == CLI_YES) {
        code = write_or_say(cli, out != NULL ? out : argv[1],
                            (struct view){doc.bytes, doc.count}, 0644, true);
    }
    if (code == CLI_YES) {
        struct charter_judge judge;
        bool judged = charter_judge_open(cli, root, doc.doc.header.network, &judge);
        code = !judged ? CLI_TROUBLE : charter_show_one(cli, &doc.doc, &judge);
        charter_judge_close(&judge);
    }
    charter_opened_free(&doc);
    return code;
}

/* --------------------------------------------------------------------------- */

int
cmd_charter(struct cli *cli, int argc, char **argv)
{
    static const struct cli_command commands[] = {{"new", charter_new},
                                                  {"keygen", charter_keygen},
                                                  {"build", charter_build_command},
                                                  {"quality", cmd_charter_quality},
                                                  {"renew", cmd_charter_renew},
                                                  {"sign", charter_sign_command},
                                                  {"members", cmd_charter_members},
                                                  {"merge", cmd_charter_merge},
                                                  {"adopt", cmd_charter_adopt},
                                                  {"show", cmd_charter_show},
                                                  {"calendar", cmd_charter_calendar},
                                                  {"diff", cmd_charter_diff},
                                                  {"export", cmd_charter_export},
                                                  {"notice", cmd_charter_notice},
                                                  {"policy-file", cmd_charter_policy_file},
                                                  {"refused", cmd_charter_refused},
                                                  {"impact", cmd_charter_impact},
                                                  {NULL, NULL}};
    return cli_subcommand(cli, commands, argc, argv);
}
