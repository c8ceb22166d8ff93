#include "node/oversight/figures/invent_io.h"

#include "proto/base.h"

#include "node/core/charter/store.h"
#include "node/core/engine/engine.h"
#include "node/core/logs/walk.h"
#include "node/oversight/audit/sources_io.h"

enum { BATCH = 256, BYTES_PER_VISIT = 8192, BYTES_PER_PANEL = 131072 };

struct batch {
    size_t count;
    struct view entries[BATCH]; /* allocated copies, which batch_clear frees */
};

struct writer {
    struct network *network;
    struct store_txn *txn;
    uint32_t log;
    uint64_t size;
    struct batch batch;
};

static void
batch_clear(struct batch *batch)
{
    while (batch->count > 0) {
        free((void *)(uintptr_t)batch->entries[--batch->count].bytes);
    }
}

static void
batch_add(struct batch *batch, struct view entry)
{
    batch->entries[batch->count++] =
        (struct view){xmemdup(entry.bytes, entry.count), entry.count};
}

static enum status
append(struct writer *writer, struct batch *batch)
{
    const enum status st = batch->count == 0
                               ? STATUS_OK
                               : store_log_append(writer->txn, writer->log, batch->entries,
                                                  batch->count, NULL, NULL);
    batch_clear(batch);
    return st;
}

static enum status
take(void *ctx, struct view entry, const uint8_t salt[STORE_SALT_BYTES], const Hr__Kept *texts)
{
    struct writer *writer = ctx;
    enum status st = texts == NULL ? STATUS_OK
                                   : kept_put(writer->txn, writer->network->ledger_key,
                                              writer->log, writer->size, salt, texts);
    writer->size++;
    TRY(st);
    batch_add(&writer->batch, entry);
    return writer->batch.count == BATCH ? append(writer, &writer->batch) : st;
}

/* Empty this node's exchange log, and save its entries in `old`.  Refuses if the log has more
 * than BATCH entries, or if a checkpoint of another member's publication log shows that the
 * node has been in contact with others. */
static enum status
empty_log(struct writer *writer, struct batch *old)
{
    const struct own_log *own = &writer->network->exch;
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    struct view entry;
    enum status st;
    while ((st = logwalk_next(writer->txn, writer->network->name, ORIGIN_PUB, at, &log,
                              &origin)) == STATUS_OK) {
        if ((log.flags & STORE_LOG_OWN) == 0 &&
            store_note_get(writer->txn, log.id, STORE_NOTE_HEAD, &entry) == STATUS_OK) {
            return STATUS_REFUSED;
        }
    }

    st = st == STATUS_NOT_FOUND ? store_log_get(writer->txn, own->id, &log) : st;
    st = st == STATUS_OK && log.size > BATCH ? STATUS_REFUSED : st;
    for (uint64_t i = 0; st == STATUS_OK && i < log.size; i++) {
        st = store_entry_get(writer->txn, own->id, i, &entry);
        if (st == STATUS_OK) {
            batch_add(old, entry);
        }
    }

    THEN(st, store_log_set(writer->txn, own->id, 0, 0));
    THEN(st, store_log_clear(writer->txn, own->id));
    THEN(st, store_log_find(writer->txn, text_view(own->origin), &log));
    writer->log = log.id;
    TRY(st);
    return store_log_set(writer->txn, log.id, STORE_LOG_OWN, 0);
}

static enum status
write_history(struct engine *engine, const struct history_plan *plan, struct history_node *node,
              uint64_t *entries)
{
    struct writer writer = {.network = &engine->networks[0]};
    struct batch old = {0};
    const uint64_t bytes = (uint64_t)(plan->months + 1) * plan->visits *
                           (plan->panels ? BYTES_PER_PANEL : BYTES_PER_VISIT);
    node->institution = engine->institution;
    node->key = writer.network->ledger_key;
    node->take = take;
    node->ctx = &writer;
    TRY(store_begin_write(engine->store, STORE_EXCHANGE, bytes, &writer.txn));
    enum status st = empty_log(&writer, &old);
    THEN(st, history_invent(plan, node));
    THEN(st, append(&writer, &writer.batch));
    THEN(st, append(&writer, &old));
    batch_clear(&writer.batch);
    batch_clear(&old);
    if (st != STATUS_OK) {
        store_abort(writer.txn);
        return st;
    }

    *entries = writer.size;
    st = store_commit(writer.txn);

    /* Forget the old checkpoint, so that the next start does not mistake the rewritten log for
     * a restored store. */
    if (st == STATUS_OK) {
        writer.network->exch.has_head = false;
        engine_last_signed(engine);
    }
    return st;
}

static enum status
read_rules(const char *authority, struct charter **charter, struct policy_set **policy)
{
    char reason[CHARTER_REASON_CHARS];
    struct store *store;
    struct store_txn *txn;
    struct store_log log;
    struct origin origin;
    struct hash hash;
    enum status st = sources_home(authority, &store);
    st = st == STATUS_OK && store == NULL ? STATUS_NOT_FOUND : st;
    THEN(st, sources_rules(store, policy, &hash));
    if (st == STATUS_OK && (st = store_begin_read(store, &txn)) == STATUS_OK) {
        st = store_log_next(txn, text_view(""), &log);
        THEN(st, origin_parse(log.origin, &origin));
        THEN(st, charter_store_load(txn, origin.network, charter, reason));
        store_abort(txn);
    }

    store_close(store);
    return st;
}

enum status
invent_history(const char *home, const char *authority, const struct history_plan *plan,
               uint64_t *entries, char error[FILE_ERROR_CHARS])
{
    struct charter *charter = NULL;
    struct policy_set *policy = NULL;
    struct engine *engine = NULL;
    error[0] = '\0';
    enum status st = read_rules(authority, &charter, &policy);
    THEN(st, engine_open(home, false, NULL, &engine, error, FILE_ERROR_CHARS));
    if (st == STATUS_OK) {
        struct history_node node = {.charter = charter, .policy = policy};
        st = engine->network_count == 1 ? write_history(engine, plan, &node, entries)
                                        : STATUS_REFUSED;
        engine_close(engine);
    }
    if (st != STATUS_OK && error[0] == '\0') {
        snprintf(error, FILE_ERROR_CHARS, "%s",
                 st == STATUS_REFUSED ? _("only a new node can be given an invented history")
                                      : _(status_text(st)));
    }

    charter_free(charter);
    policy_set_free(policy);
    return st;
}
