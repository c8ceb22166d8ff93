/* commands/token_level.c: huren token level shows or sets the level of sign-in
 * (tokens/account.h). */
#include "proto/base.h"

#include "node/core/commands/command_event.h"
#include "node/core/commands/tokens.h"
#include "node/core/home/home_io.h"
#include "node/core/tokens/account_io.h"

int
tokens_level(struct cli *cli, int argc, char **argv)
{
    static const char *const sentences[] = {
        [LEVEL_2] = N_("Level 2: people sign in with a password or a token."),
        [LEVEL_3_PENDING] =
            N_("Level 3 takes effect once an operator has signed in with a code. To add an "
               "authenticator, she signs in with her password and clicks her staff number."),
        [LEVEL_3] = N_("Level 3: people sign in with a password and a code. To undo this, run: "
                       "huren token level 2")};
    char error[FILE_ERROR_CHARS];
    if (!cli_operands(cli, NULL, &argc, argv, 0, 1, "the level is 2 or 3")) {
        return CLI_TROUBLE;
    }
    if (argc > 1 && !text_is_any(text_view(argv[1]), "2|3")) {
        return cli_error(cli, CLI_TROUBLE, "the level is 2 or 3");
    }
    if (cli->member[0] != '\0') {
        return cli_error(cli, CLI_TROUBLE, "the level holds for the whole node; omit --member");
    }
    if (!home_io_is_home(cli->home)) {
        return cli_error(
            cli, CLI_TROUBLE,
            "%s is no huren data directory; create one with huren join or huren network create",
            cli->home);
    }
    if (argc > 1 && accounts_set_level(cli->home, argv[1][0] == '2' ? LEVEL_2 : LEVEL_3_PENDING,
                                       error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    const enum account_level level = accounts_current(cli->home)->level;
    if (argc > 1) {
        command_event_change(cli, "level set",
                             json_pack("{s:s}", "level", account_level_name(level)));
    }
    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:i,s:b}", "level", level == LEVEL_3 ? 3 : 2, "pending",
                                      level == LEVEL_3_PENDING));
    } else {
        fprintf(cli->out, "%s\n", _(sentences[level]));
    }
    return CLI_YES;
}
