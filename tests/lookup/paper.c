#define _GNU_SOURCE /* memmem */
/* Goal: a report on paper is decided by the same rules, from what is known of it, and is never
 * taken for a verified one.
 * Method: papers of a member and of nobody, beside the result in the member's log; papers that
 * lack something. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/paper_match.h"
#include "node/oversight/audit/trail/replay.h"
#include "proto/log.pb-c.h"
#include "tests/lookup/asked.h"

static struct pb_box box;
static struct lookup_paper paper;
static json_t *typed;

/* Read a paper; quotes are written as '. */
static enum status
read_paper(struct asked *s, const char *text)
{
    char json[600];
    snprintf(json, sizeof json, "%s", text);
    for (char *c = json; *c != '\0'; c++) {
        *c = *c == '\'' ? '"' : *c;
    }
    json_decref(typed);
    typed = json_loads(json, 0, NULL);
    assert_non_null(typed);
    return lookup_paper_read(typed, s->a.place.charter, s->a.question.items,
                             s->a.question.item_count, s->a.question.at_s, &box.arena, &paper);
}

static int
begin(void **state)
{
    pb_box_init(&box);
    return setup(state);
}

static int
end(void **state)
{
    pb_close(&box);
    json_decref(typed);
    typed = NULL;
    return teardown(state);
}

static const struct lookup_result *
on_paper(const struct lookup *l)
{
    for (size_t i = 0; i < l->result_count; i++) {
        if (l->leaves[l->results[i].leaf].paper) {
            return &l->results[i];
        }
    }
    return NULL;
}

static void
a_member_s_paper_is_decided_beside_its_log_and_not_suggested(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    OK(read_paper(s, "{'hospital':' Hospital 0','day':'2027-01-12','number':'R1','marks':"
                     "['★','鄂HR']}"));
    assert_string_equal(paper.institution, "h0");
    s->a.question.papers = &paper;
    s->a.question.paper_count = 1;
    struct lookup *l = decide(s);
    assert_int_equal(l->result_count, 2);
    assert_true(
        l->results[0].preselected); /* the verified one stands first, though it is older */
    const struct lookup_result *r = on_paper(l);
    assert_ptr_equal(r, &l->results[1]);
    assert_int_equal(lookup_strongest(r), HR_MUST);
    assert_false(r->preselected || r->contradicted || l->results[0].contradicted);
    json_t *o = result_json(l, r);
    assert_true(json_is_true(json_object_get(o, "paper")));
    assert_null(json_object_get(o, "cosigned"));
    assert_string_equal(json_string_value(json_object_get(o, "examined_at")), "2027-01-12");
    json_decref(o);
}

static void
of_an_unknown_hospital_the_rules_demand_nothing(void **state)
{
    struct asked *s = *state;
    OK(read_paper(s, "{'hospital':'远方医院','day':'2027-01-12','number':'7'}"));
    assert_string_equal(paper.institution, "");
    s->a.question.papers = &paper;
    s->a.question.paper_count = 1;
    struct lookup *l = decide(s);
    assert_int_equal(l->result_count, 1);
    assert_true(lookup_strongest(&l->results[0]) < HR_SHOULD);
    json_t *o = result_json(l, &l->results[0]);
    assert_string_equal(json_string_value(json_object_get(o, "issuer_name")), "远方医院");
    json_decref(o);
    /* The log names no entry of others, and the paper by a hash alone. */
    uint8_t entry[ENTRY_BYTES_MAX], question[SHORT_HASH_BYTES] = {1};
    size_t count;
    memset(paper.hash, 7, sizeof paper.hash);
    OK(lookup_decided(l, &l->results[0], &l->results[0].decisions[0],
                      (uint64_t)FIXTURE_NOW * 1000, (struct view){question, SHORT_HASH_BYTES},
                      (struct view){NULL, 0}, entry, sizeof entry, &count));
    struct pb_box read;
    OK(pb_open(&read, &hr__exch_entry__descriptor, (struct view){entry, count}, sizeof entry));
    const Hr__Decided *d = ((const Hr__ExchEntry *)read.message)->decided;
    assert_null(d->leaf);
    assert_int_equal(d->paper.len, SHORT_HASH_BYTES);
    assert_memory_equal(d->paper.data, paper.hash, SHORT_HASH_BYTES);
    assert_null(memmem(entry, count, "远方", strlen("远方")));
    /* An auditor repeats the decision like any other. */
    Hr__Decided lie = *d;
    const struct replay_state adopted = {0};
    const struct replay r = {.release = "a test", .policy = s->a.place.policy};
    struct replay_case c = {
        .network = FIXTURE_NETWORK, .receiver = "h3", .state = &adopted, .decided = d};
    struct replay_found found;
    OK(replay_decided(&r, &c, &found));
    assert_int_equal(found.count, 0);
    lie.verdict = HR_MUST;
    c.decided = &lie;
    OK(replay_decided(&r, &c, &found));
    assert_int_equal(found.count, 1);
    pb_close(&read);
}

/* Each row publishes a result of 11 January as report R1, and recalls it. */
static void
a_paper_that_its_issuer_has_recalled_gets_no_decision(void **state)
{
    enum recall { NONE, CORRECTION, WITHDRAWAL };
    static const struct {
        enum recall recall;
        const char *item, *hospital, *day, *number;
        bool is_decided;
    } rows[] = {
        {NONE, "LAB.K", "Hospital 0", "2027-01-11", "R1", true},
        {WITHDRAWAL, "LAB.K", "Hospital 0", "2027-01-11", "R1", false},
        {WITHDRAWAL, "LAB.K", "h0 ", "2027-01-11", "any", false},
        {WITHDRAWAL, "LAB.K", "Hospitl 0", "2027-01-11", "R1", false},
        {WITHDRAWAL, "LAB.K", "Hospital 1", "2027-01-11", "R1", true},
        {WITHDRAWAL, "LAB.K", "h1", "2027-01-11", "R1", true},
        {WITHDRAWAL, "LAB.K", "Hospital 0", "2027-01-12", "R2", true},
        {WITHDRAWAL, "LAB.NA", "Hospital 0", "2027-01-11", "R2", true},
        {CORRECTION, "LAB.K", "Hospital 0", "2027-01-11", "R1", false},
        {CORRECTION, "LAB.K", "Hospital 0", "2027-01-12", " r1", false},
        {CORRECTION, "LAB.K", "Hospital 0", "2027-01-12", "RR1", true},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[200];
        assert_int_equal(begin(state), 0);
        struct asked *s = *state;
        s->r.items[0].code = text_of(rows[i].item);
        publish(s, 0, "R1", "4.1");
        if (rows[i].recall == CORRECTION) {
            s->r.report.status = text_of("corrected");
            publish(s, 0, "R1", "5.9");
        } else if (rows[i].recall == WITHDRAWAL) {
            OK(world_publish(&s->w, 0, &s->r, 1));
        }

        snprintf(text, sizeof text, "{'hospital':'%s','day':'%s','number':'%s'}",
                 rows[i].hospital, rows[i].day, rows[i].number);
        OK(read_paper(s, text));
        s->a.question.papers = &paper;
        s->a.question.paper_count = 1;
        if ((on_paper(decide(s))->decision_count > 0) != rows[i].is_decided) {
            fail_msg("row %zu", i);
        }
        assert_int_equal(end(state), 0);
    }
}

/* Change one fact of the index or of the selected report, and ask about a paper of that day. */
#define FATE_IF(change, fate)                                                                  \
    do {                                                                                       \
        (void)(change);                                                                        \
        assert_int_equal(paper_fate(l, "h0\n2027-01-11\nR9", "LAB.K"),                         \
                         HR__ANSWER__ACCEPTANCE__FATE__##fate);                                \
        *entry = entry_before;                                                                 \
        *leaf = leaf_before;                                                                   \
    } while (0)

static void
only_a_recall_that_may_concern_the_paper_counts(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    struct lookup *l = decide(s);
    struct candidate *entry = l->candidates.at;
    struct lookup_leaf *leaf = l->leaves;
    const struct candidate entry_before = *entry;
    const struct lookup_leaf leaf_before = *leaf;

    FATE_IF(0, stands);
    FATE_IF(entry->correct = true, corrected);
    FATE_IF(entry->correct = entry->confirms = true, stands);
    FATE_IF(entry->brief.status = BRIEF_CORRECTED, corrected);
    FATE_IF(leaf->recalled = 1, corrected);
    FATE_IF(leaf->recalled = 2, withdrawn);
    FATE_IF(entry->state = CANDIDATE_WITHDRAWN, withdrawn);
    FATE_IF((entry->state = CANDIDATE_WITHDRAWN, entry->waits_s = 1), stands);
    FATE_IF((entry->state = CANDIDATE_IGNORED, entry->correct = true), stands);
    FATE_IF(entry->correct = entry->held = true, stands);

    /* The summary names another day, no day, or not all of the items. */
    FATE_IF((entry->correct = true, entry->brief.day++), stands);
    FATE_IF((entry->correct = true, entry->brief.day++, leaf->report = NULL), stands);
    FATE_IF((entry->correct = true, entry->brief.day = 0), corrected);
    FATE_IF((entry->correct = entry->brief.more = true, entry->brief.count = 0), corrected);

    /* A closed summary tells only its quarter. */
    FATE_IF(entry->closed = entry->brief_bad = true, stands);
    FATE_IF(entry->closed = entry->brief_bad = entry->correct = true, corrected);
    FATE_IF((entry->closed = entry->correct = true, entry->quarter--), stands);
    FATE_IF((entry->closed = entry->correct = true, entry->quarter = 0), corrected);
    entry->closed = entry->brief_bad = entry->correct = true;
    assert_int_equal(paper_fate(l, "No member\n2027-01-11\nR9", "LAB.K"),
                     HR__ANSWER__ACCEPTANCE__FATE__stands);
    *entry = entry_before;

    /* The look-up has not selected the report. */
    FATE_IF(entry->leaf++, stands);
    FATE_IF((entry->leaf++, entry->correct = true, entry->brief.day++), stands);

    const struct lookup_paper recalled_elsewhere = {
        .words = "h0\n2027-01-11\nR9",
        .fate_elsewhere = HR__ANSWER__ACCEPTANCE__FATE__corrected};
    assert_int_equal(paper_fate_anywhere(l, &recalled_elsewhere, "LAB.K"),
                     HR__ANSWER__ACCEPTANCE__FATE__corrected);
}

static void
a_paper_that_lacks_something_is_refused(void **state)
{
    struct asked *s = *state;
    static const char *const bad[] = {
        "{'hospital':'a','day':'2027-01-12'}",
        "{'hospital':' ','day':'2027-01-12','number':'1'}",
        "{'hospital':'a','day':'2027-01-12','number':'1\\n2'}",
        "{'hospital':'a','day':'2027-01','number':'1'}",
        "{'hospital':'a','day':'2027-02-30','number':'1'}",
        "{'hospital':'a','day':'2027-12-01','number':'1'}", /* it is to come */
        "{'hospital':'a','day':'2027-01-12','number':1}",
        "{'hospital':'a','day':'2027-01-12','number':'1','marks':'HR'}",
        "{'hospital':'a','day':'2027-01-12','number':'1','marks':[1]}",
        "{'hospital':'a','day':'2027-01-12','number':'1','value':'4.1'}",
    };
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_int_equal(read_paper(s, bad[i]), STATUS_MALFORMED);
    }
    s->a.question.item_count = 0;
    assert_int_equal(read_paper(s, "{'hospital':'a','day':'2027-01-12','number':'1'}"),
                     STATUS_MALFORMED);
}

int
main(void)
{
#define PAPER(f) cmocka_unit_test_setup_teardown(f, begin, end)
    const struct CMUnitTest tests[] = {
        PAPER(a_member_s_paper_is_decided_beside_its_log_and_not_suggested),
        PAPER(of_an_unknown_hospital_the_rules_demand_nothing),
        cmocka_unit_test(a_paper_that_its_issuer_has_recalled_gets_no_decision),
        PAPER(only_a_recall_that_may_concern_the_paper_counts),
        PAPER(a_paper_that_lacks_something_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
