/* publish/daemon/dispatch.c: publishes imported reports in all networks, in one transaction.
 *
 * Call "publish": a blob for each report (hr.Report, packed), args
 * {network?, reports: [{withdraw, whole, unsays?, sent, numbers?, uncoded?, again?}]}.
 * A report with `pending` (and `retried`) waits at the caller, and gets no answer (pending.h).
 * With `owner` and `arrived` it gets a stand-in (stand_in.h).
 * One with `misread` is withdrawn (misread.h), and gets no answer either.
 * A report's `institution` may name a hosted clinic.
 * `numbers` are the hospital's own numbers of the patient.  A merge of patients is a report
 * that has only a patient, to whom the results belong now, and `merge`: {numbers, identifiers:
 * [[type, value]], name, retired, sure} of the old patient.  The answer follows the commit and
 * has one object for each report, in order.  With the argument `atomic`, nothing is committed
 * unless every report is taken; the others then have the outcome "rolled_back".
 * A report that waited or was misread has `sizes`, as targets_log_sizes gave them at the time.
 * On a node with several networks, `message` has the arguments of the call "quarantine" for
 * the original message, which is the last `bytes` of the blob (outbox.h).
 * With the argument `alone`, the caller visits each network itself, and this call is for one.
 */

#include "node/results/publish/daemon/targets.h"

#include "node/results/publish/daemon/outbox.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/publish/outcome.h"

struct dispatch {
    struct job job;
    struct call call; /* its blobs and arguments stay valid until sink->done is called */
    struct call_sink *sink;
    bool rolled_back; /* whether an `atomic` call failed because a report was not accepted */
    size_t count;
    struct publish_run runs[]; /* one per network, starting with targets_lead() */
};

/* Ranks a report's outcomes in different networks.  The sender is told the one with the highest
 * weight. */
enum weight {
    WEIGHT_ELSEWHERE,
    WEIGHT_UNCHANGED,
    WEIGHT_QUEUED,
    WEIGHT_UNNAMED,
    WEIGHT_SETTLED,
    WEIGHT_NEW,
    WEIGHT_CHANGE,
    WEIGHT_NEEDS_PERSON
};

static enum weight
weight_of(const struct publish_run *run, const struct said_of *said)
{
    if (said->relocation == OBSTACLE_OTHER_HOST) {
        return WEIGHT_UNCHANGED;
    }
    if (said_needs_person(said)) {
        return WEIGHT_NEEDS_PERSON;
    }

    switch ((int)said->result.outcome) {
    case PUBLISH_NOT_FED:
    case PUBLISH_LEFT:
        return WEIGHT_ELSEWHERE;
    case PUBLISH_WAITS:
        return said->result.contradicts ? WEIGHT_CHANGE : WEIGHT_UNCHANGED;
    case PUBLISH_QUEUED:
        return WEIGHT_QUEUED;
    case PUBLISH_NO_IDENTIFIER:
        return WEIGHT_UNNAMED;
    case PUBLISH_REPEAT:
        return run->takes_new ? WEIGHT_SETTLED : WEIGHT_UNCHANGED;
    case PUBLISH_STEPS:
        return said->result.corrected + said->result.withdrawn + said->moved > 0 ? WEIGHT_CHANGE
                                                                                 : WEIGHT_NEW;
    default:
        return WEIGHT_SETTLED;
    }
}

static const struct said_of *
outcome_of(const struct dispatch *dispatch, size_t index)
{
    const struct publish_run *best = dispatch->runs;
    for (const struct publish_run *run = best + 1; run < dispatch->runs + dispatch->count;
         run++) {
        if (weight_of(run, &run->said[index]) > weight_of(best, &best->said[index])) {
            best = run;
        }
    }
    return &best->said[index];
}

/* Publish the call's reports.  Each report goes to all networks before the next one does,
 * because the networks consult each other's state. */
static enum status
write_reports(struct store_txn *txn, void *ctx)
{
    struct dispatch *dispatch = ctx;
    const bool is_atomic = json_flag(dispatch->call.args, "atomic");
    bool is_spoiled = dispatch->rolled_back = false;

    for (struct publish_run *run = dispatch->runs; run < dispatch->runs + dispatch->count;
         run++) {
        run->to_outbox = outbox_is_needed(run->network, txn, dispatch->count > 1);
        if (!run->to_outbox && outbox_has_opt_out(run->network, txn)) {
            return STATUS_NOT_YET;
        }
        TRY(publish_run_begin(run, txn));
    }

    for (size_t i = 0; i < dispatch->call.blob_count; i++) {
        for (size_t k = 0; k < dispatch->count; k++) {
            TRY(publish_run_add(&dispatch->runs[k], i));
            TRY(dispatch->runs[k].said[i].is_for_outbox ? outbox_put(&dispatch->runs[k], i)
                                                        : STATUS_OK);
        }
        is_spoiled |= is_atomic && !said_is_taken(outcome_of(dispatch, i));
    }

    dispatch->rolled_back = is_spoiled;
    for (struct publish_run *run = dispatch->runs; run < dispatch->runs + dispatch->count;
         run++) {
        if (dispatch->rolled_back) {
            /* The transaction is aborted and its other jobs run again, so forget the cached
             * sender. */
            publishing_in(run->network)->fed = (struct fed){.step = 0};
        } else {
            TRY(publish_run_finish(run));
        }
    }
    return dispatch->rolled_back ? STATUS_REFUSED : STATUS_OK;
}

static void
tell_failure(const struct dispatch *dispatch, enum status st)
{
    char why[ENGINE_ROOM_CHARS];
    const char *reason = engine_why(dispatch->runs->network->engine, st, why);
    for (const struct publish_run *run = dispatch->runs; run < dispatch->runs + dispatch->count;
         run++) {
        publishing_in(run->network)->fed = (struct fed){.step = 0};
        if (run->journal_lost || run->paused) {
            reason = run->paused ? settings_paused_text() : engine_journal_lost_text();
        }
    }
    engine_note(dispatch->sink, CALL_NOT_STORED, "{s:s}", "why", reason);
}

static void
publish_done(void *ctx, enum status st)
{
    struct dispatch *dispatch = ctx;
    struct call_sink *sink = dispatch->sink;
    const bool answered = st == STATUS_OK || (st == STATUS_REFUSED && dispatch->rolled_back);
    if (!answered) {
        tell_failure(dispatch, st);
    }

    for (size_t i = 0; answered && i < dispatch->call.blob_count; i++) {
        const struct said_of *said = outcome_of(dispatch, i);
        if (said->pending) {
            continue;
        }
        if (dispatch->rolled_back && said_is_taken(said)) {
            engine_answer(sink,
                          json_pack("{s:s,s:s}", "outcome",
                                    record_outcome_name(RECORD_ROLLED_BACK), "reason", ""));
        } else {
            said_answer(dispatch->runs, sink, said);
        }
    }

    for (struct publish_run *run = dispatch->runs; run < dispatch->runs + dispatch->count;
         run++) {
        if (st == STATUS_OK && run->held) {
            parts_changed_now(run->network, CHANGED_RESTRICTED);
        }
        free(run->said);
    }

    free(dispatch);
    sink->done(sink->ctx, answered ? 0 : 2);
}

static void
add_run(struct dispatch *dispatch, struct network *network)
{
    const bool is_named =
        acting_names_network(dispatch->call.args) && !json_flag(dispatch->call.args, "alone");
    dispatch->runs[dispatch->count] = (struct publish_run){
        .network = network,
        .call = &dispatch->call,
        .said = xcalloc(dispatch->call.blob_count + 1, sizeof(struct said_of)),
        .takes_new = is_named ? dispatch->count == 0 : targets_is_fed(network)};
    dispatch->count++;
}

/* Handle the RPC "publish".  If the named network cannot publish, or no network can, the call
 * fails, so that the sender keeps its reports. */
static void
on_publish(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    struct network *lead = targets_require_lead(engine, call, sink), *end = targets_end(engine);
    if (lead == NULL) {
        return;
    }

    bool has_other = false;
    for (struct network *network = engine->networks; network < end; network++) {
        has_other |=
            network != lead && engine_can_publish(network) && !acting_names_network(call->args);
    }
    if (!has_other && !engine_may_publish(lead, sink)) {
        return;
    }

    struct dispatch *dispatch = xcalloc(1, sizeof *dispatch + (size_t)(end - engine->networks) *
                                                                  sizeof *dispatch->runs);
    dispatch->call = *call;
    dispatch->sink = sink;
    if (targets_includes(lead)) {
        add_run(dispatch, lead);
    }

    for (struct network *network = engine->networks; network < end; network++) {
        if (network != lead && targets_includes(network) && !json_flag(call->args, "alone")) {
            add_run(dispatch, network);
        }
    }

    assert(dispatch->count > 0);

    uint64_t bytes = 4096;
    for (size_t i = 0; i < call->blob_count; i++) {
        bytes += 2 * dispatch->count * (publish_packed_report(call, i).count + 1024);
        /* Reserve space for the other networks' outboxes, which also hold the attachments. */
        bytes += (dispatch->count - 1) * call->blobs[i].count;
    }

    engine_write(engine, &dispatch->job, STORE_PUBLISH, bytes, write_reports, publish_done,
                 dispatch);
}

static const struct part_call calls[] = {{"publish", .engine = on_publish, .for_clinics = true},
                                         {0}};

const struct part engine_publish_part = {.calls = calls};
