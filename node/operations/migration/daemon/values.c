/* migration/daemon/values.c: moves grants and receipts, which version 1 stored under other
 * keys. */
#include "proto/base.h"

#include "node/core/ledger/ledger.h"
#include "node/core/logs/receipted.h"
#include "node/operations/migration/daemon/upgrade.h"
#include "proto/bigend.h"
#include "store/cursor.h"

/* Rekey the grant at the cursor.  Version 1 keyed a grant by report number and institution.
 * The new key has the ledger_order hash of the granted entry in place of the report number. */
static enum status
convert_release(struct store_txn *txn, const struct network *network,
                const struct cursor *cursor)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX], value[16];
    struct ledger_row row;
    if (cursor->value.count != sizeof value || cursor->name.count <= HANDLE_BYTES) {
        return STATUS_CORRUPT;
    }

    memcpy(value, cursor->value.bytes, sizeof value);
    enum status st = ledger_get(txn, network->pub.id, get_be64(value + 8), &row);
    if (st != STATUS_OK) {
        return none_is_fine(st);
    }

    memcpy(name, cursor->name.bytes, cursor->name.count);
    ledger_order(&row, name);
    if (memcmp(name, cursor->name.bytes, HANDLE_BYTES) == 0) {
        return STATUS_OK;
    }

    TRY(store_kv_put(txn, SPACE_RELEASE, text_view(network->name),
                     (struct view){name, cursor->name.count},
                     (struct view){value, sizeof value}));
    return cursor_drop(cursor);
}

/* Rekey the receipt at the cursor.  Version 1 keyed a receipt by institution; the new key is
 * the origin of its checkpoint's log. */
static enum status
convert_receipt(struct store_txn *txn, const struct cursor *cursor)
{
    if (memchr(cursor->name.bytes, '/', cursor->name.count) != NULL) {
        return STATUS_OK;
    }

    /* The cursor's value does not survive a write. */
    uint8_t *copy = xmemdup(cursor->value.bytes, cursor->value.count);
    const enum status st = receipted_keep(txn, (struct view){copy, cursor->value.count});
    free(copy);
    return st == STATUS_OK || st == STATUS_MALFORMED ? cursor_drop(cursor) : none_is_fine(st);
}

enum status
upgrade_values(struct network *network, struct store_txn *txn)
{
    struct cursor releases = cursor_under(txn, SPACE_RELEASE, network->name, text_view(""));
    while (cursor_next(&releases)) {
        TRY(convert_release(txn, network, &releases));
    }
    TRY(releases.status);

    struct cursor receipts = cursor_under(txn, SPACE_RECEIPT, network->name, text_view(""));
    while (cursor_next(&receipts)) {
        TRY(convert_receipt(txn, &receipts));
    }
    return receipts.status;
}
