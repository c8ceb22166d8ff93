#include "node/exchange/order/impressions.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/inventory.h"
#include "node/exchange/lookup/sequel.h"
#include "node/results/clinical/span.h"
#include "node/results/clinical/specialty.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/codes/intimate.h"
#include "proto/patient/name.h"

enum {
    RECENT_DAYS = 7,
    EXAMINATIONS_MAX = 5,
    /* The index has no time of day, so an examination may need all its reports of one day. */
    REPORTS_MAX = 10,
    DIAGNOSES_MAX = 40,
    COUNTS_MAX = 40
};

/* ---- what is fetched ---- */

/* `item` is a catalog code, or the name of an unmapped examination. */
static struct view
name_of(const struct order_answer *answer, const char *item)
{
    const struct hr_item *held = policy_set_item(answer->told.policy, item);
    return held == NULL ? text_view(item) : rule_view(held->name_zh);
}

static bool
has_only_intimate_items(const struct order_answer *answer, const Hr__Answer__Listed *listed)
{
    for (size_t i = 0; i < listed->n_items; i++) {
        if (!intimate_study(answer->told.answer->specialties,
                            name_of(answer, listed->items[i]))) {
            return false;
        }
    }
    return listed->n_items > 0;
}

bool
result_is_of_listed(const Hr__Answer__Result *result, const Hr__Answer__Listed *report)
{
    return result->leaf == report->leaf && strcmp(result->origin, report->origin) == 0;
}

static bool
has_banner(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *listed)
{
    for (size_t i = 0; i < order->n_critical_values; i++) {
        const Hr__Answer__Critical *critical = order->critical_values[i];
        if (critical->leaf == listed->leaf && strcmp(critical->origin, listed->origin) == 0) {
            return true;
        }
    }
    return false;
}

bool
impression_is_in_order(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *report)
{
    return report->in_results || has_banner(order, report);
}

/* Return whether the page prints a report's words, unless they are intimate or unreliable. */
static bool
wants_words(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *listed)
{
    if (listed->diagnosis) {
        return !listed_is_withdrawn(listed) && !impression_is_in_order(order, listed);
    }

    const bool is_recent = lookup_day(order->at) - lookup_day(listed->examined) <= RECENT_DAYS;
    bool wants = listed->examination && is_recent && !has_banner(order, listed);

    /* The line that has a report decides how much of it to show. */
    for (size_t i = 0; wants && i < order->n_results; i++) {
        wants = !result_is_of_listed(order->results[i], listed);
    }
    return wants;
}

static bool
is_by_drive(const Hr__Answer__Lookup *order, const char *issuer)
{
    for (size_t i = 0; i < order->n_drives; i++) {
        if (strcmp(order->drives[i]->institution, issuer) == 0) {
            return true;
        }
    }
    return false;
}

/* A second question to a silent hospital would only delay the page.  But one that goes by USB
 * drive must leave with the order's own, or the diagnosis needs a further trip. */
static bool
is_readable(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *listed)
{
    return !listed->in_doubt && !listed->waits &&
           (is_by_drive(order, listed->issuer) || !caveat_is_silent(order, listed->issuer));
}

static bool
may_fetch(const struct order_answer *answer, const Hr__Answer__Listed *listed)
{
    return wants_words(answer->told.answer, listed) &&
           is_readable(answer->told.answer, listed) && !has_only_intimate_items(answer, listed);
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
    for (size_t i = 0; i < all->n_recent && count < DIAGNOSES_MAX; i++) {
        if (all->recent[i]->diagnosis && may_fetch(answer, all->recent[i])) {
            want(all->recent[i], wanted);
            count++;
        }
    }
}

bool
order_asks_for(const Hr__Answer__Lookup *order, const char *item)
{
    for (size_t i = 0; i < order->n_items; i++) {
        if (strcmp(order->items[i]->item, item) == 0) {
            return true;
        }
    }
    return false;
}

bool
listed_has_count(const Hr__Answer__Listed *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (text_is_any(text_view(report->items[i]), "LAB.WBC|LAB.NEUT.ABS|LAB.HGB|LAB.PLT")) {
            return true;
        }
    }
    return false;
}

bool
impression_wants_count(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *report)
{
    if ((order->specialties & SPECIALTY_ONCOLOGY) == 0 || report->diagnosis) {
        return false;
    }
    const bool orders_count =
        order_asks_for(order, "LAB.WBC") && order_asks_for(order, "LAB.PLT");
    return !orders_count && listed_has_count(report);
}

static void
want_counts(const Hr__Answer__Lookup *order, const Hr__Answer__Inventory *all, json_t *wanted)
{
    size_t count = 0;
    for (size_t i = 0; i < all->n_recent && count < COUNTS_MAX; i++) {
        if (impression_wants_count(order, all->recent[i]) &&
            is_readable(order, all->recent[i])) {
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
        want_counts(answer->told.answer, all, wanted);
    }
    return wanted;
}

struct order_values
impressions_read(const struct order_values *order)
{
    struct order_answer *answer = order->source->impressions;
    struct order_values fetched = {0};
    if (answer != NULL) {
        order_answer_translate(answer);
        (void)!order_values_read(answer, NULL, &fetched); /* A failure leaves no rows. */
    }
    return fetched;
}

/* ---- what is printed ---- */

const char *
impression_text(const struct order_row *row)
{
    if (item_is_tumour_genetics(row->catalog_item) && row->value[0] != '\0') {
        return row->value;
    }
    if (row->impression[0] != '\0') {
        return row->impression;
    }
    return row->details->in_words && row->value[0] != '\0' ? row->value : row->findings;
}

struct view
impression_cut_sentence(struct view *rest)
{
    struct view sentence = *rest;
    (void)span_cut(rest, "。|；|;|\n|. ");
    sentence.count -= rest->count;
    return sentence;
}

/* Return the part of a sentence before its first intimate clause.  What follows that clause
 * may still describe the same organ. */
static struct view
before_intimate_clause(unsigned specialties, struct view sentence)
{
    struct view shown = {sentence.bytes, 0};
    for (struct view rest = sentence; rest.count > 0;) {
        const struct view clause = span_cut(&rest, "，|,|、");
        if (intimate_text(specialties, clause)) {
            return shown;
        }
        shown.count = (size_t)(clause.bytes - sentence.bytes) + clause.count;
    }
    return sentence;
}

bool
impression_write(const struct order_values *order, const struct order_row *row,
                 struct page *out)
{
    bool is_whole = true;
    for (struct view rest = text_view(impression_text(row)); rest.count > 0;) {
        const struct view sentence = impression_cut_sentence(&rest);
        const struct view shown =
            row->critical ? sentence
                          : before_intimate_clause(order->lookup->specialties, sentence);
        const bool is_cut = shown.count < sentence.count;
        page_put(out, "%.*s%s", (int)shown.count, (const char *)shown.bytes,
                 is_cut && shown.count > 0 ? "……" : "");
        is_whole &= !is_cut;
    }
    return is_whole;
}

bool
impression_row_is_doubted(const struct order_row *row)
{
    return row->result->doubted[0] != '\0' || row->result->disputed || row->measured->doubtful;
}

static enum impression_state
state_of_row(const struct order_values *order, const struct order_row *row)
{
    /* The look-up replaces a sensitive part of a report with an unopened row. */
    if (!row->opened) {
        return IMPRESSION_UNREAD;
    }

    /* Without a name in the question, the two look-ups could not compare their reports. */
    const char *name = row->result->reported_name;
    const bool names_differ = name[0] != '\0' && order->reported_name[0] != '\0' &&
                              !name_same(name, order->reported_name);
    if (names_differ || row->in_doubt) {
        return IMPRESSION_MISFILED;
    }
    return impression_row_is_doubted(row) ? IMPRESSION_DOUBTED : IMPRESSION_RELIABLE;
}

enum impression_state
impression_state_of(const struct order_values *order, const struct order_values *fetched,
                    const Hr__Answer__Listed *report)
{
    if (report->in_doubt) {
        return IMPRESSION_MISFILED;
    }

    enum impression_state worst = IMPRESSION_RELIABLE;
    bool has_row = false;
    ROWS_EACH (row, fetched->results) {
        if (result_is_of_listed(row->result, report)) {
            const enum impression_state state = state_of_row(order, row);
            worst = state < worst ? state : worst;
            has_row = true;
        }
    }
    return has_row ? worst : IMPRESSION_UNREAD;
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
    return item_is_diagnosis(row->catalog_item) || is_tissue(row);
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

/* The name of an examination tells of its organ, unless it has other parts too. */
static bool
is_withheld_name(const struct order_values *order, struct view name, bool of_examination)
{
    const unsigned specialties = order->lookup->specialties;
    if (!of_examination) {
        return intimate_name(specialties, name);
    }
    return intimate_text(specialties, name) && intimate_study(specialties, name);
}

bool
impression_name_is_withheld(const struct order_values *order, const char *item)
{
    return is_withheld_name(order, name_of(order->source, item),
                            !text_begins(text_view(item), "LAB."));
}

bool
impression_row_name_is_withheld(const struct order_values *order, const struct order_row *row)
{
    const bool of_examination = row->report->kind[0] != '\0' && !row->laboratory;
    return !row->critical && (impression_name_is_withheld(order, row->item) ||
                              is_withheld_name(order, text_view(row->name), of_examination));
}

bool
impression_row_is_withheld(const struct order_values *order, const struct order_row *row)
{
    const unsigned specialties = order->lookup->specialties;
    const struct view site = text_view(subject_site_text(row->report, row->measured));
    if (row->critical) {
        return false;
    }
    if (intimate_study(specialties, text_view(row->name)) ||
        impression_name_is_withheld(order, row->item)) {
        return true;
    }

    if (intimate_text(specialties, text_view(row->specimen)) ||
        intimate_study(specialties, site)) {
        return true;
    }

    /* A pathology report may name its specimen only in the diagnosis.  But a department that
     * treats every organ must not lose a tumour to an intimate clause beside it. */
    const struct view text = text_view(impression_text(row));
    const bool lacks_site = is_tissue(row) && subject_sites(site) == 0;
    const bool needs_tumour =
        intimate_organs_are_treated(specialties) && text_has_any(text, vocabulary_tumour);
    return lacks_site && !needs_tumour && intimate_text(specialties, text);
}

bool
impression_is_withheld(const struct order_values *order, const struct order_values *fetched,
                       const Hr__Answer__Listed *report)
{
    if (!wants_words(order->lookup, report) || report->in_doubt) {
        return false;
    }

    ROWS_EACH (row, fetched->results) {
        if (result_is_of_listed(row->result, report) &&
            impression_row_is_withheld(order, row)) {
            return true;
        }
    }
    return has_only_intimate_items(order->source, report);
}

/* Return whether a row follows `after` with words that the rows since `first` lack. */
static bool
has_new_words(const struct order_row *row, const struct order_row *first,
              const struct order_row *after)
{
    for (const struct order_row *other = first; other <= after; other++) {
        if (rows_same_report(other, row) &&
            strcmp(impression_text(other), impression_text(row)) == 0) {
            return false;
        }
    }
    return true;
}

const struct order_row *
impression_of(const struct order_values *order, const struct order_values *fetched,
              const Hr__Answer__Listed *report, const struct order_row *after)
{
    const enum impression_state least =
        report->diagnosis ? IMPRESSION_DOUBTED : IMPRESSION_RELIABLE;
    if (impression_state_of(order, fetched, report) < least) {
        return NULL;
    }

    bool has_intimate_part = false;
    ROWS_EACH (row, fetched->results) {
        if (!result_is_of_listed(row->result, report)) {
            continue;
        }

        /* After an intimate part, an unmapped row may be a measurement of that part. */
        const bool is_intimate = impression_row_is_withheld(order, row) ||
                                 (has_intimate_part && row->item[0] == '\0');
        has_intimate_part |= is_intimate;
        if (is_intimate || !is_current(row) || impression_text(row)[0] == '\0') {
            continue;
        }

        /* Of a laboratory's report only the diagnoses are printed.  Each gene has its own
         * words, even if they are another gene's too. */
        if (after == NULL && (report->examination || row_is_diagnosis(row))) {
            return row;
        }
        if (after != NULL && row > after &&
            (item_is_tumour_genetics(row->catalog_item) ||
             (row_is_diagnosis(row) && has_new_words(row, fetched->results.at, after)))) {
            return row;
        }
    }
    return NULL;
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
