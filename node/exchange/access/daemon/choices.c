#include "node/exchange/access/daemon/choices.h"

#include <sodium.h>

#include "node/core/engine/acting.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/results/publish/carried.h"
#include "store/kv.h"

static const char prefix[] = "choices/";

struct row_name {
    uint8_t prefix[sizeof prefix - 1], person[HANDLE_BYTES];
};

static struct view
name_of(const uint8_t person[HANDLE_BYTES], struct row_name *out)
{
    memcpy(out->prefix, prefix, sizeof out->prefix);
    memcpy(out->person, person, HANDLE_BYTES);
    return (struct view){(const uint8_t *)out, sizeof *out};
}

enum status
choices_count(const struct network *network, struct store_txn *txn, const struct opted_out *who)
{
    for (size_t i = 0; i < who->count; i++) {
        struct row_name buffer;
        const struct view name = name_of(who->persons[i], &buffer);
        uint64_t count;
        TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(network->name), name, &count));
        TRY(store_kv_put_u64(txn, SPACE_HOME, text_view(network->name), name, count + 1));
    }
    return STATUS_OK;
}

static enum status
add_network(const struct network *network, struct store_txn *txn, const char *member,
            const Hr__Identifier *id, json_t *answer)
{
    uint8_t key[KEY_BYTES], person[HANDLE_BYTES];
    struct row_name buffer;
    uint64_t count;
    identity_person(acting_key(network, member, key), id, person);
    sodium_memzero(key, sizeof key);
    TRY(store_kv_get_u64(txn, SPACE_HOME, text_view(network->name), name_of(person, &buffer),
                         &count));

    json_set_number(answer, "revision", json_number(answer, "revision") + (json_int_t)count);
    if (carried_has(txn, network->name, person) == STATUS_OK) {
        json_set_flag(answer, "carried", true);
    }
    return STATUS_OK;
}

enum status
choices_call(struct rpc *rpc, struct store_txn *txn)
{
    char value[IDENTIFIER_CHARS_MAX + 1];
    const Hr__Identifier id = {.type = text_lend(json_text(rpc->args, "type")), .value = value};
    const char *why =
        engine_identifier(rpc->network, id.type, json_text(rpc->args, "value"), value);
    if (why != NULL) {
        return rpc_refuse(rpc, 2, CALL_PATIENT_NUMBER, json_pack("{s:s}", "why", why));
    }

    json_auto_t *answer = json_object();
    enum status st = STATUS_OK;
    for (size_t i = 0; i < engine_stored_count(rpc->engine); i++) {
        THEN(st, add_network(&rpc->engine->networks[i], txn, rpc->member, &id, answer));
    }
    sodium_memzero(value, sizeof value);
    TRY(st);
    return rpc_answer(rpc, json_incref(answer));
}
