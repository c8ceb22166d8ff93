#include "node/exchange/order/unordered_count.h"

#include "node/exchange/order/impressions.h"
#include "node/results/clinical/specialty.h"
#include "proto/memory.h"

static bool
is_ordered(const Hr__Answer__Lookup *order, const char *item)
{
    for (size_t i = 0; i < order->n_items; i++) {
        if (strcmp(order->items[i]->item, item) == 0) {
            return true;
        }
    }
    return false;
}

bool
item_is_of_count(const struct hr_item *item)
{
    return item != NULL && text_is(rule_view(item->category), "hematology");
}

bool
listed_has_count(const Hr__Answer__Listed *report)
{
    for (size_t i = 0; i < report->n_items; i++) {
        if (text_is_any(text_view(report->items[i]), "LAB.WBC|LAB.NEUT.ABS|LAB.HGB|LAB.PLT")) {
            return true;
        }
    }
    return false;
}

bool
unordered_count_is_wanted(const Hr__Answer__Lookup *order, const Hr__Answer__Listed *report)
{
    if ((order->specialties & SPECIALTY_ONCOLOGY) == 0 || report->diagnosis) {
        return false;
    }
    const bool orders_count = is_ordered(order, "LAB.WBC") && is_ordered(order, "LAB.PLT");
    return !orders_count && listed_has_count(report);
}

bool
unordered_count_has(const struct order_values *order, const struct order_values *fetched,
                    const Hr__Answer__Listed *report)
{
    return unordered_count_is_wanted(order->lookup, report) &&
           impression_state_of(order, fetched, report) >= IMPRESSION_DOUBTED;
}

struct order_rows
unordered_count_rows(const struct order_values *order, const struct order_values *fetched)
{
    const Hr__Answer__Inventory *all = order->lookup->inventory;
    struct order_rows found = {xcalloc(fetched->results.count + 1, sizeof *found.at), 0};
    for (size_t i = 0; all != NULL && i < all->n_recent; i++) {
        if (!unordered_count_has(order, fetched, all->recent[i])) {
            continue;
        }
        ROWS_EACH (row, fetched->results) {
            if (result_is_of_listed(row->result, all->recent[i]) && !row->void_value &&
                item_is_of_count(row->catalog_item) && !is_ordered(order->lookup, row->item)) {
                found.at[found.count++] = *row;
            }
        }
    }
    return found;
}
