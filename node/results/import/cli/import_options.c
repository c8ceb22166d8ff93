/* import/cli/import_options.c: reads the command line of huren import, and loads the tables
 * that the import needs. */
#include "node/results/import/cli/import_state.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/commands/own_members.h"
#include "node/core/home/file_io.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/folder.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/short_import.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/import.h"
#include "node/results/source/profiles_io.h"
#include "proto/civil.h"
#include "proto/day.h"
#include "proto/text.h"
#include "proto/words.h"

enum { MAPS_MAX = 16 };

/* Load what the hospital declares about its imaging.  A home is not required: a dry run
 * works without one. */
static bool
load_declaration(struct cli *cli, struct config **config, struct import_options *options)
{
    char error[CONFIG_ERROR_CHARS] = "";
    enum status st = config_read(cli->home, config, error, sizeof error);
    if (st == STATUS_OK) {
        options->hospital = (*config)->name;
        options->imaging = (*config)->imaging;
        options->imaging_count = (*config)->imaging_count;
    }

    return st == STATUS_OK || st == STATUS_NOT_FOUND || cli_fail(cli, "%s", error);
}

/* Do these options make sense beside each other?  If not, the error is written. */
static bool
fit_together(struct cli *cli, bool retry, bool dry, bool unmapped, const char *xlsx,
             const char *done)
{
    if (unmapped && (retry || dry)) {
        return cli_fail(cli, "--unmapped cannot be used with --retry or --dry-run");
    }
    if (xlsx != NULL && (!unmapped || cli->json)) {
        return cli_fail(cli, "--xlsx requires --unmapped, and cannot be used with --json");
    }
    if (done != NULL && (dry || unmapped || !folder_is_one(done))) {
        return cli_fail(
            cli,
            "--done needs an existing folder, and cannot be used with --dry-run or --unmapped");
    }
    return true;
}

/* Keep the operands that can be read twice.  Returns the new argc. */
static int
keep_rereadable(int argc, char **argv)
{
    int kept = 1;
    for (int i = 1; i < argc; i++) {
        if (import_can_reread(argv[i])) {
            argv[kept++] = argv[i];
        }
    }
    return kept;
}

/* The command-line options that have no field in struct import. */
struct choices {
    const char *zone, *network;
    bool dry, retry, unmapped, is_short;
    struct cli_values maps;
};

static bool
load_profiles(struct cli *cli, struct profiles *all)
{
    char error[FILE_ERROR_CHARS];
    return profiles_read(cli->home, all, error) == STATUS_OK || cli_fail(cli, "%s", error);
}

/* The node would refuse another network only after the questions, and not at all for a record
 * that waits. */
static bool
is_own_network(struct cli *cli, const struct config *config, const struct choices *choices)
{
    if (choices->dry || choices->network == NULL || choices->network[0] == '\0' ||
        config == NULL || config_network(config, choices->network) != NULL) {
        return true;
    }
    return cli_fail(cli, "%s is no network of this data directory; huren status lists them",
                    choices->network);
}

/* Load the code map and config.yaml, and import. */
static int
load_and_run(struct import *im, struct import_options *options, const struct choices *choices,
             int argc, char **argv)
{
    struct cli *cli = im->cli;
    options->now_s = (int64_t)time(NULL);

    /* Tomorrow is allowed: the date may already have changed in another time zone. */
    options->today = (int32_t)(options->now_s / DAY_S) + 1;
    struct codemap *codemap = codemap_load(cli, choices->maps.at, choices->maps.count);
    if (codemap == NULL) {
        return CLI_TROUBLE;
    }

    options->map = codemap;
    struct config *config = NULL;
    json_auto_t *sensitive = NULL;
    int exit_code = CLI_TROUBLE;
    if (!load_declaration(cli, &config, options) || !is_own_network(cli, config, choices)) {
        goto cleanup;
    }

    options->match_names =
        config != NULL && config->map_exact && !choices->unmapped && choices->maps.count == 0;
    if (!choices->dry && !import_backlog_is_accepted(im, options, argc, argv)) {
        exit_code = CLI_NO;
        goto cleanup;
    }

    if (!choices->dry) {
        im->importer = importer_open(cli, choices->network);
        im->importer->hold = im->hold;
        im->importer->zone = choices->zone;
    }

    /* A dry run without config.yaml does not open the store to ask for the members. */
    if (choices->dry && config != NULL) {
        codemap_set_members(codemap, own_members_ask(cli));
    }

    im->collects = choices->unmapped ? unmapped_new() : NULL;
    const bool is_ready =
        im->importer == NULL || importer_update_sensitive(im->importer, codemap, &sensitive);
    if (is_ready) {
        exit_code = (choices->is_short ? short_import_execute : import_execute)(
            im, options, choices->retry, argc, argv);
    }

    unmapped_free(im->collects);
    importer_close(im->importer);
cleanup:
    config_free(config);
    codemap_free(codemap);
    return exit_code;
}

/* Import patient tables, and publish the reports that have waited for them.  The lock keeps the
 * daemon's worker from taking some of those, which the count would then miss. */
static int
run_tables(struct import *im, struct import_options *options, const struct choices *choices,
           int argc, char **argv)
{
    struct cli *cli = im->cli;
    const int lock = lock_or_say(cli, QUARANTINE_LOCK);
    if (lock < 0) {
        return CLI_TROUBLE;
    }

    const int code = load_and_run(im, options, choices, argc, argv);
    const char *source = import_profile_of(options) != NULL ? options->sender : NULL;
    struct importer_counts counts = {0};
    const bool has_read = im->reports + im->ignored > 0 || code != CLI_TROUBLE;
    const bool ok = !has_read || import_release_identified(im, source, &counts);
    (void)close(lock);

    if (has_read && ok && !cli->json) {
        cli_print(cli, "%u waiting reports released, %u records still in quarantine\n",
                  (unsigned)(counts.published + counts.corrected + counts.withdrawn),
                  (unsigned)counts.quarantined);
    }
    return ok ? code : CLI_TROUBLE;
}

/* Load the profiles and the home's own code map, and import. */
static int
run_with_profiles(struct import *im, struct import_options options,
                  const struct choices *choices, int argc, char **argv)
{
    struct cli *cli = im->cli;
    struct profiles profiles = {0};
    options.profiles = &profiles;
    const bool gets_patients = im->patients && !choices->dry && !choices->retry;
    int code = CLI_TROUBLE;
    struct codemap *home_map = choices->maps.count > 0 ? codemap_load(cli, NULL, 0) : NULL;
    options.home_map = home_map;
    if ((choices->maps.count == 0 || home_map != NULL) && load_profiles(cli, &profiles)) {
        code = (gets_patients ? run_tables : load_and_run)(im, &options, choices, argc, argv);
    }

    codemap_free(home_map);
    profiles_free(&profiles);
    return code;
}

int
import_command(struct cli *cli, int argc, char **argv, bool surveys, struct folder_watch *watch,
               const char **preface)
{
    struct short_options form;
    struct choices choices;
    struct import_options import_options = {.institution = cli->member,
                                            .offset_min = importer_zone(cli->home)};
    struct import im = {.cli = cli, .watch = watch};
    const struct cli_option options[] = {{"--dry-run", .flag = &choices.dry},
                                         {"--map", .values = &choices.maps, .most = MAPS_MAX},
                                         {"--sender", .value = &import_options.sender},
                                         {"--zone", .value = &choices.zone},
                                         {"--due", .flag = &im.due},
                                         {"--patients", .flag = &im.patients},
                                         {"--retry", .flag = &choices.retry},
                                         {"--network", .value = &choices.network},
                                         {"--hold", .flag = &im.hold},
                                         {"--atomic", .flag = &im.atomic},
                                         {"--unmapped", .flag = &choices.unmapped},
                                         {"--xlsx", .value = &im.xlsx},
                                         {"--done", .value = &im.done},
                                         {"--withdraw", .flag = &im.withdraws},
                                         SHORT_OPTIONS(form),
                                         {0}};
    if (!cli_options(cli, options, &argc, argv) ||
        !fit_together(cli, choices.retry, choices.dry, choices.unmapped, im.xlsx, im.done) ||
        !own_members_check(cli)) {
        return CLI_TROUBLE;
    }
    if (im.withdraws && !choices.retry) {
        return cli_error(cli, CLI_TROUBLE, "--withdraw requires --retry");
    }

    choices.retry = choices.retry || im.due;
    if (surveys) {
        argc = keep_rereadable(argc, argv);
        if (choices.retry || choices.dry || choices.unmapped || im.patients ||
            choices.maps.count > 0 || argc < 2) {
            return CLI_YES;
        }
        im = (struct import){.cli = cli, .watch = watch};
        choices.unmapped = true;
    }
    if (choices.unmapped) { /* Without file arguments, list the codes of the quarantined
                               records. */
        choices.retry = argc < 2;
        choices.dry = !choices.retry;
    }
    if (choices.retry ? argc > 1 || choices.dry : argc < 2) {
        return cli_error(cli, CLI_TROUBLE,
                         choices.retry ? N_("--retry takes neither files nor --dry-run")
                                       : N_("name at least one file, or - for standard input"));
    }
    if (im.atomic && (choices.dry || argc != 2 || folder_is_one(argv[1]))) {
        return cli_error(cli, CLI_TROUBLE, "--atomic needs exactly one file to store");
    }
    if (choices.zone != NULL &&
        !civil_parse_offset(text_view(choices.zone), &import_options.offset_min)) {
        return cli_error(cli, CLI_TROUBLE, "--zone %s is not a UTC offset; write it as +08:00",
                         choices.zone);
    }

    choices.is_short =
        watch == NULL && !choices.dry && !choices.unmapped && short_form_is_wanted(cli, form);
    if (!choices.is_short) {
        fputs(*preface, cli->out);
        *preface = "";
    }
    return run_with_profiles(&im, import_options, &choices, argc, argv);
}
