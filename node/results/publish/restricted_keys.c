#include "node/results/publish/restricted_keys.h"

#include "proto/base.h"
#include <sodium.h>

#include "crypto/record.h"
#include "node/core/ledger/ledger.h"
#include "node/results/publish/identity.h"
#include "store/kv.h"
#include "store/log.h"

void
held_record_key(const uint8_t ledger_key[KEY_BYTES], struct view origin, uint64_t leaf,
                uint8_t out[KEY_BYTES])
{
    char log[ORIGIN_CHARS_MAX + 1], number[24];
    const char *texts[] = {"huren held key v1", log, number};
    (void)snprintf(log, sizeof log, "%.*s", (int)origin.count, (const char *)origin.bytes);
    (void)snprintf(number, sizeof number, "%" PRIu64, leaf);
    identity_hash(ledger_key, texts, 3, out, KEY_BYTES);
}

enum status
held_k(struct store_txn *txn, const uint8_t *ledger_key, uint32_t log, uint64_t leaf,
       uint8_t k[KEY_BYTES])
{
    struct ledger_entry entry;
    struct store_log of;
    struct view text, record;
    uint8_t key[KEY_BYTES];
    enum status st = store_salt_get(txn, log, leaf, k, &text);
    if (st != STATUS_NOT_FOUND || ledger_key == NULL) {
        return st;
    }

    st = ledger_entry(txn, log, leaf, &entry);
    THEN(st, store_record_get(txn, log, leaf, &entry.sealed, &record));
    THEN(st, store_log_get(txn, log, &of));
    if (st == STATUS_OK) {
        held_record_key(ledger_key, of.origin, leaf, key);
        st = record_k(record, key, k);
        sodium_memzero(key, sizeof key);
    }
    return st == STATUS_BAD_KEY ? STATUS_NOT_FOUND : st;
}
