#include "node/results/publish/quarantine/share.h"

#include "crypto/token.h"
#include "node/results/publish/quarantine/due.h"
#include "node/results/publish/quarantine/order.h"
#include "proto/bigend.h"

/* The rows are in SPACE_QUARANTINE, under these words in place of a network. */
static const char senders[] = "senders";    /* sender -> bytes */
static const char expended[] = "/expended"; /* sender -> records */
static const char ages[] = "/ages";         /* sender's hash, last day, arrival, record */
static const char days[] = "/days";         /* record -> the last day under which it is there */

enum { DAY_AT = 8, ARRIVAL_AT = 10, RECORD_AT = 14, AGE_BYTES = RECORD_AT + HASH_BYTES };

static struct view
sender_of(const json_t *description)
{
    return text_view(json_text(description, "file"));
}

static uint64_t
room_of(const json_t *description)
{
    return json_has_text(description, "file") ? (uint64_t)json_number(description, "room") : 0;
}

static struct view
sender_prefix(struct view sender, uint8_t out[AGE_BYTES])
{
    struct hash hash;
    sha256(sender.bytes, sender.count, &hash);
    memcpy(out, hash.bytes, DAY_AT);
    return (struct view){out, DAY_AT};
}

static struct view
age_name(const struct hash *record, const json_t *description, uint16_t day,
         uint8_t out[AGE_BYTES])
{
    sender_prefix(sender_of(description), out);
    put_be16(out + DAY_AT, day);
    put_be32(out + ARRIVAL_AT, quarantine_arrival_s(description));
    memcpy(out + RECORD_AT, record->bytes, HASH_BYTES);
    return (struct view){out, AGE_BYTES};
}

static enum status
forget_age(struct store_txn *txn, const struct hash *record, const json_t *description)
{
    const struct view name = (struct view){record->bytes, HASH_BYTES};
    uint8_t age[AGE_BYTES];
    uint64_t day;
    TRY(store_kv_get_u64(txn, SPACE_QUARANTINE, text_view(days), name, &day));
    TRY(none_is_fine(store_kv_drop(txn, SPACE_QUARANTINE, text_view(days), name)));
    return none_is_fine(store_kv_drop(txn, SPACE_QUARANTINE, text_view(ages),
                                      age_name(record, description, (uint16_t)day, age)));
}

enum status
quarantine_note_age(struct store_txn *txn, const struct hash *record, const json_t *description)
{
    if (room_of(description) == 0 || !json_says(description, "waits", "patient")) {
        return STATUS_OK;
    }

    uint8_t age[AGE_BYTES];
    uint16_t day;
    TRY(forget_age(txn, record, description));
    TRY(quarantine_last_day(txn, record, &day));
    if (day == QUARANTINE_FOR_EVER || json_flag(description, "hold")) {
        return STATUS_OK;
    }
    TRY(store_kv_put_u64(txn, SPACE_QUARANTINE, text_view(days),
                         (struct view){record->bytes, HASH_BYTES}, day));
    return store_kv_put(txn, SPACE_QUARANTINE, text_view(ages),
                        age_name(record, description, day, age), text_view(""));
}

enum status
quarantine_clear_ages(struct store_txn *txn)
{
    TRY(store_kv_drop_under(txn, SPACE_QUARANTINE, ages, text_view("")));
    return store_kv_drop_under(txn, SPACE_QUARANTINE, days, text_view(""));
}

enum status
quarantine_find_expendable(struct store_txn *txn, struct view sender, uint32_t first_quarter,
                           struct hash *out)
{
    uint8_t prefix[AGE_BYTES];
    struct cursor cursor =
        cursor_under(txn, SPACE_QUARANTINE, ages, sender_prefix(sender, prefix));
    while (cursor_next(&cursor)) {
        const uint16_t noted_day = get_be16(cursor.name.bytes + DAY_AT);
        if (token_quarter_of_day(noted_day) >= first_quarter) {
            break;
        }

        /* The record may have been woken since, and then its patient may be known. */
        uint16_t day;
        memcpy(out->bytes, cursor.name.bytes + RECORD_AT, HASH_BYTES);
        TRY(quarantine_last_day(txn, out, &day));
        if (day == noted_day) {
            return STATUS_OK;
        }
    }
    TRY(cursor.status);
    return STATUS_NOT_FOUND;
}

enum status
quarantine_share_of(struct store_txn *txn, struct view sender, struct quarantine_share *out)
{
    TRY(store_kv_get_u64(txn, SPACE_QUARANTINE, text_view(senders), sender, &out->used_bytes));
    return store_kv_get_u64(txn, SPACE_QUARANTINE, text_view(expended), sender, &out->expended);
}

static enum status
change_used(struct store_txn *txn, const json_t *description, bool adds)
{
    const uint64_t room = room_of(description);
    if (room == 0) {
        return STATUS_OK;
    }

    struct quarantine_share share;
    TRY(quarantine_share_of(txn, sender_of(description), &share));
    const uint64_t without = share.used_bytes > room ? share.used_bytes - room : 0;
    return store_kv_put_u64(txn, SPACE_QUARANTINE, text_view(senders), sender_of(description),
                            adds ? share.used_bytes + room : without);
}

enum status
quarantine_share_add(struct store_txn *txn, const json_t *description)
{
    return change_used(txn, description, true);
}

enum status
quarantine_share_remove(struct store_txn *txn, const struct hash *record,
                        const json_t *description)
{
    TRY(forget_age(txn, record, description));
    return change_used(txn, description, false);
}

enum status
quarantine_count_expended(struct store_txn *txn, struct view sender)
{
    struct quarantine_share share;
    TRY(quarantine_share_of(txn, sender, &share));
    return store_kv_put_u64(txn, SPACE_QUARANTINE, text_view(expended), sender,
                            share.expended + 1);
}

struct cursor
quarantine_senders(struct store_txn *txn)
{
    return cursor_under(txn, SPACE_QUARANTINE, senders, text_view(""));
}
