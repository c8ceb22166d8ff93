#include "node/exchange/order/alarms.h"

#include "node/exchange/lookup/sequel.h"
#include "proto/memory.h"

bool
alarms_share_test(const struct order_row *one, const struct order_row *other)
{
    return strcmp(one->item, other->item) == 0 &&
           (one->item[0] != '\0' || strcmp(one->name, other->name) == 0);
}

static bool
is_further_body_part(const struct order_values *values, const struct order_row *row)
{
    const bool has_parts = sequel_applies((struct result){row->report, row->measured});
    for (const struct order_row *part = values->results.at; has_parts && part < row; part++) {
        if (part->alarm && rows_same_report(part, row) &&
            strcmp(part->value, row->value) == 0) {
            return true;
        }
    }
    return false;
}

/* Return the index at which `row` belongs among the alarms that are listed so far. */
static size_t
place_of(const struct order_values *values, const struct order_row *row)
{
    bool has_passed_test = false;
    for (size_t i = 0; i < values->alarm_count; i++) {
        const struct order_row *listed = values->alarms[i];
        const bool is_of_test =
            listed->unclear == row->unclear && alarms_share_test(listed, row);
        const bool is_older_value = is_of_test && listed->at_ms < row->at_ms;
        const bool is_next_test = !is_of_test && has_passed_test;
        if (is_older_value || is_next_test || (listed->unclear && !row->unclear)) {
            return i;
        }
        has_passed_test |= is_of_test;
    }
    return values->alarm_count;
}

static void
insert(struct order_values *values, const struct order_row *row)
{
    const size_t place = place_of(values, row);
    for (size_t i = values->alarm_count++; i > place; i--) {
        values->alarms[i] = values->alarms[i - 1];
    }
    values->alarms[place] = row;
}

void
alarms_list(struct order_values *values)
{
    values->alarms = xcalloc(values->results.count + values->critical.count + 1,
                             sizeof(const struct order_row *));
    ROWS_EACH (row, values->results) {
        if (row->alarm && !is_further_body_part(values, row)) {
            insert(values, row);
        }
    }
    ROWS_EACH (row, values->critical) {
        if (row->opened) {
            insert(values, row);
        }
    }
}

size_t
alarms_count_tests(const struct order_values *values)
{
    size_t count = 0;
    for (size_t i = 0; i < values->alarm_count; i++) {
        size_t first = 0;
        while (!alarms_share_test(values->alarms[first], values->alarms[i])) {
            first++;
        }
        count += first == i;
    }
    return count;
}
