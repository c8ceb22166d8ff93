#include "node/results/publish/steps.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/results/publish/journal/journal.h"
#include "node/results/publish/restricted_keys.h"
#include "node/results/publish/uncoded.h"
#include "node/results/publish/unsettled.h"
#include "proto/bigend.h"
#include "proto/text.h"

#include "node/core/attachments/references.h"
#include "node/results/publish/causes.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/readings.h"
#include "proto/memory.h"
#include "store/log.h"

static struct publish_step *
add_step(struct publisher *p, const struct plan_step *plan, const Hr__Identifier *id)
{
    p->steps = report_grow(p->arena, p->steps, p->step_count, &p->step_room, sizeof *p->steps);
    if (p->steps == NULL) {
        return NULL;
    }
    p->steps[p->step_count] = (struct publish_step){.plan = *plan, .identifier = id};
    return &p->steps[p->step_count++];
}

/* Under which token and epoch an entry of ours stands. */
static enum status
place_of(struct publisher *p, uint64_t leaf, uint8_t token[TOKEN_BYTES], uint32_t *epoch)
{
    struct ledger_entry entry;
    uint64_t first = p->next - p->count;
    if (leaf >= first) {
        memcpy(token, p->queue[leaf - first].made.token, TOKEN_BYTES);
        *epoch = p->queue[leaf - first].made.epoch;
        return STATUS_OK;
    }
    enum status st = ledger_entry(p->txn, p->log, leaf, &entry);
    memcpy(token, entry.token, TOKEN_BYTES);
    *epoch = entry.epoch;
    return st;
}

enum status
steps_withdraw(struct publisher *p, uint64_t leaf, uint32_t reason)
{
    struct plan_step plan = {
        .what = PUBLISH_WITHDRAW, .replaces = leaf, .reason = reason, .sent_s = p->said_s};
    struct publish_step *s = add_step(p, &plan, NULL);
    return s == NULL ? STATUS_NO_MEMORY : place_of(p, leaf, s->token, &s->epoch);
}

enum status
steps_add(struct publisher *p, const struct plan_step *plan, const Hr__Identifier *id,
          const uint8_t *handle)
{
    uint8_t token[TOKEN_BYTES];
    struct token now;
    uint32_t epoch;
    if (plan->what == PUBLISH_WITHDRAW) {
        return steps_withdraw(p, plan->replaces, plan->reason);
    }
    struct plan_step step = *plan;
    if (plan->what == PUBLISH_CORRECT && !plan->reissues) {
        enum status st = place_of(p, plan->replaces, token, &epoch);
        st = st == STATUS_OK ? publish_token(p->context->network_key, plan->report, id, &now)
                             : st;
        if (st == STATUS_OK && memcmp(token, now.bytes, TOKEN_BYTES) != 0) {
            /* The day or the network key changed, so the token did.  A Correct must stand under
             * the token of the entry that it replaces: withdraw that and publish anew. */
            st = steps_withdraw(p, plan->replaces, REASON_CORRECTED);
            if (st == STATUS_OK) {
                p->steps[p->step_count - 1].plan.confirms = plan->confirms && !plan->doubts;
            }
            step.what = PUBLISH_NEW;
            step.follows = plan->replaces;
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
    if (step.what == PUBLISH_NEW && p->context->left) {
        p->kept_out = true;
        return STATUS_OK;
    }
    struct publish_step *s = add_step(p, &step, id);
    if (s != NULL) {
        memcpy(s->handle, handle, HANDLE_BYTES);
    }
    return s == NULL ? STATUS_NO_MEMORY : STATUS_OK;
}

/* ---- the queue ---- */

/* Fill the row of a new entry.  `old` is the row of the leaf that it replaces, or NULL.  A
 * withdrawal needs no handle. */
static void
describe(const struct publisher *p, const struct publish_step *s, const struct ledger_row *old,
         struct ledger_row *row)
{
    memset(row, 0, sizeof *row);
    row->what = (uint8_t)s->plan.what;
    row->replaces = s->plan.what == PUBLISH_NEW ? NO_LEAF : s->plan.replaces;
    row->replaced_by = NO_LEAF;
    row->continues = s->plan.what == PUBLISH_NEW ? s->plan.continues
                     : s->plan.confirms          ? s->plan.replaces
                                                 : NO_LEAF;
    /* A reissue begins a group: other results of the leaf that it follows may stand apart. */
    row->group = old == NULL || s->plan.what == PUBLISH_NEW ? NO_LEAF : old->group;
    if (s->plan.what != PUBLISH_WITHDRAW) {
        memcpy(row->handle, s->handle, HANDLE_BYTES);
        row->held = s->plan.held;
        row->doubted_s = s->plan.doubted_s;
        ledger_describe(p->context, s->plan.report, s->identifier, s->plan.sent_s, row);
        if (old != NULL && get_be64(old->service) == 0) {
            /* The order keeps its name: a release of its results covers their corrections. */
            memset(row->service, 0, sizeof row->service);
        }
        memcpy(row->numbers, old != NULL && p->number_count == 0 ? old->numbers : p->numbers,
               sizeof row->numbers);
    }
}

enum status
steps_row(struct publisher *p, uint64_t leaf, struct ledger_row *row)
{
    uint64_t first = p->next - p->count;
    if (leaf >= first) {
        *row = p->queue[leaf - first].row;
        return STATUS_OK;
    }
    return ledger_get(p->txn, p->log, leaf, row);
}

/* Entries of the same results under the patient's two identifiers share a group. */
static uint64_t
group_of(const struct queued *made, size_t count, const struct rows *of_number,
         const struct ledger_row *row)
{
    for (size_t i = 0; i < count; i++) {
        const struct ledger_row *other = &made[i].row;
        if (other->what != PUBLISH_WITHDRAW &&
            memcmp(other->content, row->content, HANDLE_BYTES) == 0) {
            return other->group;
        }
    }
    for (size_t i = 0; i < of_number->count; i++) {
        const struct ledger_row *other = &of_number->at[i];
        if (ledger_is_live(other) && other->type != row->type &&
            memcmp(other->content, row->content, HANDLE_BYTES) == 0) {
            return other->group;
        }
    }
    return row->leaf;
}

/* A correction that confirms notifies nobody.  When a later one changes a value, it must also
 * name the leaves confirmed before, so that institutions that relied on those are notified. */
static enum status
find_before(struct publisher *p, struct publish_step *s, const struct ledger_row *old)
{
    struct ledger_row row = *old;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && row.continues != NO_LEAF) {
        if (s->before_count == PUBLISH_BEFORE_MAX) {
            return STATUS_OK;
        }
        s->before[s->before_count++] = row.continues;
        st = steps_row(p, row.continues, &row);
    }
    bool full = s->before_count == PUBLISH_BEFORE_MAX;
    if (s->plan.confirms && s->plan.what == PUBLISH_CORRECT &&
        !full) { /* nobody is notified yet */
        s->before_count = 0;
    }
    s->plan.confirms = s->plan.confirms && !full;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
resolve_summaries(struct publisher *p)
{
    if (p->summaries == SUMMARIES_AS_BEFORE) {
        p->summaries = p->context->summaries;
    }
    if (p->summaries == SUMMARIES_AS_BEFORE) {
        bool is_private = false;
        TRY(none_is_fine(ledger_ends_private(p->txn, p->log, &is_private)));
        p->summaries = is_private ? SUMMARIES_PRIVATE : SUMMARIES_OPEN;
    }
    return STATUS_OK;
}

/* A withdrawal counts only if it names the member of the withdrawn entry.  The retention period
 * and a shared source withdraw for several members at once. */
static enum status
make_withdrawal(struct publisher *p, const struct publish_step *s, struct queued *q)
{
    struct publish_context owner = *p->context;
    const bool is_stored = s->plan.replaces < p->next - p->count;
    if (is_stored) {
        struct ledger_entry entry;
        TRY(ledger_entry(p->txn, p->log, s->plan.replaces, &entry));
        publish_act_for(&owner, entry.member);
    }
    return publish_make(&owner, s, q->held_key, &q->made);
}

static enum status
make_one(struct publisher *p, size_t i, const struct rows *of_number, struct queued *made)
{
    struct publish_step *s = &p->steps[i];
    struct queued *q = &made[i];
    struct ledger_row old;
    enum status st = STATUS_NOT_FOUND;
    if (s->plan.reissues && s->plan.what == PUBLISH_NEW) {
        TRY(st = steps_row(p, s->plan.follows, &old));
    } else if (s->plan.reissues) {
        struct ledger_row *first = &made[i - 1].row;
        s->plan.replaces = first->leaf;
        old = *first;
        TRY(st = find_before(p, s, &old));
        /* No message was ever outdated by this replacement. */
        memset(first->content, 0, sizeof first->content);
        first->values = 0;
    } else if (s->plan.what != PUBLISH_NEW) {
        st = steps_row(p, s->plan.replaces, &old);
        st = st == STATUS_OK ? find_before(p, s, &old) : st;
        TRY(none_is_fine(st));
    }
    describe(p, s, st == STATUS_OK ? &old : NULL, &q->row);
    q->row.leaf = p->next + i;
    if (q->row.group == NO_LEAF) {
        q->row.group = group_of(made, i, of_number, &q->row);
    }
    if (s->plan.held) {
        held_record_key(p->context->ledger_key, text_view(p->context->origin), q->row.leaf,
                        q->held_key);
    }
    if (s->plan.what == PUBLISH_WITHDRAW) {
        return make_withdrawal(p, s, q);
    }
    /* The entry may take over results from an earlier one. */
    uint64_t earlier = s->plan.what == PUBLISH_NEW ? s->plan.follows : s->plan.replaces;
    TRY(resolve_summaries(p));
    s->private_summary = p->summaries == SUMMARIES_PRIVATE;
    s->explained = p->explained && (earlier == NO_LEAF || !uncoded_has(p, earlier));
    return publish_make(p->context, s, q->held_key, &q->made);
}

/* Queue an entry and mark the leaf that it replaces at once, so that the next message of this
 * transaction does not find it live. */
static enum status
queue_one(struct publisher *p, const struct queued *made, const struct publish_step *s)
{
    uint64_t first = p->next - p->count, replaces = made->row.replaces;
    enum status st = STATUS_OK;
    if (replaces != NO_LEAF && replaces >= first) {
        p->queue[replaces - first].row.replaced_by = made->row.leaf;
    } else if (replaces != NO_LEAF) {
        st = ledger_replace(p->txn, p->log, replaces, made->row.leaf);
    }
    if (st == STATUS_OK && replaces != NO_LEAF) {
        bool was_noted;
        st = uncoded_drop(p, replaces, &was_noted);
        /* What takes its place may have the same results.  A note too many is dropped when it
         * is looked at. */
        p->uncoded = p->uncoded || was_noted;
    }
    if (st == STATUS_OK && s->plan.what != PUBLISH_WITHDRAW) {
        st = uncoded_note(p, &made->row, s->plan.report);
        THEN(st, persons_note(p, &made->row, s->identifier));
        THEN(st, readings_note(p, made->row.leaf, &s->plan));
        THEN(st, causes_note(p, made->row.leaf, &s->plan));
        THEN(st, unsettled_note(p, made->row.leaf, &s->plan));
        THEN(st, references_add(p->txn, p->context->network, p->log, made->row.leaf,
                                s->plan.report));
    }
    memcpy(p->handles[p->count], made->row.handle, HANDLE_BYTES);
    p->queue[p->count++] = *made;
    p->next++;
    p->appended++;
    return st;
}

/* Make all steps before any is queued, so that a message is published whole or not at all. */
enum status
steps_queue(struct publisher *p, const struct rows *of_number)
{
    size_t n = p->step_count;
    struct queued *made = xcalloc(n + 1, sizeof *made);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < n; i++) {
        st = make_one(p, i, of_number, made);
        if (st != STATUS_OK) {
            while (i-- > 0) {
                publication_free(&made[i].made);
            }
        }
    }
    for (size_t i = 0; st == STATUS_OK && i < n; i++) {
        st = queue_one(p, &made[i], &p->steps[i]);
    }
    free_secret(made, n * sizeof *made);
    return st;
}

/* ---- writing what is queued ---- */

/* Store the row and record of an entry that was appended. */
static enum status
write_beside(struct publisher *p, struct queued *q)
{
    enum status st = ledger_put(p->txn, p->log, &q->row);
    if (st != STATUS_OK || q->made.record == NULL) {
        return st;
    }
    return store_record_put_own(p->txn, p->log, q->row.leaf, &q->made.sealed,
                                (struct view){q->made.record, q->made.record_count}, q->made.k);
}

enum status
publisher_flush(struct publisher *p)
{
    struct view entries[PUBLISHER_BATCH];
    journal_attach(p);
    if (p->count == 0) {
        return journal_write(p);
    }
    for (size_t i = 0; i < p->count; i++) {
        entries[i] = (struct view){p->queue[i].made.entry, p->queue[i].made.entry_count};
    }
    enum status st = store_log_append(p->txn, p->log, entries, p->count, NULL, NULL);
    for (size_t i = 0; i < p->count; i++) {
        st = st == STATUS_OK ? write_beside(p, &p->queue[i]) : st;
        publication_free(&p->queue[i].made);
        sodium_memzero(p->queue[i].held_key, KEY_BYTES);
    }
    p->count = 0;
    return st == STATUS_OK ? journal_write(p) : st;
}

bool
steps_have_replaced(const struct publisher *p, uint64_t leaf)
{
    bool is = false;
    for (size_t i = 0; !is && i < p->step_count; i++) {
        is = p->steps[i].plan.what != PUBLISH_NEW && p->steps[i].plan.replaces == leaf;
    }
    return is;
}
