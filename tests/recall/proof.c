/* Goal: a log says of each result what replaced it and where its other values stand, and only a
 * true notice is proven.  Method: tables of histories (history.h), whose expected values come
 * from log.proto and proof.h. */
#include "tests/recall/history.h"

#include "node/exchange/recall/lineage.h"

enum { NONE = -1, CORRECTED = 1, WITHDRAWN = 2 };

static struct node *const issuer = &nodes[0], *const user = &nodes[1];

/* Write leaves as "1 2", sorted and each once. */
static const char *
set_of(const uint64_t *leaves, size_t count)
{
    static char out[256];
    uint64_t bits = 0;
    size_t length = 0;
    for (size_t i = 0; i < count; i++) {
        assert_in_range(leaves[i], 0, 63);
        bits |= UINT64_C(1) << leaves[i];
    }
    out[0] = out[1] = '\0';
    for (int leaf = 0; leaf < 64; leaf++) {
        if ((bits >> leaf & 1) != 0) {
            length += (size_t)snprintf(out + length, sizeof out - length, " %d", leaf);
        }
    }
    return out + 1;
}

/* ---- one entry ---- */

static void
an_entry_replaces_a_result_only_if_somebody_has_to_know(void **state)
{
    static const struct {
        const char *situation, *entry, *replaced;
        int follows;
        bool withdraw, restates, reissues;
    } rows[] = {
        {"a new report", "publish", "", NONE, false, false, false},
        {"the unchanged rest of a panel", "rest 0", "", 0, false, false, false},
        {"a corrected value", "correct 7", "7", 7, false, false, false},
        {"a preliminary value becomes final", "confirm 7", "", 7, false, true, false},
        {"a value changes after two confirmations", "correct 7 5 3", "3 5 7", 7, false, false,
         false},
        {"a withdrawn report returns", "reissue 7 3", "3 7", 7, false, false, true},
        {"a confirmed report is withdrawn", "withdraw 7 3", "3 7", NONE, true, false, false},
        {"the patient has a report erased", "erase 7", "", NONE, true, false, false},
        {"an issuer names more versions than an entry may have",
         "correct 18 17 16 15 14 13 12 11 10 9 8 7 6 5 4 3 2 1",
         "3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18", 18, false, false, false}};
    (void)state;
    FOR_ROWS (rows) {
        struct history_entry entry;
        struct recall_entry e;
        const char *rest = row->entry;
        take_entry(&rest, &entry);
        assert_row(recall_entry_read(entry.packed, &e), STATUS_OK);
        assert_row_text(set_of(e.replaced, e.replaced_count), row->replaced);
        assert_row(e.follows, row->follows);
        assert_row(e.withdraw, row->withdraw);
        assert_row(e.restates, row->restates);
        assert_row(e.reissues, row->reissues);
        if (!row->withdraw) {
            assert_row(recall_entry_what(&e), CORRECTED);
        }
    }
}

static void
only_a_corrected_report_can_move_without_an_alarm(void **state)
{
    static const struct {
        const char *situation;
        uint32_t reason;
        bool says_unchanged;
        int shown_as;
        bool is_quiet, is_misfiled;
    } rows[] = {
        {"entered in error", 1, false, WITHDRAWN, false, false},
        {"filed under the wrong patient", 2, false, WITHDRAWN, false, true},
        {"cancelled", 3, false, WITHDRAWN, false, false},
        {"corrected under another pseudonym", 4, false, CORRECTED, false, false},
        {"confirmed under another pseudonym", 4, true, CORRECTED, true, false},
        {"the wrong patient's, though no value differs", 2, true, WITHDRAWN, false, true}};
    (void)state;
    FOR_ROWS (rows) {
        uint8_t token[TOKEN_BYTES] = {1}, bytes[64];
        struct view packed = {bytes, 0};
        struct recall_entry e;
        Hr__PubEntry entry = HR__PUB_ENTRY__INIT;
        Hr__Withdraw w = HR__WITHDRAW__INIT;
        w.token = (ProtobufCBinaryData){TOKEN_BYTES, token};
        w.reason = row->reason;
        w.confirms = row->says_unchanged;
        entry.what_case = HR__PUB_ENTRY__WHAT_WITHDRAW;
        entry.withdraw = &w;
        OK(pb_pack(&entry.base, bytes, sizeof bytes, &packed.count));

        assert_row(recall_entry_read(packed, &e), STATUS_OK);
        assert_row(e.replaced_count, 1);
        assert_row(recall_entry_what(&e), row->shown_as);
        assert_row(e.confirms, row->is_quiet);
        assert_row(e.misfiled, row->is_misfiled);
    }
}

static void
other_bytes_are_not_read_as_a_result(void **state)
{
    static const struct {
        const char *situation, *entry;
        enum status status;
    } rows[] = {{"a digest", "digest", STATUS_MALFORMED},
                {"a token that lacks a byte", "cut correct 0", STATUS_MALFORMED},
                {"an entry of a later release", "newer correct 0", STATUS_NEWER}};
    struct history_entry entry, second;
    struct recall_entry e;
    (void)state;
    FOR_ROWS (rows) {
        const char *rest = row->entry;
        take_entry(&rest, &entry);
        assert_row(recall_entry_read(entry.packed, &e), row->status);
    }
    assert_int_equal(recall_entry_read(text(""), &e), STATUS_MALFORMED);

    /* The scan and the sweep pass over every entry that begins as a Publish. */
    const char *both = "publish, correct 0";
    take_entry(&both, &entry);
    take_entry(&both, &second);
    memcpy(entry.bytes + entry.packed.count, second.bytes, second.packed.count);
    entry.packed.count += second.packed.count;
    assert_int_equal(recall_entry_read(entry.packed, &e), STATUS_MALFORMED);
}

/* ---- what became of a leaf ---- */

static int
replacement_of(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *withdraw)
{
    uint64_t by;
    const enum status st = recall_replaced(txn, log, leaf, &by, withdraw);
    assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    assert_int_equal(recall_replaced(txn, log, leaf, &by, NULL), st);
    return st == STATUS_OK ? (int)by : NONE;
}

static void
the_first_later_entry_of_the_same_patient_replaces_a_result(void **state)
{
    static const struct {
        const char *situation, *history;
        uint64_t leaf;
        int by;
        bool withdraw;
    } rows[] = {
        {"nothing followed", "publish", 0, NONE, false},
        {"the copy lacks the leaf", "publish", 1, NONE, false},
        {"it is corrected", "publish, correct 0", 0, 1, false},
        {"it is withdrawn", "publish, withdraw 0", 0, 1, true},
        {"it is withdrawn after a correction", "publish, correct 0, withdraw 0", 0, 1, false},
        {"it is only confirmed", "publish, confirm 0", 0, NONE, false},
        {"its confirmation is corrected", "publish, confirm 0, correct 1 0", 0, 2, false},
        {"it is the confirmation that is corrected", "publish, confirm 0, correct 1 0", 1, 2,
         false},
        {"it is erased", "publish, erase 0", 0, NONE, false},
        {"another report is corrected", "publish, publish, correct 1", 0, NONE, false},
        {"another patient's entry names it", "publish, stranger correct 0", 0, NONE, false},
        {"the index finds such an entry", "publish, colliding correct 0", 0, NONE, false},
        {"an earlier entry names it", "withdraw 1, publish", 1, NONE, false},
        {"it names itself", "correct 0", 0, NONE, false}};
    (void)state;
    FOR_ROWS (rows) {
        struct store_txn *txn = write_at(issuer);
        const uint32_t log = history_append(txn, issuer->pub, row->history, 1);
        bool withdraw = false;
        assert_row(replacement_of(txn, log, row->leaf, &withdraw), row->by);
        assert_row(withdraw, row->withdraw);
        store_abort(txn);
    }
}

static void
the_first_replacement_counts_also_when_only_it_is_indexed(void **state)
{
    bool withdraw;
    (void)state;
    log_history(issuer, issuer->pub, "publish, correct 0");
    index_all(issuer);
    log_history(issuer, issuer->pub, "withdraw 0");
    struct store_txn *txn = begin_read(issuer->store);
    assert_int_equal(replacement_of(txn, issuer->pub_id, 0, &withdraw), 1);
    store_abort(txn);
}

static void
another_hospitals_log_neither_replaces_nor_splits_a_result(void **state)
{
    uint64_t parts[RECALL_VERSIONS_MAX];
    size_t count;
    bool withdraw;
    (void)state;
    struct store_txn *txn = write_at(issuer);
    (void)history_append(txn, user->pub, "publish, withdraw 0, publish, publish, publish", 1);
    const uint32_t log = history_append(txn, issuer->pub, "publish, publish, correct 0", 1);
    assert_int_equal(replacement_of(txn, log, 0, &withdraw), 2);
    OK(recall_parts(txn, log, 0, 2, parts, &count));
    assert_int_equal(count, 0);
    store_abort(txn);
}

static void
the_rest_of_a_panel_stands_behind_its_replacement(void **state)
{
    static const struct {
        const char *situation, *history;
        uint64_t leaf, by;
        int rest;
    } rows[] = {
        {"one value is corrected", "publish, correct 0, rest 0", 0, 1, 2},
        {"the whole panel is withdrawn", "publish, withdraw 0", 0, 1, NONE},
        {"a new report comes next", "publish, withdraw 0, publish", 0, 1, NONE},
        {"two panels change at once",
         "publish, publish, withdraw 0, withdraw 1, rest 1, rest 0", 0, 2, 5},
        {"the rest has another pseudonym", "publish, withdraw 0, stranger rest 0", 0, 1, 2},
        {"the panel was confirmed first", "publish, confirm 0, correct 1 0, rest 1", 0, 2, 3},
        {"a part is only confirmed", "publish, publish, confirm 1, rest 1", 1, 2, 3},
        {"the leaf is replaced a second time", "publish, withdraw 0, correct 0", 0, 1, NONE},
        {"the copy ends before the replacement", "publish", 0, 1, NONE}};
    (void)state;
    FOR_ROWS (rows) {
        struct store_txn *txn = write_at(issuer);
        const uint32_t log = history_append(txn, issuer->pub, row->history, 1);
        uint64_t rest = (uint64_t)NONE;
        assert_row(recall_rest(txn, log, row->leaf, row->by, &rest),
                   row->rest == NONE ? STATUS_NOT_FOUND : STATUS_OK);
        assert_row(rest, row->rest);
        store_abort(txn);
    }
}

static void
every_entry_that_keeps_a_value_of_a_replaced_panel_is_a_part(void **state)
{
    static const struct {
        const char *situation, *history;
        uint64_t leaf, by;
        const char *parts;
    } rows[] = {
        {"the whole panel is corrected", "publish, correct 0", 0, 1, ""},
        {"one value is corrected", "publish, correct 0, rest 0", 0, 1, "2"},
        {"the confirmed panel is corrected", "publish, confirm 0, correct 1 0", 0, 2, ""},
        {"the confirmed half is corrected", "publish, confirm 0, rest 0, correct 1 0", 0, 3,
         "2"},
        {"the other half is corrected", "publish, confirm 0, rest 0, correct 2 0", 0, 3, "1"},
        {"the other half was confirmed in part, too",
         "publish, confirm 0, rest 0, confirm 2, rest 2, correct 1 0", 0, 5, "3 4"},
        {"the other half was withdrawn in part, which its users must still learn",
         "publish, confirm 0, rest 0, withdraw 2, rest 2, correct 1 0", 0, 5, "2 4"},
        {"the other half was corrected, which its users must still learn",
         "publish, confirm 0, rest 0, correct 2, correct 1 0", 0, 4, "2"},
        {"the rest is confirmed later", "publish, confirm 0, correct 1 0, rest 1, confirm 3", 0,
         2, "3"},
        {"the patient has another report", "publish, confirm 0, publish, correct 1 0", 0, 3,
         ""},
        {"no confirmation had split the panel", "publish, rest 0, withdraw 0", 0, 2, ""},
        {"an earlier entry claims to follow it", "rest 1, publish, confirm 1, correct 2 1", 1,
         3, ""},
        {"a malformed entry claims to follow it", "publish, confirm 0, cut rest 0, correct 1 0",
         0, 3, ""},
        {"the withdrawn version of a confirmed panel returns",
         "publish, confirm 0, withdraw 1 0, rest 1, reissue 3 1 0", 0, 2, "3"},
        {"it returns and is the leaf itself", "publish, withdraw 0, rest 0, reissue 2 0", 2, 3,
         ""},
        {"another withdrawn report returns",
         "publish, publish, withdraw 0, withdraw 1, rest 1, reissue 4 1", 0, 2, ""},
        {"a malformed entry claims to reissue it",
         "publish, withdraw 0, publish, cut reissue 2 0", 0, 1, ""}};
    (void)state;
    FOR_ROWS (rows) {
        uint64_t parts[RECALL_VERSIONS_MAX];
        size_t count;
        struct store_txn *txn = write_at(issuer);
        const uint32_t log = history_append(txn, issuer->pub, row->history, 1);
        assert_row(recall_parts(txn, log, row->leaf, row->by, parts, &count), STATUS_OK);
        assert_row_text(set_of(parts, count), row->parts);
        store_abort(txn);
    }
}

static void
a_reissue_is_a_part_however_late_it_comes(void **state)
{
    uint64_t parts[2 * RECALL_VERSIONS_MAX];
    size_t count;
    (void)state;
    struct store_txn *txn = write_at(issuer);
    const uint32_t log = history_append(txn, issuer->pub, "publish, withdraw 0", 1);
    (void)history_append(txn, issuer->pub, "stranger publish", 98);
    (void)history_append(txn, issuer->pub, "rest 0, reissue 100 0", 1);
    OK(recall_parts(txn, log, 0, 1, parts, &count));
    assert_int_equal(count, 1);
    assert_int_equal(parts[0], 100);

    (void)history_append(txn, issuer->pub, "reissue 100 0", RECALL_VERSIONS_MAX);
    OK(recall_parts(txn, log, 0, 1, parts, &count));
    assert_int_equal(count, RECALL_VERSIONS_MAX);
    store_abort(txn);
}

static void
the_rest_is_found_for_a_patient_with_more_entries_than_are_searched(void **state)
{
    uint64_t parts[RECALL_VERSIONS_MAX];
    size_t count;
    (void)state;
    log_history(issuer, issuer->pub, "publish, correct 0, rest 0");
    log_many(issuer, issuer->pub, "publish", RECALL_SEARCHED_MAX);
    index_all(issuer);
    log_many(issuer, issuer->pub, "publish", 1000);
    struct store_txn *txn = begin_read(issuer->store);
    OK(recall_parts(txn, issuer->pub_id, 0, 1, parts, &count));
    assert_string_equal(set_of(parts, count), "2");
    store_abort(txn);
}

/* ---- where a leaf came from ---- */

static void
put_followed(struct store_txn *txn, uint64_t leaf, uint64_t recalls)
{
    struct recall_row row = recall_row_of(RECALL_FOLLOWED, "", issuer->pub, leaf);
    row.by = recalls;
    OK(recall_row_put(txn, NETWORK, &row));
}

static void
a_result_leads_back_to_its_earlier_version(void **state)
{
    enum { NO_LINK, LINK_SAME, LINK_CHANGED, ONLY_COUNTED };
    static const struct {
        const char *situation, *history;
        int noted, earlier;
        bool changed;
    } rows[] = {
        {"a new report", "publish, publish, publish", NO_LINK, NONE, false},
        {"a correction", "publish, publish, correct 1", NO_LINK, 1, true},
        {"a confirmation", "publish, publish, confirm 1", NO_LINK, 1, false},
        {"the rest of a panel", "publish, correct 0, rest 0", NO_LINK, 0, false},
        {"an entry that follows itself", "publish, publish, rest 2", NO_LINK, NONE, false},
        {"beyond the copy, and unknown", "", NO_LINK, NONE, false},
        {"beyond the copy, and known as a correction", "", LINK_CHANGED, 0, true},
        {"beyond the copy, and known as a rest", "", LINK_SAME, 0, false},
        {"beyond the copy, and used itself", "", ONLY_COUNTED, NONE, false}};
    (void)state;
    FOR_ROWS (rows) {
        struct store_txn *txn = write_at(user);
        uint64_t leaf = 2;
        bool changed = false;
        (void)history_append(txn, issuer->pub, row->history, 1);
        if (row->noted == ONLY_COUNTED) {
            put_followed(txn, leaf, 1);
        } else if (row->noted != NO_LINK) {
            OK(recall_note_earlier(txn, NETWORK, issuer->pub, 2, 0,
                                   row->noted == LINK_CHANGED));
        }
        assert_row(recall_earlier(txn, issuer->pub, &leaf, &changed),
                   row->earlier == NONE ? STATUS_NOT_FOUND : STATUS_OK);
        assert_row(leaf, row->earlier == NONE ? 2 : row->earlier);
        assert_row(changed, row->changed);
        assert_row(recall_earlier(txn, issuer->pub, &(uint64_t){2}, NULL),
                   row->earlier == NONE ? STATUS_NOT_FOUND : STATUS_OK);
        store_abort(txn);
    }
}

static void
one_use_extends_to_at_most_64_later_entries(void **state)
{
    static const struct {
        const char *situation;
        uint64_t leaf, recalls_so_far;
        bool is_used, concerns_us;
    } rows[] = {{"the used version", 1, 0, true, true},
                {"the used version, after a flood of recalls", 1, 64, true, true},
                {"the version before it", 0, 0, false, false},
                {"the rest of its panel", 3, 0, true, true},
                {"the 64th later entry", 4, 63, true, true},
                {"the 65th later entry", 4, 64, true, false},
                {"a correction of another report", 6, 0, false, false}};
    (void)state;
    log_history(user, issuer->pub,
                "publish, correct 0, correct 1, rest 1, correct 3, publish, correct 5");
    dial_connects = false;
    use(user, issuer, 1);
    FOR_ROWS (rows) {
        struct store_txn *txn = write_at(user);
        struct recall_row followed;
        bool used;
        put_followed(txn, 1, row->recalls_so_far);
        OK(recall_is_used(txn, NETWORK, issuer->pub, row->leaf, &used));
        assert_row(used, row->is_used);
        OK(recall_concerns_us(txn, NETWORK, issuer->pub, row->leaf, &followed, &used));
        assert_row(used, row->concerns_us);
        assert_row(followed.leaf == 1, row->is_used);
        store_abort(txn);
    }
}

/* ---- notices ---- */

static enum status
make_notice(uint64_t old, uint64_t by, struct pb_box *out)
{
    static uint8_t bytes[RECALL_MESSAGE_BYTES_MAX];
    size_t count;
    struct store_txn *txn = begin_read(issuer->store);
    const enum status st =
        recall_proof_make(txn, issuer->pub, old, by, bytes, sizeof bytes, &count);
    store_abort(txn);
    pb_box_init(out);
    return st == STATUS_OK ? pb_open(out, &hr__recall__descriptor, (struct view){bytes, count},
                                     sizeof bytes)
                           : st;
}

/* Leaf 2 corrects leaf 1.  It also names leaf 2 and leaf 5, as no honest issuer would. */
static void
sign_a_correction(void)
{
    log_history(issuer, issuer->pub, "publish, publish, correct 1 2 5");
    (void)publish(issuer, 2, 0, 0, 1);
}

static void
a_notice_is_made_only_of_a_signed_replacement(void **state)
{
    static const struct {
        const char *situation;
        uint64_t old, by;
        enum status status;
    } rows[] = {{"a signed correction", 1, 2, STATUS_OK},
                {"the correction of another report", 0, 2, STATUS_REFUSED},
                {"a new report", 0, 1, STATUS_REFUSED},
                {"a correction that is not signed yet", 0, 4, STATUS_NOT_FOUND}};
    (void)state;
    sign_a_correction();
    log_history(issuer, issuer->pub, "correct 0");
    FOR_ROWS (rows) {
        struct pb_box box;
        assert_row(make_notice(row->old, row->by, &box), row->status);
        pb_close(&box);
    }
}

enum flaw {
    NO_FLAW,
    NO_OLD,
    NO_BY,
    TWO_LOGS,
    OLD_IS_BY,
    OLD_IS_LATER,
    OTHER_OLD,
    OTHER_BY,
    LONG_PROOF,
    SHORT_HASH,
    NO_ENTRY,
    LONG_ENTRY,
    OTHER_HEAD,
    NO_KEY
};

static void
spoil(Hr__Recall *m, enum flaw flaw)
{
    static uint8_t zeros[ENTRY_BYTES_MAX + 1];
    static ProtobufCBinaryData hashes[TREE_PROOF_HASHES_MAX + 1];
    for (size_t i = 0; i <= TREE_PROOF_HASHES_MAX; i++) {
        hashes[i] = (ProtobufCBinaryData){HASH_BYTES, zeros};
    }
    if (flaw == NO_OLD) {
        m->old = NULL;
    } else if (flaw == NO_BY) {
        m->by = NULL;
    } else if (flaw == TWO_LOGS) {
        m->old->origin = user->pub;
    } else if (flaw == OLD_IS_BY) {
        m->old->index = 2;
    } else if (flaw == OLD_IS_LATER) {
        m->old->index = 5;
    } else if (flaw == OTHER_OLD) {
        m->old->index = 0;
    } else if (flaw == OTHER_BY) {
        m->by->index = 3;
    } else if (flaw == LONG_PROOF) {
        m->proof = hashes;
        m->n_proof = TREE_PROOF_HASHES_MAX + 1;
    } else if (flaw == SHORT_HASH) {
        m->proof[0].len--;
    } else if (flaw == NO_ENTRY) {
        m->entry.len = 0;
    } else if (flaw == LONG_ENTRY) {
        m->entry = (ProtobufCBinaryData){sizeof zeros, zeros};
    } else if (flaw == OTHER_HEAD) {
        m->old->origin = m->by->origin = user->pub;
    }
}

static void
a_notice_with_any_flaw_is_not_proven(void **state)
{
    static const struct {
        const char *situation;
        enum flaw flaw;
        enum status status;
    } rows[] = {{"the notice is true", NO_FLAW, STATUS_OK},
                {"it names no result", NO_OLD, STATUS_MALFORMED},
                {"it names no correction", NO_BY, STATUS_MALFORMED},
                {"it recalls another hospital's result", TWO_LOGS, STATUS_MALFORMED},
                {"the correction replaces itself", OLD_IS_BY, STATUS_MALFORMED},
                {"it recalls a future result", OLD_IS_LATER, STATUS_MALFORMED},
                {"the entry corrects another report", OTHER_OLD, STATUS_REFUSED},
                {"the entry stands elsewhere", OTHER_BY, STATUS_BAD_PROOF},
                {"the proof is longer than any tree's", LONG_PROOF, STATUS_MALFORMED},
                {"a hash lacks a byte", SHORT_HASH, STATUS_MALFORMED},
                {"the entry is missing", NO_ENTRY, STATUS_MALFORMED},
                {"the entry is longer than a log allows", LONG_ENTRY, STATUS_MALFORMED},
                {"the head is of another log", OTHER_HEAD, STATUS_REFUSED},
                {"the issuer has no key", NO_KEY, STATUS_UNKNOWN_KEY}};
    const struct note_key keys[] = {user->signer.key, issuer->signer.key, nodes[2].signer.key};
    (void)state;
    sign_a_correction();
    FOR_ROWS (rows) {
        struct pb_box box;
        struct recall_entry what;
        OK(make_notice(1, 2, &box));
        spoil(box.message, row->flaw);
        assert_row(recall_proof_check(box.message, keys, row->flaw == NO_KEY ? 0 : 3,
                                      now_ms / 1000, &what),
                   row->status);
        pb_close(&box);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_entry_replaces_a_result_only_if_somebody_has_to_know),
        cmocka_unit_test(only_a_corrected_report_can_move_without_an_alarm),
        cmocka_unit_test(other_bytes_are_not_read_as_a_result),
        WORLD_TEST(the_first_later_entry_of_the_same_patient_replaces_a_result),
        WORLD_TEST(the_first_replacement_counts_also_when_only_it_is_indexed),
        WORLD_TEST(another_hospitals_log_neither_replaces_nor_splits_a_result),
        WORLD_TEST(the_rest_of_a_panel_stands_behind_its_replacement),
        WORLD_TEST(every_entry_that_keeps_a_value_of_a_replaced_panel_is_a_part),
        WORLD_TEST(a_reissue_is_a_part_however_late_it_comes),
        WORLD_TEST(the_rest_is_found_for_a_patient_with_more_entries_than_are_searched),
        WORLD_TEST(a_result_leads_back_to_its_earlier_version),
        WORLD_TEST(one_use_extends_to_at_most_64_later_entries),
        WORLD_TEST(a_notice_is_made_only_of_a_signed_replacement),
        WORLD_TEST(a_notice_with_any_flaw_is_not_proven),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
