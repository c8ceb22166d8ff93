#include "node/exchange/lookup/inventory.h"

#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/entries.h"
#include "node/exchange/lookup/relations.h"
#include "node/exchange/lookup/rows.h"
#include "node/exchange/lookup/study.h"
#include "node/results/clinical/subject.h"
#include "proto/base.h"
#include "proto/day.h"

/* Return whether the answer shows `item` as a current result.  Items without a value share the
 * report's text, so showing one of them shows all. */
static bool
is_current_result(const struct lookup *lookup, const struct lookup_leaf *leaf,
                  const Hr__Item *item)
{
    const struct relation *relation = relation_of(leaf, item);
    if (relation->twin != NULL && !relation->adds) {
        return is_current_result(lookup, relation->twin, relation->original);
    }

    for (const struct lookup_result *result = lookup->results;
         result < lookup->results + lookup->result_count; result++) {
        if (&lookup->leaves[result->leaf] != leaf || result->item == NULL || result->older) {
            continue;
        }
        if (result->item == item ||
            (result->item->value[0] == '\0' && item->value[0] == '\0')) {
            return true;
        }
    }
    return false;
}

static void
read_summary(struct lookup *lookup, const struct brief *brief, Hr__Answer__Listed *listed)
{
    listed->examined = (int64_t)brief->day * DAY_S;
    listed->more = brief->more || brief->unmapped;
    listed->items = pb_take(&lookup->memory, (brief->count + 1) * sizeof *listed->items);
    for (uint32_t i = 0; listed->items != NULL && i < brief->count; i++) {
        const struct hr_item *item =
            hr_catalog_by_number(policy_set_catalog(lookup->place.policy), brief->numbers[i]);
        if (study_is_part(lookup->place.policy, brief, item)) {
            continue;
        }
        char *code = item == NULL ? NULL : entries_listed_code(lookup, item);

        /* Count an unknown item too, which may come from a newer catalog. */
        listed->tests += item == NULL || code != NULL;
        if (code != NULL) {
            listed->examination =
                item->kind != HR_LAB && (listed->n_items == 0 || listed->examination);
            listed->items[listed->n_items++] = code;
        }
    }
}

static void
read_report(struct lookup *lookup, struct lookup_leaf *leaf, Hr__Answer__Listed *listed)
{
    const Hr__Report *report = leaf->report;
    const bool is_harmless = rows_may_hand_out(lookup, leaf);
    if (!is_harmless && !rows_may_show(lookup, leaf, NULL)) {
        return;
    }

    listed->examined = lookup_day(rows_collected_ms(leaf, report->items[0]) / 1000) * DAY_S;
    listed->examination = strcmp(report->kind, "laboratory") != 0;
    listed->diagnosis = strcmp(report->kind, "pathology") == 0;
    listed->in_doubt = leaf->in_doubt;
    listed->in_results = true;

    listed->items = pb_take(&lookup->memory, report->n_items * sizeof *listed->items);
    for (size_t i = 0; listed->items != NULL && i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        const bool is_mapped = item->code[0] != '\0';
        const bool is_measurement =
            listed->examination && !is_mapped && i > 0 && item->value[0] != '\0';
        if (is_measurement || study_has_better(lookup->place.policy, report, item, NULL) ||
            (!is_harmless && !rows_may_show(lookup, leaf, item))) {
            continue;
        }
        listed->tests++;
        listed->diagnosis |= !is_mapped && subject_names_tissue(text_view(item->name));
        listed->in_results = listed->in_results && is_current_result(lookup, leaf, item);
        if (is_mapped) {
            listed->items[listed->n_items++] = item->code;
        } else if (listed->examination) {
            listed->items[listed->n_items++] =
                item->name[0] != '\0' ? item->name : item->local_code;
        }
    }
}

static Hr__Answer__Listed *
new_entry(struct lookup *lookup, struct candidate *candidate)
{
    Hr__Answer__Listed *listed = pb_new(&lookup->memory, &hr__answer__listed__descriptor);
    if (listed == NULL) {
        return NULL;
    }

    const Hr__MemberRow *issuer = charter_member(lookup->place.charter, candidate->institution);
    listed->issuer_name = issuer == NULL ? candidate->institution : issuer->name;
    listed->issuer = candidate->institution;
    listed->origin = candidate->origin;
    listed->leaf = candidate->leaf;
    return listed;
}

/* Build a report's inventory entry.  Return NULL if the inventory leaves the report out. */
static Hr__Answer__Listed *
describe_listed_report(struct lookup *lookup, struct candidate *candidate)
{
    struct lookup_leaf *leaf = entries_leaf(lookup, candidate);
    Hr__Answer__Listed *listed = new_entry(lookup, candidate);
    if (listed == NULL || !entries_is_shared(candidate, leaf) ||
        strcmp(candidate->institution, lookup->place.institution) == 0) {
        return NULL;
    }

    listed->waits = candidate->waits_s != 0;
    if (leaf != NULL && leaf->report != NULL && leaf->report->n_items > 0 && !listed->waits) {
        read_report(lookup, leaf, listed);
    } else if (!candidate->brief_bad) {
        read_summary(lookup, &candidate->brief, listed);
    }
    return listed->tests > 0 || listed->more ? listed : NULL;
}

bool
inventory_has(struct lookup *lookup, struct candidate *candidate)
{
    return describe_listed_report(lookup, candidate) != NULL;
}

bool
item_is_tumour_genetics(const struct hr_item *item)
{
    return item != NULL && text_is(rule_view(item->category), "somatic_genetics");
}

bool
item_is_diagnosis(const struct hr_item *item)
{
    return item_is_pathology(item) || item_is_tumour_genetics(item) ||
           (item != NULL &&
            text_is_any(rule_view(item->code),
                        "LAB.MARROW.SMEAR|LAB.MARROW.FLOW|LAB.MARROW.KARYOTYPE"));
}

/* Return whether a report has pathology or tumour genetics.  An unmapped examination is known
 * by its name. */
static bool
has_diagnosis(const struct lookup *lookup, const Hr__Answer__Listed *listed)
{
    bool has = false;
    for (size_t i = 0; !has && i < listed->n_items; i++) {
        const struct hr_item *item = policy_set_item(lookup->place.policy, listed->items[i]);
        has = item == NULL ? subject_names_tissue(text_view(listed->items[i]))
                           : item_is_diagnosis(item);
    }
    return has;
}

/* Build the entry of a diagnosis that its issuer has withdrawn, or else return NULL.  An
 * opt-out withdraws a report too, but publishes it again as a restricted one. */
static Hr__Answer__Listed *
describe_withdrawn(struct lookup *lookup, struct candidate *candidate)
{
    const bool is_withdrawn = candidate->state == CANDIDATE_WITHDRAWN &&
                              candidate->waits_s == 0 && candidate->rest == 0;
    if (!is_withdrawn || candidate->held || !candidate_has_summary(candidate) ||
        strcmp(candidate->institution, lookup->place.institution) == 0) {
        return NULL;
    }

    Hr__Answer__Listed summary = HR__ANSWER__LISTED__INIT;
    read_summary(lookup, &candidate->brief, &summary);
    Hr__Answer__Listed *listed =
        has_diagnosis(lookup, &summary) ? new_entry(lookup, candidate) : NULL;
    if (listed != NULL) {
        listed->examined = summary.examined;
        listed->diagnosis = true;
    }
    return listed;
}

size_t
inventory_count(const Hr__Answer__Inventory *all)
{
    size_t count = 0;
    for (size_t i = 0; all != NULL && i < all->n_recent; i++) {
        count += !listed_is_withdrawn(all->recent[i]);
    }
    return count;
}

/* Examinations and diagnoses come first, so that a week of blood counts does not push a CT
 * below the fold. */
static int
by_importance(const void *a, const void *b)
{
    const Hr__Answer__Listed *one = *(Hr__Answer__Listed *const *)a,
                             *other = *(Hr__Answer__Listed *const *)b;
    const bool is_first = one->examination || one->diagnosis;
    if (is_first != (other->examination || other->diagnosis)) {
        return is_first ? -1 : 1;
    }
    if (one->examined != other->examined) {
        return one->examined > other->examined ? -1 : 1;
    }
    return (one->leaf < other->leaf) - (one->leaf > other->leaf);
}

Hr__Answer__Inventory *
inventory_of(struct lookup *lookup)
{
    if (lookup->inventory != NULL) {
        return lookup->inventory;
    }

    const int64_t today = lookup_day(lookup->question.at_s);
    Hr__Answer__Inventory *all = pb_new(&lookup->memory, &hr__answer__inventory__descriptor);
    Hr__Answer__Listed **recent =
        pb_take(&lookup->memory, (lookup->candidates.count + 1) * sizeof *recent);
    if (all == NULL || recent == NULL) {
        return NULL;
    }

    all->recent = recent;
    for (size_t i = 0; i < lookup->candidates.count; i++) {
        Hr__Answer__Listed *listed = describe_listed_report(lookup, &lookup->candidates.at[i]);
        if (listed == NULL) {
            listed = describe_withdrawn(lookup, &lookup->candidates.at[i]);
        }
        if (listed == NULL) {
            continue;
        }

        listed->diagnosis |= has_diagnosis(lookup, listed);
        if (listed->diagnosis || listed->examined >= (today - LOOKUP_LISTED_DAYS) * DAY_S) {
            recent[all->n_recent++] = listed;
        } else if (!listed->in_results) {
            all->older++;
        }
    }

    qsort(recent, all->n_recent, sizeof *recent, by_importance);

    lookup->inventory = lookup->memory.trouble == STATUS_OK ? all : NULL;
    return lookup->inventory;
}

bool
inventory_exceeds_results(struct lookup *lookup)
{
    const Hr__Answer__Inventory *all = inventory_of(lookup);
    bool exceeds = all == NULL;
    for (size_t i = 0; !exceeds && i < all->n_recent; i++) {
        exceeds = !all->recent[i]->in_results;
    }
    return exceeds;
}
