#include "node/exchange/lookup/cli/typed_answer.h"

#include "node/exchange/lookup/answer/sharing.h"
#include "node/exchange/order/lines.h"
#include "node/results/import/cli/orders.h"
#include "node/results/rules/cli/packs.h"

/* The catalog, and the packs by which an answer was decided. */
static const struct policy_set *
packs_of(struct cli *cli, const Hr__Answer__Lookup *a)
{
    struct policy_set *set = packs_kept();
    policy_set_prefer(set, NULL);
    for (size_t i = 0; i < a->n_results; i++) {
        for (size_t k = 0; k < a->results[i]->n_decisions; k++) {
            const ProtobufCBinaryData hash = a->results[i]->decisions[k]->pack_hash;
            if (hash.len == HASH_BYTES) {
                packs_need(cli, hash.data);
            }
        }
    }
    return set;
}

enum status
typed_answer_read(struct cli *cli, struct view bytes, struct order_answer *out)
{
    Hr__Answer__Lookup *a =
        hr__answer__lookup__unpack(&out->box.arena.allocator, bytes.count, bytes.bytes);
    TRY(a == NULL ? STATUS_NO_MEMORY : sharing_unfold(a, &out->box.arena));
    if (text_has(bytes, NETWORK_ITEM_PREFIX)) {
        (void)packs_tables(cli);
    }

    struct lookup_told told;
    TRY(lookup_told_open(a, packs_of(cli, a), &out->box.arena, &told));
    out->found = a;
    out->told = told;
    return STATUS_OK;
}

json_t *
typed_answer_lines(struct cli *cli, const struct order_answer *answer, const json_t *items)
{
    bool has_names = false; /* Catalog codes need no book, which is slow to load. */
    JSON_EACH (given, items) {
        has_names |= policy_set_item(answer->told.policy, json_string_value(given)) == NULL;
    }
    return order_divide(has_names ? orders_kept(cli) : NULL, items, false, answer->told.answer);
}
