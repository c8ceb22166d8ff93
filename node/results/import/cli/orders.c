#include "node/results/import/cli/orders.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"
#include "node/core/home/file_io.h"
#include "node/results/import/codes/codemap_io.h"
#include "node/results/rules/cli/packs.h"

const struct ordered_book *
orders_kept(const struct cli *cli)
{
    static struct ordered_book *book;
    static struct file_seen seen;

    /* size of the item table, which grows when a charter adds items */
    static size_t table_bytes;
    char path[FILE_PATH_CHARS_MAX], error[CODEMAP_ERROR_CHARS];

    /* Only the first call reads the store.  A long-running process calls packs_tables
     * itself. */
    const struct catalog_texts *tables =
        book == NULL ? packs_tables(cli) : policy_set_catalog_texts(packs_kept());
    (void)snprintf(path, sizeof path, "%s/codemap.csv", cli->home);
    bool changed = file_changed(path, &seen);
    if (book != NULL && !changed && tables->items.count == table_bytes) {
        return book;
    }

    ordered_close(book);
    table_bytes = tables->items.count;
    if (ordered_open(tables->items, tables->names,
                     embedded_find("policy/catalog/orders.csv")->data, &book) == STATUS_OK) {
        (void)!codemap_add_file(ordered_map(book), path, error);
    }
    return book;
}
