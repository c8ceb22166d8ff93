/* migration/cli/losses.h: what an earlier release would ignore or lose in a data directory. */
#ifndef NODE_UPGRADE_CLI_LOSSES_H
#define NODE_UPGRADE_CLI_LOSSES_H

#include "proto/base.h"

#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/core/tokens/token.h"
#include "store/store.h"

struct loss_search {
    const char *home;
    const struct config *config;
    struct store_txn *now;
    /* A read transaction on the pre-upgrade copy that would replace the store, or NULL if the
     * present store is kept. */
    struct store_txn *before;
    uint32_t format; /* the data format of the release to roll back to */
    /* If `format` is below 7, this receives the access tokens that the release can read. */
    struct live_tokens *kept_tokens;
    json_t *losses; /* an array that receives {kind, subject, count, text} for each loss */
    char *error;    /* a buffer of FILE_ERROR_CHARS, which may stay empty on failure */
};

/* Append to search->losses what a rollback to search->format would lose.  After a failure the
 * list is incomplete. */
MUST_USE enum status losses_find(const struct loss_search *search);

#endif
