#include "node/exchange/lookup/daemon/patient_grants.h"

#include <sodium.h>

#include "node/core/charter/hosts.h"
#include "node/core/engine/acting.h"
#include "node/core/engine/fan_out.h"
#include "node/core/engine/rpc.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/daemon/own_results.h"
#include "node/results/publish/daemon/report_name.h"
#include "node/results/publish/journal/grants.h"
#include "node/results/publish/journal/opt_out.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "store/kv.h"

extern const struct part engine_patient_grants_part;

static int64_t *
revoked_ms_of(const struct network *network)
{
    return engine_state(network->engine, &engine_patient_grants_part);
}

enum status
patient_grants_log(struct network *network, struct store_txn *txn, const struct stated *by,
                   const struct grant_change *change)
{
    const bool revokes = change->until_s == 0;
    Hr__Opened opened;
    Hr__ExchEntry entry = engine_opened_entry(&opened, network->engine->institution,
                                              revokes ? OPENED_GRANT_REVOKED : OPENED_GRANTED);
    acting_mark(&entry, by->member);
    if (revokes) {
        *revoked_ms_of(network) = engine_now_ms();
    }

    Hr__Kept kept = HR__KEPT__INIT;
    kept.type = text_lend(change->type);
    kept.value = text_lend(change->value);
    kept.report = text_lend(change->report_id);
    kept.grantee = text_lend(change->grantee);
    kept.granted_until = change->until_s;
    kept.person = text_lend(by->person);
    kept.token = text_lend(by->token);

    uint8_t salt[STORE_SALT_BYTES];
    uint64_t index;
    randombytes_buf(salt, sizeof salt);
    TRY(engine_exch_log(network, txn, &entry, &index));
    return kept_put(txn, network->ledger_key, network->exch.id, index, salt, &kept);
}

/* ---- the call ---- */

static json_t *
institution_json(const struct network *network, const char *institution)
{
    const Hr__MemberRow *member = charter_member(network->charter, institution);
    return json_pack("{s:s,s:s}", "institution", institution, "name",
                     member == NULL ? institution : member->name);
}

/* Append the current grants of an order.  Their keys begin with its handle (grants.h). */
static enum status
list_grants(const struct network *network, struct store_txn *txn,
            const uint8_t order[HANDLE_BYTES], json_t *grants)
{
    struct view name = {order, HANDLE_BYTES}, value;
    enum status st;
    while ((st = store_kv_next(txn, SPACE_RELEASE, text_view(network->name), name, &name,
                               &value)) == STATUS_OK) {
        if (name.count <= HANDLE_BYTES || name.count > GRANT_NAME_BYTES_MAX ||
            value.count != GRANT_VALUE_BYTES) {
            return STATUS_CORRUPT;
        }
        if (memcmp(name.bytes, order, HANDLE_BYTES) != 0) {
            break;
        }

        char grantee[INSTITUTION_CHARS_MAX + 1] = "";
        memcpy(grantee, name.bytes + HANDLE_BYTES, name.count - HANDLE_BYTES);
        const int64_t until_s = (int64_t)get_be64(value.bytes);
        if (until_s > engine_now_ms() / 1000) {
            json_t *grant = institution_json(network, grantee);
            json_set_number(grant, "until", until_s);
            json_array_append_new(grants, grant);
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* A grant covers a whole order, so each order is listed once.  `orders` has those so far. */
static enum status
add_report(const struct rpc *rpc, struct store_txn *txn, const struct candidate *candidate,
           json_t *orders, json_t *answer)
{
    const struct network *network = rpc->network;
    struct ledger_row row;
    bool is_opted_out;
    TRY(ledger_get(txn, candidate->log, candidate->leaf, &row));
    TRY(opt_out_covers(txn, network->name, candidate->log, candidate->leaf, &is_opted_out));

    uint8_t order[HANDLE_BYTES];
    char key[2 * HANDLE_BYTES + 1];
    ledger_order(&row, order);
    sodium_bin2hex(key, sizeof key, order, sizeof order);
    if (row.type == LEDGER_ERASED || (!candidate->held && !is_opted_out) ||
        json_flag(orders, key)) {
        return STATUS_OK;
    }

    json_set_flag(orders, key, true);
    json_set_flag(answer, "opted_out", is_opted_out || json_flag(answer, "opted_out"));
    json_t *report = json_pack("{s:I,s:[]}", "leaf", (json_int_t)candidate->leaf, "grants");
    report_name_add(network, txn, rpc->member, report);
    json_array_append_new(json_object_get(answer, "reports"), report);
    return list_grants(network, txn, order, json_object_get(report, "grants"));
}

static enum status
add_reports(const struct rpc *rpc, struct store_txn *txn, const char *value, json_t *answer)
{
    struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX];
    struct candidates found = {.at = NULL};
    uint16_t today = 0;
    TRY(token_day_of_ms(engine_now_ms(), &today));
    enum status st = own_results_find(
        rpc->network, txn, rpc->member, json_text(rpc->args, "type"), value,
        token_quarter_of_day(0), token_quarter_of_day(today) + 1, keys, &found);
    sodium_memzero(keys, sizeof keys);

    json_auto_t *orders = json_object();
    for (size_t i = found.count; st == STATUS_OK && i-- > 0;) {
        const struct candidate *candidate = &found.at[i];
        if (candidate->log == rpc->network->pub.id && candidate->state == CANDIDATE_LIVE &&
            candidate->waits_s == 0) {
            st = add_report(rpc, txn, candidate, orders, answer);
        }
        /* After a restore, an entry lacks its row until its report is resent. */
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    candidates_free(&found);
    return st;
}

static json_t *
list_recipients(const struct rpc *rpc)
{
    const struct charter *charter = rpc->network->charter;
    const char *own = acting_institution(rpc->network, rpc->member);
    json_t *recipients = json_array();
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        if (charter_is_hospital(member) && charter_is_member(member, engine_now_ms() / 1000) &&
            strcmp(member->institution, own) != 0) {
            json_array_append_new(recipients,
                                  institution_json(rpc->network, member->institution));
        }
    }
    return recipients;
}

static enum status
list_restricted(struct rpc *rpc, struct store_txn *txn)
{
    const struct network *network = rpc->network;
    char *value = rpc->state;
    if (network->charter == NULL || network->epoch_count == 0) {
        return STATUS_OK;
    }
    const char *why = engine_identifier(network, json_text(rpc->args, "type"),
                                        json_text(rpc->args, "value"), value);
    if (why != NULL) {
        return rpc_refuse(rpc, 2, CALL_PATIENT_NUMBER, json_pack("{s:s}", "why", why));
    }

    json_auto_t *answer = json_pack("{s:s,s:I,s:[],s:o}", "network", network->name,
                                    "revoked_ms", (json_int_t)*revoked_ms_of(network),
                                    "reports", "recipients", list_recipients(rpc));
    TRY(add_reports(rpc, txn, value, answer));
    return rpc_answer(rpc, json_incref(answer));
}

static void
append_networks(json_t *all, json_t *objects, const json_t *args)
{
    (void)args;
    json_array_extend(all, objects);
}

static const struct part_call calls[] = {
    {"restricted", .read = list_restricted, .state_bytes = IDENTIFIER_CHARS_MAX + 1,
     .appends_no_entry = true, .for_clinics = true,
     .fan_out = &(const struct fan_out){.combine = append_networks}},
    {0}};

const struct part engine_patient_grants_part = {.calls = calls, .state_bytes = sizeof(int64_t)};
