#include "node/results/publish/journal/last_decision.h"

#include "proto/base.h"

#include "node/core/logs/cosigned.h"
#include "store/kv.h"

static const char time_row[] = "decided-at", leaf_row[] = "decided-leaf";

enum status
last_decision_put(struct store_txn *txn, const char *network, struct last_decision decision)
{
    TRY(store_kv_put_u64(txn, SPACE_HOME, text_view(network), text_view(time_row),
                         (uint64_t)decision.at_s));
    return store_kv_put_u64(txn, SPACE_HOME, text_view(network), text_view(leaf_row),
                            decision.leaf);
}

enum status
last_decision_get(struct store_txn *txn, const char *network, struct last_decision *out)
{
    uint64_t at_s, leaf;
    TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(network), text_view(time_row), &at_s));
    TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(network), text_view(leaf_row), &leaf));

    *out = (struct last_decision){(int64_t)at_s, leaf};
    return STATUS_OK;
}

bool
last_decision_is_cosigned(struct store_txn *txn, uint32_t log, struct last_decision decision)
{
    struct view note;
    uint64_t size;
    return cosigned_note(txn, log, decision.leaf, &note) == STATUS_OK &&
           cosigned_lines(note, &size) > 0 && size > decision.leaf;
}
