/* Goal: a node counts exactly the patients whom the manual's "The look-up rate" names, and logs
 * their totals only when they are complete.
 * Method: the home of issuer.h under a clock that the test sets.  It publishes real reports,
 * and the test reads the totals from its exchange log. */
#include "tests/lookup/daemon/issuer.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/make.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/arrivals.h"
#include "node/core/logs/lookup_totals.h"
#include "node/core/upgrade/entry.h"
#include "node/exchange/lookup/daemon/lookup_rate.h"
#include "node/exchange/lookup/headcount.h"
#include "tests/whole/rows.h"

#define DAY HEADCOUNT_DAY_MS
#define SECOND INT64_C(1000)
#define MARCH(day) (INT64_C(1803830400000) + ((day) - 1) * DAY) /* its start in 2027, UTC+8 */
#define NOW MARCH(28)

extern const struct lookup_watcher lookup_rate_watcher;
extern const struct part engine_lookup_rate_part;

/* ---- the clock ---- */

static int64_t wall_ms;

/* The monotonic clock stands still in the past, so no timer fires and no turn waits. */
int
clock_gettime(clockid_t clock, struct timespec *t)
{
    const int64_t ms = clock == CLOCK_REALTIME ? wall_ms : SECOND;
    *t = (struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
    return 0;
}

time_t
time(time_t *out)
{
    const time_t at_s = wall_ms / 1000;
    if (out != NULL) {
        *out = at_s;
    }
    return at_s;
}

/* ---- the node ---- */

static struct network *n;

static void
write_with(enum status (*write)(struct store_txn *txn, void *ctx), const void *ctx)
{
    struct job job;
    engine_write(home.engine, &job, STORE_PUBLISH, 1 << 20, write, issuer_written,
                 (void *)(uintptr_t)ctx);
    engine_turn(home.engine, 0);
}

enum kind { END, ROUTINE, LOOKUP, UNREADABLE, ROUTINE_FOR_MONTHS };
struct past {
    enum kind kind;
    int64_t at_ms;
};

static uint64_t
log_entry(struct store_txn *txn, enum kind kind, int64_t at_ms)
{
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    Hr__Seen seen = HR__SEEN__INIT;
    Hr__Decided decided = HR__DECIDED__INIT;
    uint64_t index = 0;
    seen.at_ms = decided.at_ms = (uint64_t)at_ms;
    if (kind == UNREADABLE) {
        OK(engine_exch_append(n, txn, text_view("\xff"), &index, NULL));
        return index;
    }

    if (kind == LOOKUP) {
        e.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
        e.decided = &decided;
    } else {
        e.what_case = HR__EXCH_ENTRY__WHAT_SEEN;
        e.seen = &seen;
    }
    OK(engine_exch_log(n, txn, &e, &index));
    return index;
}

/* Write entries as the previous release did, which kept no rows about its look-ups. */
static enum status
write_past(struct store_txn *txn, void *ctx)
{
    for (const struct past *p = ctx; p->kind != END; p++) {
        for (int i = 0; i < (p->kind == ROUTINE_FOR_MONTHS ? 5000 : 1); i++) {
            (void)log_entry(txn, p->kind, p->at_ms);
        }
    }
    return STATUS_OK;
}

static void
open_with(const struct past *log)
{
    wall_ms = MARCH(1) - 20 * DAY;
    *engine_clock_vote() = (struct clock_vote){.verdict = CLOCK_ALONE};
    n = issuer_open("");
    wall_ms = NOW;
    write_with(write_past, log);
}

static int
open_joined_on_the_first(void **state)
{
    (void)state;
    open_with((struct past[]){{ROUTINE, MARCH(1)}, {END, 0}});
    return 0;
}

/* ---- patients ---- */

struct passport {
    char number[16];
};

static struct passport
new_patient(void)
{
    static unsigned patients;
    struct passport p;
    snprintf(p.number, sizeof p.number, "E%08u", ++patients);
    return p;
}

struct examination {
    const char *member;
    struct passport patient;
    int64_t at_ms;
    bool is_unnoticed; /* The look-up rate is not told of its publication. */
};

static void
time_text(int64_t at_ms, char out[32])
{
    const time_t at_s = at_ms / 1000 + 8 * 3600;
    (void)strftime(out, 32, "%FT%T+08:00", gmtime(&at_s));
}

static enum status
write_report(struct store_txn *txn, void *ctx)
{
    const struct examination *x = ctx;
    struct publisher *p;
    struct world_report r;
    struct publish_result result;
    char examined[32], id[32];
    bool fatal;
    OK(engine_publisher_for(n, x->member, txn, &p));
    time_text(x->at_ms, examined);
    snprintf(id, sizeof id, "R%" PRIu64, p->next);
    world_report(&r, id, NULL);
    world_identify(&r, "PPN", x->patient.number);
    r.report.institution = text_of(x->member[0] == '\0' ? "h1" : x->member);
    r.report.examined_at = r.report.reported_at = examined;

    const struct publish_message m = {.report = &r.report, .sent_s = time(NULL)};
    OK(publisher_add(p, &m, &result, &fatal));
    assert_int_equal(p->step_count, 1);
    return x->is_unnoticed ? STATUS_OK : publish_watcher(n, txn, p->steps, p->next - 1);
}

static void
examine(const char *member, struct passport patient, int64_t at_ms)
{
    write_with(write_report, &(struct examination){member, patient, at_ms, false});
}

enum source { NOWHERE, OWN_LOG, CLINIC, COPIED_LOG, DIGEST };
struct elsewhere_since {
    enum source source;
    int64_t arrived_ms;
};

/* Pass off our newest entry as h3's.  All hospitals give a patient the same pseudonym. */
static enum status
write_foreign(struct store_txn *txn, void *ctx)
{
    const struct elsewhere_since *e = ctx;
    const int64_t at_s = e->arrived_ms / 1000;
    struct store_log own, copy = {0};
    OK(store_log_get(txn, n->pub.id, &own));
    if (e->source == DIGEST) {
        struct digest_made made;
        OK(digest_make(txn, own.id, own.size - 1, own.size, at_s - 60, at_s, &made));
        const struct digest_item item = {.origin = text_view(HOME_NETWORK "/h4/pub"),
                                         .leaf = own.size,
                                         .entry = {made.entry, made.entry_count},
                                         .set = {made.set, made.set_count}};
        OK(digest_keep(txn, n->name, &item, at_s));
        digest_made_free(&made);
        return STATUS_OK;
    }

    const struct view origin = text_view(HOME_NETWORK "/h3/pub");
    if (store_log_find(txn, origin, &copy) != STATUS_OK) {
        OK(store_log_create(txn, origin, 0, 0, &copy.id));
    }
    struct view entry;
    uint8_t bytes[PUBLISH_ENTRY_BYTES_MAX];
    OK(store_entry_get(txn, own.id, own.size - 1, &entry));
    entry.bytes = memcpy(bytes, entry.bytes, entry.count);
    OK(store_log_append(txn, copy.id, &entry, 1, NULL, NULL));
    return arrivals_note(txn, n->name, copy.id, copy.size, copy.size + 1, at_s);
}

static void
add_result(struct passport patient, int64_t examined_ms, struct elsewhere_since e)
{
    if (e.source != NOWHERE) {
        write_with(write_report, &(struct examination){e.source == CLINIC ? "h2" : "", patient,
                                                       examined_ms, true});
    }
    if (e.source == COPIED_LOG || e.source == DIGEST) {
        write_with(write_foreign, &e);
    }
}

static struct passport
patient_of_h3(void)
{
    const struct passport p = new_patient();
    add_result(p, MARCH(0), (struct elsewhere_since){COPIED_LOG, MARCH(0)});
    return p;
}

enum asked_by { COMMAND_WITH_ITEMS, SYSTEM_WITH_ORDER_LINES, COMMAND_WITH_ALL };
struct asking {
    struct passport patient;
    int64_t at_ms;
    enum asked_by by;
    bool is_stored_early; /* The transaction is so long that the decision reaches the store. */
    const char *clinic;   /* NULL: the host asks. */
};

static enum status
write_lookup(struct store_txn *txn, void *ctx)
{
    const struct asking *a = ctx;
    struct lookup_run *run = xcalloc(1, sizeof *run);
    run->network = n;
    run->at_ms = (uint64_t)a->at_ms;
    run->stated.member = a->clinic == NULL ? "" : a->clinic;
    run->question.type = "PPN";
    run->question.value = a->patient.number;
    run->question.item_count = a->by == COMMAND_WITH_ITEMS;
    run->given_count = a->by == SYSTEM_WITH_ORDER_LINES;
    run->question.all = a->by == COMMAND_WITH_ALL;

    (void)log_entry(txn, ROUTINE, a->at_ms);
    const uint64_t entry = log_entry(txn, LOOKUP, a->at_ms);
    if (a->is_stored_early) {
        OK(engine_txn_flush(home.engine, txn));
    }
    const enum status st = lookup_rate_watcher.decided(run, txn, entry);
    free(run);
    return st;
}

/* ---- totals ---- */

/* Run one slice, and return whether the node says that more is to do. */
static bool
run_slice(bool leaving)
{
    assert_int_equal(
        home_call(&home, "lookup-rate", json_pack("{s:b}", "leaving", leaving), NULL, 0), 0);
    json_auto_t *answer = json_loads(home.answer.text, JSON_DISABLE_EOF_CHECK, NULL);
    return json_is_true(json_object_get(answer, "more"));
}

struct logged_totals {
    unsigned entries, looked_up, patients;
};

/* Read the member's newest totals in the exchange log. */
static struct logged_totals
read_totals(const char *member)
{
    struct logged_totals out = {0};
    const uint64_t size = logged();
    struct store_txn *txn = begin_read(home.engine->store);
    for (uint64_t i = size > 100 ? size - 100 : 0; i < size; i++) {
        struct view entry;
        struct pb_box box;
        OK(store_entry_get(txn, n->exch.id, i, &entry));
        const Hr__ExchEntry *e = exch_open(&box, entry) == STATUS_OK ? box.message : NULL;
        const Hr__LookupTotals *t = e == NULL ? NULL : lookup_totals_of(e);
        if (t != NULL && strcmp(e->member, member) == 0) {
            out = (struct logged_totals){out.entries + 1, t->looked_up,
                                         t->looked_up + t->not_looked_up};
        }
        pb_close(&box);
    }
    store_abort(txn);
    return out;
}

static struct logged_totals
totals_in_a_bundle(const char *member)
{
    assert_false(run_slice(true));
    return read_totals(member);
}

/* Examine one patient a second before `at_ms` and one at that time.  Return how many count. */
static unsigned
count_around(const char *member, int64_t at_ms)
{
    const unsigned before = totals_in_a_bundle(member).patients;
    examine(member, patient_of_h3(), at_ms - SECOND);
    examine(member, patient_of_h3(), at_ms);
    return totals_in_a_bundle(member).patients - before;
}

/* ---- from when examinations count ---- */

static void
the_week_after_an_update_is_left_out(void **state)
{
    static const struct {
        const char *situation;
        struct past log[5];
        int64_t counts_from_ms;
    } rows[] = {
        {"a new hospital counts from the day it joined",
         {{ROUTINE, MARCH(5)}, {ROUTINE, MARCH(9)}},
         MARCH(5)},
        {"the previous release looked patients up until the 10th",
         {{ROUTINE, MARCH(1)}, {LOOKUP, MARCH(2)}, {LOOKUP, MARCH(10)}, {ROUTINE, MARCH(11)}},
         MARCH(17)},
        {"its last look-up has the date of a clock that was a year ahead",
         {{ROUTINE, MARCH(1)}, {LOOKUP, MARCH(375)}, {ROUTINE, MARCH(10)}},
         MARCH(17)},
        {"an entry without a date does not move the joining back",
         {{ROUTINE, MARCH(5)}, {ROUTINE, 0}},
         MARCH(5)},
        {"an entry that cannot be read may be a look-up",
         {{ROUTINE, MARCH(1)}, {UNREADABLE, 0}, {ROUTINE, MARCH(10)}},
         MARCH(17)},
        {"a look-up may lie behind more entries than the node searches",
         {{ROUTINE, MARCH(1)}, {ROUTINE_FOR_MONTHS, MARCH(10)}},
         MARCH(17)}};
    FOR_ROWS (rows) {
        open_with(row->log);
        assert_row(count_around("", row->counts_from_ms), 1);
        (void)tear_down(state);
    }
}

static void
the_week_after_a_restore_is_left_out(void **state)
{
    (void)state;
    wall_ms = MARCH(5);
    assert_int_equal(count_around("", MARCH(1)), 1);

    const uint32_t old_log = n->exch.id;
    wall_ms = MARCH(10);
    n->exch_fresh = false; /* The log stems from an earlier start. */
    OK(engine_recover_start(home.engine));
    assert_int_not_equal(n->exch.id, old_log);

    wall_ms = NOW;
    examine("", patient_of_h3(), MARCH(17) - SECOND);
    assert_int_equal(totals_in_a_bundle("").entries, 0);
    examine("", patient_of_h3(), MARCH(17));
    assert_int_equal(totals_in_a_bundle("").patients, 2);
}

static void
the_look_ups_of_this_release_cost_no_week(void **state)
{
    static const struct {
        const char *situation;
        bool is_stored_early;
    } rows[] = {{"the first look-up is short", false}, {"the first look-up is long", true}};
    FOR_ROWS (rows) {
        (void)open_joined_on_the_first(state);
        for (int day = 2; day <= 3; day++) {
            write_with(write_lookup, &(struct asking){new_patient(), MARCH(day),
                                                      .is_stored_early = row->is_stored_early});
        }
        assert_row(count_around("", MARCH(1)), 1);
        (void)tear_down(state);
    }
}

static void
a_clock_that_was_ahead_does_not_postpone_the_start(void **state)
{
    static const struct {
        const char *situation;
        struct past log[2];
        int64_t ahead_ms, counts_from_ms;
    } rows[] = {{"a new node with an empty log is a year ahead", {{END, 0}}, 365 * DAY, NOW},
                {"a node that has joined is five weeks ahead",
                 {{ROUTINE, MARCH(1)}},
                 35 * DAY,
                 MARCH(1)}};
    FOR_ROWS (rows) {
        open_with(row->log);
        wall_ms = NOW + row->ahead_ms;
        examine("", new_patient(), wall_ms);
        assert_false(run_slice(false));

        wall_ms = NOW;
        examine("", patient_of_h3(), row->counts_from_ms);
        assert_false(run_slice(true));
        struct store_txn *txn = begin_read(home.engine->store);
        int64_t from_ms;
        OK(headcount_get_start(&(struct headcount){txn, n->name}, n->exch.id, "", &from_ms));
        store_abort(txn);
        assert_row(from_ms, row->counts_from_ms);
        (void)tear_down(state);
    }
}

struct member_list {
    bool names_h4;
    int issued_day, valid_day;
};

static enum status
write_lists(struct store_txn *txn, void *ctx)
{
    static uint64_t version = 1;
    for (const struct member_list *l = ctx; l->issued_day != 0; l++) {
        struct fixture_member m[2];
        fixture_member(&m[0], 1, false);
        fixture_member(&m[1], 4, false);
        struct charter_header h = fixture_head(CHARTER_MEMBERS, ++version);
        h.issued_at_s = MARCH(l->issued_day) / 1000;
        h.valid_from_s = MARCH(l->valid_day) / 1000;
        h.stale_after_s = MARCH(100) / 1000;
        struct fixture_doc d = fixture_build(
            h, (ProtobufCMessage *[]){&m[0].row.base, &m[1].row.base}, 1 + l->names_h4, 1);
        OK(charter_store_put(txn, &d.doc));
        fixture_doc_free(&d);
    }
    return STATUS_OK;
}

/* The fixture's network key is in no document, so it has to be put back. */
static void
adopt_newest_list(void)
{
    const struct network_key key = n->epochs[0];
    use_documents(n, STATUS_OK);
    n->epochs[0] = key;
    n->epoch_count = 1;
    n->current_key = n->epochs;
}

static void
a_clinic_counts_from_its_admission(void **state)
{
    static const struct {
        const char *situation;
        struct member_list lists[4];
        int counts_from_day;
    } rows[] = {
        {"a later list still names the clinic", {{true, 10, 10}, {true, 15, 15}}, 10},
        {"the list was announced before it took effect", {{true, 8, 10}}, 10},
        {"the list claims a day before it was issued", {{true, 10, 8}}, 10},
        {"the clinic is older than its host's node", {{true, 2, 2}}, 5},
        {"it was admitted a second time", {{true, 7, 7}, {false, 9, 9}, {true, 12, 12}}, 12}};
    FOR_ROWS (rows) {
        open_with((struct past[]){{ROUTINE, MARCH(5)}, {END, 0}});
        write_with(write_lists, row->lists);
        adopt_newest_list();
        assert_row(count_around("h4", MARCH(row->counts_from_day)), 1);

        /* The admission stands when a list drops the clinic while a report waits. */
        examine("h4", patient_of_h3(), MARCH(row->counts_from_day) - SECOND);
        write_with(write_lists, (struct member_list[]){{false, 20, 20}, {0}});
        assert_row(totals_in_a_bundle("h4").patients, 1);
        (void)tear_down(state);
    }
}

/* ---- who counts, and how ---- */

static void
a_patient_counts_if_another_hospitals_result_was_here(void **state)
{
    static const struct {
        const char *situation;
        struct elsewhere_since result;
        int64_t examined_ms;
        bool follows,
            counts; /* `follows`: it is stored after our report, but before counting */
    } rows[] = {
        {"the patient has no other result", {NOWHERE, 0}, 0, false, false},
        {"the earlier result is our own", {OWN_LOG, 0}, MARCH(0), false, false},
        {"a copied log had the result", {COPIED_LOG, NOW}, MARCH(0), false, true},
        {"it is of the previous quarter", {COPIED_LOG, NOW}, MARCH(-140), false, true},
        {"it is of the quarter before that", {COPIED_LOG, NOW}, MARCH(-160), false, false},
        {"the copy got it a second late", {COPIED_LOG, NOW + SECOND}, MARCH(0), true, false},
        {"a digest had the result", {DIGEST, NOW}, MARCH(0), false, true},
        {"the digest ended a second late", {DIGEST, NOW + SECOND}, MARCH(0), true, false},
        {"a clinic on this node had published it", {CLINIC, 0}, MARCH(0), false, true},
        {"the clinic published it afterwards", {CLINIC, 0}, MARCH(0), true, false}};
    unsigned before = 0;
    (void)state;
    FOR_ROWS (rows) {
        const struct passport patient = new_patient();
        if (row->follows) {
            examine("", patient, MARCH(20));
        }
        add_result(patient, row->examined_ms, row->result);
        if (!row->follows) {
            examine("", patient, MARCH(20));
        }
        assert_row(totals_in_a_bundle("").patients - before, row->counts);
        before += row->counts;
    }
}

static void
only_a_look_up_for_an_order_counts(void **state)
{
    static const struct {
        const char *situation;
        enum asked_by by;
        bool counts;
    } rows[] = {{"the physician names the items", COMMAND_WITH_ITEMS, true},
                {"no line of the order is understood", SYSTEM_WITH_ORDER_LINES, true},
                {"somebody browses with --all", COMMAND_WITH_ALL, false}};
    unsigned before = 0;
    (void)state;
    FOR_ROWS (rows) {
        const struct passport patient = patient_of_h3();
        write_with(write_lookup, &(struct asking){patient, MARCH(9), .by = row->by});
        examine("", patient, MARCH(10));
        examine("", patient, MARCH(20)); /* Only the month's first examination matters. */
        assert_row(totals_in_a_bundle("").looked_up - before, row->counts);
        before += row->counts;
    }
}

/* From the 2nd, our hospital hosts the clinics c1 and c2. */
static enum status
write_hosting(struct store_txn *txn, void *ctx)
{
    struct fixture_member us;
    Hr__Host host = HR__HOST__INIT, *hosts[] = {&host};
    Hr__MemberRow first = HR__MEMBER_ROW__INIT;
    (void)ctx;
    fixture_member(&us, 1, false);
    host.institution = us.institution;
    first.institution = first.name = text_of("c1");
    first.hosts = hosts;
    first.n_hosts = 1;
    Hr__MemberRow second = first;
    second.institution = second.name = text_of("c2");

    struct charter_header h = fixture_head(CHARTER_MEMBERS, 2);
    h.issued_at_s = h.valid_from_s = MARCH(2) / 1000;
    h.stale_after_s = MARCH(100) / 1000;
    struct fixture_doc d =
        fixture_build(h, (ProtobufCMessage *[]){&first.base, &second.base, &us.row.base}, 3, 1);
    OK(charter_store_put(txn, &d.doc));
    fixture_doc_free(&d);
    return STATUS_OK;
}

static void
a_patient_whom_only_its_clinic_looked_up_does_not_count_for_the_host(void **state)
{
    static const struct {
        const char *situation, *examiner, *askers[2];
        unsigned patients, looked_up;
    } rows[] = {{"nobody has looked her up", "", {NULL}, 1, 0},
                {"the first clinic has", "", {"c1"}, 0, 0},
                {"the second clinic has", "", {"c2"}, 0, 0},
                {"the host has too", "", {"c1", ""}, 1, 1},
                {"another clinic examines her", "c2", {"c1"}, 1, 0}};
    (void)state;
    write_with(write_hosting, NULL);
    adopt_newest_list();
    FOR_ROWS (rows) {
        const struct logged_totals before = totals_in_a_bundle(row->examiner);
        const struct passport patient = patient_of_h3();
        for (size_t i = 0; i < 2 && row->askers[i] != NULL; i++) {
            write_with(write_lookup,
                       &(struct asking){patient, MARCH(9), .clinic = row->askers[i]});
        }
        examine(row->examiner, patient, MARCH(10));

        const struct logged_totals after = totals_in_a_bundle(row->examiner);
        assert_row(after.patients - before.patients, row->patients);
        assert_row(after.looked_up - before.looked_up, row->looked_up);
    }
}

static enum status
check_what_is_queued(struct store_txn *txn, void *ctx)
{
    static const struct {
        const char *situation, *examined_at;
        enum publish_what what;
        bool is_rest, is_merged;
        size_t persons; /* 0: nothing is queued */
    } rows[] = {
        {"a report has two identifiers", "2027-03-20", PUBLISH_NEW, false, false, 2},
        {"it states only its month", "2027-03", PUBLISH_NEW, false, false, 0},
        {"a merge moves it to another number", "2027-03-20", PUBLISH_NEW, false, true, 1},
        {"it is corrected", "2027-03-20", PUBLISH_CORRECT, false, false, 0},
        {"its unchanged rest is published again", "2027-03-20", PUBLISH_NEW, true, false, 0},
        {"it comes after 30 days", "2027-02-26T00:00:00+08:00", PUBLISH_NEW, false, false, 2},
        {"it comes a second later", "2027-02-25T23:59:59+08:00", PUBLISH_NEW, false, false, 0}};
    struct publisher *p;
    struct world_report r, survivor;
    (void)ctx;
    OK(engine_publisher(n, txn, &p));
    world_report(&r, "R", WORLD_CARD);
    world_identify(&r, "PPN", "E12345678");
    world_report(&survivor, "S", WORLD_OTHER_CARD);
    FOR_ROWS (rows) {
        const struct publish_step step = {.plan = {.what = row->what,
                                                   .rest_of = row->is_rest ? 0 : NO_LEAF,
                                                   .report = &r.report},
                                          .identifier = row->is_merged ? survivor.identifiers
                                                                       : r.identifiers};
        struct headcount_examination x = {0};
        uint64_t leaf;
        r.report.examined_at = text_of(row->examined_at);
        OK(lookup_rate_note_publication(n, txn, &step, 1));
        assert_row(headcount_dequeue(&(struct headcount){txn, n->name}, &leaf, &x),
                   row->persons > 0 ? STATUS_OK : STATUS_NOT_FOUND);
        assert_row(x.person_count, row->persons);
    }
    return STATUS_OK;
}

static void
only_a_new_and_timely_report_is_an_examination(void **state)
{
    (void)state;
    write_with(check_what_is_queued, NULL);
}

/* ---- when the node works ---- */

static void
totals_are_logged_when_complete_and_due(void **state)
{
    (void)state;
    examine("", patient_of_h3(), MARCH(20));
    assert_false(run_slice(false));
    assert_int_equal(read_totals("").entries, 0);

    wall_ms += DAY;
    for (int i = 0; i < 20; i++) { /* These are more than one slice searches. */
        examine("", new_patient(), MARCH(20));
    }
    assert_true(run_slice(false));
    assert_int_equal(read_totals("").entries, 0);
    assert_false(run_slice(false));
    assert_int_equal(read_totals("").entries, 1);

    /* A node with nothing to do writes nothing. */
    const uint64_t committed = home.engine->committed;
    assert_false(run_slice(true));
    assert_int_equal(home.engine->committed, committed);
}

static bool
remembers_patients(void)
{
    struct store_txn *txn = begin_read(home.engine->store);
    struct view name, value;
    const enum status st =
        store_kv_next(txn, SPACE_LOOKED, text_view(n->name), text_view(""), &name, &value);
    store_abort(txn);
    return st == STATUS_OK;
}

static void
rows_expire_only_by_a_trusted_clock(void **state)
{
    (void)state;
    examine("", patient_of_h3(), MARCH(20));
    wall_ms = MARCH(100);
    engine_turn(home.engine, 0);
    engine_clock_vote()->verdict = CLOCK_DISPUTED;
    assert_false(run_slice(false));
    assert_true(remembers_patients());

    *engine_clock_vote() =
        (struct clock_vote){CLOCK_CONFIRMED, true, engine_system_offset_ms()};
    assert_false(run_slice(false));
    assert_false(remembers_patients());
}

static void
a_daemon_counts_only_while_it_can_log(void **state)
{
    static const struct {
        const char *situation;
        bool is_command, unclean, renewed, confirmed;
        enum clock_verdict verdict;
        int64_t jump_ms;
        bool may_run;
    } rows[] = {
        {"a daemon has started cleanly", .may_run = true},
        {"a command has opened the home", .is_command = true},
        {"the log may still be replaced after a crash", .unclean = true},
        {"it has been replaced", .unclean = true, .renewed = true, .may_run = true},
        {"peers have confirmed it", .unclean = true, .confirmed = true, .may_run = true},
        {"a peer disputes the clock", .verdict = CLOCK_DISPUTED},
        {"the clock has just jumped", .verdict = CLOCK_CONFIRMED, .jump_ms = DAY}};
    struct engine *e = home.engine;
    (void)state;
    FOR_ROWS (rows) {
        e->daemon = !row->is_command;
        e->unclean = row->unclean;
        e->renewed = row->renewed;
        e->confirmed = row->confirmed;
        wall_ms = NOW;
        *engine_clock_vote() =
            (struct clock_vote){row->verdict, true, engine_system_offset_ms()};
        wall_ms += row->jump_ms;
        const bool may_run = engine_lookup_rate_part.chore->may_run(n);
        e->daemon = e->unclean = false;
        assert_row(may_run, row->may_run);
    }
}

/* Return whether a daemon would look for work now, and find some. */
static bool
daemon_finds_work(void)
{
    const struct part_chore *chore = engine_lookup_rate_part.chore;
    struct store_txn *txn = begin_read(home.engine->store);
    home.engine->daemon = true;
    const bool finds = chore->may_run(n) && chore->find(n, txn);
    home.engine->daemon = false;
    store_abort(txn);
    return finds;
}

static void
an_idle_daemon_looks_for_work_once_a_minute(void **state)
{
    (void)state;
    assert_false(daemon_finds_work());
    examine("", new_patient(), MARCH(20));
    wall_ms += 59 * SECOND;
    assert_false(daemon_finds_work());

    wall_ms += SECOND;
    assert_true(daemon_finds_work());
    assert_true(daemon_finds_work()); /* It does not pause between slices. */
}

#define WITH_HOME(test)                                                                        \
    cmocka_unit_test_setup_teardown(test, open_joined_on_the_first, tear_down)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_week_after_an_update_is_left_out),
        WITH_HOME(the_week_after_a_restore_is_left_out),
        cmocka_unit_test(the_look_ups_of_this_release_cost_no_week),
        cmocka_unit_test(a_clock_that_was_ahead_does_not_postpone_the_start),
        cmocka_unit_test(a_clinic_counts_from_its_admission),
        WITH_HOME(a_patient_counts_if_another_hospitals_result_was_here),
        WITH_HOME(only_a_look_up_for_an_order_counts),
        WITH_HOME(a_patient_whom_only_its_clinic_looked_up_does_not_count_for_the_host),
        WITH_HOME(only_a_new_and_timely_report_is_an_examination),
        WITH_HOME(totals_are_logged_when_complete_and_due),
        WITH_HOME(rows_expire_only_by_a_trusted_clock),
        WITH_HOME(a_daemon_counts_only_while_it_can_log),
        WITH_HOME(an_idle_daemon_looks_for_work_once_a_minute)};
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
