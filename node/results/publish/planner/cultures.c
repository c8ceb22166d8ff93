/* publish/planner/cultures.c: carries out a culture's next version (culture_version.h).  A
 * physician relies on a whole culture, so it is recalled when any of its organisms or drugs
 * changes, comes or goes. */
#include "node/results/publish/planner/state.h"

#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/publish/awaiting.h"
#include "node/results/publish/part.h"
#include "proto/limits.h"

static struct row *
row_of(const struct planner *planner, const struct culture_row *current)
{
    return &planner->rows[current - planner->current.rows];
}

/* Whether `leaf` seems to hold the other part of the same message, having its report time but
 * the opposite restriction.  A message's sensitive results are split off into a restricted
 * report. */
static bool
is_other_half(const struct planner *planner, const struct leaf_plan *leaf)
{
    return leaf->at->held != planner->in->held &&
           planner->version.first_s == leaf->version.first_s;
}

/* Return whether the message is older than the published row `row`, newer, or the same version.
 * If the times do not tell, the message is newer, unless it was received before. */
static enum version_order
age_of_delivery(const struct planner *planner, const struct row *row)
{
    /* The orders of one message come as several reports if their report times differ. */
    const struct result all = {planner->report, NULL};
    const bool is_same_message = planner->version.sent_s != 0 &&
                                 planner->version.sent_s == row->leaf->version.sent_s &&
                                 identity_rank(&all) == identity_rank(&row->r);
    if (is_same_message || is_other_half(planner, row->leaf) ||
        planner->in->message->again != 0) {
        return VERSION_SAME;
    }

    const enum version_order order = planner_compare_versions(planner, &all, row);
    if (order != VERSION_UNKNOWN) {
        return order;
    }
    if (planner->in->seen_before) {
        return VERSION_OLDER;
    }

    /* A version that waited ends nothing that may have arrived after it. */
    const bool is_later =
        planner_arrival_order(planner->in, row->leaf->at, &row->r) == VERSION_NEWER;
    return is_later ? VERSION_NEWER : VERSION_SAME;
}

/* Copy a published result for inclusion in the new report.  The order, specimen and collection
 * time of its old report go into the copy where the new report's differ. */
static Hr__Item
carried_item(const struct planner *planner, const struct row *row)
{
    const Hr__Report *from = row->r.report;
    Hr__Item copy = *row->r.item;
    if (copy.service_code[0] == '\0' &&
        !identity_same_order(&(struct result){planner->report, &copy}, &row->r)) {
        copy.service_code = from->service_code[0] != '\0' ? from->service_code : from->service;
    }
    if (strcmp(planner->report->specimen, from->specimen) != 0) {
        copy.specimen = text_lend(identity_specimen(&row->r));
    }
    if (strcmp(planner->report->examined_at, from->examined_at) != 0) {
        copy.collected_at = text_lend(identity_collected_at(&row->r));
    }
    return copy;
}

/* ---- matching ---- */

/* Replace an isolate that the importer derived from drug rows by the published row `row`, which
 * says more.  The copy gets the new status and any new specimen condition, and is no longer
 * marked as doubtful or being corrected. */
static void
keep_reported_isolate(struct planner *planner, const struct row *row)
{
    Hr__Report *edited = report_editable(planner->arena, planner->report);
    if (edited == NULL) {
        return;
    }
    Hr__Item *derived = edited->items[row->said_by], kept = carried_item(planner, row);
    kept.status = derived->status;
    kept.doubtful = kept.being_corrected = false;
    kept.note = report_text(planner->arena, awaiting_cut(kept.note));
    if (derived->specimen_state[0] != '\0') {
        kept.specimen_state = derived->specimen_state;
    }
    *derived = kept;
    planner->report = edited;
}

void
planner_match_cultures(struct planner *planner)
{
    const struct publish_message *message = planner->in->message;

    /* Most reports are new, and have nothing to be compared with. */
    if (planner->meant + planner->in->gone_count == 0) {
        return;
    }

    for (const struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        planner->current.rows[planner->current.count++] = (struct culture_row){
            .r = row->r,
            .delivery = age_of_delivery(planner, row),
            .is_polled =
                message->polled && identity_same_program(planner->report, row->r.report)};
    }

    for (size_t i = 0; i < planner->report->n_items; i++) {
        planner->delivered.rows[planner->delivered.count++] = (struct culture_row){
            .r = said_by(planner, i),
            .withdraws = plan_reason(message, planner->report->items[i]) != 0};
    }

    culture_next_version(planner->current, planner->delivered);

    for (uint32_t i = 0; i < planner->delivered.count; i++) {
        const struct culture_row *said = &planner->delivered.rows[i];
        if (said->partner == NULL) {
            continue;
        }
        row_of(planner, said->partner)->said_by = i;
        if (said->finding == said && culture_is_derived(said->r.item) && !said->withdraws &&
            message->again == 0 && strstr(said->partner->organism, said->organism) != NULL) {
            keep_reported_isolate(planner, row_of(planner, said->partner));
        }
    }
}

const struct leaf_plan *
planner_culture_leaf(const struct planner *planner, size_t index)
{
    const struct culture_row *finding = planner->delivered.rows[index].finding;
    if (finding != NULL && finding->partner != NULL) {
        return row_of(planner, finding->partner)->leaf;
    }
    for (size_t k = 0; finding != NULL && k < planner->meant; k++) {
        if (planner->current.rows[k].finding == &planner->current.rows[k] &&
            culture_is_same(&finding->r, &planner->rows[k].r)) {
            return planner->rows[k].leaf;
        }
    }
    return NULL;
}

/* ---- rows without a partner ---- */

/* Whether a replaced or withdrawn version of the report had this isolate or drug. */
static bool
was_replaced(const struct planner *planner, const struct culture_row *said)
{
    for (size_t g = 0; g < planner->in->gone_count; g++) {
        const Hr__Report *gone = planner->in->gone[g].report;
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

/* Decide on result `index` of a message that is older than the published culture.  It may add a
 * row that never arrived, but must not bring back a replaced one. */
static void
settle_late_row(struct planner *planner, size_t index)
{
    const struct culture_row *said = &planner->delivered.rows[index];
    const struct leaf_plan *leaf = planner_culture_leaf(planner, index);
    if (!planner->is_new[index] || leaf == NULL ||
        age_of_delivery(planner, leaf->rows) != VERSION_OLDER) {
        return;
    }

    const struct culture_row *isolate = said->finding->partner;
    if (said->outcome == CULTURE_REPLACED || was_replaced(planner, said) ||
        (isolate == NULL && was_replaced(planner, said->finding))) {
        planner->is_new[index] = false;
        planner->new_count--;
        planner->out->older = planner->out->found = true;
    }

    planner->doubted[index] |=
        said->outcome == CULTURE_DOUBTED || (isolate != NULL && isolate->r.item->doubtful);
}

/* Whether a row that names another organism, or none, has replaced the published finding.  A
 * correction can do so without being its partner, for example by changing the specimen too. */
static bool
has_lost_organism(const struct planner *planner, const struct culture_row *finding)
{
    const struct row *row = row_of(planner, finding);
    if (row->fate != CHANGED || finding->partner != NULL) {
        return false;
    }
    const char *was = finding->organism, *now = planner->delivered.rows[row->said_by].organism;
    return now != NULL &&
           (now[0] == '\0' || (strstr(now, was) == NULL && strstr(was, now) == NULL));
}

static void
settle_omitted_row(struct planner *planner, struct culture_row *old)
{
    struct row *row = row_of(planner, old);
    if (old->finding == NULL || row->fate != LEFT || row->said_by != NOWHERE) {
        return;
    }
    if (row_of(planner, old->finding)->fate == GONE) {
        row->fate = GONE;
        return;
    }
    if (old->cause == NULL) {
        row->fate = has_lost_organism(planner, old->finding) ? OVERTAKEN : LEFT;
        return;
    }

    /* Ignore the finding that would displace this row if an earlier withdrawal covers that
     * finding. */
    const size_t cause = (size_t)(old->cause - planner->delivered.rows);
    if (!planner->is_new[cause] && old->cause->partner == NULL) {
        return;
    }

    planner->out->found = true;
    if (old->outcome == CULTURE_DOUBTED) {
        row->doubted = !row->r.item->doubtful;
        planner->omits = true;
    } else if (old->finding == old && planner->is_new[cause]) {
        row->fate = CHANGED;
        row->said_by = (uint32_t)cause;
        old->cause->partner = old;
        planner->is_new[cause] = false;
        planner->new_count--;
    } else {
        row->fate = OVERTAKEN;
    }
}

/* ---- the entries ---- */

static bool
is_organism_or_drug(const struct result *result)
{
    return (culture_has_row(result->item) ||
            culture_is_finding(result->report, result->item)) &&
           (culture_is_drug(result->item) || clinical_is_growth(result->item->value));
}

static bool
is_of_culture(const struct planner *planner, const struct row *row)
{
    return planner->current.rows[row - planner->rows].finding != NULL ||
           culture_has_row(row->r.item);
}

/* Whether two results agree in specimen and collection time, as far as both state them.  The
 * order is not compared, because drug tests may have an order of their own. */
static bool
is_same_specimen(const struct result *a, const struct result *b)
{
    const char *one = identity_specimen(a), *other = identity_specimen(b);
    return (one[0] == '\0' || other[0] == '\0' || strcmp(one, other) == 0) &&
           identity_same_moment(a, b);
}

static bool
has_changed(const struct planner *planner, const struct row *culture)
{
    for (const struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        const bool is_omitted = planner->current.rows[row - planner->rows].cause != NULL &&
                                (row->doubted || row->fate == OVERTAKEN);
        if ((row->fate == CHANGED || row->fate == GONE || is_omitted) &&
            is_of_culture(planner, row) && is_same_specimen(&row->r, &culture->r)) {
            return true;
        }
    }

    for (size_t i = 0; !is_other_half(planner, culture->leaf) && i < planner->report->n_items;
         i++) {
        const struct result said = said_by(planner, i);
        /* An isolate that the importer derived from drug rows is no change by itself. */
        if (!planner->is_new[i] || culture_is_derived(said.item)) {
            continue;
        }
        if (planner_culture_leaf(planner, i) == culture->leaf ||
            (is_organism_or_drug(&said) && is_same_specimen(&said, &culture->r))) {
            return true;
        }
    }
    return false;
}

/* Whether the rows of `leaf` may be republished as part of the message's report. */
static bool
may_join(const struct planner *planner, const struct leaf_plan *leaf)
{
    const Hr__Report *stands = leaf->at->report;
    const bool fits = planner->report->n_items + leaf->count <= REPORT_ITEMS_MAX &&
                      hr__report__get_packed_size(planner->report) +
                              2 * hr__report__get_packed_size(stands) <=
                          REPORT_BYTES_MAX;
    return fits && (planner->new_count > 0 || count(leaf, NEWS, CHANGED) > 0) &&
           planner->in->message->withdraw == 0 && planner->in->message->again == 0 &&
           !leaf->at->foreign && leaf->at->held == planner->in->held &&
           identity_same_program(planner->report, stands);
}

/* Update a carried-over drug row from its isolate, which may now have a fuller name or no
 * longer be doubtful.  The row no longer follows its isolate in the report, so it gets the
 * bottle's name too. */
static void
follow_isolate(const struct planner *planner, const struct culture_row *isolate, Hr__Item *drug)
{
    const struct row *row = row_of(planner, isolate);
    if (row->fate == NEWS || row->fate == CHANGED) {
        const Hr__Item *now = planner->report->items[row->said_by];
        if (drug->organism[0] != '\0' && clinical_is_growth(now->value)) {
            drug->organism = text_lend(culture_organism(now));
        }
        if (row->r.item->doubtful && !drug->being_corrected) {
            drug->doubtful = now->doubtful;
        }
    }
    culture_note_bottle(planner->arena, drug, culture_bottle(row->r.item));
}

/* Copy the unchanged published row `row` into the report `whole`, replacing the message's older
 * version of it if there is one. */
static void
carry_row_over(struct planner *planner, Hr__Report *whole, struct row *row)
{
    Hr__Item *copy = report_alloc(planner->arena, sizeof *copy);
    if (copy == NULL) {
        return;
    }

    *copy = carried_item(planner, row);
    const struct culture_row *finding = planner->current.rows[row - planner->rows].finding;
    if (finding != NULL) {
        follow_isolate(planner, finding, copy);
    }

    copy->doubtful |= row->doubted;

    whole->note = whole->note[0] != '\0' ? whole->note : row->r.report->note;
    row->fate = SAME;
    if (row->said_by == NOWHERE) {
        row->said_by = (uint32_t)whole->n_items++;
    }
    whole->items[row->said_by] = copy;
}

/* Add the unchanged culture rows of `leaf` to the message's report.  A look-up opens only the
 * entry that has the culture's item, so all drugs must be in that entry. */
static void
complete_message(struct planner *planner, struct leaf_plan *leaf)
{
    Hr__Report *whole = report_alloc(planner->arena, sizeof *whole);
    Hr__Item **items =
        report_alloc(planner->arena, (planner->report->n_items + leaf->count) * sizeof *items);
    if (whole == NULL || items == NULL) {
        return;
    }

    *whole = *planner->report;
    whole->items = memcpy(items, whole->items, whole->n_items * sizeof *items);

    /* If the message is older than the published entry, keep that entry's dates, status and
     * texts. */
    const bool is_late = identity_compare(&planner->version, RANK_FINAL, &leaf->version,
                                          RANK_FINAL) == VERSION_OLDER;
    if (is_late) {
        const Hr__Report *newest = leaf->at->report;
        whole->reported_at = newest->reported_at;
        whole->sent_at = newest->sent_at;
        whole->status = newest->status;
        whole->findings = newest->findings;
        whole->impression = newest->impression;
        whole->note = newest->note;
        whole->n_attachments = 0;
        planner->version = leaf->version;
    }

    for (struct row *row = leaf->rows; row < leaf->rows + leaf->count; row++) {
        const bool is_unsaid =
            row->said_by == NOWHERE || (is_late && !planner->is_new[row->said_by]);
        if (row->fate <= SAME && is_unsaid && is_of_culture(planner, row)) {
            carry_row_over(planner, whole, row);
        }
    }

    planner->report = whole;

    bool has_culture = count(leaf, SAME, CHANGED) > 0;
    for (size_t i = 0; !has_culture && i < planner->delivered.count; i++) {
        has_culture = planner->is_new[i] && planner_culture_leaf(planner, i) == leaf;
    }
    leaf->takes_new = leaf->is_revised && has_culture;
}

void
planner_revise_cultures(struct planner *planner)
{
    bool doubts = false;
    for (size_t i = 0; i < planner->delivered.count; i++) {
        settle_late_row(planner, i);
        doubts |= planner->doubted[i];
    }

    if (doubts) {
        planner->report = part_with_doubts(planner->arena, planner->report, planner->doubted);
    }

    for (size_t k = 0; k < planner->meant; k++) {
        settle_omitted_row(planner, &planner->current.rows[k]);
    }

    for (struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        if (row->leaf->is_revised || !culture_is_result(row->r.report, row->r.item)) {
            continue;
        }
        if (has_changed(planner, row)) {
            row->leaf->is_revised = true;
            planner->revised = row->leaf->at->leaf;
        }
        if ((row->leaf->is_revised || row->fate == NEWS) && planner->report->n_items > 0 &&
            may_join(planner, row->leaf)) {
            complete_message(planner, row->leaf);
        }
    }
}
