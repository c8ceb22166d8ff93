#include "node/exchange/order/unordered_count.h"

#include "node/exchange/order/impressions.h"
#include "proto/memory.h"

bool
item_is_of_count(const struct hr_item *item)
{
    return item != NULL && text_is(rule_view(item->category), "hematology");
}

bool
unordered_count_has(const struct order_values *order, const struct order_values *fetched,
                    const Hr__Answer__Listed *report)
{
    return impression_wants_count(order->lookup, report) &&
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
                item_is_of_count(row->catalog_item) &&
                !order_asks_for(order->lookup, row->item)) {
                found.at[found.count++] = *row;
            }
        }
    }
    return found;
}
