#include "node/results/publish/critical.h"

#include "proto/base.h"

#include "node/core/upgrade/entry.h"
#include "node/results/clinical/culture.h"
#include "node/results/publish/assessment.h"
#include "node/results/publish/awaiting.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/stand_in.h"
#include "node/results/publish/standing.h"
#include "node/results/publish/steps.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"
#include "store/log.h"

enum {
    VALUE_BYTES = 25,
    NO_FURTHER_CAUSE = 2, /* the 26th byte of a row that needs only its 27th */
    TREATED_DAYS = 30     /* how long after the examination a value may still guide treatment */
};

/* An entry that peers returned after a restore has no ledger group yet, so its key uses its
 * leaf with this bit set. */
static const uint64_t RETURNED_BIT = UINT64_C(1) << 63;
/* The row of a version that waits has its group with this bit set, so that it can end without
 * ending the task of an earlier correction. */
static const uint64_t AWAITED_BIT = UINT64_C(1) << 62;

enum status
critical_next(struct store_txn *txn, const char *network,
              struct critical_correction *correction)
{
    struct view name;
    struct view value;
    TRY(store_kv_next(txn, SPACE_CRITICAL, text_view(network),
                      (struct view){correction->name, sizeof correction->name}, &name, &value));
    if (name.count != sizeof correction->name || value.count < VALUE_BYTES ||
        value.bytes[24] > CRITICAL_UNKNOWN) {
        return STATUS_CORRUPT;
    }

    memcpy(correction->name, name.bytes, name.count);
    correction->log = get_be32(name.bytes);
    correction->leaf = get_be64(value.bytes);
    correction->by = get_be64(value.bytes + 8);
    correction->at_s = (int64_t)get_be64(value.bytes + 16);
    correction->cause = value.bytes[24];
    correction->is_awaited = (get_be64(name.bytes + 4) & AWAITED_BIT) != 0;
    correction->is_unclear = value.count > VALUE_BYTES + 1;
    if (value.count > VALUE_BYTES && value.bytes[VALUE_BYTES] != NO_FURTHER_CAUSE) {
        correction->cause = value.bytes[VALUE_BYTES] == 1 ? CRITICAL_BESIDE : CRITICAL_CULTURE;
    }
    return STATUS_OK;
}

static enum status
critical_drop(struct store_txn *txn, const char *network,
              const struct critical_correction *correction)
{
    return store_kv_drop(txn, SPACE_CRITICAL, text_view(network),
                         (struct view){correction->name, sizeof correction->name});
}

/* Delete the rows older than CRITICAL_KEPT_S.  Rows are roughly in order of age, so the first
 * recent one ends the search. */
static enum status
drop_old(struct publisher *publisher)
{
    struct critical_correction correction = {0};
    enum status st;
    while ((st = critical_next(publisher->txn, publisher->context->network, &correction)) ==
               STATUS_OK &&
           correction.at_s + CRITICAL_KEPT_S < publisher->context->now_s) {
        TRY(critical_drop(publisher->txn, publisher->context->network, &correction));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static struct clinical_table
table_of(const struct publish_context *context)
{
    struct clinical_table table = {0};
    if (context->clinical_rows != NULL) {
        table.rows = context->clinical_rows(context->ctx);
    }
    return table;
}

bool
critical_is_in(const struct publisher *publisher, const Hr__Report *report)
{
    const struct clinical_table table = table_of(publisher->context);
    return report->n_items > 0 && report_critical(&table, report);
}

/* Return whether a report has an unclear result, and no other alarm. */
static bool
is_only_unclear(const struct publisher *publisher, const Hr__Report *report)
{
    const struct clinical_table table = table_of(publisher->context);
    bool has_unclear = false;
    for (size_t i = 0; i < report->n_items; i++) {
        const struct assessment assessed = value_assess(&table, report, report->items[i]);
        if (assessed.critical && !assessed.unclear) {
            return false;
        }
        has_unclear |= assessed.unclear;
    }
    return has_unclear;
}

/* `alarming` is the version that has or had the critical value, or NULL if it is unknown. */
static enum status
put_row(struct publisher *publisher, uint64_t group, uint64_t leaf, uint64_t by,
        enum critical_cause cause, const Hr__Report *alarming)
{
    uint8_t name[CRITICAL_NAME_BYTES];
    const bool is_extended = cause > CRITICAL_UNKNOWN;
    uint8_t value[VALUE_BYTES + 2] = {[24] = (uint8_t)(is_extended ? CRITICAL_NEW : cause),
                                      [VALUE_BYTES] = is_extended ? cause == CRITICAL_BESIDE
                                                                  : NO_FURTHER_CAUSE};
    size_t bytes = VALUE_BYTES + (size_t)is_extended;
    if (alarming != NULL && is_only_unclear(publisher, alarming)) {
        bytes = sizeof value;
    }

    put_be32(name, publisher->log);
    put_be64(name + 4, group);
    put_be64(value, leaf);
    put_be64(value + 8, by);
    put_be64(value + 16, (uint64_t)publisher->context->now_s);
    TRY(drop_old(publisher));
    return store_kv_put(publisher->txn, SPACE_CRITICAL, text_view(publisher->context->network),
                        (struct view){name, sizeof name}, (struct view){value, bytes});
}

static enum status
drop_row(struct publisher *publisher, uint64_t group)
{
    struct critical_correction correction = {0};
    put_be32(correction.name, publisher->log);
    put_be64(correction.name + 4, group);
    return none_is_fine(
        critical_drop(publisher->txn, publisher->context->network, &correction));
}

/* ---- comparing versions ---- */

static bool
has_result(const Hr__Report *report, const struct result *wanted)
{
    const struct fingerprint print = fingerprint_of(wanted);
    for (size_t i = 0; i < report->n_items; i++) {
        const struct fingerprint other =
            fingerprint_of(&(struct result){report, report->items[i]});
        if (memcmp(other.content, print.content, sizeof print.content) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether the critical report `now` has a critical value that `before` lacked, has another
 * impression, or follows a version that was not critical.  An unchanged critical value is no
 * reason to telephone again. */
static bool
has_new_critical(const struct clinical_table *table, const Hr__Report *before,
                 const Hr__Report *now)
{
    for (size_t i = 0; i < now->n_items; i++) {
        if (value_critical(table, now, now->items[i]) &&
            !has_result(before, &(struct result){now, now->items[i]})) {
            return true;
        }
    }
    return !report_critical(table, before) || strcmp(before->impression, now->impression) != 0;
}

/* Return CRITICAL_CULTURE if a culture row of `now` is newly critical, CRITICAL_BESIDE if a
 * contested value is, and otherwise CRITICAL_NEW.  Release 0.15.0 tells a contest's user only
 * of the value that was used.  If `before` is NULL, every critical value counts as new. */
static enum critical_cause
new_critical_cause(const struct clinical_table *table, const Hr__Report *before,
                   const Hr__Report *now)
{
    for (size_t i = 0; i < now->n_items; i++) {
        const Hr__Item *item = now->items[i];
        if ((culture_has_row(item) || part_is_contested(item)) &&
            value_critical(table, now, item) &&
            (before == NULL || !has_result(before, &(struct result){now, item}))) {
            return culture_has_row(item) ? CRITICAL_CULTURE : CRITICAL_BESIDE;
        }
    }
    return CRITICAL_NEW;
}

static size_t
count_critical(const struct clinical_table *table, const Hr__Report *report)
{
    size_t count = 0;
    for (size_t i = 0; i < report->n_items; i++) {
        count += value_critical(table, report, report->items[i]);
    }
    return count > 0 ? count : report_critical(table, report);
}

/* Count the critical values that remain after a step: those in the replacing entry, and in the
 * entries that republish the report's other results. */
static size_t
count_remaining(const struct publisher *publisher, const struct clinical_table *table,
                const struct plan_step *plan)
{
    if (plan->what == PUBLISH_WITHDRAW && plan->reason == REASON_WRONG_PATIENT) {
        return 0;
    }
    size_t count = plan->what == PUBLISH_CORRECT ? count_critical(table, plan->report) : 0;
    for (size_t i = 0; i < publisher->step_count; i++) {
        const struct plan_step *other = &publisher->steps[i].plan;
        if (other->what == PUBLISH_NEW && other->follows == plan->replaces) {
            count += count_critical(table, other->report);
        }
    }
    return count;
}

static bool
may_be_treated(const struct publisher *publisher, uint16_t day)
{
    return day + TREATED_DAYS >= publisher->context->now_s / DAY_S;
}

/* Decrypt the report at `leaf`; out->report is NULL if that fails.  For a withdrawal `id` is
 * NULL, and the report may belong to another member of this node. */
static enum status
open_version(struct publisher *publisher, uint64_t leaf, const Hr__Identifier *id,
             struct reopened *out)
{
    const struct publish_context *context = publisher->context;
    struct publish_context owner = *context;
    struct ledger_row row = {0};
    if (leaf < publisher->next - publisher->count) {
        struct ledger_entry entry;
        TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
        publish_act_for(&owner, entry.member);
    }

    enum status st = steps_row(publisher, leaf, &row);
    out->row = row;
    publisher->context = &owner;
    THEN(st, id != NULL ? standing_open(publisher, &row, id, &out->report)
                        : persons_open(publisher, &row, out));
    publisher->context = context;
    if (st != STATUS_OK) {
        out->report = NULL;
    }
    return st == STATUS_NO_MEMORY ? st : STATUS_OK;
}

static bool
awaits_correction(const struct plan_step *plan)
{
    for (size_t i = 0; plan->what != PUBLISH_WITHDRAW && i < plan->report->n_items; i++) {
        if (awaiting_of(plan->report->items[i]) != AWAITING_NOTHING) {
            return true;
        }
    }
    return false;
}

enum status
critical_note_step(struct publisher *publisher, const struct publish_step *step,
                   const struct ledger_row *row)
{
    const struct plan_step *plan = &step->plan;
    const bool replaces = plan->what != PUBLISH_NEW;
    const bool withdraws = plan->what == PUBLISH_WITHDRAW;
    const uint64_t earlier = replaces && !plan->reissues ? plan->replaces : plan->follows;

    /* Skip a report that was first published in this transaction, since nobody has seen it.  A
     * new group alone does not show that: correcting an entry returned after a restore also
     * starts one. */
    const uint64_t first_unsent = publisher->next - publisher->appended;
    const bool never_left = replaces && row->group >= first_unsent && earlier >= first_unsent;
    if (earlier == NO_LEAF || never_left) {
        return STATUS_OK;
    }

    /* The notice of a waiting version has no value, so all its users need a call. */
    if (plan->awaits_critical) {
        return put_row(publisher, AWAITED_BIT | row->group, earlier, row->leaf, CRITICAL_BESIDE,
                       NULL);
    }
    const bool ends_waiting = !awaits_correction(plan);
    TRY(ends_waiting ? drop_row(publisher, AWAITED_BIT | row->group) : STATUS_OK);
    if (plan->confirms) {
        return STATUS_OK;
    }

    const struct clinical_table table = table_of(publisher->context);

    /* After a withdrawal, even an unchanged critical value must be reported again. */
    if (plan->reissues) {
        const bool is_critical = replaces && report_critical(&table, plan->report);
        return is_critical
                   ? put_row(publisher, row->group, earlier, row->leaf,
                             new_critical_cause(&table, NULL, plan->report), plan->report)
                   : STATUS_OK;
    }

    struct reopened old;
    TRY(open_version(publisher, earlier, step->identifier, &old));

    /* Each version of a critical culture may change the treatment. */
    const bool is_culture = plan->revises_culture && !withdraws &&
                            new_critical_cause(&table, NULL, plan->report) == CRITICAL_CULTURE;
    const Hr__Report *known = is_culture ? NULL : old.report;
    const bool brings_one = !withdraws && report_critical(&table, plan->report) &&
                            (known == NULL || has_new_critical(&table, known, plan->report));
    if (!brings_one && old.report == NULL) {
        return STATUS_OK;
    }

    TRY(drop_row(publisher, RETURNED_BIT | row->leaf));
    if (brings_one) {
        TRY(drop_row(publisher, RETURNED_BIT | earlier));
        return put_row(publisher, row->group, earlier, row->leaf,
                       new_critical_cause(&table, known, plan->report), plan->report);
    }

    if (!replaces || !may_be_treated(publisher, old.row.day) ||
        count_critical(&table, old.report) <= count_remaining(publisher, &table, plan)) {
        return STATUS_OK;
    }

    const bool is_gone = withdraws && plan->reason != REASON_CORRECTED;
    return put_row(publisher, row->group, earlier, row->leaf,
                   is_gone ? CRITICAL_WITHDRAWN : CRITICAL_CORRECTED, old.report);
}

enum status
critical_note(struct publisher *publisher)
{
    const struct queued *queued = publisher->queue + publisher->count - publisher->step_count;
    for (size_t i = 0; i < publisher->step_count; i++) {
        TRY(critical_note_step(publisher, &publisher->steps[i], &queued[i].row));
    }
    return STATUS_OK;
}

enum status
critical_note_doubts(struct publisher *publisher, const Hr__Report *correction)
{
    const struct clinical_table table = table_of(publisher->context);
    if (!report_critical(&table, correction)) {
        return STATUS_OK;
    }
    for (size_t i = publisher->count - publisher->step_count; i < publisher->count; i++) {
        const struct ledger_row *row = &publisher->queue[i].row;
        const bool never_left = row->group >= publisher->next - publisher->appended;
        TRY(never_left ? STATUS_OK
                       : put_row(publisher, row->group, row->replaces, row->leaf,
                                 CRITICAL_BESIDE, correction));
    }
    return STATUS_OK;
}

enum status
critical_note_waiting(struct publisher *publisher, const struct publish_message *message,
                      const Hr__Identifier *id)
{
    struct found found;
    struct plan plan;
    assert(publisher->step_count == 0);
    TRY(standing_find(publisher, message, id, &found));
    const struct plan_input in = {.message = message,
                                  .identity_key = publish_identity_key(publisher->context),
                                  .seen_before = found.seen_before,
                                  .repeated = found.repeated,
                                  .returned = NO_LEAF,
                                  .standing = found.at,
                                  .standing_count = found.count};
    TRY(plan_make(&in, publisher->arena, &plan));

    publisher->steps =
        report_alloc(publisher->arena, (plan.count + 1) * sizeof *publisher->steps);
    TRY(publisher->steps == NULL ? STATUS_NO_MEMORY : STATUS_OK);
    for (; publisher->step_count < plan.count; publisher->step_count++) {
        publisher->steps[publisher->step_count] =
            (struct publish_step){plan.steps[publisher->step_count], .identifier = id};
    }

    for (const struct publish_step *step = publisher->steps;
         step < publisher->steps + publisher->step_count; step++) {
        const uint64_t earlier =
            step->plan.what == PUBLISH_NEW ? step->plan.follows : step->plan.replaces;
        for (size_t i = 0; i < found.count; i++) {
            TRY(found.rows[i].leaf == earlier
                    ? critical_note_step(publisher, step, &found.rows[i])
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

/* ---- after a restore ---- */

static enum status
read_confirms(struct publisher *publisher, uint64_t leaf, bool *confirms)
{
    struct view bytes;
    struct pb_box box;
    TRY(store_entry_get(publisher->txn, publisher->log, leaf, &bytes));
    const enum status st = pub_open(&box, bytes);
    const Hr__PubEntry *entry = box.message;
    *confirms = st == STATUS_OK &&
                (entry->what_case == HR__PUB_ENTRY__WHAT_CORRECT ? entry->correct->confirms
                                                                 : entry->withdraw->confirms);
    pb_close(&box);
    return st;
}

static enum status
note_returned(struct publisher *publisher, uint64_t leaf)
{
    struct ledger_entry entry;
    struct ledger_entry before;
    struct label label;
    bool confirms;
    TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
    if (entry.replaces >= leaf || entry.reason == REASON_ERASED ||
        entry.reason == REASON_TOO_OLD) {
        return STATUS_OK;
    }

    TRY(ledger_entry(publisher->txn, publisher->log, entry.replaces, &before));
    TRY(read_confirms(publisher, leaf, &confirms));
    if (confirms ||
        !label_open(publisher->context->ledger_key, &before.sealed,
                    (struct view){before.label, before.label_count}, &label) ||
        stand_in_is(label.number) || !may_be_treated(publisher, label.day)) {
        return STATUS_OK;
    }

    struct reopened old = {0};
    if (entry.what == PUBLISH_WITHDRAW && entry.reason != REASON_CORRECTED) {
        TRY(open_version(publisher, entry.replaces, NULL, &old));
    }
    if (old.report == NULL) {
        return put_row(publisher, RETURNED_BIT | leaf, entry.replaces, leaf, CRITICAL_UNKNOWN,
                       NULL);
    }

    const struct clinical_table table = table_of(publisher->context);
    return report_critical(&table, old.report)
               ? put_row(publisher, old.row.group, entry.replaces, leaf, CRITICAL_WITHDRAWN,
                         old.report)
               : STATUS_OK;
}

/* A row of SPACE_RETURNED stores how far the log has been checked, so that a finished telephone
 * task is not raised again. */
enum status
critical_note_returned(struct publisher *publisher, uint64_t leaf)
{
    const struct view network = text_view(publisher->context->network);
    char name[24];
    uint64_t judged = 0;
    snprintf(name, sizeof name, "judged %u", (unsigned)publisher->log);
    TRY(store_kv_get_u64(publisher->txn, SPACE_RETURNED, network, text_view(name), &judged));
    if (leaf < judged) {
        return STATUS_OK;
    }
    TRY(note_returned(publisher, leaf));
    return store_kv_put_u64(publisher->txn, SPACE_RETURNED, network, text_view(name), leaf + 1);
}
