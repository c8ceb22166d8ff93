/* lookup/cli/outcome.c: huren outcome: record what the doctor did after a decision. */
#include <jansson.h>

#include "node/commands/answer.h"
#include "node/commands/question.h"
#include "node/net/call.h"
#include "proto/words.h"

static void
show(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    cli_print(cli, "logged as %s\n", json_text(o, "logged"));
}

int
answer_outcome(struct cli *cli, const struct ask *a, const json_t *question)
{
    return call_run_shown(cli, "outcome", question_arguments(cli, a, question), show, NULL);
}

int
cmd_outcome(struct cli *cli, int argc, char **argv)
{
    return question_run(cli, answer_outcome,
                        N_("wants DECISION and recognized or repeated; huren outcome --help"),
                        argc, argv);
}
