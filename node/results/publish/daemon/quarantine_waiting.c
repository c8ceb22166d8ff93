/* publish/daemon/quarantine_waiting.c: notes what a waiting message awaits, and whether it may
 * ever be dropped to make room, and lets the versions of a report meet although some of them
 * wait. */
#include "node/results/publish/daemon/quarantine.h"

#include <sodium.h>

#include "node/core/engine/engine.h"
#include "node/results/publish/channels.h"
#include "node/results/publish/journal/withdrawals.h"
#include "node/results/publish/local_patients.h"
#include "node/results/publish/misfiled.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/quarantine/due.h"
#include "node/results/publish/quarantine/order.h"
#include "node/results/publish/quarantine/share.h"
#include "node/results/publish/whose.h"
#include "proto/bigend.h"

bool
quarantine_parse_id(const char *id, struct hash *out)
{
    enum { ID_CHARS = 2 * HASH_BYTES };
    return id != NULL && strlen(id) == ID_CHARS &&
           sodium_hex2bin(out->bytes, HASH_BYTES, id, ID_CHARS, NULL, NULL, NULL) == 0;
}

uint64_t
quarantine_message_of(const struct engine *engine, const char *owner)
{
    const char *texts[] = {"huren waiting message v1", owner};
    uint8_t hash[sizeof(uint64_t)];
    identity_hash(engine->seed, texts, 2, hash, sizeof hash);
    return get_be64(hash);
}

/* Whether the message may say something of a report that is published, or may yet be. */
static bool
may_revise(const struct publish_message *message)
{
    const bool takes_back = plan_withdraws(message) || message->unsays;
    const bool corrects = plan_revises(message) || misfiled_is_correction(message->report);
    return takes_back || corrects || message->secrecy.is_labelled;
}

/* Get the day from which the message ages, or QUARANTINE_FOR_EVER. */
static enum status
find_day(struct publisher *publisher, const struct publish_message *message, uint16_t *day)
{
    if (may_revise(message) || !publish_day(message->report, day)) {
        *day = QUARANTINE_FOR_EVER;
        return STATUS_OK;
    }

    /* Some systems correct a report by sending it again, without saying so. */
    struct rows versions = {};
    enum status st = whose_rows(publisher, message, &versions);
    THEN(st, channels_rows(publisher, message->report, &versions));
    if (versions.count > 0 || st == STATUS_TOO_BIG) {
        *day = QUARANTINE_FOR_EVER;
        return STATUS_OK;
    }
    return st;
}

static enum status
await_keys(struct publisher *publisher, const struct publish_message *message, uint64_t name)
{
    uint64_t keys[KNOWN_KEYS_MAX];
    const size_t count = known_keys(publisher, message, keys);
    uint16_t day;
    TRY(find_day(publisher, message, &day));
    for (size_t i = 0; i < count; i++) {
        TRY(quarantine_await(publisher->txn, name, keys[i], day));
    }
    return STATUS_OK;
}

/* ---- the versions of one report ---- */

static uint64_t
report_key(const struct publisher *publisher, const char *purpose, const Hr__Report *report,
           uint64_t detail)
{
    char text[24];
    snprintf(text, sizeof text, "%" PRIu64, detail);
    const char *texts[] = {"huren waiting report v1", purpose, report->report_id, text};
    uint8_t hash[sizeof(uint64_t)];
    identity_hash(publish_identity_key(publisher->context), texts, 4, hash, sizeof hash);
    return get_be64(hash);
}

/* A short report number may recur daily, so it counts together with its day, if it has one. */
static uint16_t
telling_day(const Hr__Report *report)
{
    uint16_t day;
    return !whose_has_long_number(report) && publish_day(report, &day) ? day : 0;
}

/* Wake the waiting messages that may speak against a report that has just been published. */
static enum status
wake_objections(struct publisher *publisher, const Hr__Report *report)
{
    const uint16_t day = telling_day(report);
    TRY(quarantine_wake_reports(publisher->txn, report_key(publisher, "objects", report, 0)));
    return day == 0 ? STATUS_OK
                    : quarantine_wake_reports(publisher->txn,
                                              report_key(publisher, "objects", report, day));
}

/* Write the keys by which a withdrawal finds a waiting report: its number with each patient
 * number, and last a long number alone.  Return how many they are. */
static size_t
withdrawal_keys(const struct publisher *publisher, const struct publish_message *message,
                uint64_t keys[LEDGER_NUMBERS_MAX + 1])
{
    size_t count = 0;
    for (; count < message->number_count && count < LEDGER_NUMBERS_MAX; count++) {
        keys[count] = report_key(publisher, "waits", message->report,
                                 numbers_own(publisher->context, message->numbers[count]));
    }
    if (whose_has_long_number(message->report)) {
        keys[count++] = report_key(publisher, "waits", message->report, 0);
    }
    return count;
}

static enum status
note_report(struct publisher *publisher, const struct publish_message *message, uint64_t name)
{
    const Hr__Report *report = message->report;
    if (message->pending != PENDING_NOT || may_revise(message)) {
        const uint64_t key = report_key(publisher, "objects", report, telling_day(report));
        TRY(quarantine_note_report(publisher->txn, name, key, 0));
    }

    int64_t examined_s, last_s;
    if (!identity_seconds(report->examined_at, &examined_s, &last_s)) {
        return STATUS_OK;
    }
    uint64_t keys[LEDGER_NUMBERS_MAX + 1];
    const size_t count = withdrawal_keys(publisher, message, keys);
    for (size_t i = 0; i < count; i++) {
        TRY(quarantine_note_report(publisher->txn, name, keys[i], examined_s));
    }
    return STATUS_OK;
}

/* Store a withdrawal against the waiting versions of its report, which tell the day that it may
 * lack.  They then meet it when they are released, and so are never published. */
static enum status
take_back_waiting(struct publisher *publisher, const struct publish_message *message)
{
    enum { DATE_CHARS = 10 };
    publisher->number_count = 0; /* The marking of published reports may have changed them. */
    for (size_t i = 0; i < message->number_count && i < LEDGER_NUMBERS_MAX; i++) {
        numbers_add(publisher, numbers_own(publisher->context, message->numbers[i]));
    }

    uint64_t keys[LEDGER_NUMBERS_MAX + 1];
    const size_t count = withdrawal_keys(publisher, message, keys);
    for (size_t i = 0; i < count; i++) {
        struct cursor waiting = quarantine_reports(publisher->txn, keys[i]);
        while (cursor_next(&waiting)) {
            char date[CHARTER_TIME_CHARS];
            charter_time_text((int64_t)get_be64(waiting.value.bytes), date);
            date[DATE_CHARS] = '\0';
            Hr__Report version = *message->report;
            version.examined_at = date;
            TRY(taken_back_note(publisher, message, NULL, &version));
        }
        TRY(waiting.status);
    }
    return STATUS_OK;
}

/* ---- outcomes ---- */

static enum status
note_waiting(const struct engine *engine, struct publisher *publisher,
             const struct publish_message *message, const json_t *meta)
{
    struct store_txn *txn = publisher->txn;
    struct hash record;
    json_auto_t *description = NULL;
    if (quarantine_parse_id(json_text(meta, "kept_as"), &record)) {
        const enum status st = quarantine_description(txn, &record, &description);
        if (st != STATUS_OK) {
            return none_is_fine(st); /* It was dropped during its retry. */
        }
    }

    const uint64_t name = quarantine_message_of(engine, json_text(meta, "waits_as"));
    const bool awaits_keys = message->pending == PENDING_NOT;
    TRY(awaits_keys ? await_keys(publisher, message, name) : STATUS_OK);
    TRY(note_report(publisher, message, name));
    if (description == NULL) {
        return STATUS_OK;
    }
    TRY(quarantine_due_settle(txn, &record, description, name, awaits_keys,
                              engine_now_ms() / 1000));
    return quarantine_note_age(txn, &record, description);
}

enum status
quarantine_note_outcome(const struct engine *engine, struct publisher *publisher,
                        const struct publish_message *message, const json_t *meta,
                        enum publish_outcome outcome)
{
    const bool is_pending = message->pending != PENDING_NOT;
    if (!is_pending && outcome == PUBLISH_STEPS) {
        return wake_objections(publisher, message->report);
    }

    const bool is_unnamed = outcome == PUBLISH_NO_IDENTIFIER;
    if ((is_pending || is_unnamed) && json_has_text(meta, "waits_as")) {
        return note_waiting(engine, publisher, message, meta);
    }

    /* The publisher stores a withdrawal only if it has a day, and an unverified version only if
     * it also has a patient. */
    uint16_t day;
    const bool is_unstored = is_unnamed || !publish_day(message->report, &day);
    if (!is_pending && is_unstored && plan_withdraws(message)) {
        return take_back_waiting(publisher, message);
    }
    return STATUS_OK;
}
