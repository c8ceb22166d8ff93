#include "node/results/publish/labels.h"

#include "node/results/publish/admit.h"
#include "node/results/publish/channels.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/restriction.h"
#include "node/results/publish/steps.h"
#include "node/results/publish/whose.h"
#include "store/cursor.h"

/* ---- restricting ---- */

/* One entry may hold the results of several orders, and so may one message. */
static bool
shares_order(const Hr__Report *said, const Hr__Report *stands)
{
    for (size_t k = 0; k < stands->n_items; k++) {
        const struct result old = {stands, stands->items[k]};
        if (said->n_items == 0 && identity_same_order(&(struct result){said, NULL}, &old)) {
            return true;
        }
        for (size_t i = 0; i < said->n_items; i++) {
            if (identity_same_order(&(struct result){said, said->items[i]}, &old)) {
                return true;
            }
        }
    }
    return false;
}

/* All rows that a table has under one number are one order, although they may be several
 * reports. */
static bool
shares_table_number(const Hr__Report *said, const Hr__Report *stands)
{
    return said->from_table && identity_same_program(said, stands) &&
           strcmp(said->report_id, stands->report_id) == 0;
}

static bool
shares_result(const Hr__Report *said, const Hr__Report *stands)
{
    for (size_t k = 0; k < stands->n_items; k++) {
        const struct result old = {stands, stands->items[k]};
        for (size_t i = 0; i < said->n_items; i++) {
            const struct result new = {said, said->items[i]};
            if (identity_may_be_version(&new, &old)) {
                return true;
            }
        }
    }
    return false;
}

static bool
labels_order(const struct secrecy *secrecy)
{
    return secrecy->is_labelled && !secrecy->is_explained;
}

bool
labels_cover(const struct publish_message *message, const Hr__Report *stands)
{
    if (labels_order(&message->secrecy) && (shares_table_number(message->report, stands) ||
                                            shares_order(message->report, stands))) {
        return true;
    }
    return message->secrecy.is_labelled && shares_result(message->report, stands);
}

enum status
labels_add(struct publisher *publisher, const struct standing *entry,
           const struct causes *added, bool *needs_step)
{
    struct causes causes = {0};
    TRY(entry->held ? causes_get(publisher, entry->leaf, &causes) : STATUS_OK);

    /* Without a label in some version, the restriction would end with an opt-out. */
    *needs_step = !entry->held || !(entry->report->held || causes_have_label(&causes));
    causes_join(&causes, added);
    return *needs_step ? STATUS_OK : causes_put(publisher, entry->leaf, &causes);
}

enum status
labels_of_order(struct publisher *publisher, const Hr__Report *report,
                const struct found *found, struct causes *out)
{
    out->count = 0;
    for (const struct standing *entry = found->at; entry < found->at + found->count; entry++) {
        /* A laboratory's panel inherits less, because its label may be that of an HIV test. */
        const bool is_of_examinations = strcmp(entry->report->kind, "laboratory") != 0 &&
                                        shares_table_number(report, entry->report);
        if (entry->held && (is_of_examinations || shares_order(report, entry->report))) {
            struct causes causes;
            TRY(causes_get(publisher, entry->leaf, &causes));
            causes_join(out, &causes);
        }
    }
    return STATUS_OK;
}

/* Restrict an entry that the message's plan has left alone. */
static enum status
restrict_entry(struct publisher *publisher, const struct causes *added,
               const Hr__Identifier *id, const struct standing *entry, const uint8_t *handle)
{
    bool needs_step;
    TRY(labels_add(publisher, entry, added, &needs_step));
    if (!needs_step) {
        return STATUS_OK;
    }

    struct plan_step step = standing_confirmation(*entry);
    step.rest_of = entry->leaf;
    TRY(restriction_label(publisher, added, &step));
    return steps_add(publisher, &step, id, handle);
}

static bool
replaces_restricted(const struct found *found, const struct plan_step *step)
{
    const uint64_t earlier = step->what == PUBLISH_NEW ? step->follows : step->replaces;
    for (size_t i = 0; i < found->count; i++) {
        if (found->at[i].leaf == earlier && found->at[i].held) {
            return true;
        }
    }
    return false;
}

enum status
labels_spread(struct publisher *publisher, const struct publish_message *message,
              const Hr__Identifier *id, const struct found *found,
              const struct causes *of_order, size_t first_step)
{
    const bool is_restricted = publish_is_held(publisher->context, message->report);
    if (!is_restricted && !causes_have_label(of_order)) {
        return STATUS_OK;
    }

    const struct causes own =
        is_restricted ? causes_of_message(publisher, message) : (struct causes){0};
    struct causes all = own;
    causes_join(&all, of_order);
    for (size_t i = first_step; i < publisher->step_count; i++) {
        struct plan_step *step = &publisher->steps[i].plan;
        const bool is_rest = step->rest_of != NO_LEAF || step->doubts;
        if (step->what == PUBLISH_WITHDRAW) {
            continue;
        }
        if (is_rest && labels_cover(message, step->report)) {
            TRY(restriction_label(publisher, &own, step));
        } else if (!is_rest && step->held && causes_have_label(&all)) {
            TRY(restriction_label(publisher, replaces_restricted(found, step) ? &own : &all,
                                  step));
        } else if (!is_rest) {
            step->causes = &causes_unknown;
        }
    }

    for (size_t i = 0; is_restricted && i < found->count; i++) {
        const struct standing *entry = &found->at[i];
        if (steps_have_replaced(publisher, entry->leaf)) {
            continue;
        }
        if (labels_cover(message, entry->report)) {
            TRY(restrict_entry(publisher, &own, id, entry, found->rows[i].handle));
        } else if (entry->held && shares_result(message->report, entry->report)) {
            /* A test has become sensitive, so no answer may reopen its entry. */
            bool needs_step;
            TRY(labels_add(publisher, entry, &own, &needs_step));
        }
    }
    return STATUS_OK;
}

/* ---- lifting ---- */

/* A cell means the same for every patient, so the message need not identify hers. */
static enum status
rows_of_number(struct publisher *publisher, const struct publish_message *message,
               struct rows *rows)
{
    TRY(whose_rows(publisher, message, rows));
    return channels_rows(publisher, message->report, rows);
}

/* Read the causes of a current restricted entry, less those that the message lifts.  *changed
 * tells whether there are such. */
static enum status
remaining_causes(struct publisher *publisher, const struct publish_message *message,
                 const struct ledger_row *row, struct causes *causes, bool *changed)
{
    *changed = false;
    if (!ledger_is_live(row) || !row->held || message->secrecy.is_labelled) {
        return STATUS_OK;
    }

    TRY(causes_get(publisher, row->leaf, causes));
    const size_t before = causes->count;
    causes_lift(publisher, message, causes);
    *changed = causes->count < before;
    return STATUS_OK;
}

/* Publish an entry again without its label.  An opt-out or a sensitive test still restricts it.
 */
static enum status
reopen(struct publisher *publisher, const struct ledger_row *row)
{
    static const struct causes none = {0};
    struct reopened old;
    const enum status st = persons_open(publisher, row, &old);
    if (st != STATUS_OK) {
        return st == STATUS_UNAVAILABLE ? STATUS_OK : st;
    }

    Hr__Report *report = report_editable(publisher->arena, old.report);
    TRY(report == NULL ? STATUS_NO_MEMORY : STATUS_OK);
    report->held = false;
    publisher->step_count = 0;
    publisher->number_count = 0; /* The new entry keeps the patient numbers of the old one. */
    publisher->explained = true;

    enum admission admission;
    TRY(admit(publisher, &(struct publish_message){.report = report},
              &(struct named){{old.id}, 1}, false, &admission));
    struct plan_step step = standing_confirmation(standing_of(row, report));
    step.held = admission != ADMIT_OPEN;
    step.causes = &none;
    TRY(steps_add(publisher, &step, old.id, row->handle));
    TRY(publisher_flush(publisher));
    return steps_queue(publisher, &(struct rows){.at = &old.row, .count = 1});
}

enum status
labels_lift(struct publisher *publisher, const struct publish_message *message)
{
    if (message->secrecy.allowing.count == 0) {
        return STATUS_OK;
    }
    const enum status any =
        store_kv_any(publisher->txn, SPACE_CAUSES, publisher->context->network);
    if (any != STATUS_OK) {
        return none_is_fine(any);
    }

    struct rows rows = {0};
    TRY(rows_of_number(publisher, message, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        struct ledger_row row; /* The list may have a row twice, so read its present state. */
        struct causes causes;
        bool changed;
        TRY(steps_row(publisher, rows.at[i].leaf, &row));
        TRY(remaining_causes(publisher, message, &row, &causes, &changed));
        if (changed) {
            TRY(causes.count == 0 ? reopen(publisher, &row)
                                  : causes_put(publisher, row.leaf, &causes));
        }
    }
    return STATUS_OK;
}

enum status
labels_predict(struct publisher *publisher, const struct publish_message *message,
               struct label_effect *out)
{
    struct rows rows = {0};
    struct publish_message confirmed = *message;
    confirmed.reopens = true;
    struct named named;
    named.count = publish_identifiers(message->report, named.ids);
    TRY(rows_of_number(publisher, message, &rows));

    for (const struct ledger_row *row = rows.at; row < rows.at + rows.count; row++) {
        struct causes causes, by_itself;
        bool changed, is_automatic;
        TRY(remaining_causes(publisher, &confirmed, row, &causes, &changed));
        TRY(remaining_causes(publisher, message, row, &by_itself, &is_automatic));
        is_automatic = is_automatic && by_itself.count == 0;
        out->reopens |= changed && causes.count == 0 && !is_automatic;
        if (ledger_is_live(row) &&
            (named.count == 0 || whose_is_named(publisher, &named, row))) {
            out->is_published = true;
            out->restricts |= message->secrecy.is_labelled && !row->held;
        }
    }
    return STATUS_OK;
}
