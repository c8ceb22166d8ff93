#include "node/core/logs/parties.h"

#include "node/core/charter/charter.h"
#include "node/core/upgrade/entry.h"
#include "proto/base.h"
#include "store/log.h"

void
parties_mark(Hr__ExchEntry *entry, const char *member, const char *peer_member)
{
    if (member != NULL && member[0] != '\0') {
        entry->member = text_lend(member);
        entry->needs = CHARTER_FORMAT_5;
    }
    if (peer_member != NULL && peer_member[0] != '\0') {
        entry->peer_member = text_lend(peer_member);
        entry->needs = CHARTER_FORMAT_5;
    }
}

bool
parties_publisher(struct store_txn *txn, const char *origin, uint64_t leaf,
                  char member[INSTITUTION_CHARS_MAX + 1])
{
    struct store_log log;
    struct view bytes;
    struct pb_box box;
    if (store_log_find(txn, text_view(origin), &log) != STATUS_OK ||
        store_entry_get(txn, log.id, leaf, &bytes) != STATUS_OK) {
        return false;
    }
    const bool readable = pub_open(&box, bytes) == STATUS_OK;
    if (readable) {
        snprintf(member, INSTITUTION_CHARS_MAX + 1, "%s",
                 ((const Hr__PubEntry *)box.message)->member);
    }
    pb_close(&box);
    return readable;
}

bool
parties_read(struct store_txn *txn, uint32_t log, uint64_t entry, struct parties *out)
{
    struct view bytes;
    struct pb_box box;
    if (store_entry_get(txn, log, entry, &bytes) != STATUS_OK) {
        return false;
    }
    const bool readable = exch_open(&box, bytes) == STATUS_OK;
    if (readable) {
        const Hr__ExchEntry *exchange = box.message;
        snprintf(out->member, sizeof out->member, "%s", exchange->member);
        snprintf(out->peer_member, sizeof out->peer_member, "%s", exchange->peer_member);
    }
    pb_close(&box);
    return readable;
}
