/* issuer.h: drives the real publisher as the daemon does.  `sweep` plays the daemon's share of
 * an erasure. */
#ifndef TESTS_PUBLISH_MODEL_ISSUER_H
#define TESTS_PUBLISH_MODEL_ISSUER_H

#include "node/results/publish/erasure/erased.h"
#include "node/results/publish/journal/grants.h"
#include "node/results/publish/journal/rebuild.h"
#include "node/results/publish/local_patients.h"
#include "node/results/publish/returned.h"
#include "store/index.h"
#include "tests/publish/model/run.h"

/* The time that the daemon would use, given its own clock and two witnesses with right ones. */
static int64_t
issuer_now_s(struct run *r)
{
    struct peer_clock peers[] = {{0, true}, {0, true}};
    clock_vote_count(&r->vote, r->clock_error_ms, INT64_MIN, false, peers, 2);
    return unix_time(r->clock) + clock_vote_offset(&r->vote, r->clock_error_ms) / 1000;
}

static void
begin(struct run *r)
{
    r->publish.now_s = issuer_now_s(r);
    r->txn = begin_write(r->issuer.store);
    OK(publisher_begin(&r->p, &r->publish, r->txn, r->issuer.pub_log));
}

static void
commit(struct run *r)
{
    OK(publisher_flush(&r->p));
    publisher_end(&r->p);
    OK(store_commit(r->txn));
}

static void
index_all(struct run *r)
{
    while (store_index_some(r->issuer.store, 100000) == STATUS_OK) {
    }
}

static char *
time_text(int at, char out[TEXT])
{
    snprintf(out, TEXT, "2027-01-11T%02d:%02d:30+00:00", at / 60, at % 60);
    return out;
}

static void
deliver(struct run *r, const struct message *m)
{
    char id[TEXT], number[TEXT], examined[TEXT], reported[TEXT], values[ITEMS][TEXT];
    const char *numbers[] = {number};
    struct world_report w;
    struct publish_result result;
    bool fatal;
    snprintf(id, sizeof id, "R%d", m->report);
    snprintf(number, sizeof number, "70000%d", m->number);
    world_report(&w, id, m->patient == NONE ? NULL : cards[m->patient]);
    if (m->kind == IDENTITY) {
        publisher_forget(&r->p);
        OK(known_note(&r->p, &w.patient, numbers, 1));
        return;
    }
    w.report.examined_at = time_text(r->report[m->report].examined, examined);
    w.report.reported_at = time_text(m->at, reported);
    w.report.status = text_of(m->kind == CORRECTION ? "corrected" : "final");
    w.report.held = m->held;
    w.report.n_items = 0;
    for (int i = 0; i < ITEMS; i++) {
        snprintf(values[i], TEXT, "%d", m->values[i]);
        if ((m->items >> i & 1) != 0) {
            world_item(&w, codes[i], values[i])->status = w.report.status;
        }
    }
    const struct publish_message said = {.report = &w.report,
                                         .withdraw =
                                             m->kind == WITHDRAWAL ? REASON_IN_ERROR : 0,
                                         .whole = m->whole,
                                         .sent_s = unix_time(m->at),
                                         .numbers = numbers,
                                         .number_count = 1};
    OK(publisher_add(&r->p, &said, &result, &fatal));
    if (r->verbose) {
        printf("    message %d: kind %d, R%d, items %u, patient %d: outcome %d, log size %d\n",
               (int)(m - r->message), m->kind, m->report, m->items, m->patient, result.outcome,
               (int)r->p.next);
        for (size_t i = 0; i < r->p.step_count; i++) {
            printf("      R%d, step %d of %d\n", m->report, r->p.steps[i].plan.what,
                   (int)r->p.steps[i].plan.replaces);
        }
    }
}

/* Send a message.  News of an identity make the quarantine retry the results of that number. */
static void
send_one(struct run *r, const struct message *m)
{
    begin(r);
    deliver(r, m);
    for (const struct message *old = r->message; m->kind == IDENTITY && old < m; old++) {
        if (old->number == m->number && old->kind != WITHDRAWAL) {
            deliver(r, old);
        }
    }
    commit(r);
}

static void
person_of(const struct run *r, int patient, uint8_t person[HANDLE_BYTES])
{
    struct world_report w;
    world_report(&w, "", cards[patient]);
    identity_person(r->publish.ledger_key, w.identifiers, person);
}

static bool
is_of_report(struct run *r, const struct ledger_row *row, int report)
{
    char id[TEXT];
    uint8_t handle[HANDLE_BYTES];
    struct world_report w;
    snprintf(id, sizeof id, "R%d", report);
    world_report(&w, id, NULL);
    standing_handle(&r->p, &w.report, handle);
    return memcmp(handle, row->handle, HANDLE_BYTES) == 0;
}

/* Carry out the stored erasure of a patient, as the daemon does. */
static void
sweep(struct run *r, int patient)
{
    struct erased_persons who = {.count = 1};
    struct erased_rows at = {.table = 0};
    Hr__ErasedPerson *said;
    person_of(r, patient, who.at[0]);
    index_all(r);
    begin(r);
    OK(erased_get(r->txn, FIXTURE_NETWORK, who.at[0], &r->p.opened, &said));
    struct erased_wanted wanted = {.who = &who, .at_s = said->at, .size = said->size};
    for (uint64_t leaf = 0, size = r->p.next; leaf < size; leaf++) {
        struct ledger_row row;
        if (ledger_get(r->txn, r->p.log, leaf, &row) != STATUS_OK ||
            !erased_has(&who, row.person, HANDLE_BYTES) || is_of_report(r, &row, r->doubted)) {
            continue;
        }
        bool takes;
        OK(erased_takes(r->txn, r->p.log, leaf, wanted.at_s, wanted.size, &takes));
        if (takes) {
            OK(erased_results(&r->p, &leaf, 1, REASON_ERASED, issuer_now_s(r)));
        } else {
            wanted.later = true;
        }
    }
    for (bool over = false; !over;) {
        OK(erased_rows_some(r->txn, FIXTURE_NETWORK, &wanted, &r->p, &at, &over));
    }
    commit(r);
}

static void
rebuild(struct run *r, uint64_t first)
{
    bool erased;
    index_all(r);
    begin(r);
    OK(rebuild_from(&r->p, first, &erased));
    enum status st = returned_replayed(r->txn, FIXTURE_NETWORK, issuer_now_s(r));
    assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    commit(r);
    for (int i = 0; i < PATIENTS; i++) {
        if (erased && r->erased_at[i] != 0) {
            sweep(r, i);
        }
    }
}

static void
grant(struct run *r, int report, bool granted)
{
    begin(r);
    for (uint64_t leaf = 0; leaf < r->p.next; leaf++) {
        struct ledger_row row;
        if (ledger_get(r->txn, r->p.log, leaf, &row) == STATUS_OK && ledger_is_live(&row) &&
            row.held && is_of_report(r, &row, report)) {
            enum status st = grants_change(&r->p, &row, "h1", granted ? INT32_MAX : 0);
            assert_true(st == STATUS_OK || (st == STATUS_NOT_FOUND && !granted));
        }
    }
    commit(r);
    r->report[report].granted = granted;
}

#endif
