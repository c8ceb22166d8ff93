/* publish/planner/entries.c: turns the planner's decision on each result into steps that append
 * log entries. */
#include "node/results/publish/planner/state.h"

#include "node/results/publish/attached.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/part.h"
#include "node/results/publish/reissue.h"

static struct plan_step *
add_step(struct planner *p, enum publish_what what, const struct leaf_plan *leaf)
{
    struct plan_step *s = &p->out->steps[p->out->count++];
    *s = (struct plan_step){.what = what,
                            .replaces = leaf == NULL ? 0 : leaf->at->leaf,
                            .continues = NO_LEAF,
                            .rest_of = NO_LEAF,
                            .follows = NO_LEAF,
                            .revises_culture = leaf != NULL && leaf->is_revised,
                            .sent_s = p->in->message->sent_s,
                            .doubted_s = leaf == NULL ? 0 : leaf->at->doubted_s,
                            .held = p->in->held || (leaf != NULL && leaf->at->held)};
    return s;
}

/* Add a step that republishes unchanged results of `leaf` in an entry of their own. */
static struct plan_step *
add_unchanged(struct planner *p, enum publish_what what, const struct leaf_plan *leaf,
              const Hr__Report *report, bool doubts)
{
    struct plan_step *s = add_step(p, what, leaf);
    s->held = leaf->at->held;
    s->sent_s = leaf->at->sent_s;
    s->doubted_s = doubts ? p->version.sent_s : leaf->at->doubted_s;
    if (doubts && p->omits && s->doubted_s == 0) {
        /* Date the doubt by the report, so that importing an older table cannot clear it. */
        s->doubted_s = p->version.first_s;
    }
    s->report = report;
    return s;
}

/* Whether the message has new results that belong in one entry with those of `leaf`.  The leaf
 * must not be foreign, and must be restricted just as the message is.  The results must also
 * join its culture, or else the message must repeat or change all published results of the leaf
 * and of its order.  Otherwise a new result may be a published one under another code, and
 * look-ups must not take the two for rows of one message. */
static bool
has_grown(const struct planner *p, const struct leaf_plan *leaf)
{
    const struct result all = {p->report, NULL};
    bool grown = p->new_count > 0 && !leaf->at->foreign && leaf->at->held == p->in->held;
    for (size_t k = 0; grown && !leaf->takes_new && k < p->meant; k++) {
        const struct row *x = &p->rows[k];
        grown = (x->fate >= SAME && x->fate <= CHANGED) ||
                (x->leaf != leaf && !identity_same_order(&all, &x->r));
    }
    return grown;
}

/* Set take[i] for each result of the message that replaces one of `leaf`.  With `join`, also
 * take the new results that do not join another leaf's culture; they then no longer count as
 * new. */
static void
select_replacements(struct planner *p, const struct leaf_plan *leaf, bool join, bool *take)
{
    for (size_t i = 0; i < p->report->n_items; i++) {
        take[i] = join && p->is_new[i];
        if (take[i]) {
            const struct leaf_plan *own = planner_culture_leaf(p, i);
            take[i] = own == NULL || own == leaf || !own->takes_new;
        }
        p->is_new[i] = p->is_new[i] && !take[i];
        p->new_count -= take[i];
    }
    for (size_t j = 0; j < leaf->count; j++) {
        const struct row *x = &leaf->rows[j];
        if (x->fate >= SAME && x->fate <= CHANGED) {
            take[x->said_by] = true;
        }
    }
}

/* Set a bit in s->changed for each row of a correction that differs from the row that it
 * replaces.  Added rows replace nothing, and get no bit.  No bits are set if the step is
 * restricted, only confirms, or has too many rows. */
static void
mark_changed(const struct planner *p, const struct leaf_plan *leaf, const Hr__Report *whole,
             const bool *taken, struct plan_step *s)
{
    if (s->held || s->confirms || s->report == NULL ||
        s->report->n_items > 8 * sizeof s->changed) {
        return;
    }

    s->changed_bytes = 1;
    for (size_t j = 0; j < leaf->count; j++) {
        const struct row *x = &leaf->rows[j];
        if (x->fate < SAME || x->fate > CHANGED) {
            continue;
        }
        const struct fingerprint before = fingerprint_of(&x->r);
        const struct fingerprint now =
            fingerprint_of(&(struct result){whole, p->report->items[x->said_by]});
        size_t at = 0;
        for (size_t i = 0; i < x->said_by; i++) {
            at += taken[i];
        }
        if (!fingerprint_equal(&before, &now)) {
            s->changed[at / 8] |= (uint8_t)(1u << at % 8);
            s->changed_bytes = at / 8 < s->changed_bytes ? s->changed_bytes : at / 8 + 1;
        }
    }
}

/* Republish the remaining results of a partly withdrawn leaf as the message states them, when
 * it repeats them all with an update such as a later status or a restriction.  Otherwise
 * resending the message would change them again. */
static void
renew_rest(struct planner *p, const struct leaf_plan *leaf, bool *said)
{
    struct plan_step *s = add_step(p, PUBLISH_NEW, leaf);
    select_replacements(p, leaf, false, said);
    const Hr__Report whole = part_with_texts(p->arena, p->report, leaf->at->report);
    s->report = part_of(p->arena, &whole, said);
    s->rest_of = s->follows = leaf->at->leaf;
}

/* Return the leaf's report with its new doubts and notes. */
static const Hr__Report *
with_marks(struct planner *planner, const struct leaf_plan *leaf, const bool *doubted)
{
    const Hr__Report *report = part_with_doubts(planner->arena, leaf->at->report, doubted);
    for (size_t i = 0; i < leaf->count; i++) {
        if (leaf->rows[i].is_contested) {
            report = planner_contested(planner, report, i);
        }
    }
    return report;
}

static enum status
emit_leaf(struct planner *p, const struct leaf_plan *leaf)
{
    size_t gone = count(leaf, OVERTAKEN, GONE), changed = count(leaf, CHANGED, CHANGED);
    bool grown = has_grown(p, leaf) && identity_compare(&p->version, RANK_FINAL, &leaf->version,
                                                        RANK_FINAL) != VERSION_OLDER;
    bool correct = changed > 0 || grown || (gone == 0 && count(leaf, NEWS, NEWS) > 0);
    const bool is_quiet = changed == 0 && !leaf->is_revised;

    bool *rest = report_alloc(p->arena, leaf->count + 1), kept = false, doubts = false;
    bool is_contested = false;
    bool *doubted = report_alloc(p->arena, leaf->count + 1);
    bool *said = report_alloc(p->arena, p->report->n_items + 1);
    if (rest == NULL || said == NULL || doubted == NULL) {
        return STATUS_NO_MEMORY;
    }

    for (size_t j = 0; j < leaf->count; j++) {
        const struct row *x = &leaf->rows[j];
        rest[j] = x->fate == LEFT || (!correct && x->fate <= NEWS);
        doubted[j] = x->doubted;
        kept = kept || rest[j];
        doubts = doubts || x->doubted;
        is_contested = is_contested || x->is_contested;
    }
    const Hr__Report *stands = doubts ? with_marks(p, leaf, doubted) : leaf->at->report;

    if (!correct && gone == 0) {
        if (doubts || !is_quiet) {
            struct plan_step *s = add_unchanged(p, PUBLISH_CORRECT, leaf, stands, doubts);
            s->doubts = is_quiet;
            s->confirms = is_quiet && !is_contested;
            s->is_contested = is_contested;
            s->changed_bytes = !is_quiet && !s->held;
        }
        return STATUS_OK;
    }

    if (correct) {
        struct plan_step *s = add_step(p, PUBLISH_CORRECT, leaf);
        s->confirms = is_quiet;
        select_replacements(p, leaf, grown, said);
        Hr__Report whole = part_with_texts(p->arena, p->report, leaf->at->report);
        if (is_quiet && gone == 0 && !planner_removes_files(p, leaf->at->report)) {
            attached_inherit(&whole, leaf->at->report);
        }
        s->report = part_of(p->arena, &whole, said);
        mark_changed(p, leaf, &whole, said, s);
        if (s->confirms && planner_is_disputed(leaf) && s->report != NULL) {
            s->report = part_all_marked(p->arena, s->report, true);
        }
    } else {
        add_step(p, PUBLISH_WITHDRAW, leaf)->reason =
            count(leaf, GONE, GONE) > 0 ? p->reason : REASON_CORRECTED;
    }

    if (!correct && count(leaf, NEWS, NEWS) > 0 && count(leaf, LEFT, LEFT) == 0) {
        renew_rest(p, leaf, said);
    } else if (kept) {
        Hr__Report others = *stands;
        if (!is_quiet || gone > 0 || (p->in->held && !leaf->at->held)) {
            /* Drop the attachments, which show a value that is now wrong or restricted. */
            others.n_attachments = 0;
        }
        struct plan_step *s =
            add_unchanged(p, PUBLISH_NEW, leaf, part_of(p->arena, &others, rest), doubts);
        s->continues = correct && is_quiet ? leaf->at->leaf : NO_LEAF;
        s->is_contested = is_contested;
        s->rest_of = s->follows = leaf->at->leaf;
    }
    return STATUS_OK;
}

/* Whether a new result contradicts a restricted one, or is marked as a correction and may be a
 * version of one.  The new results are then restricted too. */
static bool
may_revise_restricted(const struct planner *p)
{
    bool held = false;
    for (size_t k = 0; !held && k < p->meant; k++) {
        const struct row *x = &p->rows[k];
        for (size_t i = 0; !held && x->leaf->at->held && i < p->report->n_items; i++) {
            const struct result said = said_by(p, i);
            held = p->is_new[i] && (x->said_by == i || (plan_is_marked(p->in->message, &said) &&
                                                        identity_may_mean(&said, &x->r)));
        }
    }
    return held;
}

enum status
planner_emit(struct planner *p)
{
    size_t leaves = p->in->standing_count + p->in->beside_count;
    p->out->steps =
        report_alloc(p->arena, (2 * (leaves + p->in->gone_count) + 1) * sizeof *p->out->steps);
    enum status st = p->out->steps == NULL ? STATUS_NO_MEMORY : STATUS_OK;

    /* Results that join a current culture are no reissue: a second organism does not revive "no
     * growth so far". */
    bool joins_culture = false;
    for (size_t l = 0; l < leaves; l++) {
        joins_culture |= p->leaves[l].takes_new;
    }
    if (st == STATUS_OK && !joins_culture) {
        p->new_count -=
            reissue_plan(p->in, p->report, p->delivered, p->is_new, p->arena, p->out);
    }

    for (size_t l = 0; st == STATUS_OK && l < leaves; l++) {
        st = emit_leaf(p, &p->leaves[l]);
    }
    if (st == STATUS_OK && p->new_count > 0) {
        struct plan_step *s = add_step(p, PUBLISH_NEW, NULL);
        s->held = s->held || may_revise_restricted(p);
        /* Link to the revised culture, if any, so that those who used it find the added
         * results. */
        s->follows = p->revised;
        s->report = p->new_count == p->report->n_items
                        ? p->report
                        : part_of(p->arena, p->report, p->is_new);
    }
    return report_arena_failed(p->arena) ? STATUS_NO_MEMORY : st;
}
