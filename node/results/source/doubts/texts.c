/* source/doubts/texts.c: doubts about the columns of findings and impression. */
#include "node/results/source/doubts/judge.h"

static size_t
bytes_of(const struct judge *judge, const struct evidence *evidence)
{
    size_t bytes = 0;
    for (size_t row = 0; row < judge->rows->count; row++) {
        bytes += cell(judge, row, evidence).count;
    }
    return bytes;
}

static const struct evidence *
longest_text(const struct judge *judge)
{
    const struct evidence *longest = NULL;
    EACH_EVIDENCE(evidence, judge)
    {
        if (is_free_text(evidence) &&
            (longest == NULL || bytes_of(judge, evidence) > bytes_of(judge, longest))) {
            longest = evidence;
        }
    }
    return longest;
}

/* Find a text beside `findings` that may be the impression.  Advice comes last. */
static const struct evidence *
other_text(const struct judge *judge, const struct evidence *findings)
{
    const struct evidence *advice = NULL;
    EACH_EVIDENCE(evidence, judge)
    {
        if (evidence == findings || !is_free_text(evidence)) {
            continue;
        }
        size_t filled = 0, advising = 0;
        for (size_t row = 0; row < judge->rows->count; row++) {
            filled += cell(judge, row, evidence).count > 0;
            advising +=
                text_begins_any(cell(judge, row, evidence), "建议|请|必要时|随访|随诊") > 0;
        }
        if (2 * advising < filled) {
            return evidence;
        }
        advice = evidence;
    }
    return advice;
}

/* Does a column that is too short for prose, such as 肝囊肿 (liver cyst), sum up `text`? */
static bool
has_summary(const struct judge *judge, const struct evidence *text)
{
    EACH_EVIDENCE(evidence, judge)
    {
        const bool is_free = evidence != text && is_spare(evidence) &&
                             !omissions_excludes(text_view(evidence->column->heading));
        for (size_t row = 0; is_free && row < judge->rows->count; row++) {
            if (shapes_sums_up(cell(judge, row, evidence), cell(judge, row, text))) {
                return true;
            }
        }
    }
    return false;
}

/* Suggest the findings and the impression of a table without values.  Of two texts, the longer
 * is the findings, and a single one is the impression. */
void
judge_texts(const struct judge *judge)
{
    const struct evidence *longest = longest_text(judge);
    if (longest == NULL || holder(judge, COLUMN_VALUE) != NULL ||
        holder(judge, FIELD_TEST) != NULL) {
        return;
    }

    const bool has_second = holder(judge, COLUMN_IMPRESSION) != NULL ||
                            other_text(judge, longest) != NULL || has_summary(judge, longest);
    if (holder(judge, COLUMN_FINDINGS) == NULL && has_second) {
        ask(longest, COLUMN_FINDINGS, DOUBT_VALUES);
    }
    if (holder(judge, COLUMN_IMPRESSION) == NULL) {
        ask(other_text(judge, NULL), COLUMN_IMPRESSION, DOUBT_VALUES);
    }
}
