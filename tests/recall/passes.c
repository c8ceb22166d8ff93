/* Goal: each pass and review of the sweep does what sweep.h promises, at its time, and a failed
 * read or write loses no recall.  Method: one machine holds a copy of a history (history.h), no
 * notice ever arrives, and the test decides when writes end. */
#include "tests/recall/turns.h"

#include "node/core/digest/collection.h"
#include "node/core/digest/entry.h"
#include "node/core/digest/set.h"
#include "node/exchange/recall/sweep_rows.h"
#include "node/exchange/recall/use.h"
#include "node/exchange/recall/watch.h"

enum {
    MANY = 2 * RECALL_SWEEP_ROWS + 1, /* So many results take three steps. */
    QUIET_STEPS = 2 /* One step runs the pass, and one finds that no review is due. */
};

static struct node *const issuer = &nodes[0], *const user = &nodes[1];

static void
copy(const char *history)
{
    log_history(user, issuer->pub, history);
}

/* Log so many look-ups that were answered with a leaf, each with so many decisions. */
static void
decide_often(const char *origin, uint64_t leaf, size_t lookups, size_t decisions)
{
    static const uint8_t decided[] = {0x22, 0};
    struct recall_row row = recall_row_of(RECALL_USE, "", origin, leaf);
    struct store_txn *txn = write_at(user);
    row.exch_log = user->exch_id;
    row.at_ms = (uint64_t)now_ms;
    row.count = 1;
    for (size_t i = 0; i < lookups; i++) {
        struct use_batch batch = {0};
        for (size_t k = 0; k < decisions; k++) {
            OK(append_exch(user, txn, (struct view){decided, sizeof decided}, &row.exch));
            OK(use_batch_add(txn, &batch, &row));
        }
        OK(use_batch_flush(txn, &batch));
    }
    OK(store_commit(txn));
}

static void
decide(uint64_t leaf)
{
    decide_often(issuer->pub, leaf, 1, 1);
}

static void
put_row(struct recall_row row)
{
    struct store_txn *txn = write_at(user);
    OK(recall_row_put(txn, NETWORK, &row));
    OK(store_commit(txn));
}

/* Note a use as an earlier release did.  Only a review finds it. */
static void
decide_long_ago(uint64_t leaf)
{
    struct recall_row row = recall_row_of(RECALL_USE, "", issuer->pub, leaf);
    row.exch_log = user->exch_id;
    row.exch = 1000 + leaf;
    put_row(row);
}

static void
apply(struct recall_store store, const struct node *peer)
{
    const struct recall_place p = place(user);
    struct store_txn *txn = write_at(user);
    strcpy(store.who, peer->name);
    strcpy(store.origin, peer->pub);
    OK(recall_apply(txn, &p, &store));
    OK(store_commit(txn));
}

/* Recognize a result, and let its issuer confirm that it knows. */
static void
rely(uint64_t leaf)
{
    const struct recall_place p = place(user);
    struct store_txn *txn = write_at(user);
    OK(recall_rely(txn, &p, issuer->pub, leaf));
    OK(store_commit(txn));
    apply((struct recall_store){.type = RECALL_STORE_KEPT, .leaf = leaf}, issuer);
}

static void
hear(const struct node *from, uint64_t leaf, uint64_t by)
{
    apply((struct recall_store){.type = RECALL_STORE_HEARD, .leaf = leaf, .by = by, .what = 1},
          from);
}

static void
request_review(enum review_scope scope)
{
    struct store_txn *txn = write_at(user);
    OK(sweep_review_request(txn, NETWORK, scope));
    OK(store_commit(txn));
}

static void
sweep_failing(int failing)
{
    now_ms += RECALL_SWEEP_MS;
    settle(user, failing);
}

static void
sweep(void)
{
    sweep_failing(NOTHING_FAILS);
}

/* Run one step after this pause, and commit its writes. */
static void
step_after(int64_t pause_ms)
{
    now_ms += pause_ms;
    tick(user);
    finish_writes(user, NOTHING_FAILS);
}

static void
sweep_without_daemon(void)
{
    const struct recall_place p = place(user);
    struct store_txn *txn = write_at(user);
    OK(recall_sweep_all(txn, &p));
    OK(store_commit(txn));
}

/* Use a third hospital's result, and finish the review with which every node begins. */
static void
get_going(void)
{
    show(user, nodes[2].pub, 0);
    sweep();
}

static bool
has_heard(uint64_t leaf)
{
    return row_is(user, recall_row_of(RECALL_HEARD, "", issuer->pub, leaf), NULL);
}

static bool
is_watched(uint64_t leaf)
{
    return row_is(user, recall_row_of(RECALL_WATCHED, "", issuer->pub, leaf), NULL);
}

/* ---- a pass ---- */

static void
a_pass_logs_the_replacement_of_each_used_result(void **state)
{
    static const struct {
        const char *situation, *history;
        const char *logged; /* An x marks each leaf whose recall is logged.  Leaf 1 is used. */
    } rows[] = {{"it is corrected", "correct 1", ".x...."},
                {"it is withdrawn after a digest", "digest, withdraw 1", ".x...."},
                {"another report is corrected", "correct 0", "......"},
                {"it is only confirmed", "confirm 1", "......"},
                {"it is erased", "erase 1", "......"},
                {"another patient's entry names it", "stranger correct 1", "......"},
                {"its confirmation is corrected", "confirm 1, correct 2 1", ".x...."},
                {"it is withdrawn and returns", "withdraw 1, rest 1, reissue 3 1", ".x.x.."},
                {"another report returns", "withdraw 0, rest 0, reissue 3 0", "......"},
                {"its correction, which nobody used, is withdrawn and returns",
                 "correct 1, withdraw 2, rest 2, reissue 4 2", ".x..x."}};
    (void)state;
    FOR_ROWS (rows) {
        char found[] = "......";
        open_world(1);
        copy("publish, publish");
        decide(1);
        sweep();
        copy(row->history);
        sweep();
        for (uint64_t leaf = 0; found[leaf] != '\0'; leaf++) {
            found[leaf] = logged(user, true, 2, issuer->name, leaf) == 1 ? 'x' : '.';
        }
        assert_row_text(found, row->logged);
        assert_row(did.errors, 0);
        close_world();
    }
}

static void
a_pass_finds_results_that_were_used_after_their_correction(void **state)
{
    (void)state;
    copy("publish, publish, publish, publish, correct 0, correct 1, correct 2, correct 3");
    get_going();
    decide(0);
    sweep();
    assert_true(has_heard(0));

    decide_often(issuer->pub, 1, 2, 1);
    decide(2);
    show(user, issuer->pub, 3);
    sweep();
    assert_true(has_heard(1) && has_heard(2) && has_heard(3));
    assert_int_equal(did.writes_of[RECALL_STORE_FOUND], 3);
}

static void
a_node_that_used_nothing_writes_nothing(void **state)
{
    (void)state;
    copy("publish, correct 0");
    sweep();
    assert_int_equal(did.writes, 0);
    assert_int_equal(did.steps, 1);
}

static void
a_pass_without_news_writes_nothing(void **state)
{
    (void)state;
    copy("publish, correct 0");
    decide(0);
    sweep();
    apply((struct recall_store){.type = RECALL_STORE_KEPT}, issuer);
    sweep();
    assert_true(is_watched(0));
    assert_int_equal(did.writes, 0);
}

static void
a_panel_costs_a_pass_no_more_than_one_decision(void **state)
{
    (void)state;
    get_going();
    copy("publish");
    decide_often(issuer->pub, 0, 1, MANY);
    sweep();
    assert_int_equal(did.steps, QUIET_STEPS);
}

static void
a_pass_leaves_out_the_exchange_logs_of_others(void **state)
{
    (void)state;
    log_history(user, issuer->exch, "digest");
    decide(0);
    sweep();
    assert_true(row_is(user, recall_row_of(RECALL_SWEPT, "", user->exch, 0), NULL));
    assert_false(row_is(user, recall_row_of(RECALL_SWEPT, "", issuer->exch, 0), NULL));
}

static void
a_review_replaces_the_pass_only_for_a_long_new_copy_or_a_shortened_one(void **state)
{
    static const struct {
        const char *situation;
        uint64_t swept; /* 0: no pass has met the copy. */
        size_t fillers;
        unsigned skips;
    } rows[] = {{"a short new copy", 0, 1, 0},
                {"years of entries arrive at once", 0, RECALL_SCAN_ENTRIES, 1},
                {"a known copy has a long backlog", 1, RECALL_SCAN_ENTRIES + 1, 0},
                {"the copy was dropped and has begun again", 100, 1, 1}};
    (void)state;
    FOR_ROWS (rows) {
        struct recall_row position = recall_row_of(RECALL_SWEPT, "", "n.cn/h0/pub", 0);
        open_world(1);
        decide(0);
        sweep();
        position.by = row->swept;
        if (row->swept > 0) {
            put_row(position);
        }
        copy("publish");
        log_many(user, issuer->pub, "stranger publish", row->fillers);
        copy("correct 0");
        sweep();
        assert_row(has_heard(0), true);
        assert_row(did.writes_of[RECALL_STORE_SKIPPED], row->skips);
        close_world();
    }
}

static void
a_recall_whose_write_failed_is_found_again(void **state)
{
    enum finder { NEW_ENTRY, NEW_USE, WATCHED_RESULT, REVIEW };
    static const struct {
        const char *situation;
        enum finder finder;
    } rows[] = {{"the correction came after the decision", NEW_ENTRY},
                {"the decision came after the correction", NEW_USE},
                {"the corrected value was only shown", WATCHED_RESULT},
                {"an earlier release noted the decision", REVIEW}};
    (void)state;
    FOR_ROWS (rows) {
        open_world(1);
        copy("publish");
        if (row->finder == NEW_ENTRY) {
            decide(0);
            sweep();
        }
        copy("correct 0");
        if (row->finder != NEW_ENTRY) {
            get_going();
        }
        if (row->finder == NEW_USE) {
            decide(0);
        } else if (row->finder == WATCHED_RESULT) {
            show(user, issuer->pub, 0);
        } else if (row->finder == REVIEW) {
            decide_long_ago(0);
            request_review(REVIEW_EVERYTHING);
        }
        sweep_failing(RECALL_STORE_FOUND);
        assert_row(did.writes_of[RECALL_STORE_FOUND], 1);
        sweep();
        assert_row(has_heard(0), true);
        close_world();
    }
}

static void
a_result_stays_watched_until_its_entry_could_be_read(void **state)
{
    (void)state;
    copy("publish, publish");
    get_going();
    archive_unmount(user, issuer->pub);
    show(user, issuer->pub, 1);
    sweep();
    assert_true(did.errors > 0 && is_watched(1));
    archive_mount();
    sweep();
    assert_false(is_watched(1));
}

static void
a_damaged_row_is_reported_once_in_each_pass(void **state)
{
    (void)state;
    get_going();
    show(user, issuer->pub, 0);
    damage_row(user, RECALL_WATCHED);
    for (int pass = 0; pass < 2; pass++) {
        sweep();
        assert_int_equal(did.errors, 1);
    }
}

static void
a_node_without_a_daemon_sweeps_past_a_damaged_recall(void **state)
{
    (void)state;
    copy("publish, publish, correct 0");
    decide(0);
    decide(1);
    sweep_without_daemon();
    assert_true(has_heard(0));
    damage_row(user, RECALL_HEARD);
    copy("correct 1");
    sweep_without_daemon();
    assert_true(has_heard(1));
}

/* ---- reminders ---- */

static void
meet(const char *institution)
{
    turn(user, (struct recall_event){
                   .type = RECALL_PEER_UP, .session = 1, .institution = institution});
}

static void
dispute(uint64_t leaf)
{
    uint8_t words[DOUBT_WORDS_BYTES_MAX];
    const struct recall_place p = place(user);
    struct store_txn *txn = write_at(user);
    OK(doubt_make(txn, &p, issuer->pub, leaf, DOUBT_VALUE, words_of(DOUBT_WORDS, words)));
    OK(store_commit(txn));
}

/* Learn from a digest that the issuer's log has entries that our copy lacks. */
static void
fall_behind(void)
{
    uint8_t set[16], entry[DIGEST_ENTRY_BYTES_MAX];
    const struct token none = {{0}};
    struct digest_entry d = {.to = 10, .until_s = now_ms / 1000};
    digest_set_make(&none, 0, set);
    sha256(set, digest_set_bytes(0), &d.hash);
    const struct digest_item item = {.origin = text(issuer->pub),
                                     .leaf = d.to,
                                     .entry = {entry, digest_write(&d, entry)},
                                     .set = {set, digest_set_bytes(0)},
                                     .proof = text("proof")};
    struct store_txn *txn = write_at(user);
    OK(digest_keep(txn, NETWORK, &item, d.until_s));
    OK(store_commit(txn));
}

static void
an_issuer_is_reminded_of_what_it_may_have_forgotten(void **state)
{
    enum { USED = 1, ONLINE = 2, RECALLED = 4, DISPUTED = 8, BEHIND = 16 };
    static const struct {
        const char *situation;
        unsigned facts;
        unsigned relies, doubts, queued; /* A queued reminder travels until it is confirmed. */
    } rows[] = {
        {"our copy would show a correction", USED | ONLINE, 0, 0, 0},
        {"the result was recalled lately", USED | ONLINE | RECALLED, 1, 0, 0},
        {"its issuer is offline", USED | RECALLED, 0, 0, 0},
        {"no decision used the recalled result", ONLINE | RECALLED, 0, 0, 0},
        {"our dispute is unanswered", USED | ONLINE | DISPUTED, 1, 1, 0},
        {"a correction answered our dispute", USED | ONLINE | DISPUTED | RECALLED, 1, 0, 0},
        {"we have only digests of the log", USED | BEHIND, 0, 0, 1},
        {"we have only digests, and a notice came", USED | BEHIND | RECALLED, 0, 0, 0}};
    (void)state;
    FOR_ROWS (rows) {
        open_world(1);
        get_going();
        rely(0);
        if ((row->facts & USED) != 0) {
            decide(0);
        }
        if ((row->facts & DISPUTED) != 0) {
            dispute(0);
        }
        if ((row->facts & RECALLED) != 0) {
            hear(issuer, 0, 1);
        }
        if ((row->facts & BEHIND) != 0) {
            fall_behind();
        }
        if ((row->facts & ONLINE) != 0) {
            meet(issuer->name);
        }
        sweep();
        assert_row(did.relies, row->relies);
        assert_row(did.doubts, row->doubts);
        assert_row(did.writes_of[RECALL_STORE_REMIND], row->queued);
        close_world();
    }
}

static void
a_node_does_not_remind_a_peer_of_its_own_name(void **state)
{
    (void)state;
    decide_often(user->pub, 0, 1, 1);
    hear(user, 0, 1);
    meet(user->name);
    sweep();
    assert_int_equal(did.relies, 0);
}

static void
a_full_list_of_peers_does_not_stop_a_pass(void **state)
{
    (void)state;
    for (unsigned i = 0; i < MEMBERS_MAX; i++) {
        char name[16];
        snprintf(name, sizeof name, "clinic%u", i);
        meet(name);
    }
    copy("publish, correct 0");
    decide(0);
    sweep();
    assert_true(has_heard(0));
    assert_int_equal(did.errors + did.relies, 0);
}

/* ---- a review ---- */

static void
the_first_review_finds_and_watches_what_earlier_releases_used(void **state)
{
    struct recall_row relied = recall_row_of(RECALL_RELIED, "", issuer->pub, 2);
    (void)state;
    copy("publish, publish, publish, publish, correct 0, correct 1");
    struct recall_row position = recall_row_of(RECALL_SWEPT, "", issuer->pub, 0);
    position.by = 6;
    put_row(position);
    relied.at_ms = relied.then_ms = (uint64_t)now_ms;
    put_row(relied);
    for (uint64_t leaf = 0; leaf < 4; leaf++) {
        decide_long_ago(leaf);
    }
    sweep();
    assert_true(has_heard(0) && has_heard(1) && is_watched(2));
    assert_int_equal(did.writes_of[RECALL_STORE_WATCH], 1);
    assert_int_equal(did.writes_of[RECALL_STORE_REVIEWED], 1);
}

static void
a_restored_issuer_is_reminded_of_its_own_results_without_the_archive(void **state)
{
    (void)state;
    copy("publish, publish");
    decide(1);
    get_going();
    archive_unmount(user, issuer->pub);
    apply((struct recall_store){.type = RECALL_STORE_RESTORED, .by = 1, .to = (uint64_t)now_ms},
          issuer);
    sweep();
    assert_true(
        row_is(user, recall_row_of(RECALL_RELY_OPEN, issuer->name, issuer->pub, 1), NULL));
    assert_int_equal(did.writes_of[RECALL_STORE_REMIND], 1);
    assert_int_equal(did.writes_of[RECALL_STORE_REVIEWED], 1);
    assert_int_equal(did.errors, 0);
}

static void
a_review_that_missed_the_archive_is_repeated_after_the_next_pass(void **state)
{
    (void)state;
    copy("publish, publish");
    decide(1);
    sweep();
    copy("correct 1");
    archive_unmount(user, issuer->pub);
    sweep();
    assert_int_equal(did.errors, 2); /* The pass and the review have each tried once. */
    archive_mount();
    sweep();
    assert_true(has_heard(1));
}

static void
a_request_during_a_long_review_is_answered_before_the_next_pass(void **state)
{
    (void)state;
    decide_often(issuer->pub, 0, MANY, 1);
    sweep();
    request_review(REVIEW_EVERYTHING);
    step_after(RECALL_SWEEP_MS);
    step_after(RECALL_SWEEP_PACE_MS);
    request_review(REVIEW_EVERYTHING);
    now_ms += RECALL_SWEEP_PACE_MS;
    settle(user, NOTHING_FAILS);
    assert_int_equal(did.writes_of[RECALL_STORE_REVIEWED], 2);
}

static void
a_flood_of_reliance_is_no_error_and_loses_no_recall(void **state)
{
    (void)state;
    log_many(user, user->pub, "publish", RECALL_WRITES_MAX);
    copy("publish, correct 0");
    get_going();
    decide_long_ago(0);
    request_review(REVIEW_EVERYTHING);
    flood(user);
    step_after(RECALL_SWEEP_MS);
    step_after(RECALL_SWEEP_PACE_MS);
    assert_int_equal(did.errors, 0);
    assert_false(has_heard(0));
    ebb(user);
    step_after(RECALL_SWEEP_PACE_MS);
    sweep();
    assert_true(has_heard(0));
}

/* ---- the times ---- */

static void
a_step_waits_for_its_pause_and_for_the_writes_before_it(void **state)
{
    (void)state;
    get_going();
    decide_often(issuer->pub, 0, MANY, 1);
    now_ms += RECALL_SWEEP_MS;
    did = (struct tally){0};
    tick(user);
    assert_int_equal(recall_deadline_ms(user->machine), INT64_MAX);
    finish_writes(user, NOTHING_FAILS);
    assert_int_equal(recall_deadline_ms(user->machine), now_ms + RECALL_SWEEP_PACE_MS);
    step_after(RECALL_SWEEP_PACE_MS - 1);
    assert_int_equal(did.writes, 1);
    step_after(1);
    assert_int_equal(did.writes, 2);
}

static void
the_next_pass_is_due_ten_minutes_after_the_last_step_of_this_one(void **state)
{
    (void)state;
    get_going();
    decide_often(issuer->pub, 0, MANY, 1);
    step_after(RECALL_SWEEP_MS);
    step_after(RECALL_SWEEP_MS / 4);
    step_after(RECALL_SWEEP_MS / 4);
    const int64_t due_ms = now_ms + RECALL_SWEEP_MS;
    request_review(REVIEW_EVERYTHING);
    now_ms += RECALL_SWEEP_PACE_MS;
    settle(user, NOTHING_FAILS);
    assert_int_equal(did.writes_of[RECALL_STORE_REVIEWED], 1);
    assert_int_equal(recall_deadline_ms(user->machine), due_ms);
}

static void
an_overdue_pass_waits_for_the_running_one_and_then_begins_at_once(void **state)
{
    (void)state;
    copy("publish");
    decide(0);
    sweep();
    decide_often(nodes[2].pub, 0, MANY, 1);
    step_after(RECALL_SWEEP_MS);
    copy("correct 0");
    step_after(RECALL_SWEEP_MS);
    assert_false(has_heard(0));
    now_ms += RECALL_SWEEP_PACE_MS;
    settle(user, NOTHING_FAILS);
    assert_true(has_heard(0));
}

/* ---- between passes ---- */

static bool
watch(void)
{
    struct store_txn *txn = begin_read(user->store);
    const bool more = recall_watch_copies(user->machine, txn, now_ms);
    store_abort(txn);
    return more;
}

static void
a_replacement_without_a_notice_starts_a_pass_within_seconds(void **state)
{
    static const struct {
        const char *situation, *entry;
        size_t times;
        bool is_own, notice_comes, starts;
    } rows[] = {
        {"no notice comes", "correct 0", 1, false, false, true},
        {"the notice comes in time", "correct 0", 1, false, true, false},
        {"nobody used the result", "correct 1", 1, false, false, false},
        {"a new report arrives", "publish", 1, false, false, false},
        {"it is our own, which the scan finds", "correct 0", 1, true, false, false},
        {"a long backlog arrives", "correct 0", RECALL_SCAN_ENTRIES + 1, false, false, false}};
    (void)state;
    FOR_ROWS (rows) {
        open_world(1);
        const char *origin = row->is_own ? user->pub : issuer->pub;
        log_history(user, origin, "publish, publish");
        decide_often(origin, 0, 1, 1);
        sweep();
        assert_row(watch(), false);
        log_many(user, origin, row->entry, row->times);
        assert_row(watch(), !row->is_own);
        assert_row(has_work(user), false);
        if (row->notice_comes) {
            hear(issuer, 0, 2);
        }
        now_ms += RECALL_WATCH_MS;
        assert_row(watch(), false);
        assert_row(has_work(user), row->starts);
        close_world();
    }
}

static void
an_early_pass_keeps_the_pause_between_steps(void **state)
{
    (void)state;
    copy("publish");
    decide(0);
    sweep();
    (void)watch();
    step_after(RECALL_SWEEP_MS);
    step_after(RECALL_SWEEP_PACE_MS);
    copy("correct 0");
    (void)watch();
    (void)watch();
    assert_int_equal(recall_deadline_ms(user->machine), now_ms + RECALL_SWEEP_PACE_MS);
}

static void
a_requested_pass_lasts_until_its_findings_are_committed(void **state)
{
    static const struct {
        const char *situation;
        size_t fillers, uses;
        bool is_known, is_reviewing;
    } rows[] = {{"a short copy", 1, 1, true, false},
                {"a long backlog", 2 * RECALL_SCAN_ENTRIES, 1, true, false},
                {"a long new copy is left to the review", RECALL_SCAN_ENTRIES, 1, false, false},
                {"a long review is running", 2 * RECALL_SCAN_ENTRIES, 3 * MANY, true, true}};
    (void)state;
    FOR_ROWS (rows) {
        open_world(1);
        decide_often(issuer->pub, 0, row->uses, 1);
        log_many(user, issuer->pub, "publish", row->is_known);
        sweep();
        if (row->is_reviewing) {
            request_review(REVIEW_EVERYTHING);
            step_after(RECALL_SWEEP_MS);
            step_after(RECALL_SWEEP_PACE_MS);
        }
        log_many(user, issuer->pub, "publish", !row->is_known);
        log_many(user, issuer->pub, "stranger publish", row->fillers);
        copy("correct 0");
        assert_row(recall_is_sweeping(user->machine, now_ms), false);

        const unsigned reviews = did.writes_of[RECALL_STORE_REVIEWED];
        recall_sweep_soon(user->machine, now_ms);
        for (unsigned turn = 0; recall_is_sweeping(user->machine, now_ms); turn++) {
            assert_row(turn < 100, true);
            if (turn % 2 == 0) {
                now_ms += RECALL_SWEEP_PACE_MS;
                tick(user);
            } else {
                finish_writes(user, NOTHING_FAILS);
            }
        }
        assert_row(has_heard(0), true);
        if (row->is_reviewing) {
            assert_row(did.writes_of[RECALL_STORE_REVIEWED], reviews);
        }
        close_world();
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_pass_logs_the_replacement_of_each_used_result),
        WORLD_TEST(a_pass_finds_results_that_were_used_after_their_correction),
        WORLD_TEST(a_node_that_used_nothing_writes_nothing),
        WORLD_TEST(a_pass_without_news_writes_nothing),
        WORLD_TEST(a_panel_costs_a_pass_no_more_than_one_decision),
        WORLD_TEST(a_pass_leaves_out_the_exchange_logs_of_others),
        cmocka_unit_test(
            a_review_replaces_the_pass_only_for_a_long_new_copy_or_a_shortened_one),
        cmocka_unit_test(a_recall_whose_write_failed_is_found_again),
        WORLD_TEST(a_result_stays_watched_until_its_entry_could_be_read),
        WORLD_TEST(a_damaged_row_is_reported_once_in_each_pass),
        WORLD_TEST(a_node_without_a_daemon_sweeps_past_a_damaged_recall),
        cmocka_unit_test(an_issuer_is_reminded_of_what_it_may_have_forgotten),
        WORLD_TEST(a_node_does_not_remind_a_peer_of_its_own_name),
        WORLD_TEST(a_full_list_of_peers_does_not_stop_a_pass),
        WORLD_TEST(the_first_review_finds_and_watches_what_earlier_releases_used),
        WORLD_TEST(a_restored_issuer_is_reminded_of_its_own_results_without_the_archive),
        WORLD_TEST(a_review_that_missed_the_archive_is_repeated_after_the_next_pass),
        WORLD_TEST(a_request_during_a_long_review_is_answered_before_the_next_pass),
        WORLD_TEST(a_flood_of_reliance_is_no_error_and_loses_no_recall),
        WORLD_TEST(a_step_waits_for_its_pause_and_for_the_writes_before_it),
        WORLD_TEST(the_next_pass_is_due_ten_minutes_after_the_last_step_of_this_one),
        WORLD_TEST(an_overdue_pass_waits_for_the_running_one_and_then_begins_at_once),
        cmocka_unit_test(a_replacement_without_a_notice_starts_a_pass_within_seconds),
        WORLD_TEST(an_early_pass_keeps_the_pause_between_steps),
        cmocka_unit_test(a_requested_pass_lasts_until_its_findings_are_committed),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
