/* huren move: say whose results a patient number of this hospital has. */
#include <string.h>
#include <time.h>

#include "node/core/commands/dialogue.h"
#include "node/core/commands/patient.h"
#include "node/results/import/cli/importer_state.h"
#include "proto/patient/identifier.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_move;

enum { DAY_S = 86400 };

/* Make an identifier that holds in every hospital from {type, value}, which has to stay. False:
 * it is none; *why may say so. */
static bool
make_identifier(const json_t *given, Hr__Identifier *out, char value[IDENTIFIER_CHARS_MAX + 1],
                const char **why)
{
    int32_t tomorrow = (int32_t)(time(NULL) / DAY_S) + 1;
    hr__identifier__init(out);
    out->type = (char *)(uintptr_t)json_text(given, "type");
    out->value = value;
    return identifier_is_person_wide(out->type) &&
           identifier_normalise(out->type, text_view(json_text(given, "value")), text_view(""),
                                tomorrow, value, why) == STATUS_OK;
}

/* Fill the merge that a person decided: `number` has the results of the patient in *n. */
static int
move(struct cli *cli, const char *network, const struct imported *n)
{
    struct importer *im = importer_open(cli, network);
    bool ok = importer_report(im, n) == STATUS_OK;
    ok = importer_flush(im) && ok;
    int exit_code = !ok ? CLI_TROUBLE : im->counts.merged == 1 ? CLI_YES : CLI_NO;
    importer_close(im);
    return exit_code;
}

struct preview {
    const Hr__Identifier *to;
    size_t report_count;
    bool opts_out;
};

static void
show_preview(struct cli *cli, const json_t *answer, void *context)
{
    struct preview *preview = context;
    JSON_EACH (report, json_object_get(answer, "reports")) {
        const char *name = _("a patient without a name");
        if (json_has_text(report, "name")) {
            name = json_text(report, "name");
        }

        cli_print(cli, "The move takes report %s from %s (%s).\n",
                  json_text(report, "report_id"), name, json_text(report, "document"));
        preview->report_count++;
    }

    preview->opts_out = json_flag(answer, "opts_out");
    if (preview->opts_out) {
        cli_print(cli,
                  "The former patient has opted out, so this move opts out %s:%s too. Other "
                  "hospitals then get none of that patient's results, even in an emergency.\n",
                  preview->to->type, preview->to->value);
    }
}

/* Say whose reports the move takes, and ask at a terminal if it opts somebody out.  Returns
 * CLI_YES to go on. */
static int
announce(struct cli *cli, const char *network, const Hr__Identifier *from,
         const Hr__Identifier *to, bool is_dry)
{
    struct preview preview = {.to = to};
    const int code = call_run_shown(
        cli, "move-preview",
        json_pack("{s:s*,s:{s:s,s:s},s:{s:s,s:s}}", "network", network, "from", "type",
                  from->type, "value", from->value, "to", "type", to->type, "value", to->value),
        show_preview, &preview);
    if (code != CLI_YES || cli->json) {
        return code;
    }

    if (is_dry && preview.report_count == 0) {
        cli_print(cli,
                  "This was a dry run. No report would be moved; check the number, and "
                  "write SOURCE/NUMBER if its source has its own patient table or query.\n");
    } else if (is_dry) {
        cli_print(cli, "This was a dry run. Reports that would be moved: %zu\n",
                  preview.report_count);
    } else if (preview.opts_out && dialogue_declines(cli, _("Move the results?"))) {
        return cli_error(cli, CLI_NO, "nothing was moved");
    }
    return CLI_YES;
}

/* Move what `number` has to the patient `to`; both are {type, value}. */
static int
move_to(struct cli *cli, const char *network, const char *given, const json_t *to,
        const json_t *number, bool is_dry)
{
    char values[2][IDENTIFIER_CHARS_MAX + 1];
    const char *why = NULL;
    Hr__Identifier owner, old_number, *owners[] = {&owner}, *numbers[] = {&old_number};
    Hr__Patient now = HR__PATIENT__INIT, was = HR__PATIENT__INIT;
    Hr__Report report = HR__REPORT__INIT;
    if (!make_identifier(to, &owner, values[0], &why)) {
        return cli_error(cli, CLI_TROUBLE, "--to: the patient's number %s",
                         why != NULL ? why : _("is of a type that only one hospital knows"));
    }
    struct import_old old = {.patient = &was, .sure = true};
    old.usable[0] = make_identifier(number, &old_number, values[1], &why);
    if (!old.usable[0]) { /* a number of this hospital */
        old_number.type = (char *)(uintptr_t) "PI";
        old_number.value = (char *)(uintptr_t)given;
    }
    now.identifiers = owners;
    was.identifiers = numbers;
    now.n_identifiers = was.n_identifiers = 1;
    report.patient = &now;
    struct imported n = {.report = &report,
                         .file = "move",
                         .raw = text_view(""),
                         .action = IMPORT_MERGE,
                         .usable = {true},
                         .old = &old};
    const int code =
        cli->json && !is_dry ? CLI_YES : announce(cli, network, &old_number, &owner, is_dry);
    return code == CLI_YES && !is_dry ? move(cli, network, &n) : code;
}

int
cmd_move(struct cli *cli, int argc, char **argv)
{
    const char *to, *network;
    bool is_dry;
    const struct cli_option options[] = {{"--to", .value = &to},
                                         {"--network", .value = &network},
                                         {"--dry-run", .flag = &is_dry},
                                         {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc != 2 || to == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected NUMBER --to TYPE:VALUE; huren move --help");
    }
    json_t *owner = json_object(), *number = json_object();
    (void)!patient_split(argv[1], number); /* else it is a number of this hospital */
    int exit_code = patient_argument(cli, "--to", to, owner)
                        ? move_to(cli, network, argv[1], owner, number, is_dry)
                        : CLI_TROUBLE;
    json_decref(owner);
    json_decref(number);
    return exit_code;
}
