/* Goal: a look-up shows what is there, says what is not, believes no record that
 * is not what its entry says, and suggests nothing that is in doubt.
 * Method: reports of several hospitals; the asker's replica has their entries and
 * is given records, or other bytes, by hand. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/decided.h"
#include "node/exchange/recall/rows.h"
#include "node/results/rules/digest.h"
#include "node/results/rules/facts.h"
#include "proto/log.pb-c.h"
#include "tests/lookup/asked.h"

/* ---- what is shown ---- */

static void
one_result_is_opened_decided_and_suggested(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    world_sign(&s->w, 0, 7); /* its own cosignature does not count */
    struct lookup *l = decide(s);
    assert_string_equal(shown(l), "+4.1");
    assert_int_equal(best_of(l), HR_MUST);
    json_t *o = result_json(l, &l->results[0]);
    assert_string_equal(json_string_value(json_object_get(o, "issuer")), "h0");
    assert_string_equal(json_string_value(json_object_get(o, "issuer_name")), "Hospital 0");
    assert_int_equal(json_integer_value(json_object_get(o, "age_days")), 4);
    assert_int_equal(json_integer_value(json_object_get(json_object_get(o, "cosigned"), "by")),
                     2);
    assert_int_equal(json_integer_value(json_object_get(json_object_get(o, "cosigned"), "of")),
                     2);
    json_t *d = json_array_get(json_object_get(o, "decisions"), 0);
    assert_string_equal(json_string_value(json_object_get(d, "verdict")), "must");
    assert_string_equal(json_string_value(json_object_get(d, "default")), "recognize");
    assert_non_null(json_object_get(d, "document"));
    assert_int_equal(json_array_size(json_object_get(o, "marks")), 2);
    json_decref(o);
}

static void
nothing_held_is_an_answer(void **state)
{
    struct asked *s = *state;
    uint8_t first[HASH_BYTES];
    struct lookup *l = decide(s);
    assert_int_equal(l->result_count, 0);
    assert_int_equal(l->log_count, WORLD_HOUSES);
    assert_int_equal(best_of(l), HR_NO_RULE);
    memcpy(first, l->as_of, HASH_BYTES);
    publish(s, 1, "R1", "4.1");
    s->a.question.value = WORLD_OTHER_CARD;
    l = decide(s);
    assert_int_equal(l->result_count, 0);
    assert_memory_not_equal(l->as_of, first, HASH_BYTES); /* as of other heads */
}

/* The notice was quicker than the log: the old value is here, and not shown. */
static void
what_its_issuer_recalled_is_not_used_before_its_log_says_so(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    publish(s, 1, "R2", "4.2");
    assert_string_equal(shown(decide(s)), "+4.1, 4.2");
    for (uint8_t what = 1; what <= 2; what++) {
        struct recall_row row = recall_row_of(RECALL_HEARD, "", s->w.houses[0].origin, 0);
        row.by = 9;
        row.at_ms = 1;
        row.what = what;
        struct store_txn *t = begin_write(s->w.issuer);
        OK(recall_row_put(t, FIXTURE_NETWORK, &row));
        OK(store_commit(t));
        struct lookup *l = decide(s);
        assert_string_equal(shown(l), what == 1
                                          ? "4.2, corrected, the new version is not here yet"
                                          : "4.2, withdrawn");
        assert_true(lookup_is_in_doubt(&l->leaves[l->results[0].leaf], l->results[0].item));
        assert_int_equal(l->results[1].decision_count, 0);
        assert_int_equal(l->leaves[l->results[1].leaf].recalled, what);
        assert_int_equal(l->leaves[l->results[1].leaf].recalled_by, 9);
    }
}

/* as_of can be made again from the frontier lines. */
static void
as_of_is_the_hash_of_the_frontier_lines(void **state)
{
    struct asked *s = *state;
    uint8_t expect[HASH_BYTES];
    char lines[4096] = "";
    publish(s, 1, "R1", "4.1");
    struct store_txn *t = begin_read(s->w.issuer);
    for (unsigned i = 0; i < WORLD_HOUSES; i++) {
        struct store_log log;
        char root[64];
        OK(store_log_get(t, s->w.houses[i].log, &log));
        sodium_bin2base64(root, sizeof root, log.root.bytes, HASH_BYTES,
                          sodium_base64_VARIANT_ORIGINAL);
        snprintf(lines + strlen(lines), sizeof lines - strlen(lines), "%s %d %s\n",
                 s->w.houses[i].origin, (int)log.size, root);
    }
    store_abort(t);
    crypto_hash_sha256(expect, (const uint8_t *)lines, strlen(lines));
    assert_memory_equal(decide(s)->as_of, expect, HASH_BYTES);
}

static void
usable_results_come_first_and_the_newest_of_them_is_the_candidate(void **state)
{
    struct asked *s = *state;
    s->r.report.examined_at = text_of("2027-01-09T08:00:00+08:00");
    publish(s, 0, "R1", "oldest");
    s->r.report.examined_at = text_of("2027-01-12T08:00:00+08:00");
    publish(s, 1, "R1", "newest");
    s->r.report.examined_at = text_of("2027-01-10T08:00:00Z");
    publish(s, 2, "R1", "middle");
    s->r.report.examined_at = text_of("2027-01-13T08:00:00+08:00");
    s->r.items[0].status = text_of("preliminary");
    publish(s, 2, "R2", "early");
    assert_string_equal(shown(decide(s)), "newest, middle, oldest, early");
    assert_true(
        s->a.l->results[0].preselected); /* until the newer preliminary value vetoes it */
}

static void
what_is_in_doubt_is_never_suggested(void **state)
{
    static const struct {
        const char *status;
        bool critical, doubtful, in_future;
    } cases[] = {{"preliminary", false, false, false}, {"corrected", false, false, false},
                 {"unknown", false, false, false},     {"final", true, false, false},
                 {"final", false, true, false},        {"final", false, false, true}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct asked *s = *state;
        s->r.items[0].status = text_of(cases[i].status);
        s->r.items[0].critical = cases[i].critical;
        s->r.items[0].doubtful = cases[i].doubtful;
        s->r.report.examined_at = text_of(cases[i].in_future ? "2027-02-11T08:00:00+08:00"
                                                             : "2027-01-11T08:00:00+08:00");
        publish(s, 0, "R1", "1");
        struct lookup *l = decide(s);
        assert_int_equal(l->result_count, 1);
        assert_false(l->results[0].preselected);
        assert_false(l->results[0].decisions[0].decision.recognize && !cases[i].in_future);
        teardown(state);
        setup(state);
    }
}

/* Many laboratory systems leave the flag empty. */
static void
a_value_that_may_kill_is_never_suggested_flag_or_not(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "5.3");
    assert_string_equal(shown(decide(s)), "+5.3");
    publish(s, 0, "R2", "7.3");
    assert_null(strchr(shown(decide(s)), '+'));
}

static void
a_newer_critical_value_keeps_an_older_one_from_being_suggested(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    s->r.items[0].critical = true;
    s->r.report.examined_at = text_of("2027-01-12T08:00:00+08:00");
    publish(s, 1, "R1", "8.1");
    assert_string_equal(shown(decide(s)), "8.1, 4.1");
}

static void
a_result_in_the_future_does_not_push_the_others_away(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    s->r.report.examined_at = text_of("2027-03-12T08:00:00+08:00");
    publish(s, 1, "R1", "9.9"); /* in the same quarter, so it is found */
    assert_string_equal(shown(decide(s)), "4.1, 9.9");
    assert_false(s->a.l->results[0].older);
}

/* One report has 600 rows of the item asked for, newer than that of another hospital. */
static void
many_results_of_one_hospital_bury_none_of_another(void **state)
{
    enum { ROWS = 600 };
    static Hr__Item *rows[ROWS];
    struct asked *s = *state;
    publish(s, 1, "R1", "4.1");
    for (size_t i = 0; i < ROWS; i++) {
        rows[i] = &s->r.items[0];
    }
    s->r.report.items = rows;
    s->r.report.n_items = ROWS;
    s->r.report.examined_at = text_of("2027-01-12T08:00:00+08:00");
    publish(s, 0, "R2", "9.9");
    struct lookup *l = decide(s);
    size_t at = 0;
    while (at < l->result_count && strcmp(l->results[at].item->value, "4.1") != 0) {
        at++;
    }
    assert_int_equal(at, LOOKUP_FIRST_MAX);
    assert_int_equal(l->result_count, LOOKUP_SERIES_MAX + 1);
    assert_int_equal(l->cut[0].unread, ROWS - LOOKUP_SERIES_MAX);
}

static void
a_corrected_report_shows_its_correction_alone(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    publish(s, 0, "R1", "4.4");
    struct lookup *l = decide(s);
    assert_string_equal(shown(l), "+4.4"); /* the row is final again */
    assert_true(l->leaves[l->results[0].leaf].c.correct);
    OK(world_publish(&s->w, 0, &s->r, 1));
    l = decide(s);
    assert_string_equal(shown(l), "withdrawn");
    assert_int_equal(l->results[0].decision_count, 0);
    assert_int_equal(best_of(l), HR_NO_RULE);
}

/* What is here may have been corrected, and what is not here may exist. */
static void
a_hospital_that_was_not_heard_for_long_is_named_and_not_relied_on(void **state)
{
    enum { DAY_S = 86400 };
    struct asked *s = *state;
    int64_t heard_s[WORLD_HOUSES + 1];
    const int64_t last_s = FIXTURE_NOW - 31 * DAY_S; /* the charter's default */
    for (size_t i = 0; i <= WORLD_HOUSES; i++) {
        heard_s[i] = FIXTURE_NOW;
    }
    s->a.place.heard_s = heard_s;
    publish(s, 0, "R1", "4.1");
    for (unsigned i = 0; i < WORLD_HOUSES; i++) {
        world_sign(&s->w, i, 7); /* all logs are here */
    }
    size_t h0 = charter_member_place(s->w.charter, "h0");
    heard_s[h0] = last_s;
    struct lookup *l = decide(s);
    assert_string_equal(shown(l), "+4.1");
    assert_int_equal(l->unseen.count, 0);
    bool cut_off[WORLD_HOUSES + 1] = {false};
    cut_off[h0] = true;
    s->a.place.cut_off = cut_off;
    l = decide(s);
    assert_int_equal(l->unseen.count, 1);
    assert_true(l->unseen.at[0].cut_off);
    assert_string_equal(shown(l), "4.1"); /* The copy is not preselected. */
    s->a.place.cut_off = NULL;
    heard_s[h0] = last_s - 1;
    l = decide(s);
    assert_string_equal(shown(l), "4.1");
    assert_int_equal(best_of(l), HR_MUST); /* what the rules say of it stays */
    assert_int_equal(l->unseen.count, 1);
    assert_string_equal(l->unseen.at[0].member->institution, "h0");
    assert_true(l->unseen.at[0].received);
    assert_int_equal(l->unseen.at[0].heard_s, last_s - 1);
    heard_s[charter_member_place(s->w.charter, "h3")] = 0; /* we ask ourselves */
    assert_int_equal(decide(s)->unseen.count, 1);
}

static void
rows_of_other_items_are_left_out(void **state)
{
    struct asked *s = *state;
    (void)world_item(&s->r, "LAB.NA", "140");
    (void)world_item(&s->r, "", "unmapped");
    publish(s, 0, "R1", "4.1");
    world_report(&s->r, "R2", WORLD_CARD);
    s->r.items[0].code = text_of("LAB.NA");
    s->r.report.examined_at = text_of("2027-01-11T07:00:00+08:00");
    (void)world_item(&s->r, "", "unmapped");
    publish(s, 0, "R2", "141");
    struct lookup *l = decide(s);
    assert_string_equal(shown(l), "4.1");         /* R2's unmapped result may be a newer one */
    assert_int_equal(l->leaf_count, 1);           /* the other one has no potassium */
    assert_int_equal(l->unseen.at[0].reports, 2); /* but nobody knows what is not mapped */
    s->a.items[1] = "LAB.NA";
    s->a.question.item_count = 2;
    l = decide(s);
    assert_int_equal(l->result_count, 3);
    size_t on = 0;
    for (size_t i = 0; i < 3; i++) {
        on += l->results[i].preselected;
    }
    assert_int_equal(on, 2); /* one for each item */
}

/* ---- identity ---- */

static void
a_difference_of_identity_is_shown_and_never_suggested(void **state)
{
    static const struct {
        const char *name, *sex, *birth; /* in the report */
        const char *asked_name, *asked_sex, *asked_birth;
        const char *expect; /* NULL: no doubt */
    } cases[] = {
        {"ZHANG^SAN", "F", "1949-12-31", NULL, NULL, NULL, NULL},
        {"ZHANG^SAN", "F", "1949", "zhang san", "F", "1949-12-31", NULL},
        {"", "U", "", "ZHANG SAN", "F", "1949-12-31", NULL},
        {"ZHANG^SAN", "M", "", NULL, NULL, NULL, "sex differs from the card number"},
        {"ZHANG^SAN", "F", "1950-12-31", NULL, NULL, NULL,
         "birth date differs from the card number"},
        {"ZHANG^SAN", "F", "1950", NULL, NULL, NULL, "birth date differs from the card number"},
        {"ZHANG^SAN", "F", "", "LI SI", NULL, NULL, "name differs from the one asked for"},
        {"ZHANG^SAN", "F", "", NULL, "M", NULL, "sex differs from the one asked for"},
        {"ZHANG^SAN", "F", "1949-12-31", NULL, NULL, "1949-12-30",
         "birth date differs from the one asked for"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct asked *s = *state;
        s->r.patient.name = text_of(cases[i].name);
        s->r.patient.sex = text_of(cases[i].sex);
        s->r.patient.birth_date = text_of(cases[i].birth);
        s->a.question.name = cases[i].asked_name;
        s->a.question.sex = cases[i].asked_sex;
        s->a.question.birth_date = cases[i].asked_birth;
        publish(s, 0, "R1", "4.1");
        struct lookup *l = decide(s);
        assert_string_equal(shown(l), cases[i].expect == NULL ? "+4.1" : "4.1");
        assert_string_equal(l->leaves[0].doubt, cases[i].expect == NULL ? "" : cases[i].expect);
        assert_int_equal(l->leaves[0].in_doubt, cases[i].expect != NULL);
        teardown(state);
        setup(state);
    }
}

static void
results_of_one_number_that_name_two_people_are_all_in_doubt(void **state)
{
    struct asked *s = *state;
    publish(s, 0, "R1", "4.1");
    s->r.report.examined_at = text_of("2027-01-11T07:00:00+08:00");
    publish(s, 0, "R2", "4.2");
    s->r.patient.name = text_of("LI^SI");
    publish(s, 1, "R1", "4.3");
    struct lookup *l = decide(s);
    for (size_t i = 0; i < 3; i++) {
        assert_string_equal(l->leaves[i].doubt, "name differs between results of this number");
        assert_false(l->results[i].preselected);
    }
    s->a.question.name = "ZHANG SAN"; /* who knows the name is not confused by others */
    assert_string_equal(shown(decide(s)), "+4.1, 4.2, 4.3");
    /* Nor by others who contradict the card. */
    s->r.patient.name = text_of("ZHANG^SAN");
    s->r.patient.sex = text_of(WORLD_CARD[16] % 2 == 1 ? "F" : "M");
    s->r.patient.birth_date = text_of("1901-01-01");
    publish(s, 2, "R1", "4.4");
    l = decide(s);
    assert_string_equal(shown(l), "+4.1, 4.2, 4.3, 4.4");
    assert_false(l->leaves[0].in_doubt);
}

/* A passport number states neither sex nor birth date, so only the reports can disagree. */
static void
an_unknown_sex_or_birth_date_in_the_question_hides_no_second_person(void **state)
{
    static const char *const unknown[][2] = {
        {NULL, NULL}, {"U", "1900-01-01"}, {"O", "1899-12-30"}, {"U", "1949"}, {"", "1949-12"}};
    struct asked *s = *state;
    s->a.question.type = s->r.patient.identifiers[0]->type = text_of("PPN");
    s->a.question.value = s->r.patient.identifiers[0]->value = text_of("E12345678");
    s->r.patient.sex = text_of("F");
    s->r.patient.birth_date = text_of("1949-12-31");
    publish(s, 0, "R1", "4.1");
    s->r.patient.sex = text_of("M");
    s->r.patient.birth_date = text_of("1949-12-01");
    publish(s, 1, "R1", "4.3");
    for (size_t i = 0; i < sizeof unknown / sizeof *unknown; i++) {
        s->a.question.sex = unknown[i][0];
        s->a.question.birth_date = unknown[i][1];
        struct lookup *l = decide(s);
        assert_string_equal(shown(l), "4.1, 4.3");
        assert_string_equal(l->leaves[0].doubt,
                            "sex differs between results of this number; "
                            "birth date differs between results of this number");
    }
    s->a.question.sex = "F";
    s->a.question.birth_date = "1949-12-31";
    assert_string_equal(shown(decide(s)), "+4.1, 4.3");
}

/* ---- the charter ---- */

static void
a_pack_that_is_not_here_decides_nothing_and_is_counted(void **state)
{
    struct asked s;
    (void)state;
    open_asked(&s, &(struct world_options){.unknown_pack = true});
    publish(&s, 0, "R1", "4.1");
    struct lookup *l = decide(&s);
    assert_string_equal(shown(l), "4.1");
    assert_int_equal(l->results[0].decision_count, 0);
    assert_int_equal(l->no_pack, 1);
    lookup_free(s.a.l);
    world_close(&s.w);
}

static void
stale_documents_are_unknown_in_the_decision(void **state)
{
    struct asked s;
    (void)state;
    open_asked(&s, &(struct world_options){.members_stale = true});
    publish(&s, 0, "R1", "4.1");
    struct lookup *l = decide(&s);
    assert_int_equal(l->results[0].decisions[0].decision.verdict, HR_MAY);
    assert_int_equal(l->results[0].decisions[0].decision.checks[HR_ISSUER_TERRITORY],
                     HR_UNKNOWN);
    assert_false(l->results[0].preselected);
    lookup_free(s.a.l);
    world_close(&s.w);
}

static void
a_question_that_cannot_be_is_refused(void **state)
{
    struct asked *s = *state;
    struct lookup *l;
    struct store_txn *t = begin_read(s->w.issuer);
    static const int64_t moments[] = {-1, INT64_MIN, INT64_MAX, INT64_C(10000000000)};
    for (size_t i = 0; i < 4; i++) {
        s->a.question.at_s = moments[i];
        assert_int_equal(lookup_open(&s->a.question, &s->a.place, t, &l), STATUS_MALFORMED);
        assert_null(l);
    }
    s->a.question.at_s = 0;
    OK(lookup_open(&s->a.question, &s->a.place, t, &l));
    lookup_free(l);
    s->a.question.at_s = FIXTURE_NOW;
    s->a.items[0] = "NOT.IN.CATALOG";
    assert_int_equal(lookup_open(&s->a.question, &s->a.place, t, &l), STATUS_NOT_FOUND);
    s->a.items[0] = "LAB.K";
    s->a.question.item_count = LOOKUP_ITEMS_MAX + 1;
    assert_int_equal(lookup_open(&s->a.question, &s->a.place, t, &l), STATUS_MALFORMED);
    s->a.question.item_count = 1;
    s->a.question.value = "";
    assert_int_equal(lookup_open(&s->a.question, &s->a.place, t, &l), STATUS_MALFORMED);
    s->a.question.value = WORLD_CARD;
    s->a.place.epoch_count = 0;
    assert_int_equal(lookup_open(&s->a.question, &s->a.place, t, &l), STATUS_UNAVAILABLE);
    store_abort(t);
}

static void
a_log_with_very_many_reports_leaves_room_for_the_others(void **state)
{
    struct asked *s = *state;
    for (unsigned i = 0; i < LOOKUP_HOSPITAL_MAX + 40; i++) {
        char id[16];
        snprintf(id, sizeof id, "R%u", i);
        publish(s, 0, id, "4.1");
    }
    publish(s, 1, "R1", "4.2");
    struct lookup *l = decide(s);
    assert_int_equal(l->leaf_count, LOOKUP_HOSPITAL_MAX + 1);
    assert_int_equal(l->cut[0].unread, 40);
    assert_string_equal(l->leaves[l->leaf_count - 1].c.institution, "h1");
    assert_int_equal(l->leaves[l->leaf_count - 2].c.leaf, LOOKUP_HOSPITAL_MAX + 39);
}

/* What concerns all logs is remembered from one look-up to the next, as long as it holds. */
static void
what_was_searched_is_found_out_again_when_a_log_grows(void **state)
{
    struct asked *s = *state;
    struct lookup_counts *counts = calloc(1, sizeof *counts);
    uint8_t before[HASH_BYTES];
    assert_non_null(counts);
    publish(s, 0, "R1", "4.1");
    for (unsigned house = 1; house < 3; house++) {
        s->a.place.counts = counts;
        struct lookup *l = decide(s);
        assert_int_equal(l->log_count, WORLD_HOUSES);
        memcpy(before, l->as_of, HASH_BYTES);
        uint64_t changes = counts->searched.changes;
        assert_true(changes > 0 && searched_received(&counts->searched, house - 1));
        assert_false(searched_received(&counts->searched, house));
        l = decide(s);
        assert_int_equal(counts->searched.changes, changes);
        assert_memory_equal(l->as_of, before, HASH_BYTES);
        publish(s, house, "R1", "4.2");
        l = decide(s);
        assert_memory_not_equal(l->as_of, before, HASH_BYTES);
        assert_true(searched_received(&counts->searched, house));
        memcpy(before, l->as_of, HASH_BYTES);
        s->a.place.counts = NULL; /* nothing is remembered */
        assert_memory_equal(decide(s)->as_of, before, HASH_BYTES);
    }
    free(counts);
}

/* ---- what is logged ---- */

static void
a_decision_can_be_replayed_from_its_entry(void **state)
{
    struct asked *s = *state;
    uint8_t entry[ENTRY_BYTES_MAX], question[SHORT_HASH_BYTES] = {1}, asked[HASH_BYTES] = {2};
    size_t count;
    publish(s, 0, "R1", "4.1");
    struct lookup *l = decide(s);
    l->question.purpose = 1;
    l->question.department = "03.01";
    l->question.encounter_hash = (struct view){question, SHORT_HASH_BYTES};
    l->question.person_hash = (struct view){asked, SHORT_HASH_BYTES};
    OK(lookup_decided(l, &l->results[0], &l->results[0].decisions[0], 1234,
                      (struct view){question, SHORT_HASH_BYTES},
                      (struct view){asked, HASH_BYTES}, entry, sizeof entry, &count));
    Hr__ExchEntry *e = hr__exch_entry__unpack(NULL, count, entry);
    assert_non_null(e);
    const Hr__Decided *d = e->decided;
    struct hr_decision again;
    size_t pack = policy_set_find_hash(s->w.policy, d->pack_hash.data);
    OK(policy_input_decide(policy_set_pack(s->w.policy, pack), policy_set_catalog(s->w.policy),
                           d->input, &again));
    assert_int_equal(again.verdict, d->verdict);
    assert_int_equal(again.at_best, d->at_best);
    assert_int_equal(d->verdict, HR_MUST);
    struct hash whole;
    decision_digest(&again, &whole);
    assert_int_equal(d->whole.len, SHORT_HASH_BYTES);
    assert_memory_equal(d->whole.data, whole.bytes, SHORT_HASH_BYTES);
    assert_memory_equal(d->encounter.data, question, SHORT_HASH_BYTES);
    assert_memory_equal(d->person.data, asked, SHORT_HASH_BYTES);
    assert_string_equal(d->department, "03.01");
    assert_int_equal(d->purpose, 1);
    assert_int_equal(d->contract, HR_CONTRACT);
    assert_true(strlen(d->release) >= 5); /* "0.1.0" */
    assert_memory_equal(d->as_of.data, l->as_of, SHORT_HASH_BYTES);
    assert_string_equal(d->leaf->origin, s->w.houses[0].origin);
    assert_string_equal(d->item, "LAB.K");
    /* no token and no identity of the patient */
    static const char *const secrets[] = {WORLD_CARD, "ZHANG"};
    for (size_t i = 0; i < 2; i++) {
        for (size_t k = 0; k + strlen(secrets[i]) <= count; k++) {
            assert_memory_not_equal(entry + k, secrets[i], strlen(secrets[i]));
        }
    }
    hr__exch_entry__free_unpacked(e, NULL);
    OK(lookup_decided(l, NULL, NULL, 1234, (struct view){question, SHORT_HASH_BYTES},
                      (struct view){NULL, 0}, entry, sizeof entry, &count));
    e = hr__exch_entry__unpack(NULL, count, entry);
    assert_null(e->decided->leaf);
    assert_int_equal(e->decided->logs, WORLD_HOUSES);
    hr__exch_entry__free_unpacked(e, NULL);
}

/* Each row has the shown verdict of the leading pack, and both verdicts of another pack. */
static void
a_duty_counts_only_if_it_is_shown(void **state)
{
    static const struct {
        enum hr_verdict leading, verdict, shown;
        bool is_overruled, is_offered;
    } rows[] = {{HR_MUST, HR_SHOULD, HR_SHOULD, false, true},
                {HR_MAY, HR_MAY, HR_MAY, false, true},
                {HR_MAY, HR_SHOULD, HR_MAY, true, false},
                {HR_BARRED, HR_MUST, HR_MUST, true, false},
                {HR_SHOULD, HR_MUST, HR_MAY, true, true}};
    struct asked *s = *state;
    uint8_t entry[ENTRY_BYTES_MAX], hash[SHORT_HASH_BYTES] = {1};
    size_t count;
    publish(s, 0, "R1", "4.1");
    struct lookup *l = decide(s);
    struct lookup_result *r = &l->results[0];
    struct lookup_decision other = r->decisions[0];
    l->question.visit_hash = (struct view){hash, sizeof hash};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        r->decisions[0].decision.shown = rows[i].leading;
        other.decision.verdict = rows[i].verdict;
        other.decision.shown = rows[i].shown;
        assert_int_equal(decided_is_overruled(r, &other.decision), rows[i].is_overruled);

        OK(lookup_decided(l, r, &other, 1234, l->question.visit_hash, (struct view){NULL, 0},
                          entry, sizeof entry, &count));
        Hr__ExchEntry *e = hr__exch_entry__unpack(NULL, count, entry);
        assert_int_equal(e->decided->offered, rows[i].is_offered);
        hr__exch_entry__free_unpacked(e, NULL);
    }
}

/* What a node keeps of each look-up for years.  Here both hospitals have names as long as usual
 * and are in two alliances, the result was assessed by two organisers twice in each of four
 * years, and all that can be stated of the look-up is stated. */
static void
a_decision_takes_at_most_500_bytes(void **state)
{
    enum { ROUNDS = 16 };
    struct asked *s = *state;
    const struct charter *c = s->w.charter;
    uint8_t entry[ENTRY_BYTES_MAX], hash[HASH_BYTES] = {1};
    struct view whole = {hash, HASH_BYTES}, part = {hash, SHORT_HASH_BYTES};
    Hr__Alliance two[2], *alliances[] = {&two[0], &two[1]};
    Hr__Round rounds[ROUNDS], *list[ROUNDS];
    Hr__MemberRow *members[WORLD_HOUSES], before[WORLD_HOUSES];
    char days[ROUNDS][11];
    size_t count;
    for (unsigned i = 0; i < 2; i++) {
        hr__alliance__init(&two[i]);
        two[i].id = text_of(i == 0 ? "yx-yigongti" : "yichang-chengshi");
        two[i].kind = text_of(i == 0 ? "county_group" : "city_group");
    }
    for (unsigned i = 0; i < ROUNDS; i++) {
        hr__round__init(&rounds[i]);
        snprintf(days[i], sizeof days[i], "%u-%02u-15", 2023 + i / 4, i % 4 < 2 ? 3 : 9);
        rounds[i].date = days[i];
        rounds[i].organiser = text_of(i % 2 == 0 ? "national" : "provincial");
        rounds[i].passed = true;
        list[i] = &rounds[i];
    }
    publish(s, 0, "R1", "4.1");
    for (size_t i = 0; i < WORLD_HOUSES; i++) {
        members[i] = (Hr__MemberRow *)(uintptr_t)charter_member_at(c, i);
        before[i] = *members[i];
        members[i]->alliances = alliances;
        members[i]->n_alliances = 2;
    }
    Hr__QualityRow *row = (Hr__QualityRow *)(uintptr_t)charter_quality(c, "h0", "LAB.K");
    const Hr__QualityRow row_before = *row;
    row->rounds = list;
    row->n_rounds = ROUNDS;
    struct lookup *l = decide(s);
    struct lookup_decision *d = &l->results[0].decisions[0];
    assert_int_equal(d->decision.verdict, HR_MUST);
    l->question.purpose = 1;
    l->question.department = "03.01";
    l->question.encounter_hash = l->question.person_hash = part;
    snprintf(l->leaves[0].c.origin, sizeof l->leaves[0].c.origin, "%s",
             "yx-county.hb.cn/yxrmyy/pub");
    ((Hr__Decision__Input *)(uintptr_t)d->input)->issuer->code = text_of("yxrmyy");
    ((Hr__Decision__Input *)(uintptr_t)d->input)->receiver->code = text_of("yxzyyy");
    OK(lookup_decided(l, &l->results[0], d, UINT64_C(1000) * FIXTURE_NOW, part, whole, entry,
                      sizeof entry, &count));
    print_message("a laboratory result takes %zu bytes\n", count);
    assert_true(count <= 500);
    *row = row_before;
    for (size_t i = 0; i < WORLD_HOUSES; i++) {
        *members[i] = before[i];
    }
}

/* The worst of everything at once still makes an entry. */
static void
a_decided_entry_always_fits(void **state)
{
    struct asked s;
    uint8_t entry[ENTRY_BYTES_MAX];
    size_t count;
    (void)state;
    open_asked(&s, &(struct world_options){.listings = 16, .rounds = 1023});
    publish(&s, 0, "R1", "4.1");
    struct lookup *l = decide(&s);
    struct lookup_decision *d = &l->results[0].decisions[0];
    static char text[DECISION_INPUT_BYTES_MAX - 3]; /* with its tag and length, the most */
    memset(text, ' ', sizeof text - 1);
    Hr__Decision__Input longest = HR__DECISION__INPUT__INIT;
    longest.item = text;
    assert_int_equal(hr__decision__input__get_packed_size(&longest),
                     DECISION_INPUT_BYTES_MAX - 1);
    d->input = &longest;
    struct lookup_leaf first = l->leaves[0];
    l->leaves = realloc(l->leaves, 2001 * sizeof *l->leaves);
    for (size_t i = 1; i <= 2000; i++) { /* 1000 silent institutions, each twice */
        l->leaves[i] = (struct lookup_leaf){.c = first.c, .state = LOOKUP_SILENT};
        snprintf(l->leaves[i].c.institution, INSTITUTION_CHARS_MAX + 1, "%064zu", i % 1000);
    }
    l->leaf_count = 2001;
    memset(l->leaves[0].c.origin, 'o', ORIGIN_CHARS_MAX);
    uint8_t hash[HASH_BYTES] = {0};
    OK(lookup_decided(l, &l->results[0], d, UINT64_MAX, (struct view){hash, HASH_BYTES},
                      (struct view){hash, HASH_BYTES}, entry, sizeof entry, &count));
    Hr__ExchEntry *e = hr__exch_entry__unpack(NULL, count, entry);
    assert_int_equal(e->decided->n_silent + e->decided->silent_more, 1000);
    assert_true(e->decided->n_silent >= 32);
    hr__exch_entry__free_unpacked(e, NULL);
    l->leaf_count = 1;
    lookup_free(l);
    world_close(&s.w);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(one_result_is_opened_decided_and_suggested),
        TEST(nothing_held_is_an_answer),
        TEST(what_its_issuer_recalled_is_not_used_before_its_log_says_so),
        TEST(as_of_is_the_hash_of_the_frontier_lines),
        TEST(usable_results_come_first_and_the_newest_of_them_is_the_candidate),
        TEST(what_is_in_doubt_is_never_suggested),
        TEST(a_value_that_may_kill_is_never_suggested_flag_or_not),
        TEST(a_newer_critical_value_keeps_an_older_one_from_being_suggested),
        TEST(a_result_in_the_future_does_not_push_the_others_away),
        TEST(many_results_of_one_hospital_bury_none_of_another),
        TEST(a_corrected_report_shows_its_correction_alone),
        TEST(a_hospital_that_was_not_heard_for_long_is_named_and_not_relied_on),
        TEST(rows_of_other_items_are_left_out),
        TEST(a_difference_of_identity_is_shown_and_never_suggested),
        TEST(results_of_one_number_that_name_two_people_are_all_in_doubt),
        TEST(an_unknown_sex_or_birth_date_in_the_question_hides_no_second_person),
        cmocka_unit_test(a_pack_that_is_not_here_decides_nothing_and_is_counted),
        cmocka_unit_test(stale_documents_are_unknown_in_the_decision),
        TEST(a_question_that_cannot_be_is_refused),
        TEST(what_was_searched_is_found_out_again_when_a_log_grows),
        TEST(a_log_with_very_many_reports_leaves_room_for_the_others),
        TEST(a_decision_can_be_replayed_from_its_entry),
        TEST(a_duty_counts_only_if_it_is_shown),
        TEST(a_decision_takes_at_most_500_bytes),
        cmocka_unit_test(a_decided_entry_always_fits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
