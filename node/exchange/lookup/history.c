#include "node/exchange/lookup/history.h"

#include "node/exchange/lookup/identity.h"
#include "node/exchange/lookup/rows.h"
#include "node/exchange/lookup/selection.h"
#include "node/results/clinical/culture.h"
#include "proto/base.h"
#include "proto/bigend.h"

/* Return whether the patient's identity can be checked (identity.h): either the question states
 * it, or reports of two hospitals can be compared.  One hospital is not enough, because it may
 * repeat its mistake. */
static bool
is_patient_confirmed(const struct lookup *l)
{
    if (identity_is_stated(&l->question)) {
        return true;
    }
    const char *first = NULL;
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        const bool is_named = leaf->report != NULL && leaf->report->patient->name[0] != '\0';
        if (!is_named && leaf->state != LOOKUP_WANTED) {
            continue;
        }
        if (first != NULL && strcmp(first, leaf->c.institution) != 0) {
            return true;
        }
        first = leaf->c.institution;
    }
    return false;
}

/* Return whether the summary is complete and lists only laboratory tests other than cultures.
 * An earlier culture or image is not mere history. */
static bool
has_only_measurements(const struct lookup *l, const struct brief *b)
{
    for (uint32_t i = 0; i < b->count; i++) {
        char text[CODE_CHARS_MAX + 1];
        const char *code = choose_code_of(l, b->numbers[i], text);
        if (!text_begins(text_view(code), "LAB.") || culture_role(code) != MICRO_NONE) {
            return false;
        }
    }
    return !b->more;
}

static bool
is_routine_history(const struct lookup *l, const struct lookup_leaf *leaf)
{
    const struct candidate *c = &leaf->c;
    const bool must_be_fetched = leaf->state == LOOKUP_WANTED && leaf->record == NULL &&
                                 !leaf->by_letter && !lookup_is_local(l, c);
    const bool only_history = !leaf->use.every_item && !leaf->use.compared &&
                              item_set_is_empty(&leaf->use.needed) &&
                              !item_set_is_empty(&leaf->use.items);
    if (!must_be_fetched || !only_history) {
        return false;
    }
    const bool stands_as_published = c->brief.status == BRIEF_FINAL && !c->correct &&
                                     c->follows == 0 && leaf->doubted == 0 && !leaf->old;
    /* Any recent value may raise or end an alarm, whatever its summary says. */
    const bool may_alarm = c->brief.critical || choose_may_lack_mark(l, c) ||
                           c->brief.day + LOOKUP_CRITICAL_DAYS >= lookup_day(l->question.at_s);
    const bool names_are_compared = c->brief.unmapped && l->question.critical;
    return stands_as_published && !may_alarm && !names_are_compared &&
           has_only_measurements(l, &c->brief);
}

/* Return whether `skipped` must be fetched after all because of `other`.  The index has no time
 * of day, so only their content tells how two reports of one day relate.  A correction without
 * a first version may belong to any report of its hospital. */
static bool
must_be_fetched_with(const struct lookup_leaf *skipped, const struct lookup_leaf *other)
{
    const bool same_day = other->c.brief.day == skipped->c.brief.day;
    if (same_day && other->state != LOOKUP_SKIPPED) {
        return true;
    }
    const bool repeats =
        same_day && other != skipped && choose_share_item(&skipped->c, &other->c);
    return (repeats || other->unfounded) &&
           strcmp(other->c.institution, skipped->c.institution) == 0;
}

static void
unskip_day(struct lookup *l, uint16_t day)
{
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        if (leaf->state == LOOKUP_SKIPPED && leaf->c.brief.day == day) {
            leaf->state = LOOKUP_WANTED;
        }
    }
}

static bool
is_day_of_history(const struct lookup *l, uint16_t day)
{
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        if (leaf->c.brief.day == day && !item_set_is_empty(&leaf->use.needed)) {
            return false;
        }
    }
    return true;
}

/* Fetch the newest day of each item's history after all, because a page or card prints its
 * time. */
static void
unskip_latest_history(struct lookup *l)
{
    uint16_t latest[LOOKUP_ITEMS_MAX] = {0};
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        const uint16_t day = leaf->c.brief.day;
        if (leaf->c.brief.status != BRIEF_FINAL || !is_day_of_history(l, day)) {
            continue;
        }
        for (size_t i = 0; i < l->question.item_count; i++) {
            if (item_set_has(&leaf->use.items, i) && day > latest[i]) {
                latest[i] = day;
            }
        }
    }
    for (size_t i = 0; i < l->question.item_count; i++) {
        unskip_day(l, latest[i]);
    }
}

void
history_skip(struct lookup *l, bool (*is_connected)(void *ctx, const char *node))
{
    const struct lookup_question *q = &l->question;
    const bool names_report =
        q->paper != NULL || q->whole_origin != NULL || l->brought_count > 0;
    if (q->history == HISTORY_SHOWN || names_report || !is_patient_confirmed(l)) {
        return;
    }
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        if (is_routine_history(l, leaf) && is_connected(l->place.ctx, leaf->c.node)) {
            leaf->state = LOOKUP_SKIPPED;
        }
    }
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        for (size_t i = 0; leaf->state == LOOKUP_SKIPPED && i < l->leaf_count; i++) {
            if (must_be_fetched_with(leaf, &l->leaves[i])) {
                unskip_day(l, leaf->c.brief.day);
            }
        }
    }
    if (q->history == HISTORY_DATED) {
        unskip_latest_history(l);
    }
}

static bool
is_skipped_at(const struct lookup_leaf *leaf, const char *holder)
{
    return leaf->state == LOOKUP_SKIPPED && strcmp(leaf->c.holder, holder) == 0;
}

size_t
history_list(const struct lookup *l, const char *holder, uint8_t out[HISTORY_LIST_BYTES])
{
    size_t bytes = 0;
    for (size_t i = 0; i < l->leaf_count && bytes < HISTORY_LIST_BYTES; i++) {
        if (is_skipped_at(&l->leaves[i], holder)) {
            put_be64(out + bytes, l->leaves[i].c.leaf);
            bytes += sizeof(uint64_t);
        }
    }
    return bytes;
}

void
history_confirm(struct lookup *l, const char *holder, const char *origin)
{
    for (size_t i = 0, bytes = 0; i < l->leaf_count && bytes < HISTORY_LIST_BYTES; i++) {
        if (is_skipped_at(&l->leaves[i], holder)) {
            l->leaves[i].same_patient |= strcmp(l->leaves[i].c.origin, origin) == 0;
            bytes += sizeof(uint64_t);
        }
    }
}

void
history_give_up(struct lookup *l, const char *holder)
{
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        if (is_skipped_at(leaf, holder)) {
            leaf->state = LOOKUP_MISSING;
        }
    }
}

bool
history_want_if_needed(struct lookup *l)
{
    bool any = false, needed = l->skipped_matters;
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        any |= leaf->state == LOOKUP_SKIPPED;
        needed |= leaf->in_doubt || (leaf->state == LOOKUP_SKIPPED && !leaf->same_patient);
    }
    return any && (needed || !is_patient_confirmed(l)) && history_want_all(l);
}

bool
history_want_all(struct lookup *lookup)
{
    bool any = false;
    for (size_t i = 0; i < lookup->leaf_count; i++) {
        if (lookup->leaves[i].state == LOOKUP_SKIPPED) {
            lookup->leaves[i].state = LOOKUP_WANTED;
            any = true;
        }
    }
    return any;
}
