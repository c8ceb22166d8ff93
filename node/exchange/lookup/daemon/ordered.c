/* lookup/daemon/ordered.c: the RPC `ordered`, by which the web server says that the `items` of
 * an order stay in it without a choice.  That ends the physician's acceptances of those tests
 * in the same visit (acceptance.h), in every network.  Unless the order `is_final`, it ends
 * only those whose value is in question.  Most orders end nothing, and open no write. */
#include "node/core/engine/clock.h"
#include "node/core/engine/fan_out.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/visit_number.h"
#include "node/core/tokens/staff_number.h"
#include "node/exchange/lookup/daemon/acceptance.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "proto/patient/relative.h"

enum { BYTES_OF_ONE_END = 8192 };

struct order {
    struct stated stated;
    struct repeated_row patient; /* It names no test and no decision. */
    bool writes;
    size_t ends; /* the number of acceptances that it ends */
};

/* Without a number, the visit is the patient's day. */
static bool
is_of_her_visit(const struct stated *order, const struct acceptance *acceptance)
{
    const Hr__Kept *kept = acceptance->kept;
    const bool is_same_day = lookup_day((int64_t)acceptance->outcome.at_ms / 1000) ==
                             lookup_day(engine_now_ms() / 1000);
    return staff_is_same(kept->person, order->person) &&
           strcmp(visit_number_fold(kept->encounter).text,
                  visit_number_fold(order->encounter).text) == 0 &&
           (order->encounter[0] != '\0' || is_same_day);
}

static enum status
judge_row(void *ctx, struct store_txn *txn, const struct repeated_row *row)
{
    struct rpc *rpc = ctx;
    struct order *order = rpc->state;
    struct acceptance acceptance;
    enum status st = acceptance_open(rpc->network, txn, row->log, row->entry, &acceptance);
    const bool ends =
        st == STATUS_OK && is_of_her_visit(&order->stated, &acceptance) &&
        (json_flag(rpc->args, "is_final") || acceptance_is_in_question(&acceptance));
    order->ends += ends;
    if (ends && order->writes) {
        st = acceptance_end(&acceptance);
        THEN(st, engine_repeated_forget(rpc->network, txn, row));
    }
    acceptance_close(&acceptance);
    return none_is_fine(st);
}

static enum status
judge_tests(struct rpc *rpc, struct store_txn *txn)
{
    const struct order *order = rpc->state;
    struct repeated_row row = order->patient;
    JSON_EACH (code, json_object_get(rpc->args, "items")) {
        /* Each network may have its own code for a test. */
        const struct hr_item *item =
            json_is_string(code)
                ? policy_set_counterpart(rpc->engine->policy, rpc->network->name,
                                         json_string_value(code))
                : NULL;
        if (item == NULL) {
            continue;
        }

        snprintf(row.item, sizeof row.item, "%.*s", (int)item->code.size, item->code.bytes);
        row.on_paper = false;
        TRY(engine_repeated_each(rpc->network, txn, &row, judge_row, rpc));
        row.on_paper = true;
        TRY(engine_repeated_each(rpc->network, txn, &row, judge_row, rpc));
    }
    return STATUS_OK;
}

/* A child's order says nothing of the relative whose document she is seen under. */
static bool
is_for_child_of_holder(const json_t *args, const struct repeated_row *holder)
{
    const struct stated_patient patient = {
        holder->type, holder->value, json_string_value(json_object_get(args, "name")),
        json_string_value(json_object_get(args, "birth_date"))};
    return relative_holds_document(&patient, (int32_t)lookup_day(engine_now_ms() / 1000));
}

static enum status
find_ends(struct rpc *rpc, struct store_txn *txn)
{
    struct order *order = rpc->state;
    struct repeated_row *patient = &order->patient;
    if (!engine_stated(rpc->network, rpc->args, &order->stated, rpc->sink)) {
        return rpc_end(rpc, 2);
    }

    patient->member = rpc->member;
    snprintf(patient->type, sizeof patient->type, "%s", json_text(rpc->args, "type"));
    const char *why = engine_identifier(rpc->network, patient->type,
                                        json_text(rpc->args, "value"), patient->value);
    if (why != NULL) {
        return rpc_refuse(rpc, 2, CALL_LOOKUP_NUMBER, json_pack("{s:s}", "why", why));
    }

    if (!is_for_child_of_holder(rpc->args, patient)) {
        TRY(judge_tests(rpc, txn));
    }
    rpc->bytes = BYTES_OF_ONE_END * order->ends;
    order->writes = true;
    return order->ends == 0 ? rpc_end(rpc, 0) : STATUS_OK;
}

static const struct fan_out every_network = {fan_out_sum, .even_if_named = true};

static const struct part_call calls[] = {
    {"ordered", .read = find_ends, .write = judge_tests, .purpose = STORE_EXCHANGE,
     .state_bytes = sizeof(struct order), .fan_out = &every_network, .for_clinics = true},
    {0}};

const struct part engine_ordered_part = {.calls = calls};
