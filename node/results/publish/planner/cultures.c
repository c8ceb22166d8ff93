/* publish/planner/cultures.c: carries out a culture's next version (culture_version.h).  A
 * physician relies on a whole culture, so it is recalled when any of its organisms or drugs
 * changes, comes or goes. */
#include "node/results/publish/planner/state.h"

#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/publish/part.h"
#include "proto/limits.h"

static struct row *
row_of(const struct planner *p, const struct culture_row *current)
{
    return &p->rows[current - p->current.rows];
}

/* Whether `leaf` seems to hold the other part of the same message, having its report time but
 * the opposite restriction.  A message's sensitive results are split off into a restricted
 * report. */
static bool
is_other_half(const struct planner *p, const struct leaf_plan *leaf)
{
    return leaf->at->held != p->in->held && p->version.first_s == leaf->version.first_s;
}

/* Return whether the message is older than the published row `x`, newer, or the same version.
 * If the times do not tell, the message is newer, unless it was received before. */
static enum version_order
age_of_delivery(const struct planner *p, const struct row *x)
{
    /* The orders of one message come as several reports if their report times differ. */
    const struct result all = {p->report, NULL};
    const bool is_same_message = p->version.sent_s != 0 &&
                                 p->version.sent_s == x->leaf->version.sent_s &&
                                 identity_rank(&all) == identity_rank(&x->r);
    if (is_same_message || is_other_half(p, x->leaf) || p->in->message->again != 0) {
        return VERSION_SAME;
    }

    const enum version_order order = planner_compare_versions(p, &all, x);
    if (order != VERSION_UNKNOWN) {
        return order;
    }
    if (p->in->seen_before) {
        return VERSION_OLDER;
    }

    /* A version that waited ends nothing that may have arrived after it. */
    const bool is_later = planner_arrival_order(p->in, x->leaf->at, &x->r) == VERSION_NEWER;
    return is_later ? VERSION_NEWER : VERSION_SAME;
}

/* Copy a published result for inclusion in the new report.  The order, specimen and collection
 * time of its old report go into the copy where the new report's differ. */
static Hr__Item
carried_item(const struct planner *p, const struct row *x)
{
    const Hr__Report *from = x->r.report;
    Hr__Item copy = *x->r.item;
    if (copy.service_code[0] == '\0' &&
        !identity_same_order(&(struct result){p->report, &copy}, &x->r)) {
        copy.service_code = from->service_code[0] != '\0' ? from->service_code : from->service;
    }
    if (strcmp(p->report->specimen, from->specimen) != 0) {
        copy.specimen = (char *)(uintptr_t)identity_specimen(&x->r);
    }
    if (strcmp(p->report->examined_at, from->examined_at) != 0) {
        copy.collected_at = (char *)(uintptr_t)identity_collected_at(&x->r);
    }
    return copy;
}

/* ---- matching ---- */

/* Replace an isolate that the importer derived from drug rows by the published row `x`, which
 * says more.  The copy gets the new status and any new specimen condition, and is no longer
 * marked as doubtful or being corrected. */
static void
keep_reported_isolate(struct planner *p, const struct row *x)
{
    Hr__Report *edited = report_editable(p->arena, p->report);
    if (edited == NULL) {
        return;
    }
    Hr__Item *derived = edited->items[x->said_by], kept = carried_item(p, x);
    kept.status = derived->status;
    kept.doubtful = kept.being_corrected = false;
    if (derived->specimen_state[0] != '\0') {
        kept.specimen_state = derived->specimen_state;
    }
    *derived = kept;
    p->report = edited;
}

void
planner_match_cultures(struct planner *p)
{
    const struct publish_message *m = p->in->message;
    /* Most reports are new, and have nothing to be compared with. */
    if (p->meant + p->in->gone_count == 0) {
        return;
    }

    for (const struct row *x = p->rows; x < p->rows + p->meant; x++) {
        p->current.rows[p->current.count++] = (struct culture_row){
            .r = x->r,
            .delivery = age_of_delivery(p, x),
            .is_polled = m->polled && identity_same_program(p->report, x->r.report)};
    }

    for (size_t i = 0; i < p->report->n_items; i++) {
        p->delivered.rows[p->delivered.count++] = (struct culture_row){
            .r = said_by(p, i), .withdraws = plan_reason(m, p->report->items[i]) != 0};
    }
    culture_next_version(p->current, p->delivered);

    for (uint32_t i = 0; i < p->delivered.count; i++) {
        const struct culture_row *said = &p->delivered.rows[i];
        if (said->partner == NULL) {
            continue;
        }
        row_of(p, said->partner)->said_by = i;
        if (said->finding == said && culture_is_derived(said->r.item) && !said->withdraws &&
            m->again == 0 && strstr(said->partner->organism, said->organism) != NULL) {
            keep_reported_isolate(p, row_of(p, said->partner));
        }
    }
}

const struct leaf_plan *
planner_culture_leaf(const struct planner *p, size_t i)
{
    const struct culture_row *finding = p->delivered.rows[i].finding;
    if (finding != NULL && finding->partner != NULL) {
        return row_of(p, finding->partner)->leaf;
    }
    for (size_t k = 0; finding != NULL && k < p->meant; k++) {
        if (p->current.rows[k].finding == &p->current.rows[k] &&
            culture_is_same(&finding->r, &p->rows[k].r)) {
            return p->rows[k].leaf;
        }
    }
    return NULL;
}

/* ---- rows without a partner ---- */

/* Whether a replaced or withdrawn version of the report had this isolate or drug. */
static bool
was_replaced(const struct planner *p, const struct culture_row *said)
{
    for (size_t g = 0; g < p->in->gone_count; g++) {
        const Hr__Report *gone = p->in->gone[g].report;
        for (size_t j = 0; j < gone->n_items; j++) {
            const struct result old = {gone, gone->items[j]};
            const bool is_same =
                said->finding == said
                    ? strcmp(culture_organism(old.item), said->organism) == 0 &&
                          culture_is_same(&old, &said->r)
                    : strcmp(old.item->organism, said->r.item->organism) == 0 &&
                          strcmp(old.item->name, said->r.item->name) == 0;
            if (is_same) {
                return true;
            }
        }
    }
    return false;
}

/* Decide on result `i` of a message that is older than the published culture.  It may add a row
 * that never arrived, but must not bring back a replaced one. */
static void
settle_late_row(struct planner *p, size_t i)
{
    const struct culture_row *said = &p->delivered.rows[i];
    const struct leaf_plan *leaf = planner_culture_leaf(p, i);
    if (!p->is_new[i] || leaf == NULL || age_of_delivery(p, leaf->rows) != VERSION_OLDER) {
        return;
    }

    const struct culture_row *isolate = said->finding->partner;
    if (said->outcome == CULTURE_REPLACED || was_replaced(p, said) ||
        (isolate == NULL && was_replaced(p, said->finding))) {
        p->is_new[i] = false;
        p->new_count--;
        p->out->older = p->out->found = true;
    }
    p->doubted[i] |=
        said->outcome == CULTURE_DOUBTED || (isolate != NULL && isolate->r.item->doubtful);
}

/* Whether a row that names another organism, or none, has replaced the published finding.  A
 * correction can do so without being its partner, for example by changing the specimen too. */
static bool
has_lost_organism(const struct planner *p, const struct culture_row *finding)
{
    const struct row *x = row_of(p, finding);
    if (x->fate != CHANGED || finding->partner != NULL) {
        return false;
    }
    const char *was = finding->organism, *now = p->delivered.rows[x->said_by].organism;
    return now != NULL &&
           (now[0] == '\0' || (strstr(now, was) == NULL && strstr(was, now) == NULL));
}

static void
settle_omitted_row(struct planner *p, struct culture_row *old)
{
    struct row *x = row_of(p, old);
    if (old->finding == NULL || x->fate != LEFT || x->said_by != NOWHERE) {
        return;
    }
    if (row_of(p, old->finding)->fate == GONE) {
        x->fate = GONE;
        return;
    }
    if (old->cause == NULL) {
        x->fate = has_lost_organism(p, old->finding) ? OVERTAKEN : LEFT;
        return;
    }

    /* Ignore the finding that would displace this row if an earlier withdrawal covers that
     * finding. */
    const size_t cause = (size_t)(old->cause - p->delivered.rows);
    if (!p->is_new[cause] && old->cause->partner == NULL) {
        return;
    }

    p->out->found = true;
    if (old->outcome == CULTURE_DOUBTED) {
        x->doubted = !x->r.item->doubtful;
        p->omits = true;
    } else if (old->finding == old && p->is_new[cause]) {
        x->fate = CHANGED;
        x->said_by = (uint32_t)cause;
        old->cause->partner = old;
        p->is_new[cause] = false;
        p->new_count--;
    } else {
        x->fate = OVERTAKEN;
    }
}

/* ---- the entries ---- */

static bool
is_organism_or_drug(const struct result *r)
{
    return (culture_has_row(r->item) || culture_is_finding(r->report, r->item)) &&
           (culture_is_drug(r->item) || clinical_is_growth(r->item->value));
}

static bool
is_of_culture(const struct planner *p, const struct row *x)
{
    return p->current.rows[x - p->rows].finding != NULL || culture_has_row(x->r.item);
}

/* Whether two results agree in specimen and collection time, as far as both state them.  The
 * order is not compared, because drug tests may have an order of their own. */
static bool
is_same_specimen(const struct result *a, const struct result *b)
{
    const char *x = identity_specimen(a), *y = identity_specimen(b);
    return (x[0] == '\0' || y[0] == '\0' || strcmp(x, y) == 0) && identity_same_moment(a, b);
}

static bool
has_changed(const struct planner *p, const struct row *culture)
{
    for (const struct row *x = p->rows; x < p->rows + p->meant; x++) {
        const bool is_omitted =
            p->current.rows[x - p->rows].cause != NULL && (x->doubted || x->fate == OVERTAKEN);
        if ((x->fate == CHANGED || x->fate == GONE || is_omitted) && is_of_culture(p, x) &&
            is_same_specimen(&x->r, &culture->r)) {
            return true;
        }
    }
    for (size_t i = 0; !is_other_half(p, culture->leaf) && i < p->report->n_items; i++) {
        const struct result said = said_by(p, i);
        /* An isolate that the importer derived from drug rows is no change by itself. */
        if (!p->is_new[i] || culture_is_derived(said.item)) {
            continue;
        }
        if (planner_culture_leaf(p, i) == culture->leaf ||
            (is_organism_or_drug(&said) && is_same_specimen(&said, &culture->r))) {
            return true;
        }
    }
    return false;
}

/* Whether the rows of `leaf` may be republished as part of the message's report. */
static bool
may_join(const struct planner *p, const struct leaf_plan *leaf)
{
    const Hr__Report *stands = leaf->at->report;
    const bool fits =
        p->report->n_items + leaf->count <= REPORT_ITEMS_MAX &&
        hr__report__get_packed_size(p->report) + 2 * hr__report__get_packed_size(stands) <=
            REPORT_BYTES_MAX;
    return fits && (p->new_count > 0 || count(leaf, NEWS, CHANGED) > 0) &&
           p->in->message->withdraw == 0 && p->in->message->again == 0 && !leaf->at->foreign &&
           leaf->at->held == p->in->held && identity_same_program(p->report, stands);
}

/* Update a carried-over drug row from its isolate, which may now have a fuller name or no
 * longer be doubtful.  The row no longer follows its isolate in the report, so it gets the
 * bottle's name too. */
static void
follow_isolate(const struct planner *p, const struct culture_row *isolate, Hr__Item *drug)
{
    const struct row *x = row_of(p, isolate);
    if (x->fate == NEWS || x->fate == CHANGED) {
        const Hr__Item *now = p->report->items[x->said_by];
        if (drug->organism[0] != '\0' && clinical_is_growth(now->value)) {
            drug->organism = (char *)(uintptr_t)culture_organism(now);
        }
        if (x->r.item->doubtful && !drug->being_corrected) {
            drug->doubtful = now->doubtful;
        }
    }
    culture_note_bottle(p->arena, drug, culture_bottle(x->r.item));
}

/* Copy the unchanged published row `x` into the report `whole`, replacing the message's older
 * version of it if there is one. */
static void
carry_row_over(struct planner *p, Hr__Report *whole, struct row *x)
{
    Hr__Item *copy = report_alloc(p->arena, sizeof *copy);
    if (copy == NULL) {
        return;
    }
    *copy = carried_item(p, x);
    const struct culture_row *finding = p->current.rows[x - p->rows].finding;
    if (finding != NULL) {
        follow_isolate(p, finding, copy);
    }
    copy->doubtful |= x->doubted;

    whole->note = whole->note[0] != '\0' ? whole->note : x->r.report->note;
    x->fate = SAME;
    if (x->said_by == NOWHERE) {
        x->said_by = (uint32_t)whole->n_items++;
    }
    whole->items[x->said_by] = copy;
}

/* Add the unchanged culture rows of `leaf` to the message's report.  A look-up opens only the
 * entry that has the culture's item, so all drugs must be in that entry. */
static void
complete_message(struct planner *p, struct leaf_plan *leaf)
{
    Hr__Report *whole = report_alloc(p->arena, sizeof *whole);
    Hr__Item **items =
        report_alloc(p->arena, (p->report->n_items + leaf->count) * sizeof *items);
    if (whole == NULL || items == NULL) {
        return;
    }

    *whole = *p->report;
    whole->items = memcpy(items, whole->items, whole->n_items * sizeof *items);

    /* If the message is older than the published entry, keep that entry's dates, status and
     * texts. */
    const bool is_late =
        identity_compare(&p->version, RANK_FINAL, &leaf->version, RANK_FINAL) == VERSION_OLDER;
    if (is_late) {
        const Hr__Report *newest = leaf->at->report;
        whole->reported_at = newest->reported_at;
        whole->sent_at = newest->sent_at;
        whole->status = newest->status;
        whole->findings = newest->findings;
        whole->impression = newest->impression;
        whole->note = newest->note;
        whole->n_attachments = 0;
        p->version = leaf->version;
    }

    for (struct row *x = leaf->rows; x < leaf->rows + leaf->count; x++) {
        const bool is_unsaid = x->said_by == NOWHERE || (is_late && !p->is_new[x->said_by]);
        if (x->fate <= SAME && is_unsaid && is_of_culture(p, x)) {
            carry_row_over(p, whole, x);
        }
    }
    p->report = whole;

    bool has_culture = count(leaf, SAME, CHANGED) > 0;
    for (size_t i = 0; !has_culture && i < p->delivered.count; i++) {
        has_culture = p->is_new[i] && planner_culture_leaf(p, i) == leaf;
    }
    leaf->takes_new = leaf->is_revised && has_culture;
}

void
planner_revise_cultures(struct planner *p)
{
    bool doubts = false;
    for (size_t i = 0; i < p->delivered.count; i++) {
        settle_late_row(p, i);
        doubts |= p->doubted[i];
    }
    if (doubts) {
        p->report = part_with_doubts(p->arena, p->report, p->doubted);
    }

    for (size_t k = 0; k < p->meant; k++) {
        settle_omitted_row(p, &p->current.rows[k]);
    }

    for (struct row *x = p->rows; x < p->rows + p->meant; x++) {
        if (x->leaf->is_revised || !culture_is_result(x->r.report, x->r.item)) {
            continue;
        }
        if (has_changed(p, x)) {
            x->leaf->is_revised = true;
            p->revised = x->leaf->at->leaf;
        }
        if ((x->leaf->is_revised || x->fate == NEWS) && p->report->n_items > 0 &&
            may_join(p, x->leaf)) {
            complete_message(p, x->leaf);
        }
    }
}
