/* lookup/cli/outcome.c: huren outcome: record what the doctor did after a decision. */
#include <jansson.h>

#include "node/core/commands/cli.h"
#include "node/core/net/call.h"
#include "node/results/questions/cli/question.h"
#include "proto/words.h"

cli_run cmd_outcome;
question_answer answer_outcome;

static void
show(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    cli_print(cli, "logged as %s\n", json_text(o, "logged"));
}

int
answer_outcome(struct cli *cli, const struct ask *a, const json_t *question)
{
    /* Only the order page can add these members, because questions/ask.c refuses them. */
    static const char *const internal[] = {"check", "advised"};
    json_t *args = question_arguments(cli, a, question);
    for (size_t i = 0; i < sizeof internal / sizeof *internal; i++) {
        json_object_set(args, internal[i], json_object_get(question, internal[i]));
    }
    return call_run_shown(cli, "outcome", args, show, NULL);
}

int
cmd_outcome(struct cli *cli, int argc, char **argv)
{
    return question_run(
        cli, answer_outcome,
        N_("expected DECISION and recognized or repeated; huren outcome --help"), argc, argv);
}
