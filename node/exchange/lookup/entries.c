#include "node/exchange/lookup/entries.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answered.h"
#include "node/exchange/lookup/released.h"
#include "node/exchange/lookup/study.h"
#include "node/exchange/recall/rows.h"
#include "node/results/publish/journal/grants.h"
#include "proto/base.h"

enum { EXAMINATIONS_MAX = 64, RECENT_MAX = 64, DAY_S = 86400 };

/* Find until when the issuer has granted this hospital access to `c`.  Even an entry that looks
 * unrestricted may have a grant, because the index does not show opt-outs. */
static enum status
find_release(const struct lookup *l, struct store_txn *txn, const struct candidate *c,
             struct released *list, int64_t *until_s)
{
    if (lookup_is_local(l, c)) {
        return STATUS_OK;
    }
    if (strcmp(c->node, l->place.node) == 0) {
        const enum status st =
            grants_until(txn, l->place.network, c->log, c->leaf, l->place.institution, until_s);
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (strcmp(list->institution, c->node) != 0) {
        TRY(released_load(txn, l->place.network, c->node, list));
    }
    *until_s = released_until(list, c->origin, c->leaf);
    return STATUS_OK;
}

/* Add a hash of the entry's state to *sum.  Adding makes the total independent of the order in
 * which holders answer. */
static enum status
add_entry_hash(const struct lookup *l, struct store_txn *txn, const struct candidate *c,
               struct released *list, uint64_t *sum)
{
    static const uint64_t fnv_prime = UINT64_C(0x100000001b3);
    struct recall_row row = recall_row_of(RECALL_HEARD, "", c->origin, c->leaf);
    int64_t released_until_s = 0;
    TRY(find_release(l, txn, c, list, &released_until_s));
    const enum status st = c->state == CANDIDATE_LIVE
                               ? recall_row_get(txn, l->place.network, &row)
                               : STATUS_NOT_FOUND;
    const uint64_t facts[] = {c->leaf,  c->state,        c->disputed,
                              c->newer, st == STATUS_OK, (uint64_t)released_until_s};
    uint64_t hash;
    memcpy(&hash, &c->sealed, sizeof hash);
    for (size_t k = 0; k < sizeof facts / sizeof *facts; k++) {
        hash = (hash ^ facts[k]) * fnv_prime;
        hash ^= hash >> 32;
    }
    *sum += hash;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
entries_version(const struct lookup *l, struct store_txn *txn, uint64_t *out)
{
    uint64_t sum = l->left_out;
    struct released *list = xmalloc(sizeof *list);
    list->institution[0] = '\0';
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < l->candidates.count; i++) {
        st = add_entry_hash(l, txn, &l->candidates.at[i], list, &sum);
    }
    free(list);
    *out = sum % (INT64_MAX / 2) + 1;
    return st;
}

static bool
is_leaf_of(const struct lookup_leaf *leaf, const struct candidate *c)
{
    return leaf->c.log == c->log && leaf->c.leaf == c->leaf;
}

struct lookup_leaf *
entries_leaf(const struct lookup *l, const struct candidate *c)
{
    for (struct lookup_leaf *leaf = l->leaves; leaf < l->leaves + l->leaf_count; leaf++) {
        if (is_leaf_of(leaf, c)) {
            return leaf;
        }
    }
    return NULL;
}

bool
entries_is_shared(const struct candidate *c, const struct lookup_leaf *leaf)
{
    const bool is_denied = leaf != NULL && (leaf->c.held || leaf->state == LOOKUP_HELD ||
                                            leaf->state == LOOKUP_WITHDRAWN);
    return c->state == CANDIDATE_LIVE && !c->held && !is_denied;
}

static bool
may_be_listed(const struct lookup *l, const struct candidate *c)
{
    const struct lookup_leaf *leaf = entries_leaf(l, c);
    return entries_is_shared(c, leaf) && !c->brief_bad && (leaf == NULL || !leaf->in_doubt);
}

char *
entries_listed_code(struct lookup *l, const struct hr_item *item)
{
    static const Hr__Report no_report = HR__REPORT__INIT;
    const struct hr_catalog *catalog = policy_set_catalog(l->place.policy);
    if (l->listed_codes == NULL) {
        l->listed_codes = xcalloc(hr_catalog_count(catalog), sizeof *l->listed_codes);
    }
    char **code = &l->listed_codes[item - hr_catalog_at(catalog, 0)];
    if (*code == NULL && (*code = pb_take(&l->memory, item->code.size + 1)) != NULL) {
        Hr__Item coded = HR__ITEM__INIT;
        coded.code = memcpy(*code, item->code.bytes, item->code.size);
        if (l->place.is_sensitive(l->place.ctx, &no_report, &coded)) {
            *code = NULL;
        }
    }
    return *code;
}

static char *
issuer_name(const struct lookup *l, struct candidate *c)
{
    const Hr__MemberRow *issuer = charter_member(l->place.charter, c->institution);
    return issuer == NULL ? c->institution : issuer->name;
}

/* Describe one test of a report from the index.  Return NULL if `code` is NULL or the arena is
 * exhausted. */
static Hr__Answer__Critical *
describe_test(struct lookup *l, struct candidate *c, char *code)
{
    Hr__Answer__Critical *o = pb_new(&l->memory, &hr__answer__critical__descriptor);
    char *day = pb_take(&l->memory, CHARTER_DATE_CHARS);
    if (o == NULL || day == NULL || code == NULL) {
        return NULL;
    }
    charter_date((int64_t)c->brief.day * DAY_S, day);
    o->item = code;
    o->examined_at = day;
    o->issuer = c->institution;
    o->issuer_name = issuer_name(l, c);
    o->origin = c->origin;
    o->leaf = c->leaf;
    return o;
}

/* Return the code of a test in summary `b` that is among `assays` but answers no ordered item.
 * Return NULL if there is none, or if any test of the report is sensitive. */
static char *
unordered_assay(struct lookup *l, const struct brief *b, const char *assays)
{
    char *found = NULL;
    for (uint32_t i = 0; i < b->count; i++) {
        const struct hr_item *item =
            hr_catalog_by_number(policy_set_catalog(l->place.policy), b->numbers[i]);
        if (item == NULL) {
            continue;
        }
        char *code = entries_listed_code(l, item);
        if (code == NULL) {
            return NULL;
        }
        if (text_is_any(text_view(code), assays) && choose_answered(l, item)->count == 0) {
            found = code;
        }
    }
    return found;
}

Hr__Answer__Critical *
entries_other_assay(struct lookup *l, const char *ordered)
{
    const char *assays =
        lookup_is_for_page(&l->question) ? NULL : item_assays(text_view(ordered));
    Hr__Answer__Critical *newest = NULL;
    uint16_t newest_day = 0;
    for (size_t i = 0; assays != NULL && i < l->candidates.count; i++) {
        struct candidate *c = &l->candidates.at[i];
        if (c->brief.day < newest_day || c->unused || !may_be_listed(l, c)) {
            continue;
        }
        char *code = unordered_assay(l, &c->brief, assays);
        if (code != NULL && strcmp(c->institution, l->place.institution) != 0) {
            newest = describe_test(l, c, code);
            newest_day = c->brief.day;
        }
    }

    if (newest != NULL) {
        newest->name = alerts_item_name(l->place.policy, newest->item, &l->memory);
    }
    return newest;
}

/* Insert `c`, unless it is NULL, into a list that keeps the `most` newest and has room for one
 * more. */
static void
insert_by_time(Hr__Answer__Critical **list, size_t *count, size_t most, Hr__Answer__Critical *c)
{
    if (c == NULL) {
        return;
    }
    size_t at = *count;
    for (; at > 0 && strcmp(list[at - 1]->examined_at, c->examined_at) < 0; at--) {
        list[at] = list[at - 1];
    }
    list[at] = c;
    *count += *count < most;
}

void
entries_list_examinations(struct lookup *l, Hr__Answer__Lookup *a)
{
    const struct hr_catalog *catalog = policy_set_catalog(l->place.policy);
    a->examinations = pb_take(&l->memory, (EXAMINATIONS_MAX + 1) * sizeof *a->examinations);
    for (size_t i = 0; a->examinations != NULL && i < l->candidates.count; i++) {
        struct candidate *c = &l->candidates.at[i];
        for (uint32_t k = 0; k < c->brief.count; k++) {
            const struct hr_item *item = hr_catalog_by_number(catalog, c->brief.numbers[k]);
            if (item != NULL && item->kind != HR_LAB && may_be_listed(l, c) &&
                !study_is_part(l->place.policy, &c->brief, item)) {
                insert_by_time(a->examinations, &a->n_examinations, EXAMINATIONS_MAX,
                               describe_test(l, c, entries_listed_code(l, item)));
            }
        }
    }
}

/* Return whether the answer has a result of item `code` from report `c`.  NULL matches any
 * item. */
static bool
has_result(const struct lookup *l, const struct candidate *c, const char *code)
{
    for (const struct lookup_result *r = l->results; r < l->results + l->result_count; r++) {
        if (is_leaf_of(&l->leaves[r->leaf], c) &&
            (code == NULL || strcmp(r->code, code) == 0)) {
            return true;
        }
    }
    return false;
}

/* Return what a summary says beyond the answer's results, or NULL if that is nothing. */
static Hr__Answer__Recent *
describe_recent(struct lookup *l, struct candidate *c)
{
    const struct hr_catalog *catalog = policy_set_catalog(l->place.policy);
    Hr__Answer__Recent *o = pb_new(&l->memory, &hr__answer__recent__descriptor);
    char **codes = pb_take(&l->memory, (c->brief.count + 1) * sizeof *codes);
    if (o == NULL || codes == NULL) {
        return NULL;
    }

    o->issuer = c->institution;
    o->issuer_name = issuer_name(l, c);
    o->examined = (int64_t)c->brief.day * DAY_S;
    o->origin = c->origin;
    o->leaf = c->leaf;
    o->items = codes;
    o->more = c->brief.more;
    o->unmapped = c->brief.unmapped && !has_result(l, c, "");
    o->in_results = has_result(l, c, NULL);

    for (uint32_t i = 0; i < c->brief.count; i++) {
        const struct hr_item *item = hr_catalog_by_number(catalog, c->brief.numbers[i]);
        char *code = item == NULL ? NULL : entries_listed_code(l, item);
        o->more |= item == NULL; /* An unknown item number comes from a newer catalog. */
        if (code != NULL && !has_result(l, c, code) &&
            !study_is_part(l->place.policy, &c->brief, item)) {
            codes[o->n_items++] = code;
        }
    }
    return o->n_items > 0 || o->more || o->unmapped ? o : NULL;
}

static int
newest_first(const void *a, const void *b)
{
    const struct candidate *x = *(struct candidate *const *)a,
                           *y = *(struct candidate *const *)b;
    if (x->brief.day != y->brief.day) {
        return x->brief.day < y->brief.day ? 1 : -1;
    }
    return (x > y) - (x < y);
}

void
entries_list_recent(struct lookup *l, Hr__Answer__Lookup *a)
{
    struct candidate **sorted = xcalloc(l->candidates.count + 1, sizeof *sorted);
    for (size_t i = 0; i < l->candidates.count; i++) {
        sorted[i] = &l->candidates.at[i];
    }
    qsort(sorted, l->candidates.count, sizeof *sorted, newest_first);
    a->recent_reports = pb_take(&l->memory, RECENT_MAX * sizeof *a->recent_reports);
    for (size_t i = 0; a->recent_reports != NULL && i < l->candidates.count &&
                       a->n_recent_reports < RECENT_MAX;
         i++) {
        struct candidate *c = sorted[i];
        const bool is_own = strcmp(c->institution, l->place.institution) == 0;
        Hr__Answer__Recent *o =
            !is_own && !c->unused && may_be_listed(l, c) ? describe_recent(l, c) : NULL;
        if (o != NULL) {
            a->recent_reports[a->n_recent_reports++] = o;
        }
    }
    free(sorted);
}
