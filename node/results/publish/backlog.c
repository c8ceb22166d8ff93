#include "node/results/publish/backlog.h"

#include "node/results/publish/identity.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/kv.h"

enum {
    WEEK_S = 7 * DAY_S,
    MANY = 10,
    MANY_GRACE_S = 600,
    FEW_GRACE_S = 4 * 3600,
    MEMBERS_COUNTED = 64,
    NAME_BYTES = 8 + HASH_BYTES
};

bool
backlog_matters(struct backlog backlog, int64_t age_s)
{
    const int64_t waiting = backlog.blocked + backlog.unnamed,
                  all = waiting + backlog.published;
    const bool is_most = waiting > backlog.published;
    const bool is_large_part = (backlog.blocked >= MANY && 5 * backlog.blocked >= all) ||
                               (backlog.blocked >= 5 * MANY && 20 * backlog.blocked >= all);
    if (is_large_part || (is_most && waiting >= MANY)) {
        return age_s >= MANY_GRACE_S;
    }
    return is_most && waiting >= 3 && age_s >= FEW_GRACE_S;
}

static struct view
arrival_key(const struct hash *name, const json_t *description, uint8_t out[NAME_BYTES])
{
    int64_t at_s = 0, last_s;
    (void)identity_seconds(json_text(description, "at"), &at_s, &last_s);
    put_be64(out, (uint64_t)at_s);
    memcpy(out + 8, name->bytes, HASH_BYTES);
    return (struct view){out, NAME_BYTES};
}

/* A row has the size of the log, a byte each for `unnamed` and `blocked`, and the member. */
enum status
backlog_put(struct store_txn *txn, const char *network, const struct hash *name,
            const json_t *description, uint64_t log_size)
{
    uint8_t key[NAME_BYTES], row[10 + INSTITUTION_CHARS_MAX];
    const bool is_unnamed = json_says(description, "waits", "patient");
    const bool is_whole_export =
        json_says(description, "waits", "row") && json_number(description, "record") == 0;
    const size_t length = strnlen(json_text(description, "member"), INSTITUTION_CHARS_MAX);
    put_be64(row, log_size);
    row[8] = is_unnamed;
    row[9] = is_whole_export ? MANY : !is_unnamed;
    memcpy(row + 10, json_text(description, "member"), length);
    return store_kv_put(txn, SPACE_ARRIVALS, text_view(network),
                        arrival_key(name, description, key), (struct view){row, 10 + length});
}

enum status
backlog_remove(struct store_txn *txn, const char *network, const struct hash *name,
               const json_t *description)
{
    uint8_t key[NAME_BYTES];
    return none_is_fine(store_kv_drop(txn, SPACE_ARRIVALS, text_view(network),
                                      arrival_key(name, description, key)));
}

uint64_t
backlog_log_size(struct store_txn *txn, const char *network, const struct hash *name,
                 const json_t *description)
{
    uint8_t key[NAME_BYTES];
    struct view row;
    const enum status st = store_kv_get(txn, SPACE_ARRIVALS, text_view(network),
                                        arrival_key(name, description, key), &row);
    return st == STATUS_OK && row.count >= 8 ? get_be64(row.bytes) : 0;
}

struct member_backlog {
    char member[INSTITUTION_CHARS_MAX + 1];
    struct backlog backlog;
};

/* Return the slot of `member` in `all`.  Slot 0 is the host's, and also counts the clinics for
 * which no slot is free. */
static struct member_backlog *
backlog_of(struct member_backlog all[MEMBERS_COUNTED], struct view member)
{
    for (size_t i = 1; member.count > 0 && i < MEMBERS_COUNTED; i++) {
        if (all[i].member[0] == '\0' || text_is(member, all[i].member)) {
            snprintf(all[i].member, sizeof all[i].member, "%.*s", (int)member.count,
                     (const char *)member.bytes);
            return &all[i];
        }
    }
    return &all[0];
}

enum status
backlog_find_gaps(struct store_txn *txn, const char *network, uint64_t log_size, int64_t now_s,
                  struct gaps *gaps)
{
    struct member_backlog all[MEMBERS_COUNTED] = {0};
    uint8_t start[8];
    put_be64(start, (uint64_t)(now_s - WEEK_S));

    /* The first pass sums all records.  The second subtracts them in order of arrival, so that
     * at each record the sums cover that record and all later ones. */
    for (int64_t sign = 1; sign >= -1; sign -= 2) {
        struct view name = {start, sizeof start}, row;
        enum status st;
        while ((st = store_kv_next(txn, SPACE_ARRIVALS, text_view(network), name, &name,
                                   &row)) == STATUS_OK) {
            if (name.count != NAME_BYTES || row.count < 10) {
                return STATUS_CORRUPT;
            }
            struct member_backlog *member_backlog = backlog_of(all, view_from(row, 10));
            const int64_t at_s = (int64_t)get_be64(name.bytes);
            const uint64_t size_then = get_be64(row.bytes);
            member_backlog->backlog.published =
                (int64_t)(log_size >= size_then ? log_size - size_then : log_size);
            if (sign < 0 && backlog_matters(member_backlog->backlog, now_s - at_s)) {
                gaps_add(gaps, member_backlog->member, (struct gap){.since_s = at_s});
            }
            member_backlog->backlog.unnamed += sign * row.bytes[8];
            member_backlog->backlog.blocked += sign * row.bytes[9];
        }
        if (st != STATUS_NOT_FOUND) {
            return st;
        }
    }
    return STATUS_OK;
}
