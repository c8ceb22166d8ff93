/* state.h: the daemon's state for look-ups, which the files of this feature share. */
#ifndef NODE_ENGINE_LOOKUP_STATE_H
#define NODE_ENGINE_LOOKUP_STATE_H

#include "node/core/engine/parts.h"
#include "node/exchange/lookup/asked.h"
#include "node/exchange/lookup/lookup.h"
#include "node/exchange/lookup/patience.h"

/* struct unlinked caches the members that continue in a log which the members document does not
 * list, and counts the "uncovered" members, whose digests are some hours old. */
enum { UNLINKED_MAX = 16 };
struct unlinked {
    int64_t at_ms; /* when this list was last computed; 0 if never */
    size_t count;
    char at[UNLINKED_MAX][INSTITUTION_CHARS_MAX + 1];
    size_t uncovered_count;
    /* Of the members with outdated digests, the one whose digests end last. */
    char uncovered[INSTITUTION_CHARS_MAX + 1];
    /* the time at which the digests of `uncovered` end */
    int64_t uncovered_s;
};

struct lookups {
    struct lookup_run *runs; /* the look-ups that are under way */
    int64_t due_saved_ms;    /* when receipt.c last looked for receipts to store as due */
    /* The job that stores the due receipts.  Its `write` is NULL while it is not queued. */
    struct job due_job;
    int64_t visit_unstated_s; /* when a program last stated no kind of visit for an order */
};

struct lookups_network {
    struct lookup_counts counts; /* cached counts of cosignatures under the current charter */
    struct receipts *receipts;   /* NULL until the store has been read */
    struct patience patience;    /* the adaptive timeout of each member */
    /* the number of records, and of listings with keys, received in answers to look-ups */
    uint64_t records_given;
    uint64_t bytes_given;  /* total size of the records received in those answers */
    struct screen *screen; /* the cached list of sensitive tests (sensitive_filter.h) */
    struct unlinked unlinked;
    /* The cached result of witness_routes_delay_s, and when it was computed. */
    int64_t unheard_s, unheard_at_s;
    struct asked asked;         /* requests to each member since the start, and results used */
    struct places_here *places; /* NULL until places.c first needs it */
};

extern const struct part engine_receipt_part; /* the part that owns the look-up state */

static inline struct lookups *
lookups_of(const struct engine *engine)
{
    return engine_state(engine, &engine_receipt_part);
}

static inline struct lookups_network *
lookups_in(const struct network *network)
{
    return network_state(network, &engine_receipt_part);
}

#endif
