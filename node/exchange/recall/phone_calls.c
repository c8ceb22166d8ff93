#include "node/exchange/recall/phone_calls.h"

#include "node/exchange/recall/proof.h"
#include "proto/text.h"
#include "store/log.h"

struct recall_row
phone_call_for(const struct recall_row *notice)
{
    struct recall_row call =
        recall_row_of(RECALL_CALLED, notice->who, notice->origin, notice->leaf);
    call.by = notice->by;
    call.then_ms = notice->at_ms;
    return call;
}

bool
phone_call_is_made(struct store_txn *txn, const char *network, struct recall_row call)
{
    struct recall_row made = call;
    return recall_row_get(txn, network, &made) == STATUS_OK && made.by == call.by &&
           made.then_ms == call.then_ms && made.count == call.count;
}

uint64_t
phone_call_notice_number(struct store_txn *txn, const char *origin, uint64_t leaf, uint64_t by)
{
    struct store_log log;
    struct view bytes;
    struct recall_entry entry;
    uint64_t first;
    /* A correction that still waits has no entry, and bears the number of its leaf. */
    const bool took_two_entries =
        by != leaf && store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
        recall_replaced(txn, log.id, leaf, &first, NULL) == STATUS_OK &&
        store_entry_get(txn, log.id, first, &bytes) == STATUS_OK &&
        recall_entry_read(bytes, &entry) == STATUS_OK && entry.corrected;
    return took_two_entries ? first : by;
}

bool
phone_call_find(struct store_txn *txn, const char *network, const struct recall_row *notice,
                struct recall_row *out)
{
    *out = phone_call_for(notice);
    if (phone_call_is_made(txn, network, *out)) {
        return recall_row_get(txn, network, out) == STATUS_OK;
    }

    /* An urgent call to a known user counts too; it may have been made before the notice was
     * prepared. */
    out->kind = RECALL_CALLED_URGENTLY;
    return recall_row_get(txn, network, out) == STATUS_OK && out->count != 0 &&
           (out->by == notice->by ||
            phone_call_notice_number(txn, notice->origin, notice->leaf, out->by) == notice->by);
}
