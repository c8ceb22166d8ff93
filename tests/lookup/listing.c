/* Goal: a private summary opens only with its issuer's key, and a missing key hides no result.
 * Method: one hospital publishes, and answers listings or is silent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/stay.h"
#include "tests/lookup/asked.h"

static struct asked *
publish_privately(void **state)
{
    struct asked *s = *state;
    s->w.houses[0].publish.summaries = SUMMARIES_PRIVATE;
    publish(s, 0, "R1", "4.1");
    world_replicate(&s->w, 0, false);
    return s;
}

static void
without_keys_one_row_stands_for_all_reports(void **state)
{
    struct asked *s = publish_privately(state);
    publish(s, 0, "R2", "4.2");
    world_replicate(&s->w, 0, false);
    s->a.items[1] = "LAB.CL";
    s->a.question.item_count = 2;
    (void)ask_with_listings(s, 0);
    assert_true(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    assert_int_equal(s->a.l->result_count, 1);
    assert_string_equal(s->a.l->results[0].asked, "");
    assert_int_equal(s->a.l->leaves[0].state, LOOKUP_SILENT);
}

/* Each row has the outcomes of one physician in their order, with A for an acceptance and R for
 * a repeat.  It ends with the number of results that name their test. */
static void
a_page_gets_a_row_for_a_hidden_test_that_was_repeated(void **state)
{
    static const struct {
        bool is_for_page, is_restricted;
        const char *outcomes, *test;
        size_t issuer, named;
    } rows[] = {{true, false, "AR", "LAB.K", 0, 1}, {true, false, "RR", "LAB.K", 0, 1},
                {true, false, "RA", "LAB.K", 0, 0}, {true, false, "AR", "LAB.NA", 0, 0},
                {true, false, "AR", "LAB.K", 1, 0}, {false, false, "AR", "LAB.K", 0, 0},
                {true, true, "AR", "LAB.K", 0, 0}};
    struct asked *s = publish_privately(state);
    const Hr__Kept kept = {.person = text_of("D1")};
    s->a.question.history = HISTORY_DATED;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        s->a.question.critical = rows[i].is_for_page;
        lookup_free(s->a.l);
        (void)ask_with_listings(s, 0);
        struct lookup *l = s->a.l;
        if (rows[i].is_restricted) {
            l->leaves[0].state = LOOKUP_HELD;
            l->leaves[0].c.held = true;
        }
        l->visit = (struct visit_outcomes){.at = calloc(2, sizeof *l->visit.at), .count = 2};
        for (int k = 0; k < 2; k++) {
            l->visit.at[k] =
                (struct visit_outcome){.origin = s->w.houses[rows[i].issuer].origin,
                                       .asked = rows[i].test,
                                       .item = rows[i].test,
                                       .kept = &kept,
                                       .at_ms = 1 + k,
                                       .is_accepted = rows[i].outcomes[k] == 'A'};
        }

        world_decide(s->w.asker, &s->a);
        assert_int_equal(l->result_count, 1 + rows[i].named);
        assert_string_equal(l->results[rows[i].named].asked,
                            rows[i].named == 0 ? "" : rows[i].test);
    }
}

static void
a_wrong_key_hides_no_result(void **state)
{
    struct asked *s = publish_privately(state);
    s->w.houses[0].ledger_key[0] ^= 1;
    assert_int_equal(ask_with_listings(s, 1), 1);
    assert_true(s->a.l->leaves[0].c.closed);
    assert_false(lookup_complete(s->a.l));
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "issuer silent");
}

static void
no_version_of_another_patients_report_has_a_key(void **state)
{
    struct asked *s = publish_privately(state);
    s->r.report.status = s->r.items[0].status = text_of("corrected");
    publish(s, 0, "R1", "4.5");
    world_replicate(&s->w, 0, false);
    assert_int_equal(ask_with_listings(s, 1), 2);
    assert_int_equal(s->a.l->leaves[0].c.changed.bits[0], 1);
    lookup_free(s->a.l);
    OK(world_publish(&s->w, 0, &s->r, REASON_WRONG_PATIENT));
    assert_int_equal(ask_with_listings(s, 1), 0);
    world_decide(s->w.asker, &s->a);
    assert_string_equal(shown(s->a.l), "withdrawn"); /* The asker's copy is behind. */
}

/* A correction that moves the collection time is such a report. */
static void
a_corrected_report_that_replaces_nothing_has_the_critical_mark(void **state)
{
    struct asked *s = *state;
    s->r.report.status = s->r.items[0].status = text_of("corrected");
    s->r.items[0].critical = true;
    (void)publish_privately(state);
    assert_int_equal(ask_with_listings(s, 1), 1);
    assert_int_equal(s->a.l->leaves[0].c.brief.status, BRIEF_CORRECTED);
    assert_true(s->a.l->leaves[0].c.brief.critical);
}

/* A member that guesses the whole report can run the publisher, but lacks the issuer's key. */
static void
a_right_guess_reproduces_only_the_pseudonym(void **state)
{
    struct asked *s = *state;
    struct publish_context context = s->w.houses[0].publish;
    const struct publish_step step = {
        .plan = {.what = PUBLISH_NEW, .report = &s->r.report, .follows = NO_LEAF},
        .identifier = s->r.report.patient->identifiers[0],
        .private_summary = true};
    Hr__PubEntry *e[2];
    for (size_t i = 0; i < 2; i++) {
        struct publication made;
        context.ledger_key = s->w.houses[i].ledger_key;
        OK(publish_make(&context, &step, context.ledger_key, &made));
        e[i] = hr__pub_entry__unpack(NULL, made.entry_count, made.entry);
        publication_free(&made);
    }
    assert_memory_equal(e[0]->publish->token.data, e[1]->publish->token.data, TOKEN_BYTES);
    assert_memory_not_equal(e[0]->publish->sealed.data, e[1]->publish->sealed.data, HASH_BYTES);
    assert_memory_not_equal(e[0]->publish->order.data, e[1]->publish->order.data, 3);
    assert_memory_not_equal(e[0]->publish->order.data + 3, e[1]->publish->order.data + 3, 3);
    hr__pub_entry__free_unpacked(e[0], NULL);
    hr__pub_entry__free_unpacked(e[1], NULL);
}

static void
a_changed_summary_does_not_open(void **state)
{
    struct asked *s = publish_privately(state);
    (void)ask_with_listings(s, 1);
    const struct candidate *good = &s->a.l->leaves[0].c;
    for (size_t i = 0; i <= good->summary.count; i++) {
        struct candidate c = *good;
        c.summary.bytes[i] ^= 1;
        assert_int_equal(candidate_open(&c, s->a.l->patients, good->summary_key),
                         i == c.summary.count);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(without_keys_one_row_stands_for_all_reports),
        TEST(a_page_gets_a_row_for_a_hidden_test_that_was_repeated),
        TEST(a_wrong_key_hides_no_result),
        TEST(no_version_of_another_patients_report_has_a_key),
        TEST(a_corrected_report_that_replaces_nothing_has_the_critical_mark),
        TEST(a_right_guess_reproduces_only_the_pseudonym),
        TEST(a_changed_summary_does_not_open),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
