/* Goal: only what the importer adds is left out when two readings of a result are compared.
 * Method: a published report of potassium and a haemolysed sodium, and new readings of the
 * potassium. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/rereading.h"
#include "tests/whole/rows.h"

static void
expect(const char *note, const char *state, const char *compared_note,
       const char *compared_state)
{
    static char checked[] = "已复查", haemolysed[] = "标本溶血";
    Hr__Item potassium = HR__ITEM__INIT, sodium = HR__ITEM__INIT, again = HR__ITEM__INIT;
    Hr__Item *items[] = {&potassium, &sodium};
    Hr__Report report = HR__REPORT__INIT;
    report.items = items;
    report.n_items = 2;
    potassium.note = checked;
    sodium.note = haemolysed;
    again.note = text_lend(note);
    again.specimen_state = text_lend(state);
    const Hr__Item compared = rereading_without_remarks(&(struct result){&report, &again},
                                                        &(struct result){&report, &potassium});
    assert_string_equal(compared.note, compared_note);
    assert_string_equal(compared.specimen_state, compared_state);
}

static void
test_only_the_senders_own_changes_count(void **state)
{
    (void)state;
    expect("已复查\n未识别的字段 JZBZ: 1", "标本溶血", "已复查", "");
    expect("未识别的字段 JZBZ: 1", "脂血", "未识别的字段 JZBZ: 1", "脂血");
}

/* Each drug is given by its local code, value and rating. */
static bool
improves(const char *const then[3], const char *const now[3])
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item drugs[2] = {HR__ITEM__INIT, HR__ITEM__INIT};
    for (size_t i = 0; i < 2; i++) {
        char **texts = (char **)(uintptr_t)(i == 0 ? then : now);
        drugs[i].local_code = texts[0];
        drugs[i].value = texts[1];
        drugs[i].flags = &texts[2];
        drugs[i].n_flags = 1;
    }
    return rereading_improves(NULL, &(struct result){&report, &drugs[1]},
                              &(struct result){&report, &drugs[0]});
}

#define DRUG(...) ((const char *const[]){__VA_ARGS__})

static void
test_a_drug_gains_its_mic_or_loses_a_code_without_a_recall(void **state)
{
    (void)state;
    assert_true(improves(DRUG("", "敏感", "敏感"), DRUG("", "<=1", "S")));
    assert_true(improves(DRUG("", "", "S"), DRUG("", "<=1", "S")));
    assert_true(improves(DRUG("CUL", "<=1", "S"), DRUG("", "<=1", "S")));
    assert_false(improves(DRUG("", "", "S"), DRUG("", ">=64", "R")));
    assert_false(improves(DRUG("CUL", "<=1", "S"), DRUG("", "2", "S")));
}

/* Each reading is given by its value, note and flag. */
static bool
is_better_reading(const char *const then[3], const char *const now[3])
{
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item items[2] = {HR__ITEM__INIT, HR__ITEM__INIT};
    for (size_t i = 0; i < 2; i++) {
        char **texts = (char **)(uintptr_t)(i == 0 ? then : now);
        items[i].value = texts[0];
        items[i].note = texts[1];
        items[i].flags = &texts[2];
        items[i].n_flags = 1;
    }
    return rereading_improves(NULL, &(struct result){&report, &items[1]},
                              &(struct result){&report, &items[0]});
}

static void
test_a_count_or_an_uncertainty_becomes_a_note_without_a_recall(void **state)
{
    (void)state;
    assert_true(is_better_reading(DRUG(">10^5", "MIC: 4", "S"), DRUG("4", "量: >10^5", "S")));
    assert_false(is_better_reading(DRUG(">10^5", "MIC: 4", "S"), DRUG("8", "量: >10^5", "S")));
    assert_false(is_better_reading(DRUG("2", "", "S"), DRUG("S", "", "S")));
    assert_true(is_better_reading(DRUG("6.9 ± 0.2", "", "H"), DRUG("6.9", "± 0.2", "H")));
    assert_false(is_better_reading(DRUG("6.9 ± 0.2", "", "H"), DRUG("6", "± 0.2", "H")));
}

/* A reading is given by its value, findings and conclusion. */
static struct result
narrative_read(const char *const texts[3], Hr__Report *report, Hr__Item *item)
{
    hr__report__init(report);
    hr__item__init(item);
    item->value_type = text_lend("report-text");
    item->value = text_lend(texts[0]);
    report->findings = text_lend(texts[1]);
    report->impression = text_lend(texts[2]);
    return (struct result){report, item};
}

#define GREW "大肠埃希菌生长"
#define ADVICE "请结合临床"

static void
test_another_choice_between_the_same_texts_is_no_new_result(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *then[3], *now[3];
        bool is_same;
    } rows[] = {
        {"the findings are chosen now", {ADVICE, GREW, ADVICE}, {GREW, GREW, ADVICE}, true},
        {"the conclusion is chosen now", {GREW, GREW, ADVICE}, {ADVICE, GREW, ADVICE}, true},
        {"the findings are new", {ADVICE, "无菌生长", ADVICE}, {GREW, GREW, ADVICE}, false},
        {"the conclusion is new", {GREW, GREW, ADVICE}, {"污染", GREW, "污染"}, false},
        {"the value is a third text", {ADVICE, GREW, ADVICE}, {"阴性", GREW, ADVICE}, false},
        {"the rules for a repeat judge an equal value",
         {GREW, GREW, GREW},
         {GREW, GREW, GREW},
         false}};
    FOR_ROWS (rows) {
        Hr__Report reports[2];
        Hr__Item items[2];
        const struct result stands = narrative_read(row->then, &reports[0], &items[0]);
        const struct result said = narrative_read(row->now, &reports[1], &items[1]);
        assert_row(rereading_is_same(&said, &stands, VERSION_SAME), row->is_same);

        /* A report that is issued again or newly restricted is always news. */
        reports[1].reported_at = text_lend("2024-03-30T09:00:00+08:00");
        assert_row(rereading_is_same(&said, &stands, VERSION_NEWER), false);
        reports[1].held = true;
        assert_row(rereading_is_same(&said, &stands, VERSION_SAME), false);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_another_choice_between_the_same_texts_is_no_new_result),
        cmocka_unit_test(test_a_count_or_an_uncertainty_becomes_a_note_without_a_recall),
        cmocka_unit_test(test_only_the_senders_own_changes_count),
        cmocka_unit_test(test_a_drug_gains_its_mic_or_loses_a_code_without_a_recall)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
