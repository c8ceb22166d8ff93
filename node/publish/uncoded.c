#include "node/publish/uncoded.h"

#include <stdlib.h>
#include <string.h>

#include "node/publish/numbers.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "store/kv.h"

enum { LEAF_BYTES = 8 };

static struct view
name_of(uint64_t leaf, uint8_t out[LEAF_BYTES])
{
    put_be64(out, leaf);
    return (struct view){out, LEAF_BYTES};
}

enum status
uncoded_note(struct publisher *p, uint64_t leaf, const Hr__Identifier *id,
             const Hr__Report *report)
{
    uint8_t name[LEAF_BYTES];
    Hr__KnownPerson *person;
    bool lacks = p->uncoded;
    for (size_t i = 0; !lacks && i < report->n_items; i++) {
        lacks = report->items[i]->code[0] == '\0';
    }
    if (!lacks) {
        return STATUS_OK;
    }
    enum status st = numbers_seal(p, id, &person);
    return st == STATUS_OK
               ? store_kv_put(p->txn, p->uncoded ? SPACE_UNCODED : SPACE_SET_ASIDE,
                              text_view(p->context->network), name_of(leaf, name),
                              (struct view){person->sealed.data, person->sealed.len})
               : st;
}

bool
uncoded_has(struct publisher *p, uint64_t leaf)
{
    uint8_t name[LEAF_BYTES];
    struct view sealed;
    return store_kv_get(p->txn, SPACE_UNCODED, text_view(p->context->network),
                        name_of(leaf, name), &sealed) != STATUS_NOT_FOUND;
}

enum status
uncoded_drop(struct publisher *p, uint64_t leaf, bool *was_noted)
{
    uint8_t name[LEAF_BYTES];
    enum status st = store_kv_drop(p->txn, SPACE_UNCODED, text_view(p->context->network),
                                   name_of(leaf, name));
    *was_noted = st == STATUS_OK;
    if (st == STATUS_NOT_FOUND) {
        st = store_kv_drop(p->txn, SPACE_SET_ASIDE, text_view(p->context->network),
                           name_of(leaf, name));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
uncoded_set_aside(struct publisher *p, uint64_t leaf)
{
    uint8_t bytes[LEAF_BYTES];
    const struct view network = text_view(p->context->network), name = name_of(leaf, bytes);
    struct view sealed;
    enum status st = store_kv_get(p->txn, SPACE_UNCODED, network, name, &sealed);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    uint8_t *copy = malloc(sealed.count + 1); /* a write may move the store's bytes */
    if (copy == NULL) {
        return STATUS_NO_MEMORY;
    }
    memcpy(copy, sealed.bytes, sealed.count);
    st =
        store_kv_put(p->txn, SPACE_SET_ASIDE, network, name, (struct view){copy, sealed.count});
    free(copy);
    return st == STATUS_OK ? store_kv_drop(p->txn, SPACE_UNCODED, network, name) : st;
}

/* These rows belong to no network, so that the rows of a network are all leaves. */
enum status
uncoded_checked(struct store_txn *txn, const char *network, uint64_t *items)
{
    return store_kv_get_u64(txn, SPACE_SET_ASIDE, text_view(""), text_view(network), items);
}

enum status
uncoded_set_checked(struct store_txn *txn, const char *network, uint64_t items)
{
    return store_kv_put_u64(txn, SPACE_SET_ASIDE, text_view(""), text_view(network), items);
}
