/* Goal: when a hospital finds that two of its patients are one, the results of both are found
 * under the one that remains, whoever relied on the others is told, and nobody else's results
 * move. Method: messages and merges in every order, on a store of its own; what stands under
 * each card is read back as a look-up finds it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/merge.h"
#include "node/results/publish/returned.h"
#include "tests/whole/world.h"

enum { BEFORE = 1800000000, MERGED = 1800001000, AFTER = 1800002000 };

static int
setup(void **state)
{
    struct world *w = calloc(1, sizeof *w);
    world_open(w, NULL);
    *state = w;
    return 0;
}

static int
teardown(void **state)
{
    world_close(*state);
    free(*state);
    return 0;
}

/* A report of the patient with this number of the hospital and this card. */
static enum publish_outcome
publish(struct world *w, const char *report, const char *number, const char *card,
        int64_t sent_s)
{
    struct world_report r;
    struct publish_message m = {.sent_s = sent_s, .numbers = &number, .number_count = 1};
    world_report(&r, report, card);
    OK(world_message(w, 0, &r, &m));
    return w->result.outcome;
}

struct old_and_new {
    const char *number, *card, *into, *new_card, *name;
    int64_t sent_s;
    bool sure;
};

static enum merge_outcome
merge(struct world *w, const struct old_and_new *said, size_t *moved)
{
    struct world_report now;
    Hr__Identifier old;
    const Hr__Identifier *olds[] = {&old};
    struct publisher p;
    enum merge_outcome outcome;
    bool fatal;
    world_report(&now, "", said->new_card);
    now.patient.name = text_of(said->name == NULL ? "ZHANG^SAN" : said->name);
    hr__identifier__init(&old);
    old.type = text_of("RI");
    old.value = text_of(said->card);
    struct merge m = {.numbers = &said->number,
                      .number_count = said->number != NULL,
                      .identifiers = olds,
                      .identifier_count = said->card != NULL,
                      .old_name = "",
                      .patient = &now.patient,
                      .into = &said->into,
                      .into_count = said->into != NULL,
                      .sent_s = said->sent_s == 0 ? MERGED : said->sent_s,
                      .retired = !said->sure,
                      .sure = said->sure};
    struct store_txn *t = begin_write(w->issuer);
    OK(publisher_begin(&p, &w->houses[0].publish, t, w->houses[0].log));
    OK(merge_patients(&p, &m, &outcome, moved, &fatal));
    assert_false(fatal);
    OK(publisher_flush(&p));
    publisher_end(&p);
    OK(store_commit(t));
    return outcome;
}

/* How many results a look-up finds under a card. */
static size_t
standing(struct world *w, const char *card)
{
    struct patient_keys keys;
    struct candidates list;
    size_t live = 0;
    struct store_txn *t = begin_read(w->issuer);
    OK(token_patient_keys(&w->epochs[0], "RI", card, &keys));
    OK(candidates_find(t, FIXTURE_NETWORK, &keys, 1, token_quarter_of_day(0),
                       token_quarter_of_day(UINT16_MAX), &list));
    for (size_t i = 0; i < list.count; i++) {
        live += list.at[i].state == CANDIDATE_LIVE;
    }
    candidates_free(&list);
    store_abort(t);
    return live;
}

static void
results_move_by_the_hospitals_own_number(void **state)
{
    struct world *w = *state;
    size_t moved;
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    publish(w, "R2", "1001", WORLD_CARD, BEFORE);
    publish(w, "R3", "1003", WORLD_CARD, BEFORE); /* another patient with the same card */
    publish(w, "R4", "1002", WORLD_OTHER_CARD, BEFORE);
    const struct old_and_new said = {
        .number = "0001001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(moved, 2);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 3);
    uint64_t size = world_size(w, 0);
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE); /* sent twice */
    assert_int_equal(moved, 0);
    assert_int_equal(world_size(w, 0), size);
    /* the laboratory sends the old messages again, and a new one under the old number */
    assert_int_equal(publish(w, "R1", "1001", WORLD_CARD, BEFORE), PUBLISH_REPEAT);
    assert_int_equal(publish(w, "R5", "1001", WORLD_CARD, AFTER), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 4);
    /* An emergency patient has nothing but the number. */
    assert_int_equal(publish(w, "R6", "1001", NULL, AFTER), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 5);
}

static void
the_new_patient_may_be_known_by_number_only(void **state)
{
    struct world *w = *state;
    size_t moved;
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    const struct old_and_new said = {.number = "1001", .into = "1002"};
    assert_int_equal(merge(w, &said, &moved), MERGE_NOBODY);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    publish(w, "R4", "1002", WORLD_OTHER_CARD, BEFORE);
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 2);
}

static void
a_merge_may_come_before_the_results(void **state)
{
    struct world *w = *state;
    size_t moved;
    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(moved, 0);
    assert_int_equal(publish(w, "R1", "1001", WORLD_CARD, BEFORE), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 1);
    /* The laboratory has not heard of the merge yet. */
    assert_int_equal(publish(w, "R2", "1001", "110105194912310037", AFTER), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 2);
    /* The number is given to somebody else: a person has to tell. */
    struct world_report r;
    const char *number = "1001";
    struct publish_message m = {.sent_s = AFTER, .numbers = &number, .number_count = 1};
    world_report(&r, "R3", "110105194912310037");
    r.patient.name = text_of("WANG^WU");
    OK(world_message(w, 0, &r, &m));
    assert_int_equal(w->result.outcome, PUBLISH_MERGED);
}

static void
a_wrong_card_is_replaced(void **state)
{
    struct world *w = *state;
    size_t moved;
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    const struct old_and_new said = {
        .card = WORLD_CARD, .into = "1001", .new_card = WORLD_OTHER_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(moved, 1);
    assert_int_equal(publish(w, "R2", "1001", WORLD_CARD, BEFORE), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 2);
}

static void
another_name_needs_a_person(void **state)
{
    struct world *w = *state;
    size_t moved;
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD, .name = "LI^SI"};
    assert_int_equal(merge(w, &said, &moved), MERGE_OTHER_NAME);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    said.sure = true;
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    /* and back: the merge was a mistake */
    const struct old_and_new back = {
        .number = "1001", .new_card = WORLD_CARD, .sent_s = AFTER, .sure = true};
    assert_int_equal(merge(w, &back, &moved), MERGE_DONE);
    assert_int_equal(moved, 1);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 0);
    assert_int_equal(publish(w, "R2", "1001", WORLD_CARD, AFTER + 1), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_CARD), 2);
    assert_int_equal(merge(w, &said, &moved), MERGE_OLD); /* the mistake, sent again */
    assert_int_equal(standing(w, WORLD_CARD), 2);
}

/* 1001 into 1002, 1002 into 1003, in both orders. */
static void
merges_in_a_row_end_at_the_last_patient(void **state)
{
    static const char third[] = "110105194912310037";
    size_t moved;
    for (int order = 0; order < 2; order++) {
        struct world *w = *state;
        const struct old_and_new said[] = {
            {.number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD, .sent_s = MERGED},
            {.number = "1002", .into = "1003", .new_card = third, .sent_s = MERGED + 1}};
        publish(w, "R1", "1001", WORLD_CARD, BEFORE);
        publish(w, "R2", "1002", WORLD_OTHER_CARD, BEFORE);
        assert_int_equal(merge(w, &said[order], &moved), MERGE_DONE);
        assert_int_equal(merge(w, &said[1 - order], &moved), MERGE_DONE);
        publish(w, "R3", "1001", WORLD_CARD, BEFORE);
        assert_int_equal(standing(w, WORLD_CARD), 0);
        assert_int_equal(standing(w, WORLD_OTHER_CARD), 0);
        assert_int_equal(standing(w, third), 3);
        teardown(state);
        setup(state);
    }
}

/* The laboratory noticed its mistake: the numbers are merged the other way round. */
static void
a_merge_can_be_turned_round(void **state)
{
    struct world *w = *state;
    size_t moved;
    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD, .sent_s = MERGED};
    const struct old_and_new back = {
        .number = "1002", .into = "1001", .new_card = WORLD_CARD, .sent_s = AFTER};
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    publish(w, "R2", "1002", WORLD_OTHER_CARD, BEFORE);
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 2);
    assert_int_equal(merge(w, &back, &moved), MERGE_DONE);
    assert_int_equal(standing(w, WORLD_CARD), 2);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 0);
}

static void
a_number_that_everybody_has_merges_nothing(void **state)
{
    struct world *w = *state;
    char card[19];
    size_t moved;
    for (unsigned i = 0; i < 10; i++) {
        (void)snprintf(card, sizeof card, "11010519491231%04u", i);
        publish(w, "R1", "0", card, BEFORE);
    }
    const struct old_and_new said = {.number = "0", .into = "2", .new_card = WORLD_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_CROWDED);
    assert_int_equal(standing(w, WORLD_CARD), 0);
}

static void
withdrawals_and_corrections_reach_what_moved(void **state)
{
    struct world *w = *state;
    struct world_report r;
    const char *number = "1001";
    size_t moved;
    struct publish_message m = {.sent_s = AFTER, .numbers = &number, .number_count = 1};
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    world_report(&r, "R1", WORLD_CARD);
    r.items[0].value = text_of("5.0");
    r.items[0].status = text_of("corrected");
    OK(world_message(w, 0, &r, &m));
    assert_int_equal(w->steps[0].what, PUBLISH_CORRECT);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 1);
    m.withdraw = 1;
    m.whole = true;
    OK(world_message(w, 0, &r, &m));
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 0);
    assert_int_equal(standing(w, WORLD_CARD), 0);
}

/* Those of the old record belong to somebody else, and would put the result in doubt. */
static void
a_moved_result_has_birth_date_and_sex_of_the_right_card(void **state)
{
    struct world *w = *state;
    struct patient_keys keys;
    struct hash sealed;
    struct view entry, record;
    uint8_t plain[4096];
    size_t moved, count;
    bool held;
    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    struct store_txn *t = begin_read(w->issuer);
    uint64_t leaf = world_size(w, 0) - 1;
    OK(store_entry_get(t, w->houses[0].log, leaf, &entry));
    assert_true(candidates_sealed(entry, &sealed, &held));
    OK(store_record_get(t, w->houses[0].log, leaf, &sealed, &record));
    OK(token_patient_keys(&w->epochs[0], "RI", WORLD_OTHER_CARD, &keys));
    OK(record_open_with_patient(record, keys.record_key, FIXTURE_NETWORK, "h0", plain,
                                sizeof plain, &count));
    Hr__Report *report = hr__report__unpack(NULL, count, plain);
    assert_string_equal(report->patient->name, "ZHANG^SAN");
    assert_string_equal(report->patient->birth_date, "1880-01-01");
    assert_string_equal(report->patient->sex, "M");
    hr__report__free_unpacked(report, NULL);
    store_abort(t);
}

/* All entries of one home come back to another one, which has neither records nor ledger. */
static void
restore(struct world *from, struct world *to)
{
    struct store_txn *r = begin_read(from->issuer), *t = begin_write(to->issuer);
    uint64_t size = world_size(from, 0);
    OK(returned_note(t, FIXTURE_NETWORK, text_view(to->houses[0].origin), 0));
    for (uint64_t i = 0; i < size; i++) {
        struct view entry;
        OK(store_entry_get(r, from->houses[0].log, i, &entry));
        OK(store_log_append(t, to->houses[0].log, &entry, 1, NULL, NULL));
    }
    OK(store_commit(t));
    store_abort(r);
}

/* The laboratory sends its reports again; the merge was made before the restore or after it,
 * and comes again before the reports, after them, or never. */
static void
a_restored_home_gives_nobody_the_old_patients_results(void **state)
{
    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    for (unsigned turn = 0; turn < 5; turn++) {
        struct world *w = *state, after;
        bool before = turn < 3;
        size_t moved;
        world_open(&after, NULL);
        publish(w, "R1", "1001", WORLD_CARD, BEFORE);
        publish(w, "R2", "1002", WORLD_OTHER_CARD, BEFORE);
        if (before) {
            assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
        }
        restore(w, &after);
        if (turn == 0 || turn == 3) {
            assert_int_equal(merge(&after, &said, &moved), MERGE_DONE);
        }
        for (unsigned twice = 0; twice < 2; twice++) {
            publish(&after, "R1", "1001", WORLD_CARD, BEFORE);
            publish(&after, "R2", "1002", WORLD_OTHER_CARD, BEFORE);
        }
        if (turn == 1 || turn == 4) {
            assert_int_equal(merge(&after, &said, &moved), MERGE_DONE);
        }
        assert_int_equal(standing(&after, WORLD_CARD), 0);
        assert_int_equal(standing(&after, WORLD_OTHER_CARD), 2);
        world_close(&after);
        teardown(state);
        setup(state);
    }
}

/* A message about report R1 that is newer than the move.  Without a value it is a withdrawal.
 */
static enum publish_outcome
amend(struct world *w, const char *number, const char *card, const char *value)
{
    static int64_t sent_s = AFTER;
    struct world_report r;
    struct publish_message m = {.sent_s = ++sent_s,
                                .numbers = &number,
                                .number_count = number != NULL,
                                .withdraw = value == NULL,
                                .whole = value == NULL};
    world_report(&r, "R1", card);
    r.items[0].value = text_of(value == NULL ? "" : value);
    r.items[0].status = text_of("corrected");
    OK(world_message(w, 0, &r, &m));
    return w->result.outcome;
}

static void
a_message_with_the_former_card_follows_its_report(void **state)
{
    static const char *const forms[][3] = {
        {"1001", WORLD_CARD, "6.9"}, {NULL, WORLD_CARD, "7.0"}, {"1001", NULL, "7.1"}};
    struct world *w = *state;
    size_t moved;
    const struct old_and_new said = {
        .number = "1001", .new_card = WORLD_OTHER_CARD, .sure = true};
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(amend(w, forms[i][0], forms[i][1], forms[i][2]), PUBLISH_STEPS);
        assert_int_equal(w->steps[0].what, PUBLISH_CORRECT);
        assert_int_equal(standing(w, WORLD_CARD), 0);
        assert_int_equal(standing(w, WORLD_OTHER_CARD), 1);
    }
    publish(w, "R2", "1001", WORLD_CARD,
            AFTER); /* A new report belongs to the card that it names. */
    assert_int_equal(amend(w, "1001", WORLD_CARD, NULL), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_CARD), 1);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 0);
}

static void
a_correction_for_the_patient_whom_its_sender_gave_up_waits(void **state)
{
    struct world *w = *state;
    publish(w, "R1", "1001", WORLD_CARD, BEFORE);
    assert_int_equal(amend(w, "1002", WORLD_OTHER_CARD, "4.1"), PUBLISH_STEPS);
    assert_int_equal(amend(w, "1001", WORLD_CARD, "6.9"), PUBLISH_MOVED_AWAY);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    assert_int_equal(amend(w, "1002", WORLD_OTHER_CARD, "6.9"), PUBLISH_STEPS);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 1);
}

/* A report is withdrawn, and its two results return one by one. */
static void
all_parts_of_a_reissued_report_move(void **state)
{
    struct world *w = *state;
    const char *number = "1001";
    struct publish_message m = {.sent_s = BEFORE, .numbers = &number, .number_count = 1};
    struct world_report r;
    size_t moved;
    world_report(&r, "R1", WORLD_CARD);
    (void)world_item(&r, "LAB.NA", "140");
    OK(world_message(w, 0, &r, &m));
    m.sent_s++;
    m.withdraw = REASON_IN_ERROR;
    OK(world_message(w, 0, &r, &m));
    assert_int_equal(standing(w, WORLD_CARD), 0);
    m.withdraw = 0;
    for (size_t i = 0; i < 2; i++) {
        r.report.n_items = 0;
        world_item(&r, i == 0 ? "LAB.K" : "LAB.NA", i == 0 ? "5.9" : "128")->status =
            text_of("corrected");
        m.sent_s++;
        OK(world_message(w, 0, &r, &m));
    }
    assert_int_equal(standing(w, WORLD_CARD), 2);

    const struct old_and_new said = {
        .number = "1001", .into = "1002", .new_card = WORLD_OTHER_CARD};
    assert_int_equal(merge(w, &said, &moved), MERGE_DONE);
    assert_int_equal(standing(w, WORLD_CARD), 0);
    assert_int_equal(standing(w, WORLD_OTHER_CARD), 2);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(all_parts_of_a_reissued_report_move, setup, teardown),
        cmocka_unit_test_setup_teardown(a_message_with_the_former_card_follows_its_report,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(
            a_correction_for_the_patient_whom_its_sender_gave_up_waits, setup, teardown),
#define T(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
        T(results_move_by_the_hospitals_own_number),
        T(the_new_patient_may_be_known_by_number_only),
        T(a_merge_may_come_before_the_results),
        T(a_wrong_card_is_replaced),
        T(another_name_needs_a_person),
        T(a_merge_can_be_turned_round),
        T(merges_in_a_row_end_at_the_last_patient),
        T(a_moved_result_has_birth_date_and_sex_of_the_right_card),
        T(a_restored_home_gives_nobody_the_old_patients_results),
        T(a_number_that_everybody_has_merges_nothing),
        T(withdrawals_and_corrections_reach_what_moved)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
