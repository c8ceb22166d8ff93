/* heads.c: a province at the peak of a day.  Hospitals of all sizes publish, each holds whole
 * only the logs of its county, and of all others it knows by digests.  It measures what travels
 * for that. */
#include "tests/sim/authority.h"
#include "tests/sim/node.h"
#include "tests/sim/scenario.h"

constexpr int COUNTY = 10; /* hospitals */
/* publications in 1,000 seconds, at the smallest hospital */
constexpr int LEAST_PERMILLE = 14;
/* Heads are shown once a second, however many are published. */
constexpr int MOST_PERMILLE = 1000;

/* Everybody publishes for some time. */
static void
publish_for(struct world *w, int seconds)
{
    for (int i = 0; i < seconds; i++) {
        for (int k = 0; k < w->count; k++) {
            /* half of all hospitals have less than a tenth of what the largest have */
            double share = (double)k / w->count;
            double permille = LEAST_PERMILLE * (1 + 3 * share) * (1 + 7 * share * share) *
                              (1 + 12 * share * share * share);
            if (sim_below(&w->rng, MOST_PERMILLE) < (uint64_t)permille) {
                node_publish(w, &w->nodes[k], 1);
            }
            node_digest(w, &w->nodes[k]);
        }
        world_run(w, w->now_ms + 1000);
    }
}

/* Until when do nodes know the others, on the average and at worst?  In seconds. */
static void
measure_age(struct world *w, double *mean, int64_t *most)
{
    double sum = 0;
    size_t count = 0;
    *most = 0;
    for (int i = 0; i < w->count; i++) {
        const struct node *n = &w->nodes[i];
        for (size_t k = 0; k < gossip_log_count(n->gossip); k++) {
            struct gossip_log_state log;
            gossip_log_get(n->gossip, k, &log);
            if (log.far) {
                int64_t age_s = node_now_s(w, n) - log.digest_until_s;
                sum += (double)age_s;
                *most = age_s > *most ? age_s : *most;
                count++;
            }
        }
    }
    *mean = count == 0 ? 0 : sum / (double)count;
}

/* Does each node have a session with somebody who holds the logs of its county? */
static int
count_lonely(struct world *w)
{
    int lonely = 0;
    for (int i = 0; i < w->count; i++) {
        const struct node *n = &w->nodes[i];
        for (size_t k = 0; k < gossip_log_count(n->gossip); k++) {
            struct gossip_log_state log;
            gossip_log_get(n->gossip, k, &log);
            if (!log.far && !log.own && log.wanted_size > log.size + 20) {
                lonely++;
                break;
            }
        }
    }
    return lonely;
}

void
scenario_heads(struct world *w, const struct sim_options *o)
{
    enum { BEFORE_S = 30, SECONDS = 30 };
    int count = o->nodes > 0 ? o->nodes : 100;
    world_begin(w, o, w->scenario, count, 0, 3);
    w->full = w->auditor = false;
    w->neighbours = COUNTY;
    w->cosign_s = 60;
    w->big = true;
    authority_begin(w);
    for (int i = 0; i < count; i++) {
        node_make(w, i, i, EVIL_NOT);
        node_start(w, &w->nodes[i]);
    }
    world_run(w, w->now_ms + 40 * 1000); /* after this time all sessions are open */
    publish_for(w, BEFORE_S);
    static const struct {
        uint8_t kind;
        const char *name;
    } kinds[] = {{FRAME_FRONTIER, "rounds"},
                 {FRAME_HEAD, "heads"},
                 {FRAME_RANGE, "entries"},
                 {FRAME_DIGEST, "digests"}};
    uint64_t before[FRAME_ANSWER], all = w->bytes, frames = w->frames;
    memcpy(before, w->sent, sizeof before);
    publish_for(w, SECONDS);
    const double each = (double)SECONDS * count * 1000;
    printf("heads: %d nodes: each sends %.2f kB/s in %.1f frames", count,
           (double)(w->bytes - all) / each, (double)(w->frames - frames) / each * 1000);
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        printf("; %s %.2f", kinds[i].name,
               (double)(w->sent[kinds[i].kind] - before[kinds[i].kind]) / each);
    }
    double mean;
    int64_t most;
    measure_age(w, &mean, &most);
    printf("\nheads: others are known until %.0f s ago, at worst %lld; %d nodes lack logs of "
           "their county\n",
           mean, (long long)most, count_lonely(w));
}
