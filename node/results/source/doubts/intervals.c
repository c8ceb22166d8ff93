/* source/doubts/intervals.c: doubts about the columns of the reference interval. */
#include "node/results/source/doubts/judge.h"

static bool
read_number(struct view text, double *out)
{
    *out = strtod((const char *)text.bytes, NULL);
    return text_is_decimal(text);
}

/* Counts of rows: those with both a number and a reference interval, those whose number is far
 * outside it (or whose interval is empty), and those whose number is inside it. */
struct distances {
    size_t compared, far, inside;
};

/* Compare the values with their intervals.  If `upper` is NULL, `lower` holds both limits. */
static struct distances
measure(const struct judge *judge, const struct evidence *values, const struct evidence *lower,
        const struct evidence *upper)
{
    constexpr int FAR_FACTOR = 3;
    constexpr int ROWS_COMPARED = 1000;
    struct distances distances = {0};
    for (size_t row = 0; row < judge->rows->count && row < ROWS_COMPARED; row++) {
        double value, low, high;
        const bool has_interval = upper == NULL
                                      ? shapes_range(cell(judge, row, lower), &low, &high)
                                      : read_number(cell(judge, row, lower), &low) &&
                                            read_number(cell(judge, row, upper), &high);
        if (has_interval && read_number(cell(judge, row, values), &value) && low >= 0) {
            distances.compared++;
            /* No value is far from an interval that begins at zero, since such markers often
             * rise a hundredfold. */
            distances.far +=
                low >= high ||
                (low > 0 && (value * FAR_FACTOR < low || value > high * FAR_FACTOR));
            distances.inside += low < value && value < high;
        }
    }
    return distances;
}

static bool
encloses_values(struct distances distances)
{
    return distances.compared > 0 && 3 * distances.inside >= distances.compared &&
           10 * distances.far <= distances.compared;
}

/* Suggest two columns as the limits if they fit the values, and return whether they do.  A
 * doubt, which makes reports wait, is raised only if one of the two limits was already known
 * and the first value column bears it out. */
static bool
suggest_limits(const struct judge *judge, const struct evidence *values,
               const struct evidence *low, const struct evidence *high)
{
    const bool are_free = (is_spare(low) || field_of(low) == COLUMN_REFERENCE_LOW) &&
                          (is_spare(high) || field_of(high) == COLUMN_REFERENCE_HIGH);
    if (!are_free || judge->rows->count <= 2 ||
        !encloses_values(measure(judge, values, low, high))) {
        return false;
    }

    const bool is_guess =
        (is_spare(low) && is_spare(high)) || values != holder(judge, COLUMN_VALUE);
    const enum column_doubt doubt = is_guess ? DOUBT_NONE : DOUBT_LIMIT;
    ask(is_spare(low) ? low : NULL, COLUMN_REFERENCE_LOW, doubt);
    ask(is_spare(high) ? high : NULL, COLUMN_REFERENCE_HIGH, doubt);
    return true;
}

/* Suggest a column, or two adjacent ones, as the reference interval if they fit the values. */
static void
suggest_interval(const struct judge *judge)
{
    /* A table may have its words in the first value column, and its numbers in a later one. */
    const struct evidence *values = holder(judge, COLUMN_VALUE);
    EACH_EVIDENCE(evidence, judge)
    {
        if (field_of(evidence) == COLUMN_VALUE && !has_cell(judge, values, text_is_decimal)) {
            values = evidence;
        }
    }

    EACH_EVIDENCE(evidence, judge)
    {
        if (is_spare(evidence) && encloses_values(measure(judge, values, evidence, NULL))) {
            ask(evidence, COLUMN_REFERENCE, DOUBT_NONE);
            return;
        }
    }

    for (const struct evidence *evidence = judge->at; evidence + 1 < judge->at + judge->count;
         evidence++) {
        if (suggest_limits(judge, values, evidence, evidence + 1) ||
            suggest_limits(judge, values, evidence + 1, evidence)) {
            return;
        }
    }
}

void
judge_interval(const struct judge *judge)
{
    const struct evidence *whole = holder(judge, COLUMN_REFERENCE);
    const struct evidence *lower = whole != NULL ? whole : holder(judge, COLUMN_REFERENCE_LOW);
    const struct evidence *upper = whole != NULL ? NULL : holder(judge, COLUMN_REFERENCE_HIGH);
    if (lower == NULL || (whole == NULL && upper == NULL)) {
        suggest_interval(judge);
        return;
    }

    const struct distances distances =
        measure(judge, holder(judge, COLUMN_VALUE), lower, upper);
    if (distances.far < 2 || 2 * distances.far < distances.compared) {
        return;
    }

    ask(lower, field_of(lower), DOUBT_INTERVAL);
    ask(upper, COLUMN_REFERENCE_HIGH, DOUBT_INTERVAL);
    if (lower->column->settled) {
        ask(holder(judge, COLUMN_VALUE), COLUMN_VALUE, DOUBT_INTERVAL);
    }
}
