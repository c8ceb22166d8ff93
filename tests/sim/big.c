/* big.c: big worlds of honest members. They measure how far and how fast entries spread, and
 * how much is sent when nothing happens. */
#include "crypto/noise.h"
#include "crypto/tlog/checkpoint.h"
#include "node/core/gossip/rotation.h"
#include "proto/frame.h"
#include "store/log.h"
#include "tests/sim/authority.h"
#include "tests/sim/node.h"
#include "tests/sim/scenario.h"

static void
big_world(struct world *w, const struct sim_options *o, int count, bool auditor)
{
    world_begin(w, o, w->scenario, count, 0, 3);
    w->full = false;
    w->auditor = auditor;
    w->cosign_s = 10;
    w->big = count > 40;
    authority_begin(w);
    for (int i = 0; i < count; i++) {
        node_make(w, i, i, EVIL_NOT);
        node_start(w, &w->nodes[i]);
    }
}

/* Does the auditor hold the exchange logs of all nodes? */
static bool
audited(const struct node *auditor, int count)
{
    int have = 0;
    for (size_t i = 0; i < gossip_log_count(auditor->gossip); i++) {
        struct gossip_log_state l;
        gossip_log_get(auditor->gossip, i, &l);
        have += strstr(l.origin, "/exch/") != NULL && l.size == 1 && l.head_size == 1;
    }
    return have == count;
}

static int
holders(struct world *w, const struct node *author)
{
    int have = 0;
    for (int i = 0; i < w->count; i++) {
        struct store_txn *t = NULL;
        struct store_log log;
        enum status st = store_begin_read(w->nodes[i].store, &t);
        assert(st == STATUS_OK);
        have += store_log_find(t, text_view(author->origin), &log) == STATUS_OK &&
                log.size >= author->history->count;
        store_abort(t);
    }
    return have;
}

/* A key is revoked, and one node is given the document: everybody must know it within two
 * rounds, without a round if need be. */
static void
revoke(struct world *w)
{
    int64_t began = w->now_ms, half = 0;
    int have = 0;
    authority_revoke_key(w, 0);
    authority_deliver(w, &w->nodes[sim_below(&w->rng, (uint64_t)w->count)], 0);
    while (have < w->count && w->now_ms - began < 120 * 1000) {
        world_run(w, w->now_ms + 10);
        have = 0;
        for (int i = 0; i < w->count; i++) {
            have += w->nodes[i].versions[CHARTER_MEMBERS] == w->members_version;
        }
        half = half == 0 && 2 * have >= w->count ? w->now_ms - began : half;
    }
    double rounds = (double)(w->now_ms - began) / 1000.0;
    printf(
        "spread: %d nodes: a revoked key is known to half of them after %.2f rounds, to %d of "
        "them after %.2f\n",
        w->count, (double)half / 1000.0, have, rounds);
    CHECK(w, "F19", rounds <= 2, "a revoked key was known everywhere after %.2f rounds",
          rounds);
}

void
scenario_spread(struct world *w, const struct sim_options *o)
{
    int count = o->nodes > 0 ? o->nodes : 300;
    big_world(w, o, count, false);
    world_run(w, w->now_ms + 40 * 1000); /* after this time all sessions are open */
    int64_t most = 0;
    for (int round = 0; round < 5; round++) {
        struct node *a = &w->nodes[sim_below(&w->rng, (uint64_t)count)];
        uint64_t bytes = w->bytes, frames = w->frames;
        int64_t began = w->now_ms, half = 0;
        node_publish(w, a, 1);
        int have = 0;
        while (have < count && w->now_ms - began < 120 * 1000) {
            world_run(w, w->now_ms + 50);
            have = holders(w, a);
            half = half == 0 && 2 * have >= count ? w->now_ms - began : half;
        }
        int64_t took = w->now_ms - began;
        most = took > most ? took : most;
        printf("spread: %d nodes: an entry of %s at half of them after %.2f rounds, at %d of "
               "them after %.2f rounds of 1 s; %llu frames, %llu KiB in all\n",
               count, a->institution, (double)half / 1000.0, have, (double)took / 1000.0,
               (unsigned long long)(w->frames - frames),
               (unsigned long long)((w->bytes - bytes) >> 10));
        fflush(stdout);
        CHECK(w, "I7", have == count, "an entry is at %d of %d nodes after 120 rounds", have,
              count);
        world_run(w, w->now_ms + 15 * 1000);
    }
    printf("spread: %d nodes: rounds needed at most %.2f\n", count, (double)most / 1000.0);
    CHECK(w, "size", most <= 3000, "a new entry took %.2f rounds", (double)most / 1000.0);
    w->result->settled_ms = most;
    revoke(w);
}

void
scenario_idle(struct world *w, const struct sim_options *o)
{
    int count = o->nodes > 0 ? o->nodes : 30;
    /* What is sent around a frame that is alone in its message: the lengths of frame and
     * message, and the tag. TCP over IPv4 with time stamps adds a header for the message and
     * one for its acknowledgement. */
    constexpr int ROUNDS = 120;
    constexpr int AROUND = FRAME_LENGTH_BYTES + 2 + NOISE_TAG_BYTES;
    constexpr int TCP = 2 * 52;
    big_world(w, o, count, true);
    w->big = true; /* skips the checks of check.c, which knows no exchange logs */
    world_run(w, w->now_ms + 10 * 1000);
    for (int i = 0; i < count; i++) {
        node_publish(w, &w->nodes[i], 3);
        node_begin_exchange(w, &w->nodes[i]);
    }
    (void)world_settle(w, SETTLE_MS_MAX, true);
    world_run(w, w->now_ms + 30 * 1000);
    CHECK(w, "I7", audited(&w->nodes[0], count), "the auditor does not hold all exchange logs");
    uint64_t bytes = w->bytes, frames = w->frames;
    world_run(w, w->now_ms + ROUNDS * 1000);
    double each = ROUNDS * count;
    double sent = ((double)(w->bytes - bytes) + (double)(w->frames - frames) * AROUND) / each;
    printf(
        "idle: %d nodes: a node sends %.0f and receives as many bytes in a round of 1 s, %.1f "
        "frames, all of Noise included; %.0f with heads and acknowledgements of TCP\n",
        count, sent, (double)(w->frames - frames) / each,
        sent + (double)(w->frames - frames) * TCP / each);
    CHECK(w, "size", 2 * sent < 1024, "an idle node moves %.0f bytes a round", 2 * sent);
}

/* In a large network a report costs little, and an auditor with sessions for a fifth of the
 * members gets every exchange log. */
void
scenario_city(struct world *w, const struct sim_options *o)
{
    constexpr int REPORTS = 60;
    constexpr int AROUND = FRAME_LENGTH_BYTES + 2 + NOISE_TAG_BYTES;
    const int count = o->nodes > 0 ? o->nodes : 50;
    big_world(w, o, count, true);
    w->big = true;
    world_run(w, w->now_ms + 20 * 1000);
    const uint64_t before = w->bytes + w->frames * AROUND;
    for (int i = 0; i < REPORTS; i++) {
        node_publish(w, &w->nodes[i % count], 1);
        world_run(w, w->now_ms + 250);
    }
    world_run(w, w->now_ms + 3000);
    for (int i = 0; i < count && i < REPORTS; i++) {
        CHECK(w, "I7", holders(w, &w->nodes[i]) == count, "a report of node %d is missing", i);
    }
    const double each =
        2.0 * (double)(w->bytes + w->frames * AROUND - before) / REPORTS / count;
    printf("city: a report costs each of %d nodes %.0f bytes\n", count, each);
    CHECK(w, "size", each < 4000, "a report costs a node %.0f bytes", each);

    struct node *auditor = &w->nodes[0];
    auditor->sessions_max = (size_t)count / 5;
    gossip_limit_sessions(auditor->gossip, auditor->sessions_max);
    world_run(w, w->now_ms + 10 * 1000);
    const int64_t began_ms = w->now_ms;
    for (int i = 0; i < count; i++) {
        node_begin_exchange(w, &w->nodes[i]);
    }
    while (!audited(auditor, count) && w->now_ms < began_ms + 120 * 1000) {
        world_run(w, w->now_ms + 1000);
    }
    printf("city: the auditor needs %d s for all exchange logs\n",
           (int)((w->now_ms - began_ms) / 1000));
    CHECK(w, "I7", audited(auditor, count), "the auditor does not hold all exchange logs");
}
