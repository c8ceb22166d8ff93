#include "node/results/publish/admit.h"

#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/journal/opt_out.h"
#include "node/results/publish/numbers.h"

/* Raise *last_s to the time until which results of this patient were erased. */
static enum status
last_erasure(struct publisher *publisher, const Hr__Report *report, const struct named *named,
             bool by_number, int64_t *last_s)
{
    enum status st = STATUS_OK;
    int64_t at_s = 0;
    for (size_t i = 0; st == STATUS_OK && i < named->count; i++) {
        st = erased_until(publisher, report, named->ids[i], &at_s);
        *last_s = at_s > *last_s ? at_s : *last_s;
    }

    for (size_t i = 0; st == STATUS_OK && by_number && i < publisher->number_count; i++) {
        Hr__PatientNumber *known;
        st = numbers_read(publisher, publisher->numbers[i], &known);
        for (size_t k = 0; st == STATUS_OK && k < known->n_erased; k++) {
            st = erased_holder_until(publisher, known->erased[k], &at_s);
            *last_s = at_s > *last_s ? at_s : *last_s;
        }
    }
    return st;
}

/* Read the patient's erasures and opt-outs in another network, which may be a deleted one.
 * That network's tables hold hashes under its own key, so the publisher temporarily switches to
 * its context. */
static enum status
read_other_network(struct publisher *publisher, struct publish_context *other,
                   const struct publish_message *message, const struct named *named,
                   bool by_number, int64_t *erased_s, struct opted_out *who)
{
    const struct publish_context *own = publisher->context;
    const size_t number_count = publisher->number_count;
    uint64_t numbers[LEDGER_NUMBERS_MAX];
    memcpy(numbers, publisher->numbers, sizeof numbers);
    publish_act_for(other, own->member);
    publisher->context = other;
    publisher->number_count = 0;
    for (size_t i = 0; i < message->number_count && i < LEDGER_NUMBERS_MAX; i++) {
        numbers_add(publisher, numbers_own(other, message->numbers[i]));
    }

    enum status st = last_erasure(publisher, message->report, named, by_number, erased_s);
    THEN(st, opt_out_find(publisher, named, who));
    THEN(st, opted_out_ignore_ending(publisher->txn, other->network, who));
    publisher->context = own;
    publisher->number_count = number_count;
    memcpy(publisher->numbers, numbers, sizeof numbers);
    return st;
}

enum status
admit(struct publisher *publisher, const struct publish_message *message,
      const struct named *named, bool by_number, enum admission *out)
{
    const struct publish_context *context = publisher->context;
    int64_t first = 0, last = 0, erased_s = 0;
    bool examined = false;
    enum status st = publisher->erased || publisher->returned != NO_LEAF
                         ? last_erasure(publisher, message->report, named, by_number, &erased_s)
                         : STATUS_OK;

    struct publish_context other;
    int64_t opted_out_s = 0;
    for (size_t i = 0;
         context->other_network != NULL && context->other_network(context->ctx, i, &other);
         i++) {
        struct opted_out who = {.count = 0};
        THEN(st,
             read_other_network(publisher, &other, message, named, by_number, &erased_s, &who));
        opted_out_s = who.at_s != 0 ? who.at_s : opted_out_s;
    }

    if (erased_s != 0 || context->oldest_s != 0) {
        examined = identity_seconds(message->report->examined_at, &first, &last);
        if (!examined && !identity_seconds(message->report->reported_at, &first, &last)) {
            first = message->sent_s;
        }
    }

    THEN(st, opt_out_applies(publisher, named, opted_out_s, &publisher->opted_out));

    const bool before_erasure = erased_s != 0 && first <= erased_s;
    const bool past_retention = examined && message->withdraw == 0 && last < context->oldest_s;
    if (before_erasure) {
        *out = ADMIT_ERASED;
    } else if (past_retention) {
        *out = ADMIT_TOO_OLD;
    } else if (publisher->opted_out || publish_is_held(context, message->report)) {
        *out = ADMIT_RESTRICTED;
    } else {
        *out = ADMIT_OPEN;
    }
    return st;
}
