/* publish/daemon/quarantine_waiting.c: notes what a message of an unknown patient awaits, and
 * whether it may ever be dropped to make room. */
#include "node/results/publish/daemon/quarantine.h"

#include <sodium.h>

#include "node/core/engine/engine.h"
#include "node/results/publish/channels.h"
#include "node/results/publish/local_patients.h"
#include "node/results/publish/misfiled.h"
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

static uint64_t
key_of_report(const struct publisher *publisher, const Hr__Report *report)
{
    const char *texts[] = {"huren awaited report v1", report->report_id};
    uint8_t hash[sizeof(uint64_t)];
    identity_hash(publish_identity_key(publisher->context), texts, 2, hash, sizeof hash);
    return get_be64(hash);
}

static enum status
await_keys(struct publisher *publisher, const struct publish_message *message, uint64_t name)
{
    uint64_t keys[KNOWN_KEYS_MAX + 1];
    size_t count = known_keys(publisher, message, keys);
    if (may_revise(message) && message->report->report_id[0] != '\0') {
        keys[count++] = key_of_report(publisher, message->report);
    }

    uint16_t day;
    TRY(find_day(publisher, message, &day));
    for (size_t i = 0; i < count; i++) {
        TRY(quarantine_await(publisher->txn, name, keys[i], day));
    }
    return STATUS_OK;
}

enum status
quarantine_note_outcome(const struct engine *engine, struct publisher *publisher,
                        const struct publish_message *message, const json_t *meta,
                        enum publish_outcome outcome)
{
    struct store_txn *txn = publisher->txn;
    if (outcome == PUBLISH_STEPS) {
        return quarantine_wake(txn, key_of_report(publisher, message->report));
    }
    if (outcome != PUBLISH_NO_IDENTIFIER || !json_has_text(meta, "waits_as")) {
        return STATUS_OK;
    }

    const uint64_t name = quarantine_message_of(engine, json_text(meta, "waits_as"));
    struct hash record;
    if (!quarantine_parse_id(json_text(meta, "kept_as"), &record)) {
        return await_keys(publisher, message, name);
    }

    json_auto_t *description = NULL;
    const enum status st = quarantine_description(txn, &record, &description);
    if (st != STATUS_OK) {
        return none_is_fine(st); /* It was dropped during its retry. */
    }
    TRY(await_keys(publisher, message, name));
    TRY(quarantine_due_settle(txn, &record, name, engine_now_ms() / 1000));
    return quarantine_note_age(txn, &record, description);
}
