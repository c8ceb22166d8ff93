#include "node/exchange/order/entries.h"

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/lookup/unjudged.h"
#include "node/exchange/order/other_reports.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/codes/examination.h"
#include "proto/list.h"

static bool
row_answers_part(const struct order_row *row, const struct line_part *part)
{
    /* A recalled report says nothing of a value that its later version has unchanged. */
    if (row->silent || (!row->opened && caveat_is_void(row->result) &&
                        row->result->change == HR__ANSWER__RESULT__CHANGE__unchanged)) {
        return false;
    }
    if (part->supplement) {
        return order_lists(part->items, row->asked);
    }
    return row->asked[0] != '\0' &&
           strcmp(part->item != NULL ? part->item : part->given, row->asked) == 0;
}

/* Return whether `row` is acceptable and covers the whole ordered item.  A plain scan does not
 * cover an order with contrast, but the identification and antibiogram of one report together
 * cover a culture. */
static bool
can_cover(const struct order_values *values, const struct order_row *row)
{
    if (!row_is_acceptable(row)) {
        return false;
    }
    if (!row->partial) {
        return true;
    }
    ROWS_EACH (other, values->results) {
        if (row_is_acceptable(other) && rows_same_report(other, row) &&
            strcmp(other->asked, row->asked) == 0 && strcmp(other->item, row->item) != 0) {
            return true;
        }
    }
    return false;
}

/* Return whether `row` is of the same draw as a result that the line offers.  A panel's
 * supplement, such as a differential, counts only then. */
static bool
is_of_offered_draw(const struct line *line, const struct order_row *row)
{
    LINE_ENTRIES (entry, line) {
        if (entry->role == ROLE_OFFERED && rows_same_draw(entry->row, row)) {
            return true;
        }
    }
    return false;
}

static bool
is_laboratory_value(const struct order_row *row)
{
    return row->laboratory && !row->in_words;
}

/* Return whether `row` is an outdated culture that this hospital has done again since, so that
 * no repeat should be advised. */
static bool
is_redone_here(const struct line_entry *entries, size_t count, const struct order_row *row)
{
    if (!row_is_too_old(row) || row->outcome != ROW_UNDECIDED || !row->laboratory ||
        !row->in_words) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        const struct order_row *own = entries[i].row;
        if (own->availability == ROW_OWN && own->opened && !own->in_doubt &&
            own->in_words == row->in_words && caveat_may_follow(own->result, row->result)) {
            return true;
        }
    }
    return false;
}

static bool
is_chosen(const struct order_values *values, const struct order_row *row)
{
    return row->outcome == ROW_ACCEPTED || row->index < values->source->kept;
}

/* Return whether `row` leads rather than `other`, which is of the same kind and stands before
 * it in the answer.  A paper report's leaf is its place in the folder, which has the newest
 * first. */
static bool
is_preferred(const struct order_values *values, const struct order_row *row,
             const struct order_row *other)
{
    if (is_chosen(values, row) != is_chosen(values, other)) {
        return is_chosen(values, row);
    }
    if (row->result->paper) {
        return row->leaf < other->leaf;
    }
    return row->result->preselected && !other->result->preselected;
}

/* The newer examination leads, and on the same day the signed result does.  A paper report that
 * is too old displaces no result that still counts. */
static bool
paper_leads(const struct order_values *values, const struct order_row *paper,
            const struct order_row *signed_result)
{
    if (paper == NULL || signed_result == NULL) {
        return paper != NULL;
    }
    if (is_chosen(values, paper) != is_chosen(values, signed_result)) {
        return is_chosen(values, paper);
    }

    const bool is_newer =
        lookup_day(paper->at_ms / 1000) > lookup_day(signed_result->at_ms / 1000);
    return is_newer && (!row_is_too_old(paper) || row_is_too_old(signed_result));
}

/* Return the result whose report answers the part, or NULL.  The part's `count` candidates
 * start at line->entries[line->entry_count], the most useful first. */
static const struct order_row *
find_result_to_offer(const struct order_values *values, const struct line *line,
                     const struct line_part *part, size_t count)
{
    const struct order_row *paper = NULL, *signed_result = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct order_row *row = line->entries[line->entry_count + i].row;
        bool fits = can_cover(values, row) &&
                    (!part->supplement || is_of_offered_draw(line, row)) &&
                    !is_redone_here(line->entries + line->entry_count, count, row);
        const struct order_row **best = row->result->paper ? &paper : &signed_result;
        if (fits && (*best == NULL || is_preferred(values, row, *best))) {
            *best = row;
        }
    }

    const struct order_row *lead =
        paper_leads(values, paper, signed_result) ? paper : signed_result;
    if (lead == NULL || !part->supplement) {
        return lead;
    }

    json_auto_t *reported = json_object();
    ROWS_EACH (row, values->results) {
        if (row_is_acceptable(row) && rows_same_report(row, lead)) {
            json_set_flag(reported, row->asked, true);
        }
    }
    return order_supplement_is_reported(part->items, reported) ? lead : NULL;
}

/* Return whether `row` is only history next to `shown`, which may be NULL.  A row that names an
 * organism never is, because a later culture may have grown another one.  An examination that
 * this hospital has redone keeps its impression visible. */
static bool
is_history(const struct order_row *row, const struct order_row *shown)
{
    bool stays =
        !row->opened || row->brought || row->germ[0] != '\0' || row->outcome == ROW_ACCEPTED;
    if (row->details->remeasured && !stays) {
        return row->result->older || !sequel_applies(row_result(row));
    }
    if (shown == NULL || stays || row->in_doubt != shown->in_doubt ||
        subject_differs(shown->report, shown->measured, row->report, row->measured)) {
        return false;
    }

    const bool is_behind_unsure_value = !shown->details->counts_as_recheck && !shown->in_words;
    if (is_behind_unsure_value && row->details->counts_as_recheck && !row->caveats->rechecked) {
        return false;
    }

    return row->availability == ROW_OLDER ||
           (row->at_ms < shown->at_ms && strcmp(row->item, shown->item) == 0);
}

static struct comparison
compare_judged(const struct order_values *values, const struct line *line,
               const struct line_part *part, const struct order_row *row)
{
    struct order_subject subject = line->subject;
    subject.name = fit_name(subject.name, part->words);
    return order_compare(values->source->told.policy, &subject, row);
}

/* A report without a verdict stands among the line's results if it belongs with one of them. */
static struct comparison
compare_with_order(const struct order_values *values, const struct line *line,
                   const struct line_part *part, const struct order_row *row)
{
    if (!row->result->unjudged) {
        return compare_judged(values, line, part, row);
    }

    ROWS_EACH (judged, values->results) {
        if (!judged->result->unjudged && row_answers_part(judged, part) &&
            row_belongs_with(row, judged) &&
            compare_judged(values, line, part, judged).fit != FIT_CONTRADICTS) {
            return (struct comparison){FIT_FITS, ""};
        }
    }

    if (result_is_other_assay(row->result)) {
        return (struct comparison){FIT_CONTRADICTS,
                                   _("another assay, which cannot replace it")};
    }

    if (row_may_be_ordered(row)) {
        return (struct comparison){FIT_CONTRADICTS,
                                   _("Check whether it is the same examination")};
    }
    return (struct comparison){FIT_CONTRADICTS, part->tissue ? _("another kind of pathology")
                                                             : _("only a similar examination")};
}

/* Return whether `row` is accepted together with `lead`.  That holds for an acceptable result
 * of the same report.  A pathology line also takes other current and undoubted diagnoses that
 * are too old only if `lead` is, and vice versa, unless the physician has accepted `lead` on
 * its own page. */
static bool
goes_with_lead(const struct line_part *part, const struct order_row *lead,
               const struct order_row *row)
{
    const bool is_certain =
        strcmp(row->result->answers, hr_answer_name(HR_ANSWERS_PERHAPS)) != 0;
    const bool is_accepted_alone = lead->decided_alone && lead->outcome == ROW_ACCEPTED;
    const bool is_further_diagnosis =
        part->tissue && is_certain && !is_accepted_alone && row->succession != ROW_SUPERSEDED &&
        !row->result->older && !row->in_doubt && row_is_too_old(row) == row_is_too_old(lead);
    return row_is_acceptable(row) && (rows_same_report(row, lead) || is_further_diagnosis);
}

/* Return whether `row` is an outdated value of an alternative assay, which a line does not
 * show. */
static bool
is_earlier_assay(const struct order_values *values, const struct order_row *row)
{
    if (!result_is_other_assay(row->result)) {
        return false;
    }
    bool is_earlier = row->caveats->rechecked;
    ROWS_EACH (later, values->results) {
        is_earlier |= !row->abnormal && later->details->counts_as_recheck &&
                      later->at_ms > row->at_ms && strcmp(later->item, row->item) == 0;
    }
    return is_earlier;
}

/* Mark the offered result `lead` and each later value of its test as contested.  The later
 * value did not replace `lead`, so the physician has to see both. */
static void
mark_contested(const struct order_values *values, const struct order_row *lead,
               const struct line_entry *entries, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct order_row *later = &values->results.at[entries[i].row->index];
        if (later->opened && !later->result->paper &&
            caveat_may_follow(later->result, lead->result)) {
            struct order_row *offered = &values->results.at[lead->index];
            offered->succession = later->succession = ROW_CONTESTED;
        }
    }
}

/* Return whether a result is shown even though it is not the latest of its test. */
static bool
stays_visible(const struct order_values *values, const struct order_row *row)
{
    const bool is_finding = row->abnormal || row->details->changed_from != NULL;
    return row->succession == ROW_CONTESTED || row->caveats->lasts ||
           (is_finding && danger_of_row(values, row) != DANGER_NONE);
}

static void
add_entries(const struct order_values *values, struct line *line, struct line_part *part)
{
    size_t count = 0;
    ROWS_EACH (row, values->results) {
        if (!row_answers_part(row, part) || is_earlier_assay(values, row)) {
            continue;
        }
        const struct line_entry entry = {
            .row = row, .part = part, .compared = compare_with_order(values, line, part, row)};
        if (entry.compared.fit == FIT_CONTRADICTS) {
            list_grow(&line->others, &line->other_room, line->other_count + 1, sizeof entry);
            line->others[line->other_count++] = entry;
            part->has_lookalike |= row_may_be_ordered(row);
            continue;
        }
        list_grow(&line->entries, &line->entry_room, line->entry_count + count + 1,
                  sizeof *line->entries);
        line->entries[line->entry_count + count++] = entry;
    }

    const struct order_row *lead = find_result_to_offer(values, line, part, count);
    if (lead != NULL && is_laboratory_value(lead)) {
        mark_contested(values, lead, line->entries + line->entry_count, count);
    }

    /* A report on paper has no values, so it turns no other result into history. */
    const struct order_row *shown = lead != NULL && lead->result->paper ? NULL : lead;

    for (; count > 0; count--) {
        const struct order_row *row = line->entries[line->entry_count].row;
        enum line_role role = is_history(row, shown) ? ROLE_HISTORY : ROLE_BESIDE;
        bool set_aside = row->decided_alone && row->outcome == ROW_REPEATED;
        if (lead != NULL && goes_with_lead(part, lead, row)) {
            role = set_aside ? ROLE_BESIDE : ROLE_OFFERED;
        } else if (part->supplement && line->entry_count > 0) {
            bool older =
                row->availability == ROW_OLDER || row->at_ms < line->entries->row->at_ms;
            role = older ? ROLE_HISTORY : ROLE_BESIDE;
        }
        if (role == ROLE_HISTORY && stays_visible(values, row)) {
            role = ROLE_BESIDE;
        }
        if (shown == NULL && row->opened && !row->result->paper) {
            shown = row;
        }
        line->entries[line->entry_count++].role = role;
    }
}

static void
read_part(const struct order_values *values, const json_t *json, struct line_part *part)
{
    static const struct caveat_list none;
    *part = (struct line_part){.caveats = &none,
                               .given = json_text(json, "given"),
                               .panel = json_text(json, "panel"),
                               .said = json_text(json, "said"),
                               .words = json_text(json, "words"),
                               .items = json_object_get(json, "items"),
                               .absence = "",
                               .supplement = json_flag(json, "supplement"),
                               .no_test = json_flag(json, "no_test")};

    const char *code = json_string_value(json_array_get(part->items, 0));
    for (size_t i = 0; network_item_is_code(code) && i < values->lookup->n_items; i++) {
        const Hr__Answer__Asked *asked = values->lookup->items[i];
        if (strcmp(asked->given, code) == 0 && asked->item[0] != '\0') {
            code = asked->item; /* This network may have its own code for the test. */
        }
    }

    part->item = part->supplement ? NULL : code;

    for (size_t i = 0; code != NULL && i < values->lookup->n_items; i++) {
        if (strcmp(values->lookup->items[i]->item, code) == 0) {
            const struct hr_item *item = policy_set_item(values->source->told.policy, code);
            part->tissue = item_is_pathology(item);
            part->consultation = item_is_consultation(item);
            part->understood = true;
            part->caveats = &values->source->told.items[i];
            if (caveat_item_state_nearby(values->lookup, values->lookup->items[i],
                                         &part->absence) == ITEM_NOTHING_FOUND) {
                part->absence = "";
            }
            if (values->lookup->items[i]->results == 0 &&
                values->lookup->items[i]->elsewhere[0] != '\0') {
                part->absence = values->lookup->items[i]->elsewhere;
            }
            return;
        }
    }

    if (part->supplement && code == NULL) {
        part->absence = _("only the panel's known tests were looked up");
        return;
    }
    if (part->no_test) {
        part->absence = _("not looked up, because it counts as no test");
        return;
    }

    part->absence = modality_prefix(part->given) != NULL
                        ? _("not looked up, because the order names no part of the body")
                        : _("not looked up, because this test is not known here");
}

void
line_add_part(const struct order_values *values, struct line *line, const json_t *divided)
{
    struct line_part *part = &line->parts[line->part_count++];
    read_part(values, divided, part);
    line->searched |= part->understood;
    add_entries(values, line, part);
}
