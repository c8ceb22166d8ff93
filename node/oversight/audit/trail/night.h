/* audit/trail/night.h: what an audit of the new entries alone may conclude, and what it carries
 * over to the next audit.
 *
 * Such a partial audit reports only what a full audit would report too.  In particular, an
 * entry that seems missing may be in the part of a log that was not read.  A closing compares
 * whole months, together with all facts of other months that have the same keys.  Pure.
 */
#ifndef NODE_AUDIT_TRAIL_NIGHT_H
#define NODE_AUDIT_TRAIL_NIGHT_H

#include "node/oversight/audit/trail/trail.h"

enum { TRAIL_ASIDE_MAX = 32, TRAIL_MONTHS_MAX = 1200 };
enum {
    REMINDED_MONTHS = 12
}; /* For this many months, closings re-examine what a closed month left undecided. */

/* The totals that a closing computes for one hospital and month. */
struct night_sums {
    struct night_cases {
        uint64_t count[TRAIL_STATES];
        uint32_t by_item, by_department; /* sums of trail_checksum */
    } cases;
    uint64_t outcomes, asked, unanswered;
    bool undecided; /* whether a finding depends on entries that the log does not have yet */
};

struct night_closing {
    int32_t due, due_before; /* the last final month, now and at the previous closing */
    /* True if the logs are read only up to the time when month `due` became final, and another
     * closing follows at once. */
    bool is_interim;
    bool (*is_open)(void *ctx, int32_t month);
    /* Called for each fact, in sorted order. */
    void (*fact)(void *ctx, const struct trail_fact *fact);
    /* Adds to the sums of an open month. */
    void (*sum)(void *ctx, const char *hospital, int32_t month, const struct night_sums *sums);
    /* Returns the night_sums.outcomes that was recorded for a hospital's closed month. */
    uint64_t (*outcomes)(void *ctx, const char *hospital, int32_t month);
    void *ctx;
};

struct night_options {
    const struct night_closing *closing; /* NULL if only the new entries are compared */
    /* Takes each fact that the next audit must compare again.  May be NULL. */
    void (*carry)(void *ctx, const struct trail_fact *fact);
    void *ctx;
};
/* Set the trail up for a nightly audit.  Call this before the first trail_fact. */
void night_begin(struct trail *trail, const struct night_options *options);
/* Whether a partial audit has any use for this fact. */
bool night_compares(const struct trail_fact *fact);
/* Whether facts of this topic go into the keys file when their month closes. */
bool night_is_indexed(const struct trail_fact *fact);
/* Whether a reader must have seen earlier look-ups or heads to give this fact correctly.  It
 * gives any other fact during the fact's own entry, and needs at most the earlier decisions of
 * the same look-up. */
bool night_needs_context(const struct trail_fact *fact);
/* From now on, let the log reader `part` omit facts that need no context.  That saves unpacking
 * nearly all entries, so none of the remaining ones may be malformed. */
void night_skim(struct trail *part);
/* Whether a comparison learns nothing from `fact` after it has seen `before`. */
bool night_is_redundant(const struct trail_fact *before, const struct trail_fact *fact);
/* Whether `count` facts that share a key can give a finding.  `alike` says that they all have
 * the same digest. */
bool night_may_conflict(enum trail_topic topic, uint64_t count, bool alike);

/* The state of a log's reader after the last entry, apart from the dates, which are saved
 * separately. */
struct night_state {
    struct trail_saved saved;
    struct replay_state documents;
    struct trail_fact last_decided;
    size_t undetermined_count;
    /* The "could not tell" findings.  Their pointer members are not valid. */
    struct trail_finding undetermined[TRAIL_ASIDE_MAX];
};
/* Save and restore a log reader's night_state and dates, like trail_part_save and
 * trail_part_restore. */
const struct clock_runs *night_save(const struct trail *part, struct night_state *out);
void night_restore(struct trail *part, const struct night_state *state,
                   const struct clock_runs *dates);
/* Have the log reader `part` replay decisions only from the first entry that `state` left
 * undetermined or had not read. */
void night_skip_replayed(struct trail *part, const struct night_state *state);
/* Whether the log reader `part` has left as many entries undetermined as `state`, for the same
 * reasons. */
bool night_leaves_the_same(const struct trail *part, const struct night_state *state);
/* Prepare the log reader `part` for a jump: it then emits the facts of the following entries at
 * once, whatever it read before.  Also call this after the last entry. */
MUST_USE enum status night_seek(struct trail *part);

#endif
