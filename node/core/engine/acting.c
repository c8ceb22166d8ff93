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
find_hosting(const struct engine *e, size_t count, const char *network, const char *member)
{
    for (const struct network *n = e->networks; n < e->networks + count; n++) {
        const bool is_meant = network[0] == '\0' || strcmp(network, n->name) == 0;
        if (is_meant && charter_ever_hosts(n->charter, e->institution, member)) {
            return n;
        }
    }
    return NULL;
}

const struct network *
acting_network_of(const struct engine *e, const char *network, const char *member)
{
    return find_hosting(e, e->network_count, network, member);
}

bool
acting_has_left(const struct engine *e, const char *member)
{
    for (const struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        const Hr__MemberRow *row = charter_member(n->charter, member);
        if (row != NULL && charter_is_member(row, engine_now_ms() / 1000)) {
            return false;
        }
    }
    return true;
}

bool
acting_admit(struct engine *e, const struct part_call *row, const struct call *call,
             struct call_sink *sink)
{
    if (json_says(call->args, "member", e->institution)) {
        (void)json_object_del(call->args, "member");
    }
    const char *member = acting_member(call);
    if (member[0] == '\0') {
        return true;
    }
    const size_t count = part_call_networks(row, e);
    const struct network *n = find_hosting(e, count, json_text(call->args, "network"), member);
    if (n == NULL && !acting_names_network(call->args) &&
        (n = find_hosting(e, count, "", member)) != NULL) {
        /* The clinic is not in the default network, so switch to its network. */
        json_set_text(call->args, "network", n->name);
    }
    if (n == NULL) {
        engine_fail(
            sink, CALL_FAILED, "{s:s,s:s}", "what", member, "why",
            _("this node does not host that institution; huren status lists its clinics"));
        return false;
    }
    /* The host's own commands still serve the patients of a clinic that has left. */
    const bool by_token = json_has_text(call->args, "token");
    if (by_token && !row->for_departed && acting_has_left(e, member)) {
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
acting_institution(const struct network *n, const char *member)
{
    return member[0] == '\0' ? n->engine->institution : member;
}

const uint8_t *
acting_key(const struct network *n, const char *member, uint8_t out[KEY_BYTES])
{
    return member_key(n->ledger_key, member, out);
}

void
acting_mark(Hr__ExchEntry *e, const char *member)
{
    parties_mark(e, member, NULL);
}

const Hr__MemberRow *
acting_next_clinic(const struct network *n, size_t *place)
{
    return n->charter == NULL ? NULL
                              : charter_next_hosted(n->charter, n->engine->institution, place);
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
senders_json(const struct engine *e)
{
    enum { SENDERS_MAX = 256 };
    struct view name = text_view(""), value;
    struct store_txn *txn;
    json_t *senders = json_object();
    if (store_begin_read(e->store, &txn) != STATUS_OK) {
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
acting_add_other_hosts(const struct network *n, const char *member, json_t *answer)
{
    char names[OTHER_HOSTS_CHARS];
    if (charter_other_hosts(n->charter, n->engine->institution, acting_institution(n, member),
                            names)[0] != '\0') {
        json_set_text(answer, "other_hosts", names);
    }
}

json_t *
acting_members_json(const struct engine *e)
{
    json_t *list = json_pack("[{s:s,s:s,s:[]}]", "institution", e->institution, "name",
                             e->config->name, "networks");
    bool is_hospital = false;
    for (const struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        const Hr__MemberRow *row = charter_member(n->charter, e->institution);
        if (row != NULL) {
            (void)json_array_append_new(json_object_get(json_array_get(list, 0), "networks"),
                                        json_string(n->name));
        }
        is_hospital = is_hospital || row == NULL || charter_is_hospital(row);
        if (row != NULL && row->n_hosts > 0) {
            json_set_flag(json_array_get(list, 0), "hosted", true);
            acting_add_other_hosts(n, "", json_array_get(list, 0));
        }
        for (size_t place = 0; (row = acting_next_clinic(n, &place)) != NULL;) {
            (void)json_array_append_new(
                list, json_pack("{s:s,s:s,s:b,s:b,s:[s]}", "institution", row->institution,
                                "name", row->name, "hosted", true, "left",
                                acting_has_left(e, row->institution), "networks", n->name));
            acting_add_other_hosts(n, row->institution,
                                   json_array_get(list, json_array_size(list) - 1));
        }
    }
    if (!is_hospital) {
        json_set_flag(json_array_get(list, 0), "no_hospital", true);
    }
    (void)json_object_set_new(json_array_get(list, 0), "senders", senders_json(e));
    return list;
}
