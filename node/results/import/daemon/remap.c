/* import/daemon/remap.c: schedules the worker that applies changed mappings to the published
 * reports (import/remap_job.h), and raises the tasks about that work. */
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/codemap_io.h"
#include "node/results/import/remap_job_io.h"
#include "node/results/import/review/files_io.h"
#include "node/results/publish/daemon/meanings.h"
#include "proto/timer.h"
#include "store/cursor.h"

/* A page begins its job itself.  After `huren map`, the operator has time to read its preview,
 * and to undo the change or make further ones.  An editor only has to finish writing. */
enum { LOOK_MS = 1000, AFTER_COMMAND_MS = 45 * 1000, AFTER_EDITOR_MS = 3000 };

struct remap_state {
    int64_t looked_ms;
    int64_t superseded_ms; /* since when a new job is due; 0: none is */
    int64_t stamp, stamped_ms;
    bool is_edited; /* codemap_is_edited at this stamp */
    bool is_due;
};

extern const struct part engine_remap_part;

/* What the networks need, all taken together. */
struct needs {
    bool at_once, new_job, remapping;
};

static enum status
add_needs(const struct network *network, struct store_txn *txn, const json_t *jobs,
          int64_t stamp, struct needs *needs)
{
    struct meanings meanings;
    TRY(meanings_read(network, txn, &meanings));
    const struct remap_facts facts = {
        .mappings = (int64_t)meanings.mappings,
        .updated_s = (int64_t)meanings.updated_s,
        .stamp = stamp,
        .is_remapped = meanings.is_remapped,
        .has_unexplained = store_kv_any(txn, SPACE_UNCODED, network->name) == STATUS_OK};

    const struct remap_job job = remap_job_of(jobs, network->name);
    const bool is_superseded = remap_job_is_superseded(&job, &facts);
    needs->at_once |= remap_job_is_running(&job) || job.updated_s != facts.updated_s;
    needs->new_job |= is_superseded;
    needs->remapping |= is_superseded && facts.is_remapped;
    return STATUS_OK;
}

static enum status
read_needs(struct engine *engine, int64_t stamp, struct needs *out)
{
    struct store_txn *txn;
    TRY(store_begin_read(engine->store, &txn));
    json_auto_t *jobs = remap_file_read(engine->path, REMAP_JOBS);
    enum status st = STATUS_OK;
    *out = (struct needs){.at_once = json_flag(jobs, "retries")};
    for (size_t i = 0; i < engine->network_count; i++) {
        if (engine->networks[i].current_key != NULL) {
            THEN(st, add_needs(&engine->networks[i], txn, jobs, stamp, out));
        }
    }
    store_abort(txn);
    return st;
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct remap_state *state = engine_state(engine, &engine_remap_part);
    if (!engine->daemon || !timer_every(&state->looked_ms, now_ms, LOOK_MS)) {
        return;
    }

    const int64_t stamp = review_stamp(engine->path);
    if (stamp != state->stamp || state->stamped_ms == 0) {
        state->stamp = stamp;
        state->stamped_ms = now_ms;
        state->is_edited = codemap_is_edited(engine->path);
    }

    struct needs needs;
    if (read_needs(engine, stamp, &needs) != STATUS_OK) {
        state->is_due = false; /* The status reports a store that cannot be read. */
        return;
    }
    if (!needs.new_job || state->superseded_ms == 0) {
        state->superseded_ms = needs.new_job ? now_ms : 0;
    }

    const bool has_rested =
        needs.remapping && state->is_edited
            ? now_ms - state->stamped_ms >= AFTER_EDITOR_MS
            : needs.new_job && now_ms - state->superseded_ms >= AFTER_COMMAND_MS;
    state->is_due = needs.at_once || has_rested;
}

static bool
has_work(const struct engine *engine)
{
    const struct remap_state *state = engine_state(engine, &engine_remap_part);
    return state->is_due;
}

/* ---- tasks ---- */

/* The page tells these tasks apart by `about`: "running", the edition whose losses are held, or
 * nothing. */
static void
warn_of_job(const struct remap_job *job, json_t *status)
{
    char edition[24];
    struct page text = {0};
    struct warning warning = {WARNING_SOON, "meanings", .command = "huren import --retry"};
    if (remap_job_is_running(job)) {
        warning.level = WARNING_WATCH;
        warning.about = "running";
        warning.advice = !job->compares_all;
        remap_job_put_counts(&text, job);
    } else {
        remap_job_put_unconfirmed(&text, job);
    }
    if (job->stage == REMAP_UNCONFIRMED && !job->only_adds) {
        snprintf(edition, sizeof edition, "%" PRId64, job->edition);
        warning.about = edition;
        warning.command = "huren import --retry --withdraw";
    }

    warning_raise(status, ENDS_ON("/todo/mappings"), warning, "%s", page_take(&text));
    free(text.bytes);
}

static void
warn_of_left_reports(const struct remap_job *job, json_t *status)
{
    json_auto_t *entries = json_array();
    for (size_t i = 0; i < job->left && i < REMAP_LEFT_NAMED; i++) {
        json_array_append_new(entries, json_integer(job->left_leaves[i]));
    }
    warning_raise(status, ENDS_ON("/todo/mappings"),
                  (struct warning){WARNING_SOON, "meanings_resend",
                                   .command = "huren import --retry", .entries = entries},
                  _("A change of meaning could not be applied to some published reports. "
                    "List them, and import those that it concerns again."));
}

static void
inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    struct meanings meanings;
    if (meanings_read(network, txn, &meanings) != STATUS_OK) {
        return;
    }

    json_auto_t *jobs = remap_file_read(network->engine->path, REMAP_JOBS);
    const struct remap_job job = remap_job_of(jobs, network->name);
    const bool is_open = remap_job_is_running(&job) || job.stage == REMAP_UNCONFIRMED;
    const bool is_undone =
        job.compares_all && job.stage == REMAP_UNCONFIRMED && !meanings.is_changed;
    if (is_open && !is_undone && job.mappings == (int64_t)meanings.mappings) {
        warn_of_job(&job, status);
    } else if (meanings.is_changed) {
        warning_raise(
            status, ENDS_ON("/todo/mappings"),
            (struct warning){WARNING_SOON, "meanings", .command = "huren import --retry"},
            _("The code map, a sensitive mark or a patient table has changed, and other "
              "hospitals still see the published reports as they were read before."));
    } else if (meanings.awaits_resending) {
        warn_of_left_reports(&job, status);
    }
}

const struct part engine_remap_part = {.state_bytes = sizeof(struct remap_state),
                                       .inspect = inspect,
                                       .worker = "remap",
                                       .has_work = has_work,
                                       .tick = on_tick};
