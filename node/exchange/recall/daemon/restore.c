/* recall/daemon/restore.c: after a restore, asks every hospital to resend its recalls, and its
 * notices of which results it relies on (recall/recovery.h), and marks disputed results again.
 */
#include "proto/base.h"

#include "node/core/charter/rights.h"
#include "node/core/engine/parts.h"
#include "node/exchange/recall/daemon/dispute.h"
#include "node/exchange/recall/daemon/recall.h"
#include "node/exchange/recall/daemon/unread.h"
#include "node/exchange/recall/recovery.h"
#include "node/results/publish/returned.h"
#include "proto/frame.h"

struct ask_job {
    struct job job;
    struct network *network;
    struct restored_gap gap;
};

/* Find the period that a restore lost; false if there is none.  A node that lost its key seed
 * has no earlier exchange log, so only the entries that peers returned reveal the restore. */
static bool
find_gap(struct network *network, struct store_txn *txn, struct restored_gap *gap)
{
    int64_t replayed_s = 0;
    if (restored_gap_read(txn, network->exch.id, gap) == STATUS_OK) {
        return true;
    }
    bool returned = returned_replayed_at(txn, network->name, &replayed_s) == STATUS_OK;
    *gap = (struct restored_gap){0, (uint64_t)replayed_s * 1000};
    return returned && replayed_s > 0;
}

/* Whether a recovery request to this member has to be written, or given up. */
static bool
is_due(struct network *network, struct store_txn *txn, size_t member, struct restored_gap gap)
{
    const struct recall_place place = engine_recall_place(network);
    const Hr__MemberRow *row = charter_member_at(network->charter, member);
    return charter_may_send(row, FRAME_RELY, (int64_t)(place.at_ms / 1000)) &&
           restored_is_due(txn, &place, row->institution, gap);
}

static enum status
write_requests(struct store_txn *txn, void *ctx)
{
    struct ask_job *job = ctx;
    const struct charter *charter = job->network->charter;
    const struct recall_place place = engine_recall_place(job->network);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < charter_member_count(charter); i++) {
        if (is_due(job->network, txn, i, job->gap)) {
            st =
                restored_ask(txn, &place, charter_member_at(charter, i)->institution, job->gap);
        }
    }
    engine_recall_changed(job->network);
    unread_rebuild(job->network);
    return st;
}

/* Write the recovery requests that are due.  A charter change triggers this too, because
 * members that joined after the backup appear only in a later charter. */
static void
on_changed(struct network *network, unsigned what)
{
    struct store_txn *txn;
    struct restored_gap gap;
    if ((what & (CHANGED_EXCH | CHANGED_CHARTER | CHANGED_REBUILT)) == 0 ||
        network->charter == NULL ||
        !charter_may_send(charter_member(network->charter, network->engine->institution),
                          FRAME_RELY, engine_now_ms() / 1000) ||
        store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        return;
    }

    const size_t count =
        find_gap(network, txn, &gap) ? charter_member_count(network->charter) : 0;
    bool due = false;
    for (size_t i = 0; !due && i < count; i++) {
        due = is_due(network, txn, i, gap);
    }

    store_abort(txn);
    if (due) {
        struct ask_job *ask_job = xmalloc(sizeof *ask_job);
        *ask_job = (struct ask_job){.network = network, .gap = gap};
        engine_write(network->engine, &ask_job->job, STORE_EXCHANGE, 4096 + 512 * count,
                     write_requests, engine_written, ask_job);
    }
}

/* ---- the marks of disputes ----
 *
 * A dispute may come back before its report, or before the node can publish.  A laboratory that
 * resends the report also ends a mark that came back, because the log does not say why it was
 * set.  So a restored node keeps looking for disputed results without a mark. */

enum { LOOK_MS = 1000 };

extern const struct part engine_recall_restore_part;

static int64_t *
next_look_ms(const struct network *network)
{
    return network_state(network, &engine_recall_restore_part);
}

/* This also runs without a daemon, so that an exchange by drive carries the marks. */
static bool
may_look(struct network *network)
{
    return net_time_ms() >= *next_look_ms(network) && dispute_can_mark(network);
}

static bool
find_unmarked(struct network *network, struct store_txn *txn)
{
    struct restored_gap gap;
    *next_look_ms(network) = net_time_ms() + LOOK_MS;
    return restored_lately(txn, network->name, network->engine->institution,
                           (uint64_t)engine_now_ms(), &gap) &&
           dispute_any_unmarked(network, txn);
}

static const struct part_chore marking = {.may_run = may_look,
                                          .find = find_unmarked,
                                          .write = dispute_publish_all,
                                          .purpose = STORE_PUBLISH,
                                          .bytes = 1 << 20};

const struct part engine_recall_restore_part = {
    .network_bytes = sizeof(int64_t), .chore = &marking, .changed = on_changed};
