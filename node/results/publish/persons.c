#include "node/results/publish/persons.h"

#include "proto/base.h"

#include "node/results/publish/numbers.h"
#include "proto/bigend.h"
#include "store/kv.h"

enum { LEAF_AT = 2, SEALED_AT = LEAF_AT + 8 };

static enum status
read_row(struct store_txn *txn, const char *network, const uint8_t *person, struct view *value)
{
    TRY(store_kv_get(txn, SPACE_PERSONS, text_view(network),
                     (struct view){person, HANDLE_BYTES}, value));
    const bool fits =
        value->count > SEALED_AT && value->count <= SEALED_AT + PERSONS_SEALED_BYTES_MAX;
    return fits ? STATUS_OK : STATUS_CORRUPT;
}

enum status
persons_get(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
            struct view *sealed)
{
    TRY(read_row(txn, network, person, sealed));
    *sealed = view_from(*sealed, SEALED_AT);
    return STATUS_OK;
}

enum status
persons_put(struct store_txn *txn, const char *network, const struct ledger_row *row,
            struct view sealed)
{
    uint8_t value[SEALED_AT + PERSONS_SEALED_BYTES_MAX];
    struct view old;
    const enum status st = read_row(txn, network, row->person, &old);
    if (st == STATUS_OK ? get_be16(old.bytes) >= row->day : st != STATUS_NOT_FOUND) {
        return st;
    }
    if (sealed.count > PERSONS_SEALED_BYTES_MAX) {
        return STATUS_CORRUPT;
    }

    put_be16(value, row->day);
    put_be64(value + LEAF_AT, row->leaf);
    memcpy(value + SEALED_AT, sealed.bytes, sealed.count);
    return store_kv_put(txn, SPACE_PERSONS, text_view(network),
                        (struct view){row->person, HANDLE_BYTES},
                        (struct view){value, SEALED_AT + sealed.count});
}

enum status
persons_note(struct publisher *publisher, const struct ledger_row *row,
             const Hr__Identifier *id)
{
    Hr__KnownPerson *known;
    TRY(numbers_seal(publisher, id, &known));
    return persons_put(publisher->txn, publisher->context->network, row,
                       (struct view){known->sealed.data, known->sealed.len});
}

enum status
persons_forget(struct publisher *publisher, const struct ledger_row *row)
{
    struct view value;
    const enum status st =
        read_row(publisher->txn, publisher->context->network, row->person, &value);
    if (st != STATUS_OK || get_be64(value.bytes + LEAF_AT) != row->leaf) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return store_kv_drop(publisher->txn, SPACE_PERSONS, text_view(publisher->context->network),
                         (struct view){row->person, HANDLE_BYTES});
}
