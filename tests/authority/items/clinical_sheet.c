/* Goal: an edited clinical table changes exactly what was edited, and a mistake is refused.
 * Method: the exported table and small sheets are read back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/oversight/authority/items/clinical_sheet.h"
#include "node/results/clinical/review.h"
#include "node/results/clinical/row.h"
#include "tests/whole/rows.h"

#define HEADINGS                                                                               \
    "code,kind,unit,other_units,plausible_low,plausible_high,usual_low,usual_high,days,"       \
    "family,"                                                                                  \
    "same_as,until_age_days,specimen,critical_low,critical_high,source,change_rise,"           \
    "change_fall,change_days\n"
#define POTASSIUM "LAB.K,number,mmol/L,,1,12,,,3,,,,,3,5.8,network,,,\n"
#define WIDER_POTASSIUM "LAB.K,number,mmol/L,,1,12,,,3,,,,,3,6.5,network,,,\n"
#define FURTHER(age, specimen, limits)                                                         \
    "LAB.K,,,,,,,,,,," age "," specimen "," limits ",network,,,\n"

static struct policy_set *set;

/* Return the network's new rows, or the error. */
static const char *
apply(const char *csv, const char *rows_before)
{
    static char text[CLINICAL_ERROR_CHARS];
    struct sheet sheet;
    char *rows = NULL;
    assert_int_equal(sheet_read(text_view(csv), "sheet", &sheet, text, sizeof text), STATUS_OK);
    if (clinical_sheet_read(&sheet, text_view(rows_before), set, &rows, text) == STATUS_OK) {
        snprintf(text, sizeof text, "%s", rows);
    }
    free(rows);
    sheet_free(&sheet);
    return text;
}

static void
an_unedited_export_changes_nothing_in_either_language(void **state)
{
    (void)state;
    for (int english = 0; english < 2; english++) {
        struct page built_in = {0}, own = {0};
        (void)words_speak(english != 0);
        clinical_sheet_write(text_view(""), set, &built_in);
        clinical_sheet_write(text_view(POTASSIUM), set, &own);
        assert_string_equal(apply(built_in.bytes, POTASSIUM), "");
        assert_string_equal(apply(own.bytes, ""), POTASSIUM);
        free(built_in.bytes);
        free(own.bytes);
    }
}

static void
rows_are_merged_and_mistakes_are_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"LAB.LI,定量,mmol/L,,,,,,1,,,,,,1.50,\"a,b\"",
         POTASSIUM "LAB.LI,number,mmol/L,,,,,,1,,,,,,1.5,a;b,,,\n"},
        {"LAB.HGB,number,g/L,,,,,,3,,,,,,,", "network,,20,7\n"},
        {"LAB.K,,,,,,,,,,,365,,,6,\nLAB.K,,,,,,,,,,,28,,,7,\n" POTASSIUM,
         POTASSIUM "LAB.K,,,,,,,,,,,28,"},
        {"LAB.KK,number,mmol/L,,,,,,3,,,,,,,", "row 2, column code"},
        {"LAB.K,number,mmo,,,,,,3,,,,,,,", "column unit"},
        {"LAB.K,number,mmol/L,mg/dL=x,,,,,3,,,,,,,", "column other_units"},
        {"LAB.K,number,mmol/L,,,,,,,,,,,,,", "column days"},
        {"LAB.K,number,mmol/L,,,,,,3,,,,,<2.8,,", "only the number"},
        {"LAB.K,number,mmol/L,,,,,,3,,,,,6,3,", "above the lower"},
        {"LAB.K,number,mmol/L,,1,12,,,3,,,,,2.8,62,", "outside the plausible range"},
        {"LAB.K,,,,,,,,,,,28,,3,7,", "also needs a row"},
        {POTASSIUM "LAB.K,,,,,,,,1,,,28,,3,7,", "only critical limits"},
        {POTASSIUM POTASSIUM, "another row"}};
    (void)words_speak(true);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char csv[600];
        snprintf(csv, sizeof csv,
                 "code,kind,unit,other_units,plausible_low,plausible_high,usual_low,usual_high,"
                 "days,family,same_as,"
                 "until_age_days,specimen,critical_low,critical_high,source\n%s",
                 cases[i][0]);
        const char *got = apply(csv, POTASSIUM);
        if (strstr(got, cases[i][1]) == NULL) {
            fail_msg("%s gives %s", cases[i][0], got);
        }
    }
}

/* Return the built-in table with one source in all rows, and without the rows of one item. */
static char *
table_with_source(const char *source, const char *omitted)
{
    struct page csv = {0};
    struct clinical_row row;
    page_put(&csv, "%s", HEADINGS);
    for (struct view rest = clinical_built_in_rows; clinical_next_row(&rest, &row);) {
        row.cells[CLINICAL_SOURCE] = text_view(source);
        for (size_t i = 0; i < CLINICAL_COLUMNS && !text_is(row.cells[CLINICAL_CODE], omitted);
             i++) {
            page_put(&csv, "%.*s%c", (int)row.cells[i].count, (const char *)row.cells[i].bytes,
                     i + 1 < CLINICAL_COLUMNS ? ',' : '\n');
        }
    }
    return page_take(&csv);
}

static void
only_a_whole_reviewed_table_gets_the_mark(void **state)
{
    (void)state;
    static const struct {
        const char *source, *omitted;
        bool is_marked;
    } cases[] = {{"已审核", "", true},
                 {"Reviewed in January", "", true},
                 {"未审核", "", false},
                 {"not reviewed", "", false},
                 {"已审核", "LAB.K", false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *csv = table_with_source(cases[i].source, cases[i].omitted);
        assert_int_equal(clinical_is_reviewed(text_view(apply(csv, ""))), cases[i].is_marked);
        free(csv);
    }
}

static void
the_mark_lasts_until_a_row_changes(void **state)
{
    (void)state;
    char *csv = table_with_source("已审核", ""), *mark = strdup(apply(csv, ""));
    assert_int_equal(strlen(mark), strlen(",reviewed,\n") + 64);

    struct page exported = {0}, forged = {0};
    clinical_sheet_write(text_view(mark), set, &exported);
    assert_string_equal(apply(exported.bytes, mark), mark);
    assert_string_equal(apply(HEADINGS POTASSIUM, mark), POTASSIUM);

    page_put(&forged, "%s%s", mark, POTASSIUM);
    assert_false(clinical_is_reviewed(text_view(forged.bytes)));
    free(forged.bytes);
    free(exported.bytes);
    free(mark);
    free(csv);
}

static void
a_removed_or_widened_limit_is_named_as_a_lost_alarm(void **state)
{
    static const char *const cases[][2] = {
        {"LAB.AFB,either,,,,,,,3,,,,,,,network,,,\n" POTASSIUM, "Results of "},
        {"LAB.K,number,mmol/L,,1,12,,,3,,,,,3,,network,,,\n",
         "Some results of Potassium (LAB.K) no longer raise an alarm"},
        {POTASSIUM "LAB.K,,,,,,,,,,,28,,,7,network,,,\n", "Some results of Potassium"},
        {POTASSIUM "LAB.K,,,,,,,,,,,28,,2,7,network,,,\n", "Some results of Potassium"},
        {POTASSIUM "LAB.K,,,,,,,,,,,28,,3,5.8,network,,,\n", ""},
        {"LAB.K,number,mmol/L,,1,12,,,3,,,,,3,6.5,network,,,\n", "Some results of Potassium"},
        {"LAB.K,number,mmol/L,,1,12,,,3,,,,,2.5,5.8,network,,,\n", "Some results of Potassium"},
        {"LAB.K,number,mmol/L,,1,12,,,3,,,,,3.2,5.6,network,,,\n", ""}};
    (void)state;
    (void)words_speak(true);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct page said = {0};
        clinical_sheet_lost_alarms(text_view(POTASSIUM), text_view(cases[i][0]), set, &said);
        assert_int_equal(said.size == 0, cases[i][1][0] == '\0');
        assert_true(said.size == 0 || text_begins(text_view(said.bytes), cases[i][1]));
        free(said.bytes);
    }
}

static void
each_age_and_specimen_is_compared_by_the_row_that_applies_to_it(void **state)
{
    static const struct {
        const char *situation, *before, *after;
        bool is_lost;
    } rows[] = {
        {"only adults lose", POTASSIUM FURTHER("28", "", "2,7"),
         WIDER_POTASSIUM FURTHER("28", "", "2,7"), true},
        {"only other specimens lose", POTASSIUM FURTHER("", "venous", "2,7"),
         WIDER_POTASSIUM FURTHER("", "venous", "2,7"), true},
        {"a specimen gets wider limits", POTASSIUM, POTASSIUM FURTHER("", "venous", "2,7"),
         true},
        {"a specimen repeats the limits of its age", POTASSIUM FURTHER("28", "", "2,7"),
         POTASSIUM FURTHER("28", "venous", "2,7") FURTHER("28", "", "2,7"), false},
        {"a narrower row is removed", POTASSIUM FURTHER("28", "", "3.2,5.6"), POTASSIUM, true}};
    (void)state;
    FOR_ROWS (rows) {
        struct page said = {0};
        clinical_sheet_lost_alarms(text_view(row->before), text_view(row->after), set, &said);
        assert_row(said.size > 0, row->is_lost);
        free(said.bytes);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_unedited_export_changes_nothing_in_either_language),
        cmocka_unit_test(only_a_whole_reviewed_table_gets_the_mark),
        cmocka_unit_test(the_mark_lasts_until_a_row_changes),
        cmocka_unit_test(a_removed_or_widened_limit_is_named_as_a_lost_alarm),
        cmocka_unit_test(each_age_and_specimen_is_compared_by_the_row_that_applies_to_it),
        cmocka_unit_test(rows_are_merged_and_mistakes_are_named)};
    set = policy_set_load_catalog();
    int failed = cmocka_run_group_tests(tests, NULL, NULL) != 0;
    policy_set_free(set);
    return failed;
}
