/* recall/daemon/result_use.c: notes which leaves our decisions relied on.  When a result is
 * corrected, its users can then be told, and a look-up can show it. */
#include <string.h>

#include "node/core/upgrade/entry.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/use.h"
#include "node/results/publish/publisher.h"
#include "proto/bigend.h"

enum status
engine_note_result_use(struct network *n, struct store_txn *txn, struct use_batch *batch,
                       const char *member, const struct lookup_leaf *leaf, const char *item,
                       uint64_t exch, size_t count, uint64_t at_ms)
{
    struct recall_place place = engine_recall_place(n);
    struct recall_row use = recall_row_of(RECALL_USE, member, leaf->c.origin, leaf->c.leaf);
    unread_touch(n, use.origin, use.leaf);
    use.exch_log = n->exch.id;
    use.exch = exch;
    use.at_ms = at_ms;
    use.count = (uint32_t)count;
    size_t bytes = strlen(item);
    memcpy(use.item, item, bytes > CODE_CHARS_MAX ? 0 : bytes + 1);
    if (count == 0) { /* See recall_use_texts. */
        struct hash hash;
        sha256((const uint8_t *)item, bytes, &hash);
        use.exch_log = get_be32(hash.bytes);
        use.exch = UINT64_MAX;
        use.then_ms = n->exch.id;
        use.by = exch + 1;
    }
    if (batch == NULL || count == 0) {
        return recall_note_use(txn, &place, &use, leaf->given);
    }
    TRY(use_batch_add(txn, batch, &use));
    place.member = member;
    return leaf->given ? STATUS_OK : recall_rely(txn, &place, use.origin, use.leaf);
}

bool
engine_newest_recall(const struct network *n, struct store_txn *txn, const char *origin,
                     uint64_t leaf, uint64_t *by)
{
    uint64_t at = leaf, next = 0, heard_ms;
    uint8_t what;
    for (int i = 0; i < RECALL_VERSIONS_MAX && recall_known(txn, n->name, origin, at, &next,
                                                            &what, &heard_ms) == STATUS_OK;
         i++) {
        at = next;
    }
    *by = at;
    return at != leaf;
}
