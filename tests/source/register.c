/* Goal: exactly what a database holds stands in the log, and each report counts once.
 * Method: reports pass the register and the real publisher, all within one second. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/erasure/erased.h"
#include "node/results/source/register.h"
#include "proto/bigend.h"
#include "store/index.h"
#include "tests/publish/messages.h"

#define ORDER(card, reported, status)                                                          \
    MSH_UNDATED PID(card) OBR("7", "CHEM", "050800", reported, status)
#define FINAL(card) ORDER(card, "051000", "F")
#define K(value) OBX("K", value, "F")
#define NA OBX("Na", "140", "F")

static struct source_register source;
static struct compared last;
static int64_t hold_below;
static enum { WITHDRAWS, ASKS, KEEPS } on_vanishing; /* what becomes of a vanished report */

static enum status
on_report(void *user, const struct imported *n)
{
    uint8_t shape[256];
    struct sighting s = sighting_of(n);
    struct sender *sender = user;
    bool fatal;
    s.shape = (struct view){shape, sighting_shape(n->report, shape)};
    for (size_t i = 0; i < n->raw.count; i++) {
        s.digest = 31 * s.digest + n->raw.bytes[i];
    }
    OK(register_compare(&source, s, false, &last));
    if (last.sent_s != 0) {
        const struct publish_message m = {.report = n->report,
                                          .sent_s = last.sent_s,
                                          .polled = true,
                                          .withdraw = n->withdraw_reason};
        OK(publisher_add(source.publisher, &m, &sender->last, &fatal));
        sender->corrected += sender->last.corrected;
    }
    s.counted.fate = FATE_PUBLISHED;
    return register_settle(&source, &s);
}

/* The database holds this report; NULL: the last one vanished.  Returns the count of reports.
 */
static json_int_t
holds(struct sender *s, const char *text)
{
    const struct import_options options = {
        .map = s->map, .institution = "h0", .offset_min = 480, .today = IDENTIFIER_ANY_DAY};
    const struct import_handler handler = {
        .user = s, .report = on_report, .problem = sender_problem};
    struct world_house *h = &s->w.houses[0];
    struct import_counts counts;
    static struct publisher p;
    source = (struct source_register){.txn = begin_write(s->w.issuer),
                                      .network = FIXTURE_NETWORK,
                                      .source = "LIS",
                                      .ledger_key = h->publish.ledger_key,
                                      .publisher = &p,
                                      .hold_below = hold_below,
                                      .now_s = FIXTURE_NOW};

    OK(publisher_begin(&p, &h->publish, source.txn, h->log));
    OK(register_load(&source));
    if (text != NULL) {
        OK(import_bytes(&options, "", text_view(text), &handler, &counts));
    } else if (on_vanishing == ASKS) {
        OK(register_miss(&source, last.key));
    } else {
        OK(register_vanish(&source, last.key, on_vanishing == WITHDRAWS));
    }
    on_vanishing = WITHDRAWS;
    OK(register_save(&source));
    OK(publisher_flush(&p));
    publisher_end(&p);
    OK(store_commit(source.txn));
    json_auto_t *described = state_describe(source.state, false, FIXTURE_NOW);
    json_decref(source.state);
    return json_number(described, "read");
}

static void
a_value_that_changes_back_and_forth_is_corrected_each_time(void **state)
{
    struct sender *s = *state;
    holds(s, FINAL(A) K("4.1"));
    holds(s, FINAL(A) K("6.9"));
    sender_expect(s, A, "K=6.9");
    holds(s, FINAL(A) K("4.1") NA);
    assert_int_equal(holds(s, FINAL(A) K("4.1") NA), 1);
    assert_int_equal(last.sent_s, 0);
    sender_expect(s, A, "K=4.1 Na=140");
    assert_int_equal(s->corrected, 2);
}

static void
a_deleted_row_or_an_older_version_leaves_nothing_behind(void **state)
{
    holds(*state, FINAL(A) K("4.1") NA);
    holds(*state, FINAL(A) K("4.1"));
    sender_expect(*state, A, "K=4.1");
    holds(*state, ORDER(A, "050930", "F") K("4.1"));
    sender_expect(*state, A, "K=4.1");
    holds(*state, ORDER(A, "050900", "F") K("4.2"));
    sender_expect(*state, A, "K=4.2");
    holds(*state, ORDER(A, "050900", "P") OBX("K", "4.3", "P"));
    sender_expect(*state, A, "K=4.3");
}

static void
a_lost_row_can_be_held_but_a_correction_is_not(void **state)
{
    hold_below = INT64_MAX;
    holds(*state, FINAL(A) K("4.1") NA);
    holds(*state, FINAL(A) K("4.2") NA);
    holds(*state, FINAL(A) K("4.2"));
    hold_below = 0;
    assert_true(last.kept_back);
    sender_expect(*state, A, "K=4.2 Na=140");
    holds(*state, FINAL(A) K("4.2"));
    sender_expect(*state, A, "K=4.2");
}

static void
a_vanished_report_is_doubtful_until_it_returns_or_is_kept(void **state)
{
    struct sender *s = *state;
    holds(s, FINAL(B) NA);
    holds(s, FINAL(A) K("4.1"));
    for (int poll = 0; poll < 2; poll++) {
        on_vanishing = ASKS;
        holds(s, NULL);
        sender_expect(s, A, "K=4.1?");
        sender_expect(s, B, "Na=140");
    }
    holds(s, FINAL(A) K("4.1"));
    sender_expect(s, A, "K=4.1");

    on_vanishing = ASKS;
    holds(s, NULL);
    on_vanishing = KEEPS;
    holds(s, NULL);
    sender_expect(s, A, "K=4.1");
    assert_int_equal(s->corrected, 0);
}

static void
keeping_a_vanished_report_ends_no_other_doubt(void **state)
{
    holds(*state, FINAL(B) K("4.1"));
    holds(*state, FINAL(A) K("4.1"));
    sender_expect(*state, A, "K=4.1?");
    on_vanishing = ASKS;
    holds(*state, NULL);
    on_vanishing = KEEPS;
    holds(*state, NULL);
    sender_expect(*state, A, "K=4.1?");
}

static void
a_vanished_report_spares_another_patient_with_its_number_and_can_return(void **state)
{
    holds(*state, FINAL(B) K("4.1"));
    holds(*state, FINAL(A) K("4.1"));
    holds(*state, NULL);
    sender_expect(*state, A, "");
    sender_expect(*state, B, "K=4.1");
    assert_int_equal(holds(*state, FINAL(A) K("4.1")), 2);
    sender_expect(*state, A, "K=4.1?");
    sender_expect(*state, B, "K=4.1?");
}

static void
a_voided_report_casts_no_doubt_on_another_and_can_return(void **state)
{
    holds(*state, MSH_UNDATED PID(A) OBR("8", "CHEM", "050800", "051000", "F") K("4.0"));
    const struct compared other = last;
    holds(*state, FINAL(A) K("4.1"));
    holds(*state, ORDER(A, "051000", "X") OBX("K", "4.1", "X"));
    sender_expect(*state, A, "K=4.0");
    last = other;
    holds(*state, NULL);
    holds(*state, ORDER(A, "050900", "F") K("4.1"));
    sender_expect(*state, A, "K=4.1");
}

static void
an_erased_report_is_forgotten_and_one_that_stands_can_still_vanish(void **state)
{
    struct sender *s = *state;
    struct world_house *h = &s->w.houses[0];
    uint8_t person[HANDLE_BYTES], key[SIGHTING_KEY_BYTES] = {0},
                                  place[SIGHTING_PLACE_BYTES] = {0};
    holds(s, FINAL(A) K("4.1"));
    holds(s, MSH_UNDATED PID(A) OBR("8", "CHEM", "050900", "051000", "F") NA);
    while (store_index_some(s->w.issuer, 100) == STATUS_OK) {
    }
    source.txn = begin_write(s->w.issuer);
    OK(publisher_begin(source.publisher, &h->publish, source.txn, h->log));
    OK(erased_results(source.publisher, &(uint64_t){0}, 1, REASON_ERASED, FIXTURE_NOW));
    identity_person(source.ledger_key,
                    &(Hr__Identifier){.type = (char[]){"RI"}, .value = (char[]){A}}, person);
    assert_int_equal(register_erase(&source, &(uint64_t){get_be64(person)}, 1, 0, key),
                     STATUS_NOT_FOUND);
    size_t remembered = 0;
    for (struct sighting one; register_next(&source, place, &one) == STATUS_OK;) {
        remembered += one.shape.count > 0 || one.digest != 0;
    }
    assert_int_equal(remembered, 1);
    publisher_end(source.publisher);
    OK(store_commit(source.txn));
    sender_expect(s, A, "Na=140");
    holds(s, NULL);
    sender_expect(s, A, "");
}

/* The same report as another program sends it, with its own codes and order. */
#define MESSAGE(sent, reported, status)                                                        \
    "MSH|^~\\&|HL7|H0|||202701" sent "||ORU^R01|1|P|2.5.1\r" PID(A)                            \
        OBR("7", "E4", "050800", reported, status)
#define CODED(code, name, value, status)                                                       \
    "OBX|1|NM|" code "^" name "||" value "|mmol/L|1-200||||" status "\r"
#define BOTH                                                                                   \
    MESSAGE("051000", "051000", "F") CODED("01", "K", "4.10", "F") CODED("02", "Na", "140", "F")

static void
a_database_corrects_and_withdraws_only_its_part_of_an_earlier_message(void **state)
{
    struct sender *s = *state;
    sender_send(s, BOTH);
    holds(s, FINAL(A) K("4.1"));
    assert_int_equal(world_size(&s->w, 0), 1);
    holds(s, FINAL(A) K("6.9"));
    sender_send(s, BOTH);
    sender_expect(s, A, "K=6.9 Na=140");
    holds(s, NULL);
    sender_expect(s, A, "Na=140");
    sender_send(s, BOTH);
    sender_expect(s, A, "Na=140");
}

static void
a_vanished_report_splits_the_message_that_it_repeated(void **state)
{
    sender_send(*state, BOTH);
    holds(*state, FINAL(A) K("4.1"));
    holds(*state, NULL);
    sender_expect(*state, A, "Na=140");
}

static void
a_later_message_adds_results_that_the_database_cannot_withdraw(void **state)
{
    holds(*state, FINAL(A) K("4.1"));
    sender_send(*state, MESSAGE("051100", "051100", "F") CODED("01", "K", "4.3", "F")
                            CODED("02", "Na", "140", "F"));
    sender_expect(*state, A, "K=4.3 Na=140");
    holds(*state, NULL);
    sender_expect(*state, A, "Na=140");
}

static void
a_database_that_lags_behind_a_correction_makes_it_doubtful_until_it_agrees(void **state)
{
    sender_send(*state, BOTH MESSAGE("051100", "051000", "C") CODED("01", "K", "6.9", "C"));
    holds(*state, FINAL(A) K("4.1") NA);
    sender_expect(*state, A, "K=6.9? Na=140");
    holds(*state, FINAL(A) K("6.9") NA);
    sender_expect(*state, A, "K=6.9 Na=140");
}

static void
another_time_test_or_patient_under_the_same_number_is_another_report(void **state)
{
    sender_send(*state, BOTH);
    holds(*state, MSH_UNDATED PID(A) OBR("7", "CHEM", "050900", "051000", "F") K("5.0"));
    sender_expect(*state, A, "K=4.10 K=5.0 Na=140");
    holds(*state, FINAL(A) CODED("01", "Cl", "99", "F"));
    holds(*state, NULL);
    holds(*state, FINAL(B) K("3.9"));
    holds(*state, NULL);
    sender_expect(*state, A, "K=4.10 Na=140");
}

static void
a_notice_is_shown_in_the_language_of_its_reader(void **state)
{
    char stored[300], shown[SOURCE_NOTICE_CHARS], expected[300];
    (void)state;
    for (int english = 0; english < 2; english++) {
        for (int reads = 0; reads < 2; reads++) {
            (void)words_speak(reads == english);
            snprintf(reads ? expected : stored, sizeof stored,
                     _("waits because the column '%.300s' is missing: huren source add %s"),
                     "%s单位", "LIS");
        }
        json_auto_t *notice = json_pack("{s:s}", "detail", stored);
        source_notice_text("LIS", notice, shown);
        assert_string_not_equal(stored, expected);
        assert_non_null(strstr(shown, expected));
    }
}

static void
a_mass_disappearance_and_a_lasting_notice_need_a_person(void **state)
{
    json_auto_t *broken = json_pack("{s:s,s:i}", "kind", "broken", "since", 1000);
    json_auto_t *confirm = json_pack("{s:s,s:i}", "kind", "confirm", "since", 1000);
    (void)state;
    assert_true(sighting_are_many(3, 3) && sighting_are_many(10, 50) &&
                sighting_are_many(50, 90000));
    assert_false(sighting_are_many(1, 1) || sighting_are_many(9, 50) ||
                 sighting_are_many(49, 90000));
    assert_true(source_notice_is_alarm(broken, 1600) && source_notice_is_alarm(confirm, 15400));
    assert_false(source_notice_is_alarm(broken, 1599) ||
                 source_notice_is_alarm(confirm, 15399));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_value_that_changes_back_and_forth_is_corrected_each_time),
        TEST(a_deleted_row_or_an_older_version_leaves_nothing_behind),
        TEST(a_lost_row_can_be_held_but_a_correction_is_not),
        TEST(a_vanished_report_is_doubtful_until_it_returns_or_is_kept),
        TEST(keeping_a_vanished_report_ends_no_other_doubt),
        TEST(a_vanished_report_spares_another_patient_with_its_number_and_can_return),
        TEST(a_voided_report_casts_no_doubt_on_another_and_can_return),
        TEST(an_erased_report_is_forgotten_and_one_that_stands_can_still_vanish),
        TEST(a_database_corrects_and_withdraws_only_its_part_of_an_earlier_message),
        TEST(a_vanished_report_splits_the_message_that_it_repeated),
        TEST(a_later_message_adds_results_that_the_database_cannot_withdraw),
        TEST(a_database_that_lags_behind_a_correction_makes_it_doubtful_until_it_agrees),
        TEST(another_time_test_or_patient_under_the_same_number_is_another_report),
        cmocka_unit_test(a_notice_is_shown_in_the_language_of_its_reader),
        cmocka_unit_test(a_mass_disappearance_and_a_lasting_notice_need_a_person)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
