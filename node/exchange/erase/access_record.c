#include "node/exchange/erase/access_record.h"

#include "proto/base.h"

#include "node/core/logs/kept_batch.h"
#include "node/core/logs/member.h"
#include "node/core/upgrade/glance.h"
#include "node/exchange/erase/patients.h"
#include "proto/bigend.h"
#include "proto/day.h"

enum { EXPIRED_AT_ONCE = 256, CURSOR_BYTES = 5 };

static const uint8_t NO_SALT[STORE_SALT_BYTES];

/* Whether an entry is older than ACCESS_RECORD_DAYS; false if the store cannot return it.  An
 * entry without a readable time has no access record, so it counts as expired. */
static bool
is_expired(const struct access_log *log, uint64_t entry)
{
    struct view bytes;
    struct glance glance;
    if (store_entry_get(log->txn, log->id, entry, &bytes) != STATUS_OK) {
        return false;
    }
    return glance_read(bytes, &glance) != STATUS_OK ||
           glance.at_ms + (uint64_t)ACCESS_RECORD_DAYS * DAY_MS < log->now_ms;
}

enum status
access_record_reduce(const struct access_log *log, uint64_t entry, const Hr__Kept *texts,
                     const char *erased_in, uint64_t erased_by)
{
    if (texts->value[0] == '\0' || is_expired(log, entry)) {
        return kept_erase(log->txn, log->key, log->id, entry, erased_in, erased_by);
    }

    uint8_t patient[HANDLE_BYTES];
    const Hr__Identifier id = {.type = texts->type, .value = texts->value};
    char member[INSTITUTION_CHARS_MAX + 1];
    uint8_t key[KEY_BYTES];
    TRY(member_of_exchange(log->txn, log->id, entry, member));
    identity_person(member_key(log->key, member, key), &id, patient);

    Hr__AccessRecord record = HR__ACCESS_RECORD__INIT;
    record.patients = &(ProtobufCBinaryData){sizeof patient, patient};
    record.n_patients = 1;
    record.person = texts->person;
    record.token = texts->token;

    Hr__Kept rest = HR__KEPT__INIT;
    rest.erased = erased_by + 1;
    rest.erased_in = text_lend(erased_in);
    rest.access = &record;

    TRY(kept_drop(log->txn, log->key, log->id, entry));
    return kept_put(log->txn, log->key, log->id, entry, NO_SALT, &rest);
}

enum status
access_record_put(const struct access_log *log, uint64_t entry, Hr__AccessRecord *record)
{
    Hr__Kept kept = HR__KEPT__INIT;
    kept.access = record;
    return kept_put(log->txn, log->key, log->id, entry, NO_SALT, &kept);
}

/* ---- expiry ---- */

/* Build the name of the SPACE_PATIENTS row that holds the index of the log's first unexpired
 * entry. */
static struct view
cursor_name(const struct access_log *log, uint8_t name[CURSOR_BYTES])
{
    put_be32(name, log->id);
    name[4] = 'x';
    return (struct view){name, CURSOR_BYTES};
}

static enum status
get_cursor(const struct access_log *log, uint64_t *entry)
{
    uint8_t name[CURSOR_BYTES];
    return store_kv_get_u64(log->txn, SPACE_PATIENTS, text_view(""), cursor_name(log, name),
                            entry);
}

bool
access_records_are_due(const struct access_log *log)
{
    uint64_t entry;
    return get_cursor(log, &entry) == STATUS_OK && is_expired(log, entry);
}

static enum status
drop_record(const struct access_log *log, uint64_t entry)
{
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    enum status st = kept_get(log->txn, log->key, log->id, entry, &box.arena, NULL, &kept);
    if (st == STATUS_OK && kept->access != NULL) {
        st = kept->erased == 0 ? kept_drop(log->txn, log->key, log->id, entry)
                               : kept_erase(log->txn, log->key, log->id, entry, kept->erased_in,
                                            kept->erased - 1);
        THEN(st, patients_forget(log->txn, log->id, entry));
    }
    pb_close(&box);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
access_records_expire(const struct access_log *log)
{
    uint8_t name[CURSOR_BYTES];
    uint64_t entry;
    TRY(get_cursor(log, &entry));
    for (int i = 0; i < EXPIRED_AT_ONCE && is_expired(log, entry); i++) {
        TRY(drop_record(log, entry++));
    }
    return store_kv_put_u64(log->txn, SPACE_PATIENTS, text_view(""), cursor_name(log, name),
                            entry);
}
