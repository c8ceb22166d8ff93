/* import/cli/command.c: an import by the command or the operator's page is followed by the
 * mapping of exact names, if config.yaml asks for it. */
#include "node/import/cli/command.h"

#include "node/commands/services.h"

/* Returns the final exit code. */
static int
run_sequel(struct cli *cli, enum sequel sequel, int code)
{
    const int mapped = sequel == NO_SEQUEL ? code : map_after_import(cli);
    return sequel == MAPPING_SETTLES || mapped > code ? mapped : code;
}

int
cmd_import(struct cli *cli, int argc, char **argv)
{
    enum sequel sequel = NO_SEQUEL;
    const int code = import_command(cli, argc, argv, &sequel);
    return run_sequel(cli, sequel, code);
}

int
import_by_hand(struct cli *cli, struct view file, bool patients, bool hold)
{
    enum sequel sequel = NO_SEQUEL;
    const int code = import_from_page(cli, file, patients, hold, &sequel);
    return run_sequel(cli, sequel, code);
}
