/* publish/planner/state.h: what the stages of plan_make share. */
#ifndef NODE_PUBLISH_PLANNER_STATE_H
#define NODE_PUBLISH_PLANNER_STATE_H

#include "node/results/clinical/culture.h"
#include "node/results/clinical/part.h"
#include "node/results/clinical/presence.h"
#include "node/results/publish/culture_version.h"
#include "node/results/publish/plan.h"
#include "proto/base.h"

/* What a message does to a published result. */
enum fate {
    LEFT,      /* the message neither repeats, replaces nor withdraws the result */
    SAME,      /* the message repeats the result, with nothing worth a new entry */
    NEWS,      /* an update that itself needs no recall, such as a later status */
    CHANGED,   /* the message's version replaces the result */
    OVERTAKEN, /* the result is dropped, because other results supersede it */
    GONE,      /* the result is withdrawn */
    VACATED    /* the row never had a result, and leaves its entry without a notice */
};

static const uint32_t NOWHERE = UINT32_MAX;

struct leaf_plan;

/* A published result and its fate.  `said_by` is the index of the same result in the message,
 * or NOWHERE. */
struct row {
    struct leaf_plan *leaf;
    struct result r;
    enum fate fate;
    uint32_t said_by;
    bool is_vacant;    /* whether neither the row nor another version of it has a result */
    bool is_separated; /* whether the message's version only lacks what was another row's */
    bool doubted;      /* whether the result is to be marked as doubtful */
    bool is_contested; /* whether it also gets the note that another value stands beside it */
};

/* The planner's state for one published entry of this node. */
struct leaf_plan {
    const struct standing *at;
    struct version version;
    struct row *rows;
    size_t count;
    bool is_revised; /* whether the entry has a changed culture, which needs a recall */
    bool takes_new;  /* whether the message's new results join this entry's culture */
    bool is_divided; /* whether the message takes its own rows out of a pooled entry */
};

struct planner {
    const struct plan_input *in;
    const Hr__Report *report; /* the incoming message's report */
    struct version version;
    struct report_arena *arena;
    struct leaf_plan *leaves;
    /* The published results of all leaves.  The message can refer only to the first `meant` of
     * them. */
    struct row *rows;
    size_t row_count, meant;
    bool *is_new;  /* for each result of the message: it is still to be published as new */
    bool *doubted; /* for each result of the message: it is to be published as doubtful */
    size_t new_count;
    const bool *reissues; /* planner_find_reissues of the message */
    /* The culture rows that parallel the first `meant` of `rows`, and the message's results,
     * index for index. */
    struct culture_version current, delivered;
    bool omits;       /* a result becomes doubtful because the message leaves it out */
    uint64_t revised; /* a leaf that `is_revised` or is newly contested, or NO_LEAF */
    uint32_t reason;
    struct plan *out;
};

static inline struct result
said_by(const struct planner *planner, size_t index)
{
    return (struct result){planner->report, planner->report->items[index]};
}

/* Count the results of a leaf whose fate lies between `first` and `last`, inclusive. */
static inline size_t
count(const struct leaf_plan *leaf, enum fate first, enum fate last)
{
    size_t found = 0;
    for (size_t j = 0; j < leaf->count; j++) {
        found += leaf->rows[j].fate >= first && leaf->rows[j].fate <= last;
    }
    return found;
}

/* ---- matching.c ---- */

/* How alike two results must be. */
enum likeness {
    /* Like VERY_SAME, with equal values too.  This tells a rerun test from the withdrawn row
     * beside it. */
    SAME_VALUE,
    VERY_SAME,     /* the same test of one order, observed at the same time */
    ECHO,          /* like OTHER_CHANNEL, with agreeing values too */
    OTHER_CHANNEL, /* the same result, as another program names it */
};

/* Match the message's results with the published rows, setting each row's `said_by` and
 * planner->is_new. */
void planner_match_all(struct planner *planner);

bool planner_is_like(const struct result *said, const struct result *stands, enum likeness how);

/* Mark a published result as doubtful, because a withdrawal may or may not refer to it.
 * Nothing happens if the message has a match for the result, is too old to withdraw it, or was
 * polled from the result's own database. */
void planner_doubt(struct planner *planner, struct row *row);

/* Mark as doubtful the results that an unmatched withdrawal may refer to, since its collection
 * time may be wrong.  Results that were reported before that collection time are spared. */
void planner_doubt_other_times(struct planner *planner, const struct result *said);

/* ---- arrival.c ---- */

/* The version of an entry.  A record that waited was stored with its arrival as the time of
 * sending, which says nothing about another program's times. */
struct version planner_entry_version(const struct plan_input *in, const struct standing *entry);

/* Return whether the message arrived after a published result (VERSION_NEWER) or before it.
 * VERSION_UNKNOWN means that it waited, and may have arrived first. */
enum version_order planner_arrival_order(const struct plan_input *in,
                                         const struct standing *entry,
                                         const struct result *stands);

/* Whether an earlier withdrawal covers the result `said`.  The message is then taken to refer
 * to that withdrawn result. */
bool planner_is_known_withdrawn(const struct planner *planner, const struct result *said);

/* Whether an earlier withdrawal takes this version of a result, or makes it doubtful.  With
 * `surely`, a withdrawal that is dated before it or may mean another draw does not count. */
bool planner_is_reached(const struct plan_input *in, const struct result *result,
                        const struct version *version, bool surely);

/* Whether the message gives this result a value, which it does not withdraw itself. */
bool planner_states_value(const struct publish_message *message, const struct result *said);

/* Return for each earlier withdrawal whether `report` reissues what it took.  NULL: there is no
 * withdrawal, or the arena is full. */
const bool *planner_find_reissues(const struct planner *planner, const Hr__Report *report,
                                  const struct version *version);

/* Return the earlier withdrawal that takes this version of a result, or NULL.  If no time
 * orders them, it takes neither a later arrival whose value is known to differ, nor the values
 * that such a reissue repeats.  `reissues` is planner_find_reissues of the result's report, and
 * `is_current` says that a version of the result is published. */
const struct withdrawal *planner_find_withdrawal(const struct plan_input *in,
                                                 const struct result *result,
                                                 const struct version *version,
                                                 const struct delay *delay,
                                                 const bool *reissues, bool is_current);

/* ---- versions.c ---- */

/* Return a copy of `report` in which result `index` is doubtful, and has the note that its
 * report has two values.  The note makes the entry differ, so that its users get a
 * notice. */
const Hr__Report *planner_contested(struct planner *planner, const Hr__Report *report,
                                    size_t index);

/* Whether the withdrawal in the message takes a published result.  One that it spares although
 * it reaches it (plan_spares) becomes doubtful. */
bool planner_withdraws(struct planner *planner, struct row *row);

/* Set the fate of the published rows that match result `index` of the message. */
void planner_decide(struct planner *planner, size_t index);

/* Return whether the message's version of a result is older or newer than the published row
 * `row`. */
enum version_order planner_compare_versions(const struct planner *planner,
                                            const struct result *said, const struct row *row);

/* Whether the leaf is marked because another hospital disputes it.  Resending the same values
 * does not clear that mark. */
bool planner_is_disputed(const struct leaf_plan *leaf);

/* Whether a polled database has dropped the attachments of its published report.  A database
 * always delivers all that it has, while other messages may omit files. */
bool planner_removes_files(const struct planner *planner, const Hr__Report *stands);

/* Whether the importer derived this examination's item from its name, without a code map row.
 * Each release recognizes more names, so a report that is merely resent keeps its published
 * items. */
bool planner_is_read_from_name(const struct planner *planner, const Hr__Item *item);

/* ---- pooled.c ---- */

/* Whether the message is a table's, and `stands` is what an earlier release made of one. */
bool pooled_may_be(const struct planner *planner, const Hr__Report *stands);

/* Whether `said` states the value or texts of `stands`, which may have other texts besides. */
bool pooled_repeats(const struct result *said, const struct result *stands);

/* Match the unmatched results with rows that were published under another row's title. */
void pooled_match(struct planner *planner);

/* Whether `said` corrects or voids a row whose report time may be that of another row. */
bool pooled_hides_time(const struct planner *planner, const struct result *said,
                       const struct row *row);

/* Return CHANGED if `said` mends a wrong time point, and NEWS if it only separates a
 * result from the other rows.  Otherwise return LEFT. */
enum fate pooled_judge(const struct planner *planner, const struct result *said,
                       struct row *row);

/* Let each unchanged result of the message name the fingerprint that it had in a pooled entry.
 * A later recall of that entry, for another result, then finds this one unchanged. */
void pooled_keep_prints(struct planner *planner);

/* ---- vacancies.c ---- */

/* Set `is_vacant` of the published rows.  Vacate those that the message cancels or gives their
 * first result, which is then new like an added test. */
void planner_vacate(struct planner *planner);

/* ---- neighbours.c ---- */

/* Whether `said` has no time point, although its draw has a value after a meal. */
bool neighbours_may_be_fed(const struct planner *planner, const struct result *said);

/* Contest a new value and a published one that were collected within minutes. */
void neighbours_contest(struct planner *planner);

/* ---- cultures.c ---- */

/* Work out each culture's next version, and set `said_by` of the rows that the message repeats.
 */
void planner_match_cultures(struct planner *planner);

/* Return the leaf that has the culture of result `index` of the message, or NULL. */
const struct leaf_plan *planner_culture_leaf(const struct planner *planner, size_t index);

/* Carry out the next versions: set the fates of omitted rows, mark the leaves whose culture has
 * changed, and append the rows that stay to planner->report. */
void planner_revise_cultures(struct planner *planner);

/* ---- entries.c ---- */

/* Turn the fates into the steps of planner->out. */
MUST_USE enum status planner_emit(struct planner *planner);

#endif
