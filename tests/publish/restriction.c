/* Goal: a restriction outlasts every later version of its report, and reaches no other result.
 * An opt-out ends with the opt-in.
 * Method: each row tells a story to a real publisher, and lists the current results.  A step of
 * a story is "out", "in", "move", or a message with values and the words of send_step. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/numbers.h"
#include "node/results/publish/opt_out_act.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/restriction.h"
#include "tests/publish/own_log.h"
#include "tests/whole/rows.h"

struct story {
    const char *situation, *steps;
    const char *current; /* A restricted entry stands in brackets. */
};

/* Each step is reported a minute after the one before. */
static void
send_step(char *step, unsigned minute)
{
    struct world_report r;
    char reported[32], *rest;
    own_report(&r, "R1001", strstr(step, "other") != NULL ? OTHER_CARD : CARD);
    snprintf(reported, sizeof reported, "2027-01-11T10:%02u:00+08:00", minute);
    r.report.reported_at = reported;
    r.report.held = strstr(step, "label") != NULL;
    r.report.sending_application = text_of(strstr(step, "copy") != NULL ? "HIS" : "LIS");
    r.report.n_items = 0;
    if (strstr(step, "hourless") != NULL) {
        r.report.examined_at = text_of("2027-01-11");
        r.report.report_id = text_of("12");
    }
    if (strstr(step, "amended") != NULL) { /* Only the report says so, and not its values. */
        r.report.status = text_of("corrected");
    }
    if (strstr(step, "retimed") != NULL) {
        r.report.examined_at = text_of("2027-01-11T07:30:00+08:00");
    }

    char *status = text_of(strstr(step, "corrected") != NULL ? "corrected" : "final");
    const struct publish_message message = {
        .report = &r.report,
        .sent_s = strstr(step, "unordered") != NULL ? 0 : REPORTED_S + 60 * minute,
        .withdraw = strstr(step, "void") != NULL ? REASON_CANCELLED : 0};
    if (message.sent_s == 0) {
        r.report.reported_at = text_of("");
    }
    for (char *word = strtok_r(step, " ", &rest); word != NULL;
         word = strtok_r(NULL, " ", &rest)) {
        char *sign = strchr(word, '=');
        if (sign != NULL) {
            *sign = '\0';
            const char *code = strcmp(word, "K") == 0    ? "LAB.K"
                               : strcmp(word, "NA") == 0 ? "LAB.NA"
                                                         : "LAB.CL";
            world_item(&r, code, sign + 1)->status = status;
        }
    }
    (void)own_send(message);
}

/* Move the last entry to the other patient, as `huren move` does. */
static void
move_last(void)
{
    struct publisher *publisher = &own.publisher;
    const struct ledger_row row = own_row(publisher->next - 1);
    const Hr__Identifier *to = own_identifier(OTHER_CARD);
    struct publish_message moved = {.sent_s = row.version.sent_s};
    struct reopened opened;
    publisher_forget(publisher);
    OK(persons_open(publisher, &row, &opened));
    OK(numbers_adopt(publisher, opened.report, to, &moved.report));
    OK(publisher_move(publisher, &moved, row.held, &to, 1, &row.leaf, 1));
    OK(publisher_flush(publisher));
}

static const char *
current_results(void)
{
    static char picture[200];
    size_t count = 0;
    for (uint64_t leaf = 0; leaf < own.publisher.next; leaf++) {
        struct ledger_row row;
        struct reopened opened;
        if (ledger_get(own.txn, own.log, leaf, &row) != STATUS_OK || !ledger_is_live(&row)) {
            continue;
        }
        OK(persons_open(&own.publisher, &row, &opened));
        for (size_t i = 0; i < opened.report->n_items; i++) {
            count +=
                (size_t)snprintf(picture + count, sizeof picture - count,
                                 row.held ? " [%s]" : " %s", opened.report->items[i]->value);
        }
    }
    return count == 0 ? "" : picture + 1;
}

static void
play(const struct story *row)
{
    char steps[200], *rest;
    unsigned minute = 0;
    (void)own_reset();
    snprintf(steps, sizeof steps, "%s", row->steps);
    for (char *step = strtok_r(steps, ";", &rest); step != NULL;
         step = strtok_r(NULL, ";", &rest)) {
        step += step[0] == ' ';
        if (strcmp(step, "out") == 0 || strcmp(step, "in") == 0) {
            static struct opt_out_state state;
            memset(&state, 0, sizeof state);
            OK(opt_out_act(&own.publisher, own_identifier(CARD),
                           step[0] == 'o' ? OPT_OUT : OPT_IN, &state));
        } else if (strcmp(step, "move") == 0) {
            move_last();
        } else {
            send_step(step, ++minute);
        }
        own_index();
    }
    assert_row_text(current_results(), row->current);
}

static void
a_reissue_is_restricted_unless_only_an_opt_out_was_the_reason(void **state)
{
    static const struct story rows[] = {
        {"it was corrected", "K=4 label; K=5 corrected; K=5 void; K=6", "[6]"},
        {"it was changed twice", "K=4 label; K=5; K=6; K=6 void; K=7", "[7]"},
        {"it was reissued before", "K=4 label; K=4 void; K=5; K=5 void; K=6", "[6]"},
        {"the label came later", "K=4; K=4 label; K=5; K=5 void; K=6", "[6]"},
        {"another program corrected it", "K=4 label; K=5 copy corrected; K=5 void; K=6", "[6]"},
        {"it returns with another time", "K=4 label; K=5; K=5 void; K=6 corrected retimed",
         "[6]"},
        {"an opt-in does not lift a label", "K=4 label; K=5; out; K=5 void; in; K=6", "[6]"},
        {"it was open", "K=4; K=5; K=5 void; K=6", "6"},
        {"the patient has opted in", "K=4; out; K=4 void; in; K=6", "6"},
        {"it first came during the opt-out", "out; K=4; K=5 corrected; K=5 void; in; K=6", "6"},
        {"the patient is still out", "K=4; out; K=4 void; K=6", "[6]"},
        {"the opt-in follows the reissue", "K=4; out; K=4 void; K=6; in", "6"},
        {"the original is unknown", "out; K=5 corrected; in", "[5]"},
        {"only its report is marked as corrected", "out; K=5 amended; in", "[5]"},
        {"the original came during the opt-out", "out; K=4; in", "4"},
        {"the correction was open before", "K=4; K=5 corrected; out; in", "5"},
        {"the label is two versions back", "K=4 label; K=5; K=6; out; in", "[6]"},
        {"it came during an opt-out", "out; K=4 label; K=5; in", "[5]"},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
an_added_test_is_restricted_if_no_result_of_its_report_is_open(void **state)
{
    static const struct story rows[] = {
        {"all is restricted", "K=4 label; K=4 NA=140", "[4] [140]"},
        {"another program adds it", "K=4 label; K=4 NA=140 copy", "[4] [140]"},
        {"it comes with a reissue", "K=4 label; K=4 void; K=6 NA=140", "[6] [140]"},
        {"it is reissued alone", "K=4 label; K=4 NA=140; NA=140 void; NA=141", "[4] [141]"},
        {"the patient opts out and in", "K=4 label; out; K=4 NA=140; in", "[4] [140]"},
        {"one result is open", "CL=99; K=4 label; K=4 NA=140", "99 [4] 140"},
        {"an open result is reissued too", "CL=99; K=4 label; CL=99 K=4 void; CL=98 K=5 NA=140",
         "[5] 98 140"},
        {"it is the rest of a sensitive panel", "K=4 label; NA=140", "[4] 140"},
        {"it has its own label", "K=4; NA=140 label", "4 [140]"},
        {"only an opt-out restricted the report", "K=4; out; K=4 NA=140; in", "4 140"},
        {"that report was withdrawn", "K=4; out; K=4 void; in; K=6 NA=140", "6 140"},
        {"an open one was withdrawn", "K=4; K=4 void; K=6 NA=140", "6 140"},
        {"one of the withdrawn results was open",
         "CL=99; K=4 label; CL=99 void; K=4 void; CL=98 K=5 NA=140", "[5] 98 140"},
        {"it comes alone after a withdrawal", "K=4 label; K=4 void; NA=140", "140"},
        {"the withdrawn values stay withdrawn",
         "K=4 label unordered; K=4 void unordered; K=4 NA=140 unordered", "[140]"},
        {"one of those was open",
         "CL=99 unordered; K=4 label unordered; CL=99 K=4 void unordered; "
         "CL=99 K=4 NA=140 unordered",
         "140"},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
a_restriction_follows_its_report_to_another_patient(void **state)
{
    static const struct story rows[] = {
        {"it is reissued after a move", "K=4 label; K=5; move; K=5 other void; K=6 other",
         "[6]"},
        {"the sender mends the card", "K=4 label; K=5; K=5 other", "[5]"},
        {"that report has a short number and no hour", "K=4 label hourless; K=4 other hourless",
         "[4]"},
        {"nobody knows whose it is", "K=4 label unordered; K=4 other unordered", "[4] [4]"},
        {"a stranger has the number", "K=4 label; K=5 other", "[4] 5"},
        {"only the wrong patient had opted out", "K=4; out; K=4 other", "4"},
    };
    (void)state;
    FOR_ROWS (rows) {
        play(row);
    }
}

static void
an_entry_without_a_row_counts_as_restricted(void **state)
{
    (void)state;
    struct restriction restriction;
    (void)own_reset();
    own_append_bare((struct bare_entry){0});
    OK(restriction_trace(&own.publisher, own_identifier(CARD), 0, &restriction));
    assert_true(restriction.is_lasting);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_reissue_is_restricted_unless_only_an_opt_out_was_the_reason),
        cmocka_unit_test(an_added_test_is_restricted_if_no_result_of_its_report_is_open),
        cmocka_unit_test(a_restriction_follows_its_report_to_another_patient),
        cmocka_unit_test(an_entry_without_a_row_counts_as_restricted),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
