/* import/cli/map_file.c: adds rows to the file of the code map. */
#include "proto/base.h"

#include "node/core/commands/files.h"
#include "node/core/home/codemap_io.h"
#include "node/core/home/file_io.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/specimen.h"

bool
map_reaches_published(const char *system)
{
    return !codemap_is_field(text_view(system)) ||
           text_is_any(text_view(system), "SPM-4|sensitive|word");
}

/* Does the new row leave unchanged every code that already maps to an item or to "-"?  In
 * doubt, return false.  `is_unmapped` means that the caller has checked that the row's results
 * get no item from a name or a second code. */
static bool
keeps_meanings(const struct codemap *codemap, const char *const *row, bool is_unmapped)
{
    const struct codemap_sender sender = {.names = {text_view(row[0])}};
    const struct codemap_key key = {text_view(row[1]), text_view(row[2]), text_view(row[4]),
                                    specimen_of_text(text_view(row[5]))};
    if (codemap_is_field(key.system)) {
        return !map_reaches_published(row[1]);
    }
    const struct catalog_item *before = codemap_find(codemap, &sender, &key);
    if (before != NULL) {
        return is_unmapped && (strcmp(before->code, row[3]) == 0 ||
                               !specimen_fits(key.specimens, before->specimens));
    }
    return is_unmapped && !codemap_is_none(codemap, &sender, &key);
}

int
map_add_rows(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped)
{
    char path[FILE_PATH_CHARS_MAX], why[FILE_ERROR_CHARS], *text = NULL;
    uint8_t *old = NULL;
    size_t count = 0, old_count = 0;
    struct codemap_error error = {0};
    struct codemap *codemap = codemap_load(cli, NULL, 0);
    if (codemap == NULL) {
        return CLI_TROUBLE;
    }

    bool keeps_edition = true;
    for (size_t i = 0; keeps_edition && i < rows; i++) {
        keeps_edition = keeps_meanings(codemap, cells + i * CODEMAP_CELLS, is_unmapped);
    }

    int code = CLI_YES, length = snprintf(path, sizeof path, "%s/codemap.csv", cli->home);
    enum status st = length < 0 || (size_t)length >= sizeof path
                         ? STATUS_TOO_BIG
                         : file_read(path, IMPORT_FILE_BYTES_MAX, &old, &old_count, why);
    if (st == STATUS_OK || st == STATUS_NOT_FOUND) {
        st = codemap_with_rows((struct view){old, old_count}, cells, rows, &text, &count,
                               &error);
        const struct view csv = {(const uint8_t *)text, count};
        codemap_drop_rows(codemap);
        THEN(st, codemap_add(codemap, csv, &error));
        if (st != STATUS_OK) {
            code = cli_error(cli, CLI_TROUBLE, "%s",
                             error.reason[0] != '\0' ? error.reason : status_text(st));
        } else {
            codemap_announce(cli->home, csv, keeps_edition);
            code = write_or_say(cli, path, csv, 0644, true);
        }
    } else {
        code = cli_error(cli, CLI_TROUBLE, "%s", st == STATUS_TOO_BIG ? status_text(st) : why);
    }

    free(text);
    free(old);
    codemap_free(codemap);
    return code;
}
