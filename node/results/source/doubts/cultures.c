/* source/doubts/cultures.c: doubts about the columns of organisms, drugs and their ratings. */
#include "node/results/clinical/reading.h"
#include "node/results/import/sheets/annotations.h"
#include "node/results/source/doubts/judge.h"

/* Return whether the column `evidence` keeps its value at the first row where the column
 * `drugs` changes to another drug. */
static bool
spans_drugs(const struct judge *judge, const struct evidence *evidence,
            const struct evidence *drugs)
{
    for (size_t row = 1; row < judge->rows->count; row++) {
        if (isolate_names_drug(cell(judge, row, drugs)) &&
            cell(judge, row - 1, drugs).count > 0 &&
            !view_equal(cell(judge, row, drugs), cell(judge, row - 1, drugs))) {
            return view_equal(cell(judge, row, evidence), cell(judge, row - 1, evidence));
        }
    }
    return false;
}

/* If the sample lists drugs but `field` (their name, organism or S/I/R rating) seems unread,
 * suggest it for unassigned or note columns with a cell that `fits`. */
static void
judge_drugs(const struct judge *judge, size_t field, bool (*fits)(struct view))
{
    const struct evidence *name = holder(judge, COLUMN_ITEM_NAME),
                          *code = holder(judge, COLUMN_LOCAL_CODE);
    bool has_drugs = false, has_ratings = false;
    EACH_EVIDENCE(evidence, judge)
    {
        has_drugs = has_drugs ||
                    (!evidence->is_harmless && has_cell(judge, evidence, isolate_names_drug));
        has_ratings = has_ratings || has_cell(judge, evidence, reading_is_susceptibility);
    }

    const bool of_names = field == COLUMN_ITEM_NAME;
    if (!has_drugs || (of_names && !has_ratings) ||
        has_cell(judge, holder(judge, field), fits) ||
        has_cell(judge, holder(judge, COLUMN_VALUE), fits)) {
        return;
    }

    EACH_EVIDENCE(evidence, judge)
    {
        const bool is_loose =
            evidence->column->field >= FIELD_UNREAD || field_of(evidence) == COLUMN_NOTE;
        if (!is_loose || evidence->is_harmless || evidence->column->settled ||
            !has_cell(judge, evidence, fits)) {
            continue;
        }
        ask(evidence, field, DOUBT_OMITTED);
        if (of_names) {
            ask(spans_drugs(judge, name, evidence) ? name : NULL, COLUMN_SERVICE, DOUBT_PANEL);
            ask(spans_drugs(judge, code, evidence) ? code : NULL, COLUMN_LOCAL_CODE,
                DOUBT_PANEL);
        }
    }
}

/* Return whether the column has a cell that `fits` in a row whose value columns lack that kind
 * of result.  With `of_drugs`, the kind is an MIC and only rows that name a drug count.
 * Otherwise it is any result except an MIC or S/I/R. */
static bool
adds_value(const struct judge *judge, const struct evidence *evidence, bool of_drugs,
           bool (*fits)(struct view))
{
    for (size_t row = 0; row < judge->rows->count; row++) {
        bool is_drug = false, is_read = !fits(cell(judge, row, evidence));
        for (const struct evidence *other = judge->at;
             !is_read && other < judge->at + judge->count; other++) {
            const struct view text = cell(judge, row, other);
            is_drug |= !other->is_harmless && isolate_names_drug(text);
            is_read = field_of(other) == COLUMN_VALUE &&
                      (of_drugs ? shapes_is_mic(text)
                                : text.count > 0 && !shapes_is_mic(text) &&
                                      !reading_is_susceptibility(text));
        }
        if (!is_read && (is_drug || !of_drugs)) {
            return true;
        }
    }
    return false;
}

/* Find unassigned columns that hold the MICs of drugs or the results of cultures, and assign or
 * suggest them as further value columns. */
static void
judge_lists(const struct judge *judge)
{
    const uint64_t others =
        IDEA(REFERENCE) | IDEA(LOW) | IDEA(HIGH) | IDEA(OTHER) | IDEA(CLERICAL);
    bool has_drugs = false;
    EACH_EVIDENCE(evidence, judge)
    {
        has_drugs |= !evidence->is_harmless && has_cell(judge, evidence, isolate_names_drug);
        if (is_spare(evidence) &&
            heading_names_concentration(text_view(evidence->column->heading))) {
            ask(evidence, COLUMN_VALUE, DOUBT_VALUES);
            if ((evidence->shapes & SHAPE_UNSEEN) != 0 ||
                has_cell(judge, evidence, shapes_is_mic)) {
                evidence->column->field = COLUMN_VALUE;
                evidence->column->doubt = DOUBT_NONE;
            }
        }
    }

    EACH_EVIDENCE(evidence, judge)
    {
        const struct view heading = text_view(evidence->column->heading);
        if (!has_drugs || !is_spare(evidence) || (evidence->ideas & others) != 0 ||
            text_has_any(heading, vocabulary_inhibition_zone) ||
            text_has_any(heading, "折点|breakpoint")) {
            continue;
        }
        const bool names_result = (evidence->ideas & IDEA(RESULT)) != 0;
        if (adds_value(judge, evidence, true,
                       names_result ? shapes_is_mic : shapes_is_bounded_mic) ||
            (names_result && adds_value(judge, evidence, false, is_growth_verdict))) {
            ask(evidence, COLUMN_VALUE, DOUBT_VALUES);
        }
    }
}

void
judge_cultures(const struct judge *judge)
{
    judge_drugs(judge, COLUMN_ITEM_NAME, isolate_names_drug);
    judge_drugs(judge, FIELD_ORGANISM, isolate_is_named);
    judge_drugs(judge, COLUMN_FLAGS, reading_is_susceptibility);
    judge_lists(judge);
}
