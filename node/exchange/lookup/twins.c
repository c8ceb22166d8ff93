#include "node/exchange/lookup/twins.h"

#include "proto/base.h"

#include "node/exchange/lookup/recheck_kind.h"
#include "node/exchange/lookup/rows.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/stated.h"
#include "node/results/rules/facts.h"

enum { SHARED_NUMBERS_MIN = 2 };

/* ---- which reports are twins ---- */

bool
twins_may_be(const struct candidate *one, const struct candidate *other)
{
    const int days_apart_max = strcmp(one->institution, other->institution) == 0 ? 0 : 1;
    if (abs(one->brief.day - other->brief.day) > days_apart_max ||
        other->state != CANDIDATE_LIVE || !candidate_has_summary(other)) {
        return false;
    }

    size_t shared = 0;
    for (uint32_t i = 0; i < one->brief.count; i++) {
        shared += candidate_may_hold(other, one->brief.numbers[i]);
    }
    return shared >= SHARED_NUMBERS_MIN;
}

static bool
is_of_laboratory(const Hr__Report *report)
{
    return strcmp(report->kind, "laboratory") == 0;
}

static bool
has_status(struct result result, const char *statuses)
{
    const char *status = decision_status(result.report, result.item);
    return status != NULL && text_is_any(text_view(status), statuses);
}

/* Return the value of `report` that equals `result`, or NULL.  *is_shared tells whether the
 * report has its test at all. */
static const Hr__Item *
find_equal(const Hr__Report *report, struct result result, bool *is_shared)
{
    *is_shared = false;
    for (size_t i = 0; i < report->n_items; i++) {
        const struct result other = {report, report->items[i]};
        if (relation_is_same_test(result, other)) {
            *is_shared = true;
            if (relation_is_same_value(result, other) &&
                has_status(other, "final|corrected|preliminary")) {
                return other.item;
            }
        }
    }
    return NULL;
}

/* Return whether `corrected` has corrected what `copy` says of the test of `result`. */
static bool
has_corrected(const struct lookup_leaf *corrected, const struct lookup_leaf *copy,
              struct result result)
{
    for (size_t i = 0; copy->relations != NULL && i < copy->report->n_items; i++) {
        const struct candidate *in = copy->relations[i].changed_in;
        if (in != NULL && in->log == corrected->c.log && in->leaf == corrected->c.leaf &&
            relation_is_same_test(result,
                                  (struct result){copy->report, copy->report->items[i]})) {
            return true;
        }
    }
    return false;
}

/* Return whether `second` repeats enough results of `first`, and contradicts none. */
static bool
is_repeated_in(const struct lookup_leaf *first, const struct lookup_leaf *second)
{
    const Hr__Report *one = first->report, *other = second->report;
    const bool has_text = one->findings[0] != '\0' || one->impression[0] != '\0';
    size_t numbers = 0, statements = 0;
    for (size_t i = 0; i < one->n_items; i++) {
        const Hr__Item *item = one->items[i];
        const struct result result = {one, item};
        bool is_shared;
        if (find_equal(other, result, &is_shared) != NULL) {
            numbers += recheck_is_number(item);
            statements += has_text || item->value[0] != '\0';
        } else if (is_shared && !has_corrected(first, second, result) &&
                   !has_corrected(second, first, result)) {
            return false;
        }
    }
    return is_of_laboratory(one) ? numbers >= SHARED_NUMBERS_MIN : statements > 0;
}

/* Each bottle of a culture has a report of its own, and their organisms often agree. */
static bool
may_be_repeated_by_issuer(const Hr__Report *one, const Hr__Report *other)
{
    for (size_t i = 0; i < one->n_items; i++) {
        if (culture_is_result(one, one->items[i])) {
            return false;
        }
    }
    return is_of_laboratory(one) && !stated_alike(one->report_id, other->report_id) &&
           strcmp(one->examined_at, other->examined_at) != 0;
}

static bool
are_twins(const struct lookup_leaf *one, const struct lookup_leaf *other)
{
    if (abs(one->c.brief.day - other->c.brief.day) > 1 ||
        is_of_laboratory(one->report) != is_of_laboratory(other->report)) {
        return false;
    }

    const bool have_one_issuer = strcmp(one->c.institution, other->c.institution) == 0;
    const bool needs_same_day = have_one_issuer || !is_of_laboratory(one->report);
    if (needs_same_day && one->c.brief.day != other->c.brief.day) {
        return false;
    }
    return is_repeated_in(one, other) && is_repeated_in(other, one) &&
           (!have_one_issuer || may_be_repeated_by_issuer(one->report, other->report));
}

static bool
may_have_twin(const struct lookup_leaf *leaf)
{
    return relation_may_have(leaf) && !leaf->c.held && !leaf->in_doubt;
}

const Hr__Item *
twins_find_equal(const struct lookup_leaf *leaf, const Hr__Item *item,
                 const struct lookup_leaf *other)
{
    if (abs(leaf->c.brief.day - other->c.brief.day) > 1 || !may_have_twin(leaf) ||
        !may_have_twin(other) || strcmp(leaf->c.institution, other->c.institution) == 0) {
        return NULL;
    }

    bool is_shared;
    const Hr__Item *equal =
        find_equal(other->report, (struct result){leaf->report, item}, &is_shared);
    return equal != NULL && stated_alike(equal->code, item->code) ? equal : NULL;
}

/* ---- what a copy adds ---- */

static bool
is_further_text(const char *text, const char *other)
{
    return text[0] != '\0' && strcmp(text, other) != 0;
}

static bool
has_further_files(const Hr__Report *copy, const Hr__Report *original)
{
    enum { RETRIEVABLE = 1 };
    for (size_t i = 0; i < copy->n_attachments; i++) {
        if (i >= original->n_attachments ||
            strcmp(copy->attachments[i]->sha256, original->attachments[i]->sha256) != 0) {
            return true;
        }
    }
    return is_further_text(copy->link, original->link) ||
           is_further_text(copy->study_uid, original->study_uid) ||
           (copy->images == RETRIEVABLE && original->images != RETRIEVABLE);
}

static bool
has_further_words(struct result copy, struct result original)
{
    const char *const texts[][2] = {{copy.item->note, original.item->note},
                                    {copy.item->specimen_state, original.item->specimen_state},
                                    {copy.item->specimen_site, original.item->specimen_site},
                                    {copy.item->moment, original.item->moment},
                                    {copy.item->organism, original.item->organism},
                                    {copy.report->note, original.report->note},
                                    {copy.report->findings, original.report->findings},
                                    {copy.report->impression, original.report->impression},
                                    {copy.report->side, original.report->side}};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (is_further_text(texts[i][0], texts[i][1])) {
            return true;
        }
    }
    return false;
}

/* The row of an examination or an organism also shows the other rows of its report. */
static bool
shows_further_rows(struct result copy, const Hr__Report *original)
{
    if (is_of_laboratory(copy.report) && !culture_is_result(copy.report, copy.item)) {
        return false;
    }
    for (size_t i = 0; i < copy.report->n_items; i++) {
        const struct result row = {copy.report, copy.report->items[i]};
        bool is_shared;
        const Hr__Item *equal = find_equal(original, row, &is_shared);
        if (equal == NULL ||
            (culture_is_drug(row.item) && row.item->n_flags > 0 &&
             (equal->n_flags == 0 || strcmp(row.item->flags[0], equal->flags[0]) != 0))) {
            return true;
        }
    }
    return false;
}

/* Senders spell flags and intervals in their own ways, so compare what they mean. */
static bool
is_rated_worse(struct assessment copy, struct assessment original)
{
    return (copy.critical && !original.critical) ||
           (copy.rating == RATING_ABNORMAL && original.rating != RATING_ABNORMAL);
}

static bool
is_correction(const struct lookup_leaf *leaf)
{
    return leaf->c.correct && !leaf->c.confirms;
}

static void
compare_with_original(const struct lookup *lookup, const struct lookup_leaf *leaf,
                      const Hr__Item *item, struct relation *relation)
{
    const struct lookup_leaf *twin = relation->twin;
    const struct result copy = {leaf->report, item},
                        original = {twin->report, relation->original};
    relation->warns = (leaf->doubted != 0 && twin->doubted == 0) ||
                      relation_has_further_warning(copy, original) ||
                      is_rated_worse(rows_assess(lookup, leaf, item),
                                     rows_assess(lookup, twin, original.item));
    relation->adds = relation->warns || has_further_words(copy, original) ||
                     has_further_files(copy.report, original.report) ||
                     shows_further_rows(copy, original.report) ||
                     (is_correction(leaf) && !is_correction(twin));
}

static void
note_copies(struct lookup *lookup, struct lookup_leaf *leaf, const struct lookup_leaf *twin)
{
    for (size_t i = 0; i < leaf->report->n_items; i++) {
        const Hr__Item *item = leaf->report->items[i];
        bool is_shared;
        const Hr__Item *original =
            find_equal(twin->report, (struct result){leaf->report, item}, &is_shared);
        if (original == NULL || strcmp(original->code, item->code) != 0 ||
            relation_of(leaf, item)->twin != NULL ||
            relation_of(twin, original)->twin != NULL) {
            continue;
        }

        struct relation *relation = relation_to_note(lookup, leaf, i);
        if (relation != NULL) {
            relation->twin = twin;
            relation->original = original;
            compare_with_original(lookup, leaf, item, relation);
        }
    }
}

/* ---- which twin leads ---- */

struct contender {
    struct lookup_leaf *leaf;
    unsigned merits; /* Each bit outweighs all lower ones. */
    int64_t examined_ms;
};

static unsigned
merits_of(const struct lookup *lookup, const struct lookup_leaf *leaf)
{
    const Hr__Report *report = leaf->report;
    bool is_final = true, is_unchanged = true, is_own_work = false;
    bool has_mark = report->n_marks > 0;
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *item = report->items[i];
        is_final &= !has_status((struct result){report, item}, "preliminary");
        is_unchanged &= relation_of(leaf, item)->changed_in == NULL;
        is_own_work |= item->performer[0] == '\0';
        has_mark |= item->n_marks > 0;
    }

    const bool is_askers = strcmp(leaf->c.institution, lookup->place.institution) == 0;
    const bool is_for_other = report->requester[0] != '\0';
    const bool merits[] = {is_final,  is_unchanged, is_own_work,
                           is_askers, is_for_other, has_mark};
    unsigned bits = 0;
    for (size_t i = 0; i < sizeof merits / sizeof *merits; i++) {
        bits = bits << 1 | merits[i];
    }
    return bits;
}

/* Of equals the earlier one leads, because a copy may be dated by the report's return. */
static int
by_lead(const void *a, const void *b)
{
    const struct contender *one = a, *other = b;
    if (one->merits != other->merits) {
        return one->merits > other->merits ? -1 : 1;
    }
    if (one->examined_ms != other->examined_ms) {
        return one->examined_ms < other->examined_ms ? -1 : 1;
    }
    const int order = strcmp(one->leaf->c.institution, other->leaf->c.institution);
    return order != 0 ? order : (one->leaf > other->leaf) - (one->leaf < other->leaf);
}

void
twins_find(struct lookup *lookup)
{
    /* These look-ups show exactly the reports that their caller names. */
    if (lookup->question.case_file || lookup->question.only != NULL) {
        return;
    }

    struct contender *all = xcalloc(lookup->leaf_count + 1, sizeof *all);
    size_t count = 0;
    for (struct lookup_leaf *leaf = lookup->leaves; leaf < lookup->leaves + lookup->leaf_count;
         leaf++) {
        if (may_have_twin(leaf)) {
            all[count++] = (struct contender){leaf, merits_of(lookup, leaf),
                                              rows_collected_ms(leaf, leaf->report->items[0])};
        }
    }

    qsort(all, count, sizeof *all, by_lead);
    for (size_t i = 1; i < count; i++) {
        for (size_t k = 0; k < i; k++) {
            if (are_twins(all[i].leaf, all[k].leaf)) {
                note_copies(lookup, all[i].leaf, all[k].leaf);
            }
        }
    }
    free(all);
}
