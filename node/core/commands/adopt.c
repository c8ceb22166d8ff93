#include "node/core/commands/adopt.h"

#include "proto/base.h"

#include "node/core/commands/cli.h"

static void
show_refusal(struct cli *cli, const json_t *answer, void *ctx)
{
    (void)ctx;
    if (json_says(answer, "result", "refused")) {
        cli_error(cli, CLI_NO, "refused: %s", json_text(answer, "reason"));
    }
}

int
adopt_quietly(struct cli *cli, const char *call, json_t *args, const struct view *files,
              size_t count)
{
    struct cli quiet = *cli;
    quiet.json = false;
    const int code = call_run_files(&quiet, call, args, files, count, show_refusal, NULL);
    cli->said = quiet.said;
    return code;
}
