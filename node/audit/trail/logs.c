/* trail/logs.c: finds a hospital's logs, and a log's month, for the joins and the form. */
#include "node/audit/trail/impl.h"
#include "proto/list.h"

size_t
trail_first_of(const struct trail *t, uint64_t who)
{
    size_t low;
    LIST_PLACE(low, t->row_count, t->by_who[low].who < who);
    return low < t->row_count && t->by_who[low].who == who ? low : t->row_count;
}

int64_t
trail_last_ms(const struct trail *t, uint64_t who)
{
    int64_t last_ms = INT64_MIN;
    for (size_t i = trail_first_of(t, who); i < t->row_count && t->by_who[i].who == who; i++) {
        const struct trail_row *log = &t->rows[t->by_who[i].log];
        bool later = log->first_ms <= log->last_ms && log->last_ms > last_ms;
        last_ms = later ? log->last_ms : last_ms;
    }
    return last_ms;
}

struct trail_month *
trail_month_at(const struct trail *t, uint32_t log, int64_t at_ms)
{
    const struct trail_row *row = &t->rows[log];
    int32_t month = trail_month_of(at_ms) - row->first_month;
    return month < 0 || (size_t)month >= row->month_count ? NULL : &row->months[month];
}
