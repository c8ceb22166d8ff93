#include "node/core/digest/schedule.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/entry.h"
#include "node/core/digest/set.h"

enum { HOUR_S = 3600, DAY_HOURS = 24, ZONE_S = 8 * HOUR_S };

static int64_t
hour_of(const struct digest_clock *clock, int64_t at_s)
{
    return (at_s + ZONE_S - clock->late_s) / HOUR_S;
}

/* Identify the period within which a digest that ended at `until_s` is joined with others: a
 * past day (positive) or a past hour of today (negative).  Returns 0 if its hour is not
 * over. */
static int64_t
span_of(const struct digest_clock *clock, int64_t until_s)
{
    int64_t hour = hour_of(clock, until_s), now = hour_of(clock, clock->now_s);
    if (hour / DAY_HOURS < now / DAY_HOURS) {
        return hour / DAY_HOURS;
    }
    return hour < now ? -hour : 0;
}

/* Find consecutive digests of the same past hour or day that fit into one digest. */
static enum status
find_joined(struct store_txn *txn, const char *network, struct view origin,
            const struct digest_clock *clock, struct digest_due *out, bool *found)
{
    struct digest_stretch stretch = {.leaf = UINT64_MAX};
    uint64_t patients = 0;
    int64_t span = 0;
    size_t count = 0;
    enum status st;
    while ((st = digest_next_stretch(txn, network, origin, stretch.leaf + 1, &stretch)) ==
           STATUS_OK) {
        int64_t of = span_of(clock, stretch.until_s);
        bool joins = count > 0 && stretch.from == out->to && of == span &&
                     patients + stretch.count <= DIGEST_TOKENS_MAX &&
                     stretch.to - out->from <= DIGEST_ENTRIES_MAX;
        if (of == 0 || (!joins && count > 1)) {
            break;
        }
        *out = (struct digest_due){joins ? out->from : stretch.from, stretch.to,
                                   joins ? out->since_s : stretch.since_s, stretch.until_s};
        patients = joins ? patients + stretch.count : stretch.count;
        count = joins ? count + 1 : 1;
        span = of;
    }

    *found = count > 1;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
digest_due_find(struct store_txn *txn, const char *network, const struct store_log *log,
                const struct digest_clock *clock, struct digest_due *out, bool *found)
{
    struct digest_stretch last;
    struct digest_cover cover = {.to = 0};
    *found = false;
    enum status st = digest_covered(txn, network, log->origin, &cover);
    THEN(st, digest_next_stretch(txn, network, log->origin, cover.leaf, &last));
    bool first = st == STATUS_NOT_FOUND;
    if (st != STATUS_OK && !first) {
        return st;
    }

    /* The last digest's own entry is not news.  Any other uncovered entry is, even one before
     * it. */
    bool news = log->size > cover.to + 1;

    /* More entries are uncovered than one new digest takes, as when a large log gets its first
     * digests. */
    bool behind = log->size > cover.to + DIGEST_TOKENS_MAX;
    if (!first && !behind && (!news || clock->now_s < cover.until_s + clock->every_s) &&
        hour_of(clock, clock->now_s) <= hour_of(clock, cover.until_s)) {
        return STATUS_OK;
    }

    st = first ? STATUS_OK : find_joined(txn, network, log->origin, clock, out, found);
    if (st != STATUS_OK || *found) {
        return st;
    }

    /* Reuse the last digest's start time if that digest was cut at the size limit, and so
     * covers only part of its period, or if it is empty and this one replaces it. */
    bool cut = !first && (last.to - last.from == DIGEST_TOKENS_MAX || last.to == last.from);
    uint64_t most = cover.to + DIGEST_TOKENS_MAX;
    int64_t since_s = 0;
    if (!first) {
        since_s = cut ? last.since_s : last.until_s;
    }

    *out = (struct digest_due){cover.to, log->size < most ? log->size : most, since_s,
                               clock->now_s};
    *found = true;
    return STATUS_OK;
}
