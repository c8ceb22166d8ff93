/* Goal: whoever is named hears of each urgent matter once, again when it is worse, and when it
 * is over. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/operations/status/alarm.h"

enum { START_S = 1000000, MINUTE_S = 60 };

static json_t *
todo(const char *level, const char *about)
{
    return json_pack("[{s:s,s:s,s:s,s:s,s:s,s:s}]", "level", level, "kind", "silent", "network",
                     "n.cn", "about", about, "text", about, "command", "huren ping");
}

/* A minute's look; what it says is sent unless `fails`.  Takes the list. */
static char *
look(json_t *known, json_t *list, int minute, bool fails)
{
    const int64_t now_s = START_S + minute * MINUTE_S;
    char *text = alarm_message(known, list, "H", now_s);
    if (text != NULL && !fails) {
        alarm_sent(known, now_s);
    }
    json_decref(list);
    return text;
}

static void
says(char *text, const char *part)
{
    assert_non_null(text);
    assert_non_null(strstr(text, part));
    free(text);
}

static void
test_a_matter_is_sent_once_when_it_lasts_and_once_when_it_is_over(void **state)
{
    json_t *known = json_object();
    (void)state;
    assert_null(look(known, todo("soon", "h2"), 0, false));
    assert_null(look(known, todo("soon", "h2"), 1, false));
    says(look(known, todo("soon", "h2"), 2, false), "SOON: h2\nhuren ping\n");
    for (int m = 3; m < 60; m++) {
        assert_null(look(known, todo("soon", "h2"), m, false));
    }
    for (int m = 60; m < 64; m++) { /* it was there in minute 59 */
        assert_null(look(known, json_array(), m, false));
    }
    says(look(known, json_array(), 64, false), "OVER: h2\n");
    assert_null(look(known, json_array(), 65, false));
    assert_int_equal(json_object_size(known), 0);
    json_decref(known);
}

static void
test_a_second_matter_of_the_same_kind_is_sent_too(void **state)
{
    json_t *known = json_object(), *two = todo("soon", ""), *second = todo("soon", "");
    (void)state;
    json_object_set_new(json_array_get(second, 0), "text", json_string("quality 3"));
    json_array_extend(two, second);
    json_decref(second);
    assert_null(look(known, todo("soon", ""), 0, false));
    says(look(known, todo("soon", ""), 2, false), "SOON:");
    assert_null(look(known, json_incref(two), 3, false));
    says(look(known, two, 5, false), "SOON: quality 3");
    json_decref(known);
}

static void
test_what_becomes_worse_is_sent_again(void **state)
{
    json_t *known = json_object();
    (void)state;
    assert_null(look(known, todo("soon", "h2"), 0, false));
    says(look(known, todo("soon", "h2"), 2, false), "SOON: h2");
    says(look(known, todo("now", "h2"), 3, false), "NOW: h2");
    assert_null(look(known, todo("now", "h2"), 4, false));
    assert_null(look(known, todo("soon", "h2"), 5, false)); /* better is no news */
    assert_null(look(known, todo("now", "h2"), 6, false));
    json_decref(known);
}

static void
test_what_could_not_be_sent_is_sent_later(void **state)
{
    json_t *known = json_object();
    (void)state;
    assert_null(look(known, todo("now", "h2"), 0, false));
    says(look(known, todo("now", "h2"), 2, true), "NOW: h2");
    assert_true(alarm_failed(known, START_S + 2 * MINUTE_S));
    says(look(known, todo("now", "h2"), 3, true), "NOW: h2");
    assert_false(alarm_failed(known, START_S + 3 * MINUTE_S)); /* that was said */
    says(look(known, todo("now", "h2"), 4, false), "NOW: h2");
    assert_null(look(known, todo("now", "h2"), 5, false));
    json_decref(known);
}

static void
test_what_mends_itself_or_need_not_be_seen_to_is_not_sent(void **state)
{
    json_t *known = json_object();
    (void)state;
    assert_null(look(known, todo("now", "h2"), 0, false)); /* a start */
    for (int m = 1; m < 20; m++) {
        assert_null(look(known, todo("watch", "h3"), m, false));
    }
    assert_int_equal(json_object_size(known), 0);
    json_decref(known);
}

/* An outage of everybody must still fit into what a robot takes. */
static void
test_many_matters_are_one_short_text(void **state)
{
    json_t *known = json_object(), *lists[2] = {json_array(), json_array()};
    char about[700];
    (void)state;
    for (int i = 0; i < 100; i++) {
        snprintf(about, sizeof about, "h%d", i);
        for (size_t k = 3; k + 3 < sizeof about; k += 3) { /* long ones, in Chinese */
            memcpy(about + k, "院", 4);
        }
        for (size_t k = 0; k < 2; k++) {
            json_t *one = todo("now", about);
            json_array_extend(lists[k], one);
            json_decref(one);
        }
    }
    assert_null(look(known, lists[0], 0, false));
    char *text = look(known, lists[1], 2, false);
    assert_non_null(text);
    assert_in_range(strlen(text), 1200, 2048);
    says(text, " more: huren todo\n");
    assert_null(look(known, todo("now", "h1"), 3, false));
    json_decref(known);
}

static void
test_a_clock_that_was_set_back_keeps_nothing_from_being_sent(void **state)
{
    json_t *known = json_object();
    (void)state;
    assert_null(look(known, todo("now", "h2"), 5000, false)); /* three days ahead */
    assert_null(look(known, todo("now", "h2"), 0, false));
    says(look(known, todo("now", "h2"), 2, false), "NOW: h2");
    says(look(known, todo("now", "h2"), 5000, false), "unresolved"); /* and ahead again */
    for (int m = 3; m < 7; m++) {
        assert_null(look(known, json_array(), m, false));
    }
    says(look(known, json_array(), 9, false), "OVER: h2");
    json_decref(known);
}

static void
test_an_expiry_escalates_and_repeats_and_is_never_called_over(void **state)
{
    enum { DAY = 24 * 60 };
    json_t *known = json_object();
    int soon = 0, now = 0;
    (void)state;
    for (int m = 0; m < 40 * DAY; m += 60) {
        const bool expired = m >= 30 * DAY;
        json_t *list = todo(expired ? "now" : "soon", "");
        json_set_text(json_array_get(list, 0), "kind", expired ? "stale" : "due");
        char *text = look(known, list, m, false);
        if (text != NULL) {
            assert_null(strstr(text, "OVER"));
            assert_true(m != 39 * DAY || strstr(text, "NOW: (unresolved, day 40)") != NULL);
            soon += strstr(text, "SOON:") != NULL;
            now += strstr(text, "NOW:") != NULL;
        }
        free(text);
    }
    assert_int_equal(soon, 5);
    assert_int_equal(now, 10);
    json_decref(known);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_expiry_escalates_and_repeats_and_is_never_called_over),
        cmocka_unit_test(test_a_matter_is_sent_once_when_it_lasts_and_once_when_it_is_over),
        cmocka_unit_test(test_a_second_matter_of_the_same_kind_is_sent_too),
        cmocka_unit_test(test_what_becomes_worse_is_sent_again),
        cmocka_unit_test(test_what_could_not_be_sent_is_sent_later),
        cmocka_unit_test(test_many_matters_are_one_short_text),
        cmocka_unit_test(test_a_clock_that_was_set_back_keeps_nothing_from_being_sent),
        cmocka_unit_test(test_what_mends_itself_or_need_not_be_seen_to_is_not_sent),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
