/* digest/daemon/digests.c: publishes the digests of our own log, in networks that have them
 * (node/core/digest/schedule.h). */
#include "proto/base.h"
#include "proto/day.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/make.h"
#include "node/core/digest/schedule.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"

extern const struct part engine_digests_part;

struct digests_state {
    struct digest_due due; /* the digest that is being published */
    int64_t tidy_ms;       /* when tidying last began */
    int64_t tidied_ms;     /* when tidying may continue */
    bool untidy;           /* New digests or an unfinished step call for another digest_tidy. */
};

static inline struct digests_state *
digests_in(const struct network *network)
{
    return network_state(network, &engine_digests_part);
}

enum {
    LOOK_MS = 1000,
    /* The pause after a tidying step lasts this many times as long as the step. */
    TIDY_PAUSES = 2,
    OLD_LOOK_MS = 3600 * 1000, /* the interval between checks for expired digests */
    TIDY_BYTES = 4 * 1024 * 1024
};

/* ---- writing ---- */

static enum status
write_digest(struct network *network, struct store_txn *txn)
{
    const struct digest_due *due = &digests_in(network)->due;
    struct digest_made made;
    uint64_t leaf;
    enum status st = digest_make(txn, network->pub.id, due->from, due->to, due->since_s,
                                 due->until_s, &made);
    const struct view entry = {made.entry, made.entry_count};
    THEN(st, engine_pub_append(network, txn, entry, &leaf));

    /* The digest is stored without a proof, which is built on request. */
    if (st == STATUS_OK) {
        const struct digest_item item = {.origin = text_view(network->pub.origin),
                                         .leaf = leaf,
                                         .entry = entry,
                                         .set = {made.set, made.set_count}};
        st = digest_keep(txn, network->name, &item, engine_now_ms() / 1000);
    }

    digest_made_free(&made);
    return st;
}

static void
digest_written(struct network *network, enum status st)
{
    if (st == STATUS_OK) {
        network->pub.dirty = digests_in(network)->untidy = true;
    } else {
        engine_warn(network->engine, "%s: the digest of our results: %s; tried again later",
                    network->name, status_text(st));
    }
}

/* Whether this node publishes digests: the network replicates by digests, and the node is a
 * member hospital that may sign its publication log. */
static bool
publishes(const struct network *network)
{
    struct charter_settings settings;
    const Hr__MemberRow *us = charter_member(network->charter, network->engine->institution);
    if (us == NULL || network->gossip == NULL || !charter_has_role(us, "hospital") ||
        !charter_is_member(us, engine_now_ms() / 1000) ||
        !gossip_may_sign(network->gossip, text_view(network->pub.origin))) {
        return false;
    }
    charter_settings(network->charter, &settings);
    return settings.replication == CHARTER_DIGEST;
}

/* Is a digest to be published now? */
static bool
find_due(struct network *network, struct store_txn *txn)
{
    const uint8_t *key = network->keys.log.public_key;
    const uint32_t every_s = network->config->digest_s;
    const struct digest_clock clock = {.now_s = engine_now_ms() / 1000,
                                       .every_s = every_s == 0 ? DIGEST_EVERY_S : every_s,
                                       .late_s = (key[0] * 256U + key[1]) % 3600};
    struct store_log log;
    bool found = false;
    return publishes(network) && store_log_get(txn, network->pub.id, &log) == STATUS_OK &&
           digest_due_find(txn, network->name, &log, &clock, &digests_in(network)->due,
                           &found) == STATUS_OK &&
           found;
}

static const struct part_chore publishing = {.find = find_due,
                                             .write = write_digest,
                                             .written = digest_written,
                                             .purpose = STORE_PUBLISH,
                                             .bytes = 4 * DIGEST_SET_BYTES_MAX,
                                             .period_ms = LOOK_MS};

/* ---- merging and expiring the stored digests ---- */

struct tidy_job {
    struct job job;
    struct network *network;
    int64_t before_s;
    bool more;
};

static enum status
write_tidy(struct store_txn *txn, void *ctx)
{
    struct tidy_job *job = ctx;
    return digest_tidy(txn, job->network->name, job->before_s, engine_now_ms() / 1000,
                       &job->more);
}

static void
tidied(void *ctx, enum status st)
{
    struct tidy_job *job = ctx;
    struct network *network = job->network;
    int64_t now_ms = net_time_ms();
    digests_in(network)->untidy = digests_in(network)->untidy || (st == STATUS_OK && job->more);
    digests_in(network)->tidied_ms =
        now_ms + 1 + TIDY_PAUSES * (now_ms - digests_in(network)->tidy_ms);
    free(job);
}

/* Queue one step of digest_tidy if it is due.  The step speeds up searches, or drops digests
 * older than the look-back period.  A busy node needs this most, so the step does not wait for
 * idle time. */
static void
tidy(struct network *network, int64_t now_ms)
{
    struct charter_settings settings;
    if (network->charter == NULL ||
        now_ms < (digests_in(network)->untidy ? digests_in(network)->tidied_ms
                                              : digests_in(network)->tidy_ms + OLD_LOOK_MS)) {
        return;
    }

    struct tidy_job *tidy_job = xcalloc(1, sizeof *tidy_job);
    charter_settings(network->charter, &settings);
    digests_in(network)->tidy_ms = now_ms;

    /* `tidied` sets the real time when this step has ended. */
    digests_in(network)->tidied_ms = INT64_MAX;
    digests_in(network)->untidy = false;
    tidy_job->network = network;
    const int64_t kept_s = (int64_t)(settings.look_back_days + 1) * DAY_S;
    tidy_job->before_s =
        engine_clock_is_trusted(network->engine) ? engine_now_ms() / 1000 - kept_s : 0;
    engine_write(network->engine, &tidy_job->job, STORE_PUBLISH, TIDY_BYTES, write_tidy, tidied,
                 tidy_job);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (size_t i = 0; engine->daemon && i < engine->network_count; i++) {
        tidy(&engine->networks[i], now_ms);
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    int64_t at_ms = INT64_MAX;
    for (size_t i = 0; engine->daemon && i < engine->network_count; i++) {
        const struct network *network = &engine->networks[i];
        bool waits = network->charter != NULL && digests_in(network)->untidy;
        at_ms = waits && digests_in(network)->tidied_ms < at_ms ? digests_in(network)->tidied_ms
                                                                : at_ms;
    }
    return at_ms;
}

static void
on_changed(struct network *network, unsigned what)
{
    digests_in(network)->untidy |= (what & CHANGED_DIGESTS) != 0;
}

const struct part engine_digests_part = {.network_bytes = sizeof(struct digests_state),
                                         .chore = &publishing,
                                         .changed = on_changed,
                                         .tick = on_tick,
                                         .deadline_ms = deadline_ms};
