#include "node/results/publish/culture_version.h"

#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/stated.h"
#include "node/results/publish/rereading.h"

#define ROWS_EACH(row, version)                                                                \
    for (struct culture_row * (row) = (version).rows;                                          \
         (row) < (version).rows + (version).count; (row)++)

/* ---- the identity of a culture ---- */

bool
culture_is_derived(const Hr__Item *item)
{
    return strcmp(item->name, CLINICAL_ISOLATE) == 0;
}

/* Whether two results agree in bottle, specimen, site, container and collection time. */
static bool
share_bottle(const struct result *a, const struct result *b)
{
    Hr__Item any_organism = *a->item;
    any_organism.organism = b->item->organism;
    return !identity_other_origin(&(struct result){a->report, &any_organism}, b) &&
           identity_same_moment(a, b) &&
           !stated_differently(culture_bottle(a->item), culture_bottle(b->item));
}

/* Whether the order's title helps to tell cultures apart.  It does not for a follow-up order of
 * only an identification or drug tests, which joins its culture.  Nor does it if the row names
 * its own bottle, because a table's report has the title of whichever bottle comes first. */
static bool
has_telling_title(const struct result *result)
{
    const struct view title =
        view_or(text_view(result->item->service_code), text_view(result->report->service));
    const bool is_child = text_has_any(title, vocabulary_microbiology) &&
                          !text_has_any(title, vocabulary_culture);
    const bool is_of_bottle = culture_bottle_named((const char *)title.bytes)[0] != '\0' &&
                              culture_bottle(result->item)[0] != '\0';
    return !is_child && !is_of_bottle;
}

/* Whether `row` may be the result of `test`: it has a generic name such as 培养结果 ("culture
 * result") or 检出菌 ("organism found"), and neither the catalog items nor a mention of fungi
 * set the two apart. */
static bool
may_report(const Hr__Item *row, const Hr__Item *test)
{
    const bool items_agree = !stated_differently(row->code, test->code) ||
                             culture_role(row->code) == MICRO_ORGANISM ||
                             culture_bottle(row)[0] != '\0';
    const bool seek_alike =
        (strstr(test->name, "真菌") == NULL) == (strstr(row->name, "真菌") == NULL);
    return text_is_made_of(text_view(row->name), vocabulary_culture_result) && items_agree &&
           (seek_alike || (culture_is_derived(row) && strcmp(row->code, test->code) == 0));
}

bool
culture_is_same(const struct result *a, const struct result *b)
{
    const Hr__Item *one = a->item, *other = b->item;
    if (strcmp(a->report->report_id, b->report->report_id) != 0 || !share_bottle(a, b)) {
        return false;
    }

    /* Different programs name orders and tests differently, so compare the catalog items. */
    if (!identity_same_program(a->report, b->report)) {
        return one->code[0] != '\0' && strcmp(one->code, other->code) == 0;
    }
    if (!identity_same_order(a, b) && has_telling_title(a) && has_telling_title(b)) {
        return false;
    }

    const bool same_code =
        one->local_code[0] != '\0' && strcmp(one->local_code, other->local_code) == 0;
    if (strcmp(one->name, other->name) == 0) {
        return !stated_differently(one->local_code, other->local_code);
    }
    return same_code || may_report(one, other) || may_report(other, one);
}

/* ---- the identity of an isolate ---- */

static bool
is_growth(const struct culture_row *row)
{
    return row->finding == row && row->organism[0] != '\0';
}

/* Does the text say only that something grows? */
static bool
is_unspecified_growth(const char *text)
{
    return text_is_made_of(text_view(text), vocabulary_bare_growth);
}

/* Whether `text` contains the bare name of `organism`, such as 大肠埃希菌 (E. coli) for
 * 检出大肠埃希菌(ESBL阳性). */
static bool
mentions(const char *text, const char *organism)
{
    for (size_t n; (n = text_begins_any(text_view(organism), vocabulary_bare_growth)) > 0;) {
        organism += n;
    }
    const char *end = strstr(organism, "菌");
    const size_t bytes =
        end == NULL ? strlen(organism) : (size_t)(end - organism) + strlen("菌");
    char name[200];
    snprintf(name, sizeof name, "%.*s", (int)bytes, organism);
    return bytes > 0 && strstr(text, name) != NULL;
}

static bool
is_same_organism(const char *a, const char *b)
{
    return strcmp(a, b) == 0 || mentions(a, b) || mentions(b, a);
}

bool
culture_keeps_apart(const struct culture_row *a, const struct culture_row *b)
{
    const struct culture_row *one = a->finding, *other = b->finding;
    if (stated_differently(culture_bottle((one != NULL ? one : a)->r.item),
                           culture_bottle((other != NULL ? other : b)->r.item))) {
        return true;
    }
    if (one == NULL || other == NULL) {
        return false;
    }

    /* Two cultures of one report may have the same organism and drugs.  But a correction may
     * change what identifies its culture, and another program has its own names. */
    if (!culture_is_same(&one->r, &other->r)) {
        const bool is_derived =
            culture_is_derived(one->r.item) || culture_is_derived(other->r.item);
        const bool is_reread = rereading_is_renamed(&one->r, &other->r) &&
                               is_same_organism(one->organism, other->organism);
        const bool has_other_name =
            !is_derived && !is_reread && strcmp(one->r.item->name, other->r.item->name) != 0;
        const bool is_marked = a->withdraws || identity_rank(&a->r) == RANK_CORRECTED;
        return one->partner != NULL || other->partner != NULL ||
               (has_other_name && !is_marked &&
                identity_same_program(a->r.report, b->r.report));
    }
    return !is_same_organism(one->organism, other->organism);
}

/* Whether two sub-IDs name the same isolate, as 1, 1.3 and 1-3 do. */
static bool
share_sub_id(const char *a, const char *b)
{
    const size_t bytes = strcspn(a, ".-&@");
    return bytes == strcspn(b, ".-&@") && strncmp(a, b, bytes) == 0;
}

/* Any number reads like a colony count, so the row must also say that it is one. */
static bool
counts_colonies(const Hr__Item *item)
{
    const bool has_unit = text_has_nocase(text_view(item->value), "CFU") ||
                          text_has_nocase(text_view(item->unit), "CFU");
    const bool has_name = text_has_any(text_view(item->name), "菌落|菌量|colony");
    return culture_is_count(item->value) &&
           (culture_is_item(item->code) || has_unit || has_name);
}

/* Find the isolate of a detail among those that fit its bottle and organism.  Prefer the same
 * report, then the exact name, then the sub-ID, and then the nearest one above.  A detail that
 * names no organism must be a drug or a colony count, and can belong only to a sole isolate. */
static struct culture_row *
isolate_of(struct culture_version version, const struct culture_row *detail)
{
    const Hr__Item *item = detail->r.item;
    const bool is_unassigned = item->organism[0] == '\0';
    struct culture_row *best = NULL;
    int most = -1;

    ROWS_EACH (row, version) {
        if (!is_growth(row) || strstr(row->organism, item->organism) == NULL ||
            !share_bottle(&row->r, &detail->r)) {
            continue;
        }
        if (is_unassigned &&
            (best != NULL || !(culture_is_drug(item) || counts_colonies(item)))) {
            return NULL;
        }
        const int signs = 4 * (row->r.report == detail->r.report) +
                          2 * (strcmp(row->organism, item->organism) == 0) +
                          share_sub_id(row->r.item->sub_id, item->sub_id);
        if (signs > most || (signs == most && row < detail)) {
            best = row;
            most = signs;
        }
    }
    return best;
}

static void
find_isolates(struct culture_version version)
{
    ROWS_EACH (row, version) {
        const Hr__Item *item = row->r.item;
        if (!culture_is_finding(row->r.report, item)) {
            continue;
        }
        row->organism = culture_organism(item);
        row->sub_id = item->sub_id;

        /* A colony count, or a statement that one particular organism was not found, does not
         * count as a finding. */
        const bool is_count =
            culture_is_count(row->organism) && !is_unspecified_growth(row->organism);
        const bool denies_one = row->organism[0] == '\0' && isolate_begins(item->organism);
        row->finding = is_count || denies_one ? NULL : row;
    }

    ROWS_EACH (row, version) {
        if (row->finding == NULL) {
            row->finding = isolate_of(version, row);
        }
        if (row->finding != NULL && row->finding->sub_id[0] == '\0') {
            row->finding->sub_id = row->r.item->sub_id;
        }
    }
}

/* ---- pairing the rows of two versions ---- */

static bool
uses_sub_id(struct culture_version version, const struct culture_row *of)
{
    ROWS_EACH (row, version) {
        if (row->finding == row && strcmp(row->sub_id, of->sub_id) == 0 &&
            strcmp(row->organism, of->organism) != 0) {
            return true;
        }
    }
    return false;
}

/* Rows are paired in this order, so that a loose match takes no row from an exact one. */
enum closeness { UNCHANGED, SAME_PLACE, SAME_NAME, SIMILAR_NAME };

static bool
is_same_finding(const struct culture_row *old, const struct culture_row *next,
                enum closeness how)
{
    const bool same_name = strcmp(old->organism, next->organism) == 0;
    const bool fits[] = {[UNCHANGED] = strcmp(old->r.item->value, next->r.item->value) == 0 &&
                                       identity_same_result(&old->r, &next->r, false) &&
                                       share_sub_id(old->sub_id, next->sub_id),
                         [SAME_PLACE] = same_name && share_sub_id(old->sub_id, next->sub_id),
                         [SAME_NAME] = same_name,
                         [SIMILAR_NAME] = is_same_organism(old->organism, next->organism)};
    return fits[how] && culture_is_same(&old->r, &next->r);
}

/* Whether two rows are the same detail of an isolate.  The name alone does not decide, because
 * a drug may be tested both by dilution and by disk. */
static bool
is_same_detail(const struct culture_row *old, const struct culture_row *next,
               enum closeness how)
{
    const Hr__Item *one = old->r.item, *other = next->r.item;
    if (how < SAME_NAME) {
        return identity_same_result(&old->r, &next->r, false) &&
               (how == SAME_PLACE || strcmp(one->value, other->value) == 0);
    }
    return strcmp(one->name, other->name) == 0 &&
           !stated_differently(one->local_code, other->local_code) &&
           !stated_differently(one->unit, other->unit) &&
           text_begins(text_view(one->method), other->method);
}

static void
find_partner(struct culture_version current, struct culture_version delivered,
             struct culture_row *next, enum closeness how)
{
    ROWS_EACH (old, current) {
        if (next->partner != NULL || old->partner != NULL || old->finding == NULL ||
            (old->finding == old) != (next->finding == next)) {
            continue;
        }
        bool is_same;
        if (old->finding == old) {
            /* A higher sub-ID means a further strain, unless the sender has renumbered its
             * isolates. */
            const char *was = old->r.item->sub_id, *is = next->r.item->sub_id;
            const bool is_further = stated_differently(was, is) && strcmp(is, was) > 0 &&
                                    !uses_sub_id(current, next) && !uses_sub_id(delivered, old);
            is_same = !is_further && is_same_finding(old, next, how);
        } else {
            is_same = old->finding == next->finding->partner && is_same_detail(old, next, how);
        }
        if (is_same) {
            old->partner = next;
            next->partner = old;
        }
    }
}

static void
pair_rows(struct culture_version current, struct culture_version delivered, bool findings)
{
    for (int how = UNCHANGED; how <= SIMILAR_NAME; how++) {
        ROWS_EACH (next, delivered) {
            if (next->finding != NULL && (next->finding == next) == findings) {
                find_partner(current, delivered, next, (enum closeness)how);
            }
        }
    }
}

/* ---- findings that the newer version omits ---- */

/* Whether the new finding identifies the old one's organism more precisely.  The shapes must
 * fit: a rod cannot be the identification of a coccus. */
static bool
refines_organism(const struct culture_row *next, const struct culture_row *old)
{
    const struct view was = text_view(old->organism), is = text_view(next->organism);
    if (is_unspecified_growth(old->organism)) {
        return strcmp(old->r.item->code, next->r.item->code) == 0;
    }
    return text_has_any(was, vocabulary_gram) && isolate_is_identified(next->organism) &&
           text_has_any(was, "球|cocc") == text_has_any(is, "球|cocc|aureus");
}

/* Return what the newer finding `next` does to `old`, a finding of the same culture that the
 * newer version omits.  `names_earlier` says that the newer version repeats another organism of
 * that culture. */
static enum culture_outcome
effect_on_omitted(const struct culture_row *next, const struct culture_row *old,
                  bool names_earlier)
{
    const bool grew = is_growth(old), grows = is_growth(next), is_news = next->partner == NULL;
    const bool is_marked = identity_rank(&next->r) == RANK_CORRECTED;
    const bool was_marked = !is_news && identity_rank(&next->partner->r) == RANK_CORRECTED;
    const bool takes_row = identity_same_result(&next->r, &old->r, false);
    const bool is_numbered = old->r.item->sub_id[0] != '\0';

    const struct {
        bool applies;
        enum culture_outcome outcome;
    } rules[] = {
        /* A polled database delivers its whole report, so a new finding replaces an omitted
         * one.  Rows that merely vanish are left to the source's register. */
        {old->is_polled, is_news ? CULTURE_REPLACED : CULTURE_STAYS},
        /* Growth replaces "no growth" if the growth is new or was doubtful. */
        {!grew && grows && (is_news || next->partner->r.item->doubtful), CULTURE_REPLACED},
        {!grew, CULTURE_STAYS},
        /* "No growth" removes an organism only as a marked correction. */
        {!grows && is_marked && (is_news || old->r.item->doubtful), CULTURE_REPLACED},
        {!grows && (is_news || (is_marked && !names_earlier && !was_marked)), CULTURE_DOUBTED},
        {!is_news, CULTURE_STAYS},
        {refines_organism(next, old), CULTURE_REPLACED},
        /* The sender has corrected this very row, or renamed one of its numbered isolates. */
        {takes_row && (is_marked || (is_numbered && names_earlier)), CULTURE_REPLACED},
        {is_unspecified_growth(old->organism) || is_unspecified_growth(next->organism),
         CULTURE_STAYS},
        /* The organism was renamed, or the sender delivers one isolate at a time. */
        {takes_row || !names_earlier, CULTURE_DOUBTED},
        {true, CULTURE_STAYS}};

    size_t first = 0;
    while (!rules[first].applies) {
        first++;
    }
    return rules[first].outcome;
}

/* Whether `next` also fits an omitted finding of another bottle than that of `old`, as it may
 * if it names no bottle. */
static bool
is_ambiguous(const struct culture_row *next, const struct culture_row *old,
             struct culture_version older)
{
    ROWS_EACH (other, older) {
        if (other->finding == other && other->partner == NULL &&
            culture_is_same(&next->r, &other->r) && !share_bottle(&old->r, &other->r)) {
            return true;
        }
    }
    return false;
}

static void
judge_omitted(struct culture_row *old, struct culture_version older,
              struct culture_version newer, bool is_late)
{
    bool names_earlier = false;
    ROWS_EACH (next, newer) {
        if (is_growth(next) && culture_is_same(&next->r, &old->r)) {
            if (is_same_organism(next->organism, old->organism)) {
                return;
            }
            names_earlier |= next->partner != NULL && !is_unspecified_growth(next->organism);
        }
    }

    ROWS_EACH (next, newer) {
        const bool is_newer =
            is_late ? next->delivery == VERSION_OLDER : old->delivery == VERSION_NEWER;
        if (!is_newer || next->finding != next || next->withdraws ||
            !culture_is_same(&next->r, &old->r)) {
            continue;
        }
        enum culture_outcome outcome = effect_on_omitted(next, old, names_earlier);
        if (outcome == CULTURE_REPLACED && is_ambiguous(next, old, older)) {
            outcome = CULTURE_DOUBTED;
        }
        if (outcome > old->outcome) {
            old->outcome = outcome;
            old->cause = next;
        }
    }
}

/* Set the outcomes of the rows of `older` that `newer` omits.  `is_late` says that `older` is
 * the incoming report, which arrived out of order. */
static void
judge_version(struct culture_version older, struct culture_version newer, bool is_late)
{
    ROWS_EACH (row, older) {
        if (row->finding == row && row->partner == NULL) {
            judge_omitted(row, older, newer, is_late);
        }
    }

    /* Details such as drugs get the outcome of their isolate. */
    ROWS_EACH (row, older) {
        if (row->finding != NULL) {
            row->outcome = row->finding->outcome;
            row->cause = row->finding->cause;
        }
    }
}

void
culture_next_version(struct culture_version current, struct culture_version delivered)
{
    find_isolates(current);
    find_isolates(delivered);

    pair_rows(current, delivered, true);
    pair_rows(current, delivered, false);

    /* Judge in both directions, so that an older report that arrives late has the same effect
     * as if it had come in order. */
    judge_version(current, delivered, false);
    judge_version(delivered, current, true);
}
