#include "node/oversight/figures/recent_io.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/core/home/state_file_io.h"
#include "node/oversight/audit/tail.h"
#include "node/oversight/figures/cache_io.h"

/* Entries are only roughly in the order of their dates. */
enum { LEAD_MS = DAY_MS };

/* Move `first` back to entries that are dated from `from_ms` on, in ever shorter steps. */
static uint64_t
search_back(const struct held *held, uint64_t first, int64_t from_ms)
{
    for (uint64_t step = UINT64_C(1) << 40; step > 0; step /= 2) {
        if (step <= first && tail_date(held, first - step) >= from_ms) {
            first -= step;
        }
    }
    return first;
}

uint64_t
recent_first_entry(const struct held *held, int32_t month)
{
    const int64_t begin_ms = trail_month_ms(month) - LEAD_MS;
    uint64_t first = held->size == 0 ? 0 : held->size - 1;

    while (first > 0) {
        /* If an earlier entry has a later date than the one before `first`, the clock was set
         * back, and entries of the wanted months may lie between the two. */
        const int64_t before_ms = tail_date(held, first - 1);
        const bool is_older = before_ms < begin_ms - LEAD_MS;
        const uint64_t found =
            search_back(held, first, is_older ? before_ms + LEAD_MS : begin_ms);
        if (found == first) {
            break;
        }
        first = found;
    }
    return first;
}

enum status
recent_lock(const char *home, int *fd, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    cache_path(path, home, RECENT_FOLDER ".lock");
    return state_file_lock(path, fd, error);
}
