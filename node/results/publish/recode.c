#include "node/results/publish/recode.h"

#include "node/results/publish/admit.h"
#include "node/results/publish/critical.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/readings.h"
#include "node/results/publish/rivals.h"
#include "node/results/publish/uncoded.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "store/kv.h"

enum status
uncoded_next(struct publisher *p, bool aside, uint64_t from, struct reopened *out)
{
    uint8_t after[8];
    struct view name = {after, from == 0 ? 0 : sizeof after}, person;
    enum status st;
    put_be64(after, from - 1);
    do {
        publisher_forget(p);
        TRY(store_kv_next(p->txn, aside ? SPACE_SET_ASIDE : SPACE_UNCODED,
                          text_view(p->context->network), name, &name, &person));
        st = name.count == sizeof after ? persons_reopen(p, get_be64(name.bytes), out)
                                        : STATUS_CORRUPT;
    } while (st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE);
    return st;
}

/* Get the row `leaf`, unless there is none.  Then *out has no links. */
static enum status
get_linked(struct publisher *p, uint64_t leaf, struct ledger_row *out)
{
    const enum status st =
        leaf == NO_LEAF ? STATUS_NOT_FOUND : ledger_get(p->txn, p->log, leaf, out);
    if (st == STATUS_NOT_FOUND) {
        *out = (struct ledger_row){.replaces = NO_LEAF, .replaced_by = NO_LEAF};
    }
    return none_is_fine(st);
}

enum status
recode_last_version(struct publisher *p, uint64_t floor, uint64_t leaf, uint64_t *out)
{
    struct ledger_row row, other;
    TRY(ledger_get(p->txn, p->log, leaf, &row));
    TRY(get_linked(p, row.replaces >= floor ? row.replaces : NO_LEAF, &other));
    if (other.replaced_by == leaf) {
        return STATUS_NOT_FOUND;
    }

    /* Only a link that both rows have counts, so no version is reached from two others. */
    for (;; row = other) {
        TRY(get_linked(p, row.replaced_by > row.leaf ? row.replaced_by : NO_LEAF, &other));
        if (other.replaces != row.leaf) {
            *out = row.leaf;
            return STATUS_OK;
        }
    }
}

static enum status
change_items(struct publisher *p, const struct publish_message *m, const struct reopened *o)
{
    const struct standing stands = standing_of(&o->row, o->report);
    enum admission admission;
    struct plan plan;
    bool was_noted;
    p->reading = m->reading;
    memcpy(p->numbers, o->row.numbers, sizeof p->numbers);
    TRY(admit(p, m, &(struct named){{o->id}, 1}, false, &admission));
    const struct plan_input in = {.message = m,
                                  .identity_key = publish_identity_key(p->context),
                                  .held =
                                      p->opted_out || publish_is_held(p->context, m->report),
                                  .opted_out = p->opted_out,
                                  .returned = NO_LEAF,
                                  .standing = &stands,
                                  .standing_count = 1};
    TRY(plan_make(&in, p->arena, &plan));
    if (m->report->n_items == o->report->n_items) {
        TRY(uncoded_drop(p, o->row.leaf, &was_noted));
        TRY(uncoded_note(p, &o->row, o->report));
    }
    for (size_t i = 0; i < plan.count; i++) {
        TRY(steps_add(p, &plan.steps[i], o->id, o->row.handle));
    }
    struct rows rows = {0};
    TRY(standing_rows(p, o->row.handle, &rows));
    TRY(steps_queue(p, &rows));
    return critical_note(p);
}

static enum status
repair(struct publisher *p, const struct publish_message *m, const struct reopened *o,
       bool keeps_patient)
{
    struct publish_message moved = {.sent_s = m->sent_s};
    const Hr__Identifier *id = NULL;
    enum holder holder;
    TRY(readings_holder(p, o, &holder, &id));
    switch (keeps_patient ? HOLDER_SAME : holder) {
    case HOLDER_OTHER:
        p->uncoded = uncoded_has(p, o->row.leaf);
        TRY(numbers_adopt(p, o->report, id, &moved.report));
        return publisher_move(p, &moved, o->row.held, &id, 1, &o->row.leaf, 1);
    case HOLDER_UNCLEAR:
        return rivals_mark(p, &o->row, RIVALLED_S);
    case HOLDER_NONE:
        TRY(steps_withdraw(p, o->row.leaf, REASON_WRONG_PATIENT));
        TRY(steps_queue(p, &(struct rows){0}));
        return critical_note(p);
    case HOLDER_SAME:
        break;
    }
    return change_items(p, m, o);
}

enum status
recode_apply(struct publisher *p, const struct publish_message *m, bool keeps_patient,
             struct publish_result *result)
{
    enum { STEPS_MAX = 8 };
    struct reopened o;
    bool is_own;
    *result = (struct publish_result){.outcome = PUBLISH_REPEAT};
    TRY(p->count + STEPS_MAX > PUBLISHER_BATCH ? publisher_flush(p) : STATUS_OK);
    publisher_forget(p);
    p->refilled = false;
    p->said_s = m->sent_s;
    p->uncoded = m->uncoded;
    p->explained = m->explained;
    TRY(ledger_is_of(p->txn, p->log, m->again - 1, p->context->member, &is_own));
    const enum status st = is_own ? persons_reopen(p, m->again - 1, &o) : STATUS_REFUSED;
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    const uint64_t before = p->appended;
    TRY(repair(p, m, &o, keeps_patient));
    if (p->appended > before) {
        const bool is_gone = p->step_count == 1 && p->steps[0].plan.what == PUBLISH_WITHDRAW;
        *result = (struct publish_result){
            .outcome = PUBLISH_STEPS, .corrected = !is_gone, .withdrawn = is_gone};
    }
    return STATUS_OK;
}
