#include "node/results/publish/journal/grants.h"

#include "proto/base.h"

#include "proto/bigend.h"
#include "store/kv.h"

static size_t
grant_key(const struct ledger_row *row, const char *institution,
          uint8_t out[GRANT_NAME_BYTES_MAX])
{
    size_t length = strnlen(institution, INSTITUTION_CHARS_MAX);
    ledger_order(row, out);
    memcpy(out + HANDLE_BYTES, institution, length);
    return HANDLE_BYTES + length;
}

enum status
grants_apply(struct publisher *publisher, const Hr__GrantChanged *item)
{
    const struct view network = text_view(publisher->context->network);
    const struct view name = {item->name.data, item->name.len};
    if (item->until == 0) {
        return store_kv_drop(publisher->txn, SPACE_RELEASE, network, name);
    }
    uint8_t value[GRANT_VALUE_BYTES];
    put_be64(value, (uint64_t)item->until);
    put_be64(value + 8, item->leaf);
    return store_kv_put(publisher->txn, SPACE_RELEASE, network, name,
                        (struct view){value, sizeof value});
}

static enum status
apply_and_journal(struct publisher *publisher, ProtobufCBinaryData name, uint64_t leaf,
                  int64_t until_s)
{
    Hr__GrantChanged item = HR__GRANT_CHANGED__INIT;
    item.name = name;
    item.until = until_s;
    item.leaf = leaf;
    TRY(grants_apply(publisher, &item));
    return journal_add_decision(publisher, HR__JOURNAL_ITEM__WHAT_GRANT, &item);
}

enum status
grants_change(struct publisher *publisher, const struct ledger_row *row,
              const char *institution, int64_t until_s)
{
    uint8_t name[GRANT_NAME_BYTES_MAX];
    return apply_and_journal(publisher,
                             (ProtobufCBinaryData){grant_key(row, institution, name), name},
                             row->leaf, until_s);
}

/* A cursor holds a copy of the grant's name, because a write invalidates views of the store. */
struct grant_cursor {
    uint8_t name[GRANT_NAME_BYTES_MAX];
    size_t name_count;
    uint64_t leaf;
};

/* Advance to the next grant; a zeroed cursor advances to the first.  The status is
 * STATUS_NOT_FOUND after the last one. */
static enum status
next_grant(struct publisher *publisher, struct grant_cursor *grant)
{
    struct view name = {grant->name, grant->name_count}, value;
    TRY(store_kv_next(publisher->txn, SPACE_RELEASE, text_view(publisher->context->network),
                      name, &name, &value));
    if (name.count <= HANDLE_BYTES || name.count > sizeof grant->name ||
        value.count != GRANT_VALUE_BYTES) {
        return STATUS_CORRUPT;
    }
    memcpy(grant->name, name.bytes, name.count);
    grant->name_count = name.count;
    grant->leaf = get_be64(value.bytes + 8);
    return STATUS_OK;
}

static enum status
revoke_grant(struct publisher *publisher, struct grant_cursor *grant, uint64_t leaf)
{
    return apply_and_journal(publisher, (ProtobufCBinaryData){grant->name_count, grant->name},
                             leaf, 0);
}

enum status
grants_revoke_at(struct publisher *publisher, uint64_t leaf, const char *institution)
{
    struct grant_cursor grant = {0};
    for (;;) {
        TRY(next_grant(publisher, &grant));
        const struct view grantee = {grant.name + HANDLE_BYTES,
                                     grant.name_count - HANDLE_BYTES};
        if (grant.leaf == leaf && text_is(grantee, institution)) {
            return revoke_grant(publisher, &grant, leaf);
        }
    }
}

enum status
grants_until(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf,
             const char *institution, int64_t *until_s)
{
    uint8_t name[GRANT_NAME_BYTES_MAX];
    struct ledger_row row;
    struct view value = {NULL, 0};
    enum status st = ledger_get(txn, log, leaf, &row);
    if (st == STATUS_OK) {
        st = store_kv_get(txn, SPACE_RELEASE, text_view(network),
                          (struct view){name, grant_key(&row, institution, name)}, &value);
    }
    const bool granted = st == STATUS_OK && value.count == GRANT_VALUE_BYTES;
    *until_s = granted ? (int64_t)get_be64(value.bytes) : 0;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
grants_revoke_all(struct publisher *publisher, uint64_t leaf, size_t *count)
{
    uint8_t order[HANDLE_BYTES] = {0};
    struct grant_cursor grant = {0};
    struct ledger_row row;
    enum status st = ledger_get(publisher->txn, publisher->log, leaf, &row);
    if (st == STATUS_OK) {
        ledger_order(&row, order);
    } else if (st != STATUS_NOT_FOUND) {
        return st;
    }

    while ((st = next_grant(publisher, &grant)) == STATUS_OK) {
        const bool same_order = memcmp(grant.name, order, HANDLE_BYTES) == 0;
        if (grant.leaf == leaf || same_order) {
            TRY(revoke_grant(publisher, &grant, leaf));
            ++*count;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
