/* erase/daemon/stale_copies.c: deletes the records of logs that this node no longer follows.
 *
 * A copy of a record is deleted when its replacement arrives (logs/replaced.h).  That stops
 * when the log is known only by digests, or this hospital has left or deleted the network.  The
 * node then cannot know which copies were withdrawn or erased, so all of them go and look-ups
 * ask the issuer. */
#include "proto/base.h"

#include "node/core/logs/walk.h"
#include "node/exchange/erase/daemon/erase.h"

enum { LOOK_MS = 2000, LEAVES_AT_ONCE = 2000 };

extern const struct part engine_stale_copies_part;

struct stale_state {
    char origin[ORIGIN_CHARS_MAX + 1]; /* the log in hand; "": none */
    const char *network;               /* of that log */
    uint64_t next, after;              /* its next leaf, before and after the write */
    bool complete;
};

/* The row that holds the size at which a copy's records were deleted. */
static struct view
name_of(const char *origin, char out[ORIGIN_CHARS_MAX + 16])
{
    (void)snprintf(out, ORIGIN_CHARS_MAX + 16, "deleted %s", origin);
    return text_view(out);
}

static enum status
write_some(struct network *n, struct store_txn *txn)
{
    struct stale_state *s = network_state(n, &engine_stale_copies_part);
    const struct view network = text_view(s->network);
    char name[ORIGIN_CHARS_MAX + 16];
    struct store_log log;
    bool any = false;
    enum status st = store_log_find(txn, text_view(s->origin), &log);
    for (s->after = s->next;
         st == STATUS_OK && s->after < log.size && s->after < s->next + LEAVES_AT_ONCE;
         s->after++) {
        st = store_record_drop(txn, log.id, s->after);
        any = any || st == STATUS_OK;
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    /* The pages that a commit frees can be wiped only after the next one. */
    s->complete = st == STATUS_OK && s->after >= log.size && !any;
    if (st == STATUS_OK && any) {
        st = store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(STORE_WIPE_NAME),
                              (uint64_t)engine_now_ms());
    }
    if (st == STATUS_OK && s->complete) { /* a return to `full` fetches them all again */
        st = store_kv_put_u64(txn, SPACE_RECORDS, network, text_view(s->origin), 0);
        THEN(st,
             store_kv_put_u64(txn, SPACE_RECORDS, network, name_of(s->origin, name), log.size));
    }
    return st;
}

static void
written(struct network *n, enum status st)
{
    struct stale_state *s = network_state(n, &engine_stale_copies_part);
    s->next = s->after;
    if (st != STATUS_OK || s->complete) {
        s->origin[0] = '\0';
    }
    if (st == STATUS_OK && s->complete) {
        engine_wipe_soon(n->engine);
    }
}

/* Take a log in hand if its records were fetched for replication and may still be here. */
static void
consider(struct stale_state *s, struct store_txn *txn, const char *network, const char *origin)
{
    char name[ORIGIN_CHARS_MAX + 16];
    const struct view space = text_view(network);
    struct store_log log;
    uint64_t deleted, fetched;
    if (s->origin[0] == '\0' && store_log_find(txn, text_view(origin), &log) == STATUS_OK &&
        (log.flags & STORE_LOG_OWN) == 0 && log.size > 0 &&
        store_kv_get_u64(txn, SPACE_RECORDS, space, name_of(origin, name), &deleted) ==
            STATUS_OK &&
        store_kv_get_u64(txn, SPACE_RECORDS, space, text_view(origin), &fetched) == STATUS_OK &&
        (deleted != log.size || fetched != 0)) {
        *s = (struct stale_state){.network = network};
        snprintf(s->origin, sizeof s->origin, "%s", origin);
    }
}

static void
consider_all(struct stale_state *s, struct store_txn *txn, const struct network *n)
{
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin o;
    while (n->left && logwalk_next(txn, n->name, ORIGIN_PUB, origin, &log, &o) == STATUS_OK) {
        consider(s, txn, n->name, origin);
    }
}

/* A deleted network runs no chores, so the first network deletes for it. */
static bool
find_log(struct network *n, struct store_txn *txn)
{
    const struct engine *e = n->engine;
    struct stale_state *s = network_state(n, &engine_stale_copies_part);
    for (size_t i = 0; n->gossip != NULL && i < gossip_log_count(n->gossip); i++) {
        struct gossip_log_state state;
        gossip_log_get(n->gossip, i, &state);
        if (state.far && state.size > 0 && origin_is_pub(text_view(state.origin))) {
            consider(s, txn, n->name, state.origin);
        }
    }
    consider_all(s, txn, n);
    for (size_t i = e->network_count; n == e->networks && i < engine_stored_count(e); i++) {
        consider_all(s, txn, &e->networks[i]);
    }
    return s->origin[0] != '\0';
}

static const struct part_chore chore = {.find = find_log,
                                        .write = write_some,
                                        .written = written,
                                        .purpose = STORE_EXCHANGE,
                                        .bytes = 1 << 20,
                                        .period_ms = LOOK_MS};

const struct part engine_stale_copies_part = {.network_bytes = sizeof(struct stale_state),
                                              .chore = &chore};
