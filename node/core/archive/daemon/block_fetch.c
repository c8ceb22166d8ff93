/* archive/daemon/block_fetch.c: rebuilds a missing block from the entries that a peer holds.
 *
 * It sends gossip's ordinary range requests, one at a time.  A round offers each listed block
 * to the connected peers in turn, until one of them has delivered entries that match our
 * hashes. */
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tile.h"
#include "node/core/archive/daemon/missing.h"
#include "node/core/engine/parts.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/timer.h"
#include "proto/wire.pb-c.h"

enum {
    RANGE_OF_ENTRIES = 2,
    BLOCK_MS = 60 * 1000,
    ANSWER_MS = 5000,
    PAUSE_MS_MIN = 1000,
    PAUSE_MS_MAX = 600 * 1000
};

struct block_fetch {
    /* the name of the missing block that was selected last; "" between two rounds */
    char listed[ARCHIVE_NAME_CHARS];
    struct store_block block;
    char origin[ORIGIN_CHARS_MAX + 1];
    struct network *network; /* NULL: no block is being fetched */
    size_t next_peer;
    uint32_t session, request;
    uint64_t received; /* the number of entries collected in `bytes` */
    uint8_t *bytes;
    size_t count, room;
    int64_t began_ms, next_ms, pause_ms;
};

extern const struct part engine_block_fetch_part;

static bool
ask(struct engine *engine, struct block_fetch *fetch)
{
    uint8_t packed[ORIGIN_CHARS_MAX + 64];
    Hr__RangeAsk range_ask = HR__RANGE_ASK__INIT;
    range_ask.origin = fetch->origin;
    range_ask.what = RANGE_OF_ENTRIES;
    range_ask.from = fetch->block.from + fetch->received;
    range_ask.size = fetch->block.to;
    range_ask.count = (uint32_t)(range_ask.size - range_ask.from < GOSSIP_ENTRIES_PER_RANGE_MAX
                                     ? range_ask.size - range_ask.from
                                     : GOSSIP_ENTRIES_PER_RANGE_MAX);
    fetch->request = net_next_request(engine->net);
    const struct view message = {packed, hr__range_ask__pack(&range_ask, packed)};
    const bool sent = net_send(engine->net, fetch->session, fetch->request, FRAME_RANGE, true,
                               message, (struct view){0}) == STATUS_OK;
    fetch->next_ms = sent ? net_time_ms() + ANSWER_MS : 0;
    return sent;
}

static bool
ask_next_peer(struct engine *engine, struct block_fetch *fetch)
{
    while (fetch->network != NULL && fetch->network->gossip != NULL &&
           fetch->next_peer < gossip_peer_count(fetch->network->gossip)) {
        struct gossip_peer_state peer;
        gossip_peer_get(fetch->network->gossip, fetch->next_peer++, &peer);
        fetch->session = peer.session;
        fetch->received = fetch->count = 0;
        fetch->began_ms = net_time_ms();
        if (ask(engine, fetch)) {
            return true;
        }
    }
    return false;
}

static enum status
select_block(struct engine *engine, struct block_fetch *fetch, const stored_file *file)
{
    struct store_txn *txn;
    struct store_log log = {0};
    struct origin origin;
    TRY(store_block_at(engine->store, file->log, file->from, &fetch->block));
    TRY(store_begin_read(engine->store, &txn));
    enum status st = store_log_get(txn, file->log, &log);
    THEN(st, origin_parse(log.origin, &origin));
    if (st == STATUS_OK) {
        snprintf(fetch->origin, sizeof fetch->origin, "%.*s", (int)log.origin.count,
                 (const char *)log.origin.bytes);
        fetch->network = engine_network(engine, origin.network);
        fetch->next_peer = 0;
    }

    store_abort(txn);
    return st;
}

/* Select the next block on the list of missing files.  Returns false at the list's end. */
static bool
next_block(struct engine *engine, struct block_fetch *fetch)
{
    json_t *list = missing_list(engine);
    void *at = json_object_iter_at(list, fetch->listed);
    fetch->network = NULL;
    for (at = at == NULL ? json_object_iter(list) : json_object_iter_next(list, at); at != NULL;
         at = json_object_iter_next(list, at)) {
        const stored_file file = missing_file_at(at);
        if (stored_is_block(&file) && select_block(engine, fetch, &file) == STATUS_OK) {
            memcpy(fetch->listed, file.name, sizeof fetch->listed);
            return true;
        }
    }
    return false;
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct block_fetch *fetch = engine_state(engine, &engine_block_fetch_part);
    if (!engine->daemon || now_ms < fetch->next_ms) {
        return;
    }
    while (!ask_next_peer(engine, fetch)) {
        if (!next_block(engine, fetch)) {
            free(fetch->bytes);
            *fetch = (struct block_fetch){
                .pause_ms = missing_block_since_s(engine, 0) == 0 ? 0 : fetch->pause_ms};
            fetch->next_ms = now_ms + timer_pause(&fetch->pause_ms, PAUSE_MS_MIN, PAUSE_MS_MAX);
            return;
        }
    }
}

/* Append the entries of a peer's answer to fetch->bytes.  Returns false if they are malformed
 * or too many, or if there are none, as in a refusal. */
static bool
take_entries(struct block_fetch *fetch, struct view raw)
{
    struct view entry;
    for (struct view rest = raw; rest.count > 0; fetch->received++) {
        if (tile_bundle_next(&rest, &entry) != STATUS_OK || entry.count > ENTRY_BYTES_MAX ||
            fetch->block.from + fetch->received == fetch->block.to) {
            return false;
        }
    }
    if (raw.count == 0) {
        return false;
    }
    list_add_bytes(&fetch->bytes, &fetch->count, &fetch->room, raw.bytes, raw.count);
    return true;
}

static enum status
write_block(struct engine *engine, const struct block_fetch *fetch)
{
    struct view rest = {fetch->bytes, fetch->count};
    struct view *entries = xcalloc(ARCHIVE_BLOCK_ENTRIES, sizeof *entries);
    enum status st = STATUS_OK;
    for (size_t i = 0; i < fetch->received; i++) {
        THEN(st, tile_bundle_next(&rest, &entries[i]));
    }
    THEN(st, store_block_replace(engine->store, &fetch->block, entries));
    free(entries);
    return st;
}

static void
on_answer(struct network *network, const struct net_event *ev)
{
    struct engine *engine = network->engine;
    struct block_fetch *fetch = engine_state(engine, &engine_block_fetch_part);
    if (fetch->network != network || ev->session != fetch->session ||
        ev->frame.request != fetch->request) {
        return;
    }

    fetch->session = 0;
    fetch->next_ms =
        0; /* Unless a request follows, the next tick turns to another peer or block. */
    if (!take_entries(fetch, ev->frame.raw) || net_time_ms() - fetch->began_ms > BLOCK_MS) {
        return;
    }

    if (fetch->block.from + fetch->received < fetch->block.to) {
        fetch->session = ev->session;
        (void)ask(engine, fetch);
    } else if (write_block(engine, fetch) == STATUS_OK) {
        engine_say(engine, "the archive file %s was fetched again from %s", fetch->block.name,
                   ev->institution);
        fetch->network = NULL;
    } else if (errno != EBADMSG) { /* Our own disk has failed, so no other peer can help. */
        fetch->network = NULL;
        fetch->next_ms =
            net_time_ms() + timer_pause(&fetch->pause_ms, PAUSE_MS_MIN, PAUSE_MS_MAX);
    }
}

/* A peer that has just connected may hold what the others lacked. */
static void
on_peer(struct network *network, const struct net_event *ev)
{
    struct block_fetch *fetch = engine_state(network->engine, &engine_block_fetch_part);
    if (ev->type == NET_UP && fetch->listed[0] == '\0') {
        fetch->next_ms = 0;
    }
}

static void
on_close(struct engine *engine)
{
    const struct block_fetch *fetch = engine_state(engine, &engine_block_fetch_part);
    free(fetch->bytes);
}

static const struct part_frame frames[] = {
    {FRAME_RANGE | FRAME_ANSWER, PACE_AT_ONCE, .session = on_answer}, {0}};

const struct part engine_block_fetch_part = {.state_bytes = sizeof(struct block_fetch),
                                             .frames = frames,
                                             .peer = on_peer,
                                             .tick = on_tick,
                                             .close = on_close};
