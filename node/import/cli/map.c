/* import/cli/map.c: huren map: say which item a code of the hospital's systems means. */
#include <stdlib.h>

#include "node/commands/files.h"
#include "node/commands/services.h"
#include "node/home/file_io.h"
#include "node/import/cli/codemap.h"
#include "proto/limits.h"

/* Add the row to HOME/codemap.csv, if the file is still a code map with it. */
int
map_add(struct cli *cli, const char *const cells[CODEMAP_CELLS])
{
    char path[FILE_PATH_CHARS_MAX], why[FILE_ERROR_CHARS], *text = NULL;
    uint8_t *old = NULL;
    size_t count = 0, old_count = 0;
    struct codemap_error error = {0};
    struct codemap *m = codemap_load(cli, NULL, 0);
    if (m == NULL) {
        return CLI_TROUBLE;
    }
    int code = CLI_YES, n = snprintf(path, sizeof path, "%s/codemap.csv", cli->home);
    enum status st = n < 0 || (size_t)n >= sizeof path
                         ? STATUS_TOO_BIG
                         : file_read(path, IMPORT_FILE_BYTES_MAX, &old, &old_count, why);
    if (st == STATUS_OK || st == STATUS_NOT_FOUND) {
        st = codemap_with_row((struct view){old, old_count}, cells, &text, &count, &error);
        st = st == STATUS_OK
                 ? codemap_add(m, (struct view){(const uint8_t *)text, count}, &error)
                 : st;
        if (st != STATUS_OK) {
            code = cli_error(cli, CLI_TROUBLE, "%s",
                             error.reason[0] != '\0' ? error.reason : status_text(st));
        } else {
            code = write_or_say(cli, path, (struct view){(const uint8_t *)text, count}, 0644,
                                true);
        }
    } else {
        code = cli_error(cli, CLI_TROUBLE, "%s", st == STATUS_TOO_BIG ? status_text(st) : why);
    }
    free(text);
    free(old);
    codemap_free(m);
    return code;
}

int
cmd_map(struct cli *cli, int argc, char **argv)
{
    const char *sender, *system, *unit, *specimen;
    const struct cli_option options[] = {{"--sender", .value = &sender},
                                         {"--system", .value = &system},
                                         {"--unit", .value = &unit},
                                         {"--specimen", .value = &specimen},
                                         {0}};
    if (!cli_operands(cli, options, &argc, argv, 2, 2,
                      "wants a local code and the item that it means, or - for none")) {
        return CLI_TROUBLE;
    }
    const char *const cells[CODEMAP_CELLS] = {
        sender == NULL ? "" : sender, system == NULL ? "" : system,    argv[1], argv[2],
        unit == NULL ? "" : unit,     specimen == NULL ? "" : specimen};
    int code = map_add(cli, cells);
    if (code == CLI_YES && !cli->json) {
        cli_print(cli, "%s now means %s; huren import --retry applies it to what came before\n",
                  argv[1], argv[2]);
    }
    return code;
}
