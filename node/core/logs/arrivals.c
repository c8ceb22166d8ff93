#include "node/core/logs/arrivals.h"

#include "proto/base.h"
#include "proto/bigend.h"
#include "proto/civil.h"
#include "proto/day.h"
#include "store/kv.h"

enum { EXACT_S = 8 * DAY_S, LOG_BYTES = 4, NAME_BYTES = LOG_BYTES + 8 };

/* A mark says that the entries between the previous mark and `size` had arrived by `at_s`.  Its
 * row is keyed by log id and size.  The row for size 0 instead holds the size that thin_out has
 * reached. */
struct mark {
    uint64_t size; /* 0 if there is no such mark */
    int64_t at_s;
};

struct marks {
    struct store_txn *txn;
    struct view network;
    uint32_t log;
    uint8_t name[NAME_BYTES];
};

static struct view
name_of(struct marks *marks, uint64_t size)
{
    put_be32(marks->name, marks->log);
    put_be64(marks->name + LOG_BYTES, size);
    return (struct view){marks->name, NAME_BYTES};
}

static enum status
mark_after(struct marks *marks, uint64_t size, struct mark *out)
{
    struct view name, value;
    enum status st = store_kv_next(marks->txn, SPACE_RECEIVED, marks->network,
                                   name_of(marks, size), &name, &value);
    *out = (struct mark){0};
    if (st == STATUS_OK && name.count == NAME_BYTES && get_be32(name.bytes) == marks->log &&
        value.count == sizeof(uint64_t)) {
        *out = (struct mark){get_be64(name.bytes + LOG_BYTES), (int64_t)get_be64(value.bytes)};
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
put(struct marks *marks, uint64_t size, uint64_t value)
{
    return store_kv_put_u64(marks->txn, SPACE_RECEIVED, marks->network, name_of(marks, size),
                            value);
}

static enum status
drop(struct marks *marks, uint64_t size)
{
    return store_kv_drop(marks->txn, SPACE_RECEIVED, marks->network, name_of(marks, size));
}

static bool
follows_on_same_day(int64_t earlier_s, int64_t later_s)
{
    const int64_t zone_s = (int64_t)CIVIL_CHINA_MIN * 60;
    return earlier_s <= later_s && (earlier_s + zone_s) / DAY_S == (later_s + zone_s) / DAY_S;
}

/* Look at the next old mark, and drop it unless it is the last of its day. */
static enum status
thin_out(struct marks *marks, int64_t now_s)
{
    struct mark mark, next;
    uint64_t done;
    TRY(store_kv_get_u64(marks->txn, SPACE_RECEIVED, marks->network, name_of(marks, 0), &done));
    TRY(mark_after(marks, done, &mark));
    if (mark.size == 0 || llabs(now_s - mark.at_s) < EXACT_S) {
        return STATUS_OK;
    }
    TRY(mark_after(marks, mark.size, &next));
    bool needless = next.size != 0 && follows_on_same_day(mark.at_s, next.at_s);
    return needless ? drop(marks, mark.size) : put(marks, 0, mark.size);
}

enum status
arrivals_note(struct store_txn *txn, const char *network, uint32_t log, uint64_t old_size,
              uint64_t size, int64_t now_s)
{
    struct marks marks = {.txn = txn, .network = text_view(network), .log = log};
    struct mark last;
    assert(size > old_size);
    TRY(mark_after(&marks, old_size, &last));

    /* Drop any marks beyond `old_size`, which are left from before the copy was truncated. */
    while (last.size != 0) {
        TRY(drop(&marks, last.size));
        TRY(mark_after(&marks, old_size, &last));
    }

    if (old_size > 0) {
        TRY(mark_after(&marks, old_size - 1, &last));
    }

    TRY(put(&marks, size, (uint64_t)now_s));

    /* The earlier entries have no mark, so record their arrival time as unknown. */
    if (last.size != old_size) {
        return put(&marks, old_size, 0);
    }
    if (old_size > 0 && last.at_s == now_s) {
        return drop(&marks, old_size);
    }

    TRY(thin_out(&marks, now_s)); /* Two steps for each new mark catch up with any backlog. */
    return thin_out(&marks, now_s);
}

enum status
arrivals_find(struct store_txn *txn, const char *network, uint32_t log, uint64_t leaf,
              int64_t *at_s)
{
    struct mark mark;
    TRY(mark_after(&(struct marks){.txn = txn, .network = text_view(network), .log = log}, leaf,
                   &mark));
    *at_s = mark.at_s;
    return STATUS_OK;
}
