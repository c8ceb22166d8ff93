/* access/cli/emergency.c: huren emergency. */
#include "proto/base.h"

#include "node/core/net/call.h"
#include "node/exchange/access/basis.h"
#include "node/results/questions/cli/question.h"

cli_run cmd_emergency;
question_answer answer_emergency;

/* Print a user's text without its control characters. */
static void
put_text(struct cli *cli, const char *label, const json_t *access, const char *name)
{
    char shown[4 * BASIS_REASON_BYTES_MAX + 1];
    if (json_has_text(access, name)) {
        text_show(text_view(json_text(access, name)), shown, sizeof shown);
        fprintf(cli->out, "  %s%s%s\n", label, _(": "), shown);
    }
}

static void
show(struct cli *cli, const json_t *access, void *ctx)
{
    size_t *count = ctx;
    ++*count;
    fprintf(cli->out, "%s  %s  %s\n", json_text(access, "id"), json_text(access, "at"),
            !json_has_text(access, "reviewed_at") ? _("TO BE REVIEWED") : _("reviewed"));
    put_text(cli, _("User"), access, "person");
    put_text(cli, _("Token"), access, "token");
    put_text(cli, _("Patient"), access, "patient");
    put_text(cli, _("Visit"), access, "encounter_id");
    put_text(cli, _("Reason"), access, "reason");
    put_text(cli, _("Reviewed at"), access, "reviewed_at");
    put_text(cli, _("Reviewed by"), access, "reviewed_by");
    put_text(cli, _("Review note"), access, "review_note");
    if (json_flag(access, "self_reviewed")) {
        fprintf(cli->out, "  %s\n", _("Reviewed by its own user, or with the same token"));
    }
    if (json_flag(access, "erased")) {
        fprintf(cli->out, "  %s\n", _("The patient's data were erased."));
    }
    if (json_number(access, "not_listed") > 0) {
        cli_print(cli, "%lld more are not listed\n",
                  (long long)json_number(access, "not_listed"));
    }
}

int
answer_emergency(struct cli *cli, const struct ask *ask, const json_t *question)
{
    size_t count = 0;
    int exit_code =
        call_run_shown(cli, "emergency", question_arguments(cli, ask, question), show, &count);
    if (exit_code == CLI_YES && count == 0 && !cli->json) {
        fprintf(cli->out, "%s\n", _("No emergency access waits for review."));
    }
    return exit_code;
}

int
cmd_emergency(struct cli *cli, int argc, char **argv)
{
    return question_run(
        cli, answer_emergency,
        N_("expected list, or review --id ID --person NAME; huren emergency --help"), argc,
        argv);
}
