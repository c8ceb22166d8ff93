/* import/cli/map_command.c: huren map: say which item a code of the hospital's systems means.
 */
#include "proto/base.h"

#include "node/results/import/advice.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/orders.h"
#include "node/results/import/cli/remap.h"
#include "node/results/import/cli/review_cache.h"
#include "node/results/import/services.h"

cli_run cmd_map;

/* Find out how the worker will change the published reports.  Errors are ignored: the row is
 * already written, and `huren todo` keeps the task. */
static void
preview_change(const struct cli *cli, struct remap_job *out)
{
    struct cli quiet = *cli;
    struct ingest in;
    quiet.err = fopen("/dev/null", "we");
    if (quiet.err == NULL) {
        return;
    }
    if (ingest_begin(&in, &quiet, INGEST_REQUEST)) {
        (void)!remap_preview(in.importer, &in.options, out);
    }
    ingest_end(&in);
    (void)fclose(quiet.err);
}

static void
print_row(struct cli *cli, const char *const cells[CODEMAP_CELLS], bool is_held)
{
    bool order = strcmp(cells[1], "order") == 0;
    const bool would_open =
        strcmp(cells[1], "sensitive") == 0 && text_is_nocase(text_view(cells[3]), "no");
    const bool applies_to_published = map_reaches_published(cells[1]) && !would_open;
    if (order) {
        cli_print(cli, "%s now orders %s\n", cells[2], cells[3]);
    } else if (strcmp(cells[1], "member") == 0 && strcmp(cells[2], "*") == 0) {
        cli_print(cli,
                  "This sender's reports now belong to the member %s, unless another row "
                  "assigns them. Run huren import --retry to publish those that are waiting.\n",
                  cells[3]);
    } else if (!applies_to_published) {
        cli_print(cli,
                  "%s now means %s for new reports; huren import --retry applies it to those "
                  "that wait\n",
                  shell_word(cells[2]).text, cells[3]);
    } else if (is_held) {
        cli_print(cli, "%s now means %s for new reports\n", cells[2], cells[3]);
    } else {
        cli_print(cli,
                  "%s now means %s; a running node applies it to earlier reports within a "
                  "minute, and huren import --retry at once\n",
                  cells[2], cells[3]);
    }
}

static const char *
or_any(const char *condition)
{
    return condition == NULL ? "" : condition;
}

static int
add_row(struct cli *cli, const char *const cells[CODEMAP_CELLS], bool retry)
{
    const int code = map_add(cli, cells, 1, false, NULL);
    if (code != CLI_YES) {
        return code;
    }
    if (retry) {
        return import_retry(cli, true);
    }

    struct remap_job preview = {0};
    if (map_reaches_published(cells[1])) {
        preview_change(cli, &preview);
    }
    if (!cli->json) {
        print_row(cli, cells, preview.stage == REMAP_UNCONFIRMED);
        remap_print_preview(cli, &preview);
    }
    return CLI_YES;
}

int
cmd_map(struct cli *cli, int argc, char **argv)
{
    const char *sender, *system, *unit, *specimen, *orders, *xlsx, *review;
    bool exact, dry_run, retry, update, applies, agrees;
    const struct cli_option options[] = {
        {"--sender", .value = &sender}, {"--system", .value = &system},
        {"--unit", .value = &unit},     {"--specimen", .value = &specimen},
        {"--orders", .value = &orders}, {"--xlsx", .value = &xlsx},
        {"--review", .value = &review}, {"--yes", .flag = &agrees},
        {"--update", .flag = &update},  {"--apply", .flag = &applies},
        {"--exact", .flag = &exact},    {"--dry-run", .flag = &dry_run},
        {"--retry", .flag = &retry},    {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }

    const bool has_row = argc > 1 || retry || sender != NULL || system != NULL ||
                         unit != NULL || specimen != NULL;
    const int tables = (orders != NULL) + (xlsx != NULL) + (review != NULL) + update + applies;
    const bool has_others = has_row || exact || dry_run;
    if (orders != NULL && has_others) {
        return cli_error(cli, CLI_TROUBLE, "--orders cannot be combined with other arguments");
    }
    if (tables > 1 || (tables > 0 && has_others) || (agrees && review == NULL)) {
        return cli_error(cli, CLI_TROUBLE,
                         "--xlsx, --review, --update and --apply stand alone, and --yes goes "
                         "only with --review");
    }
    if (orders != NULL) {
        return map_dictionary(cli, orders);
    }
    if (xlsx != NULL) {
        return map_write_book(cli, xlsx);
    }
    if (review != NULL) {
        return map_read_book(cli, review, agrees);
    }
    if (update) {
        return review_update(cli);
    }
    if (applies) {
        return map_apply(cli);
    }
    if (exact && !has_row) {
        const int code = map_exact(cli, false, dry_run);
        return code == CLI_YES && !dry_run ? import_retry(cli, false) : code;
    }
    if (exact || dry_run) {
        return cli_error(cli, CLI_TROUBLE, "--exact can be combined only with --dry-run");
    }

    char items[1024] = "";
    for (int i = 2; argc > 3 && i < argc; i++) {
        const size_t used = strlen(items);
        snprintf(items + used, sizeof items - used, "%s%s", i == 2 ? "" : " ", argv[i]);
    }

    if (argc > 3 && !codemap_is_field(text_view(or_any(system)))) {
        argv[2] = items;
        argc = 3;
    }
    if (argc != 3 || strcmp(argv[2], "?") == 0) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected a local code and the item that it means, or - for none");
    }

    const char *const cells[CODEMAP_CELLS] = {or_any(sender), or_any(system), argv[1],
                                              argv[2],        or_any(unit),   or_any(specimen)};
    return add_row(cli, cells, retry);
}
