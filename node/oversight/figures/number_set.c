#include "node/oversight/figures/number_set.h"

#include "proto/list.h"

void
number_set_add(struct number_set *set, uint64_t number)
{
    list_grow(&set->at, &set->room, set->count + 1, sizeof *set->at);
    set->at[set->count++] = number;
}

void
number_set_sort(struct number_set *set)
{
    set->count = list_sort_distinct(set->at, set->count, sizeof *set->at, list_order_u64);
}

bool
number_set_has(const struct number_set *set, uint64_t number)
{
    size_t at;
    LIST_PLACE(at, set->count, set->at[at] < number);
    return at < set->count && set->at[at] == number;
}
