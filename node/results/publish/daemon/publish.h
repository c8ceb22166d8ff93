/* publish/daemon/publish.h: publishes the reports of a call (dispatch.c) in one network. */
#ifndef NODE_PUBLISH_DAEMON_PUBLISH_H
#define NODE_PUBLISH_DAEMON_PUBLISH_H

#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/merge.h"
#include "node/results/publish/obstacle.h"

/* What became of one report, or of one merge of patients. */
struct said_of {
    enum status status;
    struct publish_result result;
    bool pending, refilled;
    bool keeps_values; /* whether it only published the same values again */
    bool reassigns;    /* whether it withdrew the same report of another patient */
    bool noted;        /* whether the message states whom a patient number belongs to */
    bool merged;       /* whether the message was a merge of patients; see `merge` */
    enum merge_outcome merge;
    size_t moved;
    bool opts_out;
    /* If `is_for_outbox`, the caller passes the report to outbox_put.  With `only_changes`, it
     * may then only change published results. */
    bool is_for_outbox, only_changes;
    /* whether a user gave `huren move` a local patient number */
    bool typed_number;
    enum obstacle relocation;
    char other_host[INSTITUTION_CHARS_MAX + 1];
};

/* The publication of one call's reports in one network.  The caller sets the fields up to
 * `from_outbox`, and zeroes the others. */
struct publish_run {
    struct network *network;
    const struct call *call;
    struct said_of *said; /* the outcome of each blob of `call` */
    bool takes_new;       /* if false, only reports already published here are changed */
    bool to_outbox, from_outbox;

    struct store_txn *txn;
    struct publisher *publisher;
    bool journal_lost;
    /* Whether any input of the node is paused, and whether this call's input is
     * (journal/settings.h). */
    bool any_paused, paused;
    uint64_t appended_before;
    bool held; /* whether a report's step was restricted, or a restricted record was rebuilt */
};

/* Begin a run, add report `index`, and finish the run.  If any of these fails, abort the
 * transaction.  The failure of a single report goes into run->said instead. */
MUST_USE enum status publish_run_begin(struct publish_run *run, struct store_txn *txn);
MUST_USE enum status publish_run_add(struct publish_run *run, size_t index);
MUST_USE enum status publish_run_finish(struct publish_run *run);

/* Whether the message was accepted, so that the node now has its content. */
bool said_is_taken(const struct said_of *said);
/* Does the message belong in the quarantine, and for which obstacle, if any?  An unknown
 * patient does not count as needing a person: the importer keeps that report itself. */
bool said_needs_person(const struct said_of *said);
enum obstacle said_obstacle(const struct said_of *said);
/* Send the caller the JSON object with one report's outcome and reason. */
void said_answer(const struct publish_run *run, struct call_sink *sink,
                 const struct said_of *said);

#endif
