#include "node/exchange/order/impressions.h"

#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/lookup/sequel.h"
#include "node/results/clinical/span.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/codes/intimate.h"
#include "proto/patient/name.h"

enum {
    RECENT_DAYS = 7,
    EXAMINATIONS_MAX = 5,
    /* The index has no time of day, so an examination may need all its reports of one day. */
    REPORTS_MAX = 10
};

/* `name` is a catalog code, or the name of an unmapped examination. */
static bool
is_intimate_item(const struct policy_set *policy, const char *name)
{
    const struct hr_item *item = policy_set_item(policy, name);
    return intimate_study(item == NULL ? text_view(name) : rule_view(item->name_zh));
}

static bool
has_only_intimate_items(const struct policy_set *policy, const Hr__Answer__Listed *listed)
{
    for (size_t i = 0; i < listed->n_items; i++) {
        if (!is_intimate_item(policy, listed->items[i])) {
            return false;
        }
    }
    return listed->n_items > 0;
}

static bool
is_report(const Hr__Answer__Result *result, const Hr__Answer__Listed *listed)
{
    return result->leaf == listed->leaf && strcmp(result->origin, listed->origin) == 0;
}

static bool
may_fetch(const struct order_answer *answer, const Hr__Answer__Listed *listed)
{
    const Hr__Answer__Lookup *found = answer->told.answer;
    const bool is_recent = lookup_day(found->at) - lookup_day(listed->examined) <= RECENT_DAYS;
    const bool is_readable =
        !listed->in_doubt && !listed->waits && !caveat_is_silent(found, listed->issuer);
    bool may = (listed->diagnosis || (listed->examination && is_recent)) && is_readable &&
               !has_only_intimate_items(answer->told.policy, listed);

    /* The line that has a report decides how much of it to show. */
    for (size_t i = 0; may && i < found->n_results; i++) {
        may = !is_report(found->results[i], listed);
    }

    /* A banner already quotes a critical report. */
    for (size_t i = 0; may && i < found->n_critical_values; i++) {
        const Hr__Answer__Critical *critical = found->critical_values[i];
        may = critical->leaf != listed->leaf || strcmp(critical->origin, listed->origin) != 0;
    }
    return may;
}

static bool
is_same_examination(const Hr__Answer__Listed *a, const Hr__Answer__Listed *b)
{
    bool same = a->n_items == b->n_items && !a->in_doubt;
    for (size_t i = 0; same && i < a->n_items; i++) {
        same = strcmp(a->items[i], b->items[i]) == 0;
    }
    return same;
}

static void
want(const Hr__Answer__Listed *listed, json_t *wanted)
{
    json_array_append_new(wanted, json_pack("{s:s,s:I}", "origin", listed->origin, "leaf",
                                            (json_int_t)listed->leaf));
}

static void
want_examinations(const struct order_answer *answer, const Hr__Answer__Inventory *all,
                  json_t *wanted)
{
    /* Each examination is known by the place of its newest report. */
    size_t examinations[EXAMINATIONS_MAX] = {0}, count = 0;
    for (size_t i = 0; i < all->n_recent && json_array_size(wanted) < REPORTS_MAX; i++) {
        const Hr__Answer__Listed *listed = all->recent[i];
        if (listed->diagnosis || !may_fetch(answer, listed)) {
            continue;
        }

        /* The inventory has the newest day first. */
        size_t newest = 0, at = 0;
        while (newest < i && !is_same_examination(all->recent[newest], listed)) {
            newest++;
        }
        while (at < count && examinations[at] != newest) {
            at++;
        }
        if (at < EXAMINATIONS_MAX && all->recent[newest]->examined == listed->examined) {
            examinations[at] = newest;
            count += at == count;
            want(listed, wanted);
        }
    }
}

/* The summary of a diagnosis does not tell its specimen, so each report counts by itself. */
static void
want_diagnoses(const struct order_answer *answer, const Hr__Answer__Inventory *all,
               json_t *wanted)
{
    size_t count = 0;
    for (size_t i = 0; i < all->n_recent && count < IMPRESSIONS_DIAGNOSES_MAX; i++) {
        if (all->recent[i]->diagnosis && may_fetch(answer, all->recent[i])) {
            want(all->recent[i], wanted);
            count++;
        }
    }
}

json_t *
impressions_wanted(const struct order_answer *answer)
{
    const Hr__Answer__Inventory *all = answer->told.answer->inventory;
    json_t *wanted = json_array();
    if (all != NULL) {
        want_examinations(answer, all, wanted);
        want_diagnoses(answer, all, wanted);
    }
    return wanted;
}

/* Return a report's impression or, if it has none, its other words. */
static const char *
impression_text(const struct order_row *row)
{
    if (item_is_tumour_genetics(row->held) && row->value[0] != '\0') {
        return row->value;
    }
    if (row->impression[0] != '\0') {
        return row->impression;
    }
    return row->details->in_words && row->value[0] != '\0' ? row->value : row->findings;
}

#define SENTENCE_ENDS "。|；|;|\n|. "

/* Return the part of a sentence before its first intimate clause.  What follows that clause
 * may still describe the same organ. */
static struct view
before_intimate_clause(struct view sentence)
{
    struct view shown = {sentence.bytes, 0};
    for (struct view rest = sentence; rest.count > 0;) {
        const struct view clause = span_cut(&rest, "，|,|、");
        if (intimate_text(clause)) {
            return shown;
        }
        shown.count = (size_t)(clause.bytes - sentence.bytes) + clause.count;
    }
    return sentence;
}

bool
impression_write(const struct order_row *row, struct page *out)
{
    bool is_whole = true;
    for (struct view rest = text_view(impression_text(row)); rest.count > 0;) {
        struct view sentence = rest;
        (void)span_cut(&rest, SENTENCE_ENDS);
        sentence.count -= rest.count;

        const struct view shown = before_intimate_clause(sentence);
        const bool is_cut = shown.count < sentence.count;
        page_put(out, "%.*s%s", (int)shown.count, (const char *)shown.bytes,
                 is_cut && shown.count > 0 ? "……" : "");
        is_whole &= !is_cut;
    }
    return is_whole;
}

static bool
is_doubted(const struct order_values *order, const struct order_row *row)
{
    /* Without a name in the question, the two look-ups could not compare their reports. */
    const char *name = row->result->reported_name;
    const bool names_differ = name[0] != '\0' && order->reported_name[0] != '\0' &&
                              !name_same(name, order->reported_name);
    return names_differ || row->in_doubt || row->result->doubted[0] != '\0' ||
           row->result->disputed || row->measured->doubtful;
}

/* Only its name tells that an unmapped report is of pathology. */
static bool
is_tissue(const struct order_row *row)
{
    return subject_is_tissue(row->report, row->measured) ||
           subject_names_tissue(text_view(row->name));
}

bool
row_is_diagnosis(const struct order_row *row)
{
    return item_is_tumour_genetics(row->held) || is_tissue(row);
}

/* A later report never hides a diagnosis, because it may be of another specimen. */
static bool
is_current(const struct order_row *row)
{
    if (row_is_diagnosis(row)) {
        return strcmp(row->result->status, "cancelled") != 0;
    }
    return !row->result->older && !row->void_value;
}

static bool
has_intimate_subject(const struct order_row *row)
{
    const struct view specimen = text_view(row->specimen);
    const struct view site = text_view(subject_site_text(row->report, row->measured));
    /* A pathology report may name its specimen only in the diagnosis. */
    const bool lacks_site = is_tissue(row) && subject_sites(site) == 0;
    return intimate_study(text_view(row->name)) || intimate_text(specimen) ||
           intimate_study(site) ||
           (lacks_site && intimate_text(text_view(impression_text(row))));
}

const struct order_row *
impression_of(const struct order_values *order, const struct order_values *fetched,
              const Hr__Answer__Listed *report, const struct order_row *after)
{
    const struct order_row *found = NULL;
    bool has_intimate_part = false;
    ROWS_EACH (row, fetched->results) {
        if (!is_report(row->result, report)) {
            continue;
        }

        /* The look-up replaces a sensitive part of a report with an unopened row. */
        if (!row->opened || is_doubted(order, row)) {
            return NULL;
        }

        /* After an intimate part, an unmapped row may be a measurement of that part. */
        const bool is_intimate =
            has_intimate_subject(row) || (has_intimate_part && row->item[0] == '\0');
        has_intimate_part |= is_intimate;

        /* Of a laboratory's report only the genes are printed, and each has its own words. */
        const bool is_wanted = item_is_tumour_genetics(row->held)
                                   ? after == NULL || row > after
                                   : after == NULL && (report->examination || is_tissue(row));
        if (found == NULL && is_wanted && !is_intimate && is_current(row) &&
            impression_text(row)[0] != '\0') {
            found = row;
        }
    }
    return found;
}

static bool
is_listed(const Hr__Answer__Inventory *all, const struct order_row *row)
{
    for (size_t i = 0; i < all->n_recent; i++) {
        if (all->recent[i]->leaf == (uint64_t)row->leaf &&
            strcmp(all->recent[i]->origin, row->origin) == 0) {
            return true;
        }
    }
    return false;
}

bool
impression_may_be_outdated(const struct order_values *order, const struct order_row *row)
{
    const struct policy_set *policy = order->source->told.policy;
    ROWS_EACH (later, order->examinations) {
        /* A second reading keeps the day of its study. */
        if (lookup_day(later->at_ms / 1000) >= lookup_day(row->at_ms / 1000) &&
            !is_listed(order->lookup->inventory, later) &&
            sequel_is_possible(policy, policy_set_item(policy, later->item),
                               policy_set_item(policy, row->item))) {
            return true;
        }
    }
    return false;
}
