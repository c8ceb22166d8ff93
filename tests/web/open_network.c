/* Goal: a confirmation leads to another network that has a danger, until the physician has sent
 * that network's form for this order.  Method: a table of sessions that are made in memory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/app/web/desk/doctor.h"
#include "proto/memory.h"
#include "tests/whole/phrases.h"

struct empty_lookup {
    Hr__Answer__Lookup lookup;
    Hr__Answer__Scope scope;
};

/* Make the page of an order of potassium, for which nothing was found.  Its form was sent
 * unless the phrase says `unsent`. */
static struct live_view
make_view(char *phrase, struct empty_lookup *found)
{
    *found = (struct empty_lookup){HR__ANSWER__LOOKUP__INIT, HR__ANSWER__SCOPE__INIT};
    found->lookup.scope = &found->scope;
    found->scope.network = text_of(phrase_take(phrase, "city") ? "city" : "county");

    const char *patient = phrase_take(phrase, "stranger") ? WORLD_OTHER_CARD : WORLD_CARD;
    const char *item = phrase_take(phrase, "sodium") ? "LAB.NA" : "LAB.K";
    struct live_view view = {.id = "1",
                             .unseen_alarm = phrase_take(phrase, "new-alarm"),
                             .asked = json_pack("{s:[s]}", "items", item),
                             .answer = order_answer_new(),
                             .question = json_pack("{s:s}", "patient", patient),
                             .lines = json_array(),
                             .turn = !phrase_take(phrase, "unsent")};
    view.answer->found = &found->lookup;
    return view;
}

/* The phrase says what the city's network has, and then gives each further page of the session.
 * The physician has just confirmed the county's page. */
static void
next_network(const char *given)
{
    struct live_session *session = xcalloc(1, sizeof *session);
    struct empty_lookup found[LIVE_VIEWS_MAX];
    size_t count = 0;
    FOR_PARTS (page, given, ";") {
        struct live_view *view = &session->views[count];
        *view = make_view(page, &found[count++]);
        if (view == session->views) {
            const struct other_answer city = {.network = "city",
                                              .answer = order_answer_new(),
                                              .has_danger = phrase_take(page, "danger"),
                                              .interrupts = phrase_take(page, "window")};
            view->answer->others = xmemdup(&city, sizeof city);
        }
        assert_string_equal(page + strspn(page, " "), "");
    }

    const char *network = doctor_open_network(session, session->views);
    see_word(network == NULL ? "done" : network);

    for (struct live_view *view = session->views; view < session->views + count; view++) {
        order_answer_release(view->answer);
        json_decref(view->asked);
        json_decref(view->question);
        json_decref(view->lines);
    }
    free(session);
}

static void
a_confirmation_leads_to_a_danger_until_it_was_confirmed_there(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a danger", "danger window", "city"},
        {"a window without a danger", "window", "done"},
        {"a danger that opens no window", "danger", "done"},
        {"she has confirmed it there", "danger window; city", "done"},
        {"she has only opened that page", "danger window; city unsent", "city"},
        {"she confirmed it, and opened it anew", "danger window; city; city unsent", "done"},
        {"an alarm has arrived there since", "danger window; city new-alarm", "city"},
        {"she has confirmed another patient", "danger window; city stranger", "city"},
        {"she has confirmed another order", "danger window; city sodium", "city"},
    };
    assert_phrases(rows, next_network);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_confirmation_leads_to_a_danger_until_it_was_confirmed_there),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
