/* Goal: an erasure takes all earlier results of its patient and no others, also after a restore
 * (个人信息保护法, article 47). Method: tables of the promises in withheld.h, erased.h and
 * erased_persons.h, over a real log. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/journal/journal.h"
#include "proto/day.h"
#include "tests/publish/own_log.h"
#include "tests/whole/rows.h"

static void
an_erasure_takes_what_existed_when_it_was_requested(void **state)
{
    /* The result is leaf 1, and its correction is leaf 2.  Leaf 3 came back after a restore. */
    static const struct {
        const char *situation;
        uint64_t leaf, size;
        int64_t at_s, reported_s, sent_s;
        bool takes;
    } rows[] = {
        {"it was in the log, whatever its time says", 1, 2, EXAMINED_S, REPORTED_S, 0, true},
        {"it corrects one that was in the log", 2, 2, EXAMINED_S, REPORTED_S, 0, true},
        {"it was reported by then", 1, 1, REPORTED_S, REPORTED_S, REPORTED_S + 9, true},
        {"it was reported a second later", 1, 1, REPORTED_S - 1, REPORTED_S, 0, false},
        {"it was sent by then", 1, 1, REPORTED_S, 0, REPORTED_S, true},
        {"it has no time but the same day", 1, 1, REPORTED_S, 0, 0, false},
        {"it was examined the day before", 1, 1, EXAMINED_S + DAY_S, FIXTURE_NOW, 0, true},
        {"it came back, and is later than the request", 3, 1, REPORTED_S, 0, 0, false},
        {"it came back, and the size is unknown", 3, 0, REPORTED_S, 0, 0, true},
        {"it came back, and only the size decides", 3, 0, 0, 0, 0, false},
    };
    (void)state;
    (void)own_reset();
    own_publish("R0", OTHER_CARD, "3.9", "final");
    own_publish("R1", CARD, "4.1", "final");
    own_publish("R1", CARD, "5.0", "corrected");
    own_append_bare((struct bare_entry){0});
    FOR_ROWS (rows) {
        struct ledger_row result = own_row(1);
        result.version = (struct version){.first_s = row->reported_s, .sent_s = row->sent_s};
        OK(ledger_put(own.txn, own.log, &result));

        bool takes;
        assert_row(erased_takes(own.txn, own.log, row->leaf, row->at_s, row->size, &takes),
                   STATUS_OK);
        assert_row(takes, row->takes);
    }
}

static void
a_result_is_withheld_while_its_erasure_is_under_way(void **state)
{
    /* Leaves 0 and 1 are one result under CARD and PASSPORT, and the rows ask for leaf 0.  Leaf
     * 2 has the same number, but another patient. */
    static const struct {
        const char *situation;
        unsigned erased, erased_earlier, withdrawn;
        bool finished, lifted, pending;
    } rows[] = {
        {"its own identifier is being erased", CARD, .pending = true},
        {"its other identifier is being erased", PASSPORT, .pending = true},
        {"another patient is being erased", OTHER_CARD, .pending = false},
        {"the erasure has finished", CARD, .finished = true},
        {"the erasure was lifted", CARD, .lifted = true},
        {"the erasure precedes the result", .erased_earlier = PASSPORT},
        {"only one of two erasures precedes it", CARD, .erased_earlier = PASSPORT,
         .pending = true},
        {"it is no longer current", PASSPORT, .withdrawn = CARD},
        {"it no longer stands under the erased identifier", PASSPORT, .withdrawn = PASSPORT},
    };
    (void)state;
    FOR_ROWS (rows) {
        (void)own_reset();
        own_publish("R1", CARD | PASSPORT, "4.1", "final");
        own_publish("R1", OTHER_CARD, "5.0", "final");
        if (row->withdrawn != 0) {
            own_withdraw(row->withdrawn == CARD ? 0 : 1, REASON_CANCELLED);
        }
        if (row->erased != 0) {
            own_put_erasure(row->erased, (Hr__ErasedPerson){.at = FIXTURE_NOW,
                                                            .size = 3,
                                                            .open = !row->finished,
                                                            .lifted = row->lifted ? 4 : 0});
        }
        if (row->erased_earlier != 0) {
            own_put_erasure(row->erased_earlier,
                            (Hr__ErasedPerson){.at = EXAMINED_S - 1, .open = true});
        }

        int64_t since_s;
        assert_row(erased_pending_since(own.txn, FIXTURE_NETWORK, own.log, 0, &since_s),
                   STATUS_OK);
        assert_row(since_s, row->pending ? FIXTURE_NOW : 0);
    }
}

static void
the_same_number_and_group_in_another_log_withholds_nothing(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", CARD, "4.1", "final");
    struct ledger_row foreign = own_row(0);
    memcpy(foreign.person, own_person(OTHER_CARD), HANDLE_BYTES);
    own_append_bare((struct bare_entry){.in_other_log = true});
    OK(ledger_put(own.txn, own.other_log, &foreign));
    own_put_erasure(OTHER_CARD, (Hr__ErasedPerson){.at = FIXTURE_NOW, .size = 1, .open = true});

    int64_t since_s;
    OK(erased_pending_since(own.txn, FIXTURE_NETWORK, own.log, 0, &since_s));
    assert_int_equal(since_s, 0);
}

/* ---- results ---- */

/* Describe each leaf: 'S' stands, 'r' is replaced but kept, and '-' holds no result. */
static const char *
log_picture(void)
{
    static char picture[32];
    memset(picture, 0, sizeof picture);
    assert_true(own.publisher.next < sizeof picture);
    for (uint64_t leaf = 0; leaf < own.publisher.next; leaf++) {
        bool is_erased, stands;
        OK(erased_is(own.txn, own.log, leaf, &is_erased, &stands));
        picture[leaf] = stands ? 'S' : 'r';
        if (is_erased) {
            assert_false(stands);
            assert_int_equal(store_record_has(own.txn, own.log, leaf), STATUS_NOT_FOUND);
            picture[leaf] = '-';
        }
    }
    return picture;
}

static void
erase(uint64_t leaf)
{
    OK(erased_results(&own.publisher, &leaf, 1, REASON_ERASED, FIXTURE_NOW));
}

/* Count the leaves that the journal calls erased, in the entries from `leaf` on. */
static size_t
journaled_from(uint64_t leaf)
{
    size_t count = 0;
    for (; leaf < own.publisher.next; leaf++) {
        struct pb_box box;
        OK(journal_read(&own.publisher, &leaf, &box));
        const Hr__Journal *journal = box.message;
        if (journal != NULL) {
            assert_int_equal(journal->items[0]->what_case, HR__JOURNAL_ITEM__WHAT_RECORDS);
            count += journal->items[0]->records->n_leaves;
        }
        pb_close(&box);
    }
    return count;
}

static void
all_versions_go_under_both_identifiers_and_other_patients_keep_theirs(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", OTHER_CARD, "3.0", "final");
    own_publish("R1", OTHER_CARD, "3.1", "corrected");
    own_publish("R1", CARD | PASSPORT, "4.1", "final");
    own_publish("R1", CARD | PASSPORT, "5.0", "corrected");
    own_index();
    assert_string_equal(log_picture(), "rSrrSS");

    erase(4);
    assert_string_equal(log_picture(), "rS------");
    assert_int_equal(journaled_from(6), 4);
    assert_int_equal(own_row(2).replaced_by, 4);
    assert_int_equal(own_row(4).replaced_by, 6);
}

static void
a_moved_result_also_goes_where_it_stood_before(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", OTHER_CARD, "4.1", "final");
    own_withdraw(0, REASON_WRONG_PATIENT);
    own_publish("R1", CARD, "4.1", "final");

    /* The former patient gets the right value, which takes two entries (reissue.h). */
    own_publish("R1", OTHER_CARD, "3.0", "final");
    own_index();
    assert_string_equal(log_picture(), "r-SrS");

    erase(2);
    assert_string_equal(log_picture(), "---rS-");

    /* Erased rows all look alike, which must not make them one result. */
    erase(2);
    assert_int_equal(journaled_from(6), 1);
}

static void
a_result_that_is_not_indexed_yet_is_left_for_later(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", CARD, "4.1", "final");
    erase(0);
    assert_string_equal(log_picture(), "S");
}

static void
results_that_came_back_without_rows_are_erased_too(void **state)
{
    (void)state;
    struct publisher *p = own_reset();
    own_restore();
    for (int i = 0; i < 3; i++) {
        own_append_bare((struct bare_entry){0});
    }
    own_append_bare((struct bare_entry){.reason = REASON_CANCELLED, .replaces = 2});
    own_index();
    assert_string_equal(log_picture(), "SSr-");

    OK(erased_results(p, (uint64_t[]){0, 1}, 2, REASON_ERASED, FIXTURE_NOW));
    assert_string_equal(log_picture(), "--r---");
    assert_int_equal(own_row(0).replaced_by, 4);
    assert_int_equal(own_row(1).replaced_by, 5);
}

static void
an_erasure_after_the_backup_is_repeated_on_the_restored_row(void **state)
{
    (void)state;
    struct publisher *p = own_reset();
    own_publish("R1", CARD, "4.1", "final");
    own_restore();
    own_append_bare((struct bare_entry){.reason = REASON_ERASED, .replaces = 0});
    own_index();

    OK(erased_forget(p, 0, 1));
    assert_string_equal(log_picture(), "--");
    assert_int_equal(own_row(0).replaced_by, 1);
}

static void
one_call_erases_at_most_512_versions(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", CARD, "4.1", "final");
    struct ledger_row version = own_row(0);
    version.replaced_by = 0;
    for (version.leaf = 1; version.leaf < 520; version.leaf++) {
        const struct view entry = text("a replaced version");
        OK(store_log_append(own.txn, own.log, &entry, 1, NULL, NULL));
        OK(ledger_put(own.txn, own.log, &version));
    }
    own_index();

    erase(0);
    assert_int_equal(journaled_from(520), 512);
}

/* ---- persons ---- */

static const Hr__ErasedPerson *
stored_erasure(void)
{
    Hr__ErasedPerson *said;
    OK(erased_get(own.txn, FIXTURE_NETWORK, own_person(CARD), &own.publisher.opened, &said));
    return said;
}

static void
a_new_request_replaces_an_erasure_unless_that_would_stop_its_deleting(void **state)
{
    static const struct {
        const char *situation;
        Hr__ErasedPerson before;
        bool bars_only, replaces;
    } rows[] = {
        {"an erasure after an erasure", {.at = 1}, false, true},
        {"a bar after an erasure", {.at = 1}, true, false},
        {"a bar after a bar", {.at = 1, .bars_only = true}, true, true},
        {"a bar after a lifted erasure", {.at = 1, .lifted = 1}, true, true},
        {"a bar after a lifted erasure that still deletes",
         {.at = 1, .lifted = 1, .open = true},
         true,
         false},
    };
    (void)state;
    FOR_ROWS (rows) {
        struct publisher *p = own_reset();
        own_put_erasure(CARD, row->before);
        Hr__ErasedPerson request = HR__ERASED_PERSON__INIT;
        request.at = 2;
        request.bars_only = row->bars_only;
        OK(erased_begin(p, own_person(CARD), &request));
        assert_row(stored_erasure()->at == 2, row->replaces);
    }
}

static int64_t
barred_until(void)
{
    struct world_report r;
    int64_t at_s;
    own_report(&r, "R1", CARD);
    OK(erased_until(&own.publisher, &r.report, r.identifiers, &at_s));
    return at_s;
}

static void
a_lifted_erasure_bars_nothing_until_the_next_request(void **state)
{
    (void)state;
    struct publisher *p = own_reset();
    Hr__ErasedPerson request = HR__ERASED_PERSON__INIT;
    Hr__ErasedHolder holder = HR__ERASED_HOLDER__INIT;
    int64_t at_s;
    request.at = holder.at = 100;
    holder.person = (ProtobufCBinaryData){HANDLE_BYTES, own_person(CARD)};
    OK(erased_begin(p, own_person(CARD), &request));
    assert_int_equal(barred_until(), 100);

    /* A repeated request keeps the bar on the patient's local number. */
    OK(publisher_flush(p));
    OK(erased_begin(p, own_person(CARD), &request));
    OK(erased_holder_until(p, &holder, &at_s));
    assert_int_equal(at_s, 100);

    OK(erased_lift(p, own_person(CARD)));
    assert_int_equal(barred_until(), 0);
    assert_int_equal(erased_lift(p, own_person(CARD)), STATUS_NOT_FOUND);

    /* The next request does not revive the bar on a number that may have changed hands. */
    OK(erased_begin(p, own_person(CARD), &request));
    assert_int_equal(barred_until(), 100);
    OK(erased_holder_until(p, &holder, &at_s));
    assert_int_equal(at_s, 0);
}

static void
a_result_that_comes_back_reopens_only_an_erasure_that_deletes(void **state)
{
    static const struct {
        const char *situation;
        Hr__ErasedPerson before;
        bool open;
    } rows[] = {
        {"it has finished", {.at = 1}, true},
        {"it is under way", {.open = true}, true},
        {"it only bars", {.bars_only = true}, false},
        {"it was lifted", {.lifted = 1}, false},
    };
    (void)state;
    FOR_ROWS (rows) {
        struct publisher *p = own_reset();
        own_put_erasure(CARD, row->before);
        OK(erased_reopen(p, own_person(CARD)));
        assert_row(stored_erasure()->open, row->open);
    }
}

static void
an_unjournaled_erasure_is_learnt_from_the_withdrawals_that_come_back(void **state)
{
    static const struct network_key earlier = {.epoch = 1, .key = {1}};
    static const struct {
        const char *situation;
        struct bare_entry entries[2];
        bool in_backup;
        int64_t until_s;
    } rows[] = {
        {"a result was erased", {{REASON_ERASED, .at_s = 100}}, .until_s = 100},
        {"it stood under an earlier network key",
         {{REASON_ERASED, .at_s = 100, .key = &earlier}},
         .until_s = 100},
        {"the later of two erasures comes first",
         {{REASON_ERASED, .at_s = 200}, {REASON_ERASED, .at_s = 100}},
         .until_s = 200},
        {"the later of two erasures comes last",
         {{REASON_ERASED, .at_s = 100}, {REASON_ERASED, .at_s = 200}},
         .until_s = 200},
        {"a result was only cancelled", {{REASON_CANCELLED, .at_s = 100}}, .until_s = 0},
        {"a hosted clinic erased",
         {{REASON_ERASED, .at_s = 100, .member = "clinic"}},
         .until_s = 0},
        {"another hospital erased",
         {{REASON_ERASED, .at_s = 100, .in_other_log = true}},
         .until_s = 0},
        {"the backup has the withdrawal, so its tables decide",
         {{REASON_ERASED, .at_s = 100}},
         .in_backup = true},
    };
    (void)state;
    FOR_ROWS (rows) {
        (void)own_reset();
        own.context.earlier = &earlier;
        own.context.earlier_count = 1;
        if (!row->in_backup) {
            own_restore();
        }
        own_append_bare(row->entries[0]);
        own_append_bare(row->entries[1]);
        own_restore();

        bool keeps;
        assert_row(barred_until(), row->until_s);
        assert_row(erased_keeps(own.txn, FIXTURE_NETWORK, own_person(CARD), 0, &keeps),
                   row->until_s == 0 ? STATUS_NOT_FOUND : STATUS_OK);
    }
}

static void
an_erasure_names_its_persons_and_waiting_leaves_exactly(void **state)
{
    (void)state;
    (void)own_reset();
    const struct erased_persons who = {2, {{1}, {2}}};
    assert_true(erased_has(&who, who.at[0], HANDLE_BYTES));
    assert_true(erased_has(&who, who.at[1], HANDLE_BYTES));
    assert_false(erased_has(&who, who.at[2], HANDLE_BYTES));
    assert_false(erased_has(&who, who.at[0], HANDLE_BYTES - 1));

    own_put_erasure(CARD, (Hr__ErasedPerson){.kept = (uint64_t[]){0, 2}, .n_kept = 2});
    for (uint64_t leaf = 0; leaf < 3; leaf++) {
        bool keeps;
        OK(erased_keeps(own.txn, FIXTURE_NETWORK, own_person(CARD), leaf, &keeps));
        assert_int_equal(keeps, leaf != 1);
    }
}

static void
a_person_of_the_wrong_length_is_reported_as_damage(void **state)
{
    (void)state;
    struct publisher *p = own_reset();
    uint8_t person[HANDLE_BYTES] = {0};
    Hr__ErasedPerson *said;
    own_put_erasure(CARD, (Hr__ErasedPerson){.at = 1});
    OK(store_kv_put(own.txn, SPACE_ERASED, text(FIXTURE_NETWORK), text("\xff\xff\xff"),
                    text("")));
    OK(erased_next(own.txn, FIXTURE_NETWORK, person, &p->opened, &said));
    assert_memory_equal(person, own_person(CARD), HANDLE_BYTES);
    assert_int_equal(erased_next(own.txn, FIXTURE_NETWORK, person, &p->opened, &said),
                     STATUS_CORRUPT);

    int64_t at_s;
    assert_int_equal(erased_holder_until(p, &(Hr__ErasedHolder){.person = {3, person}}, &at_s),
                     STATUS_CORRUPT);
}

static void
of_two_erasures_each_entry_reports_that_of_its_own_identifier(void **state)
{
    (void)state;
    (void)own_reset();
    own_publish("R1", CARD | PASSPORT, "4.1", "final");
    own_put_erasure(CARD, (Hr__ErasedPerson){.at = 200, .size = 2, .open = true});
    own_put_erasure(PASSPORT, (Hr__ErasedPerson){.at = 100, .size = 2, .open = true});

    int64_t since_s;
    OK(erased_pending_since(own.txn, FIXTURE_NETWORK, own.log, 1, &since_s));
    assert_int_equal(since_s, 100);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_erasure_takes_what_existed_when_it_was_requested),
        cmocka_unit_test(a_result_is_withheld_while_its_erasure_is_under_way),
        cmocka_unit_test(the_same_number_and_group_in_another_log_withholds_nothing),
        cmocka_unit_test(all_versions_go_under_both_identifiers_and_other_patients_keep_theirs),
        cmocka_unit_test(a_moved_result_also_goes_where_it_stood_before),
        cmocka_unit_test(a_result_that_is_not_indexed_yet_is_left_for_later),
        cmocka_unit_test(results_that_came_back_without_rows_are_erased_too),
        cmocka_unit_test(an_erasure_after_the_backup_is_repeated_on_the_restored_row),
        cmocka_unit_test(one_call_erases_at_most_512_versions),
        cmocka_unit_test(a_new_request_replaces_an_erasure_unless_that_would_stop_its_deleting),
        cmocka_unit_test(a_lifted_erasure_bars_nothing_until_the_next_request),
        cmocka_unit_test(a_result_that_comes_back_reopens_only_an_erasure_that_deletes),
        cmocka_unit_test(an_unjournaled_erasure_is_learnt_from_the_withdrawals_that_come_back),
        cmocka_unit_test(an_erasure_names_its_persons_and_waiting_leaves_exactly),
        cmocka_unit_test(a_person_of_the_wrong_length_is_reported_as_damage),
        cmocka_unit_test(of_two_erasures_each_entry_reports_that_of_its_own_identifier),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
