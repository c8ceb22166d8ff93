#include "node/exchange/order/past_critical.h"

#include <math.h>

#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/order/alarms.h"
#include "node/results/clinical/reading.h"
#include "node/results/clinical/unit.h"

static bool
is_valid(const struct order_row *row)
{
    const bool is_value = row->laboratory && row->value[0] != '\0' && !row->result->paper;
    const bool is_void = row->void_value || caveat_is_void(row->result);
    const bool is_in_doubt = row->in_doubt || row->measured->doubtful ||
                             row->details->fit == HR__ANSWER__ROW__FIT__other_test;
    return !row->unclear && is_value && !is_void && !is_in_doubt;
}

bool
row_is_valid_critical(const struct order_row *row)
{
    return row->critical && is_valid(row);
}

double
row_excess(const struct order_row *row)
{
    struct printed_number value;
    struct value_interval interval;
    if (!reading_value(row->value, row->unit, &value) ||
        !value_interval(row->reference, row->unit, &interval)) {
        return 0;
    }
    const double limit = fmin(fmax(value.number, interval.low), interval.high);
    const double sum = fabs(value.number) + fabs(limit);
    return sum > 0 ? fabs(value.number - limit) / sum : 0;
}

/* Return a positive number if `one` is worse than `other`, which lies on the same side. */
static double
how_much_worse(const struct order_row *one, const struct order_row *other)
{
    struct printed_number first, second;
    const bool are_comparable = reading_value(one->value, one->unit, &first) &&
                                reading_value(other->value, other->unit, &second) &&
                                unit_same(first.unit, second.unit);
    if (!are_comparable) {
        return row_excess(one) - row_excess(other);
    }
    return one->side == SIDE_BELOW ? second.number - first.number
                                   : first.number - second.number;
}

bool
row_is_recent_finding(const struct order_values *values, const struct order_row *row)
{
    /* A value that is only abnormal is not worth showing if anything speaks against it. */
    const bool is_sound =
        row->result->doubted[0] == '\0' && row->details->changed_elsewhere == NULL;
    const bool is_finding = row->critical || (row->abnormal && is_sound);
    return is_finding && is_valid(row) && row->at_ms != 0 &&
           order_is_within(values, row->at_ms, LOOKUP_LISTED_DAYS);
}

/* Without a side, nothing tells which of two values is worse, so each stays. */
static bool
are_rivals(const struct order_row *one, const struct order_row *other)
{
    const bool has_side = one->side == SIDE_BELOW || one->side == SIDE_ABOVE;
    const bool is_same_test = alarms_share_test(one, other) &&
                              strcmp(one->moment, other->moment) == 0 &&
                              one->result->misfits == other->result->misfits;
    return is_same_test && one->side == other->side &&
           (has_side || strcmp(one->value, other->value) == 0);
}

bool
row_outranks(const struct order_row *one, const struct order_row *other)
{
    if (!are_rivals(one, other)) {
        return false;
    }
    const double worse = how_much_worse(one, other);
    return worse > 0 || (worse == 0 && one->at_ms > other->at_ms);
}

bool
row_is_worst_critical(const struct order_values *values, const struct order_row *row)
{
    if (!row->critical || !row_is_recent_finding(values, row)) {
        return false;
    }

    ROWS_EACH (other, values->results) {
        if (other->critical && row_is_recent_finding(values, other) &&
            row_outranks(other, row)) {
            return false;
        }
    }
    return true;
}
