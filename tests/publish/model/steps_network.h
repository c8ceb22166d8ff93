/* steps_network.h: the steps of the second hospital, and those that move messages or change
 * keys. */
#ifndef TESTS_PUBLISH_MODEL_STEPS_NETWORK_H
#define TESTS_PUBLISH_MODEL_STEPS_NETWORK_H

#include "tests/publish/model/bundle.h"
#include "tests/publish/model/check.h"

/* ---- messages ---- */

/* Let a node do what is due, such as its sweep. */
static void
node_work(struct run *r, struct node *n)
{
    node_event(r, n, (struct recall_event){.type = RECALL_CHANGED});
    while (recall_deadline_ms(n->machine) <= r->now_ms + RECALL_SWEEP_PACE_MS) {
        r->now_ms += RECALL_SWEEP_PACE_MS;
        node_event(r, n, (struct recall_event){.type = RECALL_TICK});
    }
}

/* Move what one node has to say to the other, unless it is `lost` on the way. */
static void
transmit(struct run *r, struct node *from, bool lost)
{
    struct node *to = from->other;
    r->now_ms += RECALL_BACKOFF_MS;
    if (from == &r->issuer) {
        node_sign(from);
    }
    node_work(r, from);
    if (r->offline) {
        carry_bundle(r, from, lost);
        return;
    }
    if (to == &r->user && r->replication != COPY_DIGEST && !lost) {
        copy_log(r, &(struct source){.store = from->store}, to);
    }
    struct view frames = frame_queue_view(&to->inbox);
    const size_t bytes = frames.count;
    for (struct frame f; !lost && frame_next(&frames, &f) == STATUS_OK;) {
        node_event(
            r, to,
            (struct recall_event){.type = RECALL_FRAME, .kind = f.kind, .message = f.message});
    }
    frame_queue_drop(&to->inbox, bytes);
}

static bool
has_open_messages(struct node *n)
{
    static const enum recall_kind kinds[] = {RECALL_TELLING, RECALL_RELY_OPEN, RECALL_GAP_OPEN};
    struct store_txn *t = begin_read(n->store);
    bool any = false;
    for (size_t i = 0; !any && i < sizeof kinds / sizeof *kinds; i++) {
        OK(recall_row_any(t, FIXTURE_NETWORK, RECALL_ALL, recall_row_of(kinds[i], "", "", 0),
                          &any));
    }
    store_abort(t);
    return any;
}

static bool
step_transmit(struct run *r)
{
    struct node *from = draw(r, 2) == 0 ? &r->issuer : &r->user;
    transmit(r, from, draw(r, 4) == 0);
    return true;
}

/* Exchange messages until none is unanswered.  Then everybody must have been told. */
static bool
step_settle(struct run *r)
{
    enum { ROUNDS_MAX = 24 };
    int rounds = 0;
    do {
        assert_true(rounds++ < ROUNDS_MAX);
        r->now_ms += RECALL_BACKOFF_MS_MAX;
        transmit(r, &r->issuer, false);
        transmit(r, &r->user, false);
        node_work(r, &r->issuer);
        node_work(r, &r->user);
    } while (has_open_messages(&r->issuer) || has_open_messages(&r->user));
    check_told(r);
    return true;
}

/* ---- look-ups ---- */

/* A doctor sees a result, and may recognize it.  `answered`: the issuer sent the record. */
static void
use_leaf(struct run *r, struct store_txn *t, uint64_t leaf, bool answered)
{
    const struct recall_place place = place_of(r, &r->user);
    struct recall_row use = recall_row_of(RECALL_USE, "", r->issuer.pub, leaf);
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    Hr__Decided decided = HR__DECIDED__INIT;
    use.at_ms = decided.at_ms = place.at_ms;
    e.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
    e.decided = &decided;
    use.exch_log = r->user.exch_log;
    use.exch = node_log(&r->user, t, &e);
    use.count = 1;
    OK(recall_note_use(t, &place, &use, answered));
    OK(draw(r, 2) == 0 ? recall_rely(t, &place, use.origin, leaf) : STATUS_OK);
    r->leaf[leaf].used_at = r->clock;
    r->leaf[leaf].user_knows = true;
    r->leaf[leaf].issuer_knows = answered;
    if (r->verbose) {
        printf("    uses entry %d\n", (int)leaf);
    }
}

/* With full replication the user decides on its own copy, which may be out of date. */
static bool
step_look_up(struct run *r)
{
    const bool answered = r->replication != COPY_FULL;
    const struct recall_place place = place_of(r, &r->issuer);
    struct store_txn *issuer = begin_write(r->issuer.store), *user = begin_write(r->user.store);
    struct candidates list;
    find_patient(r, answered ? issuer : user, draw(r, PATIENTS), &list);
    for (size_t k = 0; k < list.count; k++) {
        const struct candidate *c = &list.at[k];
        const struct model_leaf *l = &r->leaf[c->leaf];
        if (c->state == CANDIDATE_LIVE && !c->held && !l->user_knows && draw(r, 2) == 0) {
            OK(answered
                   ? recall_note_given(issuer, &place, r->issuer.pub, c->leaf, "h1", UINT64_MAX)
                   : STATUS_OK);
            use_leaf(r, user, c->leaf, answered);
        }
    }
    candidates_free(&list);
    OK(store_commit(issuer));
    OK(store_commit(user));
    return true;
}

/* ---- machines and keys ---- */

static bool
step_user_backup(struct run *r)
{
    node_backup(r, &r->user);
    return true;
}

static bool
step_user_restore(struct run *r)
{
    store_close(r->user.store);
    dir_remove(&r->user.dir);
    node_restore(r, &r->user);
    node_start(r, &r->user);
    return true;
}

static bool
step_user_kill(struct run *r)
{
    node_start(r, &r->user);
    return true;
}

static bool
step_rotate(struct run *r)
{
    struct node *n = draw(r, 2) == 0 ? &r->issuer : &r->user;
    if (n->generations == GENERATIONS_MAX) {
        return false;
    }
    node_add_keys(n, r->now_ms / 1000);
    charter_renew(r);
    return true;
}

#endif
