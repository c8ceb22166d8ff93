#include "node/results/publish/carried.h"

#include "proto/base.h"

#include "node/results/publish/persons.h"
#include "store/kv.h"

struct name {
    uint8_t prefix[8], person[HANDLE_BYTES];
};

static struct view
carried_key(const uint8_t *person, struct name *out)
{
    memcpy(out->prefix, "carried/", sizeof out->prefix);
    memcpy(out->person, person, HANDLE_BYTES);
    return (struct view){(const uint8_t *)out, sizeof *out};
}

enum status
carried_has(struct store_txn *txn, const char *network, const uint8_t *person)
{
    struct name name;
    return store_kv_get(txn, SPACE_HOME, text_view(network), carried_key(person, &name),
                        &(struct view){0});
}

enum status
carried_drop(struct store_txn *txn, const char *network, const uint8_t *person)
{
    struct name name;
    return none_is_fine(
        store_kv_drop(txn, SPACE_HOME, text_view(network), carried_key(person, &name)));
}

enum status
carried_next(struct store_txn *txn, const char *network, uint8_t person[HANDLE_BYTES],
             const char **member, struct view *sealed)
{
    struct name name;
    struct view next, value;
    TRY(store_kv_next(txn, SPACE_HOME, text_view(network), carried_key(person, &name), &next,
                      &value));
    if (next.count != sizeof name || memcmp(next.bytes, name.prefix, sizeof name.prefix) != 0) {
        return STATUS_NOT_FOUND;
    }
    if (memchr(value.bytes, 0, value.count) == NULL) {
        return STATUS_CORRUPT;
    }
    memcpy(person, next.bytes + sizeof name.prefix, HANDLE_BYTES);
    *member = (const char *)value.bytes;
    *sealed = view_from(value, strlen(*member) + 1);
    return STATUS_OK;
}

static enum status
put_carried_row(struct publisher *publisher, const uint8_t *person, struct view sealed)
{
    struct name name;
    uint8_t value[INSTITUTION_CHARS_MAX + 1 + PERSONS_SEALED_BYTES_MAX];
    const size_t at = strlen(publisher->context->member) + 1;
    TRY(at + sealed.count <= sizeof value ? STATUS_OK : STATUS_CORRUPT);
    memcpy(value, publisher->context->member, at);
    memcpy(value + at, sealed.bytes, sealed.count);
    return store_kv_put(publisher->txn, SPACE_HOME, text_view(publisher->context->network),
                        carried_key(person, &name), (struct view){value, at + sealed.count});
}

enum status
carried_apply(struct publisher *publisher, const Hr__OptOut *item)
{
    const size_t count = item->n_persons;
    for (size_t i = 0; i < count; i++) {
        TRY(item->persons[i].len == HANDLE_BYTES ? STATUS_OK : STATUS_CORRUPT);
    }

    const bool is_carried =
        count > 1 &&
        memcmp(item->persons[0].data, item->persons[count - 1].data, HANDLE_BYTES) == 0;
    for (size_t i = 0; i < count; i++) {
        if (!is_carried) {
            TRY(carried_drop(publisher->txn, publisher->context->network,
                             item->persons[i].data));
        } else if (carried_has(publisher->txn, publisher->context->network,
                               item->persons[i].data) == STATUS_OK) {
            /* The opt-out is already listed; this item only adds an identity document. */
            return STATUS_OK;
        }
    }

    return is_carried ? put_carried_row(publisher, item->persons[0].data, text_view(""))
                      : STATUS_OK;
}

enum status
carried_identify(struct publisher *publisher, const Hr__PatientNumber *moved)
{
    const Hr__KnownPerson *owner =
        moved == NULL || moved->n_owner == 0 ? NULL : moved->owner[0];
    if (owner == NULL || owner->person.len != HANDLE_BYTES || owner->sealed.len == 0) {
        return STATUS_OK;
    }
    enum status st =
        carried_has(publisher->txn, publisher->context->network, owner->person.data);
    THEN(st, put_carried_row(publisher, owner->person.data,
                             (struct view){owner->sealed.data, owner->sealed.len}));
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
