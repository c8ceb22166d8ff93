/* Goal: a choice moves as the table of choice.c says, and a copy of a page shares nothing.
 * Method: one row of events for each cell of that table. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "node/exchange/order/choice.h"

/* The letters stand for the events: s(end), f(ail), a(ccept), r(epeat) and o(pen again). */
static void
play(struct order_choices *choices, const char *events)
{
    static const char letters[] = "sfaro";
    static const enum choice_event meant[] = {CHOICE_ON_SENDING, CHOICE_ON_FAILURE,
                                              CHOICE_ON_ACCEPTANCE, CHOICE_ON_REPEAT,
                                              CHOICE_ON_REOPENING};
    for (const char *event = events; *event != '\0'; event++) {
        const struct choice_record record = {.at_s = event - events + 1};
        choices_apply(choices, "d/1", meant[strchr(letters, *event) - letters],
                      *event == 'a' || *event == 'r' ? &record : NULL);
    }
}

static void
each_event_in_each_state(void **)
{
    static const struct {
        const char *events;
        enum choice_state state;
    } cells[] = {
        {"s", CHOICE_SENT},
        {"f", CHOICE_OPEN},
        {"a", CHOICE_ACCEPTED},
        {"r", CHOICE_REPEATED},
        {"o", CHOICE_OPEN},

        {"as", CHOICE_SENT_AFTER_ACCEPTED},
        {"af", CHOICE_ACCEPTED},
        {"aa", CHOICE_ACCEPTED},
        {"ar", CHOICE_REPEATED},
        {"ao", CHOICE_OPEN},

        {"rs", CHOICE_SENT_AFTER_REPEATED},
        {"rf", CHOICE_REPEATED},
        {"ra", CHOICE_ACCEPTED},
        {"rr", CHOICE_REPEATED},
        {"ro", CHOICE_OPEN},

        {"ss", CHOICE_SENT},
        {"sf", CHOICE_OPEN},
        {"sa", CHOICE_ACCEPTED},
        {"sr", CHOICE_REPEATED},
        {"so", CHOICE_SENT},

        {"ass", CHOICE_SENT_AFTER_ACCEPTED},
        {"asf", CHOICE_ACCEPTED},
        {"asa", CHOICE_ACCEPTED},
        {"asr", CHOICE_REPEATED},
        {"aso", CHOICE_SENT},

        {"rss", CHOICE_SENT_AFTER_REPEATED},
        {"rsf", CHOICE_REPEATED},
        {"rsa", CHOICE_ACCEPTED},
        {"rsr", CHOICE_REPEATED},
        {"rso", CHOICE_SENT},
    };
    static_assert(sizeof cells / sizeof *cells == (size_t)CHOICE_STATES * CHOICE_EVENTS);
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        struct order_choices choices = {0};
        play(&choices, cells[i].events);
        if (choices_find(&choices, "d/1")->state != cells[i].state) {
            fail_msg("after the events %s", cells[i].events);
        }
        assert_int_equal(choices.count, cells[i].state != CHOICE_OPEN);
        choices_free(&choices);
    }
}

static void
a_failure_brings_back_the_earlier_record(void **)
{
    struct order_choices choices = {0};
    play(&choices, "srsf");
    assert_int_equal(choices_find(&choices, "d/1")->record.at_s, 2);
    choices_free(&choices);
}

static void
reopening_concerns_one_line_and_one_result_of_one_copy(void **)
{
    struct order_choices page = {0};
    char note[] = "fever";
    choices_apply(&page, "d/1", CHOICE_ON_ACCEPTANCE, &(struct choice_record){0});
    choices_apply(&page, "d/2", CHOICE_ON_REPEAT,
                  &(struct choice_record){.logged_as = "c/7", .reason.note = note});
    choices_tick(&page, 0, LINE_ACCEPT);
    choices_tick(&page, 2, LINE_REPEAT);
    note[0] = '\0';

    struct order_choices next = choices_copy(&page);
    choices_reopen(&next, 0, "d/1");
    assert_string_equal(choice_logged_as(choices_find(&page, "d/1")), "d/1");
    assert_int_equal(choices_ticked(&page, 0), LINE_ACCEPT);
    choices_free(&page);

    assert_int_equal(choices_find(&next, "d/1")->state, CHOICE_OPEN);
    assert_string_equal(choice_logged_as(choices_find(&next, "d/2")), "c/7");
    assert_string_equal(choices_find(&next, "d/2")->record.reason.note, "fever");
    for (size_t line = 0; line < 4; line++) {
        assert_int_equal(choices_ticked(&next, line), line == 2 ? LINE_REPEAT : LINE_UNDECIDED);
    }
    choices_free(&next);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_event_in_each_state),
        cmocka_unit_test(a_failure_brings_back_the_earlier_record),
        cmocka_unit_test(reopening_concerns_one_line_and_one_result_of_one_copy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
