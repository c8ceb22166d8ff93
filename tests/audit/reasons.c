/* Goal: the audit accepts exactly the reasons for a repeat that the decision's rules list, and
 * asks for the duties that they attach (policy/DECIDE.md, "Consequences").
 * Method: decisions on one laboratory result under the built-in rule packs. */
#define _GNU_SOURCE
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <sodium.h>

#include "node/oversight/audit/reasons.h"
#include "node/results/rules/pack/file.h"
#include "proto/base.h"
#include "tests/whole/rows.h"

#define OK(x) assert_int_equal((x), STATUS_OK)

static struct policy_set *policy;
static struct reasons known;

static int
set_up(void **state)
{
    char error[256];
    (void)state;
    OK(policy_set_load_embedded(&policy, error, sizeof error));
    reasons_list(policy, &known);
    return 0;
}

static int
tear_down(void **state)
{
    (void)state;
    policy_set_free(policy);
    return 0;
}

/* Return the set of an outcome with up to two codes. */
static uint32_t
given(const struct reasons *r, const char *first, const char *second)
{
    char *codes[] = {text_lend(first), text_lend(second)};
    Hr__Outcome o = HR__OUTCOME__INIT;
    o.codes = codes;
    o.n_codes = (size_t)(first != NULL) + (size_t)(second != NULL);
    return reasons_given(r, &o);
}

static void
each_code_of_the_packs_has_one_bit(void **state)
{
    (void)state;
    for (size_t i = 0; i < known.count; i++) {
        char code[64];
        snprintf(code, sizeof code, "%.*s", (int)known.codes[i].size, known.codes[i].bytes);
        assert_int_equal(given(&known, code, NULL), UINT32_C(1) << i);
    }
    assert_int_not_equal(given(&known, "NEG.EMERGENCY", NULL), 0);
    assert_int_equal(given(&known, "NEG.MADE_UP", NULL), 0);
}

/* Return Hubei's compiled rules with forty more reasons. */
static struct view
hubei_with_many_reasons(char *text, size_t room)
{
    const struct hr_text hubei =
        policy_set_text(policy, policy_set_find(policy, "hubei-2023", 10));
    const char *place = memmem(hubei.bytes, hubei.size, "\nexception\t", 11);
    const char *end = memmem(hubei.bytes, hubei.size, "\nend\t", 5);
    size_t size = (size_t)snprintf(text, room, "%.*s", (int)(place - hubei.bytes), hubei.bytes);
    for (int i = 0; i < 40; i++) {
        size +=
            (size_t)snprintf(text + size, room - size,
                             "\nexception\tNEG.R%d\t-\tnever\t-\tR%d\ta\tb\tc\t-\t-\t-", i, i);
    }
    size += (size_t)snprintf(text + size, room - size, "%.*s\n", (int)(end - place), place);

    struct hash hash;
    char hex[2 * HASH_BYTES + 1];
    sha256((const uint8_t *)text, size, &hash);
    sodium_bin2hex(hex, sizeof hex, hash.bytes, HASH_BYTES);
    size += (size_t)snprintf(text + size, room - size, "end\t%ld\t%s\n",
                             strtol(end + 5, NULL, 10) + 40, hex);
    return (struct view){(const uint8_t *)text, size};
}

static void
the_list_ends_when_the_set_has_no_more_bits(void **state)
{
    static char text[1 << 17];
    char error[256] = "";
    struct reasons many;
    struct policy_set *set = policy_set_load_catalog();
    struct pack_file file;
    (void)state;
    OK(policy_set_file(policy, policy_set_find(policy, "hubei-2023", 10), &file));
    file.rules = hubei_with_many_reasons(text, sizeof text);
    file.is_tested = true;
    if (policy_set_add_named(set, "yx", &file, error, sizeof error) != STATUS_OK) {
        fail_msg("%s", error);
    }

    reasons_list(set, &many);
    assert_int_equal(many.count, REASONS_MAX);
    assert_int_equal(given(&many, "NEG.R31", "NEG.R32"), UINT32_C(1) << 31);
    policy_set_free(set);
}

static void
only_the_advice_of_the_network_excuses_a_repeat(void **state)
{
    static const struct {
        const char *situation;
        uint32_t advised;
        bool by_network, is_excused;
    } rows[] = {
        {"the network's limit makes the result too old", 2, true, true},
        {"the hospital's own limit does", 2, false, false},
        {"the network has a limit, and the page advised nothing", 0, true, false},
    };
    (void)state;
    FOR_ROWS (rows) {
        Hr__Outcome o = HR__OUTCOME__INIT;
        o.advised = row->advised;
        o.advised_by_network = row->by_network;
        assert_row(reasons_excused(&o), row->is_excused);
    }
}

static void
an_outcome_states_who_was_told_and_who_signed(void **state)
{
    static const struct {
        const char *situation;
        uint32_t informed, title;
        unsigned fulfilled;
    } rows[] = {
        {"nothing is stated", 0, 0, 0},
        {"the patient was told", 1, 0, DUTY_EXPLAIN},
        {"the family was told", 2, 0, DUTY_EXPLAIN},
        {"nobody was told", 3, 0, 0},
        {"a junior physician signed", 0, HR_JUNIOR, 0},
        {"an intermediate physician signed", 0, HR_INTERMEDIATE, DUTY_SIGN},
        {"a chief physician signed, and the patient was told", 1, HR_CHIEF,
         DUTY_EXPLAIN | DUTY_SIGN},
    };
    (void)state;
    FOR_ROWS (rows) {
        Hr__Outcome o = HR__OUTCOME__INIT;
        o.informed = row->informed;
        o.title = row->title;
        assert_row(reasons_fulfilled(&o), row->fulfilled);
    }
}

/* ---- decisions ---- */

struct decision {
    const char *pack, *territory, *mark; /* Without the pack's mark, a result only may count. */
    const char *title;                   /* of the physician who looked it up; may be NULL */
    bool is_pack_missing;
};
#define HUBEI .pack = "hubei-2023", .territory = "420100", .mark = "鄂HR"
#define HUBEI_UNMARKED .pack = "hubei-2023", .territory = "420100", .mark = "-"
#define SHANXI .pack = "shanxi-2021", .territory = "140100", .mark = "*"

/* Two public tertiary hospitals exchange a final potassium value. */
static struct reasons_accepted
judge(const struct decision *d)
{
    json_auto_t *hospital =
        json_pack("{ss,ss,ss,s[{ss}]}", "territory", d->territory, "level", "tertiary",
                  "ownership", "public", "listing", "status", "listed");
    json_auto_t *json = json_pack("{ss,ss,ss,ss,sO,sO,s{ss,ss,s[s],sb}}", "pack", d->pack, "at",
                                  "2027-01-15T09:00:00+08:00", "in_force_from", "2024-01-01",
                                  "item", "LAB.K", "issuer", hospital, "receiver", hospital,
                                  "result", "examined_at", "2027-01-14T09:00:00+08:00",
                                  "status", "final", "marks", d->mark, "mark_note", true);
    if (d->title != NULL) {
        json_object_set_new(json, "doctor", json_pack("{ss}", "title", d->title));
    }

    struct pb_box box;
    const struct hr_pack *pack;
    uint8_t hash[HASH_BYTES];
    Hr__Decided decided = HR__DECIDED__INIT;
    struct reasons_accepted accepted;
    pb_box_init(&box);
    OK(policy_input_from_json(policy, json, NULL, &box.arena, &pack, &decided.input));
    memcpy(hash, policy_set_hash(policy, policy_set_find(policy, d->pack, strlen(d->pack))),
           sizeof hash);
    hash[0] ^= d->is_pack_missing;
    decided.pack_hash = (ProtobufCBinaryData){sizeof hash, hash};
    OK(reasons_judge(&known, &decided, &accepted));
    pb_close(&box);
    assert_int_equal(accepted.unjudged, d->is_pack_missing);
    return accepted;
}

static void
a_repeat_needs_a_reason_that_its_rules_list(void **state)
{
    static const struct {
        const char *situation;
        struct decision decision;
        const char *codes[2];
        bool has_note, is_excused, suffices;
    } rows[] = {
        {"no reason is given", {HUBEI}, .suffices = false},
        {"only a note is given", {HUBEI}, .has_note = true, .suffices = false},
        {"an emergency", {HUBEI}, {"NEG.EMERGENCY"}, .suffices = true},
        {"an emergency with a note",
         {HUBEI},
         {"NEG.EMERGENCY"},
         .has_note = true,
         .suffices = true},
        {"\"other\" without a note", {HUBEI}, {"NEG.OTHER"}, .suffices = false},
        {"\"other\" with a note", {HUBEI}, {"NEG.OTHER"}, .has_note = true, .suffices = true},
        {"the patient's wish in Shanxi", {SHANXI}, {"NEG.PATIENT_REQUEST"}, .suffices = true},
        {"the patient's wish in Hubei",
         {HUBEI},
         {"NEG.PATIENT_REQUEST"},
         .has_note = true,
         .suffices = false},
        {"that wish in an emergency",
         {HUBEI},
         {"NEG.PATIENT_REQUEST", "NEG.EMERGENCY"},
         .suffices = true},
        {"poor images of a laboratory test",
         {HUBEI},
         {"NEG.IMAGE_INADEQUATE"},
         .suffices = false},
        {"the network's limits advised the repeat",
         {HUBEI},
         .is_excused = true,
         .suffices = true},
        {"the result has no mark", {HUBEI_UNMARKED}, .suffices = true},
        {"the auditor lacks the rules", {HUBEI, .is_pack_missing = true}, .suffices = true},
    };
    (void)state;
    FOR_ROWS (rows) {
        const struct reasons_accepted accepted = judge(&row->decision);
        const uint32_t set = given(&known, row->codes[0], row->codes[1]);
        assert_row(reasons_suffice(&accepted, set, row->has_note, row->is_excused),
                   row->suffices);
    }
}

static void
hubei_asks_for_an_explanation_and_shanxi_for_a_signature(void **state)
{
    static const struct {
        const char *situation;
        struct decision decision;
        unsigned duties;
    } rows[] = {
        {"a repeat in Hubei", {HUBEI}, DUTY_EXPLAIN},
        {"a repeat in Shanxi by an unknown physician", {SHANXI}, DUTY_SIGN},
        {"a junior physician looked it up", {SHANXI, .title = "junior"}, DUTY_SIGN},
        {"an intermediate physician looked it up", {SHANXI, .title = "intermediate"}, 0},
        {"the auditor lacks the rules", {HUBEI, .is_pack_missing = true}, 0},
    };
    (void)state;
    FOR_ROWS (rows) {
        assert_row(judge(&row->decision).duties, row->duties);
    }
}

static void
the_first_reason_is_alphabetical_and_other_comes_last(void **state)
{
    static const struct {
        const char *situation;
        const char *listed[2];
        uint32_t set;
        const char *first;
    } rows[] = {
        {"none is given", {"NEG.EMERGENCY", "NEG.FORENSIC"}, 0, ""},
        {"only the later one is given", {"NEG.EMERGENCY", "NEG.FORENSIC"}, 2, "NEG.FORENSIC"},
        {"the pack lists both in order", {"NEG.EMERGENCY", "NEG.FORENSIC"}, 3, "NEG.EMERGENCY"},
        {"the pack lists both in reverse",
         {"NEG.FORENSIC", "NEG.EMERGENCY"},
         3,
         "NEG.EMERGENCY"},
        {"\"other\" is listed first", {"NEG.OTHER", "NEG.RAPID_CHANGE"}, 3, "NEG.RAPID_CHANGE"},
        {"\"other\" is listed last", {"NEG.RAPID_CHANGE", "NEG.OTHER"}, 3, "NEG.RAPID_CHANGE"},
        {"only \"other\" is given", {"NEG.RAPID_CHANGE", "NEG.OTHER"}, 2, "NEG.OTHER"},
    };
    (void)state;
    FOR_ROWS (rows) {
        const struct reasons r = {.count = 2,
                                  .codes = {{row->listed[0], strlen(row->listed[0])},
                                            {row->listed[1], strlen(row->listed[1])}}};
        assert_row_text(reasons_first(&r, row->set).bytes, row->first);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_code_of_the_packs_has_one_bit),
        cmocka_unit_test(the_list_ends_when_the_set_has_no_more_bits),
        cmocka_unit_test(only_the_advice_of_the_network_excuses_a_repeat),
        cmocka_unit_test(an_outcome_states_who_was_told_and_who_signed),
        cmocka_unit_test(a_repeat_needs_a_reason_that_its_rules_list),
        cmocka_unit_test(hubei_asks_for_an_explanation_and_shanxi_for_a_signature),
        cmocka_unit_test(the_first_reason_is_alphabetical_and_other_comes_last),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
