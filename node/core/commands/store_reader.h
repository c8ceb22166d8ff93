/* commands/store_reader.h: opens a data directory's store read-only, even while the daemon
 * runs. */
#ifndef NODE_COMMANDS_STORE_READER_H
#define NODE_COMMANDS_STORE_READER_H

#include "node/core/charter/charter.h"
#include "node/core/commands/cli.h"
#include "store/store.h"

struct beside {
    struct store *store;
    struct store_txn *txn; /* a read transaction */
};

/* Open the store of cli->home.  After any other status than STATUS_OK nothing is open, and
 * beside_close does no harm. */
MUST_USE enum status beside_open(const struct cli *cli, struct beside *beside);
void beside_close(struct beside *beside);

/* Load a network's charter from the store of cli->home.  On STATUS_OK the caller frees *out.
 * After STATUS_NOT_FOUND or an error of the store, *out is NULL. */
MUST_USE enum status beside_charter(const struct cli *cli, const char *network,
                                    struct charter **out);

#endif
