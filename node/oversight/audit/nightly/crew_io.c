#include "node/oversight/audit/nightly/crew_io.h"

#include "proto/base.h"
#include <pthread.h>
#include <stdatomic.h>

#include "node/oversight/audit/trail/night.h"

enum { FACTS_IN_MEMORY = 512 * 1024 /* total for all threads */, RECENT_FACTS = 256 };

struct crew {
    struct read_plan *plan;
    crew_job *job;
    void *ctx;
    size_t size;
    struct crew_hand *hands;
    atomic_size_t next;
    atomic_bool has_failed;
};

struct crew_hand {
    struct crew *crew;
    pthread_t thread;
    struct charters charters;
    struct sorter *facts; /* NULL until this worker keeps its first fact */
    /* A cache for dropping duplicate facts, indexed by the first byte of the key. */
    struct trail_fact recent[RECENT_FACTS];
    enum status trouble;
    int error;
};

/* Duplicates are common, because the decisions of one order all refer to the same few visits
 * and answers. */
enum status
crew_keep(struct crew_hand *hand, const struct trail_fact *fact)
{
    struct trail_fact *before = &hand->recent[fact->key[0]];
    if (night_is_redundant(before, fact)) {
        return STATUS_OK;
    }
    *before = *fact;
    if (hand->facts == NULL) {
        hand->facts = sorter_open(FACTS_IN_MEMORY / hand->crew->size, NULL);
    }
    return sorter_add(hand->facts, fact);
}

struct charters *
crew_charters(struct crew_hand *hand)
{
    return &hand->charters;
}

static void *
run_worker(void *ctx)
{
    struct crew_hand *hand = ctx;
    struct crew *crew = hand->crew;
    enum status st = STATUS_OK;
    for (size_t i; st == STATUS_OK && !crew->has_failed &&
                   (i = crew->next++) < crew->plan->sources->count;) {
        if (hand == crew->hands) {
            crew->plan->work->place->done = i;
        }
        st = crew->job(crew->ctx, hand, i);
    }

    if (hand->facts != NULL) {
        /* Sort on this thread, in parallel with the others. */
        THEN(st, sorter_spill(hand->facts));
    }

    hand->trouble = st;
    hand->error = errno;
    if (st != STATUS_OK) {
        crew->has_failed = true;
    }
    return NULL;
}

enum status
crew_run(struct read_plan *plan, crew_job *job, void *ctx)
{
    struct crew crew = {.plan = plan, .job = job, .ctx = ctx, .size = plan->work->threads};
    size_t begun = 0;
    assert(crew.size > 0);
    crew.hands = xcalloc(crew.size, sizeof *crew.hands);
    for (size_t i = 0; i < crew.size; i++) {
        crew.hands[i].crew = &crew;
        crew.hands[i].charters.store = plan->store;
    }

    while (crew.size > 1 && begun < crew.size && begun < plan->sources->count &&
           pthread_create(&crew.hands[begun].thread, NULL, run_worker, &crew.hands[begun]) ==
               0) {
        begun++;
    }

    if (begun == 0) {
        (void)run_worker(crew.hands);
    }

    enum status st = STATUS_OK;
    int error = 0;
    for (size_t i = 0; i < crew.size; i++) {
        struct crew_hand *hand = &crew.hands[i];
        if (i < begun) {
            (void)pthread_join(hand->thread, NULL);
        }
        if (hand->facts != NULL) {
            sorter_join(plan->facts, hand->facts);
        }
        if (st == STATUS_OK) {
            st = hand->trouble;
            error = hand->error;
        }
        charters_free(&hand->charters);
    }

    free(crew.hands);
    errno = error;
    return st;
}
