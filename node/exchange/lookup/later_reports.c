#include "node/exchange/lookup/later_reports.h"

#include "node/exchange/lookup/relations.h"
#include "node/exchange/lookup/report_words.h"
#include "node/exchange/lookup/rows.h"
#include "node/results/clinical/subject.h"
#include "node/results/publish/narrative.h"
#include "node/results/rules/facts.h"

static const char *
status_of(const Hr__Report *report, const Hr__Item *item)
{
    const char *status = decision_status(report, item);
    return status != NULL ? status : item->status;
}

static bool
takes_part(const struct lookup_leaf *leaf, const Hr__Item *item)
{
    return !leaf->paper && leaf->c.waits_s == 0 && relation_of(leaf, item)->twin == NULL &&
           strcmp(status_of(leaf->report, item), "cancelled") != 0;
}

enum sequel
later_report_relation(const struct lookup *lookup, const struct lookup_leaf *later,
                      struct result earlier, const Hr__Item **item)
{
    enum sequel closest = SEQUEL_UNRELATED;
    for (size_t i = 0; later->report != NULL && i < later->report->n_items; i++) {
        const struct result result = {later->report, later->report->items[i]};
        const enum sequel found = sequel_of(lookup->place.policy, result, earlier);
        if (found > closest && takes_part(later, result.item)) {
            closest = found;
            *item = result.item;
        }
    }
    return closest;
}

/* ---- the study of a second reading ---- */

static bool
has_study_uid_of(const Hr__Report *report, const Hr__Report *reading)
{
    return reading->study_uid[0] != '\0' && strcmp(report->study_uid, reading->study_uid) == 0;
}

/* The first report with the reading's Study UID is its study.  Without one, the newest is. */
static bool
is_likelier_study(const Hr__Report *reading, struct result result, struct result found)
{
    const bool has_uid = has_study_uid_of(result.report, reading);
    if (has_uid != has_study_uid_of(found.report, reading)) {
        return has_uid;
    }
    return has_uid == (sequel_reported_ms(result) < sequel_reported_ms(found));
}

const struct lookup_leaf *
later_report_study(const struct lookup *lookup, const struct lookup_leaf *leaf,
                   const Hr__Item *item, const Hr__Item **first_item)
{
    const struct result reading = {leaf->report, item};
    const struct lookup_leaf *first = NULL;
    if (!sequel_applies(reading) || subject_is_tissue(leaf->report, item)) {
        return NULL;
    }

    const bool is_named = sequel_is_named_reading(lookup->place.policy, reading);
    for (const struct lookup_leaf *other = lookup->leaves;
         other < lookup->leaves + lookup->leaf_count; other++) {
        const bool may_be = other->report != NULL &&
                            (is_named || has_study_uid_of(other->report, leaf->report));
        for (size_t i = 0; may_be && i < other->report->n_items; i++) {
            const struct result result = {other->report, other->report->items[i]};
            if (takes_part(other, result.item) &&
                !sequel_is_named_reading(lookup->place.policy, result) &&
                sequel_of(lookup->place.policy, reading, result) == SEQUEL_REREADS &&
                (first == NULL ||
                 is_likelier_study(leaf->report, result,
                                   (struct result){first->report, *first_item}))) {
                first = other;
                *first_item = result.item;
            }
        }
    }
    return first;
}

/* ---- the list in the answer ---- */

/* A report that nobody ordered is quoted only if it is neither restricted nor sensitive.  A
 * doubted one is never quoted, because it could wrongly reassure. */
static bool
may_quote(const struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item)
{
    if (lookup_is_in_doubt(leaf, item)) {
        return false;
    }
    for (const struct lookup_result *result = lookup->results;
         result < lookup->results + lookup->result_count; result++) {
        if (result->item == item) {
            return true;
        }
    }
    return rows_may_show_unordered(lookup, leaf, item);
}

void
later_report_quote(const Hr__Report *report, const Hr__Item *item, Hr__Answer__LaterReport *out)
{
    const char *words = report->impression[0] != '\0' ? report->impression : item->value;
    out->name = item->name;
    out->impression = text_lend(narrative_once(words[0] != '\0' ? words : report->findings));
}

static void
describe(struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item,
         Hr__Answer__LaterReport *out)
{
    const Hr__Report *report = leaf->report;
    const Hr__MemberRow *member = charter_member(lookup->place.charter, leaf->c.institution);
    const char *reported_at = together_reported_at(report);
    out->issuer_name = member != NULL ? member->name : report->institution;
    out->origin = text_lend(leaf->c.origin);
    out->leaf = leaf->c.leaf;
    out->reported_at = reported_at[0] != '\0' ? text_lend(reported_at) : report->examined_at;
    out->status = text_lend(status_of(report, item));
    if (may_quote(lookup, leaf, item)) {
        Hr__Report shown = *report;
        shown.findings = report_words_findings(lookup, leaf, item);
        later_report_quote(&shown, item, out);
    }
}

size_t
later_reports_list(struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item,
                   Hr__Answer__LaterReport ***out)
{
    const struct result earlier = {leaf->report, item};
    struct later {
        const struct lookup_leaf *leaf;
        const Hr__Item *item;
        enum sequel relation;
        int64_t reported_ms;
    } newest[LATER_REPORTS_MAX + 1];
    size_t count = 0;
    if (leaf->paper || !sequel_applies(earlier)) {
        return 0;
    }

    for (const struct lookup_leaf *other = lookup->leaves;
         other < lookup->leaves + lookup->leaf_count; other++) {
        struct later found = {.leaf = other};
        found.relation = later_report_relation(lookup, other, earlier, &found.item);
        if (found.relation == SEQUEL_UNRELATED || other == relation_of(leaf, item)->twin) {
            continue;
        }
        found.reported_ms = sequel_reported_ms((struct result){other->report, found.item});
        size_t at = count;
        for (; at > 0 && newest[at - 1].reported_ms < found.reported_ms; at--) {
            newest[at] = newest[at - 1];
        }
        newest[at] = found;
        count += count < LATER_REPORTS_MAX;
    }

    Hr__Answer__LaterReport **list =
        pb_new_list(&lookup->memory, &hr__answer__later_report__descriptor, count);
    if (list == NULL) {
        return 0;
    }

    for (size_t i = 0; i < count; i++) {
        list[i]->relation = (Hr__Answer__LaterReport__Relation)newest[i].relation;
        describe(lookup, newest[i].leaf, newest[i].item, list[i]);
    }

    *out = list;
    return count;
}
