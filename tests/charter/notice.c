/* Goal: new rules are announced 48 hours before they are in force, by the clock of whoever
 * adopts them, whatever the document says of its own time; and a mistake can be undone at once.
 * Method: policy documents with one row changed at a time, at the edge of the time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/charter/fixture.h"

enum { DAY_S = 86400 };
static const int64_t midnight_s = INT64_C(1799510400); /* 2027-01-10T00:00:00+08:00 */

static char reason[CHARTER_REASON_CHARS];

struct row {
    const char *pack, *from, *to;
    uint8_t hash;
    uint8_t annex; /* 0: none */
};

static struct fixture_doc
policy(uint64_t version, int64_t issued_at_s, const struct row *rows, size_t count)
{
    Hr__PolicyRow r[4];
    Hr__AnnexRef annex[4];
    Hr__AnnexRef *annexes[4];
    uint8_t hashes[4][HASH_BYTES], annex_hashes[4][HASH_BYTES];
    ProtobufCMessage *list[4];
    struct charter_header header = fixture_head(CHARTER_POLICY, version);
    header.issued_at_s = issued_at_s;
    header.valid_from_s = header.issued_at_s;
    for (size_t i = 0; i < count; i++) {
        hr__policy_row__init(&r[i]);
        memset(hashes[i], rows[i].hash, HASH_BYTES);
        r[i].pack = (char *)(uintptr_t)rows[i].pack;
        r[i].in_force_from = (char *)(uintptr_t)rows[i].from;
        r[i].in_force_to = (char *)(uintptr_t)rows[i].to;
        r[i].hash = (ProtobufCBinaryData){HASH_BYTES, hashes[i]};
        if (rows[i].annex != 0) {
            hr__annex_ref__init(&annex[i]);
            memset(annex_hashes[i], rows[i].annex, HASH_BYTES);
            annex[i].hash = (ProtobufCBinaryData){HASH_BYTES, annex_hashes[i]};
            annexes[i] = &annex[i];
            r[i].annexes = &annexes[i];
            r[i].n_annexes = 1;
        }
        list[i] = &r[i].base;
    }
    return fixture_build(header, list, count, 1);
}

/* Whether a document with these rows may be adopted at `now_s`.  It claims to be issued two
 * weeks before, which must not help. */
static enum status
judge(const struct fixture_doc *earlier, size_t earlier_count, int64_t now_s,
      const struct row *rows, size_t count)
{
    struct fixture_doc d = policy(9, now_s - 14 * DAY_S, rows, count);
    struct charter_document list[4];
    for (size_t i = 0; i < earlier_count; i++) {
        list[i] = earlier[i].doc;
    }
    enum status st = charter_check_notice(&d.doc, list, earlier_count, now_s, reason);
    fixture_doc_free(&d);
    return st;
}

static const struct row old = {"a-1", "2026-01-01", "", 1, 0};

static void
test_a_new_row_waits_48_hours_and_is_told_from_when(void **state)
{
    struct fixture_doc held = policy(1, midnight_s - 90 * DAY_S, &old, 1);
    struct row rows[2] = {old, {"b-1", "2027-01-12", "", 2, 0}};
    (void)state;
    /* At midnight of the 10th: the 12th begins 48 hours later. */
    assert_int_equal(judge(&held, 1, midnight_s, rows, 2), STATUS_OK);
    assert_int_equal(judge(&held, 1, midnight_s + 1, rows, 2), STATUS_REFUSED);
    assert_non_null(strstr(reason, "policy 9 of yx.cn: the rules of b-1"));
    assert_non_null(strstr(reason, "in_force_from) to 2027-01-13 or later"));
    rows[1].from = "2027-01-13";
    assert_int_equal(judge(&held, 1, midnight_s + 86399, rows, 2), STATUS_OK);
    rows[1].from = "2027-01-11";
    assert_int_equal(judge(&held, 1, midnight_s, rows, 2), STATUS_REFUSED);
    rows[1].from = "";
    assert_int_equal(judge(&held, 1, midnight_s, rows, 2), STATUS_REFUSED);
    rows[1].to = "2027-01-09";
    assert_int_equal(judge(&held, 1, midnight_s, rows, 2), STATUS_REFUSED);
    fixture_doc_free(&held);
}

/* One version names rules that have ended, and the next one lets them go on. */
static void
test_rules_do_not_begin_unannounced_by_way_of_the_past(void **state)
{
    struct row rows[2] = {old, {"b-1", "", "", 2, 0}};
    (void)state;
    for (int days = 1; days <= 40; days++) {
        char ended[CHARTER_DATE_CHARS];
        charter_date(midnight_s - days * DAY_S, ended);
        struct fixture_doc earlier[2];
        earlier[1] = policy(1, midnight_s - 90 * DAY_S, &old, 1);
        rows[1].to = ended;
        enum status first = judge(&earlier[1], 1, midnight_s, rows, 2);
        assert_int_equal(first, days <= 30 ? STATUS_REFUSED : STATUS_OK);
        earlier[0] = policy(2, midnight_s, rows, 2);
        rows[1].to = "";
        assert_true(first != STATUS_OK ||
                    judge(earlier, 2, midnight_s + 60, rows, 2) == STATUS_REFUSED);
        fixture_doc_free(&earlier[0]);
        fixture_doc_free(&earlier[1]);
    }
}

static void
test_every_change_of_rules_counts_and_an_end_does_not(void **state)
{
    struct fixture_doc held = policy(1, midnight_s - 90 * DAY_S, &old, 1);
    struct row r = old;
    (void)state;
    assert_int_equal(judge(&held, 1, midnight_s, &r, 1), STATUS_OK); /* the same */
    r.hash = 9;
    assert_int_equal(judge(&held, 1, midnight_s, &r, 1), STATUS_REFUSED);
    r = old;
    r.annex = 7;
    assert_int_equal(judge(&held, 1, midnight_s, &r, 1), STATUS_REFUSED);
    r = old;
    r.to = "2027-01-10";
    assert_int_equal(judge(&held, 1, midnight_s, &r, 1), STATUS_OK);
    fixture_doc_free(&held);
}

static void
test_rules_of_the_last_30_days_return_at_once(void **state)
{
    struct row other = {"b-1", "2026-01-01", "", 2, 0};
    struct fixture_doc earlier[2] = {policy(2, midnight_s, &other, 1),
                                     policy(1, midnight_s - 90 * DAY_S, &old, 1)};
    struct row today = old;
    (void)state;
    today.from = "2027-01-11";
    assert_int_equal(judge(earlier, 2, midnight_s + DAY_S, &old, 1), STATUS_OK);
    assert_int_equal(judge(earlier, 2, midnight_s + DAY_S, &today, 1), STATUS_OK);
    assert_int_equal(judge(earlier, 1, midnight_s + DAY_S, &old, 1), STATUS_REFUSED);
    fixture_doc_free(&earlier[0]);
    fixture_doc_free(&earlier[1]);
}

static void
test_rules_that_ended_or_had_not_begun_are_new(void **state)
{
    struct row ended = old, coming = old, other = {"b-1", "2026-01-01", "", 2, 0};
    (void)state;
    ended.to = "2026-12-01";
    struct fixture_doc held = policy(1, midnight_s - 90 * DAY_S, &ended, 1);
    assert_int_equal(judge(&held, 1, midnight_s, &ended, 1), STATUS_OK);
    assert_int_equal(judge(&held, 1, midnight_s, &old, 1), STATUS_REFUSED);
    fixture_doc_free(&held);
    /* Announced for the 20th, and dropped on the 10th: they may not begin on the 11th. */
    coming.from = "2027-01-20";
    struct fixture_doc earlier[2] = {policy(2, midnight_s, &other, 1),
                                     policy(1, midnight_s - 9 * DAY_S, &coming, 1)};
    struct row soon = coming;
    soon.from = "2027-01-11";
    assert_int_equal(judge(earlier, 2, midnight_s + DAY_S, &soon, 1), STATUS_REFUSED);
    /* Put back a day before they begin, as they were announced. */
    assert_int_equal(judge(earlier, 2, midnight_s + 9 * DAY_S, &coming, 1), STATUS_OK);
    fixture_doc_free(&earlier[0]);
    fixture_doc_free(&earlier[1]);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_new_row_waits_48_hours_and_is_told_from_when),
        cmocka_unit_test(test_rules_do_not_begin_unannounced_by_way_of_the_past),
        cmocka_unit_test(test_every_change_of_rules_counts_and_an_end_does_not),
        cmocka_unit_test(test_rules_of_the_last_30_days_return_at_once),
        cmocka_unit_test(test_rules_that_ended_or_had_not_begun_are_new)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
