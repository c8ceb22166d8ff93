#include "node/exchange/recall/daemon/twin_uses.h"

#include "proto/base.h"

#include "crypto/sha256.h"
#include "node/exchange/recall/daemon/unread.h"
#include "proto/bigend.h"

/* Return the USE row of a twin.  Its name has a hash of the decision, so that each acceptance
 * has its own row. */
static struct recall_row
use_of(const Hr__Older *twin, const char *member, const struct recall_row *decision)
{
    uint8_t place[4 + 8];
    struct hash hash;
    put_be32(place, decision->exch_log);
    put_be64(place + 4, decision->exch);
    sha256(place, sizeof place, &hash);

    struct recall_row use = recall_row_of(RECALL_USE, member, twin->origin, twin->leaf);
    snprintf(use.item, sizeof use.item, "%s", twin->item);
    use.exch_log = get_be32(hash.bytes);
    use.exch = UINT64_MAX;
    use.then_ms = decision->exch_log;
    use.by = decision->exch + 1;
    use.count = 1;
    return use;
}

enum status
twin_uses_note(struct network *network, struct store_txn *txn, const char *member,
               const struct recall_row *decision)
{
    const struct recall_place place = engine_recall_place(network);
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    enum status st = kept_get(txn, network->ledger_key, decision->exch_log, decision->exch,
                              &box.arena, NULL, &kept);
    for (size_t i = 0; st == STATUS_OK && i < kept->n_twins; i++) {
        struct recall_row use = use_of(kept->twins[i], member, decision);
        use.at_ms = place.at_ms;
        unread_touch(network, use.origin, use.leaf);
        st = recall_note_use(txn, &place, &use, false);
    }

    /* A notice that came since the look-up has fetched nothing for this use. */
    uint64_t by;
    if (st == STATUS_OK && twin_uses_find_recalled(network, txn, kept, &by) != NULL) {
        network->changed |= CHANGED_RECALLS;
    }
    pb_close(&box);
    return none_is_fine(st);
}

enum status
twin_uses_note_read(const struct network *network, struct store_txn *txn, const char *member,
                    const struct recall_row *decision, const char *person, const char *seen)
{
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    enum status st = kept_get(txn, network->ledger_key, decision->exch_log, decision->exch,
                              &box.arena, NULL, &kept);
    for (size_t i = 0; st == STATUS_OK && i < kept->n_twins; i++) {
        const struct recall_row use = use_of(kept->twins[i], member, decision);
        unread_touch(network, use.origin, use.leaf);
        st = correction_note_use_read(network, txn, &use, person, seen);
    }
    pb_close(&box);
    return none_is_fine(st);
}

const Hr__Older *
twin_uses_find_recalled(const struct network *network, struct store_txn *txn,
                        const Hr__Kept *kept, uint64_t *by)
{
    for (size_t i = 0; i < kept->n_twins; i++) {
        const Hr__Older *twin = kept->twins[i];
        if (engine_newest_recall(network, txn, twin->origin, twin->leaf, by)) {
            return twin;
        }
    }
    return NULL;
}
