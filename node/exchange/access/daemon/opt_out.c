/* access/daemon/opt_out.c: takes a patient's opt-out or opt-in (publish/opt_out_act.h).
 *
 * Call "optout", args {network?, action: status|out|in, type, value, person_id?,
 * with_clinics?}: the state afterwards. Call "optout-confirm", args {network?}: the operator
 * has repeated what a lost seed recorded.
 */
#include "node/exchange/access/daemon/opt_out.h"

#include "node/exchange/access/daemon/choices.h"
#include "node/results/publish/daemon/assumptions.h"
#include "node/results/publish/opt_out_act.h"

#include "proto/base.h"
#include <sodium.h>

#include "node/core/charter/hosts.h"
#include "node/core/engine/fan_out.h"
#include "node/core/engine/rpc.h"
#include "node/core/engine/warnings.h"
#include "node/exchange/access/daemon/carried_opt_outs.h"
#include "node/exchange/access/daemon/move_preview.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/journal/rebuild.h"
#include "node/results/publish/relocation.h"
#include "store/kv.h"

struct opting {
    struct network *network;
    enum opt_out_action action;
    bool with_clinics;
    bool waits; /* The network is stalled, so a change must wait in the outbox. */
    char type[IDENTIFIER_CHARS_MAX + 1], value[IDENTIFIER_CHARS_MAX + 1];
    struct stated stated;
    struct opt_out_state state;
};

/* Log who recorded the opt-out or opt-in, so that the patient's list of accesses shows it. */
static enum status
log_change(struct opting *opting, const char *member, struct store_txn *txn)
{
    struct network *network = opting->network;
    uint8_t salt[STORE_SALT_BYTES];
    uint64_t index;
    Hr__Opened opened;
    Hr__ExchEntry entry =
        engine_opened_entry(&opened, network->engine->institution,
                            opting->action == OPT_OUT ? OPENED_OPTED_OUT : OPENED_OPTED_IN);
    Hr__Kept kept = HR__KEPT__INIT;
    acting_mark(&entry, member);
    kept.type = opting->type;
    kept.value = opting->value;
    kept.person = text_lend(opting->stated.person);
    kept.token = text_lend(opting->stated.token);
    randombytes_buf(salt, sizeof salt);
    TRY(engine_exch_log(network, txn, &entry, &index));
    return kept_put(txn, network->ledger_key, network->exch.id, index, salt, &kept);
}

/* Handle a request without publishing: answer from the stored state, and queue an opt-out or
 * opt-in in the outbox. */
static enum status
queue_for(struct opting *opting, const char *member, struct store_txn *txn,
          const Hr__Identifier *id)
{
    struct opt_out_state *state = &opting->state;
    struct opted_out *who = &state->patient.who;
    TRY(snapshot_linked(opting->network, member, txn, id, &state->patient));
    TRY(opted_out_ignore_ending(txn, opting->network->name, who));
    state->identifiers = who->count;
    if (opting->action == OPT_OUT_STATUS) {
        state->since_s = who->at_s;
        return STATUS_OK;
    }

    if (opting->action == OPT_OUT) {
        state->since_s = who->at_s != 0 ? who->at_s : engine_now_ms() / 1000;
    }

    state->changed =
        opting->action == OPT_OUT ? who->incomplete || who->at_s == 0 : who->at_s != 0;
    TRY(opted_out_note_ending(txn, opting->network->name, who, opting->action == OPT_IN));
    json_auto_t *request =
        json_pack("{s:s,s:s,s:s,s:s,s:s,s:b}", "type", opting->type, "value", opting->value,
                  "member", member, "person", opting->stated.person, "token",
                  opting->stated.token, "in", opting->action == OPT_IN);
    return outbox_put_opt_out(opting->network, txn, request);
}

static enum status
opt_for(struct opting *opting, const char *member, struct store_txn *txn)
{
    struct publisher *publisher;
    Hr__Identifier id = HR__IDENTIFIER__INIT;
    id.type = opting->type;
    id.value = opting->value;
    if (opting->waits || (opting->network->deleted && opting->action == OPT_OUT_STATUS)) {
        return queue_for(opting, member, txn, &id);
    }

    TRY(engine_publisher_for(opting->network, member, txn, &publisher));
    opting->state = (struct opt_out_state){.since_s = 0};
    TRY(snapshot_link_others(opting->network, publisher, &id, &opting->state.patient));
    TRY(opt_out_act(publisher, &id, opting->action, &opting->state));
    TRY(opted_out_note_ending(txn, opting->network->name, &opting->state.patient.who, false));
    if (opting->action == OPT_OUT && member[0] != '\0') {
        TRY(assumptions_obey_opt_out(opting->network, txn, &id));
    }

    const bool had_effect = opting->state.changed || opting->state.grants_ended > 0;
    return had_effect ? log_change(opting, member, txn) : STATUS_OK;
}

enum status
opt_out_record_queued(struct network *network, struct store_txn *txn, const json_t *request)
{
    struct opting opting = {.network = network,
                            .action = json_flag(request, "in") ? OPT_IN : OPT_OUT,
                            .stated = {.person = json_text(request, "person"),
                                       .token = json_text(request, "token")}};
    snprintf(opting.type, sizeof opting.type, "%s", json_text(request, "type"));
    snprintf(opting.value, sizeof opting.value, "%s", json_text(request, "value"));
    const enum status st = opt_for(&opting, json_text(request, "member"), txn);
    sodium_memzero(&opting, sizeof opting);
    return st;
}

static json_t *
answer_of(const struct opting *opting, const char *member, json_int_t clinics)
{
    const struct opt_out_state *state = &opting->state;
    json_t *answer = json_pack(
        "{s:s,s:b,s:o,s:b,s:I,s:I,s:I,s:I,s:I,s:I,s:o*}", "network", opting->network->name,
        "opted_out", state->since_s != 0, "since",
        engine_recall_time((uint64_t)state->since_s * 1000), "changed", state->changed,
        "identifiers", (json_int_t)state->identifiers, "reports", (json_int_t)state->reports,
        "restricted", (json_int_t)state->restricted, "copied", (json_int_t)state->copied,
        "unknown", (json_int_t)state->unknown, "grants_ended", (json_int_t)state->grants_ended,
        "clinics", opting->with_clinics ? json_integer(clinics) : NULL);
    json_object_set_new(answer, "documents", linked_masked(&state->patient));
    if (opting->waits) {
        json_object_set_new(answer, "waits_in", json_pack("[s]", opting->network->name));
    }
    if (opting->waits && opting->action == OPT_OUT_STATUS) {
        json_set_flag(answer, "uncertain", true);
    }

    acting_add_other_hosts(opting->network, member, answer);
    const Hr__MemberRow *clinic;
    for (size_t place = 0; opting->with_clinics &&
                           (clinic = acting_next_clinic(opting->network, &place)) != NULL;) {
        char names[OTHER_HOSTS_CHARS];
        if (charter_other_hosts(opting->network->charter, opting->network->engine->institution,
                                clinic->institution, names)[0] != '\0') {
            json_object_set_new(answer, "other_hosts",
                                json_sprintf("%s[%s] %s ", json_text(answer, "other_hosts"),
                                             clinic->name, names));
        }
    }
    return answer;
}

/* Build the answer for a deleted network.  Its counts of reports are 0, because this node no
 * longer serves them. */
static json_t *
answer_of_deleted(struct opting *opting, const char *member)
{
    struct opt_out_state *state = &opting->state;
    const bool has_copies = state->reports > 0 && opting->action == OPT_OUT;
    state->reports = state->restricted = state->copied = state->unknown = 0;
    json_t *answer = answer_of(opting, member, 0);
    json_object_set_new(answer, "networks", json_array());
    if (has_copies) {
        json_object_set_new(answer, "copies_in", json_pack("[s]", opting->network->name));
    }
    return answer;
}

/* Carry out a new request, as opposed to one that has waited in the outbox. */
static enum status
take_request(struct opting *opting, const char *member, struct store_txn *txn)
{
    TRY(opt_for(opting, member, txn));
    return opting->state.changed
               ? choices_count(opting->network, txn, &opting->state.patient.who)
               : STATUS_OK;
}

static enum status
write_opting(struct rpc *rpc, struct store_txn *txn)
{
    struct opting *opting = rpc->state;
    const Hr__MemberRow *clinic;
    size_t place = 0;
    json_int_t clinics = 0;
    while (opting->with_clinics &&
           (clinic = acting_next_clinic(opting->network, &place)) != NULL) {
        TRY(take_request(opting, clinic->institution, txn));
        clinics++;
    }
    TRY(take_request(opting, rpc->member, txn));
    return rpc_answer(rpc, opting->network->deleted ? answer_of_deleted(opting, rpc->member)
                                                    : answer_of(opting, rpc->member, clinics));
}

static enum opt_out_action
action_named(const char *name)
{
    if (strcmp(name, "out") == 0) {
        return OPT_OUT;
    }
    return strcmp(name, "in") == 0 ? OPT_IN : OPT_OUT_STATUS;
}

/* Return whether a new request must be queued: the network cannot publish, or an earlier
 * request is still queued and would later undo the new one.  That never holds for a deleted
 * network, or one without a key. */
static bool
is_stalled(struct network *network, struct store_txn *txn)
{
    return network->current_key != NULL && !network->deleted &&
           (!engine_can_publish(network) || outbox_has_request(network, txn));
}

/* Return whether the named network, or any network if none is named, can serve the caller
 * now. */
static bool
has_running_network(const struct rpc *rpc, struct store_txn *txn)
{
    struct engine *engine = rpc->engine;
    const char *named = json_text(rpc->args, "named_network");
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        const bool is_meant = named[0] == '\0' || strcmp(named, network->name) == 0;
        if (is_meant && network->current_key != NULL && !is_stalled(network, txn) &&
            charter_ever_hosts(network->charter, engine->institution,
                               acting_institution(network, rpc->member))) {
            return true;
        }
    }
    return false;
}

static enum status
read_opting(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    struct opting *opting = rpc->state;
    const char *type = json_text(rpc->args, "type");
    opting->action = action_named(json_text(rpc->args, "action"));
    opting->waits = is_stalled(network, txn);
    const bool may_wait = opting->action == OPT_OUT || has_running_network(rpc, txn);
    if (opting->waits && !may_wait) {
        const char *why =
            _("this node is waiting for its witnesses after a restore or a crash. It takes a "
              "new opt-out, but cannot read or lift one until huren status says signing");
        return rpc_refuse(rpc, 2, CALL_NOT_CHANGED, json_pack("{s:s}", "why", why));
    }
    if (!opting->waits && !network->deleted && !engine_may_publish(network, rpc->sink)) {
        return STATUS_REFUSED;
    }

    opting->network = network;
    opting->with_clinics = opting->action == OPT_OUT && rpc->member[0] == '\0' &&
                           json_flag(rpc->args, "with_clinics");
    const char *why =
        strlen(type) >= sizeof opting->type
            ? ""
            : engine_identifier(network, type, json_text(rpc->args, "value"), opting->value);
    if (why != NULL) {
        return rpc_refuse(rpc, 2, CALL_PATIENT_NUMBER, json_pack("{s:s}", "why", why));
    }

    memcpy(opting->type, type, strlen(type) + 1);
    return engine_stated(network, rpc->args, &opting->stated, rpc->sink) ? STATUS_OK
                                                                         : rpc_end(rpc, 2);
}

/* Add one network's answer to the total.  A report counts once per network, but a call that
 * names a network gets only that network's report counts. */
static void
combine(json_t *all, json_t *objects, const json_t *args)
{
    json_t *one = json_array_get(objects, 0), *sum = json_array_get(all, 0);
    if (sum != NULL && json_flag(one, "opted_out") != json_flag(sum, "opted_out")) {
        json_t *unaware = json_flag(one, "opted_out") ? sum : one;
        json_set_number(unaware, "copied",
                        json_number(unaware, "reports") - json_number(unaware, "restricted"));
    }
    if (sum != NULL) {
        json_object_del(one, "identifiers");
    }
    if (sum != NULL && json_has_text(args, "named_network")) {
        json_object_del(one, "reports");
        json_object_del(one, "restricted");
    }

    json_object_update_missing_new(
        one, json_pack("{s:[s]}", "networks", json_text(args, "network")));
    fan_out_sum(all, objects, args);
}

/* ---- after a lost seed or a change of host ---- */

static enum status
write_confirmed(struct rpc *rpc, struct store_txn *txn)
{
    struct network *network = rpc->network;
    if (!engine_may_publish(network, rpc->sink)) {
        return STATUS_REFUSED;
    }

    const Hr__MemberRow *row =
        charter_member(network->charter, acting_institution(network, rpc->member));
    bool moved = false, lost = false;
    TRY(relocation_is_open(txn, engine_publish_context(network), row, &moved));
    if (moved) {
        TRY(relocation_confirm(txn, engine_publish_context(network), row));
    }
    if (rpc->member[0] == '\0') {
        TRY(rebuild_is_incomplete(txn, network->name, &lost));
        TRY(rebuild_confirm(txn, network->name));
        const enum status st =
            store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(REQUESTS_APART_NAME));
        lost |= st == STATUS_OK;
        TRY(none_is_fine(st));
    }

    return rpc_answer(
        rpc, json_pack("{s:s,s:b}", "network", network->name, "changed", moved || lost));
}

/* Confirm only that the requests from before the upgrade were entered again. */
static enum status
write_repeated(struct rpc *rpc, struct store_txn *txn)
{
    (void)rpc;
    return none_is_fine(
        store_kv_drop(txn, SPACE_HOME, text_view(""), text_view(REQUESTS_APART_NAME)));
}

static void
warn_of_move(const struct network *network, struct store_txn *txn, const Hr__MemberRow *row,
             json_t *status)
{
    bool is_open = false;
    if (relocation_is_open(txn, engine_publish_context(network), row, &is_open) == STATUS_OK &&
        is_open) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "journal", .command = "huren help hosting",
                                       .in_alarms = true},
                      "%s: %s", row->institution, obstacle_text(OBSTACLE_NEW_HOST));
    }
}

static void
inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    bool lost = false;
    if (rebuild_is_incomplete(txn, network->name, &lost) == STATUS_OK && lost) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "journal", .command = "huren help init",
                                       .in_alarms = true},
                      "%s", engine_journal_lost_text());
    }

    const Hr__MemberRow *row = charter_member(network->charter, network->engine->institution);
    for (size_t place = 0; row != NULL; row = acting_next_clinic(network, &place)) {
        warn_of_move(network, txn, row, status);
    }

    carried_warn(network, txn, status);
    if (network == network->engine->networks &&
        store_kv_get(txn, SPACE_HOME, text_view(""), text_view(REQUESTS_APART_NAME),
                     &(struct view){0}) == STATUS_OK) {
        warning_raise(
            status, ENDS_ON("/todo/requests"),
            (struct warning){WARNING_SOON, "opt_out_networks", .command = "huren help optout"},
            "%s",
            _("Before the upgrade, each opt-out and erasure held in one network only, so "
              "another network may still share these patients' results. Enter them again with "
              "huren optout out and huren erase, and then run huren optout confirm."));
    }
}

static const struct part_call calls[] = {
    {"optout", .read = read_opting, .write = write_opting, .purpose = STORE_EXCHANGE,
     .bytes = 1 << 20, .state_bytes = sizeof(struct opting), .failure = CALL_NOT_CHANGED,
     .for_clinics = true, .for_deleted = true,
     .fan_out = &(const struct fan_out){combine, .even_if_named = true, .needs_key = true,
                                        .answers_in_part = true}},
    {"optout-confirm", .write = write_confirmed, .purpose = STORE_EXCHANGE, .bytes = 4096,
     .failure = CALL_NOT_CHANGED, .for_clinics = true,
     .fan_out = &(const struct fan_out){fan_out_sum, .even_if_named = true, .needs_key = true}},
    {"optout-repeated", .write = write_repeated, .purpose = STORE_EXCHANGE, .bytes = 4096,
     .failure = CALL_NOT_CHANGED, .appends_no_entry = true},
    {"optout-revision", .read = choices_call, .appends_no_entry = true, .for_clinics = true},
    {"optout-carried", .read = carried_call, .for_clinics = true,
     .fan_out = &(const struct fan_out){fan_out_unite, .needs_key = true}},
    {"move-preview", .read = move_preview_call, .for_clinics = true,
     .fan_out = &(const struct fan_out){fan_out_sum, .even_if_named = true, .needs_key = true}},
    {0}};

const struct part engine_opt_out_part = {.calls = calls, .inspect = inspect};
