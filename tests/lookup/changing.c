/* Goal: the departments whose patients change within days are known by code or name, and a
 * child by her card, her stated birth or a report.
 * Method: two tables, in which today is 15 January 2027.  The expectations are model-labelled.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/changing.h"
#include "tests/lookup/studies.h"
#include "tests/whole/rows.h"

static void
a_department_is_known_by_its_code_or_name(void **)
{
    static const struct {
        const char *situation, *code, *name;
        bool is_changing;
    } rows[] = {
        {"nothing is stated", "", "", false},
        {"cardiology", "03.04", "心血管内科", false},
        {"obstetrics by its code", "05.02", "", true},
        {"haematology by its code", "03.05", "三病区", true},
        {"a word inside the name", "", "东院儿科门诊", true},
        {"wide letters", "", "ＰＩＣＵ", true},
        {"dialysis", "", "血液透析中心", false},
        {"dialysis and oncology", "", "血液净化与肿瘤科", true},
    };
    FOR_ROWS (rows) {
        assert_row(changing_department(row->code, row->name), row->is_changing);
    }
}

/* "born:" is the birth that the question states, and "report:" that of yesterday's report. */
static void
age_group(const char *given)
{
    char *words = phrase_copy(given);
    Hr__Patient patient = HR__PATIENT__INIT;
    patient.birth_date = phrase_take_text(words, "report:");
    Hr__Report *report = phrase_report("K=4");
    report->patient = &patient;

    struct lookup_leaf leaf = {.report = report, .in_doubt = phrase_take(words, "other-name")};
    struct lookup_result result = {.item = phrase_take(words, "closed") ? NULL : *report->items,
                                   .examined_ms = (FIXTURE_NOW - INT64_C(86400)) * 1000};
    const char *born = phrase_take_text(words, "born:");
    struct lookup *lookup = report_alloc(phrase_memory, sizeof *lookup);
    lookup->question =
        (struct lookup_question){.type = phrase_take(words, "card") ? "RI" : "PP",
                                 .value = phrase_take_text(words, "number:"),
                                 .birth_date = born[0] == '\0' ? NULL : born,
                                 .at_s = FIXTURE_NOW};
    lookup->leaves = &leaf;
    lookup->results = &result;
    lookup->result_count = 1;
    see_word(changing_patient_is_child(lookup) ? "child" : "adult");
}

#define CARD(birth) "card number:110105" birth "0020"

static void
a_child_is_under_fourteen_today(void **)
{
    static const struct phrase_row rows[] = {
        {"she is six", CARD("20200630"), "child"},
        {"she is forty", CARD("19861231"), "adult"},
        {"she turns 14 tomorrow", CARD("20130116"), "child"},
        {"she does today", CARD("20130115"), "adult"},
        {"she does next month", CARD("20130201"), "child"},
        {"she did last month", CARD("20121231"), "adult"},
        {"the card outweighs the rest", CARD("19861231") " born:2020 report:2020-06-30",
         "adult"},
        {"a passport's digits are no date", "number:110105202006300020", "adult"},
        {"an old card has other digits", "card number:110105202006300", "adult"},
        {"her birth is stated", "born:20200630", "child"},
        {"only its year is", "born:2013", "child"},
        {"only its month is", "born:201301", "child"},
        {"a report states it", "report:2020-06-30", "child"},
        {"it is an adult's", "report:1986-12-31", "adult"},
        {"it may be another patient's", "report:2020-06-30 other-name", "adult"},
        {"it was not opened", "report:2020-06-30 closed", "adult"},
    };
    assert_phrases(rows, age_group);
}

static void
a_birthday_earlier_in_this_year_has_ended_childhood(void **)
{
    static struct lookup lookup;
    lookup.question = (struct lookup_question){.type = "PP",
                                               .value = "E12345678",
                                               .birth_date = "20130131",
                                               .at_s = FIXTURE_NOW + 31 * 86400};
    assert_false(changing_patient_is_child(&lookup));
    lookup.question.birth_date = "2013";
    assert_true(changing_patient_is_child(&lookup));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_department_is_known_by_its_code_or_name),
        cmocka_unit_test(a_child_is_under_fourteen_today),
        cmocka_unit_test(a_birthday_earlier_in_this_year_has_ended_childhood),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
