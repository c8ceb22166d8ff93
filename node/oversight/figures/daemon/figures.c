/* figures/daemon/figures.c: decides when the worker process has to update the figures, and
 * serves the RPC that describes the log entries behind cases. */
#include "proto/base.h"

#include "node/core/decision/input.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/rpc.h"
#include "node/core/logs/kept.h"
#include "node/core/logs/parties.h"
#include "node/core/logs/walk.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/figures/cache_io.h"
#include "node/oversight/figures/overview_io.h"
#include "proto/timer.h"

enum { LOOK_MS = 1000, ENTRIES_MAX = 1000 };

/* ---- the worker ---- */

struct figures {
    int64_t looked_ms, updated_ms;
    /* The values of logs_state that the next update will cover, and that the last one
     * covered. */
    uint64_t wanted, updated;
    struct file_seen overview; /* watches the overview file, which marks an update's end */
    bool due;
};

extern const struct part engine_figures_part;

/* Return a number that changes when an exchange log grows, or this node signs a larger
 * checkpoint of its own.  That also covers adopted documents, because adoptions are logged. */
static uint64_t
logs_state(const struct engine *e)
{
    struct store_txn *txn;
    struct store_log log;
    struct origin o;
    uint64_t state = 0;
    if (store_begin_read(e->store, &txn) != STATUS_OK) {
        return 0;
    }
    for (size_t i = 0; i < e->network_count; i++) {
        char at[ORIGIN_CHARS_MAX + 1] = "";
        state += e->networks[i].exch.signed_size;
        while (logwalk_next(txn, e->networks[i].name, ORIGIN_EXCH, at, &log, &o) == STATUS_OK) {
            state += log.size;
        }
    }
    store_abort(txn);
    return state;
}

/* Decide whether an update of the figures is due.  A node without web pages needs none, because
 * commands update the cache themselves.  serve/workers.c may delay the run. */
static void
on_tick(struct engine *e, int64_t now_ms)
{
    struct figures *f = engine_state(e, &engine_figures_part);
    char path[FILE_PATH_CHARS_MAX];
    if (!e->daemon || e->config->http[0] == '\0' ||
        !timer_every(&f->looked_ms, now_ms, LOOK_MS)) {
        return;
    }
    cache_path(path, e->path, "overview");
    if (file_changed(path, &f->overview)) {
        /* The overview of an early pass has another stamp, and does not end the update. */
        const bool is_whole = cache_is_current(path, 0);
        f->updated = is_whole ? f->wanted : 0;
        f->updated_ms = now_ms;
        f->due = f->due && !is_whole;
    }
    if (!f->due) {
        f->wanted = logs_state(e);
        f->due = f->wanted != 0 && (f->wanted != f->updated ||
                                    now_ms - f->updated_ms > INT64_C(1000) * OVERVIEW_PERIOD_S);
    }
}

static bool
has_work(const struct engine *e)
{
    const struct figures *f = engine_state(e, &engine_figures_part);
    return f->due;
}

/* ---- entries ---- */

static void
add_decision(json_t *o, struct view bytes)
{
    struct pb_box box;
    struct origin issuer;
    int64_t examined_s;
    const enum status st = exch_open(&box, bytes);
    const Hr__ExchEntry *e = box.message;
    const Hr__Decided *d =
        st == STATUS_OK && e->what_case == HR__EXCH_ENTRY__WHAT_DECIDED ? e->decided : NULL;
    if (d != NULL && d->leaf != NULL &&
        origin_parse(text_view(d->leaf->origin), &issuer) == STATUS_OK) {
        json_set_text(o, "issuer", party_code(issuer.institution, e->peer_member));
        json_set_text(o, "item", d->item);
    }
    if (d != NULL && d->input != NULL && d->input->result != NULL &&
        policy_moment_read(d->input->result->examined_at, &examined_s)) {
        json_set_number(o, "examined", examined_s);
    }
    pb_close(&box);
}

static void
add_texts(json_t *o, const struct network *n, struct store_txn *txn, uint32_t log,
          uint64_t entry)
{
    struct pb_box box;
    Hr__Kept *kept;
    pb_box_init(&box);
    if (kept_get(txn, n->ledger_key, log, entry, &box.arena, NULL, &kept) == STATUS_OK) {
        json_set_text(o, "person", kept->person);
        json_set_text(o, "encounter", kept->encounter);
    }
    pb_close(&box);
}

/* The RPC "entries", with the arguments {network, entries: [[log, index]], named}.  It answers
 * with one object per entry, which for a decision has "issuer", "item" and "examined"; a hosted
 * clinic gets these only for its own.  With `named`, the caller's own entries also get "person"
 * and "encounter". */
static enum status
list_entries(struct rpc *r, struct store_txn *txn)
{
    const json_t *entries = json_object_get(r->args, "entries");
    if (json_array_size(entries) > ENTRIES_MAX) {
        return rpc_refuse(r, 1, CALL_NO_LOG, NULL);
    }
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const char *origin;
        json_int_t entry;
        struct store_log log;
        struct view bytes;
        json_t *o = json_object();
        if (json_unpack(json_array_get(entries, i), "[sI]", &origin, &entry) == 0 &&
            store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
            store_entry_get(txn, log.id, (uint64_t)entry, &bytes) == STATUS_OK) {
            struct parties by;
            const bool is_callers = parties_read(txn, log.id, (uint64_t)entry, &by) &&
                                    strcmp(by.member, r->member) == 0;
            if (is_callers || r->member[0] == '\0') {
                add_decision(o, bytes);
            }
            if (is_callers && json_flag(r->args, "named") && (log.flags & STORE_LOG_OWN) != 0) {
                add_texts(o, r->network, txn, log.id, (uint64_t)entry);
            }
        }
        engine_answer(r->sink, o);
    }
    return STATUS_OK;
}

static const struct part_call calls[] = {
    {"entries", .read = list_entries, .only_reads = true, .for_clinics = true}, {0}};

const struct part engine_figures_part = {.state_bytes = sizeof(struct figures),
                                         .calls = calls,
                                         .worker = "figures",
                                         .has_work = has_work,
                                         .tick = on_tick};
