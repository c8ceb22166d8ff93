#include "node/exchange/lookup/relations.h"

#include "proto/base.h"

#include "node/results/clinical/stated.h"
#include "node/results/clinical/subject.h"
#include "node/results/clinical/unit.h"
#include "node/results/publish/spelling.h"
#include "proto/remark.h"

const struct relation *
relation_of(const struct lookup_leaf *leaf, const Hr__Item *item)
{
    static const struct relation none;
    for (size_t i = 0; leaf->relations != NULL && i < leaf->report->n_items; i++) {
        if (leaf->report->items[i] == item) {
            return &leaf->relations[i];
        }
    }
    return &none;
}

struct relation *
relation_to_note(struct lookup *lookup, struct lookup_leaf *leaf, size_t index)
{
    if (leaf->relations == NULL) {
        leaf->relations =
            pb_take(&lookup->memory, leaf->report->n_items * sizeof *leaf->relations);
    }
    return leaf->relations == NULL ? NULL : &leaf->relations[index];
}

bool
lookup_is_in_doubt(const struct lookup_leaf *leaf, const Hr__Item *item)
{
    return leaf->in_doubt || leaf->doubted != 0 || leaf->c.disputed || item->doubtful ||
           relation_of(leaf, item)->changed_in != NULL;
}

/* ---- comparing ---- */

bool
relation_may_have(const struct lookup_leaf *leaf)
{
    return leaf->report != NULL && leaf->report->n_items > 0 && leaf->paper == NULL &&
           leaf->c.waits_s == 0;
}

static bool
is_of_laboratory(struct result result)
{
    return strcmp(result.report->kind, "laboratory") == 0;
}

bool
relation_is_same_test(struct result one, struct result other)
{
    const Hr__Item *first = one.item, *second = other.item;
    const bool are_mapped = first->code[0] != '\0' && second->code[0] != '\0';
    const bool is_same_item = are_mapped ? strcmp(first->code, second->code) == 0
                                         : stated_alike(first->name, second->name);
    if (!is_same_item || stated_differently(first->moment, second->moment) ||
        stated_differently(first->organism, second->organism) ||
        stated_differently(first->specimen_site, second->specimen_site)) {
        return false;
    }
    return is_of_laboratory(one)
               ? !subject_differs(one.report, first, other.report, second)
               : !subject_is_elsewhere(one.report, first, other.report, second);
}

bool
relation_is_same_value(struct result one, struct result other)
{
    const bool has_other_unit = stated_differently(one.item->unit, other.item->unit) &&
                                !unit_same(one.item->unit, other.item->unit);
    if (has_other_unit || !spelling_same_value(one.item->value, other.item->value)) {
        return false;
    }

    const bool is_in_texts = !is_of_laboratory(one) || one.item->value[0] == '\0';
    return !is_in_texts || (strcmp(one.report->findings, other.report->findings) == 0 &&
                            strcmp(one.report->impression, other.report->impression) == 0);
}

static bool
is_further_warning(const char *remark, bool is_confirmed, const char *other)
{
    return strcmp(remark, other) != 0 && !remark_is_routine(remark, is_confirmed);
}

bool
relation_has_further_warning(struct result one, struct result other)
{
    const Hr__Item *item = one.item;
    return (item->doubtful && !other.item->doubtful) ||
           is_further_warning(item->note, item->routine_remarks, other.item->note) ||
           is_further_warning(item->specimen_state, item->routine_remarks,
                              other.item->specimen_state) ||
           is_further_warning(one.report->note, one.report->routine_remarks,
                              other.report->note);
}

/* ---- the answer ---- */

static char *
member_name(const struct lookup *lookup, const char *institution)
{
    const Hr__MemberRow *member = charter_member(lookup->place.charter, institution);
    return member != NULL ? member->name : text_lend(institution);
}

static Hr__Answer__Twin *
describe_twin(struct lookup *lookup, const struct lookup_leaf *leaf)
{
    Hr__Answer__Twin *twin = pb_new(&lookup->memory, &hr__answer__twin__descriptor);
    if (twin != NULL) {
        twin->issuer = leaf->report->institution;
        twin->issuer_name = member_name(lookup, leaf->c.institution);
        twin->report_id = leaf->report->report_id;
        twin->origin = text_lend(leaf->c.origin);
        twin->leaf = leaf->c.leaf;
    }
    return twin;
}

/* Return the relations of the leaf's copy of `original`, or NULL if it has none. */
static const struct relation *
find_copy(const struct lookup_leaf *leaf, const Hr__Item *original)
{
    for (size_t i = 0; leaf->relations != NULL && i < leaf->report->n_items; i++) {
        if (leaf->relations[i].original == original) {
            return &leaf->relations[i];
        }
    }
    return NULL;
}

static void
list_copies(struct lookup *lookup, const Hr__Item *original, Hr__Answer__Row *row)
{
    size_t count = 0;
    for (size_t i = 0; i < lookup->leaf_count; i++) {
        count += find_copy(&lookup->leaves[i], original) != NULL;
    }
    if (count == 0) {
        return;
    }

    row->also_reported_by = pb_take(&lookup->memory, count * sizeof *row->also_reported_by);
    for (size_t i = 0; row->also_reported_by != NULL && i < lookup->leaf_count; i++) {
        const struct relation *copy = find_copy(&lookup->leaves[i], original);
        Hr__Answer__Twin *twin =
            copy == NULL ? NULL : describe_twin(lookup, &lookup->leaves[i]);
        if (twin != NULL) {
            twin->warns = copy->warns;
            row->also_reported_by[row->n_also_reported_by++] = twin;
        }
    }
}

static Hr__Answer__ChangeElsewhere *
describe_change(struct lookup *lookup, const struct relation *relation)
{
    Hr__Answer__ChangeElsewhere *change =
        pb_new(&lookup->memory, &hr__answer__change_elsewhere__descriptor);
    if (change != NULL) {
        change->what = relation->change;
        change->issuer = text_lend(relation->changed_in->institution);
        change->issuer_name = member_name(lookup, change->issuer);
    }
    return change;
}

void
relation_describe(struct lookup *lookup, const struct lookup_result *result,
                  Hr__Answer__Row *row)
{
    const struct lookup_leaf *leaf = &lookup->leaves[result->leaf];
    const struct relation *relation = relation_of(leaf, result->item);
    if (relation->changed_in != NULL) {
        row->changed_elsewhere = describe_change(lookup, relation);
    }
    if (result->is_copy) {
        row->copy_of = describe_twin(lookup, relation->twin);
    }
    row->requested_by = member_name(lookup, leaf->report->requester);
    list_copies(lookup, result->item, row);
}
