#include "node/core/logs/member.h"

#include <sodium.h>

#include "node/core/upgrade/entry.h"
#include "proto/base.h"
#include "store/log.h"

const uint8_t *
member_key(const uint8_t ledger_key[KEY_BYTES], const char *member, uint8_t out[KEY_BYTES])
{
    static const uint8_t personal[crypto_generichash_blake2b_PERSONALBYTES] = "huren member v1";
    if (member[0] == '\0') {
        return memcpy(out, ledger_key, KEY_BYTES);
    }
    crypto_generichash_blake2b_salt_personal(out, KEY_BYTES, (const uint8_t *)member,
                                             strlen(member), ledger_key, KEY_BYTES, NULL,
                                             personal);
    return out;
}

enum status
member_of_exchange(struct store_txn *txn, uint32_t log, uint64_t entry,
                   char out[INSTITUTION_CHARS_MAX + 1])
{
    struct view bytes;
    struct pb_box box;
    TRY(store_entry_get(txn, log, entry, &bytes));
    const enum status st = exch_open(&box, bytes);
    if (st == STATUS_OK) {
        const Hr__ExchEntry *exchange = box.message;
        snprintf(out, INSTITUTION_CHARS_MAX + 1, "%s", exchange->member);
    }
    pb_close(&box);
    return st;
}
