#include "node/exchange/lookup/daemon/other_acceptances.h"

#include "node/core/decision/input.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/daemon/other_runs.h"
#include "node/exchange/recall/daemon/decision.h"
#include "node/exchange/recall/use.h"
#include "node/results/rules/replay.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/memory.h"

/* A repeat, as another network sees it. */
struct repeat {
    const struct network *network; /* where the physician has recorded it */
    const struct stated *stated;
    const json_t *args;
    const char *asked;
    struct lookup_run *there;
    struct store_txn *txn;
};

static const char *
ordered_test(const Hr__Decided *decided)
{
    const Hr__Decision__Order *order = decided->input == NULL ? NULL : decided->input->order;
    return order != NULL && order->item != NULL ? order->item : decided->item;
}

/* Return the decision at `index` of the current exchange log there, or NULL.  Close `box` in
 * any case. */
static const Hr__Decided *
open_decided(const struct repeat *repeat, uint64_t index, struct pb_box *box)
{
    const struct network *network = repeat->there->network;
    struct view bytes;
    pb_box_init(box);
    if (engine_own_entry(network, repeat->txn, network->exch.id, index, &bytes) != STATUS_OK ||
        exch_open(box, bytes) != STATUS_OK) {
        return NULL;
    }
    const Hr__ExchEntry *entry = box->message;
    return entry->what_case == HR__EXCH_ENTRY__WHAT_DECIDED ? entry->decided : NULL;
}

/* ---- which decision gets the repeat ---- */

/* Return the visit's last outcome for the test if it is an acceptance, or else NULL. */
static const struct visit_outcome *
last_acceptance(const struct repeat *repeat)
{
    const struct visit_outcome *last = NULL;
    OUTCOMES_EACH (outcome, &repeat->there->lookup->visit) {
        if (!outcome->is_of_other_visit && (last == NULL || outcome->at_ms > last->at_ms) &&
            other_run_is_of_test(repeat->there, outcome, repeat->asked)) {
            last = outcome;
        }
    }
    const bool is_in_log = last != NULL && last->log == repeat->there->network->exch.id;
    return is_in_log && last->is_accepted && last->ended_ms == 0 ? last : NULL;
}

static bool
offers_again(const struct repeat *repeat, const Hr__Decided *accepted, uint64_t index)
{
    struct pb_box box;
    const Hr__Decided *later = open_decided(repeat, index, &box);
    const bool is_eligible = later != NULL && later->offered && later->verdict >= HR_SHOULD;
    const bool offers = is_eligible &&
                        strcmp(ordered_test(later), ordered_test(accepted)) == 0 &&
                        view_equal(pb_view(later->visit), pb_view(accepted->visit)) &&
                        view_equal(pb_view(later->person), repeat->there->question.person_hash);
    pb_close(&box);
    return offers;
}

/* Return the newest decision that has offered the accepted test to this physician again, or
 * else the accepted one.  Each page's look-up is repeated there, so it is usually the twin of
 * the decision that she has repeated. */
static uint64_t
newest_offer(const struct repeat *repeat, const struct visit_outcome *acceptance)
{
    const struct lookup_run *there = repeat->there;
    struct use_spans spans = {0};
    for (size_t i = 0; i < there->lookup->candidates.count; i++) {
        const struct candidate *report = &there->lookup->candidates.at[i];
        const struct recall_row key =
            recall_row_of(RECALL_USE, there->stated.member, report->origin, report->leaf);
        if (recall_use_spans(repeat->txn, there->network->name, &key, &spans) != STATUS_OK) {
            break;
        }
    }

    struct pb_box box;
    const Hr__Decided *accepted = open_decided(repeat, acceptance->entry, &box);
    uint64_t newest = acceptance->entry;
    for (size_t i = 0; accepted != NULL && i < spans.count; i++) {
        const struct use_span span = spans.at[i];
        for (uint64_t index = span.first; index < span.first + span.count; index++) {
            if (span.log == acceptance->log && index > newest &&
                offers_again(repeat, accepted, index)) {
                newest = index;
                break; /* Of a look-up's packs, the first leads. */
            }
        }
    }
    pb_close(&box);
    free(spans.at);
    return newest;
}

/* Return whether the repeat takes the acceptance back, rather than being a further order. */
static bool
takes_back(const struct repeat *repeat, const struct visit_outcome *acceptance)
{
    Hr__Kept kept = HR__KEPT__INIT;
    kept.person = text_lend(repeat->there->stated.person);
    struct visit_outcome both[] = {
        *acceptance,
        {.asked = acceptance->asked, .kept = &kept, .at_ms = (int64_t)repeat->there->at_ms}};
    return !stay_stands(&(struct visit_outcomes){.at = both, .count = 2}, both);
}

/* ---- the reason ---- */

static bool
rules_accept(const struct repeat *repeat, const Hr__Decided *decided, char *code, bool is_noted)
{
    const struct policy_set *policy = repeat->network->engine->policy;
    const struct hr_pack *pack = again_rules(policy, decided->pack_hash);
    const struct policy_repeat given = {
        .codes = &code, .count = code != NULL, .noted = is_noted};
    enum policy_reason reason;
    return pack != NULL && decided->input != NULL &&
           policy_input_reason(pack, policy_set_catalog(policy), decided->input, &given,
                               &reason) == STATUS_OK &&
           (reason == POLICY_REASON_ENOUGH || reason == POLICY_REASON_UNSIGNED);
}

/* The two networks may have different rules, and she has answered only one.  If the other
 * accepts none of her reasons, state its open reason, with a note that says what happened. */
static void
adapt_reason(const struct repeat *repeat, const Hr__Decided *decided, json_t *args)
{
    const char *note = json_text(repeat->args, "note");
    bool is_accepted = rules_accept(repeat, decided, NULL, false);
    JSON_EACH (code, json_object_get(repeat->args, "codes")) {
        is_accepted |=
            rules_accept(repeat, decided, text_lend(json_string_value(code)), note[0] != '\0');
    }

    /* A repeat that was forced past its own rules stays unjustified. */
    if (is_accepted || json_flag(repeat->args, "anyway")) {
        return;
    }

    static char open_reasons[][CODE_CHARS_MAX + 1] = {"NEG.OTHER", "CLINICAL", "SIGNED_NEED"};
    for (size_t i = 0; i < sizeof open_reasons / sizeof *open_reasons; i++) {
        if (rules_accept(repeat, decided, open_reasons[i], true)) {
            json_object_set_new(args, "codes", json_pack("[s]", open_reasons[i]));
            json_object_set_new(args, "note",
                                json_sprintf(_("The physician chose the repeat in the network "
                                               "%s, whose log has her reason."),
                                             repeat->network->name));
            return;
        }
    }
}

/* Return the arguments that log the repeat there, or NULL if it ends no acceptance. */
static json_t *
args_there(const struct repeat *repeat)
{
    const struct visit_outcome *acceptance = last_acceptance(repeat);
    if (acceptance == NULL) {
        return NULL;
    }

    /* Changing the accepted decision's own outcome removes its report from the case file. */
    const uint64_t index = newest_offer(repeat, acceptance);
    if (index == acceptance->entry && !takes_back(repeat, acceptance)) {
        return NULL;
    }

    const struct network *network = repeat->there->network;
    json_t *args =
        json_pack("{s:s,s:o,s:s,s:s,s:b,s:b}", "network", network->name, "decision",
                  json_sprintf("%s/%" PRIu64, strrchr(network->exch.origin, '/') + 1, index),
                  "what", "repeated", "person_id", repeat->stated->person, "anyway", true,
                  "follows_repeat", true);
    static const char *const copied[] = {"codes",    "note",       "title",    "signer",
                                         "informed", "department", "order_id", "token",
                                         "member",   "advised"};
    for (size_t i = 0; i < sizeof copied / sizeof *copied; i++) {
        json_object_set(args, copied[i], json_object_get(repeat->args, copied[i]));
    }

    struct pb_box box;
    const Hr__Decided *decided = open_decided(repeat, index, &box);
    if (decided != NULL) {
        adapt_reason(repeat, decided, args);
    }
    pb_close(&box);
    return args;
}

/* ---- the calls ---- */

/* Add to `calls` what one repeated decision means for the other networks. */
static void
plan_calls(struct repeat repeat, const struct decision *decision, json_t *calls)
{
    struct engine *engine = repeat.network->engine;
    struct lookup_run *asking = xcalloc(1, sizeof *asking);
    asking->at_ms = (uint64_t)engine_now_ms();
    asking->stated = (struct stated){.encounter = decision->kept->encounter,
                                     .order = "",
                                     .person = decision->kept->person,
                                     .member = repeat.stated->member};
    /* Only the question for a case file reads a visit whatever it has ordered. */
    asking->question = (struct lookup_question){.type = decision->kept->type,
                                                .value = decision->kept->value,
                                                .at_s = (int64_t)(asking->at_ms / 1000),
                                                .case_file = true};
    repeat.asked = ordered_test(decision->decided);

    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        if (network == repeat.network ||
            !other_run_is_possible(network, repeat.stated->member, asking->question.at_s)) {
            continue;
        }
        if (other_run_open(asking, network, repeat.txn, &repeat.there) == STATUS_OK) {
            json_array_append_new(calls, args_there(&repeat));
        }
        other_run_close(repeat.there);
    }
    free(asking);
}

struct own_call {
    struct call call;
    struct call_sink sink;
};

static void
ignore_answer(void *, struct view)
{
}

static void
end_call(void *ctx, int)
{
    struct own_call *own = ctx;
    json_decref(own->call.args);
    free(own);
}

void
other_acceptances_end(struct network *network, const struct stated *stated, const json_t *args,
                      const json_t *repeated, outcome_handler *record)
{
    struct store_txn *txn;
    if (json_flag(args, "follows_repeat") ||
        store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return;
    }

    json_auto_t *calls = json_array();
    JSON_EACH (id, repeated) {
        struct decision decision;
        const enum status st = engine_decision_open(network, txn, stated->member,
                                                    json_string_value(id), &decision);
        if (st == STATUS_OK && decision.kept != NULL && decision.kept->value[0] != '\0') {
            plan_calls((struct repeat){network, stated, args, .txn = txn}, &decision, calls);
        }
        engine_decision_close(&decision);
    }
    store_abort(txn);

    JSON_EACH (one, calls) {
        struct own_call *own = xcalloc(1, sizeof *own);
        own->call = (struct call){.command = "outcome", .args = json_deep_copy(one)};
        own->sink = (struct call_sink){
            .ctx = own, .data = ignore_answer, .note = ignore_answer, .done = end_call};
        record(engine_network(network->engine, json_text(one, "network")), &own->call,
               &own->sink);
    }
}
