/* publishing.c: one publisher serves all jobs of a transaction. */
#include "node/results/publish/daemon/publishing.h"

#include "node/core/logs/arrivals.h"
#include "node/results/publish/returned.h"
#include "node/results/rules/marks.h"
#include "node/results/rules/rules.h"

extern const struct part engine_publishing_part;

struct publishing *
publishing_in(const struct network *network)
{
    return network_state(network, &engine_publishing_part);
}

static bool
is_sensitive(void *ctx, const char *code)
{
    const struct network *network = ctx;
    const struct hr_item *item = policy_set_item(network->engine->policy, code);
    for (size_t i = 0; i < network->engine->network_count; i++) {
        const struct charter *charter = network->engine->networks[i].charter;
        if (charter != NULL && charter_is_sensitive(charter, code)) {
            return true;
        }
    }
    return item != NULL && item->sensitive;
}

static struct view
clinical_rows(void *ctx)
{
    const struct network *network = ctx;
    return charter_clinical_rows(network->charter);
}

static uint32_t
item_number(void *ctx, const char *code)
{
    const struct network *network = ctx;
    const struct hr_item *item =
        policy_set_item_in(network->engine->policy, network->name, code);
    return item == NULL ? 0 : item->number;
}

static struct view
item_name(void *ctx, const char *code)
{
    const struct network *network = ctx;
    const struct hr_item *item =
        policy_set_item_in(network->engine->policy, network->name, code);
    return item == NULL ? text_view("") : rule_view(item->name_zh);
}

static struct view
item_code(void *ctx, uint32_t number)
{
    const struct network *network = ctx;
    const struct hr_item *item =
        hr_catalog_by_number(policy_set_catalog(network->engine->policy), number);
    return item == NULL ? text_view("") : rule_view(item->code);
}

static enum status
derive_marks(void *ctx, const bool *flipped, struct report_arena *arena, Hr__Report *report)
{
    const struct network *network = ctx;
    return marks_derive_flipped(network->charter, network->engine->policy,
                                acting_institution(network, report->institution),
                                engine_now_ms() / 1000, flipped, arena, report);
}

static bool
other_network(void *ctx, size_t index, struct publish_context *out)
{
    const struct network *network = ctx, *other = network->engine->networks + index;
    if (index + 1 >= engine_stored_count(network->engine)) {
        return false;
    }
    other += other >= network;
    *out = (struct publish_context){.network = other->name, .ledger_key = other->ledger_key};
    return true;
}

static enum publish_summaries
summaries_of(const struct charter *charter)
{
    struct charter_settings settings = {0};
    if (charter != NULL) {
        charter_settings(charter, &settings);
    }
    if (settings.format < CHARTER_FORMAT_5) {
        return SUMMARIES_AS_BEFORE;
    }
    return settings.private_summaries ? SUMMARIES_PRIVATE : SUMMARIES_OPEN;
}

const struct publish_context *
engine_publish_context(const struct network *network)
{
    struct publish_context *context = &publishing_in(network)->context;
    *context = (struct publish_context){
        .network = network->name,
        .institution = network->engine->institution,
        .origin = network->pub.origin,
        .ledger_key = network->ledger_key,
        .left = network->left,
        .summaries = summaries_of(network->charter),
        .network_key = network->current_key,
        /* Restored reports may be sealed under these keys. */
        .earlier = network->epochs,
        .earlier_count = network->current_key == NULL ? 0 : network->epoch_count - 1,
        .now_s = context->now_s,
        .oldest_s = context->oldest_s,
        .ctx = (void *)(uintptr_t)network,
        .clinical_rows = clinical_rows,
        .other_network = other_network,
        .sensitive = is_sensitive,
        .number = item_number,
        .code = item_code,
        .name = item_name,
        .mark = derive_marks};
    return context;
}

enum status
engine_publisher(struct network *network, struct store_txn *txn, struct publisher **out)
{
    return engine_publisher_for(network, "", txn, out);
}

enum status
engine_publisher_for(struct network *network, const char *member, struct store_txn *txn,
                     struct publisher **out)
{
    struct publishing *publishing = publishing_in(network);
    enum status st = STATUS_OK;
    if (!publishing->begun && publishing->rebuilt != STATUS_OK) {
        /* After a restore, the tables still lack decisions that are in the log. */
        return publishing->rebuilt;
    }

    if (!publishing->begun) {
        publishing->context.now_s = engine_now_ms() / 1000;
        publishing->context.oldest_s = engine_oldest_s(network);
        st = publisher_begin(&publishing->publisher, engine_publish_context(network), txn,
                             network->pub.id);
        publishing->begun = st == STATUS_OK;
    }

    *out = &publishing->publisher;
    TRY(st);
    publishing->publisher.context = &publishing->context;
    if (member[0] != '\0') {
        const Hr__MemberRow *row = charter_member(network->charter, member);
        publisher_act_for(&publishing->publisher, member);
        publishing->publisher.acting.left =
            network->left || row == NULL || !charter_is_member(row, publishing->context.now_s);
    }
    return STATUS_OK;
}

static bool
check_charter_behind(struct network *network)
{
    struct store_txn *txn;
    uint32_t epoch = network->current_key->epoch;
    if (publishing_in(network)->behind.committed == network->engine->committed + 1 &&
        publishing_in(network)->behind.epoch == epoch) {
        return publishing_in(network)->behind.is;
    }

    bool ahead = false;
    enum status st = store_begin_read(network->engine->store, &txn);
    if (st == STATUS_OK) {
        st = returned_ahead(txn, network->name, network->pub.id, epoch, &ahead);
        store_abort(txn);
    }
    if (st == STATUS_OK) {
        publishing_in(network)->behind =
            (struct behind){network->engine->committed + 1, epoch, ahead};
    }
    return st == STATUS_OK && ahead;
}

/* Whether peers may still return entries of this node's log, at the positions that new entries
 * would take. */
static bool
is_own_log_incomplete(const struct network *network)
{
    const struct signgate *gate = gossip_gate(network->gossip);
    const enum signgate_state state = signgate_state(gate, network->pub.origin);
    return state == SIGNGATE_ROLLBACK || (state != SIGNGATE_OPEN && !gate->options.clean);
}

bool
engine_can_publish(struct network *network)
{
    return network->gossip != NULL && network->current_key != NULL &&
           !is_own_log_incomplete(network) && !check_charter_behind(network);
}

bool
engine_can_journal(struct network *network)
{
    char why[ENGINE_OUTSIDE_CHARS];
    if (network->current_key != NULL || network->gossip == NULL) {
        return engine_can_publish(network);
    }
    return !engine_is_outside(network, why) && engine_is_no_hospital(network, why) &&
           !is_own_log_incomplete(network);
}

bool
engine_is_rebuilt(struct network *network, struct store_txn *txn)
{
    uint64_t first;
    return engine_can_journal(network) &&
           returned_pending(txn, network->name, &first) == STATUS_OK && first == NO_LEAF;
}

bool
engine_may_publish(struct network *network, struct call_sink *sink)
{
    char why[ENGINE_OUTSIDE_CHARS];
    if (network->current_key == NULL &&
        (engine_is_outside(network, why) || engine_is_no_hospital(network, why))) {
        engine_fail(sink, CALL_OUTSIDE, "{s:s}", "why", why);
        return false;
    }
    if (network->current_key == NULL) {
        engine_fail(sink, CALL_NO_NETWORK_KEY, "{s:s}", "network", network->name);
        return false;
    }
    if (is_own_log_incomplete(network)) {
        engine_fail(
            sink, CALL_NOT_SIGNING, "{s:s}", "why",
            signgate_text(signgate_state(gossip_gate(network->gossip), network->pub.origin)));
        return false;
    }
    if (check_charter_behind(network)) {
        engine_fail(sink, CALL_OLD_CHARTER, "{s:s}", "network", network->name);
        return false;
    }
    return true;
}

struct view
publish_packed_report(const struct call *call, size_t index)
{
    const json_t *meta = json_array_get(json_object_get(call->args, "reports"), index);
    const size_t attached = (size_t)json_number(meta, "attached");
    const struct view blob = call->blobs[index];
    return (struct view){blob.bytes, attached < blob.count ? blob.count - attached : 0};
}

/* Note when the new entries were published, as other nodes note their arrival.  A hosted
 * clinic's look-up needs that to judge its host's restricted reports. */
static enum status
note_published(const struct network *network, const struct publisher *publisher)
{
    return publisher->appended == 0
               ? STATUS_OK
               : arrivals_note(publisher->txn, network->name, publisher->log,
                               publisher->next - publisher->appended, publisher->next,
                               engine_now_ms() / 1000);
}

static enum status
on_flush(struct network *network, bool keep)
{
    struct publishing *publishing = publishing_in(network);
    enum status st = STATUS_OK;
    if (publishing->begun && keep) {
        st = publisher_flush(&publishing->publisher);
        THEN(st, note_published(network, &publishing->publisher));
    }
    if (publishing->begun) {
        network->pub.dirty = network->pub.dirty || (keep && publishing->publisher.appended > 0);
        publisher_end(&publishing->publisher);
    }
    publishing->begun = false;
    return st;
}

const struct part engine_publishing_part = {.network_bytes = sizeof(struct publishing),
                                            .flush = on_flush};
