/* commands/keys.c: huren keys: show the keys of this home, or make new ones. */
#include <string.h>
#include <time.h>

#include "crypto/base64.h"
#include "node/core/charter/keychoice.h"
#include "node/core/commands/cli.h"
#include "node/core/commands/join.h"
#include "node/core/commands/store_reader.h"
#include "node/core/home/config.h"
#include "node/core/home/seeds_io.h"
#include "proto/words.h"

cli_run cmd_keys;

static const char *
state_text(const struct keychoice *choice, const Hr__MemberRow *row,
           const struct network_public *p, size_t i, int64_t now_s, char since[64])
{
    const Hr__PublicKeys *k = row == NULL ? NULL : charter_log_key_set(row, p->log);
    char at[CHARTER_TIME_CHARS];
    since[0] = '\0';
    if (k == NULL) {
        return i > choice->use || row == NULL ? _("not listed yet") : _("not listed");
    }
    if (choice->listed && choice->use == i) {
        return _("in force");
    }
    if ((int64_t)k->from > now_s) {
        return _("listed, not yet in force");
    }
    charter_time_text((int64_t)k->to, at);
    snprintf(since, 64, " %s", at);
    return k->revoked ? _("revoked since") : "ended";
}

static int
show_network(struct cli *cli, const struct config *c, const char *network,
             const struct seeds *seeds)
{
    struct network_public all[SEEDS_MAX];
    struct charter *charter;
    struct keychoice choice;
    int64_t now_s = (int64_t)time(NULL);
    for (size_t i = 0; i < seeds->count; i++) {
        struct network_keys keys;
        keys_derive(seeds->at[i], network, &keys);
        keys_public(&keys, &all[i]);
        keys_wipe(&keys);
    }
    struct beside b;
    const enum status st = beside_open(cli, &b);
    beside_close(&b);
    if (store_is_lost(st)) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", cli->home, status_text(STATUS_LOST));
    }
    (void)!beside_charter(cli, network, &charter);
    const Hr__MemberRow *row = charter_member(charter, c->institution);
    keychoice_make(row, all, seeds->count, now_s, &choice);
    for (size_t i = 0; i < seeds->count; i++) {
        char b64[BASE64_CHARS(KEY_BYTES) + 1] = "", since[64], file[16];
        const char *state = state_text(&choice, row, &all[i], i, now_s, since);
        base64_encode((struct view){all[i].log, KEY_BYTES}, (uint8_t *)b64);
        snprintf(file, sizeof file, i == 0 ? "seed" : "seed-%zu", i + 1);
        if (cli->json) {
            fprintf(cli->out,
                    "{\"network\":\"%s\",\"seed\":\"%s\",\"log_key\":\"%s\",\"state\":\"%s%s\","
                    "\"in_force\":%s}\n",
                    network, file, b64, state, since,
                    choice.listed && choice.use == i ? "true" : "false");
        } else {
            fprintf(cli->out, _("%s  HOME/%-8s log key %s  %s%s\n"), network, file, b64, state,
                    since);
        }
    }
    charter_free(charter);
    return CLI_YES;
}

static int
rotate(struct cli *cli, const struct config *c, struct seeds *seeds)
{
    char error[FILE_ERROR_CHARS];
    if (c->network_count == 0) {
        return cli_error(cli, CLI_TROUBLE,
                         "this data directory is in no network: it has no keys to "
                         "exchange");
    }
    if (seeds_io_add(cli->home, c->institution, config_passphrase(c), seeds, error) !=
        STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (!cli->json) {
        fprintf(cli->out,
                _("%s/seed-%zu: the new secret of this data directory; keep a copy off line, "
                  "beside the old "
                  "ones\n"),
                cli->home, seeds->count);
    }
    int code = CLI_YES;
    for (size_t i = 0; code == CLI_YES && i < c->network_count; i++) {
        code = join_write(cli, c, &c->networks[i], seeds);
    }
    if (code == CLI_YES && !cli->json) {
        fprintf(cli->out, _("next: when the authority has listed the new keys, they are used "
                            "by themselves\n"));
    }
    return code;
}

int
cmd_keys(struct cli *cli, int argc, char **argv)
{
    const char *network;
    const struct cli_option options[] = {{"--network", .value = &network}, {0}};
    struct config *c = NULL;
    struct seeds seeds;
    char error[CONFIG_ERROR_CHARS], key_error[FILE_ERROR_CHARS];
    int code = CLI_YES;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    bool rotates = argc == 2 && strcmp(argv[1], "rotate") == 0;
    if (argc > 2 || (argc == 2 && !rotates)) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected no argument, or rotate; huren keys --help");
    }
    if (rotates && network != NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "rotate makes new keys for all networks of this data directory");
    }
    if (config_load(cli->home, &c, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (network != NULL && config_network(c, network) == NULL) {
        config_free(c);
        return cli_error(cli, CLI_TROUBLE, "this data directory is not in the network %s",
                         network);
    }
    if (seeds_io_read(cli->home, config_passphrase(c), &seeds, key_error) != STATUS_OK) {
        config_free(c);
        return cli_error(cli, CLI_TROUBLE, "%s", key_error);
    }
    if (rotates) {
        code = rotate(cli, c, &seeds);
    }
    for (size_t i = 0; !rotates && code == CLI_YES && i < c->network_count; i++) {
        if (network == NULL || strcmp(network, c->networks[i].name) == 0) {
            code = show_network(cli, c, c->networks[i].name, &seeds);
        }
    }
    seeds_io_wipe(&seeds);
    config_free(c);
    return code;
}
