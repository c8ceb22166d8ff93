#include "node/results/import/cli/codemap.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/core/home/file_io.h"
#include "node/results/import/codes/codemap_io.h"
#include "node/results/import/codes/name_check.h"
#include "node/results/import/review/files_io.h"
#include "node/results/import/review/list.h"
#include "node/results/rules/cli/packs.h"
#include "proto/limits.h"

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
    char path[4096], error[CODEMAP_ERROR_CHARS];
    struct codemap *m = NULL;
    const struct catalog_texts *tables = packs_tables(cli);
    if (codemap_new(tables->items, tables->names, &m) != STATUS_OK) {
        (void)cli_error(cli, CLI_TROUBLE, "the built-in catalog cannot be read");
        return NULL;
    }
    load_confirmations(cli->home, m);
    snprintf(path, sizeof path, "%s/codemap.csv", cli->home);
    enum status st = codemap_add_file(m, path, error);
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    for (size_t i = 0; i < count; i++) {
        THEN(st, codemap_add_file(m, paths[i], error));
    }

    if (st != STATUS_OK) {
        (void)cli_error(cli, CLI_TROUBLE, "%s", error);
        codemap_free(m);
        return NULL;
    }
    return m;
}
