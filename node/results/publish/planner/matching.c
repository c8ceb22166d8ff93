/* publish/planner/matching.c: matches the results of a message with the published results that
 * they refer to. */
#include "node/results/publish/planner/state.h"

#include "node/core/attachments/attachment.h"
#include "node/results/publish/narrative.h"
#include "node/results/publish/rereading.h"
#include "node/results/publish/title.h"

static bool
has_same_label(const struct result *a, const struct result *b)
{
    return title_agrees(a, b) && !identity_other_site(a, b);
}

/* How many results before this one cannot be told apart from it?  If a report has the same test
 * several times, the first matches the first of the other report, and so on. */
static size_t
ordinal(const Hr__Report *report, size_t at)
{
    const struct result this = {report, report->items[at]};
    size_t earlier = 0;
    for (size_t i = 0; i < at; i++) {
        const struct result other = {report, report->items[i]};
        earlier += identity_same_result(&other, &this, true) && has_same_label(&other, &this);
    }
    return earlier;
}

/* Whether `said` and `row` differ in their title or site, and one of them has a partner that
 * does not.  Two panels of a tube may list the same test. */
static bool
has_closer_partner(const struct planner *planner, const struct result *said,
                   const struct row *row)
{
    const bool is_title_reliable = !pooled_may_be(planner, row->r.report);
    if (!identity_other_site(said, &row->r) &&
        (!is_title_reliable || title_agrees(said, &row->r))) {
        return false;
    }

    for (size_t k = 0; k < planner->meant; k++) {
        const struct result *other = &planner->rows[k].r;
        if (identity_same_result(said, other, true) && has_same_label(said, other)) {
            return true;
        }
    }
    for (size_t i = 0; i < planner->report->n_items; i++) {
        const struct result other = said_by(planner, i);
        if (identity_same_result(&other, &row->r, true) && has_same_label(&other, &row->r)) {
            return true;
        }
    }
    return false;
}

bool
planner_is_like(const struct result *said, const struct result *stands, enum likeness how)
{
    if (how >= ECHO) {
        return !identity_same_program(said->report, stands->report) &&
               identity_same_across_channels(said, stands) &&
               (how != ECHO || identity_values_agree(said, stands));
    }
    return identity_same_result(said, stands, true) &&
           (how != SAME_VALUE || strcmp(said->item->value, stands->item->value) == 0);
}

/* Whether one of the two is only an attached file that accompanies the other, rather than a
 * version of it.  A report's file may come in a message of its own. */
static bool
only_accompanies(const struct planner *planner, const struct result *said,
                 const struct result *stands)
{
    if (narrative_is_file(said->item) == narrative_is_file(stands->item)) {
        return false;
    }
    if (narrative_is_file(stands->item)) {
        return said->report->n_attachments + attachment_notices(said->report) == 0 &&
               !planner->in->message->polled && !plan_is_marked(planner->in->message, said);
    }
    return stands->item->value[0] != '\0' && !planner->in->message->polled &&
           !plan_is_marked(planner->in->message, said);
}

static bool
is_of_other_isolate(const struct planner *planner, size_t index, const struct row *row)
{
    return culture_keeps_apart(&planner->delivered.rows[index],
                               &planner->current.rows[row - planner->rows]);
}

/* In every leaf, mark the result that is the same as result `index` of the message. */
static bool
match_result(struct planner *planner, size_t index, enum likeness how)
{
    const struct result said = said_by(planner, index);
    bool any = false;
    for (size_t l = 0; l < planner->in->standing_count; l++) {
        struct leaf_plan *leaf = &planner->leaves[l];
        bool done = false;
        for (size_t j = 0; !done && j < leaf->count; j++) {
            done = leaf->rows[j].said_by == index;
        }
        for (size_t j = 0; !done && j < leaf->count; j++) {
            struct row *row = &leaf->rows[j];
            done = row->said_by == NOWHERE && planner_is_like(&said, &row->r, how) &&
                   !only_accompanies(planner, &said, &row->r) &&
                   !is_of_other_isolate(planner, index, row) &&
                   (how >= ECHO || !has_closer_partner(planner, &said, row)) &&
                   (how != VERY_SAME ||
                    ordinal(row->r.report, j) == ordinal(planner->report, index));
            row->said_by = done ? (uint32_t)index : row->said_by;
        }
        any = any || done;
    }
    return any;
}

/* Match result `index` with published rows that the importer named differently.  A narrative
 * result replaces all the rows that held its texts, and a drug replaces one row. */
static void
match_renamed(struct planner *planner, size_t index)
{
    const struct result said = said_by(planner, index);
    for (size_t k = 0;
         k < planner->meant && (planner->is_new[index] || narrative_is_result(said.item));
         k++) {
        struct row *row = &planner->rows[k];
        if (row->said_by == NOWHERE && rereading_is_renamed(&said, &row->r) &&
            !only_accompanies(planner, &said, &row->r) &&
            !is_of_other_isolate(planner, index, row)) {
            row->said_by = (uint32_t)index;
            planner->is_new[index] = false;
        }
    }
}

/* Whether result `index` of the message may refer to the published row `row`, although it is no
 * exact match.  It must be a correction, a withdrawal, or the final version of a preliminary
 * row. */
static bool
may_mean(const struct planner *planner, size_t index, const struct row *row)
{
    const struct result said = said_by(planner, index);
    const bool early =
        identity_rank(&row->r) == RANK_PRELIMINARY && identity_rank(&said) == RANK_FINAL;
    return (early || plan_is_marked(planner->in->message, &said)) &&
           identity_may_be_version(&said, &row->r) &&
           !is_of_other_isolate(planner, index, row) &&
           !has_closer_partner(planner, &said, row);
}

/* Whether a withdrawal has an observation time of its own, does not match the published result
 * exactly, and does not repeat its value.  It may then refer to a draw that was never
 * tested. */
static bool
is_of_other_draw(const struct result *said, const struct result *stands)
{
    return strcmp(said->item->examined_at, said->report->examined_at) != 0 &&
           !identity_same_result(said, stands, true) &&
           (said->item->value[0] == '\0' ||
            strcmp(said->item->value, stands->item->value) != 0);
}

void
planner_doubt(struct planner *planner, struct row *row)
{
    /* A polled database withdraws each of its reports separately, so its withdrawal casts no
     * doubt on its other results. */
    const bool certain =
        planner->in->message->polled && identity_same_program(planner->report, row->r.report);
    if (!certain && row->said_by == NOWHERE && !row->r.item->doubtful &&
        identity_withdraws(&planner->version, &row->leaf->version)) {
        row->doubted = planner->out->contradicts = true;
    }
}

/* Match result `index`, which has no exact match, if it can refer to only one published result.
 * A withdrawal that may refer to several makes them doubtful; a new value is published beside
 * them, and look-ups judge them together. */
static bool
match_loosely(struct planner *planner, size_t index)
{
    const struct result said = said_by(planner, index);
    bool withdraws = plan_reason(planner->in->message, said.item) != 0, several = false;
    size_t rows = planner_is_known_withdrawn(planner, &said) ? 0 : planner->meant;
    const struct row *first = NULL;

    for (size_t k = 0; k < rows; k++) {
        const struct row *row = &planner->rows[k];
        if (row->said_by == NOWHERE && may_mean(planner, index, row)) {
            several = several || (withdraws && is_of_other_draw(&said, &row->r)) ||
                      (first != NULL && !identity_same_result(&first->r, &row->r, true));
            first = first == NULL ? row : first;
        }
    }

    for (size_t k = 0; first != NULL && k < rows; k++) {
        struct row *row = &planner->rows[k];
        if (row->said_by != NOWHERE || !may_mean(planner, index, row)) {
            continue;
        }
        if (!several) {
            row->said_by = (uint32_t)index;
        } else if (withdraws) {
            planner_doubt(planner, row);
        }
    }
    return first != NULL && !several;
}

void
planner_doubt_other_times(struct planner *planner, const struct result *said)
{
    int64_t first = 0, last;
    bool any =
        identity_collected(said, &first, &last) && !planner_is_known_withdrawn(planner, said);
    for (size_t k = 0; any && k < planner->meant; k++) {
        const struct version *version = &planner->rows[k].leaf->version;
        if (first <= (version->first_s != 0 ? version->last_s : version->sent_s) &&
            identity_may_mean(said, &planner->rows[k].r)) {
            planner_doubt(planner, &planner->rows[k]);
        }
    }
}

void
planner_match_all(struct planner *planner)
{
    for (int how = SAME_VALUE; how <= OTHER_CHANNEL; how++) {
        for (size_t i = 0; i < planner->report->n_items; i++) {
            bool found = match_result(planner, i, (enum likeness)how);
            planner->is_new[i] = !found && (how == SAME_VALUE || planner->is_new[i]);
        }
    }

    pooled_match(planner);
    for (size_t i = 0; i < planner->report->n_items; i++) {
        const struct result said = said_by(planner, i);
        match_renamed(planner, i);
        planner->is_new[i] = planner->is_new[i] && !match_loosely(planner, i);
        if (planner->is_new[i] && plan_reason(planner->in->message, said.item) != 0) {
            planner_doubt_other_times(planner, &said);
        }
        bool repeated = planner->in->repeated ||
                        (planner->in->replayed != NULL && planner->in->replayed[i]);
        planner->out->older = planner->out->older || (planner->is_new[i] && repeated);
        planner->is_new[i] = planner->is_new[i] && !repeated;
    }
}
