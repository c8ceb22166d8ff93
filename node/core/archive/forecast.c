#include "node/core/archive/forecast.h"

#include "proto/base.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

/* The row "sizes" of SPACE_ARCHIVE holds the older sample and then the newer one. */
constexpr int SAMPLE_BYTES = 24;
constexpr int ROW_BYTES = 2 * SAMPLE_BYTES;
constexpr int WEEK_S = 7 * DAY_S;

static enum status
get_row(struct store_txn *txn, struct view *row)
{
    TRY(store_kv_get(txn, SPACE_ARCHIVE, text_view(""), text_view("sizes"), row));
    return row->count == ROW_BYTES ? STATUS_OK : STATUS_CORRUPT;
}

enum status
forecast_note(struct store_txn *txn, const struct disk_use *now)
{
    uint8_t next[ROW_BYTES], *newer = next + SAMPLE_BYTES;
    struct view row;
    const enum status st = get_row(txn, &row);
    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    const int64_t age_s =
        st == STATUS_OK ? now->at_s - (int64_t)get_be64(row.bytes + SAMPLE_BYTES) : -1;
    const bool begins = age_s < 0; /* There is no sample, or the clock was set back. */
    if (!begins && age_s < WEEK_S) {
        return STATUS_OK;
    }

    put_be64(newer, (uint64_t)now->at_s);
    put_be64(newer + 8, (uint64_t)now->store_bytes);
    put_be64(newer + 16, (uint64_t)now->archive_bytes);
    memcpy(next, begins ? newer : row.bytes + SAMPLE_BYTES, SAMPLE_BYTES);
    return store_kv_put(txn, SPACE_ARCHIVE, text_view(""), text_view("sizes"),
                        (struct view){next, sizeof next});
}

enum status
forecast_daily(struct store_txn *txn, const struct disk_use *now, struct disk_use *out)
{
    struct view row;
    TRY(get_row(txn, &row));
    const double days = (double)(now->at_s - (int64_t)get_be64(row.bytes)) / DAY_S;
    if (days < 1) {
        return STATUS_NOT_FOUND;
    }
    const int64_t store = now->store_bytes - (int64_t)get_be64(row.bytes + 8);
    const int64_t archive = now->archive_bytes - (int64_t)get_be64(row.bytes + 16);
    *out = (struct disk_use){now->at_s, (int64_t)((double)store / days),
                             (int64_t)((double)archive / days)};
    return STATUS_OK;
}
