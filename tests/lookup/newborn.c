/* Goal: a look-up concludes that its patient is a newborn only after it has compared the names
 * in each hospital's newest reports (newborn.h).
 * Method: the asked potassium has a shortened name, and one of many sodiums has the full one.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/newborn.h"
#include "tests/lookup/asked.h"
#include "tests/whole/rows.h"

static void
publish_test(struct asked *s, unsigned house, const char *code, const char *name, int64_t days)
{
    static unsigned serial;
    char number[16], examined[CHARTER_DATE_CHARS];
    snprintf(number, sizeof number, "R%u", ++serial);
    charter_date(FIXTURE_NOW - days * 86400, examined);

    s->r.patient.name = text_of(name);
    s->r.items[0].code = text_of(code);
    s->r.report.examined_at = s->r.report.reported_at = examined;
    publish(s, house, number, "4.1");
}

static bool
is_taken_for_newborn(struct asked *s)
{
    s->a.question.name = "林小禾";
    world_ask(s->w.issuer, &s->a);

    struct store_txn *txn = begin_read(s->w.issuer);
    enum status st = lookup_decide(s->a.l, txn, FIXTURE_NOW);
    if (st == STATUS_NOT_YET) {
        st = lookup_decide(s->a.l, txn, FIXTURE_NOW);
    }
    store_abort(txn);
    OK(st);
    return s->a.l->of_relative;
}

static void
the_full_name_counts_in_each_hospitals_newest_reports(void **state)
{
    static const struct {
        const char *situation;
        unsigned house;       /* of the report with the full name */
        int64_t days;         /* its age, where the others are five days old */
        size_t others_before; /* further reports of house 0 that it follows in the log */
        size_t others_after;
        bool is_held, is_newborn;
    } rows[] = {
        {"it is the only other one", 0, 9, 0, 0, false, false},
        {"it is the last that is compared", 0, 9, 0, NEWBORN_REPORTS_MAX - 2, false, false},
        {"it is older than those", 0, 9, NEWBORN_REPORTS_MAX - 1, 0, false, true},
        {"it is newer, but was published first", 0, 2, 0, NEWBORN_REPORTS_MAX, false, false},
        {"it came last on the same day", 0, 5, NEWBORN_REPORTS_MAX, 0, false, false},
        {"another hospital has it", 1, 9, NEWBORN_REPORTS_MAX, 0, false, false},
        {"it is restricted", 0, 2, 0, 0, true, true},
    };
    FOR_ROWS (rows) {
        (void)setup(state);
        struct asked *s = *state;
        publish_test(s, 0, "LAB.K", "林小", 5);
        for (size_t i = 0; i <= row->others_before + row->others_after; i++) {
            const bool has_full_name = i == row->others_before;
            s->r.report.held = has_full_name && row->is_held;
            if (has_full_name) {
                publish_test(s, row->house, "LAB.NA", "林小禾", row->days);
            } else {
                publish_test(s, 0, "LAB.NA", "林小", 5);
            }
        }

        assert_row(is_taken_for_newborn(s), row->is_newborn);
        (void)teardown(state);
    }
}

static void
another_hospitals_newer_reports_take_no_place(void **state)
{
    struct asked *s = *state;
    publish_test(s, 1, "LAB.K", "林小", 2);
    publish_test(s, 1, "LAB.NA", "林小禾", 9);
    for (size_t i = 1; i < NEWBORN_REPORTS_MAX; i++) {
        publish_test(s, 0, "LAB.NA", "林小", 5);
    }
    assert_false(is_taken_for_newborn(s));
}

static void
restricted_reports_take_no_place(void **state)
{
    struct asked *s = *state;
    publish_test(s, 0, "LAB.K", "林小", 5);
    publish_test(s, 0, "LAB.NA", "林小禾", 9);
    s->r.report.held = true;
    for (size_t i = 0; i < NEWBORN_REPORTS_MAX; i++) {
        publish_test(s, 0, "LAB.NA", "林小", 5);
    }
    assert_false(is_taken_for_newborn(s));
}

/* Open the look-up, let `change` alter it, and ask for the newest reports. */
static enum status
want_newest_after(struct asked *s, void (*change)(struct lookup *))
{
    lookup_free(s->a.l);
    world_ask(s->w.issuer, &s->a);
    change(s->a.l);

    struct store_txn *txn = begin_read(s->w.issuer);
    const enum status st = newborn_want_newest(s->a.l, txn);
    store_abort(txn);
    return st;
}

static void
skip_the_report(struct lookup *lookup)
{
    lookup->leaves[0].state = LOOKUP_SKIPPED;
}

static void
spoil_the_briefs(struct lookup *lookup)
{
    lookup->candidates.at[0].brief_bad = lookup->candidates.at[1].brief_bad = true;
}

static void
withdraw_the_reports(struct lookup *lookup)
{
    lookup->candidates.at[0].state = lookup->candidates.at[1].state = CANDIDATE_WITHDRAWN;
}

static void
leave_the_reports_out(struct lookup *lookup)
{
    lookup->candidates.at[0].unused = lookup->candidates.at[1].unused = true;
}

static void
skipped_history_is_fetched_first(void **state)
{
    struct asked *s = *state;
    publish_test(s, 0, "LAB.K", "林小", 5);
    assert_int_equal(want_newest_after(s, skip_the_report), STATUS_NOT_YET);
    assert_int_equal(s->a.l->leaves[0].state, LOOKUP_WANTED);
}

static void
a_report_that_cannot_be_shown_is_not_fetched(void **state)
{
    struct asked *s = *state;
    publish_test(s, 0, "LAB.K", "林小", 5);
    publish_test(s, 0, "LAB.NA", "林小", 9);
    OK(want_newest_after(s, spoil_the_briefs));
    OK(want_newest_after(s, withdraw_the_reports));
    OK(want_newest_after(s, leave_the_reports_out));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_full_name_counts_in_each_hospitals_newest_reports),
        cmocka_unit_test_setup_teardown(another_hospitals_newer_reports_take_no_place, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(restricted_reports_take_no_place, setup, teardown),
        cmocka_unit_test_setup_teardown(skipped_history_is_fetched_first, setup, teardown),
        cmocka_unit_test_setup_teardown(a_report_that_cannot_be_shown_is_not_fetched, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
