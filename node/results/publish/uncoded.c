#include "node/results/publish/uncoded.h"

#include "node/results/publish/stand_in.h"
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
uncoded_note(struct publisher *p, const struct ledger_row *row, const Hr__Report *report)
{
    uint8_t name[LEAF_BYTES];
    bool lacks = p->uncoded;
    for (size_t i = 0; !lacks && i < report->n_items; i++) {
        lacks = report->items[i]->code[0] == '\0';
    }
    if (!lacks || stand_in_is(report->report_id)) {
        return STATUS_OK;
    }
    return store_kv_put(p->txn, p->uncoded ? SPACE_UNCODED : SPACE_SET_ASIDE,
                        text_view(p->context->network), name_of(row->leaf, name),
                        (struct view){row->person, HANDLE_BYTES});
}

bool
uncoded_has(struct publisher *p, uint64_t leaf)
{
    uint8_t name[LEAF_BYTES];
    struct view person;
    return store_kv_get(p->txn, SPACE_UNCODED, text_view(p->context->network),
                        name_of(leaf, name), &person) != STATUS_NOT_FOUND;
}

bool
uncoded_is_aside(struct publisher *p, uint64_t leaf)
{
    uint8_t name[LEAF_BYTES];
    struct view person;
    return store_kv_get(p->txn, SPACE_SET_ASIDE, text_view(p->context->network),
                        name_of(leaf, name), &person) != STATUS_NOT_FOUND;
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
