/* Limits how much of the logs of one member is stored in a day.
 *
 * Source: struct gossip_settings.  A member may publish as much as it likes. Others store only
 * a limited number of its entries and bytes in a day, and the rest on later days, so that one
 * member cannot fill their disks. The amount is stored in the same transaction as the entries,
 * so a restart does not reset it. Exchange logs, which only auditors keep, have a budget of
 * their own. */
#include <string.h>

#include "node/core/gossip/state.h"
#include "node/core/logs/entry.h"
#include "proto/bigend.h"
#include "store/kv.h"

enum {
    DAY_S = 24 * 60 * 60,
    VALUE_BYTES = 3 * 8,
    /* An entry of an exchange log holds a whole decision input: some KB instead of
     * 110 bytes. */
    EXCH_TIMES = 16,
    NAME_CHARS_MAX = INSTITUTION_CHARS_MAX + 8
};

static struct view
name_of(const struct origin *o, char out[NAME_CHARS_MAX])
{
    size_t n = strlen(o->institution);
    memcpy(out, o->institution, n);
    strcpy(out + n, o->log == ORIGIN_PUB ? "/pub" : "/exch");
    return text_view(out);
}

/* Read how much of such logs was stored today. Amounts of earlier days do not count. */
static enum status
read_taken(struct store_txn *txn, const char *network, const struct origin *o, int64_t now_s,
           struct gtaken *out)
{
    char name[NAME_CHARS_MAX];
    struct view value;
    uint64_t day = now_s < 0 ? 0 : (uint64_t)now_s / DAY_S;
    *out = (struct gtaken){.day = day};
    enum status st =
        store_kv_get(txn, SPACE_TAKEN, text_view(network), name_of(o, name), &value);
    if (st == STATUS_OK && value.count == VALUE_BYTES) {
        uint64_t then = get_be64(value.bytes);
        if (then == day || then == day + 1) { /* our clock may have gone back over midnight */
            *out = (struct gtaken){then, get_be64(value.bytes + 8), get_be64(value.bytes + 16)};
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static struct gtaken *
taken_of(struct gossip *g, const struct glog *log)
{
    struct gdial *d = member_dial(g, log->parts.institution);
    return d == NULL ? NULL : &d->taken[log->parts.log == ORIGIN_EXCH];
}

void
budget_load(struct step *s, const struct glog *log)
{
    struct gtaken *taken = taken_of(s->g, log);
    if (taken != NULL) {
        step_fail(s, read_taken(s->e->txn, s->g->network, &log->parts, s->e->now_s, taken));
    }
}

/* What is left of today's budget: number of entries in .entries, bytes in .bytes. */
static struct gtaken
left_of(struct step *s, const struct glog *log)
{
    const struct gossip *g = s->g;
    const struct gtaken *taken = taken_of(s->g, log);
    uint64_t times = log->parts.log == ORIGIN_EXCH ? EXCH_TIMES : 1;
    uint64_t day = s->e->now_s < 0 ? 0 : (uint64_t)s->e->now_s / DAY_S;
    struct gtaken left = {day, times * g->log_entries_day, times * g->log_bytes_day};
    if (taken == NULL) {
        return (struct gtaken){.day = day}; /* not a member: no budget */
    }
    if (taken->day == day || taken->day == day + 1) {
        left.entries -= taken->entries < left.entries ? taken->entries : left.entries;
        left.bytes -= taken->bytes < left.bytes ? taken->bytes : left.bytes;
    }
    return left;
}

bool
budget_left(struct step *s, const struct glog *log, bool records)
{
    struct gtaken left = left_of(s, log);
    uint64_t one = log->parts.log == ORIGIN_PUB ? PUB_ENTRY_BYTES_MAX : ENTRY_BYTES_MAX;
    return records ? left.bytes > 0 : left.entries > 0 && left.bytes >= one;
}

size_t
budget_entries(struct step *s, const struct glog *log, uint64_t first,
               const struct view *entries, size_t count)
{
    struct gtaken left = left_of(s, log);
    for (size_t i = 0; i < count; i++) {
        if (first + i < log->admitted) {
            continue;
        }
        if (left.entries == 0 || left.bytes < entries[i].count) {
            return i;
        }
        left.entries--;
        left.bytes -= entries[i].count;
    }
    return count;
}

enum status
budget_take(struct store_txn *txn, const char *network, struct view origin, int64_t now_s,
            uint64_t entries, uint64_t bytes)
{
    struct origin o;
    struct gtaken taken;
    char name[NAME_CHARS_MAX];
    uint8_t value[VALUE_BYTES];
    if (entries + bytes == 0 || origin_parse(origin, &o) != STATUS_OK) {
        return STATUS_OK;
    }
    TRY(read_taken(txn, network, &o, now_s, &taken));
    put_be64(value, taken.day);
    put_be64(value + 8, taken.entries + entries);
    put_be64(value + 16, taken.bytes + bytes);
    return store_kv_put(txn, SPACE_TAKEN, text_view(network), name_of(&o, name),
                        (struct view){value, sizeof value});
}

enum status
budget_apply(struct store_txn *txn, const struct gossip_action *a, const char *network,
             int64_t now_s)
{
    uint64_t entries = 0, bytes = 0;
    bool records = a->type == GOSSIP_STORE_RECORDS;
    for (size_t i = 0; i < a->count; i++) {
        bool counts = records || a->first + i >= a->admitted;
        entries += counts && !records;
        bytes += counts ? a->entries[i].count : 0;
    }
    return budget_take(txn, network, a->origin, now_s, entries, bytes);
}
