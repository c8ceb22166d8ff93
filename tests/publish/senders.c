/* Goal: nothing published is withdrawn or replaced unless the sender says so of this very
 * result, whatever its habits.
 * Method: HL7 messages as laboratories send them; what stands is read back from the log. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/recall/proof.h"
#include "tests/publish/messages.h"

static void
replaced_nothing(const struct sender *s)
{
    assert_int_equal(s->corrected + s->withdrawn, 0);
}

static void
a_number_that_begins_anew_each_day_names_other_results(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("100900") PID(A) OBR("12", "SH", "100700", "100900", "F")
                       OBX("K", "6.9", "F"));
    sender_send(s, MSH("110900") PID(B) OBR("12", "SH", "110700", "110900", "F")
                       OBX("K", "4.1", "F"));
    sender_send(s, MSH("120900") PID(A) OBR("12", "SH", "120700", "120900", "F")
                       OBX("K", "5.0", "F"));
    sender_expect(s, A, "K=5.0 K=6.9");
    sender_expect(s, B, "K=4.1");
    replaced_nothing(s);
}

static void
one_tube_for_several_orders_is_several_results(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("B2", "SH1", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    sender_send(s, MSH("111000") PID(A) OBR("B2", "SH2", "110700", "111000", "F")
                       OBX("CREA", "320", "F"));
    sender_send(s, MSH("111100") PID(A) OBR("B2", "NX", "110700", "111100", "X"));
    sender_expect(s, A, "CREA=320 K=6.8");
    replaced_nothing(s);
    sender_send(s, MSH("111200") PID(A) OBR("B2", "SH1", "110700", "111200", "X"));
    sender_expect(s, A, "CREA=320");
    assert_int_equal(s->withdrawn, 1);
}

static void
an_order_may_come_in_parts(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "A")
                       OBX("K", "4.3", "F"));
    sender_send(s, MSH("110910") PID(A) OBR("7", "SH", "110700", "110910", "A")
                       OBX("NA", "140", "F"));
    /* all so far once more, and one more; then the last one alone */
    sender_send(s, MSH("110920") PID(A) OBR("7", "SH", "110700", "110920", "A")
                       OBX("K", "4.3", "F") OBX("NA", "140", "F") OBX("CL", "101", "F"));
    sender_send(s, MSH("110930") PID(A) OBR("7", "SH", "110700", "110930", "F")
                       OBX("CA", "2.3", "F"));
    sender_expect(s, A, "CA=2.3 CL=101 K=4.3 NA=140");
    replaced_nothing(s);
    assert_int_equal(s->published, 3);
    assert_int_equal(s->confirmed, 1); /* the potassium, with the chloride beside */
}

static void
a_preliminary_value_that_is_confirmed_recalls_nothing(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "P")
                       OBX("K", "4.3", "P") OBX("NA", "140", "P"));
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "F")
                       OBX("K", "4.3", "F") OBX("NA", "140", "F"));
    sender_expect(s, A, "K=4.3 NA=140");
    assert_int_equal(s->confirmed, 1);
    replaced_nothing(s);
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "P")
                       OBX("K", "4.4", "P"));
    assert_int_equal(s->last.outcome, PUBLISH_STALE);
    sender_expect(s, A, "K=4.3 NA=140");
}

/* Only the final version numbers the organisms. */
static void
a_culture_takes_the_place_of_its_first_findings(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "BC", "110700", "110900",
                                            "P") "OBX|1|ST|ID^ID||gram negative||||||P\r");
    sender_send(
        s, MSH("130900") PID(A) OBR(
               "7", "BC", "110700", "130900",
               "F") "OBX|1|ST|ID^ID|1|E. coli||||||F\rOBX|2|ST|ID^ID|2|K. oxytoca||||||F\r");
    sender_expect(s, A, "ID=E. coli ID=K. oxytoca");
}

static void
a_correction_of_one_result_leaves_the_others(void **state)
{
    struct sender *s = *state;
    const char *first = MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
        OBX("K", "6.8", "F") OBX("NA", "140", "F") OBX("CL", "101", "F");
    const char *k =
        MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C") OBX("K", "4.2", "C");
    const char *na =
        MSH("111100") PID(A) OBR("7", "SH", "110700", "111100", "C") OBX("NA", "141", "C");
    sender_send(s, first);
    sender_send(s, na); /* they come in another order than they were sent in */
    sender_send(s, k);
    sender_expect(s, A, "CL=101 K=4.2 NA=141");
    assert_int_equal(s->corrected, 2);
    size_t before = world_size(&s->w, 0);
    sender_send(s, first);
    sender_send(s, k);
    sender_send(s, na);
    assert_int_equal(world_size(&s->w, 0), before);
    sender_expect(s, A, "CL=101 K=4.2 NA=141");
}

static void
a_value_that_is_corrected_back_is_a_correction(void **state)
{
    struct sender *s = *state;
    const char *first =
        MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F") OBX("K", "4.3", "F");
    sender_send(s, first);
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C")
                       OBX("K", "5.3", "C"));
    sender_send(s, first); /* an old message is none */
    sender_expect(s, A, "K=5.3");
    sender_send(s, MSH("111100") PID(A) OBR("7", "SH", "110700", "111100", "C")
                       OBX("K", "4.3", "C"));
    sender_expect(s, A, "K=4.3");
    /* without OBR-22 the time of the message tells */
    sender_send(s, MSH("111200")
                       PID(A) "OBR|1||7|SH^SH|||20270111070000||||||||血清||||||||||C\r" OBX(
                           "K", "5.3", "C"));
    sender_expect(s, A, "K=5.3");
}

#define PLACED(request, number, collected, reported, status)                                   \
    "OBR|1|" request "|" number "|SH^SH|||202701" collected                                    \
    "||||||||血清|||||||202701" reported "|||" status "\r"

static void
a_correction_under_a_new_number_finds_its_first_version(void **state)
{
    struct sender *s = *state;
    const char *first =
        MSH("110900") PID(A) PLACED("S22", "B22", "110700", "110900", "F") OBX("K", "6.8", "F");
    const char *second = MSH("111000") PID(A) PLACED("S22", "B22-1", "110700", "111000", "C")
        OBX("K", "4.2", "C");
    sender_send(s, first);
    sender_send(s, second);
    sender_expect(s, A, "K=4.2");
    assert_int_equal(s->corrected, 1);
    sender_send(s, second);
    sender_send(s, first);
    sender_expect(s, A, "K=4.2");
    /* the other way round: the late first version does not pass for a new result */
    s->corrected = 0;
    sender_send(s, MSH("121000") PID(A) PLACED("S23", "B23-1", "120700", "121000", "C")
                       OBX("K", "3.9", "C"));
    sender_send(s, MSH("120900") PID(A) PLACED("S23", "B23", "120700", "120900", "F")
                       OBX("K", "7.7", "F"));
    sender_expect(s, A, "K=3.9 K=4.2 K=7.7~");
    /* another request of the same tube is another result */
    sender_send(s, MSH("120900") PID(A) PLACED("S24", "B24", "120700", "120900", "F")
                       OBX("K", "4.0", "F"));
    sender_expect(s, A, "K=3.9 K=4.0~ K=4.2 K=7.7~");
    replaced_nothing(s);
}

static void
a_withdrawal_may_come_before_its_result_and_twice(void **state)
{
    struct sender *s = *state;
    const char *result = MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
        OBX("K", "4.3", "F") OBX("NA", "140", "F");
    const char *cancel = MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "X");
    sender_send(s, cancel);
    assert_int_equal(s->last.outcome, PUBLISH_WAITS);
    sender_send(s, result);
    assert_int_equal(s->last.outcome, PUBLISH_STALE);
    sender_expect(s, A, "");
    sender_send(s, cancel);
    assert_int_equal(s->last.outcome, PUBLISH_WAITS);
    assert_int_equal(world_size(&s->w, 0), 1); /* the journal has the withdrawal, once */
    /* done after all */
    sender_send(s, MSH("111400") PID(A) OBR("7", "SH", "110700", "111400", "F")
                       OBX("K", "4.5", "F"));
    sender_expect(s, A, "K=4.5");
    sender_send(s, cancel);
    sender_expect(s, A, "K=4.5");
    cancel = MSH("111500") PID(A) OBR("7", "SH", "110700", "111500", "X") OBX("K", "", "X");
    sender_send(s, cancel);
    sender_expect(s, A, "");
    sender_send(s, cancel);
    assert_int_equal(s->last.outcome, PUBLISH_REPEAT); /* done */
}

/* The leaf that has the other results of a patient's first, withdrawn leaf. */
static uint64_t
rest_of_first(struct sender *s, const char *card)
{
    struct patient_keys keys;
    struct candidates found;
    uint64_t rest = 0;
    struct store_txn *t = begin_read(s->w.issuer);
    OK(token_patient_keys(&s->w.epochs[0], "RI", card, &keys));
    OK(candidates_find(t, FIXTURE_NETWORK, &keys, 1, 2026 * 4, 2027 * 4, &found));
    assert_int_equal(found.at[0].state, CANDIDATE_WITHDRAWN);
    OK(recall_rest(t, found.at[0].log, found.at[0].leaf, found.at[0].replaced_by, &rest));
    assert_int_equal(found.at[0].rest, rest);
    candidates_free(&found);
    store_abort(t);
    return rest;
}

static void
one_result_of_a_panel_is_withdrawn_alone(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C")
                       OBX("K", "6.8", "D"));
    sender_expect(s, A, "NA=140");
    assert_int_equal(s->withdrawn, 1);
    assert_int_equal(s->published, 1); /* sodium was not published anew */
    assert_int_equal(rest_of_first(s, A), 2);
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_expect(s, A, "NA=140");
}

static void
a_result_goes_to_another_patient_only_when_the_sender_says_so(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    /* the same number, day and order, unmarked: both stand */
    sender_send(s, MSH("110900") PID(B) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "4.1", "F") OBX("NA", "139", "F"));
    replaced_nothing(s);
    sender_expect(s, A, "K=6.8 NA=140");
    sender_expect(s, B, "K=4.1 NA=139");
    /* withdrawn from the wrong one */
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C")
                       OBX("K", "6.8", "W") OBX("NA", "140", "W"));
    sender_expect(s, A, "");
    sender_expect(s, B, "K=4.1 NA=139");
    assert_int_equal(s->withdrawn, 1);
}

static void
a_corrected_patient_is_a_correction(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("8", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_send(s, MSH("111000") PID(B) OBR("8", "SH", "110700", "111000", "C")
                       OBX("K", "6.8", "C") OBX("NA", "140", "C"));
    sender_expect(s, A, "");
    sender_expect(s, B, "K=6.8 NA=140");
    assert_int_equal(s->withdrawn, 1);
    /* and the first message, once more, does not bring it back */
    sender_send(s, MSH("110900") PID(A) OBR("8", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_expect(s, A, "");
}

static void
the_very_same_results_of_two_patients_are_in_doubt(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("8", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_send(s, MSH("110900") PID(B) OBR("8", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_expect(s, A, "K=6.8? NA=140?");
    sender_expect(s, B, "K=6.8? NA=140?");
    assert_int_equal(s->contradictions, 1);
}

/* PID with a number of the hospital alone; no time of collection either. */
static void
a_cancellation_may_name_nobody(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("8", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    sender_send(s, MSH("110900") PID(A) OBR("8", "NX", "110700", "110900", "F")
                       OBX("PT", "11", "F"));
    sender_send(s, MSH("111000") "PID|1||77^^^^PI\r" OBR("8", "SH", "", "", "X"));
    sender_expect(s, A, "PT=11");
    sender_send(s, MSH("120900") PID(B) OBR("9", "SH", "120700", "120900", "F")
                       OBX("K", "4.1", "F"));
    sender_send(s, MSH("120900") PID(A) OBR("9", "SH", "120730", "120900", "F")
                       OBX("K", "4.2", "F"));
    sender_send(s, MSH("121000") "PID|1||77^^^^PI\r" OBR("9", "SH", "", "", "X"));
    assert_int_equal(s->last.outcome, PUBLISH_WAITS); /* it can be either's */
    sender_expect(s, A, "K=4.2 PT=11");
    sender_expect(s, B, "K=4.1");
}

static void
two_values_of_one_moment_both_stand(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("9", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    sender_send(s, MSH("110900") PID(A) OBR("9", "SH", "110700", "110900", "F")
                       OBX("K", "4.1", "F"));
    sender_expect(s, A, "K=4.1? K=6.8?");
    assert_int_equal(s->contradictions, 1);
    sender_send(s, MSH("110900") PID(A) OBR("9", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    sender_expect(s, A, "K=4.1? K=6.8?");
    assert_int_equal(s->corrected, 1); /* That is the one notice about 6.8. */
    assert_int_equal(s->withdrawn, 0);
    /* until the sender says which */
    sender_send(s, MSH("111000") PID(A) OBR("9", "SH", "110700", "111000", "C")
                       OBX("K", "4.1", "C"));
    sender_expect(s, A, "K=4.1");
}

/* A table states no time of sending. */
static void
an_old_table_brings_nothing_back(void **state)
{
    struct sender *s = *state;
    const char *table = MSH_UNDATED PID(A) OBR("7", "SH", "110700", "110900", "F")
        OBX("K", "6.8", "F") OBX("NA", "140", "F");
    sender_send(s, table);
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110630", "111000", "C")
                       OBX("K", "4.1", "C") OBX("NA", "140", "C"));
    sender_expect_last(s, A, "K=4.1 NA=140");
    sender_send(s, table);
    sender_expect_last(s, A, "K=4.1 NA=140");
}

static void
what_a_message_leaves_empty_stands(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "P")
                       OBX("K", "4.3", "P") OBX("NA", "130", "P"));
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "F")
                       OBX("K", "", "F") OBX("NA", "139", "F"));
    sender_expect(s, A, "K=4.3 NA=139");
}

static void
a_correction_that_leaves_a_value_empty_takes_it_back(void **state)
{
    struct sender *s = *state;
    const char *first = MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
        OBX("K", "6.8", "F") OBX("NA", "130", "F");
    const char *second = MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C")
        OBX("K", "", "C") OBX("NA", "139", "C");
    sender_send(s, first);
    for (int twice = 0; twice < 2; twice++) {
        sender_send(s, second);
        sender_expect(s, A, "NA=139");
        sender_send(s, first);
        sender_expect(s, A, "NA=139");
    }
    sender_send(s, MSH("111100") PID(A) OBR("7", "SH", "110700", "111100", "F")
                       OBX("K", "6.8", "F"));
    sender_expect(s, A, "K=6.8 NA=139");
    sender_send(s, second); /* is older now */
    sender_expect(s, A, "K=6.8 NA=139");
}

/* I, P and R after F: the laboratory took its signature back. */
static void
what_is_not_verified_any_more_does_not_stand(void **state)
{
    static const char *const statuses[] = {"I", "P", "R"};
    static const char *const cards[] = {A, B, "110105195001010047"};
    struct sender *s = *state;
    for (size_t i = 0; i < 3; i++) {
        char first[1000], second[1000], last[1000];
        char *const texts[] = {first, second, last};
        static const char *const times[] = {"0900", "1000", "1100"};
        for (size_t k = 0; k < 3; k++) {
            const char *status = k == 1 ? statuses[i] : "F";
            (void)snprintf(
                texts[k], sizeof first,
                "MSH|^~\\&|LIS|H0|||20270111%s||ORU^R01|1|P|2.5.1\r"
                "PID|1||%s^^^^NI||张三\rOBR|1||%zu|SH^SH|||20270111070000||||||||血清"
                "|||||||20270111%s00|||%s\rOBX|1|NM|K^K||6.8|mmol/L|||||%s\r",
                times[k], cards[i], i, times[k], status, status);
        }
        sender_send(s, second); /* nothing stands yet, and nothing is kept */
        sender_send(s, first);
        sender_send(s, second);
        sender_expect_last(s, cards[i], i == 1 ? "K=6.8" : "");
        sender_send(s, last);
        sender_expect_last(s, cards[i], "K=6.8");
    }
}

/* One message has two orders of one number, whose services have no code. */
static void
a_service_may_have_only_a_name(void **state)
{
    struct sender *s = *state;
#define NAMED(service, reported, status)                                                       \
    "OBR|1||7|^" service "|||20270111070000||||||||血清|||||||202701" reported "|||" status "\r"
    sender_send(s, MSH("110900") PID(A) NAMED("血常规", "110900", "F") OBX("HB", "68", "F")
                       NAMED("肝功能", "110900", "F") OBX("ALT", "40", "F"));
    sender_send(s, MSH("111000") PID(A) NAMED("血常规", "111000", "C") OBX("HB", "128", "C"));
    sender_expect(s, A, "ALT=40 HB=128");
    sender_send(s, MSH("120900") PID(B) NAMED("血常规", "110900", "F") OBX("HB", "68", "F")
                       NAMED("肝功能", "110900", "F") OBX("ALT", "40", "F"));
    sender_send(s, MSH("121000") PID(B) NAMED("血常规", "111000", "X"));
    sender_expect(s, B, "ALT=40");
#undef NAMED
}

/* What was wrong is the time of collection, the specimen, or the code of the test. */
static void
a_correction_may_change_what_names_a_result(void **state)
{
    struct sender *s = *state;
    static const char *const corrected[] = {
        /* another time, the same value */
        "OBR|1||9|SH^SH|||20270111083000||||||||血清|||||||20270111120000|||C\r"
        "OBX|1|NM|K^K||6.8|mmol/L|||||C\r",
        /* another day */
        "OBR|1||9|SH^SH|||20270110083000||||||||血清|||||||20270111130000|||C\r"
        "OBX|1|NM|K^K||6.8|mmol/L|||||C\r",
        /* another specimen and value */
        "OBR|1||9|SH^SH|||20270110083000||||||||尿液|||||||20270111140000|||C\r"
        "OBX|1|NM|K^K||6.1|mmol/L|||||C\r",
        /* another code */
        "OBR|1||9|SH^SH|||20270110083000||||||||尿液|||||||20270111150000|||C\r"
        "OBX|1|NM|K2^K||6.2|mmol/L|||||C\r"};
    static const char *const stands[] = {"K=6.8", "K=6.8", "K=6.1", "K=6.2"};
    sender_send(s, MSH("110900") PID(A) OBR("9", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    for (size_t i = 0; i < sizeof corrected / sizeof *corrected; i++) {
        char text[1000];
        (void)snprintf(text, sizeof text, "%s%s", MSH("111600") PID(A), corrected[i]);
        for (int twice = 0; twice < 2; twice++) {
            sender_send(s, text);
            sender_send(s, MSH("110900") PID(A) OBR("9", "SH", "110700", "110900", "F")
                               OBX("K", "6.8", "F"));
            sender_expect_last(s, A, stands[i]);
        }
    }
    /* Another draw with another value is another result, whatever its status. */
    sender_send(s, MSH("111700") PID(A) OBR("9", "SH", "111600", "111700", "C")
                       OBX("K", "4.4", "C"));
    sender_expect_last(s, A, "K=4.4 K=6.2");
}

/* A correction or withdrawal may name another day, and another value as well. */
static void
a_correction_may_change_day_and_value(void **state)
{
    struct sender *s = *state;
    const char *first = MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
        OBX("K", "6.8", "F") OBX("NA", "140", "F");
    const char *second = MSH("121000") PID(A) OBR("7", "SH", "100700", "121000", "C")
        OBX("K", "4.1", "C") OBX("NA", "140", "C");
    sender_send(s, first);
    sender_send(s, second);
    sender_expect_last(s, A, "K=4.1 NA=140");
    for (int i = 0; i < 2;
         i++) { /* the first version does not come back, nor the second twice */
        sender_send(s, first);
        sender_send(s, second);
        sender_expect_last(s, A, "K=4.1 NA=140");
    }
    assert_int_equal(s->corrected + s->withdrawn, 0); /* look-ups judge what it means */
}

/* Dialysis: before and after under one number, and the second blood clots. */
static void
a_cancelled_draw_takes_no_other_one_away(void **state)
{
    struct sender *s = *state;
    const char *before =
        MSH("111300") PID(A) OBR("7", "SH", "110700", "111300", "F") OBX("K", "6.1", "F");
    const char *cancel = MSH("111310") PID(A) OBR("7", "SH", "111200", "111310", "X");
    sender_send(s, before);
    sender_send(s, cancel);
    sender_expect(s, A, "K=6.1?"); /* its time of collection may have been wrong */
    assert_int_equal(s->last.outcome, PUBLISH_WAITS);
    assert_true(s->last.contradicts);
    sender_send(s, before);
    sender_send(s, MSH("111305") PID(A) OBR("7", "SH", "110700", "111305", "F")
                       OBX("K", "6.1", "F"));
    sender_expect(s, A, "K=6.1?"); /* these messages are older than the cancellation */
    /* The sender says it once more, as each night: so it holds. */
    sender_send(s, MSH("112300") PID(A) OBR("7", "SH", "110700", "111300", "F")
                       OBX("K", "6.1", "F"));
    sender_expect(s, A, "K=6.1");
    sender_send(s, MSH("112300") PID(A) OBR("7", "SH", "111200", "111310", "X"));
    sender_expect(s, A, "K=6.1");
    /* Who states no time of sending says what holds now.  But a table may be an old one, so it
     * does not settle what a dated message made doubtful. */
    sender_send(s, MSH("121300") PID(B) OBR("8", "SH", "120700", "121300", "F")
                       OBX("K", "5.8", "F"));
    sender_send(s, MSH("121310") PID(B) OBR("8", "SH", "121200", "121310", "X"));
    sender_expect(s, B, "K=5.8?");
    const char *undated =
        MSH_UNDATED PID(B) OBR("8", "SH", "120700", "121300", "F") OBX("K", "5.8", "F");
    sender_send(s, undated);
    sender_expect(s, B, "K=5.8?");
    sender_send(s, MSH("121400") PID(B) OBR("8", "SH", "120700", "121300", "F")
                       OBX("K", "5.8", "F"));
    sender_expect(s, B, "K=5.8");
    sender_send(s, MSH_UNDATED PID(B) OBR("8", "SH", "121200", "121310", "X"));
    sender_expect(s, B, "K=5.8");
    replaced_nothing(s);
}

/* ORC-28 holds the first version alone; nobody can tell whether the correction is of it. */
static void
what_may_correct_a_held_result_is_held(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) "ORC|RE|||||||||||||||||||||||||||R\r" OBR(
                       "7", "SH", "110700", "110900", "F") OBX("K", "6.8", "F"));
    sender_send(s, MSH("111000") PID(A) OBR("7", "SH", "110630", "111000", "C")
                       OBX("K", "4.1", "C"));
    assert_int_equal(s->published, 2);
    struct patient_keys keys;
    struct candidates found;
    struct store_txn *t = begin_read(s->w.issuer);
    OK(token_patient_keys(&s->w.epochs[0], "RI", A, &keys));
    OK(candidates_find(t, FIXTURE_NETWORK, &keys, 1, 2026 * 4, 2027 * 4, &found));
    for (size_t i = 0; i < found.count; i++) {
        assert_true(found.at[i].held);
    }
    candidates_free(&found);
    store_abort(t);
}

/* A withdrawal that comes again means what it meant, not the next result of its number. */
static void
a_repeated_withdrawal_takes_nothing_more(void **state)
{
    struct sender *s = *state;
    const char *second =
        MSH("111330") PID(A) OBR("7", "SH", "110900", "111330", "C") OBX("K", "5.2", "D");
    sender_send(s, MSH("111300") PID(A) OBR("7", "SH", "110700", "111300", "F")
                       OBX("K", "6.1", "F"));
    sender_send(s, MSH("111310") PID(A) OBR("7", "SH", "110900", "111310", "F")
                       OBX("K", "5.2", "F"));
    sender_send(s, second);
    sender_send(s, second);
    sender_expect(s, A, "K=6.1");
    assert_int_equal(s->withdrawn, 1);
}

/* Some systems mark all that they send as corrected. */
static void
who_marks_everything_as_corrected_loses_nothing(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("111300") PID(A) OBR("7", "SH", "110700", "111300", "C")
                       OBX("K", "6.1", "C"));
    sender_send(s, MSH("111310") PID(A) OBR("7", "SH", "110900", "111310", "C")
                       OBX("K", "5.2", "C"));
    sender_expect(s, A, "K=5.2 K=6.1~");
    /* An older message, late, is no correction of a newer one. */
    sender_send(s, MSH("101300") PID(A) OBR("7", "SH", "100700", "101300", "C")
                       OBX("K", "4.4", "C"));
    sender_expect(s, A, "K=4.4 K=5.2 K=6.1~");
    replaced_nothing(s);
}

static void
a_correction_may_cross_a_quarter(void **state)
{
    struct sender *s = *state;
    sender_send(s, "MSH|^~\\&|LIS|H0|||20270101090000||ORU^R01|1|P|2.5.1\r" PID(A)
                       OBR("7", "SH", "010030", "010900", "F") OBX("K", "6.8", "F"));
    sender_send(s, "MSH|^~\\&|LIS|H0|||20270101100000||ORU^R01|2|P|2.5.1\r" PID(
                       A) "OBR|1||7|SH^SH|||20261231233000||||||||血清|||||||20270101100000|||"
                          "C\r" OBX("K", "4.1", "C"));
    sender_expect(s, A, "K=4.1 K=6.8~");
    sender_send(s, "MSH|^~\\&|LIS|H0|||20270101110000||ORU^R01|3|P|2.5.1\r" PID(
                       A) "OBR|1||7|SH^SH|||20261231233000||||||||血清|||||||20270101110000|||"
                          "C\r" OBX("K", "4.2", "C"));
    sender_expect(s, A, "K=4.2 K=6.8~");
}

/* The number may have begun anew: then a correction is of a specimen whose first version never
 * came. */
static void
a_later_specimen_is_another_one_or_in_doubt(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F"));
    /* collected when the other value was known already */
    sender_send(s, MSH("121000") PID(A) OBR("7", "SH", "120700", "121000", "C")
                       OBX("K", "4.1", "C"));
    sender_expect(s, A, "K=4.1 K=6.8");
    sender_send(s, MSH("131000") PID(A) OBR("7", "SH", "130700", "131000", "X"));
    assert_int_equal(s->last.outcome, PUBLISH_WAITS);
    assert_false(s->last.contradicts); /* it was never tested */
    /* earlier than both: it can mean either */
    sender_send(s, MSH("131000") PID(A) OBR("7", "SH", "100700", "131000", "C")
                       OBX("K", "4.4", "C"));
    sender_expect(s, A, "K=4.1~ K=4.4 K=6.8~");
    replaced_nothing(s);
    /* The sender settles it. */
    sender_send(s, MSH("131100") PID(A) OBR("7", "SH", "110700", "131100", "X"));
    sender_expect(s, A, "K=4.1~ K=4.4");
}

#define CT(reported, status)                                                                   \
    "OBR|1||C1|CT^胸部CT平扫|||20270111070000|||||||||||||||202701" reported "||RAD|" status   \
    "\r"
#define TEXT(name, text, status) "OBX|1|TX|" name "^" name "||" text "||||||" status "\r"

/* An examination has texts and no value.  They count as one: who used "benign" has to be told.
 */
static void
the_texts_of_an_examination_are_its_value(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) CT("110900", "F") TEXT("检查所见", "结节", "F"));
    sender_send(s, MSH("111000") PID(A) CT("111000", "F") TEXT("检查结论", "良性", "F"));
    assert_int_equal(s->corrected, 1);
    const char *both = MSH("111100") PID(A) CT("111100", "F") TEXT("检查所见", "结节", "F")
        TEXT("检查结论", "良性", "F");
    sender_send(s, both); /* nothing was lost: both stand already */
    assert_int_equal(s->corrected, 1);
    sender_send(s, MSH("111200") PID(A) CT("111200", "C") TEXT("检查结论", "恶性", "C"));
    assert_int_equal(s->corrected, 2);
    assert_int_equal(s->confirmed, 0);
    assert_int_equal(s->published, 1);
    /* An addendum takes the place of nothing, nor does it come twice. */
    const char *more = MSH("111300") PID(A) CT("111300", "C") TEXT("补充报告", "肋骨骨折", "C");
    sender_send(s, more);
    assert_int_equal(s->corrected, 3);
    sender_send(s, MSH("111400") PID(A) CT("111400", "C") TEXT("补充报告", "肋骨骨折", "C"));
    assert_int_equal(s->corrected, 3);
    sender_send(s, MSH("111500") PID(A) CT("111500", "C") TEXT("检查结论", "恶性", "C")
                       TEXT("补充报告", "肋骨骨折", "C"));
    assert_int_equal(s->corrected, 3); /* so this is what stood already */
}

/* The first version came in a table, or from a program that was replaced since. */
static void
what_another_program_takes_back_is_gone(void **state)
{
    struct sender *s = *state;
    static const char table[] = "报告单号,姓名,身份证号,项目代码,项目名称,结果,单位,采样时间,"
                                "报告时间,状态\n7,张三," A ",K,K,6.8,mmol/L,20270111070000,"
                                "20270111090000,已审核\n";
    sender_send(s, table);
    sender_expect(s, A, "K=6.8");
    const char *back =
        MSH("111000") PID(A) OBR("7", "SH", "110700", "111000", "C") OBX("K", "", "D");
    sender_send(s, back);
    sender_expect(s, A, "");
    sender_send(s, table); /* an old file */
    sender_expect(s, A, "");
}

/* Look-ups showed 6.8 below 4.2.  It must not come up again as if it had been right. */
static void
what_stood_below_a_withdrawn_value_is_doubtful(void **state)
{
    struct sender *s = *state;
    sender_send(s, MSH("110900") PID(A) OBR("7", "SH", "110700", "110900", "F")
                       OBX("K", "6.8", "F") OBX("NA", "140", "F"));
    sender_send(s, MSH("111000") PID(A) OBR("9", "SH", "110700", "111000", "F")
                       OBX("K", "4.2", "F"));
    sender_expect(s, A, "K=4.2 K=6.8~ NA=140");
    sender_send(s,
                MSH("111100") PID(A) OBR("9", "SH", "110700", "111100", "C") OBX("K", "", "D"));
    sender_expect(s, A, "K=6.8? NA=140");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_number_that_begins_anew_each_day_names_other_results),
        TEST(one_tube_for_several_orders_is_several_results),
        TEST(an_order_may_come_in_parts),
        TEST(a_preliminary_value_that_is_confirmed_recalls_nothing),
        TEST(a_culture_takes_the_place_of_its_first_findings),
        TEST(a_correction_of_one_result_leaves_the_others),
        TEST(a_value_that_is_corrected_back_is_a_correction),
        TEST(a_correction_under_a_new_number_finds_its_first_version),
        TEST(a_withdrawal_may_come_before_its_result_and_twice),
        TEST(one_result_of_a_panel_is_withdrawn_alone),
        TEST(a_result_goes_to_another_patient_only_when_the_sender_says_so),
        TEST(a_corrected_patient_is_a_correction),
        TEST(the_very_same_results_of_two_patients_are_in_doubt),
        TEST(a_cancellation_may_name_nobody),
        TEST(two_values_of_one_moment_both_stand),
        TEST(an_old_table_brings_nothing_back),
        TEST(what_a_message_leaves_empty_stands),
        TEST(a_correction_that_leaves_a_value_empty_takes_it_back),
        TEST(what_is_not_verified_any_more_does_not_stand),
        TEST(a_service_may_have_only_a_name),
        TEST(a_correction_may_change_what_names_a_result),
        TEST(a_correction_may_change_day_and_value),
        TEST(a_cancelled_draw_takes_no_other_one_away),
        TEST(what_may_correct_a_held_result_is_held),
        TEST(a_repeated_withdrawal_takes_nothing_more),
        TEST(who_marks_everything_as_corrected_loses_nothing),
        TEST(a_correction_may_cross_a_quarter),
        TEST(a_later_specimen_is_another_one_or_in_doubt),
        TEST(the_texts_of_an_examination_are_its_value),
        TEST(what_another_program_takes_back_is_gone),
        TEST(what_stood_below_a_withdrawn_value_is_doubtful),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
