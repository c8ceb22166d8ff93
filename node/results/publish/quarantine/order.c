#include "node/results/publish/quarantine/order.h"

#include "node/results/publish/backlog.h"
#include "node/results/publish/identity.h"
#include "proto/bigend.h"

/* The rows are in SPACE_QUARANTINE, under these words in place of a network. */
static const char order[] = "/order";   /* list, inverted arrival, record -> member */
static const char counts[] = "/counts"; /* kind, member -> the number of waiting records */

enum { LIST_BYTES = 8, TIME_BYTES = 4, NAME_BYTES = LIST_BYTES + TIME_BYTES + HASH_BYTES };

/* A source's kept rows are in the list whose number is a hash of its name. */
enum { LIST_WAITING, LIST_WITHOUT_UNNAMED };

enum kind : uint8_t { KIND_UNNAMED = 'p', KIND_EARLY = 't', KIND_FAULTY = 'f' };

enum status
quarantine_description(struct store_txn *txn, const struct hash *record, json_t **out)
{
    struct view text;
    TRY(store_kv_get(txn, SPACE_QUARANTINE, text_view(""),
                     (struct view){record->bytes, HASH_BYTES}, &text));
    *out = json_loadb((const char *)text.bytes, text.count, JSON_ALLOW_NUL, NULL);
    return *out == NULL ? STATUS_CORRUPT : STATUS_OK;
}

static uint32_t
seconds_of(const char *time)
{
    int64_t first_s, last_s;
    return identity_seconds(time, &first_s, &last_s) ? (uint32_t)first_s : 0;
}

uint32_t
quarantine_arrival_s(const json_t *description)
{
    return seconds_of(json_text(description, "at"));
}

static enum kind
kind_of(const json_t *description)
{
    if (json_says(description, "waits", "patient")) {
        return KIND_UNNAMED;
    }
    return json_says(description, "waits", "time") ? KIND_EARLY : KIND_FAULTY;
}

static uint64_t
list_of(const char *remarked_by)
{
    if (remarked_by[0] == '\0') {
        return LIST_WAITING;
    }
    struct hash hash;
    sha256_2(text_view(""), text_view(remarked_by), &hash);
    return get_be64(hash.bytes);
}

/* The store reads only forwards, so a later arrival gets a lower name. */
static struct view
name_of(uint64_t list, uint32_t arrival_s, const struct hash *record, uint8_t out[NAME_BYTES])
{
    put_be64(out, list);
    put_be32(out + LIST_BYTES, ~arrival_s);
    memcpy(out + LIST_BYTES + TIME_BYTES, record->bytes, HASH_BYTES);
    return (struct view){out, NAME_BYTES};
}

static enum status
change_list(struct store_txn *txn, uint64_t list, const struct hash *record,
            const json_t *description, bool adds)
{
    uint8_t bytes[NAME_BYTES];
    const struct view name = name_of(list, quarantine_arrival_s(description), record, bytes);
    if (adds) {
        return store_kv_put(txn, SPACE_QUARANTINE, text_view(order), name,
                            text_view(json_text(description, "member")));
    }
    return none_is_fine(store_kv_drop(txn, SPACE_QUARANTINE, text_view(order), name));
}

static enum status
change_count(struct store_txn *txn, const json_t *description, bool adds)
{
    char name[1 + INSTITUTION_CHARS_MAX + 1];
    uint64_t count;
    snprintf(name, sizeof name, "%c%s", kind_of(description), json_text(description, "member"));
    TRY(store_kv_get_u64(txn, SPACE_QUARANTINE, text_view(counts), text_view(name), &count));
    count = adds ? count + 1 : count - (count > 0);
    return store_kv_put_u64(txn, SPACE_QUARANTINE, text_view(counts), text_view(name), count);
}

static enum status
change(struct store_txn *txn, const struct hash *record, const json_t *description, bool adds)
{
    const uint64_t list = list_of(json_text(description, "remarked_by"));
    TRY(change_list(txn, list, record, description, adds));
    if (backlog_ignores(description)) {
        return STATUS_OK;
    }
    if (kind_of(description) != KIND_UNNAMED) {
        TRY(change_list(txn, LIST_WITHOUT_UNNAMED, record, description, adds));
    }
    return change_count(txn, description, adds);
}

enum status
quarantine_order_add(struct store_txn *txn, const struct hash *record,
                     const json_t *description)
{
    return change(txn, record, description, true);
}

enum status
quarantine_order_remove(struct store_txn *txn, const struct hash *record,
                        const json_t *description)
{
    return change(txn, record, description, false);
}

enum status
quarantine_order_clear(struct store_txn *txn)
{
    TRY(store_kv_drop_under(txn, SPACE_QUARANTINE, order, text_view("")));
    return store_kv_drop_under(txn, SPACE_QUARANTINE, counts, text_view(""));
}

struct cursor
quarantine_newest_first(struct store_txn *txn, const struct quarantine_range *range)
{
    const uint64_t list =
        range->without_unnamed ? LIST_WITHOUT_UNNAMED : list_of(range->remarked_by);
    uint8_t prefix[LIST_BYTES];
    put_be64(prefix, list);
    struct cursor cursor =
        cursor_under(txn, SPACE_QUARANTINE, order, (struct view){prefix, sizeof prefix});
    if (range->after != NULL) {
        uint8_t name[NAME_BYTES];
        cursor_skip_to(&cursor, name_of(list, seconds_of(range->after_at), range->after, name));
    }
    return cursor;
}

enum status
quarantine_count(struct store_txn *txn, const char *clinic, struct quarantine_counts *out,
                 json_t *unnamed)
{
    struct cursor cursor = cursor_under(txn, SPACE_QUARANTINE, counts, text_view(""));
    *out = (struct quarantine_counts){};
    while (cursor_next(&cursor)) {
        TRY(cursor.value.count == sizeof(uint64_t) ? STATUS_OK : STATUS_CORRUPT);
        const json_int_t count = (json_int_t)get_be64(cursor.value.bytes);
        const enum kind kind = cursor.name.bytes[0];
        const struct view member = view_from(cursor.name, 1);
        if (count == 0 || (clinic[0] != '\0' && !text_is(member, clinic))) {
            continue;
        }

        out->all += count;
        out->early += kind == KIND_EARLY ? count : 0;
        out->unnamed += kind == KIND_UNNAMED ? count : 0;
        if (kind == KIND_UNNAMED && unnamed != NULL) {
            json_object_setn_new(unnamed, (const char *)member.bytes, member.count,
                                 json_integer(count));
        }
    }
    return cursor.status;
}

/* The oldest record is the last of its list, so its time is found by bisection. */
enum status
quarantine_oldest_s(struct store_txn *txn, int64_t *out)
{
    uint32_t inverted = 0;
    for (uint32_t bit = 1U << 31; bit != 0; bit >>= 1) {
        uint8_t start[LIST_BYTES + TIME_BYTES];
        struct view name, member;
        put_be64(start, LIST_WAITING);
        put_be32(start + LIST_BYTES, inverted | bit);
        const enum status st =
            store_kv_next_under(txn, SPACE_QUARANTINE, text_view(order),
                                (struct view){start, sizeof start}, LIST_BYTES, &name, &member);
        TRY(none_is_fine(st));
        inverted |= st == STATUS_OK ? bit : 0;
    }
    *out = inverted == 0 ? 0 : ~inverted;
    return STATUS_OK;
}
