#include "node/core/commands/store_reader.h"

#include "node/core/charter/store.h"
#include "node/core/commands/caller.h"
#include "node/core/home/home_io.h"
#include "node/core/logs/candidates.h"

enum status
beside_open(const struct cli *cli, struct beside *beside)
{
    struct store_options options = {.read_only = true, .handle_of = candidates_handle_of};
    char path[HOME_IO_PATH_CHARS];
    *beside = (struct beside){.store = NULL};
    if (caller_held_store(cli->home) != NULL) {
        return store_begin_read(caller_held_store(cli->home), &beside->txn);
    }

    enum status st = home_io_path(cli->home, "store", path);
    THEN(st, store_open(path, &options, &beside->store));
    THEN(st, store_begin_read(beside->store, &beside->txn));
    if (st != STATUS_OK) {
        beside_close(beside);
    }
    return st;
}

void
beside_close(struct beside *beside)
{
    store_abort(beside->txn);
    store_close(beside->store);
    *beside = (struct beside){.store = NULL};
}

enum status
beside_charter(const struct cli *cli, const char *network, struct charter **out)
{
    char reason[CHARTER_REASON_CHARS];
    struct beside beside;
    *out = NULL;
    enum status st = beside_open(cli, &beside);
    THEN(st, charter_store_load(beside.txn, network, out, reason));
    beside_close(&beside);
    return st;
}
