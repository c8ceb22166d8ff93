/* Goal: a version that brings a critical value or takes one away is noted for the telephone
 * task, as "Changes of a critical value" in the manual promises, and no other version is noted.
 * Method: tables of stories.  Each step is a message about the report R1, in the words of
 * phrases.h and those that the functions below take.  "new 0>1" is a note that leaf 1 has
 * brought a critical value in place of leaf 0. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/critical.h"
#include "node/results/publish/journal/rebuild.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/report_time.h"
#include "store/kv.h"
#include "tests/publish/own_log.h"
#include "tests/whole/phrases.h"
#include "tests/whole/rows.h"

enum { STEPS_MAX = 8, ENTRIES_MAX = 16 };

static struct view
own_limits(void *ctx)
{
    (void)ctx;
    return text_view(PHRASE_OWN_LIMITS);
}

/* Each step is reported an hour after the one before, unless it is `resent`. */
static void
send_message(char *phrase, int step)
{
    const int hour = 9 + phrase_take_number(phrase, "-resent", step + 1);
    const unsigned card = phrase_take(phrase, "other-patient") ? OTHER_CARD : CARD;
    const bool waits = phrase_take(phrase, "in-outbox");
    const bool is_restricted = phrase_take(phrase, "restricted");
    struct publish_message m = {.sent_s = FIXTURE_NOW - 3600 + hour};
    m.withdraw = phrase_take(phrase, "withdraw") ? REASON_IN_ERROR : 0;
    if (phrase_take(phrase, "wrong-patient")) {
        m.withdraw = REASON_WRONG_PATIENT;
    }

    struct world_report usual;
    own_report(&usual, "R1", card);
    Hr__Report *report = phrase_report(phrase);
    report->held = is_restricted;
    report->patient = &usual.patient;
    report->institution = text_of(publish_issuer(own.publisher.context));
    report->reported_at = phrase_time(1, hour);
    if (report->report_id[0] == '\0') {
        report->report_id = usual.report.report_id;
    }
    m.report = report;

    if (waits) {
        publisher_forget(&own.publisher);
        OK(critical_note_waiting(&own.publisher, &m, own_identifier(card)));
        return;
    }
    struct publish_result result;
    bool doubts, fatal;
    OK(report_time_settle(&own.publisher, &m, report, phrase_memory, &doubts));
    OK(publisher_add(&own.publisher, &m, &result, &fatal));
}

/* The node itself ends the first entry. */
static void
end_first(enum withdraw_reason reason)
{
    publisher_forget(&own.publisher);
    OK(steps_withdraw(&own.publisher, 0, reason));
    OK(steps_queue(&own.publisher, &(struct rows){0}));
    if (reason == REASON_IN_ERROR) {
        OK(critical_note(&own.publisher));
    }
}

static void
play_step(const char *given, int step)
{
    char *phrase = phrase_copy(given);
    (void)phrase_take(phrase, "lost");
    if (!phrase_take(phrase, "same-batch")) {
        OK(publisher_flush(&own.publisher));
        own_reread();
    }
    own.context.now_s += phrase_take_number(phrase, "d-later", 0) * INT64_C(86400);
    if (phrase_take(phrase, "own-limits")) {
        own.context.clinical_rows = own_limits;
    }
    if (phrase_take(phrase, "new-key")) {
        static const struct network_key next = {.epoch = 3, .key = {4}};
        own.context.earlier = own.context.network_key;
        own.context.earlier_count = 1;
        own.context.network_key = &next;
    }
    publisher_act_for(&own.publisher, phrase_take(phrase, "clinic") ? "c1" : "");

    if (phrase_take(phrase, "erase")) {
        end_first(REASON_ERASED);
    } else if (phrase_take(phrase, "expire")) {
        end_first(REASON_TOO_OLD);
    } else if (phrase_take(phrase, "retract")) {
        end_first(REASON_IN_ERROR);
    } else if (phrase_take(phrase, "lose-record")) {
        OK(store_record_drop(own.txn, own.log, 0));
    } else if (phrase_take(phrase, "lose-identifier")) {
        const struct ledger_row first = own_row(0);
        OK(persons_forget(&own.publisher, &first));
    } else if (phrase_take(phrase, "judge-again")) {
        OK(critical_note_returned(&own.publisher, 1));
    } else {
        send_message(phrase, step);
    }
}

/* Go back to the time before the first `lost` step.  Only the later entries come back. */
static void
restore(const char *const *steps)
{
    struct view entries[ENTRIES_MAX];
    const uint64_t size = own.publisher.next;
    OK(publisher_flush(&own.publisher));
    for (uint64_t i = 0; i < size; i++) {
        struct view *e = &entries[i];
        OK(store_entry_get(own.txn, own.log, i, e));
        e->bytes = memcpy(report_alloc(phrase_memory, e->count), e->bytes, e->count);
    }

    (void)own_reset();
    for (int i = 0; steps[i] != NULL && strstr(steps[i], "lost") == NULL; i++) {
        play_step(steps[i], i);
    }
    OK(publisher_flush(&own.publisher));

    const uint64_t kept = own.publisher.next;
    own_restore();
    OK(store_log_append(own.txn, own.log, entries + kept, size - kept, NULL, NULL));
    own_index();
    for (uint64_t leaf = kept; leaf < size; leaf++) {
        OK(critical_note_returned(&own.publisher, leaf));
    }
    bool erased;
    OK(rebuild_from(&own.publisher, kept, &erased));
}

static void
notes(const char *story)
{
    static const char *const causes[] = {[CRITICAL_NEW] = "new",
                                         [CRITICAL_CORRECTED] = "corrected",
                                         [CRITICAL_WITHDRAWN] = "withdrawn",
                                         [CRITICAL_UNKNOWN] = "unknown",
                                         [CRITICAL_CULTURE] = "culture",
                                         [CRITICAL_BESIDE] = "beside"};
    const char *steps[STEPS_MAX] = {0};
    int count = 0;
    (void)own_reset();
    FOR_PARTS (step, story, ";") {
        if (phrase_take(step, "restore")) {
            restore(steps);
        } else {
            steps[count] = step;
            play_step(step, count++);
        }
    }

    struct critical_correction c = {0};
    enum status st;
    while ((st = critical_next(own.txn, FIXTURE_NETWORK, &c)) == STATUS_OK) {
        if (c.is_unclear) {
            see_word("unclear");
        }
        see_word(causes[c.cause]);
        SEE(" %u>%u", (unsigned)c.leaf, (unsigned)c.by);
    }
    assert_int_equal(st, STATUS_NOT_FOUND);
}

static void
a_version_that_brings_a_critical_value_is_noted(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a first version", "K=6.9", ""},
        {"a harmless correction", "K=4.1; K=4.3 corrected", ""},
        {"a correction to a critical value", "K=4.1; K=6.9 corrected", "new 0>1"},
        {"to another critical value", "K=6.9; K=2.1 corrected", "new 0>1"},
        {"a second value becomes critical", "K=6.9 NA=140; K=6.9 NA=112 corrected", "new 0>1"},
        {"the critical value stays as it was", "K=6.9 NA=140; K=6.9 NA=141 corrected", ""},
        {"it is only confirmed", "K=6.9 preliminary; K=6.9", ""},
        {"a value gains the flag", "K=5.9; K=5.9 flagged", "new 0>1"},
        {"another program sends the flag", "K=5.9 program:LIS; K=5.9 flagged program:HIS",
         "new 0>1"},
        {"another program lacks the flag", "K=5.9 flagged program:LIS; K=5.9 program:HIS", ""},
        {"the network's limit is lower", "own-limits NA=140; NA=155 corrected", "new 0>1"},
        {"the findings become critical",
         "imaging scan= findings:正常; imaging scan= findings:危急值 corrected", "new 0>1"},
        {"a critical impression changes",
         "imaging scan= impression:气胸危急值; imaging scan= impression:脑疝危急值 corrected",
         "new 0>1"},
        {"the same value returns after its withdrawal",
         "K=6.9; K=6.9 withdraw; K=6.9 corrected", "withdrawn 0>1 new 0>3"},
        {"a normal value returns", "K=4.1; K=4.1 withdraw; K=4.2 corrected", ""},
        {"the first version never left the node", "K=4.1; K=6.9 corrected same-batch", ""},
        {"only the second version never left",
         "K=4.1; K=4.2 corrected; K=6.9 corrected same-batch", "new 1>2"},
        {"the correction moves the time", "K=4.1; K=6.9 corrected 7h", "beside 0>1"},
        {"a critical value contests the first", "K=4.1; K=6.9 1-resent", "beside 0>2"},
        {"a harmless one moves the time", "K=4.1; K=4.3 corrected 7h", ""},
        {"it doubts a version that never left", "K=4.1; K=6.9 corrected 7h same-batch", ""},
        {"a corrected name makes the value critical",
         "NA=140 蛋白=35 local:1 unit:mmol/L; NA=141 餐后血糖=35 local:1 unit:mmol/L corrected",
         "new 0>1"},
        {"a new network key needs a new entry",
         "K=4.1; K=4.2 corrected; K=6.9 corrected new-key same-batch", "new 1>3"},
    };
    assert_phrases(rows, notes);
}

#define NO_GROWTH "BACT.CULT.BLOOD=无菌生长"
#define UNCLEAR "BACT.CULT.BLOOD=未检出苛养菌"
#define GROWTH "BACT.CULT.BLOOD=大肠埃希菌 organism:大肠埃希菌"
#define URINE "BACT.CULT.URINE=大肠埃希菌 organism:大肠埃希菌"
#define DRUG(result) " 青霉素=" result " organism:大肠埃希菌"

static void
each_change_of_a_critical_culture_is_noted(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"blood turns positive", NO_GROWTH "; " GROWTH, "culture 0>1"},
        {"a drug turns resistant", GROWTH DRUG("S") "; " GROWTH DRUG("R"), "culture 0>1"},
        {"the culture is not critical", URINE DRUG("S") "; " URINE DRUG("R"), ""},
        {"it stands beside a known critical value",
         "K=6.9 " URINE DRUG("S") "; K=6.9 " URINE DRUG("R"), ""},
        {"only a value beside it becomes critical", "K=4.1 " GROWTH "; K=6.9 " GROWTH,
         "new 0>1"},
        {"it turns unclear", NO_GROWTH "; " UNCLEAR, "unclear culture 0>1"},
        {"it does so beside a normal value", "K=4.1 " NO_GROWTH "; K=4.1 " UNCLEAR,
         "unclear culture 0>1"},
        {"an unclear one turns positive", UNCLEAR "; " GROWTH, "culture 0>1"},
        {"it turns unclear beside a danger", "K=4.1 " NO_GROWTH "; K=6.9 " UNCLEAR,
         "culture 0>1"},
        {"an unclear one is withdrawn", UNCLEAR "; withdraw " UNCLEAR, "unclear withdrawn 0>1"},
        {"it is withdrawn", GROWTH "; withdraw " GROWTH, "withdrawn 0>1"},
    };
    assert_phrases(rows, notes);
}

static void
a_version_that_takes_away_a_critical_value_of_thirty_days_is_noted(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a correction after 30 days", "K=6.9 30d; K=4.1 30d corrected", "corrected 0>1"},
        {"one after 31 days", "K=6.9 31d; K=4.1 31d corrected", ""},
        {"one of two goes", "K=6.9 NA=112; K=6.9 NA=140 corrected", "corrected 0>1"},
        {"a withdrawal", "K=6.9; K=6.9 withdraw", "withdrawn 0>1"},
        {"a normal value is withdrawn", "K=4.1; K=4.1 withdraw", ""},
        {"the rest of the panel keeps it", "K=6.9 NA=140; NA=141 corrected", ""},
        {"the rest of a withdrawn panel keeps it", "K=6.9 NA=140; NA=140 withdraw", ""},
        {"the rest has only the other one", "K=6.9 NA=112; NA=140 corrected", "corrected 0>1"},
        {"the rest of another entry has one", "K=6.9; NA=112 CL=100; K=4.1 CL=101 corrected",
         "corrected 0>2"},
        {"it moves to another patient", "K=6.9; K=6.9 corrected other-patient",
         "withdrawn 0>2"},
        {"the node retracts a hosted clinic's report", "K=6.9 clinic; retract",
         "withdrawn 0>1"},
        {"the version before is still in the queue",
         "K=4.1; K=6.9 corrected; K=4.2 corrected same-batch", "corrected 1>2"},
        {"the record cannot be read", "K=4.1; lose-record; retract", ""},
        {"the correction has a new network key", "K=6.9; K=4.1 corrected new-key",
         "corrected 0>1"},
        {"its entry is withdrawn as another patient's", "K=6.9 NA=140; NA=140 wrong-patient",
         "withdrawn 0>1"},
    };
    assert_phrases(rows, notes);
}

static void
a_message_in_the_outbox_is_noted_at_once(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it brings a critical value", "K=4.1; K=6.9 corrected in-outbox", "new 0>0"},
        {"it withdraws one", "K=6.9; K=6.9 withdraw in-outbox", "withdrawn 0>0"},
        {"it corrects one of two entries", "NA=140; K=4.1; K=6.9 corrected in-outbox",
         "new 1>1"},
        {"it is harmless", "K=6.9 NA=140; NA=141 corrected in-outbox", ""},
        {"it withdraws a culture", GROWTH "; withdraw in-outbox " GROWTH, "withdrawn 0>0"},
        {"a restricted report gains growth in a new entry",
         "K=4.1 id:2; restricted " URINE "; " GROWTH " in-outbox", "culture 1>1"},
        {"the node has not kept the identifier",
         "K=6.9; lose-identifier; K=4.1 corrected in-outbox", "corrected 0>0"},
    };
    assert_phrases(rows, notes);
}

static void
an_entry_that_comes_back_is_noted_unless_it_is_known_to_be_harmless(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a first version", "K=6.9 lost; restore", ""},
        {"a correction", "K=4.1; K=4.3 corrected lost; restore", "unknown 0>1"},
        {"one of an old value", "K=4.1 31d; K=4.3 31d corrected lost; restore", ""},
        {"a confirmation", "K=6.9 preliminary; K=6.9 lost; restore", ""},
        {"the withdrawal of a critical value", "K=6.9; K=6.9 withdraw lost; restore",
         "withdrawn 0>1"},
        {"that of a normal one", "K=4.1; K=4.1 withdraw lost; restore", ""},
        {"that of a lost one", "K=4.1 lost; K=4.1 withdraw; restore", "unknown 0>1"},
        {"the end of a stand-in", "k= id:待发布:1 lost; retract; restore", ""},
        {"an erasure", "K=6.9; erase lost; restore", ""},
        {"an expiry", "K=6.9; expire lost; restore", ""},
        {"the resent correction is critical",
         "K=4.1; K=6.9 corrected lost; restore; K=6.9 corrected 2-resent", "new 0>1"},
        {"it is harmless, and stays so",
         "K=4.1; K=4.3 corrected lost; restore; K=4.3 corrected 2-resent; judge-again", ""},
        {"it is harmless, but the first version is lost",
         "K=6.9 lost; K=4.3 corrected; restore; K=4.3 corrected 2-resent", "unknown 0>1"},
        {"the resent version only confirms a lost one",
         "K=6.9 preliminary lost; K=6.9; restore; K=6.9 2-resent", ""},
        {"a lost version is corrected", "K=4.1 lost; restore; K=6.9 corrected", "new 0>1"},
        {"a correction with a new network key", "K=4.1; K=6.9 corrected new-key lost; restore",
         "unknown 0>1"},
        {"a correction of a restricted report",
         "HIVAB=阴性; HIVAB=阳性 corrected lost; restore", "unknown 0>1"},
        {"the resent culture has grown",
         NO_GROWTH "; lost " GROWTH "; restore; 2-resent " GROWTH, "culture 0>1"},
    };
    assert_phrases(rows, notes);
}

static void
a_note_is_kept_for_ninety_days(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"ninety days", "K=4.1; K=6.9 corrected; K=4.1 id:2; K=6.9 id:2 corrected 90d-later",
         "new 0>1 new 2>3"},
        {"a day more", "K=4.1; K=6.9 corrected; K=4.1 id:2; K=6.9 id:2 corrected 91d-later",
         "new 2>3"},
    };
    assert_phrases(rows, notes);
}

static void
a_waiting_message_is_noted_unless_memory_runs_out(void **state)
{
    (void)state;
    enum { BUDGET = 128 * 1024, STEP = 256 };
    struct publisher *p = own_reset();
    struct world_report r;
    own_publish("R1", CARD, "4.1", "final");
    own_reread();
    own_report(&r, "R1", CARD);
    r.items[0].value = text_of("6.9");
    r.items[0].status = text_of("corrected");

    enum status st = STATUS_NO_MEMORY;
    for (size_t left = 0; st != STATUS_OK && left < BUDGET; left += STEP) {
        publisher_forget(p);
        report_arena_free(p->arena);
        p->arena = report_arena_new(BUDGET);
        for (size_t taken = 0; taken + left < BUDGET; taken += STEP) {
            assert_non_null(report_alloc(p->arena, STEP));
        }
        st = critical_note_waiting(p, &(struct publish_message){.report = &r.report},
                                   own_identifier(CARD));
    }
    OK(st);
    OK(critical_next(own.txn, FIXTURE_NETWORK, &(struct critical_correction){0}));
}

static void
a_damaged_note_is_an_error(void **state)
{
    (void)state;
    static const struct {
        const char *situation;
        size_t name_bytes, value_bytes;
        uint8_t cause;
        enum status status;
    } rows[] = {{"it is whole", 12, 25, CRITICAL_UNKNOWN, STATUS_OK},
                {"its name is short", 11, 25, CRITICAL_NEW, STATUS_CORRUPT},
                {"its value is short", 12, 23, CRITICAL_NEW, STATUS_CORRUPT},
                {"no release writes its cause", 12, 25, CRITICAL_UNKNOWN + 1, STATUS_CORRUPT}};
    FOR_ROWS (rows) {
        const uint8_t name[CRITICAL_NAME_BYTES] = {1}, value[] = {[24] = row->cause};
        struct critical_correction c = {0};
        (void)own_reset();
        OK(store_kv_put(own.txn, SPACE_CRITICAL, text_view(FIXTURE_NETWORK),
                        (struct view){name, row->name_bytes},
                        (struct view){value, row->value_bytes}));
        assert_row(critical_next(own.txn, FIXTURE_NETWORK, &c), row->status);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_version_that_brings_a_critical_value_is_noted),
        cmocka_unit_test(each_change_of_a_critical_culture_is_noted),
        cmocka_unit_test(a_version_that_takes_away_a_critical_value_of_thirty_days_is_noted),
        cmocka_unit_test(a_message_in_the_outbox_is_noted_at_once),
        cmocka_unit_test(an_entry_that_comes_back_is_noted_unless_it_is_known_to_be_harmless),
        cmocka_unit_test(a_note_is_kept_for_ninety_days),
        cmocka_unit_test(a_waiting_message_is_noted_unless_memory_runs_out),
        cmocka_unit_test(a_damaged_note_is_an_error),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
