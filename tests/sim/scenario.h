/* scenario.h: runs a world from beginning to end. */
#ifndef TESTS_SIM_SCENARIO_H
#define TESTS_SIM_SCENARIO_H

#include "tests/sim/world.h"

enum { SETTLE_MS_MAX = 900 * 1000 }; /* limit for I7; the time that was needed is reported */

struct sim_options {
    const char *scenario; /* "mixed": chosen by the seed */
    uint64_t seed;
    int nodes; /* 0: chosen by the seed */
    int64_t delay_ms;
    bool trace, verbose;
    bool keep_trace; /* keep the trace even if nothing fails */
};

/* The figures of one run, for the sums of a sweep. */
struct sim_result {
    uint64_t seed, frames, frames_lost, bytes, events, crashes, restores, forks, adopted;
    int64_t settled_ms, simulated_ms, revoked_ms;
    uint64_t happened[HAPPENED_COUNT];
    char scenario[16];
};

/* Run one seed. Does not return if an invariant is broken. */
void scenario_run(const struct sim_options *o, struct sim_result *out);
bool scenario_known(const char *name);

/* ---- parts, for the scenario files ---- */

void world_begin(struct world *w, const struct sim_options *o, const char *scenario,
                 int members, int extra_nodes, int witnesses);
void world_end(struct world *w);
/* Let time pass. */
void world_run(struct world *w, int64_t until_ms);
void world_check(struct world *w);
/* End every fault. */
void world_heal(struct world *w);
/* Run until every honest node has everything (I7). Returns how long that took. */
int64_t world_settle(struct world *w, int64_t most_ms, bool cosigned);

/* Must this node have everything at the end? */
bool world_counts(const struct world *w, int node);

void scenario_storm(struct world *w, const struct sim_options *o);
void scenario_fork(struct world *w, const struct sim_options *o);
void scenario_spread(struct world *w, const struct sim_options *o);
void scenario_city(struct world *w, const struct sim_options *o);
void scenario_idle(struct world *w, const struct sim_options *o);
void scenario_heads(struct world *w, const struct sim_options *o);

#endif
