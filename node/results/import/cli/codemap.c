#include "node/results/import/cli/codemap.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/core/home/file_io.h"
#include "node/core/table/open_io.h"
#include "node/results/import/codes/name_check.h"
#include "node/results/import/review/files_io.h"
#include "node/results/import/review/list.h"
#include "node/results/rules/cli/packs.h"
#include "proto/limits.h"

/* Read a code map into `m`.  A missing file is an error only with `must`. */
static bool
load_map(struct cli *cli, struct codemap *m, const char *path, bool must)
{
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct codemap_error error;
    char why[FILE_ERROR_CHARS];
    enum status st =
        table_open(path, IMPORT_FILE_BYTES_MAX, codemap_is_heading, &bytes, &count, why);
    if (st == STATUS_NOT_FOUND && !must) {
        return true;
    }
    if (st != STATUS_OK) {
        return cli_fail(cli, "code map: %s", why);
    }
    st = codemap_add(m, (struct view){bytes, count}, &error);
    free(bytes);
    if (st == STATUS_OK) {
        return true;
    }

    if (error.row > 0) {
        return cli_fail(cli, "code map %s: row %u: %s", path, (unsigned)error.row,
                        error.reason);
    }

    return cli_fail(cli, "code map %s: %s", path,
                    error.reason[0] != '\0' ? error.reason : status_text(st));
}

/* An unreadable file confirms nothing.  It must not stop the import, and the review reports it.
 */
static void
load_confirmations(const char *home, struct codemap *map)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    snprintf(path, sizeof path, "%s/" REVIEW_CONFIRMATIONS, home);
    if (file_read_own(path, IMPORT_FILE_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return;
    }

    review_index_confirmations((char *)bytes, codemap_confirmations(map));
    free(bytes);
}

struct codemap *
codemap_load(struct cli *cli, const char *const *paths, size_t count)
{
    char path[4096];
    struct codemap *m = NULL;
    const struct catalog_texts *tables = packs_tables(cli);
    if (codemap_new(tables->items, tables->names, &m) != STATUS_OK) {
        (void)cli_error(cli, CLI_TROUBLE, "the built-in catalog cannot be read");
        return NULL;
    }
    load_confirmations(cli->home, m);
    int n = snprintf(path, sizeof path, "%s/codemap.csv", cli->home);
    bool ok = n < 0 || (size_t)n >= sizeof path || load_map(cli, m, path, false);
    for (size_t i = 0; ok && i < count; i++) {
        ok = load_map(cli, m, paths[i], true);
    }
    if (!ok) {
        codemap_free(m);
        m = NULL;
    }
    return m;
}
