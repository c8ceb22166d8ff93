/* Goal: two spellings of one blood group agree, two groups never do, and each caution covers
 * its tests.  Method: tables; the spellings are model-written. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/cautions.h"
#include "node/results/clinical/row.h"
#include "tests/whole/phrases.h"

static void
each_spelling_gives_its_group(void **state)
{
    (void)state;
    static const struct {
        const char *code, *spellings;
        uint32_t traits;
    } rows[] = {{"LAB.ABO", "A|A型|Ａ 型|a|“A”型|Blood group A|ABO血型:A|A2亚型|A(+)", BLOOD_A},
                {"LAB.ABO", "B|Type B|正定型B 反定型B|B型(抗A-)", BLOOD_B},
                {"LAB.ABO", "AB|AB型|A2B", BLOOD_AB},
                {"LAB.ABO", "O|0型|Group O", BLOOD_O},
                {"LAB.ABO", "正定型A 反定型O", BLOOD_A | BLOOD_O},
                {"LAB.ABO", "O型RH阴性|O(+) Rh(D)-", BLOOD_O | BLOOD_RHD_NEGATIVE},
                {"LAB.ABO", "正反定型不符|待定 Rh阳性|N/A|Abnormal|Other", BLOOD_UNUSUAL},
                {"LAB.RHD", "阳性|+|＋|阳性(+)|Rh-D(+)|Rh-positive|POS|4+", BLOOD_RHD_POSITIVE},
                {"LAB.RHD", "阴性|-|（－）|RhD-|Rh-negative", BLOOD_RHD_NEGATIVE},
                {"LAB.ABO_RH", "B+|BPos|B型Rh(D)阳性|B-Rh+|B RhD positive",
                 BLOOD_B | BLOOD_RHD_POSITIVE},
                {"LAB.ABO_RH", "AB-|AB型 RH阴性|AB Neg", BLOOD_AB | BLOOD_RHD_NEGATIVE},
                {"LAB.ABO_RH", "B AntiRhPos", BLOOD_B}, /* An unknown word states no group. */
                {"LAB.U.HCG", "阳性|-", 0}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        for (struct view rest = text_view(rows[i].spellings); rest.count > 0;) {
            char value[100];
            text_show(clinical_cut(&rest, '|'), value, sizeof value);
            const Hr__Item item = {.code = text_lend(rows[i].code), .value = value};
            const uint32_t traits = caution_blood_traits(&item, RATING_UNRATED);
            if (traits != rows[i].traits) {
                fail_msg("%s gives %#x", value, traits);
            }
        }
    }
}

static void
only_a_system_that_both_state_can_differ(void **state)
{
    (void)state;
    assert_true(caution_groups_differ(BLOOD_A, BLOOD_AB));
    assert_true(caution_groups_differ(BLOOD_A | BLOOD_RHD_POSITIVE, BLOOD_RHD_NEGATIVE));
    assert_false(caution_groups_differ(BLOOD_A | BLOOD_RHD_POSITIVE, BLOOD_A));
    assert_false(caution_groups_differ(BLOOD_A, BLOOD_UNUSUAL));
    assert_false(caution_groups_differ(BLOOD_UNUSUAL, BLOOD_A));
}

static void
cautions(const char *given)
{
    const Hr__Report *report = phrase_report(given);
    const Hr__Item *item = report->items[0];
    if (caution_needs_judgement(report, item)) {
        see_word("judged");
    }
    if (caution_needs_history(item->code)) {
        see_word("history");
    }
    if (caution_blood_traits(item, value_assess(NULL, report, item).rating) == BLOOD_UNUSUAL) {
        see_word("unusual");
    }
}

static void
a_normal_value_does_not_make_every_test_safe_to_drop(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an adult's potassium", "K=4.2", ""},
        {"a newborn's bilirubin", "TBIL=15 name:新生儿总胆红素", "judged"},
        {"a pregnancy test", "U.HCG=阴性", "judged"},
        {"a crossmatch", "CROSSMATCH=相合", "judged"},
        {"an ABO group", "ABO=A", "judged history"},
        {"an RhD group", "RHD=阳性", "judged history"},
        {"an ABO group in the row of RhD", "RHD=A", "judged history unusual"},
        {"a negative antibody screen", "AB_SCREEN=阴性", "judged history"},
        {"an unclear one", "AB_SCREEN=可疑", "judged history unusual"},
        {"a positive one with a normal flag", "AB_SCREEN=阳性 flag:N",
         "judged history unusual"},
    };
    assert_phrases(rows, cautions);

    /* However a positive screen comes to be rated, it stays unusual. */
    const Hr__Item screen = {.code = text_of("LAB.AB_SCREEN"), .value = text_of("阳性")};
    assert_int_equal(caution_blood_traits(&screen, RATING_NORMAL), BLOOD_UNUSUAL);
}

static void
a_critical_creatinine_endangers_potassium(void **state)
{
    (void)state;
    assert_true(caution_endangers("LAB.CREA", "LAB.K"));
    assert_false(caution_endangers("LAB.CREA", "LAB.TSH"));
    assert_false(caution_endangers("LAB.ALT", "LAB.K"));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_spelling_gives_its_group),
        cmocka_unit_test(only_a_system_that_both_state_can_differ),
        cmocka_unit_test(a_normal_value_does_not_make_every_test_safe_to_drop),
        cmocka_unit_test(a_critical_creatinine_endangers_potassium),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
