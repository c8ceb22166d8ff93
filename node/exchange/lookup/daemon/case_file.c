#include "node/exchange/lookup/daemon/case_file.h"

#include "node/core/charter/hosts.h"
#include "node/exchange/lookup/daemon/correction/correction.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/stay.h"
#include "node/exchange/recall/recovery.h"
#include "node/results/publish/side.h"
#include "store/archive.h"

/* Return whether `c` is the report that `o` accepted, or a later version of it. */
static bool
is_version_of(const struct candidates *found, const struct candidate *c,
              const struct visit_outcome *o)
{
    if (strcmp(c->origin, o->origin) != 0) {
        return false;
    }
    while (c != NULL && c->leaf > o->leaf) {
        const struct candidate *before = correction_predecessor(found, c);
        c = before != NULL && before->leaf < c->leaf ? before : NULL;
    }
    return c != NULL && c->leaf == o->leaf;
}

void
case_file_narrow(struct lookup *l)
{
    for (size_t i = 0; i < l->candidates.count; i++) {
        struct candidate *c = &l->candidates.at[i];
        c->unused = true;
        OUTCOMES_EACH (o, &l->visit) {
            c->unused &= !is_version_of(&l->candidates, c, o) || !stay_stands(&l->visit, o);
        }
    }
}

/* ---- one acceptance ---- */

static Hr__Answer__Acceptance__Lack
lack_of_version(const struct candidate *c, const struct lookup_leaf *leaf)
{
    /* The look-up ignores an erased version that nobody here has used. */
    if (c->state == CANDIDATE_ERASED || (c->state == CANDIDATE_IGNORED && c->unused)) {
        return HR__ANSWER__ACCEPTANCE__LACK__erased;
    }
    if (c->state != CANDIDATE_LIVE) {
        return HR__ANSWER__ACCEPTANCE__LACK__nothing;
    }
    if (leaf != NULL && leaf->state == LOOKUP_HELD) {
        return HR__ANSWER__ACCEPTANCE__LACK__restricted;
    }
    if (leaf == NULL || leaf->report == NULL) {
        return HR__ANSWER__ACCEPTANCE__LACK__unreachable;
    }
    return leaf->withheld ? HR__ANSWER__ACCEPTANCE__LACK__sensitive
                          : HR__ANSWER__ACCEPTANCE__LACK__nothing;
}

/* Say what the look-up has got of the report.  A large or corrected report may now stand in
 * several entries.  Call this after set_fate. */
static void
set_lack(const struct lookup *l, const struct visit_outcome *o, Hr__Answer__Acceptance *to)
{
    bool is_fetched = false;
    for (size_t i = 0; i < l->candidates.count; i++) {
        const struct candidate *c = &l->candidates.at[i];
        if (!is_version_of(&l->candidates, c, o)) {
            continue;
        }
        struct lookup_leaf *leaf = entries_leaf(l, c);
        const Hr__Answer__Acceptance__Lack lack = lack_of_version(c, leaf);
        to->lack = lack > to->lack ? lack : to->lack;
        is_fetched |= leaf != NULL && leaf->report != NULL;
        if (leaf != NULL && leaf->in_doubt) {
            to->identity_in_doubt = leaf->doubt;
        }
    }

    if (!is_fetched && to->lack == HR__ANSWER__ACCEPTANCE__LACK__nothing) {
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__unreachable;
    }
    if (to->fate == HR__ANSWER__ACCEPTANCE__FATE__withdrawn &&
        to->lack == HR__ANSWER__ACCEPTANCE__LACK__unreachable) {
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__nothing; /* Nothing is left to fetch. */
    }
}

static void
set_fate(const struct lookup_run *run, struct store_txn *txn, const struct visit_outcome *o,
         Hr__Answer__Acceptance *to)
{
    struct recall_row use = recall_row_of(RECALL_USE, run->stated.member, o->origin, o->leaf);
    use.exch_log = o->log;
    use.exch = o->entry;
    snprintf(use.item, sizeof use.item, "%s", o->item);
    const struct correction c = correction_of(run->network, txn, &use, &run->lookup->memory);
    if (!correction_matters(&c)) {
        return;
    }
    to->fate = c.state == CORRECTION_WITHDRAWN ? HR__ANSWER__ACCEPTANCE__FATE__withdrawn
                                               : HR__ANSWER__ACCEPTANCE__FATE__corrected;
    to->new_value = (char *)(uintptr_t)c.new_value;
    to->misfiled = (char *)(uintptr_t)correction_misfiled_words(run->network, &c, o->item);
}

/* Whoever fetches the case file has not ordered the test, so a sensitive one is not named. */
static void
hide_if_sensitive(const struct lookup *l, Hr__Answer__Acceptance *to)
{
    static char none[] = "";
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item = HR__ITEM__INIT;
    item.code = to->item;
    report.findings = item.value = to->value;
    report.impression = to->new_value;
    if (l->place.is_sensitive(l->place.ctx, &report, &item) ||
        l->place.is_sensitive(l->place.ctx, &report, NULL)) {
        to->item = to->value = to->new_value = none;
        to->side = SIDE_UNKNOWN;
    }
}

static void
describe(const struct lookup_run *run, struct store_txn *txn, const struct visit_outcome *o,
         Hr__Answer__Acceptance *to)
{
    const struct lookup *l = run->lookup;
    const struct visit_outcome *repeat = stay_next_repeat(&l->visit, o);
    to->item = (char *)(uintptr_t)o->item;
    to->value = o->kept->decided_value;
    to->examined_at = (char *)(uintptr_t)o->examined_on;
    to->accepted_at = o->at_ms / 1000;
    to->side = o->kept->side;
    to->precedes_admission = o->precedes_admission;
    to->person = o->kept->person;
    to->repeated_at = repeat == NULL ? 0 : repeat->at_ms / 1000;

    if (o->origin[0] == '\0') {
        to->issuer_name = o->kept->paper;
        to->lack = HR__ANSWER__ACCEPTANCE__LACK__paper;
    } else {
        char issuer[INSTITUTION_CHARS_MAX + 1];
        recall_issuer(txn, run->network->name, o->origin, o->leaf, issuer);
        const Hr__MemberRow *member = charter_member(l->place.charter, issuer);
        to->issuer_name = member == NULL ? (char *)(uintptr_t)o->origin : member->name;
        to->report_id = o->kept->report;
        set_fate(run, txn, o, to);
        set_lack(l, o, to);
    }
    hide_if_sensitive(l, to);
}

/* ---- the list ---- */

/* A value may stand unchanged in several versions of its report. */
static bool
is_same_value(const struct visit_outcome *a, const struct visit_outcome *b)
{
    return strcmp(a->kept->report, b->kept->report) == 0 && strcmp(a->origin, b->origin) == 0 &&
           strcmp(a->item, b->item) == 0 && strcmp(a->kept->paper, b->kept->paper) == 0 &&
           view_equal(pb_view(a->kept->decided_print), pb_view(b->kept->decided_print));
}

/* Several physicians may have accepted one value.  Only the first of them is listed. */
static bool
is_listed(const struct visit_outcomes *v, const struct visit_outcome *o)
{
    OUTCOMES_EACH (other, v) {
        const bool is_earlier =
            other->at_ms < o->at_ms || (other->at_ms == o->at_ms && other < o);
        if (is_earlier && is_same_value(other, o) && stay_stands(v, other)) {
            return false;
        }
    }
    return stay_stands(v, o);
}

void
case_file_answer(const struct lookup_run *run, Hr__Answer__Lookup *a)
{
    struct lookup *l = run->lookup;
    Hr__Answer__CaseFile *file = pb_new(&l->memory, &hr__answer__case_file__descriptor);
    Hr__Answer__Acceptance **list =
        pb_new_list(&l->memory, &hr__answer__acceptance__descriptor, l->visit.count);
    struct store_txn *txn = NULL;
    THEN(l->memory.trouble, store_begin_read(run->network->engine->store, &txn));
    if (txn == NULL) {
        return;
    }

    a->case_file = file;
    file->accepted = list;
    file->erased = l->visit.has_erased;
    uint64_t first_ms = run->at_ms;
    OUTCOMES_EACH (o, &l->visit) {
        first_ms = (uint64_t)o->at_ms < first_ms ? (uint64_t)o->at_ms : first_ms;
        if (is_listed(&l->visit, o)) {
            describe(run, txn, o, list[file->n_accepted++]);
        }
    }

    /* The visit's first day is unknown, so a restore counts unless it was long before. */
    struct restored_gap gap;
    if (restored_lately(txn, run->network->name, run->network->engine->institution, first_ms,
                        &gap)) {
        file->lost_since = (int64_t)(gap.since_ms / 1000);
        file->lost_until = (int64_t)(gap.until_ms / 1000);
    }
    THEN(l->memory.trouble, store_archive_status(txn));
    store_abort(txn);
}
