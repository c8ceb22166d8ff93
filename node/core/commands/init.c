/* commands/init.c: huren init: make a home with its seed, store, configuration and join
 * file. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/joinfile.h"
#include "crypto/tlog/origin.h"
#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/commands/init.h"
#include "node/core/commands/join.h"
#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/seeds_io.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/store.h"

enum { CONFIG_TEXT_BYTES = 16 * 1024 };

struct init {
    const char *institution, *name, *listen, *advertise, *http, *passphrase_file;
    struct cli_values networks;
    bool again, map_exact;
    struct view passphrase;
    char passphrase_path[FILE_PATH_CHARS_MAX]; /* absolute */
};

static bool
home_path(struct cli *cli, const char *name, char out[HOME_IO_PATH_CHARS])
{
    if (home_io_path(cli->home, name, out) != STATUS_OK) {
        return cli_fail(cli, "the name of the data directory is too long");
    }
    return true;
}

/* ---- a new home ----------------------------------------------------------- */

static int
write_config(struct cli *cli, const struct config *c)
{
    char *text = xmalloc(CONFIG_TEXT_BYTES), path[HOME_IO_PATH_CHARS], why[CONFIG_ERROR_CHARS];
    char draft[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    struct config *again = NULL;
    size_t count;
    int code = CLI_YES;
    enum status st = config_write(c, text, CONFIG_TEXT_BYTES, &count);
    /* Parse the text again: the user's values must not make it unreadable. */
    if (st == STATUS_OK) {
        st = config_parse((struct view){(const uint8_t *)text, count}, "config.yaml", &again,
                          why, sizeof why);
    } else {
        snprintf(why, sizeof why, "%s", status_text(st));
    }
    if (st != STATUS_OK) {
        code = cli_error(cli, CLI_TROUBLE, "%s", why);
    } else if (!home_path(cli, "config.yaml", path) ||
               !home_path(cli, HOME_IO_FIRST_CONFIG, draft)) {
        code = CLI_TROUBLE;
    } else if (file_write(draft, (struct view){(const uint8_t *)text, count}, 0644, true,
                          error) != STATUS_OK ||
               file_rename(draft, path, error) != STATUS_OK) {
        code = cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    config_free(again);
    free(text);
    return code;
}

/* Make the store's files, so that read-only commands find them. */
static int
make_store(struct cli *cli, bool again)
{
    struct store_options options = {.read_only = false};
    struct store *store;
    char path[HOME_IO_PATH_CHARS];
    if (!home_path(cli, "store", path)) {
        return CLI_TROUBLE;
    }
    enum status st = store_open(path, &options, &store);
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "store %s: %s", path, status_text(st));
    }
    store_close(store);
    if (again) {
        /* --again: this institution signed heads before, so the first start waits for its
         * witnesses. */
        return CLI_YES;
    }
    /* Nothing is signed yet.  Record that for this machine and data file, so that the first
     * start is a clean one (DESIGN 10). */
    char error[HOME_IO_ERROR_CHARS];
    if (home_io_signed(cli->home, NULL, 0, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return CLI_YES;
}

/* Check the values before anything is made. */
static int
check_values(struct cli *cli, const struct init *in,
             char institution[INSTITUTION_CHARS_MAX + 1])
{
    if (in->institution == NULL || in->name == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "a new data directory needs --institution CODE and --name NAME");
    }
    if (origin_fold_institution(in->institution, institution) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE,
                         "institution '%s' is not a code of 1 to %d characters a-z 0-9 . _ -",
                         in->institution, INSTITUTION_CHARS_MAX);
    }
    struct view name = text_view(in->name);
    if (!text_all_printable(name)) {
        return cli_error(cli, CLI_TROUBLE, "the name has a character that cannot be shown");
    }
    return name.count > 0 && name.count <= JOINFILE_NAME_BYTES_MAX
               ? CLI_YES
               : cli_error(cli, CLI_TROUBLE, "the name is empty or over %d bytes",
                           JOINFILE_NAME_BYTES_MAX);
}

static int
make_home(struct cli *cli, const struct init *in)
{
    char institution[INSTITUTION_CHARS_MAX + 1], error[HOME_IO_ERROR_CHARS],
        key_error[FILE_ERROR_CHARS];
    struct config_network networks[CONFIG_NETWORKS_MAX];
    struct seeds seeds = {0};
    int code = check_values(cli, in, institution);
    if (code != CLI_YES) {
        return code;
    }
    for (size_t i = 0; i < in->networks.count; i++) {
        networks[i] =
            (struct config_network){.name = in->networks.at[i],
                                    .listen = in->listen != NULL ? in->listen : "",
                                    .advertise = in->advertise != NULL ? in->advertise : ""};
    }
    struct config c = {.institution = institution,
                       .name = in->name,
                       .zone_min = 480,
                       .http = in->http,
                       .map_exact = in->map_exact,
                       .passphrase_file = in->passphrase_path,
                       .network_count = in->networks.count,
                       .networks = networks};
    if (home_io_begin(cli->home, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (seeds_io_add(cli->home, institution, in->passphrase, &seeds, key_error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", key_error);
    }
    if ((code = make_store(cli, in->again)) != CLI_YES ||
        (code = write_config(cli, &c)) != CLI_YES) {
        return code;
    }
    if (!cli->json) {
        fprintf(cli->out, _("data directory of %s (%s) made in %s\n"), in->name, institution,
                cli->home);
        fprintf(cli->out,
                _("  %s/seed: the secret of this data directory; keep a copy off line\n"),
                cli->home);
        fprintf(cli->out, _("  %s/config.yaml: its configuration\n"), cli->home);
    }
    for (size_t i = 0; code == CLI_YES && i < c.network_count; i++) {
        code = join_write(cli, &c, &networks[i], &seeds);
    }
    seeds_io_wipe(&seeds);
    if (code == CLI_YES && !cli->json) {
        fprintf(cli->out, _("next: %s\n"),
                c.network_count == 0
                    ? _("huren init --network NET, once it is clear which network this is for")
                    : _("when the authority has listed this data directory: huren charter "
                        "adopt FILE..., "
                        "then huren serve"));
    }
    return code;
}

/* ---- adding a network to a home ------------------------------------------- */

/* The offset of the first setting after the list `networks`, or of the end. */
static size_t
end_of_networks(const char *text)
{
    const char *at = strstr(text, "\nnetworks:");
    while (at != NULL && (at = strchr(at + 1, '\n')) != NULL) {
        if (at[1] >= 'a' && at[1] <= 'z') {
            return (size_t)(at + 1 - text);
        }
    }
    return strlen(text);
}

/* Append a network to config.yaml.  The new text is parsed to check that it adds this
 * network and changes nothing else. */
static int
add_network(struct cli *cli, const struct init *in, const struct config *c, const char *network)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS], why[CONFIG_ERROR_CHARS];
    uint8_t *text = NULL;
    char *more = NULL;
    struct config *after = NULL;
    size_t count, cut, room;
    int code = CLI_TROUBLE;
    if (!home_path(cli, "config.yaml", path)) {
        return CLI_TROUBLE;
    }
    if (file_read(path, CONFIG_BYTES_MAX, &text, &count, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    const char *none = strstr((const char *)text, "networks: []\n");
    cut = none != NULL ? (size_t)(none - (const char *)text)
                       : end_of_networks((const char *)text);
    room = count + CONFIG_TEXT_BYTES;
    more = xmalloc(room);
    int n = snprintf(
        more, room, _("%.*s%s%s  - name: %s\n    %slisten: %s\n    %sadvertise: %s\n"),
        (int)cut, (const char *)text, cut > 0 && text[cut - 1] != '\n' ? "\n" : "",
        c->network_count == 0 ? "networks:\n" : "", network, in->listen == NULL ? "# " : "",
        in->listen == NULL ? "tcp://0.0.0.0:7411" : in->listen,
        in->advertise == NULL ? "# " : "",
        in->advertise == NULL ? "tcp://huren.hospital.example:7411" : in->advertise);
    if (none == NULL && n > 0 && (size_t)n < room) {
        n += snprintf(more + n, room - (size_t)n, "%s", (const char *)text + cut);
    }
    bool good = n > 0 && (size_t)n < room &&
                (none == NULL || cut + strlen("networks: []\n") == count) &&
                config_parse((struct view){(const uint8_t *)more, (size_t)n}, path, &after, why,
                             sizeof why) == STATUS_OK &&
                after->network_count == c->network_count + 1 &&
                strcmp(after->networks[c->network_count].name, network) == 0;
    if (!good) {
        cli_error(
            cli, CLI_TROUBLE,
            "cannot add %s to %s, which was edited: add it there under networks, then run "
            "this again for the join file",
            network, path);
    } else {
        code = write_or_say(cli, path, (struct view){(const uint8_t *)more, (size_t)n}, 0644,
                            true);
    }
    config_free(after);
    free(more);
    free(text);
    return code;
}

static int
extend_home(struct cli *cli, const struct init *in)
{
    struct config *c = NULL;
    struct seeds seeds;
    char error[CONFIG_ERROR_CHARS], key_error[FILE_ERROR_CHARS],
        institution[INSTITUTION_CHARS_MAX + 1];
    int code = CLI_YES;
    if (in->networks.count == 0) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s is a data directory already; --network NET adds a network to it",
                         cli->home);
    }
    if (config_load(cli->home, &c, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (in->institution != NULL &&
        (origin_fold_institution(in->institution, institution) != STATUS_OK ||
         strcmp(institution, c->institution) != 0)) {
        code = cli_error(cli, CLI_TROUBLE, "%s is the data directory of %s, not of %s",
                         cli->home, c->institution, in->institution);
    }
    for (size_t i = 0; code == CLI_YES && i < in->networks.count; i++) {
        const struct config_network *known = config_network(c, in->networks.at[i]);
        if (known == NULL) {
            code = add_network(cli, in, c, in->networks.at[i]);
            config_free(c);
            c = NULL;
            if (code == CLI_YES &&
                config_load(cli->home, &c, error, sizeof error) != STATUS_OK) {
                code = cli_error(cli, CLI_TROUBLE, "%s", error);
            }
        } else if ((in->listen != NULL && strcmp(in->listen, known->listen) != 0) ||
                   (in->advertise != NULL && strcmp(in->advertise, known->advertise) != 0)) {
            cli_error(cli, CLI_YES,
                      "the new address is ignored, because %s is configured already; change it "
                      "in config.yaml and run this command again",
                      known->name);
        }
    }
    if (code == CLI_YES) {
        if (seeds_io_read(cli->home, config_passphrase(c), &seeds, key_error) != STATUS_OK) {
            code = cli_error(cli, CLI_TROUBLE, "%s", key_error);
        } else {
            for (size_t i = 0; code == CLI_YES && i < in->networks.count; i++) {
                code = join_write(cli, c, config_network(c, in->networks.at[i]), &seeds);
            }
            seeds_io_wipe(&seeds);
        }
    }
    config_free(c);
    return code;
}

/* ---- the command ---------------------------------------------------------- */

/* Read the passphrase, and make the name of its file absolute for config.yaml. */
static bool
take_passphrase(struct cli *cli, struct init *in)
{
    char here[FILE_PATH_CHARS_MAX] = "";
    bool absolute = in->passphrase_file[0] == '/';
    bool good = absolute || getcwd(here, sizeof here) != NULL;
    int n = snprintf(in->passphrase_path, sizeof in->passphrase_path, "%s%s%s", here,
                     absolute ? "" : "/", in->passphrase_file);
    good = good && n > 0 && (size_t)n < sizeof in->passphrase_path;
    if (!good) {
        return cli_fail(cli, "cannot read the passphrase file %s", in->passphrase_file);
    }
    return passphrase_read(cli, in->passphrase_path, &in->passphrase);
}

int
cmd_init(struct cli *cli, int argc, char **argv)
{
    struct init in = {0};
    const struct cli_option options[] = {
        {"--institution", .value = &in.institution},
        {"--name", .value = &in.name},
        {"--network", .values = &in.networks, .most = CONFIG_NETWORKS_MAX},
        {"--listen", .value = &in.listen},
        {"--advertise", .value = &in.advertise},
        {"--http", .value = &in.http},
        {"--map-exact", .flag = &in.map_exact},
        {"--passphrase-file", .value = &in.passphrase_file},
        {"--again", .flag = &in.again},
        {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 1) {
        return cli_error(cli, CLI_TROUBLE, "'%s' is no option; see huren init --help", argv[1]);
    }
    for (size_t i = 0; i < in.networks.count; i++) {
        if (origin_vet_network(in.networks.at[i]) != STATUS_OK) {
            return cli_error(
                cli, CLI_TROUBLE,
                "'%s' is not the name of a network: 1 to %d characters a-z 0-9 . - _, "
                "as yx-county.hb.cn",
                in.networks.at[i], NETWORK_CHARS_MAX);
        }
    }
    if (in.passphrase_file != NULL && !take_passphrase(cli, &in)) {
        return CLI_TROUBLE;
    }
    if (in.again && home_io_is_home(cli->home)) {
        passphrase_free(in.passphrase);
        return cli_error(
            cli, CLI_TROUBLE,
            "%s is a data directory already. If its seed is lost, run --again with an empty "
            "directory; otherwise replace the keys with huren keys rotate",
            cli->home);
    }
    int code = home_io_is_home(cli->home) ? extend_home(cli, &in) : make_home(cli, &in);
    passphrase_free(in.passphrase);
    return code;
}
