#include "node/exchange/order/other_reports.h"

#include "node/exchange/lookup/age.h"
#include "node/results/import/codes/examination.h"

enum { NEWS_DAYS = 7 };

bool
row_may_be_ordered(const struct order_row *row)
{
    return row->result->unjudged &&
           strcmp(row->result->answers, hr_answer_name(HR_ANSWERS_PERHAPS)) == 0;
}

bool
line_asks_to_compare(const struct order_values *values, const struct line *line)
{
    for (size_t i = 0; i < line->other_count; i++) {
        const struct order_row *row = line->others[i].row;
        if (row_may_be_ordered(row) && row->standing != ROW_OWN &&
            order_is_within(values, row->at_ms, AGE_GREY_DAYS)) {
            return true;
        }
    }
    return false;
}

/* A line that names only a modality, such as B超 (ultrasound), does not count as unknown,
 * because it gets its own list of reports. */
bool
line_is_unknown(const struct line *line)
{
    LINE_PARTS (part, line) {
        if (!part->understood && !part->supplement && !part->no_test &&
            (line->part_count > 1 || modality_prefix(part->given) == NULL)) {
            return true;
        }
    }
    return false;
}

bool
line_lists_news(const struct order_values *values, const struct line *line)
{
    for (size_t i = 0; i < values->lookup->n_recent_reports; i++) {
        const Hr__Answer__Recent *recent = values->lookup->recent_reports[i];
        if (!recent->in_results &&
            order_is_within(values, recent->examined * 1000, NEWS_DAYS)) {
            return line_is_unknown(line);
        }
    }
    return false;
}
