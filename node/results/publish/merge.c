#include "node/results/publish/merge.h"

#include <stdlib.h>
#include <string.h>

#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/journal/journal.h"
#include "node/results/publish/legacy_rows.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/opt_out_act.h"
#include "node/results/publish/standing.h"

#include "node/results/publish/carried.h"
#include "node/results/publish/journal/opt_out.h"
#include "proto/list.h"
#include "proto/memory.h"

enum { GIVEN_UP_MAX = 16, SEARCHED_MAX = GIVEN_UP_MAX * (NUMBERS_PERSONS_MAX + 1) };

/* A published result of the old patient. */
struct old_leaf {
    uint64_t leaf, group;
    size_t person; /* of merging.searched: under whose identifier it stands */
};

/* An identifier under which results of the old patient may stand. */
struct searched {
    Hr__Identifier id; /* Its texts are malloced: they outlive the publisher's messages. */
    bool given_up;     /* the message names it */
};

struct merging {
    struct publisher *p;
    const struct merge *m;
    uint64_t given_up[GIVEN_UP_MAX]; /* hashes of the numbers of this hospital */
    size_t given_up_count;
    uint64_t into[LEDGER_NUMBERS_MAX];
    size_t into_count;
    struct searched owner[PUBLISH_IDENTIFIERS_MAX]; /* who has the results now */
    struct named to;                                /* points to these */
    struct searched searched[SEARCHED_MAX];
    size_t searched_count;
    struct old_leaf *leaves; /* malloced */
    size_t leaf_count, leaf_room;
    enum merge_outcome outcome;
    bool only_reads;
};

static struct searched
copy_identifier(const Hr__Identifier *id, bool given_up)
{
    struct searched copy = {HR__IDENTIFIER__INIT, given_up};
    copy.id.type = xstrdup(id->type);
    copy.id.value = xstrdup(id->value);
    return copy;
}

static bool
is_one_of(const struct searched *list, size_t count, const Hr__Identifier *id)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(list[i].id.type, id->type) == 0 &&
            strcmp(list[i].id.value, id->value) == 0) {
            return true;
        }
    }
    return false;
}

static void
free_merging(struct merging *g)
{
    for (size_t i = 0; i < PUBLISH_IDENTIFIERS_MAX; i++) {
        free(g->owner[i].id.type);
        free(g->owner[i].id.value);
    }
    for (size_t i = 0; i < SEARCHED_MAX; i++) {
        free(g->searched[i].id.type);
        free(g->searched[i].id.value);
    }
    free(g->leaves);
    free(g);
}

/* ---- who has the results now? ---- */

static void
take_owner(struct merging *g, const Hr__Identifier *id)
{
    if (g->to.count == PUBLISH_IDENTIFIERS_MAX || is_one_of(g->owner, g->to.count, id)) {
        return;
    }
    struct searched *owner = &g->owner[g->to.count];
    *owner = copy_identifier(id, false);
    g->to.ids[g->to.count++] = &owner->id;
}

/* The new patient may have been merged into a third one since: then that one has the results.
 */
static enum status
follow_owner(struct merging *g, const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX],
             size_t *count)
{
    struct publisher *p = g->p;
    Hr__Report report;
    const struct publish_message m = {.report = &report, .sent_s = g->m->sent_s};
    bool doubt = false;
    hr__report__init(&report);
    report.patient = (Hr__Patient *)(uintptr_t)g->m->patient;
    memcpy(p->numbers, g->into, sizeof p->numbers);
    p->number_count = g->into_count;
    enum status st = numbers_owner(p, &m, true, ids, count, &doubt);
    g->outcome = doubt ? MERGE_OTHER_NAME : g->outcome;
    return st;
}

/* The identifiers of the new patient; else those under which results with the numbers that
 * remain were published, if these stand for one person. */
static enum status
find_owner(struct merging *g)
{
    Hr__Report report = HR__REPORT__INIT;
    const Hr__Identifier *ids[PUBLISH_IDENTIFIERS_MAX];
    report.patient = (Hr__Patient *)(uintptr_t)g->m->patient;
    size_t count = publish_identifiers(&report, ids);
    enum status st = follow_owner(g, ids, &count);
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        take_owner(g, ids[i]);
    }
    for (size_t i = 0; st == STATUS_OK && count == 0 && i < g->into_count; i++) {
        Hr__PatientNumber *known;
        st = numbers_read(g->p, g->into[i], &known);
        bool one = st == STATUS_OK && known->n_persons == 1 && !known->crowded;
        const Hr__Identifier *id = NULL;
        st = one ? numbers_open(g->p, known->persons[0], &id) : st;
        if (one && st == STATUS_OK) {
            take_owner(g, id);
        }
    }
    if (st == STATUS_OK && (g->to.count == 0 || (count == 0 && g->to.count > 1))) {
        g->outcome = MERGE_NOBODY;
    }
    return st;
}

/* ---- which results are meant? ---- */

static void
search_for(struct merging *g, const Hr__Identifier *id, bool given_up)
{
    if (is_one_of(g->owner, g->to.count, id) || is_one_of(g->searched, g->searched_count, id) ||
        g->searched_count == SEARCHED_MAX) {
        return;
    }
    g->searched[g->searched_count++] = copy_identifier(id, given_up);
}

/* Collect the identifiers under which results of the old patient may stand. */
static enum status
find_identifiers(struct merging *g)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < g->m->identifier_count && i < GIVEN_UP_MAX; i++) {
        Hr__PatientNumber *known;
        const Hr__Identifier *id = g->m->identifiers[i];
        st = numbers_read(g->p, numbers_identifier(g->p->context, id), &known);
        if (st == STATUS_OK && g->given_up_count == 0 && known->changed > g->m->sent_s) {
            g->outcome = MERGE_OLD;
        }
        if (st == STATUS_OK) {
            search_for(g, id, true);
        }
    }
    for (size_t i = 0; st == STATUS_OK && i < g->given_up_count; i++) {
        Hr__PatientNumber *known;
        st = numbers_read(g->p, g->given_up[i], &known);
        if (st != STATUS_OK) {
            break;
        }
        if (known->crowded && !g->m->sure) {
            g->outcome = MERGE_CROWDED;
        } else if (known->changed > g->m->sent_s) {
            g->outcome = MERGE_OLD;
        }
        for (size_t k = 0; st == STATUS_OK && k < known->n_persons; k++) {
            const Hr__Identifier *id = NULL;
            st = numbers_open(g->p, known->persons[k], &id);
            if (st == STATUS_OK) {
                search_for(g, id, false);
            }
        }
    }
    return st;
}

/* Is this a result of the old patient?  Others may have results under the same card: a
 * mother's, for example.  So the hospital's number decides, if the message names one. */
static bool
is_meant(const struct merging *g, const struct searched *under, const struct ledger_row *row)
{
    bool numbered = false, same = false;
    for (size_t i = 0; i < LEDGER_NUMBERS_MAX; i++) {
        numbered = numbered || row->numbers[i] != 0;
        for (size_t k = 0; k < g->given_up_count; k++) {
            same = same || (row->numbers[i] != 0 && row->numbers[i] == g->given_up[k]);
        }
    }
    return same || (under->given_up && (!numbered || g->given_up_count == 0));
}

static void
push_leaf(struct merging *g, const struct ledger_row *row, size_t person)
{
    list_grow(&g->leaves, &g->leaf_room, g->leaf_count + 1, sizeof *g->leaves);
    g->leaves[g->leaf_count++] = (struct old_leaf){row->leaf, row->group, person};
}

/* Does the result have the name of the old or of the new patient? */
static bool
has_name(const struct merging *g, const Hr__Report *report)
{
    const char *name = report->patient == NULL ? "" : report->patient->name;
    const char *now = g->m->patient->name;
    return g->m->sure ||
           (name[0] != '\0' && (strcmp(name, now) == 0 || strcmp(name, g->m->old_name) == 0));
}

/* Add a candidate if it is a result of the old patient. */
static enum status
take_leaf(struct merging *g, const struct candidate *c, size_t person)
{
    const Hr__Report *report = NULL;
    struct ledger_row row;
    const Hr__Identifier *id = &g->searched[person].id;
    if (c->log != g->p->log || c->state != CANDIDATE_LIVE) {
        return STATUS_OK;
    }
    enum status st = ledger_get(g->p->txn, g->p->log, c->leaf, &row);
    st = st == STATUS_OK && !g->only_reads ? older_complete_row(g->p, id, &row) : st;
    if (st != STATUS_OK || row.replaced_by != NO_LEAF ||
        !is_meant(g, &g->searched[person], &row)) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st; /* it came back without its row */
    }
    st = standing_open(g->p, &row, id, &report);
    if (st == STATUS_OK && !has_name(g, report)) {
        g->outcome = MERGE_OTHER_NAME;
    }
    if (st == STATUS_OK) {
        push_leaf(g, &row, person);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Find the results that stand under one identifier, whenever they were made. */
static enum status
find_leaves(struct merging *g, size_t person)
{
    struct candidates list;
    enum status st = standing_all_candidates(g->p, &g->searched[person].id, &list);
    for (size_t i = 0; st == STATUS_OK && i < list.count; i++) {
        st = take_leaf(g, &list.at[i], person);
    }
    candidates_free(&list);

    return st;
}

/* ---- moving them ---- */

/* Add the numbers of the new patient to those of the result, so that a later merge finds it. */
static void
take_numbers(struct publisher *p, const struct merging *g, const struct ledger_row *row)
{
    for (size_t i = 0; i < LEDGER_NUMBERS_MAX; i++) {
        if (row->numbers[i] != 0) {
            p->numbers[p->number_count++] = row->numbers[i];
        }
    }
    for (size_t i = 0; i < g->into_count; i++) {
        numbers_add(p, g->into[i]);
    }
}

/* Move one report: the entries of its group, which are the same results under the patient's two
 * identifiers. */
static enum status
move_group(struct merging *g, size_t first)
{
    struct publisher *p = g->p;
    const struct old_leaf *old = &g->leaves[first];
    const Hr__Identifier *id = &g->searched[old->person].id, *const *ids = g->to.ids;
    uint64_t leaves[PUBLISH_IDENTIFIERS_MAX * 2];
    size_t count = 0;
    struct ledger_row row;
    struct publish_message m = {.withdraw = 0};
    publisher_forget(p);
    for (size_t i = first; i < g->leaf_count; i++) {
        if (g->leaves[i].group == old->group && count < sizeof leaves / sizeof *leaves) {
            leaves[count++] = g->leaves[i].leaf;
        }
    }
    enum status st = ledger_get(p->txn, p->log, old->leaf, &row);
    st = st == STATUS_OK ? standing_open(p, &row, id, &m.report) : st;
    st = st == STATUS_OK ? numbers_adopt(p, m.report, ids[0], &m.report) : st;
    if (st != STATUS_OK) {
        return st;
    }
    m.sent_s = row.version.sent_s;
    take_numbers(p, g, &row);
    st = numbers_note(p, p->numbers, p->number_count, ids, g->to.count);
    return st == STATUS_OK ? publisher_move(p, &m, row.held, ids, g->to.count, leaves, count)
                           : st;
}

static bool
is_first_of_group(const struct merging *g, size_t at)
{
    for (size_t i = 0; i < at; i++) {
        if (g->leaves[i].group == g->leaves[at].group) {
            return false;
        }
    }
    return true;
}

/* An opt-out follows the results, and a card that was given up. */
static enum status
carry_opt_out(struct merging *g)
{
    for (size_t i = 0; i < g->searched_count; i++) {
        TRY(opt_out_carry(g->p, &g->searched[i].id, &g->to));
    }
    for (size_t i = 0; i < g->to.count; i++) {
        TRY(opt_out_enforce(g->p, g->to.ids[i]));
    }
    return STATUS_OK;
}

static enum status
move_all(struct merging *g, size_t *moved)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < g->leaf_count; i++) {
        if (!is_first_of_group(g, i)) {
            continue;
        }
        st = move_group(g, i);
        *moved += st == STATUS_OK;
    }
    return st;
}

/* ---- what comes later ---- */

/* Old results that move to an erased patient are not published, and must not come back if the
 * number moves on. */
static enum status
note_erased_owner(struct publisher *p, const Hr__KnownPerson *owner, Hr__PatientNumber *known)
{
    Hr__ErasedHolder holder = HR__ERASED_HOLDER__INIT;
    Hr__ErasedPerson *said = NULL;
    enum status st =
        erased_get(p->txn, p->context->network, owner->person.data, &p->opened, &said);
    if (st != STATUS_OK || erased_is_lifted(said)) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    holder.person = owner->person;
    holder.at = said->at;
    holder.size = said->size;
    return numbers_add_erased(p, known, &holder);
}

/* Note for one number or identifier that was given up whose its results are. */
static enum status
note_given_up(struct merging *g, uint64_t number, const Hr__Identifier *card)
{
    Hr__PatientNumber *known;
    Hr__KnownPerson *owner[PUBLISH_IDENTIFIERS_MAX];
    uint64_t names[2];
    enum status st = numbers_read(g->p, number, &known);
    for (size_t i = 0; st == STATUS_OK && i < g->to.count; i++) {
        st = numbers_seal(g->p, g->to.ids[i], &owner[i]);
        st = st == STATUS_OK ? note_erased_owner(g->p, owner[i], known) : st;
    }
    if (st != STATUS_OK) {
        return st;
    }
    Hr__PatientNumber next = *known;
    next.changed = g->m->sent_s;
    next.owner = owner;
    next.n_owner = g->to.count;
    next.retired = g->m->retired;
    next.into = g->into;
    next.n_into = g->into_count;
    next.names = names;
    next.n_names = 0;
    const char *both[] = {g->m->patient->name, g->m->old_name};
    for (size_t i = 0; i < 2 && !g->m->sure; i++) {
        if (both[i][0] != '\0') {
            names[next.n_names++] = numbers_name(g->p->context, both[i]);
        }
    }
    TRY(carried_identify(g->p, &next));
    return numbers_change(g->p, number, &next, card);
}

/* A number that remains is no longer given up, unless a newer message says so. */
static enum status
note_kept(struct merging *g, uint64_t number)
{
    Hr__PatientNumber *known;
    enum status st = numbers_read(g->p, number, &known);
    if (st != STATUS_OK || known->changed > g->m->sent_s) {
        return st;
    }
    Hr__PatientNumber next = *known;
    next.changed = g->m->sent_s;
    next.n_owner = next.n_into = next.n_names = 0;
    return numbers_change(g->p, number, &next, NULL);
}

static enum status
note_merge(struct merging *g)
{

    struct publisher *p = g->p;
    publisher_forget(p);
    /* Note whom the numbers that remain stand for: a later merge may name them alone. */
    enum status st = numbers_note(p, g->into, g->into_count, g->to.ids, g->to.count);
    for (size_t i = 0; st == STATUS_OK && i < g->given_up_count; i++) {
        st = note_given_up(g, g->given_up[i], NULL);
    }
    /* A card alone was given up.  Named beside a number, it may still be somebody's. */
    for (size_t i = 0; st == STATUS_OK && g->given_up_count == 0 && i < g->m->identifier_count;
         i++) {
        st = note_given_up(g, numbers_identifier(p->context, g->m->identifiers[i]),
                           g->m->identifiers[i]);
    }
    for (size_t i = 0; st == STATUS_OK && i < g->into_count; i++) {
        st = note_kept(g, g->into[i]);
    }
    for (size_t i = 0; st == STATUS_OK && i < g->to.count; i++) {
        st = note_kept(g, numbers_identifier(p->context, g->to.ids[i]));
    }
    journal_attach(p);
    return st;
}

/* ---- the whole ---- */

static enum status
find_all(struct merging *g)
{
    enum status st = find_owner(g);
    if (st == STATUS_OK && g->outcome == MERGE_DONE) {
        st = find_identifiers(g);
    }
    for (size_t i = 0; st == STATUS_OK && g->outcome == MERGE_DONE && i < g->searched_count;
         i++) {
        st = find_leaves(g, i);
    }
    return st;
}

static struct merging *
merging_new(struct publisher *p, const struct merge *merge)
{
    struct merging *g = xcalloc(1, sizeof *g);
    g->p = p;
    g->m = merge;
    publisher_forget(p);
    for (size_t i = 0; i < merge->number_count && i < GIVEN_UP_MAX; i++) {
        g->given_up[g->given_up_count++] = numbers_own(p->context, merge->numbers[i]);
    }
    for (size_t i = 0; i < merge->into_count && i < LEDGER_NUMBERS_MAX; i++) {
        g->into[g->into_count++] = numbers_own(p->context, merge->into[i]);
    }
    return g;
}

static enum status
any_opted_out(struct publisher *p, const struct searched *list, size_t count, bool *any)
{
    for (size_t i = 0; i < count; i++) {
        struct opted_out who = {.count = 0};
        TRY(opted_out_add_identifier(p, &list[i].id, &who));
        *any = *any || who.at_s != 0;
    }
    return STATUS_OK;
}

enum status
merge_opts_out(struct publisher *p, const struct merge *merge, bool *does)
{
    struct merging *g = merging_new(p, merge);
    bool former = false, owner = false;
    enum status st = find_owner(g);
    THEN(st, find_identifiers(g));
    THEN(st, any_opted_out(p, g->searched, g->searched_count, &former));
    THEN(st, any_opted_out(p, g->owner, g->to.count, &owner));
    *does = g->outcome == MERGE_DONE && former && !owner;
    free_merging(g);
    return st;
}

static enum status
list_report(const struct merging *merging, const struct old_leaf *old, json_t *reports)
{
    struct publisher *publisher = merging->p;
    const Hr__Identifier *id = &merging->searched[old->person].id;
    const Hr__Report *report;
    struct ledger_row row;
    publisher_forget(publisher);
    TRY(ledger_get(publisher->txn, publisher->log, old->leaf, &row));
    TRY(standing_open(publisher, &row, id, &report));

    json_array_append_new(reports,
                          json_pack("{s:s,s:s,s:o}", "report_id", report->report_id, "name",
                                    report->patient == NULL ? "" : report->patient->name,
                                    "document", linked_mask(id->type, id->value)));
    return STATUS_OK;
}

enum status
merge_list_reports(struct publisher *publisher, const struct merge *merge, json_t *reports)
{
    struct merging *merging = merging_new(publisher, merge);
    merging->only_reads = true;
    enum status st = find_all(merging);

    for (size_t i = 0; i < merging->leaf_count; i++) {
        if (is_first_of_group(merging, i)) {
            THEN(st, list_report(merging, &merging->leaves[i], reports));
        }
    }
    free_merging(merging);
    return st;
}

enum status
merge_patients(struct publisher *p, const struct merge *merge, enum merge_outcome *outcome,
               size_t *moved, bool *fatal)
{
    struct merging *g = merging_new(p, merge);
    *moved = 0;
    *fatal = false;
    enum status st = find_all(g);
    *outcome = g->outcome;
    if (st == STATUS_OK && g->outcome == MERGE_DONE) {
        st = carry_opt_out(g);
        st = st == STATUS_OK ? move_all(g, moved) : st;
        st = st == STATUS_OK ? note_merge(g) : st;
        *fatal = st != STATUS_OK; /* some results may have moved already */
    }
    free_merging(g);
    return st;
}
