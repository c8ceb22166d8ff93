#include "node/exchange/recall/sweep.h"

#include "proto/base.h"

#include "crypto/tlog/origin.h"
#include "node/core/logs/walk.h"
#include "node/exchange/recall/proof.h"
#include "node/exchange/recall/recovery.h"
#include "node/exchange/recall/state.h"
#include "node/exchange/recall/sweep_rows.h"
#include "node/exchange/recall/use.h"
#include "node/exchange/recall/watch.h"
#include "proto/list.h"
#include "store/archive.h"

enum {
    PUBLISH_TAG = 0x0a,
    /* The approximate cost of checking one result, in entries or rows read. */
    RESULT_COST = RECALL_SCAN_ENTRIES / RECALL_SWEEP_ROWS
};

struct sweep_step {
    struct sweep *sweep;
    struct store_txn *txn;
    const struct recall_place *place;
    /* The state machine that queues the step's writes.  If NULL, the step writes directly in
     * `txn`. */
    struct recall_context *machine;
    int budget;
    unsigned writes;
    enum status failure; /* the failure that ends the step, or STATUS_OK */
};

/* ---- one result ---- */

static void
write_store(struct sweep_step *step, struct recall_store store)
{
    step->writes++;
    step->budget -= RESULT_COST;
    if (step->failure != STATUS_OK) {
        return;
    }
    if (step->machine == NULL) {
        step->failure = recall_apply(step->txn, step->place, &store);
    } else if (!recall_under_way(step->machine->r, &store)) {
        const bool queued = recall_write(step->machine, NULL, 0, &store) != NULL;
        step->sweep->writes += queued;
        step->failure = queued ? STATUS_OK : STATUS_BUSY;
    }
}

/* Return whether `st` is STATUS_OK, and pass a failure on to the state machine.  A missing
 * archive is not passed on, because recall_step reports that itself. */
static bool
check_read_status(const struct sweep_step *step, enum status st)
{
    if (st != STATUS_OK && step->machine != NULL &&
        store_archive_status(step->txn) == STATUS_OK) {
        step->machine->status = st;
    }
    return st == STATUS_OK;
}

static struct recall_store
store_action_for(enum recall_store_type type, const struct recall_row *result)
{
    struct origin origin;
    const bool named = origin_parse(text_view(result->origin), &origin) == STATUS_OK;
    return recall_store_of(type, named ? origin.institution : "", result->origin, result->leaf,
                           0);
}

static enum status
is_used(struct store_txn *txn, const char *network, const struct recall_row *result, bool *used)
{
    return recall_row_any(txn, network, RECALL_LEAF,
                          recall_row_of(RECALL_USE, "", result->origin, result->leaf), used);
}

/* Log the recall of a used result, if the local copy of the issuer's log shows one that is not
 * logged yet. */
static enum status
find_recall(struct sweep_step *step, const struct recall_row *result)
{
    uint64_t heard_ms;
    struct recall_store found = store_action_for(RECALL_STORE_FOUND, result);
    const enum status st = recall_known(step->txn, step->place->network, result->origin,
                                        result->leaf, &found.by, &found.what, &heard_ms);
    step->budget -= RESULT_COST;
    if (st == STATUS_OK && heard_ms == 0) {
        write_store(step, found);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* If `concern` gives a reason, resend the RELY message, and any open dispute, to a result's
 * issuer. An issuer that remembers them writes nothing; one that was restored from an old
 * backup learns again whom to notify and what to answer. */
static void
remind_issuer(struct sweep_step *step, const struct recall_row *result, struct concern concern)
{
    const struct recall_store remind = store_action_for(RECALL_STORE_REMIND, result);
    if (concern.due && !concern.heard) {
        write_store(step, remind);
    }

    const bool ours = strcmp(remind.who, step->place->institution) == 0;
    if (step->machine == NULL || ours || !(concern.heard || concern.doubted)) {
        return;
    }

    struct peer *peer = recall_peer_find(step->machine, remind.who);
    if (peer != NULL && peer->session != 0) {
        recall_send_rely(step->machine, peer->session, result->origin, result->leaf, "", false);
        if (concern.doubted) {
            (void)recall_send_doubt(step->machine, peer, result);
        }
    }
}

/* ---- a pass ---- */

/* List in *untold the results that entry `index` of a replicated log replaces, that were used
 * here, and whose recall is not logged yet. */
static enum status
read_untold(struct store_txn *txn, const char *network, uint32_t log, const char *origin,
            uint64_t index, struct recall_entry *untold)
{
    struct view bytes;
    struct recall_entry entry;
    untold->replaced_count = 0;
    TRY(store_entry_get(txn, log, index, &bytes));
    if (bytes.count == 0 || bytes.bytes[0] == PUBLISH_TAG) {
        return STATUS_OK;
    }

    const enum status st = recall_entry_read(bytes, &entry);
    for (size_t i = 0; st == STATUS_OK && i < entry.replaced_count; i++) {
        struct recall_row heard = recall_row_of(RECALL_HEARD, "", origin, entry.replaced[i]);
        bool used;
        const bool is_reissue = entry.reissues && i == 0;
        TRY(is_reissue ? recall_is_used(txn, network, origin, heard.leaf, &used)
                       : is_used(txn, network, &heard, &used));
        if (used && recall_row_get(txn, network, &heard) != STATUS_OK) {
            untold->replaced[untold->replaced_count++] = entry.replaced[i];
        }
    }
    return STATUS_OK;
}

/* Check entry position->by of a replicated publication log, and advance the position. */
static enum status
check_entry(struct sweep_step *step, const struct store_log *log, struct recall_row *position)
{
    struct recall_entry untold;
    step->budget--;
    TRY(read_untold(step->txn, step->place->network, log->id, position->origin, position->by++,
                    &untold));
    for (size_t i = 0; i < untold.replaced_count; i++) {
        const struct recall_row result =
            recall_row_of(RECALL_USE, "", position->origin, untold.replaced[i]);
        TRY(find_recall(step, &result));
    }
    return STATUS_OK;
}

/* Advance *use to the last use of its batch: adjacent uses of one report share that use's
 * stored row (use.h). */
static enum status
skip_batch(struct store_txn *txn, struct recall_row *use)
{
    struct store_own own;
    const enum status st =
        use->beside ? store_own_get(txn, use->exch_log, use->exch, &own) : STATUS_OK;
    return st == STATUS_NOT_FOUND ? store_own_next(txn, &use->exch_log, &use->exch) : st;
}

/* Check the first use of an exchange log at or after position->by, and advance the position. */
static enum status
check_use(struct sweep_step *step, const struct store_log *log, struct recall_row *position)
{
    /* Start just before the position.  For entry 0, that wraps to the end of the previous log
     * ID. */
    struct recall_row use = {.exch_log = log->id - (position->by == 0),
                             .exch = position->by - 1};
    const enum status st = recall_use_next(step->txn, step->place->network, RECALL_ALL, &use);
    if (st == STATUS_NOT_FOUND || (st == STATUS_OK && use.exch_log != log->id)) {
        position->by = log->size;
        return STATUS_OK;
    }
    TRY(st);
    TRY(skip_batch(step->txn, &use));
    position->by = use.exch + 1;
    return find_recall(step, &use);
}

/* Check a part of what is new in a log.  Return whether the log is finished. */
static bool
check_log(struct sweep_step *step, const struct store_log *log, const char *origin)
{
    struct recall_row position = recall_row_of(RECALL_SWEPT, "", origin, 0);
    const bool known = recall_row_get(step->txn, step->place->network, &position) == STATUS_OK;
    if (position.by == log->size) {
        return true;
    }

    /* Skip to the log's end rather than make new entries wait for years of old ones, or for an
     * offline archive.  A review covers what is skipped. */
    bool skips = known ? position.by > log->size : log->size > RECALL_SCAN_ENTRIES;
    const unsigned writes = step->writes;
    while (!skips && position.by < log->size && step->budget > 0) {
        const bool is_copy = step->sweep->phase == SWEEP_COPIES;
        skips = !check_read_status(step, is_copy ? check_entry(step, log, &position)
                                                 : check_use(step, log, &position));
    }

    if (skips) {
        write_store(step, recall_store_of(RECALL_STORE_SKIPPED, "", origin, 0, log->size));
        return true;
    }
    if (step->writes > writes) {
        return false; /* The next step reads this part again, after the commit. */
    }

    write_store(step, recall_store_of(RECALL_STORE_SWEPT, "", origin, 0, position.by));
    return position.by >= log->size;
}

/* Do the next piece of the phase SWEEP_COPIES or SWEEP_USES.  Returns STATUS_NOT_FOUND when the
 * phase has ended. */
static enum status
check_next_log(struct sweep_step *step)
{
    const bool copies = step->sweep->phase == SWEEP_COPIES;
    char origin[ORIGIN_CHARS_MAX + 1];
    struct store_log log;
    struct origin parsed;
    strcpy(origin, step->sweep->log);
    TRY(logwalk_next(step->txn, step->place->network, copies ? ORIGIN_PUB : ORIGIN_EXCH, origin,
                     &log, &parsed));
    const bool own = (log.flags & STORE_LOG_OWN) != 0;
    if ((copies || own) && !check_log(step, &log, origin)) {
        step->budget = 0;
        return STATUS_OK;
    }

    strcpy(step->sweep->log, origin);
    step->budget--;
    return STATUS_OK;
}

static enum status
check_next_watched(struct sweep_step *step)
{
    struct recall_row *result = &step->sweep->watched;
    const unsigned writes = step->writes;
    bool used;
    TRY(recall_row_next(step->txn, step->place->network, RECALL_ALL, result,
                        &step->sweep->watched_begun));
    const struct concern concern =
        sweep_concern(step->txn, step->place, result->origin, result->leaf);
    enum status st = is_used(step->txn, step->place->network, result, &used);
    if (st == STATUS_OK && used) {
        st = find_recall(step, result);
        remind_issuer(step, result, concern);
    }
    if (check_read_status(step, st) && !concern.lasts && step->writes == writes) {
        write_store(step, store_action_for(RECALL_STORE_WATCH, result));
    }

    step->budget--;
    return STATUS_OK;
}

static void
begin_pass(struct sweep_step *step)
{
    bool any_use;
    struct sweep *sweep = step->sweep;
    step->failure = recall_row_any(step->txn, step->place->network, RECALL_ALL,
                                   recall_row_of(RECALL_USE, "", "", 0), &any_use);
    sweep->phase = any_use ? SWEEP_COPIES : SWEEP_IDLE;
    sweep->may_review = any_use;
    sweep->log[0] = '\0';
    sweep->watched = recall_row_of(RECALL_WATCHED, "", "", 0);
    sweep->watched_begun = false;
}

static void
continue_pass(struct sweep_step *step)
{
    struct sweep *sweep = step->sweep;
    while (sweep->phase != SWEEP_IDLE && step->budget > 0 && step->failure == STATUS_OK) {
        const enum status st =
            sweep->phase == SWEEP_WATCHED ? check_next_watched(step) : check_next_log(step);
        if (st == STATUS_NOT_FOUND) {
            sweep->phase = sweep->phase == SWEEP_WATCHED ? SWEEP_IDLE : sweep->phase + 1;
            sweep->log[0] = '\0';
        } else {
            THEN(step->failure, st);
        }
    }
}

/* ---- a review ---- */

static void
review_use(struct sweep_step *step, const struct recall_row *use)
{
    const char *network = step->place->network;
    const struct recall_store remind = store_action_for(RECALL_STORE_REMIND, use);
    step->budget--;
    if (restored_forgot(step->txn, network, remind.who, use)) {
        write_store(step, remind);
    }
    if (step->sweep->request.what != REVIEW_EVERYTHING) {
        return;
    }

    if (!check_read_status(step, find_recall(step, use))) {
        step->sweep->incomplete = true;
    }

    struct recall_row watched = recall_row_of(RECALL_WATCHED, "", use->origin, use->leaf);
    if (sweep_concern(step->txn, step->place, use->origin, use->leaf).lasts &&
        recall_row_get(step->txn, network, &watched) == STATUS_NOT_FOUND) {
        write_store(step, store_action_for(RECALL_STORE_WATCH, use));
    }
}

static void
continue_review(struct sweep_step *step)
{
    struct sweep *sweep = step->sweep;
    enum status st = STATUS_OK;
    if (!sweep->reviewed_begun) {
        st = sweep_review_get(step->txn, step->place->network, &sweep->request);
        sweep->may_review = sweep->request.what != REVIEW_NOTHING;
        sweep->reviewed = recall_row_of(RECALL_USE, "", "", 0);
        sweep->incomplete = false;
    }

    while (st == STATUS_OK && sweep->may_review && step->budget > 0) {
        st = recall_row_next(step->txn, step->place->network, RECALL_ALL, &sweep->reviewed,
                             &sweep->reviewed_begun);
        THEN(st, skip_batch(step->txn, &sweep->reviewed));
        if (st == STATUS_OK) {
            review_use(step, &sweep->reviewed);
        }
    }

    if (st != STATUS_NOT_FOUND) {
        THEN(step->failure, st);
        return;
    }
    if (step->writes > 0) {
        return; /* The review ends only after this step's writes are committed. */
    }

    sweep->reviewed_begun = false;

    /* An incomplete review waits, and is repeated after the next pass. */
    sweep->may_review = !sweep->incomplete;
    if (!sweep->incomplete) {
        write_store(step, recall_store_of(RECALL_STORE_REVIEWED, "", "", 0, sweep->request.by));
    }
}

/* ---- steps ---- */

static bool
has_work(const struct sweep *sweep)
{
    return sweep->phase != SWEEP_IDLE || sweep->may_review;
}

static void
run_step(struct sweep_step *step)
{
    step->budget = RECALL_SCAN_ENTRIES;
    step->writes = 0;
    if (step->sweep->phase != SWEEP_IDLE) {
        continue_pass(step);
    } else if (step->sweep->may_review) {
        continue_review(step);
    }
}

/* Discard the sweep's progress in memory.  The next pass starts from the stored state. */
static void
abandon_pass(struct sweep *sweep)
{
    *sweep = (struct sweep){
        .pass_ms = sweep->pass_ms, .step_ms = sweep->step_ms, .writes = sweep->writes};
}

void
sweep_stored(struct sweep *sweep, bool committed)
{
    sweep->writes--;
    if (!committed) {
        abandon_pass(sweep);
    }
}

int64_t
sweep_deadline_ms(const struct sweep *sweep)
{
    if (sweep->writes > 0) {
        return INT64_MAX;
    }
    return has_work(sweep) || sweep->pass_ms < sweep->step_ms ? sweep->step_ms : sweep->pass_ms;
}

void
sweep_step(struct recall_context *machine)
{
    struct sweep *sweep = &machine->r->sweep;
    const struct recall_event *event = machine->e;
    if (event->now_ms < sweep_deadline_ms(sweep)) {
        return;
    }

    const struct recall_place place = {.network = machine->r->options.network,
                                       .institution = machine->r->options.institution,
                                       .at_ms = (uint64_t)event->now_s * 1000};
    struct sweep_step step = {
        .sweep = sweep, .txn = event->txn, .place = &place, .machine = machine};
    if (sweep->phase == SWEEP_IDLE && event->now_ms >= sweep->pass_ms) {
        sweep->pass_ms = event->now_ms + RECALL_SWEEP_MS;
        begin_pass(&step);
    } else if (sweep->phase != SWEEP_IDLE && sweep->pass_ms > event->now_ms) {
        /* Postpone the next pass while this one runs, to leave time for a review between
         * them. */
        sweep->pass_ms = event->now_ms + RECALL_SWEEP_MS;
    }

    run_step(&step);

    /* Peers can take all room for writes, which is no fault of this machine. */
    if (step.failure == STATUS_BUSY || !check_read_status(&step, step.failure)) {
        abandon_pass(sweep);
    }
    sweep->step_ms = event->now_ms + RECALL_SWEEP_PACE_MS;
}

enum status
recall_sweep_all(struct store_txn *txn, const struct recall_place *place)
{
    struct sweep sweep = {0};
    struct sweep_step step = {.sweep = &sweep, .txn = txn, .place = place};
    begin_pass(&step);
    while (has_work(&sweep) && step.failure == STATUS_OK) {
        run_step(&step);
    }
    return step.failure;
}

void
recall_sweep_soon(struct recall *recall, int64_t now_ms)
{
    recall->sweep.pass_ms = now_ms;
}

bool
recall_is_sweeping(const struct recall *recall, int64_t now_ms)
{
    return recall->sweep.pass_ms <= now_ms || recall->sweep.phase != SWEEP_IDLE ||
           recall->sweep.writes > 0 ||
           (recall->sweep.may_review && !recall->sweep.reviewed_begun);
}

bool
recall_watch_copies(struct recall *recall, struct store_txn *txn, int64_t now_ms)
{
    char at[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin origin;
    bool more = false;

    while (logwalk_next(txn, recall->options.network, ORIGIN_PUB, at, &log, &origin) ==
           STATUS_OK) {
        list_grow(&recall->watched, &recall->watched_room, (size_t)log.id + 1,
                  sizeof *recall->watched);
        while (recall->watched_count <= log.id) {
            recall->watched[recall->watched_count++] = (struct watched){.known = false};
        }
        struct watched *watched = &recall->watched[log.id];

        /* Older entries and long backlogs are left to the regular sweep. */
        if (!watched->known || (log.flags & STORE_LOG_OWN) != 0 ||
            watched->seen - watched->read > RECALL_SCAN_ENTRIES) {
            *watched = (struct watched){log.size, log.size, true};
        }
        for (uint64_t i = watched->read; i < watched->seen; i++) {
            struct recall_entry untold;
            if (read_untold(txn, recall->options.network, log.id, at, i, &untold) ==
                    STATUS_OK &&
                untold.replaced_count > 0) {
                recall_sweep_soon(recall, now_ms);
            }
        }
        watched->read = watched->seen;
        watched->seen = log.size;
        more = more || watched->read < watched->seen;
    }
    return more;
}
