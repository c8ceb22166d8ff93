/* Goal: exactly the recognitions that leaned on a fact which holds no more are listed,
 * with what the doctor did, and never one that leaned on another fact, was no
 * recognition, or had no quality fact at all.
 * Method: decisions recorded in a store as a look-up records them, under a shipped pack and a
 * quality document; then another document; each case differs in one thing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/stat.h>

#include "node/core/charter/store.h"
#include "node/oversight/audit/impact.h"
#include "node/oversight/audit/lists/lists_io.h"
#include "node/results/rules/facts.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "store/log.h"
#include "tests/charter/fixture.h"
#include "tests/whole/input.h"

static const char PACK[] = "hubei-2023";
static struct policy_set *set;
static size_t pack_at;
static char reason[CHARTER_REASON_CHARS];

enum { DAY_S = 86400 };
static char OWN[] = FIXTURE_NETWORK "/h2/exch/0000000a";
static char OWN_BEFORE[] = FIXTURE_NETWORK "/h2/exch/0000000b";
static char OTHER[] = FIXTURE_NETWORK "/h3/exch/0000000c";

static char home[64];
static struct store *store;
static struct store_txn *txn;
static const char *current_log; /* It gets the new entries. */
static int64_t now_s;           /* the time of new entries */

static struct store_txn *
writing(void)
{
    if (store == NULL) {
        char path[100];
        snprintf(path, sizeof path, "%s/store", home);
        (void)mkdir(path, 0700);
        assert_int_equal(store_open(path, &(struct store_options){0}, &store), STATUS_OK);
        assert_int_equal(store_begin_write(store, STORE_EXCHANGE, 16 << 20, &txn), STATUS_OK);
    }
    return txn;
}

static void
end_writing(void)
{
    if (store != NULL) {
        assert_int_equal(store_commit(txn), STATUS_OK);
        store_close(store);
        store = NULL;
    }
}

static int
setup(void **state)
{
    (void)state;
    strcpy(home, "/tmp/huren-impact-XXXXXX");
    current_log = OWN;
    now_s = FIXTURE_NOW;
    return mkdtemp(home) == NULL;
}

static int
teardown(void **state)
{
    char command[100];
    (void)state;
    end_writing();
    snprintf(command, sizeof command, "rm -r %s", home);
    return system(command);
}

static void
adopt(const struct charter *charter)
{
    assert_int_equal(charter_store_put(writing(), charter_document(charter, CHARTER_ROOT)),
                     STATUS_OK);
    assert_int_equal(charter_store_put(writing(), charter_document(charter, CHARTER_QUALITY)),
                     STATUS_OK);
}

static void
append(struct view entry)
{
    uint32_t id;
    const enum status st = store_log_create(writing(), text_view(current_log), 0, 0, &id);
    assert_true(st == STATUS_OK || st == STATUS_EXISTS);
    assert_int_equal(store_log_append(txn, id, &entry, 1, NULL, NULL), STATUS_OK);
}

/* What the last call of `list` found. */
static json_t *rows, *totals;
static uint64_t entries_read;

static void
keep_row(void *ctx, json_t *row)
{
    json_array_append(ctx, row);
}

static void
list_part(enum lists_scope scope, uint64_t entries_max, uint64_t first, uint64_t count)
{
    end_writing();
    json_decref(rows);
    json_decref(totals);
    rows = json_array();
    struct lists *lists = lists_open(home, FIXTURE_NETWORK, "h2");
    const bool is_current = lists_update(lists, scope, entries_max);
    totals = lists_read_decisions(
        lists, scope, &(struct lists_reader){first, count, .row = keep_row, .ctx = rows});
    assert_null(lists_error(lists));
    assert_true(is_current || entries_max != UINT64_MAX);
    entries_read = lists_entries_read(lists);
    lists_close(lists);
}

static void
list(void)
{
    list_part(LISTS_OWN, UINT64_MAX, 0, UINT64_MAX);
    assert_int_equal(json_array_size(rows), json_number(totals, "count"));
}

#define ROW(number) json_array_get(rows, number)

static Hr__Round
round_of(char *date, bool passed)
{
    static char national[] = "national";
    Hr__Round r;
    hr__round__init(&r);
    r.organiser = national;
    r.date = date;
    r.passed = passed;
    return r;
}

static struct charter *
charter_of_rows(uint64_t version, ProtobufCMessage **quality_rows, size_t count)
{
    struct fixture_root r = {.header = fixture_head(CHARTER_ROOT, 1),
                             .root_keys = 1,
                             .other_keys = 1,
                             .root_threshold = 1,
                             .other_threshold = 1};
    struct fixture_doc root = fixture_make_root(&r, 1);
    struct fixture_doc q =
        fixture_build(fixture_head(CHARTER_QUALITY, version), quality_rows, count, 1);
    const struct charter_document *docs[] = {&q.doc};
    struct charter *c;
    if (charter_load(&root.doc, docs, 1, &c, reason) != STATUS_OK) {
        fail_msg("load: %s", reason);
    }
    fixture_doc_free(&root);
    fixture_doc_free(&q);
    return c;
}

/* h1's rounds of LAB.K (0), LAB.NA (1) and all CT (2) in 2026; `failed` is what failed them.
 * If `again` names a day, that one passed in 2026 and failed then. */
static struct charter *
charter_failing(uint64_t version, int failed, char *again)
{
    static char march[] = "2026-03-10", september[] = "2026-09-10", h1[] = "h1";
    static char codes[3][8] = {"CT", "LAB.K", "LAB.NA"};
    Hr__Round rounds[3][3];
    Hr__Round *lists[3][3];
    Hr__QualityRow quality[3];
    ProtobufCMessage *messages[3];
    for (int i = 0; i < 3; i++) {
        const bool fails = failed == (i + 2) % 3;
        rounds[i][0] = round_of(march, !fails || again != NULL);
        rounds[i][1] = round_of(september, !fails || again != NULL);
        rounds[i][2] = round_of(again, false);
        for (int k = 0; k < 3; k++) {
            lists[i][k] = &rounds[i][k];
        }
        hr__quality_row__init(&quality[i]);
        quality[i].institution = h1;
        quality[i].item = codes[i];
        quality[i].rounds = lists[i];
        quality[i].n_rounds = fails && again != NULL ? 3 : 2;
        messages[i] = &quality[i].base;
    }
    return charter_of_rows(version, messages, 3);
}

static struct charter *
charter_of(uint64_t version, int failed)
{
    return charter_failing(version, failed, NULL);
}

static void
adopt_new(struct charter *charter)
{
    adopt(charter);
    charter_free(charter);
}

/* The input of a decision at now_s, as decision_input makes it. */
static json_t *
input_of(const struct charter *c, const char *item, bool with_quality)
{
    static const char hospital[] =
        "{\"code\":\"%s\",\"territory\":\"420581\",\"level\":\"tertiary\",\"grade\":\"A\","
        "\"alliances\":[],\"listing\":[{\"status\":\"listed\",\"from\":\"2024-01-01\"}]}";
    char issuer[256], receiver[256], at[CHARTER_TIME_CHARS];
    charter_time_text(now_s, at);
    snprintf(issuer, sizeof issuer, hospital, "h1");
    snprintf(receiver, sizeof receiver, hospital, "h2");
    json_t *o =
        json_pack("{s:s,s:s,s:s,s:s,s:o,s:o,s:o}", "pack", PACK, "at", at, "in_force_from",
                  "2024-01-01", "item", item, "issuer", json_loads(issuer, 0, NULL), "receiver",
                  json_loads(receiver, 0, NULL), "result",
                  json_pack("{s:s,s:s,s:[s],s:b}", "examined_at", at, "status", "final",
                            "marks", "\xe9\x84\x82HR", "critical", 0));
    assert_non_null(o);
    if (with_quality) {
        struct pb_box box;
        Hr__Decision__Quality *quality;
        Hr__Decision__Moment examined = HR__DECISION__MOMENT__INIT;
        examined.second = now_s;
        pb_box_init(&box);
        assert_int_equal(
            decision_quality(c, "h1", item, now_s, &examined, &box.arena, &quality), STATUS_OK);
        json_object_set_new(o, "quality", policy_message_to_json(&quality->base));
        pb_close(&box);
    }
    return o;
}

static void
entry_into(const Hr__ExchEntry *e, struct hash *leaf)
{
    uint8_t bytes[ENTRY_BYTES_MAX];
    size_t n;
    assert_int_equal(pb_pack(&e->base, bytes, sizeof bytes, &n), STATUS_OK);
    if (leaf != NULL) {
        tree_leaf_hash(bytes, n, leaf);
    }
    append((struct view){bytes, n});
}

/* Record a decision; its verdict is returned. */
static enum hr_verdict
decide_into(json_t *input, uint64_t leaf, bool known_pack, struct hash *hash)
{
    static char origin[] = FIXTURE_NETWORK "/h1/pub";
    uint8_t pack_hash[HASH_BYTES];
    char item[32];
    struct hr_decision d;
    Hr__Decision__Input *message = input_message(input);
    assert_int_equal(policy_input_decide(policy_set_pack(set, pack_at), policy_set_catalog(set),
                                         message, &d),
                     STATUS_OK);
    Hr__Decided e;
    Hr__Leaf l;
    Hr__ExchEntry entry;
    hr__decided__init(&e);
    hr__leaf__init(&l);
    hr__exch_entry__init(&entry);
    l.origin = origin;
    l.index = leaf;
    e.leaf = &l;
    e.at_ms = (uint64_t)now_s * 1000;
    memcpy(pack_hash, policy_set_hash(set, pack_at), HASH_BYTES);
    pack_hash[0] ^= !known_pack;
    e.pack_hash = (ProtobufCBinaryData){HASH_BYTES, pack_hash};
    snprintf(item, sizeof item, "%s", json_string_value(json_object_get(input, "item")));
    e.item = item;
    e.verdict = e.at_best = d.verdict;
    e.input = message;
    entry.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
    entry.decided = &e;
    entry_into(&entry, hash);
    hr__decision__input__free_unpacked(message, NULL);
    json_decref(input);
    return d.verdict;
}

static size_t
outcome_bytes(const struct hash *decided, uint32_t what, uint8_t out[ENTRY_BYTES_MAX])
{
    Hr__Outcome o;
    Hr__ExchEntry entry;
    struct hash copy = *decided;
    size_t n;
    hr__outcome__init(&o);
    hr__exch_entry__init(&entry);
    o.decided = (ProtobufCBinaryData){HASH_BYTES, copy.bytes};
    o.what = what;
    o.at_ms = (uint64_t)now_s * 1000;
    entry.what_case = HR__EXCH_ENTRY__WHAT_OUTCOME;
    entry.outcome = &o;
    assert_int_equal(pb_pack(&entry.base, out, ENTRY_BYTES_MAX, &n), STATUS_OK);
    return n;
}

static void
outcome_into(const struct hash *decided, uint32_t what)
{
    uint8_t bytes[ENTRY_BYTES_MAX];
    size_t n = outcome_bytes(decided, what, bytes);
    append((struct view){bytes, n});
}

static void
undone_into(const struct hash *decided)
{
    uint8_t bytes[ENTRY_BYTES_MAX];
    Hr__Undone u;
    Hr__ExchEntry entry;
    struct hash copy = *decided;
    size_t n;
    hr__undone__init(&u);
    hr__exch_entry__init(&entry);
    u.decided = (ProtobufCBinaryData){HASH_BYTES, copy.bytes};
    u.at_ms = (uint64_t)now_s * 1000;
    entry.what_case = HR__EXCH_ENTRY__WHAT_UNDONE;
    entry.undone = &u;
    assert_int_equal(pb_pack(&entry.base, bytes, sizeof bytes, &n), STATUS_OK);
    append((struct view){bytes, n});
}

static void
test_only_what_leaned_on_the_fact_is_listed(void **state)
{
    (void)state;
    struct charter *before = charter_of(1, -1), *after = charter_of(2, 0);
    struct hash hash[2];
    char line[IMPACT_LINE_CHARS];
    adopt(after);
    enum hr_verdict v = decide_into(input_of(before, "LAB.K", true), 5, true, &hash[0]);
    assert_true(v >= HR_MAY);
    (void)decide_into(input_of(before, "LAB.NA", true), 6, true, NULL); /* another item */
    (void)decide_into(input_of(before, "LAB.K", false), 7, true, NULL); /* it was unknown */
    v = decide_into(input_of(before, "LAB.K", true), 8, true, &hash[1]);
    (void)decide_into(input_of(before, "LAB.K", true), 9, false, NULL); /* pack not here */
    (void)decide_into(input_of(after, "LAB.K", true), 10, true, NULL);  /* knew it already */
    outcome_into(&hash[0], 2);
    outcome_into(&hash[0], 1);
    outcome_into(&hash[1], 2);
    list();
    assert_int_equal(json_number(totals, "count"), 2);
    assert_int_equal(json_number(totals, "untold"), 1);
    assert_int_equal(json_number(totals, "recognized"), 1);
    assert_int_equal(json_number(totals, "entries"), 9);
    assert_int_equal(json_number(ROW(1), "leaf"), 5);
    assert_int_equal(json_number(ROW(1), "entry"), 0);
    assert_int_equal(json_number(ROW(0), "leaf"), 8);
    assert_string_equal(json_text(ROW(1), "issuer"), "h1");
    assert_string_equal(json_text(ROW(1), "item"), "LAB.K");
    assert_string_equal(json_text(ROW(1), "origin"), FIXTURE_NETWORK "/h1/pub");
    assert_string_equal(json_text(ROW(1), "before"), hr_verdict_name(v));
    assert_string_not_equal(json_text(ROW(1), "after"), hr_verdict_name(v));
    assert_non_null(strstr(json_text(ROW(1), "reason"), "quality: true > false"));
    impact_line(ROW(1), line);
    assert_non_null(strstr(line, "(the quality assessment was failed or not taken)"));
    assert_string_equal(json_text(ROW(1), "outcome"), "recognized");
    assert_string_equal(json_text(ROW(0), "outcome"), "repeated");

    undone_into(&hash[0]);
    list();
    assert_int_equal(entries_read, 1);
    assert_int_equal(json_number(totals, "recognized"), 0);
    assert_string_equal(json_text(ROW(1), "outcome"), "none");

    /* By the facts of the time nothing changed; a fact that is better now is no fall. */
    adopt_new(charter_of(3, -1));
    list();
    assert_int_equal(json_number(totals, "count"), 0);
    assert_int_equal(json_number(totals, "untold"), 0);
    charter_free(before);
    charter_free(after);
}

static void
recovered_into(char *previous, uint64_t size, uint64_t missing)
{
    Hr__ExchEntry entry;
    Hr__Recovered r;
    Hr__Head own;
    hr__exch_entry__init(&entry);
    hr__recovered__init(&r);
    hr__head__init(&own);
    own.size = size;
    r.own = size > 0 ? &own : NULL;
    r.previous = previous;
    r.missing = missing;
    entry.what_case = HR__EXCH_ENTRY__WHAT_RECOVERED;
    entry.recovered = &r;
    entry_into(&entry, NULL);
}

static void
test_several_logs_are_one_list_and_what_a_recovery_lost_is_known(void **state)
{
    (void)state;
    static char lost[] = FIXTURE_NETWORK "/h2/exch/0000000d";
    struct charter *before = charter_of(1, -1);
    struct hash first, second;
    adopt_new(charter_of(2, 0));
    recovered_into(OWN_BEFORE, 7,
                   0); /* of the log before, 7 were known; later somebody shows 9 */
    recovered_into(OWN_BEFORE, 7, 2);
    recovered_into(OWN_BEFORE, 7, 1);
    current_log = OWN_BEFORE;
    recovered_into(lost, 0, UINT64_MAX);
    (void)decide_into(input_of(before, "LAB.K", true), 5, true, &first);
    list();
    assert_int_equal(json_number(totals, "count"), 1);
    assert_string_equal(json_text(ROW(0), "exch"), OWN_BEFORE);
    assert_int_equal(json_number(ROW(0), "entry"), 1);
    assert_string_equal(json_text(ROW(0), "outcome"), "none");
    assert_int_equal(json_number(totals, "entries"), 5);
    const json_t *missing = json_object_get(totals, "missing");
    assert_int_equal(json_array_size(missing), 2);
    assert_string_equal(json_text(json_array_get(missing, 0), "origin"), OWN_BEFORE);
    assert_int_equal(json_number(json_array_get(missing, 0), "from"), 2);
    assert_int_equal(json_number(json_array_get(missing, 0), "to"), 9);
    assert_int_equal(json_number(json_array_get(missing, 1), "to"), TREE_SIZE_MAX);

    /* The new log takes back an acceptance of the old one, and accepts a decision whose entry
     * comes back only later.  The other member's log teaches us that entry's hash. */
    outcome_into(&first, 1);
    current_log = OTHER;
    (void)decide_into(input_of(before, "LAB.K", true), 6, true, &second);
    current_log = OWN;
    now_s += 60;
    undone_into(&first);
    outcome_into(&second, 1);
    list();
    current_log = OWN_BEFORE;
    now_s -= 60;
    (void)decide_into(input_of(before, "LAB.K", true), 6, true, NULL);
    for (uint64_t version = 3; version <= 4; version++) {
        list();
        assert_int_equal(json_number(totals, "recognized"), 1);
        assert_string_equal(json_text(ROW(0), "outcome"), "recognized");
        assert_string_equal(json_text(ROW(1), "outcome"), "none");
        adopt_new(charter_failing(version, 0, (char[]){"2026-12-01"}));
    }

    /* An older outcome that comes back late does not replace the newer one. */
    list();
    outcome_into(&first, 1);
    list();
    assert_string_equal(json_text(ROW(1), "outcome"), "none");

    list_part(LISTS_ALL, UINT64_MAX, 0, UINT64_MAX);
    assert_int_equal(json_number(totals, "logs"), 3);
    assert_int_equal(json_array_size(rows), 3);

    for (unsigned i = 0; i < 70; i++) {
        char name[32];
        snprintf(name, sizeof name, "x/%u", i);
        recovered_into(name, 1, 0);
    }
    list();
    assert_int_equal(json_array_size(json_object_get(totals, "missing")), 64);
    charter_free(before);
}

static void
totals_cover_all_rows_and_the_newest_come_first(void **state)
{
    enum { COUNT = 4100 };
    (void)state;
    struct charter *before = charter_of(1, -1);
    adopt_new(charter_of(2, 0));
    append((struct view){(const uint8_t *)"\xff\xff", 2});
    for (uint64_t i = 0; i < COUNT; i++, now_s++) {
        struct hash hash;
        (void)decide_into(input_of(before, "LAB.K", true), i, true, &hash);
        outcome_into(&hash, 1);
    }

    for (uint64_t first = 0; first < COUNT; first += COUNT - 2) {
        list_part(LISTS_OWN, UINT64_MAX, first, 3);
        assert_int_equal(json_number(totals, "count"), COUNT);
        assert_int_equal(json_number(totals, "recognized"), COUNT);
        assert_int_equal(json_array_size(rows), first == 0 ? 3 : 2);
        assert_int_equal(json_number(ROW(0), "leaf"), COUNT - 1 - first);
        assert_int_equal(json_number(ROW(1), "leaf"), COUNT - 2 - first);
    }
    charter_free(before);
}

/* Record one decision on potassium a day, from 15 January to 23 February 2027. */
static void
decide_daily(void)
{
    struct charter *before = charter_of(1, -1);
    adopt(before);
    for (uint64_t day = 0; day < 40; day++, now_s += DAY_S) {
        (void)decide_into(input_of(before, "LAB.K", true), day, true, NULL);
    }
    charter_free(before);
    list();
    assert_int_equal(entries_read, 40);
}

static void
a_new_document_replays_only_from_its_earliest_change(void **state)
{
    static struct {
        int failed;
        char day[CHARTER_DATE_CHARS];
        uint64_t read, count;
    } documents[] = {
        {-1, "2027-02-20", 0, 0},  /* a renewal */
        {1, "2027-01-20", 0, 0},   /* sodium, on which nobody has relied */
        {0, "2027-02-20", 4, 4},   /* the last four days */
        {0, "2027-01-16", 39, 39}, /* a failure that is entered late */
        {0, "2027-02-01", 39, 23}, /* Its date is corrected. */
        {-1, "2027-02-01", 23, 0}, /* It is taken back. */
    };
    (void)state;
    decide_daily();
    for (size_t i = 0; i < sizeof documents / sizeof *documents; i++) {
        adopt_new(charter_failing(i + 2, documents[i].failed, documents[i].day));
        list();
        assert_int_equal(json_number(totals, "quality_version"), i + 2);
        assert_int_equal(json_number(totals, "count"), documents[i].count);
        assert_int_equal(entries_read, documents[i].read);
    }
}

static void
a_row_that_comes_or_goes_concerns_every_day(void **state)
{
    (void)state;
    decide_daily();
    adopt_new(charter_of(2, 0));
    list();
    assert_int_equal(json_number(totals, "count"), 40);

    adopt_new(charter_of_rows(3, NULL, 0));
    list();
    assert_int_equal(json_number(totals, "count"), 0);

    adopt_new(charter_failing(4, 0, (char[]){"2027-02-20"}));
    list();
    assert_int_equal(entries_read, 40);
    assert_int_equal(json_number(totals, "count"), 4);
}

static void
a_list_that_lacks_the_newest_document_has_no_totals(void **state)
{
    (void)state;
    decide_daily();
    adopt_new(charter_of(2, 0));
    list_part(LISTS_OWN, 0, 0, 10);
    assert_null(totals);

    /* One step reads only one of the two logs. */
    current_log = OWN_BEFORE;
    recovered_into(OWN, 40, 0);
    list_part(LISTS_OWN, 1, 0, 10);
    assert_null(totals);
    assert_int_equal(json_array_size(rows), 0);

    list();
    assert_int_equal(entries_read, 1);
    assert_int_equal(json_number(totals, "count"), 40);
}

static void
lists_that_do_not_fit_the_store_are_made_anew(void **state)
{
    char command[100];
    (void)state;
    decide_daily();
    adopt_new(charter_of(2, 0));
    list();

    snprintf(command, sizeof command, "rm -r %s/store", home);
    assert_int_equal(system(command), 0);
    struct charter *before = charter_of(1, -1);
    adopt_new(charter_of(2, 0));
    for (uint64_t i = 0; i < 41; i++) {
        (void)decide_into(input_of(before, i == 3 ? "LAB.K" : "LAB.NA", true), i, true, NULL);
    }
    list();
    assert_int_equal(json_number(totals, "count"), 1);
    charter_free(before);
}

/* What the hospital declared of its CT counted then; a failed check of CT takes it away. */
static void
a_declaration_that_is_contradicted_later_is_listed(void **state)
{
    struct charter *before = charter_of(1, -1);
    (void)state;
    json_t *input = input_of(before, "CT.CHEST.PLAIN", true);
    json_t *result = json_object_get(input, "result");
    json_object_set_new(json_object_get(input, "issuer"), "ownership", json_string("public"));
    json_object_set_new(json_object_get(input, "receiver"), "ownership", json_string("public"));
    json_object_set_new(result, "images", json_true());
    json_object_set_new(result, "protocol_complete", json_true());
    json_object_set_new(result, "declared", json_pack("[s,s]", "images", "status"));
    assert_true(decide_into(input, 1, true, NULL) > HR_MAY);

    adopt_new(charter_of(2, 1));
    list();
    assert_int_equal(json_array_size(rows), 0);

    adopt_new(charter_of(3, 2));
    list();
    assert_int_equal(json_array_size(rows), 1);
    const char *why = json_text(ROW(0), "reason");
    assert_non_null(strstr(why, "images: true > unknown"));
    assert_null(strstr(why, "final")); /* `status` is no fact that a hospital can declare */
    assert_null(strstr(why, "protocol"));
    charter_free(before);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int
main(void)
{
    char error[256];
    const struct CMUnitTest tests[] = {
        TEST(test_only_what_leaned_on_the_fact_is_listed),
        TEST(test_several_logs_are_one_list_and_what_a_recovery_lost_is_known),
        TEST(totals_cover_all_rows_and_the_newest_come_first),
        TEST(a_new_document_replays_only_from_its_earliest_change),
        TEST(a_row_that_comes_or_goes_concerns_every_day),
        TEST(a_list_that_lacks_the_newest_document_has_no_totals),
        TEST(lists_that_do_not_fit_the_store_are_made_anew),
        TEST(a_declaration_that_is_contradicted_later_is_listed),
    };
    if (sodium_init() < 0 || policy_set_load_embedded(&set, error, sizeof error) != STATUS_OK) {
        return 1;
    }
    for (size_t i = 0; i < policy_set_count(set); i++) {
        struct hr_text id = hr_pack_id(policy_set_pack(set, i));
        if (id.size == strlen(PACK) && memcmp(id.bytes, PACK, id.size) == 0) {
            pack_at = i;
        }
    }
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    policy_set_free(set);
    return failed;
}
