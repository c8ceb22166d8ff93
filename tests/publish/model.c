/* Goal: no sequence of features undoes a decision.  Method: random steps on the real publisher,
 * store and rebuild function, with a simulated clock and peer.  After each step, what stands in
 * the log under each patient is decrypted and compared with a plain model.
 *
 * The daemon's share of an erasure is played by `sweep`.  Signing keys, gossip and bundles are
 * not involved; tests/sim covers those.
 *
 * usage: test_publish_model [SEEDS [FIRST]]; HUREN_TEST_STEPS=1 prints the steps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/publish/erasure/erased.h"
#include "node/publish/held.h"
#include "node/publish/journal/grants.h"
#include "node/publish/journal/rebuild.h"
#include "node/publish/known.h"
#include "node/publish/merge.h"
#include "node/publish/returned.h"
#include "proto/bigend.h"
#include "proto/text.h"
#include "store/index.h"
#include "tests/whole/world.h"

enum { STEPS = 200, PATIENTS = 4, NUMBERS = 10, ITEMS = 3, ALL = (1 << ITEMS) - 1, NONE = -1 };
enum { DAY_S = 1799625600 /* 2027-01-11T00:00:00Z */, TEXT = 64, SHOWN_MAX = STEPS * ITEMS };

static const char *const cards[PATIENTS] = {WORLD_CARD, WORLD_OTHER_CARD, "110105195001010020",
                                            "110105195001010039"};
static const char *const codes[ITEMS] = {"LAB.K", "LAB.NA", "LAB.CL"};
static unsigned seeds = 4, first_seed = 1;

/* ---- the model ---- */

struct model_report {
    int number, examined;
    int values[ITEMS];
    unsigned stands; /* a bit for each item */
    bool held, granted;
};

enum kind { RESULT, CORRECTION, WITHDRAWAL, IDENTITY };

/* What the hospital's systems sent, and can send again. */
struct message {
    enum kind kind;
    int report, number, patient, at; /* patient NONE: the message has no card */
    int values[ITEMS];
    unsigned items;
    bool held, whole;
};

struct run {
    struct world w;
    struct publisher p;
    struct store_txn *txn;
    struct test_dir backup;
    uint64_t dice;
    int clock, reports, sent, sent_at_backup;
    struct model_report report[STEPS];
    struct message message[STEPS];
    int owner[NUMBERS];
    bool known[NUMBERS]; /* the hospital has said whose the number is */
    int erased_at[PATIENTS];
    int doubted, doubted_patient; /* the report that an erasure spares for now, or NONE */
    bool verbose;
};

static int
draw(struct run *r, int below)
{
    return (int)(mix(r->dice++) % (uint64_t)below);
}

/* Each step takes a minute. */
static int64_t
unix_time(int at)
{
    return DAY_S + 60 * at + 30;
}

/* ---- the node ---- */

static void
begin(struct run *r)
{
    struct world_house *h = &r->w.houses[0];
    h->publish.now_s = unix_time(r->clock);
    r->txn = begin_write(r->w.issuer);
    OK(publisher_begin(&r->p, &h->publish, r->txn, h->log));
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
    while (store_index_some(r->w.issuer, 100000) == STATUS_OK) {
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
    identity_person(r->w.houses[0].ledger_key, w.identifiers, person);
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
            OK(erased_results(&r->p, &leaf, 1, REASON_ERASED, unix_time(r->clock)));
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

/* ---- what a reader of the log sees ---- */

static int
shown_as(int value, bool held, bool granted)
{
    return value * 10 + (!held ? 0 : granted ? 1 : 2);
}

/* Add the values of a current entry.  False: its record is missing. */
static bool
read_entry(struct run *r, struct store_txn *t, const struct candidate *c,
           const struct patient_keys *keys, int *shown, size_t *count)
{
    static uint8_t plain[RECORD_BYTES_MAX];
    const struct world_house *h = &r->w.houses[0];
    struct view record;
    uint8_t key[KEY_BYTES];
    size_t bytes;
    int64_t until_s;
    if (store_record_get(t, c->log, c->leaf, &c->sealed, &record) != STATUS_OK) {
        return false;
    }
    held_record_key(h->ledger_key, text_view(h->origin), c->leaf, key);
    OK(record_open_with_patient(record, c->held ? key : keys[c->patient].record_key,
                                FIXTURE_NETWORK, "h0", plain, sizeof plain, &bytes));
    OK(grants_until(t, FIXTURE_NETWORK, c->log, c->leaf, "h1", &until_s));
    Hr__Report *report = hr__report__unpack(NULL, bytes, plain);
    for (size_t i = 0; i < report->n_items; i++) {
        shown[(*count)++] = shown_as(atoi(report->items[i]->value), c->held, until_s != 0);
    }
    hr__report__free_unpacked(report, NULL);
    return true;
}

/* Strike the model's values off the list of those shown. */
static void
compare(struct run *r, int patient, int *shown, size_t count, bool complete)
{
    for (int i = 0; i < r->reports * ITEMS; i++) {
        const struct model_report *m = &r->report[i / ITEMS];
        int want = shown_as(m->values[i % ITEMS], m->held, m->granted);
        size_t at = 0;
        if (r->owner[m->number] != patient || !r->known[m->number] ||
            (m->stands >> i % ITEMS & 1) == 0) {
            continue;
        }
        while (at < count && shown[at] != want) {
            at++;
        }
        if (at < count) {
            shown[at] = shown[--count];
        } else if (complete) {
            fail_msg("step %d: patient %d lacks %d of R%d", r->clock, patient, want, i / ITEMS);
        }
    }
    if (count > 0) {
        fail_msg("step %d: patient %d has %d, which does not stand", r->clock, patient,
                 shown[0]);
    }
}

/* Unless `complete`, results may be missing, but none may be wrong. */
static void
check(struct run *r, bool complete)
{
    struct store_txn *t = begin_read(r->w.issuer);
    const uint32_t quarter = token_quarter_of_day(DAY_S / 86400);
    for (int patient = 0; patient < PATIENTS; patient++) {
        struct patient_keys keys[2];
        struct candidates list;
        int shown[SHOWN_MAX];
        size_t count = 0;
        OK(token_patient_keys(&r->w.epochs[0], "RI", cards[patient], &keys[0]));
        OK(token_patient_keys(&r->w.epochs[1], "RI", cards[patient], &keys[1]));
        OK(candidates_find(t, FIXTURE_NETWORK, keys, 2, quarter, quarter, &list));
        assert_int_equal(list.findings, 0);
        for (const struct candidate *c = list.at; c < list.at + list.count; c++) {
            if (c->state == CANDIDATE_LIVE && !read_entry(r, t, c, keys, shown, &count) &&
                complete) {
                fail_msg("step %d: entry %d of patient %d has no record", r->clock,
                         (int)c->leaf, patient);
            }
            if (c->state == CANDIDATE_ERASED) {
                assert_int_equal(store_record_has(t, c->log, c->leaf), STATUS_NOT_FOUND);
            }
        }
        candidates_free(&list);
        compare(r, patient, shown, count, complete);
    }
    store_abort(t);
}

/* ---- steps; each returns false if it is not possible now ---- */

static struct message *
new_message(struct run *r, enum kind kind, int report, unsigned items)
{
    const struct model_report *of = &r->report[report];
    struct message *m = &r->message[r->sent++];
    *m = (struct message){.kind = kind,
                          .report = report,
                          .number = of->number,
                          .patient = r->known[of->number] ? r->owner[of->number] : NONE,
                          .at = r->clock,
                          .items = items};
    memcpy(m->values, of->values, sizeof m->values);
    return m;
}

static int
some_standing(struct run *r)
{
    int at = r->reports == 0 ? NONE : r->reports - 1 - draw(r, r->reports < 8 ? r->reports : 8);
    return at != NONE && r->report[at].stands != 0 ? at : NONE;
}

static bool
step_publish(struct run *r)
{
    struct model_report *m = &r->report[r->reports];
    *m = (struct model_report){.number = draw(r, NUMBERS), .examined = r->clock, .stands = ALL};
    m->held = r->known[m->number] && draw(r, 4) == 0;
    for (int i = 0; i < ITEMS; i++) {
        m->values[i] = r->clock * 10 + i;
    }
    struct message *said = new_message(r, RESULT, r->reports++, ALL);
    said->held = m->held;
    send_one(r, said);
    return true;
}

static bool
step_correct(struct run *r)
{
    int at = some_standing(r);
    unsigned items = at == NONE ? 0 : r->report[at].stands & (unsigned)(1 + draw(r, ALL));
    for (int i = 0; i < ITEMS; i++) {
        if ((items >> i & 1) != 0) {
            r->report[at].values[i] = r->clock * 10 + i;
        }
    }
    if (items != 0) {
        send_one(r, new_message(r, CORRECTION, at, items));
    }
    return items != 0;
}

static bool
step_withdraw(struct run *r)
{
    int at = some_standing(r);
    bool whole = draw(r, 2) == 0;
    unsigned items =
        at == NONE ? 0 : r->report[at].stands & (whole ? ALL : 1u << draw(r, ITEMS));
    if (items != 0) {
        struct message *m = new_message(r, WITHDRAWAL, at, items);
        m->whole = whole;
        r->report[at].stands &= ~items;
        send_one(r, m);
    }
    return items != 0;
}

static bool
step_restrict(struct run *r)
{
    int at = some_standing(r);
    if (at == NONE || r->report[at].held || !r->known[r->report[at].number] ||
        at == r->doubted) {
        return false;
    }
    struct message *m = new_message(r, CORRECTION, at, r->report[at].stands);
    m->held = r->report[at].held = true;
    send_one(r, m);
    return true;
}

static bool
step_resend(struct run *r)
{
    if (r->sent > 0) {
        r->message[r->sent] = r->message[draw(r, r->sent)];
        send_one(r, &r->message[r->sent++]);
    }
    return r->sent > 0;
}

static bool
step_identify(struct run *r)
{
    int number = draw(r, NUMBERS);
    if (r->known[number] || r->erased_at[r->owner[number]] != 0) {
        return false;
    }
    r->known[number] = true;
    r->message[r->sent] =
        (struct message){.kind = IDENTITY, .number = number, .patient = r->owner[number]};
    send_one(r, &r->message[r->sent++]);
    return true;
}

static bool
step_grant(struct run *r)
{
    int at = some_standing(r);
    if (at != NONE && r->report[at].held) {
        grant(r, at, !r->report[at].granted);
    }
    return at != NONE && r->report[at].held;
}

static bool
step_move(struct run *r)
{
    int number = draw(r, NUMBERS), to = draw(r, PATIENTS);
    if (!r->known[number] || to == r->owner[number] ||
        (r->doubted != NONE && r->report[r->doubted].number == number)) {
        return false;
    }
    for (int i = 0; i < r->reports; i++) {
        if (r->report[i].number == number && r->report[i].granted) {
            grant(r, i, false);
        }
        if (r->report[i].number == number && r->report[i].examined <= r->erased_at[to]) {
            r->report[i].stands = 0;
        }
    }
    char text[TEXT];
    const char *numbers[] = {text};
    struct world_report w;
    enum merge_outcome outcome;
    size_t moved;
    bool fatal;
    snprintf(text, sizeof text, "70000%d", number);
    world_report(&w, "", cards[to]);
    const struct merge m = {.numbers = numbers,
                            .number_count = 1,
                            .old_name = "",
                            .patient = &w.patient,
                            .sent_s = unix_time(r->clock),
                            .sure = true};
    begin(r);
    OK(merge_patients(&r->p, &m, &outcome, &moved, &fatal));
    assert_int_equal(outcome, MERGE_DONE);
    commit(r);
    if (r->verbose) {
        printf("    number %d from %d to %d\n", number, r->owner[number], to);
    }
    r->owner[number] = to;
    return true;
}

/* An open doubt makes the erasure spare one report until the next such step. */
static bool
step_erase(struct run *r)
{
    int patient = r->doubted_patient, spared = some_standing(r);
    if (r->doubted != NONE) {
        r->report[r->doubted].stands = 0;
        r->doubted = NONE;
        sweep(r, patient);
        return true;
    }
    if (spared == NONE || !r->known[r->report[spared].number]) {
        return false;
    }
    uint8_t person[HANDLE_BYTES];
    Hr__ErasedPerson said = HR__ERASED_PERSON__INIT;
    patient = r->doubted_patient = r->owner[r->report[spared].number];
    r->doubted = draw(r, 3) == 0 ? spared : NONE;
    r->erased_at[patient] = r->clock;
    for (int i = 0; i < r->reports; i++) {
        int number = r->report[i].number;
        if (r->known[number] && r->owner[number] == patient && i != r->doubted) {
            r->report[i].stands = 0;
        }
    }
    if (r->verbose) {
        printf("    patient %d, but R%d\n", patient, r->doubted);
    }
    person_of(r, patient, person);
    said.at = unix_time(r->clock);
    begin(r);
    OK(erased_begin(&r->p, person, &said));
    commit(r);
    sweep(r, patient);
    return true;
}

static bool
step_backup(struct run *r)
{
    dir_remove(&r->backup);
    r->backup = dir_make();
    r->sent_at_backup = r->sent;
    OK(store_copy(r->w.issuer, r->backup.path));
    return true;
}

/* The lost store plays the peer that has the log.  The messages since the backup come again. */
static bool
step_restore(struct run *r)
{
    const struct store_options options = {.handle_of = candidates_handle_of};
    const struct world_house *h = &r->w.houses[0];
    struct store *peer = r->w.issuer, *backup;
    struct test_dir lost = r->w.issuer_dir;
    uint64_t size = world_size(&r->w, 0);
    r->w.issuer_dir = dir_make();
    OK(store_open(r->backup.path, &options, &backup));
    OK(store_copy(backup, r->w.issuer_dir.path));
    store_close(backup);
    OK(store_open(r->w.issuer_dir.path, &options, &r->w.issuer));
    uint64_t first = world_size(&r->w, 0);
    struct store_txn *from = begin_read(peer), *to = begin_write(r->w.issuer);
    OK(returned_note(to, FIXTURE_NETWORK, text_view(h->origin), first));
    for (uint64_t i = first; i < size; i++) {
        struct view entry;
        OK(store_entry_get(from, h->log, i, &entry));
        OK(store_log_append(to, h->log, &entry, 1, NULL, NULL));
    }
    OK(store_commit(to));
    store_abort(from);
    store_close(peer);
    dir_remove(&lost);
    rebuild(r, first);
    check(r, false);
    for (int i = r->sent_at_backup; i < r->sent; i++) {
        send_one(r, &r->message[i]);
    }
    return true;
}

/* The node dies before it commits a message, which is never sent again. */
static bool
step_kill(struct run *r)
{
    int at = some_standing(r);
    if (at != NONE) {
        begin(r);
        deliver(r, new_message(r, WITHDRAWAL, at, ALL));
        r->sent--;
        OK(publisher_flush(&r->p));
        publisher_end(&r->p);
        store_abort(r->txn);
    }
    return at != NONE;
}

static bool
step_epoch(struct run *r)
{
    struct publish_context *c = &r->w.houses[0].publish;
    if (c->earlier_count > 0 || r->clock < STEPS / 4) {
        return false;
    }
    c->earlier = c->network_key++;
    c->earlier_count = 1;
    return true;
}

/* Forget every decision that the tables hold, and rebuild them from the whole log. */
static bool
step_drop_caches(struct run *r)
{
    static const uint8_t spaces[] = {SPACE_TAKEN_BACK, SPACE_RELEASE, SPACE_ERASED};
    const struct view network = text_view(FIXTURE_NETWORK);
    begin(r);
    for (size_t i = 0; i < sizeof spaces; i++) {
        struct view name, value;
        while (store_kv_next(r->txn, spaces[i], network, text_view(""), &name, &value) ==
               STATUS_OK) {
            uint8_t copy[STORE_KV_NAME_BYTES_MAX];
            memcpy(copy, name.bytes, name.count);
            OK(store_kv_drop(r->txn, spaces[i], network, (struct view){copy, name.count}));
        }
    }
    for (int i = 0; i < NUMBERS; i++) {
        char text[TEXT];
        Hr__PatientNumber *known;
        snprintf(text, sizeof text, "70000%d", i);
        uint64_t number = numbers_own(r->p.context, text);
        OK(numbers_read(&r->p, number, &known));
        known->n_owner = known->n_into = known->n_erased = 0;
        known->changed = 0;
        OK(numbers_write(&r->p, number, known));
    }
    for (uint64_t leaf = 0; leaf < r->p.next; leaf++) {
        OK(ledger_replace(r->txn, r->p.log, leaf, NO_LEAF));
    }
    commit(r);
    rebuild(r, 0);
    return true;
}

static const struct {
    const char *name;
    bool (*take)(struct run *r);
    int weight;
} steps[] = {{"publish", step_publish, 14},  {"correct", step_correct, 12},
             {"withdraw", step_withdraw, 6}, {"restrict", step_restrict, 2},
             {"resend", step_resend, 12},    {"identify", step_identify, 3},
             {"grant", step_grant, 6},       {"move", step_move, 8},
             {"erase", step_erase, 2},       {"backup", step_backup, 2},
             {"restore", step_restore, 2},   {"kill", step_kill, 1},
             {"epoch", step_epoch, 1},       {"drop caches", step_drop_caches, 1}};

static void
take_step(struct run *r)
{
    enum { KINDS = sizeof steps / sizeof *steps, WEIGHT_MAX = 14 };
    for (bool taken = false; !taken;) {
        int kind = draw(r, KINDS);
        taken = draw(r, WEIGHT_MAX) < steps[kind].weight && steps[kind].take(r);
        if (taken && r->verbose) {
            printf("%d was %s\n", r->clock, steps[kind].name);
        }
    }
}

static void
no_sequence_undoes_a_decision(void **state)
{
    static struct run r;
    (void)state;
    for (unsigned seed = first_seed; seed < first_seed + seeds; seed++) {
        setvbuf(stdout, NULL, _IOLBF, 0);
        printf("seed %u\n", seed);
        r = (struct run){.dice = (uint64_t)seed << 32,
                         .doubted = NONE,
                         .backup = dir_make(),
                         .verbose = getenv("HUREN_TEST_STEPS") != NULL};
        world_open(&r.w, NULL);
        for (int i = 0; i < NUMBERS; i++) {
            r.owner[i] = i % PATIENTS;
            r.known[i] = i < NUMBERS / 2;
        }
        step_backup(&r);
        for (r.clock = 1; r.clock <= STEPS; r.clock++) {
            take_step(&r);
            check(&r, true);
        }
        world_close(&r.w);
        dir_remove(&r.backup);
    }
}

int
main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(no_sequence_undoes_a_decision)};
    seeds = argc > 1 ? (unsigned)atoi(argv[1]) : seeds;
    first_seed = argc > 2 ? (unsigned)atoi(argv[2]) : first_seed;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
