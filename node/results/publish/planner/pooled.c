/* publish/planner/pooled.c: mends the entries that releases up to 0.17.0 made of tables.  Such
 * an entry has the title, time point and report time of its first row, and the joined texts of
 * all its examinations. */
#include "node/results/publish/planner/state.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/stated.h"
#include "node/results/publish/fingerprint.h"
#include "node/results/publish/narrative.h"
#include "node/results/publish/title.h"

static bool
may_be_of_any_program(const struct planner *planner, const Hr__Report *stands)
{
    return planner->report->from_table && !stands->from_table &&
           stands->service_code[0] == '\0';
}

bool
pooled_may_be(const struct planner *planner, const Hr__Report *stands)
{
    return may_be_of_any_program(planner, stands) &&
           identity_same_program(planner->report, stands);
}

/* Whether the entry's title may be that of another row than `row`. */
static bool
has_borrowed_title(const struct planner *planner, const struct result *said,
                   const struct row *row)
{
    const bool had_other_rows = row->leaf->count > 1 || planner->in->gone_count > 0;
    return pooled_may_be(planner, row->r.report) && had_other_rows &&
           stated_differently(title_of(said), title_of(&row->r));
}

static bool
has_wrong_moment(const struct result *said, const struct result *stands)
{
    return strcmp(said->item->moment, stands->item->moment) != 0 &&
           strstr(stands->report->service, stands->item->moment) != NULL;
}

/* ---- texts ---- */

static bool
has_line(const char *text, struct view wanted)
{
    for (struct view rest = text_view(text), line; text_next_line(&rest, &line);) {
        if (view_equal(line, wanted)) {
            return true;
        }
    }
    return false;
}

static bool
has_lines(const char *whole, const char *part)
{
    for (struct view rest = text_view(part), line; text_next_line(&rest, &line);) {
        if (!has_line(whole, line)) {
            return false;
        }
    }
    return true;
}

static bool
has_texts_of(const Hr__Report *whole, const Hr__Report *part)
{
    return has_lines(whole->findings, part->findings) &&
           has_lines(whole->impression, part->impression);
}

bool
pooled_repeats(const struct result *said, const struct result *stands)
{
    const Hr__Report *now = said->report, *then = stands->report;
    const bool states_any =
        said->item->value[0] != '\0' || now->findings[0] != '\0' || now->impression[0] != '\0';
    if (!then->from_table && has_texts_of(then, now)) {
        now = then;
    }
    return states_any && identity_values_agree(&(struct result){now, said->item}, stands);
}

/* ---- matching ---- */

/* Whether `row` would be the result `said` if it had been read with its own title. */
static bool
is_candidate(const struct planner *planner, const struct result *said, const struct row *row)
{
    if (row->said_by != NOWHERE || !has_borrowed_title(planner, said, row) ||
        title_names_other_specimen(said, &row->r)) {
        return false;
    }
    Hr__Item own = *row->r.item;
    own.service_code = text_lend(title_of(said));
    if (has_wrong_moment(said, &row->r)) {
        own.moment = said->item->moment;
    }
    return identity_same_result(said, &(struct result){row->r.report, &own}, true);
}

static bool
has_matched_row(const struct leaf_plan *leaf)
{
    for (size_t j = 0; j < leaf->count; j++) {
        if (leaf->rows[j].said_by != NOWHERE) {
            return true;
        }
    }
    return false;
}

/* Return the only candidate for a result with another value, or NULL.  Something must show that
 * the message is about the candidate's entry. */
static struct row *
find_revised(const struct planner *planner, const struct result *said)
{
    const struct publish_message *message = planner->in->message;
    const bool voids_other_value =
        plan_reason(message, said->item) != 0 && said->item->value[0] != '\0';
    struct row *found = NULL;
    for (struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        if (!is_candidate(planner, said, row)) {
            continue;
        }
        if (found != NULL) {
            return NULL;
        }
        found = row;
    }
    if (found == NULL || voids_other_value || planner_is_known_withdrawn(planner, said)) {
        return NULL;
    }
    return plan_is_marked(message, said) || has_matched_row(found->leaf) ? found : NULL;
}

static struct row *
find_repeated(const struct planner *planner, const struct result *said)
{
    for (struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        if (is_candidate(planner, said, row) && pooled_repeats(said, &row->r)) {
            return row;
        }
    }
    return NULL;
}

void
pooled_match(struct planner *planner)
{
    static struct row *(*const finders[])(const struct planner *, const struct result *) = {
        find_repeated, find_revised};
    for (size_t pass = 0; pass < sizeof finders / sizeof *finders; pass++) {
        for (size_t i = 0; planner->meant > 0 && i < planner->report->n_items; i++) {
            const struct result said = said_by(planner, i);
            struct row *row = planner->is_new[i] ? finders[pass](planner, &said) : NULL;
            if (row != NULL) {
                row->said_by = (uint32_t)i;
                planner->is_new[i] = false;
            }
        }
    }
}

/* ---- judging ---- */

bool
pooled_hides_time(const struct planner *planner, const struct result *said,
                  const struct row *row)
{
    const bool is_valueless_void =
        said->item != NULL && said->item->value[0] == '\0' && identity_is_withdrawn(said->item);
    const bool is_new_correction =
        identity_rank(said) == RANK_CORRECTED && !planner->in->seen_before;
    return (is_valueless_void || is_new_correction) && has_borrowed_title(planner, said, row);
}

static bool
lacks_row_of(const Hr__Report *said, const Hr__Report *pooled)
{
    for (size_t j = 0; j < pooled->n_items; j++) {
        bool is_listed = false;
        for (size_t i = 0; !is_listed && i < said->n_items; i++) {
            is_listed = strcmp(said->items[i]->name, pooled->items[j]->name) == 0 &&
                        !identity_other_site(&(struct result){said, said->items[i]},
                                             &(struct result){pooled, pooled->items[j]});
        }
        if (!is_listed) {
            return true;
        }
    }
    return false;
}

/* Whether the entry has an examination besides the message's, or had one that has left it. */
static bool
held_others(const struct planner *planner, const Hr__Report *stands)
{
    bool held = lacks_row_of(planner->report, stands);
    for (size_t i = 0; !held && i < planner->in->gone_count; i++) {
        const Hr__Report *earlier = planner->in->gone[i].report;
        held = strcmp(earlier->findings, stands->findings) == 0 &&
               strcmp(earlier->impression, stands->impression) == 0 &&
               lacks_row_of(planner->report, earlier);
    }
    return held;
}

/* Whether `said` is the published result, only without what belongs to other rows. */
static bool
is_separated(const struct planner *planner, const struct result *said,
             const struct result *stands)
{
    const Hr__Report *now = said->report, *then = stands->report;
    if (presence_is_blank(said->report, said->item) ||
        identity_rank(said) > identity_rank(stands) || !has_texts_of(then, now)) {
        return false;
    }

    const bool has_other_texts = strcmp(now->findings, narrative_once(then->findings)) != 0 ||
                                 strcmp(now->impression, narrative_once(then->impression)) != 0;
    const bool has_other_header = strcmp(now->kind, then->kind) != 0 ||
                                  stated_differently(now->accession, then->accession) ||
                                  stated_differently(now->study_uid, then->study_uid);
    const bool lost_repeats =
        has_texts_of(now, then) && strlen(now->findings) + strlen(now->impression) <
                                       strlen(then->findings) + strlen(then->impression);
    return (has_other_texts || has_other_header) && !identity_other_site(said, stands) &&
           identity_same_value(&(struct result){then, said->item}, stands) &&
           (lost_repeats || held_others(planner, then));
}

/* Whether the row has the time point of another test of its own draw.  That is true of it too,
 * unless its own title speaks of a meal. */
static bool
had_true_moment(const struct result *said, const struct result *stands)
{
    const struct result first = {stands->report, stands->report->items[0]};
    const bool is_other_test = strcmp(first.item->name, stands->item->name) != 0 &&
                               !stated_alike(first.item->code, stands->item->code);
    return is_other_test && identity_same_moment(&first, stands) &&
           !text_has_any(text_view(title_of(said)), vocabulary_fed);
}

/* Whether the earlier time point has misled nobody.  A value without one is taken as fasting.
 */
static bool
is_harmless_moment(const struct result *said, const struct result *stands)
{
    if (!identity_same_value(said, stands) ||
        stated_differently(said->item->code, stands->item->code)) {
        return false;
    }
    if (stands->item->moment[0] == '\0') {
        return text_is_any(text_view(said->item->moment), vocabulary_fasting);
    }
    return said->item->moment[0] == '\0' && had_true_moment(said, stands);
}

enum fate
pooled_judge(const struct planner *planner, const struct result *said, struct row *row)
{
    /* A table that was imported plainly may come again through a source. */
    if (!may_be_of_any_program(planner, row->r.report)) {
        return LEFT;
    }
    if (has_borrowed_title(planner, said, row) && has_wrong_moment(said, &row->r) &&
        strcmp(said->item->value, row->r.item->value) == 0) {
        row->is_separated = is_harmless_moment(said, &row->r);
        return row->is_separated ? NEWS : CHANGED;
    }
    if (!is_separated(planner, said, &row->r)) {
        return LEFT;
    }
    row->is_separated = row->leaf->is_divided = true;
    return NEWS;
}

static ProtobufCBinaryData
pooled_print_of(const struct planner *planner, const struct row *row)
{
    if (!row->is_separated) {
        return row->r.item->pooled_print;
    }

    struct fingerprint *print = report_alloc(planner->arena, sizeof *print);
    if (print == NULL) {
        return (ProtobufCBinaryData){0};
    }
    *print = fingerprint_of(&row->r);
    return (ProtobufCBinaryData){sizeof print->content, print->content};
}

void
pooled_keep_prints(struct planner *planner)
{
    Hr__Report *copy = NULL;
    for (struct row *row = planner->rows; row < planner->rows + planner->meant; row++) {
        const ProtobufCBinaryData print = pooled_print_of(planner, row);
        if ((row->fate != SAME && row->fate != NEWS) || print.len == 0) {
            continue;
        }

        copy = copy != NULL ? copy : report_editable(planner->arena, planner->report);
        if (copy != NULL) {
            copy->items[row->said_by]->pooled_print = print;
            planner->report = copy;
        }
    }
}
