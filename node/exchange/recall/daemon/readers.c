#include "node/exchange/recall/daemon/readers.h"

#include <sodium.h>

#include "node/core/engine/engine.h"
#include "node/core/logs/parties.h"
#include "node/results/publish/identity.h"
#include "proto/base.h"

enum { WHY_RECALL = 15 /* a value of Opened.why */, ENTRY_BYTES = 8192, NAME_BYTES = 16 };

struct logging {
    struct job job;
    struct network *network;
    struct call_sink *sink;
    json_t *args, *unlogged;
    int code;
};

static enum status
find_row(const struct network *network, struct store_txn *txn, const char *name)
{
    struct view value;
    return store_kv_get(txn, SPACE_SHOWN, text_view(network->name), text_view(name), &value);
}

enum status
recall_reader_note(const struct recall_reader *reader, struct store_txn *txn,
                   const char *origin, uint64_t by, const Hr__Kept *patient)
{
    uint8_t hash[NAME_BYTES];
    char leaf[24], name[2 * NAME_BYTES + 1];
    if (patient->value[0] == '\0') {
        return STATUS_OK;
    }

    snprintf(leaf, sizeof leaf, "%" PRIu64, by);
    const char *const texts[] = {"recall reader",
                                 origin,
                                 leaf,
                                 json_text(reader->args, "member"),
                                 json_text(reader->args, "token"),
                                 json_text(reader->args, "person_id")};
    identity_hash(reader->network->ledger_key, texts, sizeof texts / sizeof *texts, hash,
                  sizeof hash);
    const enum status st =
        find_row(reader->network, txn, sodium_bin2hex(name, sizeof name, hash, sizeof hash));
    if (st != STATUS_NOT_FOUND) {
        return st;
    }

    json_t *who = json_pack("{s:s,s:s}", "type", patient->type, "value", patient->value);
    return json_object_set_new(reader->unlogged, name, who) == 0 ? STATUS_OK : STATUS_NO_MEMORY;
}

static enum status
log_access(const struct logging *logging, struct store_txn *txn, const char *name,
           const json_t *patient)
{
    struct network *network = logging->network;
    uint8_t salt[STORE_SALT_BYTES], hash[SHORT_HASH_BYTES];
    uint64_t entry;

    Hr__Kept kept = HR__KEPT__INIT;
    kept.type = text_lend(json_text(patient, "type"));
    kept.value = text_lend(json_text(patient, "value"));
    kept.person = text_lend(json_text(logging->args, "person_id"));
    kept.token = text_lend(json_text(logging->args, "token"));
    randombytes_buf(salt, sizeof salt);
    kept_question(salt, kept.type, kept.value, NULL, 0, hash);

    Hr__Opened opened;
    Hr__ExchEntry exchange =
        engine_opened_entry(&opened, network->engine->institution, WHY_RECALL);
    opened.what = (ProtobufCBinaryData){sizeof hash, hash};
    parties_mark(&exchange, json_text(logging->args, "member"), NULL);

    TRY(engine_exch_log(network, txn, &exchange, &entry));
    TRY(kept_put(txn, network->ledger_key, network->exch.id, entry, salt, &kept));
    return store_kv_put(txn, SPACE_SHOWN, text_view(network->name), text_view(name),
                        text_view(""));
}

static enum status
log_accesses(struct store_txn *txn, void *ctx)
{
    const struct logging *logging = ctx;
    for (void *at = json_object_iter(logging->unlogged); at != NULL;
         at = json_object_iter_next(logging->unlogged, at)) {
        const char *name = json_object_iter_key(at);
        if (find_row(logging->network, txn, name) == STATUS_NOT_FOUND) {
            TRY(log_access(logging, txn, name, json_object_iter_value(at)));
        }
    }
    return STATUS_OK;
}

static void
written(void *ctx, enum status st)
{
    struct logging *logging = ctx;
    (void)st;
    logging->sink->done(logging->sink->ctx, logging->code);
    json_decref(logging->args);
    json_decref(logging->unlogged);
    free(logging);
}

void
recall_reader_end(const struct recall_reader *reader, struct call_sink *sink, int code)
{
    struct engine *engine = reader->network->engine;
    const size_t count = json_object_size(reader->unlogged);
    const bool logs =
        count > 0 && engine->asking_until_ms == 0 && engine_recover_now(engine) == STATUS_OK;
    if (!logs) {
        sink->done(sink->ctx, code);
        return;
    }

    struct logging *logging = xmalloc(sizeof *logging);
    *logging = (struct logging){.network = reader->network,
                                .sink = sink,
                                .args = json_incref((json_t *)(uintptr_t)reader->args),
                                .unlogged = json_incref(reader->unlogged),
                                .code = code};
    engine_write(engine, &logging->job, STORE_EXCHANGE, ENTRY_BYTES * count, log_accesses,
                 written, logging);
}
