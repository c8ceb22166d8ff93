#include "node/publish/uncoded.h"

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
uncoded_note(struct publisher *p, uint64_t leaf, const Hr__Identifier *id)
{
    uint8_t name[LEAF_BYTES];
    Hr__KnownPerson *person;
    enum status st = numbers_seal(p, id, &person);
    return st == STATUS_OK
               ? store_kv_put(p->txn, SPACE_UNCODED, text_view(p->context->network),
                              name_of(leaf, name),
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
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
