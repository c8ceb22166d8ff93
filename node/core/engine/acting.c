#include "node/core/engine/acting.h"

#include "node/core/charter/hosts.h"
#include "node/core/logs/member.h"
#include "node/core/logs/parties.h"
#include "proto/base.h"
#include "store/kv.h"

bool
acting_names_network(const json_t *args)
{
    return json_has_text(args, "network") && !json_flag(args, "default_network");
}

static const struct network *
find_hosting(const struct engine *engine, size_t count, const char *network, const char *member)
{
    for (const struct network *candidate = engine->networks;
         candidate < engine->networks + count; candidate++) {
        const bool is_meant = network[0] == '\0' || strcmp(network, candidate->name) == 0;
        if (is_meant && charter_ever_hosts(candidate->charter, engine->institution, member)) {
            return candidate;
        }
    }
    return NULL;
}

const struct network *
acting_network_of(const struct engine *engine, const char *network, const char *member)
{
    return find_hosting(engine, engine->network_count, network, member);
}

bool
acting_has_left(const struct engine *engine, const char *member)
{
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        const Hr__MemberRow *row = charter_member(network->charter, member);
        if (row != NULL && charter_is_member(row, engine_now_ms() / 1000)) {
            return false;
        }
    }
    return true;
}

bool
acting_admit(struct engine *engine, const struct part_call *row, const struct call *call,
             struct call_sink *sink)
{
    if (json_says(call->args, "member", engine->institution)) {
        (void)json_object_del(call->args, "member");
    }

    const char *member = acting_member(call);
    if (member[0] == '\0') {
        return true;
    }

    const size_t count = part_call_networks(row, engine);
    const struct network *network =
        find_hosting(engine, count, json_text(call->args, "network"), member);
    if (network == NULL && !acting_names_network(call->args) &&
        (network = find_hosting(engine, count, "", member)) != NULL) {
        /* The clinic is not in the default network, so switch to its network. */
        json_set_text(call->args, "network", network->name);
    }
    if (network == NULL) {
        engine_fail(
            sink, CALL_FAILED, "{s:s,s:s}", "what", member, "why",
            _("this node does not host that institution; huren status lists its clinics"));
        return false;
    }

    /* The host's own commands still serve the patients of a clinic that has left. */
    const bool by_token = json_has_text(call->args, "token");
    if (by_token && !row->for_departed && acting_has_left(engine, member)) {
        engine_fail(sink, CALL_FAILED, "{s:s,s:s}", "what", member, "why",
                    _("this clinic has left the network, so its tokens have ended"));
        return false;
    }
    if (!row->for_clinics) {
        engine_fail(sink, CALL_FAILED, "{s:s,s:s}", "what", member, "why",
                    _("only the host can do this, because it concerns the whole node"));
        return false;
    }
    return true;
}

const char *
acting_member(const struct call *call)
{
    return json_text(call->args, "member");
}

const char *
acting_institution(const struct network *network, const char *member)
{
    return member[0] == '\0' ? network->engine->institution : member;
}

const uint8_t *
acting_key(const struct network *network, const char *member, uint8_t out[KEY_BYTES])
{
    return member_key(network->ledger_key, member, out);
}

void
acting_mark(Hr__ExchEntry *entry, const char *member)
{
    parties_mark(entry, member, NULL);
}

const Hr__MemberRow *
acting_next_clinic(const struct network *network, size_t *place)
{
    return network->charter == NULL
               ? NULL
               : charter_next_hosted(network->charter, network->engine->institution, place);
}

enum status
acting_note_sender(struct store_txn *txn, const char *sender)
{
    const struct view none = text_view(""), name = text_view(sender);
    struct view value;
    if (name.count == 0 || name.count > STORE_KV_NAME_BYTES_MAX) {
        return STATUS_OK;
    }
    const enum status st = store_kv_get(txn, SPACE_SENDERS, none, name, &value);
    return st == STATUS_NOT_FOUND ? store_kv_put(txn, SPACE_SENDERS, none, name, none) : st;
}

/* Return an object whose keys are the senders that acting_note_sender stored, up to
 * SENDERS_MAX. */
static json_t *
senders_json(const struct engine *engine)
{
    enum { SENDERS_MAX = 256 };
    struct view name = text_view(""), value;
    struct store_txn *txn;
    json_t *senders = json_object();
    if (store_begin_read(engine->store, &txn) != STATUS_OK) {
        return senders;
    }
    while (json_object_size(senders) < SENDERS_MAX &&
           store_kv_next(txn, SPACE_SENDERS, text_view(""), name, &name, &value) == STATUS_OK) {
        (void)json_object_setn_new(senders, (const char *)name.bytes, name.count, json_true());
    }
    store_abort(txn);
    return senders;
}

void
acting_add_other_hosts(const struct network *network, const char *member, json_t *answer)
{
    char names[OTHER_HOSTS_CHARS];
    if (charter_other_hosts(network->charter, network->engine->institution,
                            acting_institution(network, member), names)[0] != '\0') {
        json_set_text(answer, "other_hosts", names);
    }
}

json_t *
acting_members_json(const struct engine *engine)
{
    json_t *list = json_pack("[{s:s,s:s,s:[]}]", "institution", engine->institution, "name",
                             engine->config->name, "networks");
    bool is_hospital = false;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        const Hr__MemberRow *row = charter_member(network->charter, engine->institution);
        if (row != NULL) {
            (void)json_array_append_new(json_object_get(json_array_get(list, 0), "networks"),
                                        json_string(network->name));
        }
        is_hospital = is_hospital || row == NULL || charter_is_hospital(row);
        if (row != NULL && row->n_hosts > 0) {
            json_set_flag(json_array_get(list, 0), "hosted", true);
            acting_add_other_hosts(network, "", json_array_get(list, 0));
        }
        for (size_t place = 0; (row = acting_next_clinic(network, &place)) != NULL;) {
            (void)json_array_append_new(
                list, json_pack("{s:s,s:s,s:b,s:b,s:[s]}", "institution", row->institution,
                                "name", row->name, "hosted", true, "left",
                                acting_has_left(engine, row->institution), "networks",
                                network->name));
            acting_add_other_hosts(network, row->institution,
                                   json_array_get(list, json_array_size(list) - 1));
        }
    }

    if (!is_hospital) {
        json_set_flag(json_array_get(list, 0), "no_hospital", true);
    }

    (void)json_object_set_new(json_array_get(list, 0), "senders", senders_json(engine));
    return list;
}
