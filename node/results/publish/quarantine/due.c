#include "node/results/publish/quarantine/due.h"

#include "proto/bigend.h"

/* The rows are in SPACE_QUARANTINE, under these words in place of a network. */
static const char due[] = "/due";           /* record -> when, in Unix seconds */
static const char awaited[] = "/awaited";   /* key, message */
static const char awaits[] = "/awaits";     /* message, key -> day */
static const char records[] = "/records";   /* message, record */
static const char messages[] = "/messages"; /* record -> message */
static const char reports[] = "/reports";   /* key, message -> when it was examined */
static const char reported[] = "/reported"; /* message, key */
static const char woken[] = "/woken";       /* a message whose record has yet to come -> 1 */
static const char later[] = "later";        /* "next" -> when the worker has to run */

/* The parts of a message are read with every run, since they can only be joined together. */
enum { WITH_EVERY_RUN = 0, AT_ONCE = 1, AGAIN_S = 3600 };

/* A name of a number, and of a second number or a record. */
struct name {
    uint8_t bytes[sizeof(uint64_t) + HASH_BYTES];
};

static struct view
number_name(uint64_t number, struct name *out)
{
    put_be64(out->bytes, number);
    return (struct view){out->bytes, sizeof number};
}

static struct view
pair_name(uint64_t first, uint64_t second, struct name *out)
{
    put_be64(out->bytes, first);
    put_be64(out->bytes + sizeof first, second);
    return (struct view){out->bytes, sizeof first + sizeof second};
}

static struct view
record_name(const struct hash *record)
{
    return (struct view){record->bytes, HASH_BYTES};
}

static struct view
message_record_name(uint64_t message, const struct hash *record, struct name *out)
{
    put_be64(out->bytes, message);
    memcpy(out->bytes + sizeof message, record->bytes, HASH_BYTES);
    return (struct view){out->bytes, sizeof out->bytes};
}

static struct cursor
rows_under(struct store_txn *txn, const char *table, uint64_t number)
{
    return cursor_under(txn, SPACE_QUARANTINE, table, number_name(number, &(struct name){}));
}

static uint64_t
second_number(const struct cursor *pairs)
{
    return get_be64(pairs->name.bytes + sizeof(uint64_t));
}

static enum status
get(struct store_txn *txn, const char *table, struct view name, uint64_t *out)
{
    return store_kv_get_u64(txn, SPACE_QUARANTINE, text_view(table), name, out);
}

static enum status
put(struct store_txn *txn, const char *table, struct view name, uint64_t value)
{
    return store_kv_put_u64(txn, SPACE_QUARANTINE, text_view(table), name, value);
}

static enum status
drop(struct store_txn *txn, const char *table, struct view name)
{
    return none_is_fine(store_kv_drop(txn, SPACE_QUARANTINE, text_view(table), name));
}

/* ---- the worker's runs ---- */

enum status
quarantine_next_run(struct store_txn *txn, uint64_t *out)
{
    return get(txn, later, text_view("next"), out);
}

static enum status
run_by(struct store_txn *txn, uint64_t at_s)
{
    uint64_t next_s;
    TRY(quarantine_next_run(txn, &next_s));
    return next_s == 0 || at_s < next_s ? put(txn, later, text_view("next"), at_s) : STATUS_OK;
}

static enum status
schedule(struct store_txn *txn, struct view record, uint64_t at_s)
{
    TRY(put(txn, due, record, at_s));
    return run_by(txn, at_s == WITH_EVERY_RUN ? AT_ONCE : at_s);
}

struct cursor
quarantine_scheduled(struct store_txn *txn)
{
    return cursor_under(txn, SPACE_QUARANTINE, due, text_view(""));
}

bool
quarantine_is_due(const struct cursor *scheduled, int64_t now_s)
{
    return (int64_t)get_be64(scheduled->value.bytes) <= now_s;
}

enum status
quarantine_begin_run(struct store_txn *txn, int64_t now_s)
{
    struct cursor cursor = quarantine_scheduled(txn);
    uint64_t next_s = 0;
    while (cursor_next(&cursor)) {
        const uint64_t due_s = get_be64(cursor.value.bytes);
        const uint64_t at_s = (int64_t)due_s <= now_s ? (uint64_t)now_s + AGAIN_S : due_s;
        if (due_s != WITH_EVERY_RUN && (next_s == 0 || at_s < next_s)) {
            next_s = at_s;
        }
    }
    TRY(cursor.status);
    return put(txn, later, text_view("next"), next_s);
}

/* ---- awaited keys ---- */

enum status
quarantine_await(struct store_txn *txn, uint64_t message, uint64_t key, uint16_t day)
{
    struct name name;
    uint64_t noted_day;
    TRY(get(txn, awaits, pair_name(message, key, &name), &noted_day));
    TRY(put(txn, awaits, pair_name(message, key, &name), day > noted_day ? day : noted_day));
    return put(txn, awaited, pair_name(key, message, &name), 0);
}

/* Equal bytes may be several records, such as those of two networks. */
static enum status
make_due(struct store_txn *txn, uint64_t message, bool *has_record)
{
    struct cursor copies = rows_under(txn, records, message);
    while (cursor_next(&copies)) {
        *has_record = true;
        TRY(schedule(txn, view_from(copies.name, sizeof message), AT_ONCE));
    }
    return copies.status;
}

/* Drop a message's rows from a table `by_message`, and from its inverse `by_key`. */
static enum status
forget_keys(struct store_txn *txn, uint64_t message, const char *by_message, const char *by_key)
{
    struct cursor keys = rows_under(txn, by_message, message);
    while (cursor_next(&keys)) {
        TRY(drop(txn, by_key, pair_name(second_number(&keys), message, &(struct name){})));
        TRY(cursor_drop(&keys));
    }
    return keys.status;
}

static enum status
wake_message(struct store_txn *txn, uint64_t message, bool *has_record)
{
    TRY(forget_keys(txn, message, awaits, awaited));
    return make_due(txn, message, has_record);
}

enum status
quarantine_wake(struct store_txn *txn, uint64_t key)
{
    struct cursor cursor = rows_under(txn, awaited, key);
    while (cursor_next(&cursor)) {
        TRY(wake_message(txn, second_number(&cursor), &(bool){}));
    }
    return cursor.status;
}

enum status
quarantine_last_day(struct store_txn *txn, const struct hash *record, uint16_t *out)
{
    uint64_t message, last = 0;
    TRY(get(txn, messages, record_name(record), &message));
    struct cursor keys = rows_under(txn, awaits, message);
    while (cursor_next(&keys)) {
        const uint64_t day = get_be64(keys.value.bytes);
        last = day > last ? day : last;
    }
    *out = last == 0 ? QUARANTINE_FOR_EVER : (uint16_t)last;
    return keys.status;
}

/* ---- the reports of waiting messages ---- */

enum status
quarantine_note_report(struct store_txn *txn, uint64_t message, uint64_t key,
                       int64_t examined_s)
{
    TRY(put(txn, reported, pair_name(message, key, &(struct name){}), 0));
    return put(txn, reports, pair_name(key, message, &(struct name){}), (uint64_t)examined_s);
}

struct cursor
quarantine_reports(struct store_txn *txn, uint64_t key)
{
    return rows_under(txn, reports, key);
}

enum status
quarantine_wake_reports(struct store_txn *txn, uint64_t key)
{
    struct cursor cursor = quarantine_reports(txn, key);
    while (cursor_next(&cursor)) {
        const uint64_t message = second_number(&cursor);
        bool has_record = false;
        TRY(make_due(txn, message, &has_record));
        TRY(has_record ? STATUS_OK
                       : put(txn, woken, number_name(message, &(struct name){}), 1));
    }
    return cursor.status;
}

/* ---- records ---- */

static enum status
link_record(struct store_txn *txn, const struct hash *record, uint64_t message)
{
    TRY(put(txn, messages, record_name(record), message));
    return put(txn, records, message_record_name(message, record, &(struct name){}), 0);
}

enum status
quarantine_due_add(struct store_txn *txn, const struct hash *record, const json_t *description,
                   uint64_t message)
{
    TRY(message == 0 ? STATUS_OK : link_record(txn, record, message));

    uint64_t is_woken;
    TRY(get(txn, woken, number_name(message, &(struct name){}), &is_woken));
    if (is_woken) {
        TRY(drop(txn, woken, number_name(message, &(struct name){})));
        return schedule(txn, record_name(record), AT_ONCE);
    }
    if (json_says(description, "waits", "rest")) {
        return schedule(txn, record_name(record), WITH_EVERY_RUN);
    }
    if (json_says(description, "waits", "time")) {
        const json_int_t until_s = json_number(description, "until");
        return schedule(txn, record_name(record), until_s > 0 ? (uint64_t)until_s : AT_ONCE);
    }

    struct cursor keys = rows_under(txn, awaits, message);
    if (!json_says(description, "waits", "patient") || cursor_next(&keys)) {
        return STATUS_OK;
    }
    TRY(keys.status);
    return schedule(txn, record_name(record), AT_ONCE);
}

enum status
quarantine_due_settle(struct store_txn *txn, const struct hash *record,
                      const json_t *description, uint64_t message, bool awaits_keys,
                      int64_t now_s)
{
    TRY(link_record(txn, record, message));
    if (json_says(description, "waits", "rest")) {
        return put(txn, due, record_name(record), WITH_EVERY_RUN);
    }
    if (!json_says(description, "waits", "time")) {
        return drop(txn, due, record_name(record));
    }

    const json_int_t until_s = json_number(description, "until");
    if (until_s > now_s) {
        return schedule(txn, record_name(record), (uint64_t)until_s);
    }
    return awaits_keys ? drop(txn, due, record_name(record)) : STATUS_OK;
}

enum status
quarantine_due_remove(struct store_txn *txn, const struct hash *record)
{
    uint64_t message;
    TRY(drop(txn, due, record_name(record)));
    TRY(get(txn, messages, record_name(record), &message));
    TRY(drop(txn, messages, record_name(record)));
    TRY(drop(txn, records, message_record_name(message, record, &(struct name){})));

    bool has_copy = false;
    TRY(wake_message(txn, message, &has_copy));
    return has_copy ? STATUS_OK : forget_keys(txn, message, reported, reports);
}

enum status
quarantine_due_clear(struct store_txn *txn)
{
    static const char *const tables[] = {due,      awaited, awaits,   records,
                                         messages, reports, reported, woken};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        TRY(store_kv_drop_under(txn, SPACE_QUARANTINE, tables[i], text_view("")));
    }
    return STATUS_OK;
}
