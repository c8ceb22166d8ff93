/* Goal: a value is critical if it is at or beyond the limit for the patient's age and specimen,
 * and a change counts if it reaches its limit, as "The clinical table" in the manual promises.
 * Method: tables of results, whose limits come from policy/catalog/clinical.csv. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/clinical/sample.h"

struct alarm {
    const char *situation;
    struct stated stated;
    bool reaches;
};

static void
check_alarm(const struct alarm *row)
{
    const struct sample *s = sample_of(&row->stated);
    assert_row(clinical_reaches_limit(&s->item, &s->report, &s->result), row->reaches);
}

/* The limits are 2.8 and 6.2 mmol/L for potassium, 2.8 and 22.2 mmol/L for glucose, 18 and 60 %
 * for the hematocrit, and 50 and 1000 for platelets. */
static void
a_number_is_critical_at_or_beyond_a_limit(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"potassium at the low limit", {RESULT("LAB.K", "2.8", "mmol/L")}, true},
        {"potassium just above it", {RESULT("LAB.K", "2.81", "mmol/L")}, false},
        {"potassium just below the high limit", {RESULT("LAB.K", "6.19", "mmol/L")}, false},
        {"potassium at the high limit", {RESULT("LAB.K", "6.2", "mmol/L")}, true},
        {"the same in micromoles", {RESULT("LAB.K", "6200", "umol/L")}, true},
        {"glucose of 5 mmol/L in mg/dL", {RESULT("LAB.GLU", "90", "mg/dL")}, false},
        {"glucose of 1.1 mmol/L in mg/dL", {RESULT("LAB.GLU", "20", "mg/dL")}, true},
        {"the unit stands in the value", {RESULT("LAB.GLU", "20 mg/dL", "")}, true},
        {"the unit is missing", {RESULT("LAB.K", "7", "")}, true},
        {"the unit is misspelt", {RESULT("LAB.K", "7", "mmo1/L")}, true},
        {"a normal value in a misspelt unit", {RESULT("LAB.K", "4", "mmo1/L")}, false},
        {"the unit is of another test", {RESULT("LAB.K", "40", "mmol/24h")}, false},
        {"few platelets in giga per small litre", {RESULT("LAB.PLT", "12", "G/l")}, true},
        {"enough platelets in that unit", {RESULT("LAB.PLT", "200", "G/l")}, false},
        {"a normal hematocrit as a fraction", {RESULT("LAB.HCT", "0.42", "")}, false},
        {"a high hematocrit as a fraction", {RESULT("LAB.HCT", "0.65", "")}, true},
        {"a normal hematocrit without its sign", {RESULT("LAB.HCT", "42", "")}, false},
        {"a stated percentage is no fraction", {RESULT("LAB.HCT", "0.42", "%")}, true},
        {"glucose is never a fraction", {RESULT("LAB.GLU", "0.05", "")}, true},
        {"below the meter's range", {RESULT("LAB.GLU", "<1.1", "mmol/L")}, true},
        {"above the meter's range", {RESULT("LAB.GLU", ">33.3", "mmol/L")}, true},
        {"only known to exceed a low number", {RESULT("LAB.PLT", ">20", "10^9/L")}, false},
        {"only known to be under a high number", {RESULT("LAB.TNI", "<1", "ng/mL")}, false},
        {"an item without limits", {RESULT("LAB.TC", "20", "mmol/L")}, false}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

#define PT_WITHOUT_LIMITS "LAB.PT,number,s,,5,320,9,14,7,coagulation,,,,,\n"

static void
a_value_with_words_is_critical_if_a_plausible_reading_is(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"the meter shows HI", {RESULT("LAB.GLU", "HI", "mmol/L")}, true},
        {"the meter shows Lo", {RESULT("LAB.GLU", "Lo", "mmol/L")}, true},
        {"HI where only a low value is dangerous", {RESULT("LAB.ALB", "HI", "g/L")}, false},
        {"LO where only a high value is dangerous", {RESULT("LAB.ALT", "LO", "U/L")}, false},
        {"it cannot be measured", {RESULT("LAB.APTT", "测不出", "s")}, true},
        {"the specimen explains that", {RESULT("LAB.K", "溶血，测不出", "")}, false},
        {"that test has no limits", {RESULT("LAB.FERR", "测不出", "")}, false},
        {"above the range", {RESULT("LAB.GLU", "高于检测上限", "")}, true},
        {"a full field in spinal fluid", {RESULT("LAB.CSF.WBC", "满视野", "")}, true},
        {"a full field in urine", {RESULT("LAB.USED.WBC", "满视野", "")}, false},
        {"below the range", {RESULT("LAB.GLU", "低于检测下限", "")}, true},
        {"below it where only a high value is dangerous",
         {RESULT("LAB.ALT", "低于检测下限", "")},
         false},
        {"the plasma does not clot", {RESULT("LAB.PT", "不凝", "s")}, true},
        {"the network gives clotting no limit",
         {RESULT("LAB.PT", "不凝", "s"), .network_rows = PT_WITHOUT_LIMITS},
         false},
        {"the tube for a clotting test is short", {RESULT("LAB.PT", "量不足", "s")}, false},
        {"the tube for serum has not clotted", {RESULT("LAB.K", "未凝固", "mmol/L")}, false},
        {"a remark that begins with a digit", {RESULT("LAB.K", "2号管溶血", "")}, false},
        {"a high value was rechecked", {RESULT("LAB.K", "7.5(已复查)", "mmol/L")}, true},
        {"a normal value was rechecked", {RESULT("LAB.K", "4.5(已复查)", "mmol/L")}, false},
        {"the remark has a comma", {RESULT("LAB.K", "7.5(已复查,已电告)", "mmol/L")}, true},
        {"a comma that parts thousands", {RESULT("LAB.CREA", "1,120", "umol/L")}, true},
        {"a comma that marks decimals", {RESULT("LAB.K", "2,500", "mmol/L")}, true},
        {"only the impossible reading is high", {RESULT("LAB.K", "4,100", "mmol/L")}, false},
        {"a grade where a number is due", {RESULT("LAB.K", "阳性", "")}, false}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

static void
pages_of_text_are_critical_only_behind_a_critical_number(void **state)
{
    (void)state;
    static char pages[64 * 1024];
    memset(pages, 'a', sizeof pages - 1);
    pages[sizeof pages - 3] = ',';
    check_alarm(&(struct alarm){"a document", {RESULT("LAB.K", pages, "mmol/L")}, false});
    memcpy(pages, "7.5(", strlen("7.5("));
    check_alarm(&(struct alarm){"a long remark", {RESULT("LAB.K", pages, "mmol/L")}, true});
}

#define BLOOD_CULTURE(its_value) RESULT("LAB.BACT.CULT.BLOOD", its_value, "")

static void
growth_in_blood_is_critical(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"the bottle is positive", {BLOOD_CULTURE("阳性")}, true},
        {"nothing grew", {BLOOD_CULTURE("无细菌生长")}, false},
        {"only the second bottle grew", {BLOOD_CULTURE("需氧瓶阴性，厌氧瓶阳性")}, true},
        {"a rare name in the organism's field",
         {BLOOD_CULTURE("Rothia mucilaginosa"), .organism = "Rothia mucilaginosa"},
         true},
        {"no growth in the organism's field",
         {BLOOD_CULTURE("无细菌生长"), .organism = "无细菌生长"},
         false},
        {"a remark that names no organism", {BLOOD_CULTURE("标本已接收")}, false},
        {"a cryptococcal titre", {RESULT("LAB.CSF.CRAG", "1:160", "")}, true},
        {"a titre beyond the last dilution",
         {RESULT("LAB.CSF.CRAG", "滴度≥1：2560", "")},
         true},
        {"a titre follows a negative stain",
         {RESULT("LAB.CSF.CRAG", "墨汁染色阴性，荚膜抗原1:160", "")},
         true},
        {"only a space parts a titre from a denial",
         {RESULT("LAB.CSF.CRAG", "墨汁阴性 1:160", "")},
         true},
        {"the antigen has a concentration", {RESULT("LAB.CSF.CRAG", "25", "ng/mL")}, true},
        {"it is below the limit of detection", {RESULT("LAB.CSF.CRAG", "<5", "ng/mL")}, false},
        {"no parasite was counted", {RESULT("LAB.MALARIA", "0", "")}, false},
        {"an abbreviation that no list has", {BLOOD_CULTURE("MRSA")}, true},
        {"a drug's rating under the culture's code", {BLOOD_CULTURE("敏感")}, false},
        {"ascites", {RESULT("LAB.BACT.CULT.ASCITES", "大肠埃希菌", "")}, true},
        {"an acid-fast smear", {RESULT("LAB.AFB", "2+", "")}, true},
        {"a joint's fluid",
         {RESULT("LAB.BACT.CULT.FLUID", "MRSA", ""), .specimen = "关节液"},
         true},
        {"urine under that item",
         {RESULT("LAB.BACT.CULT.FLUID", "MRSA", ""), .specimen = "尿液"},
         false},
        {"a wound's drain",
         {RESULT("LAB.BACT.CULT.DRAIN", "MRSA", ""), .specimen = "引流液"},
         false},
        {"a ventricle's drain",
         {RESULT("LAB.BACT.CULT.DRAIN", "MRSA", ""), .specimen = "脑室引流液"},
         true},
        {"no dilution reacted", {RESULT("LAB.CSF.CRAG", "<1:2", "")}, false},
        {"the tested dilution is negative", {RESULT("LAB.CSF.CRAG", "1:2阴性", "")}, false},
        {"the titre is missing", {RESULT("LAB.CSF.CRAG", "滴度：", "")}, true},
        {"a time of day is no titre", {BLOOD_CULTURE("11:30已接收")}, false},
        {"malaria parasites were seen", {RESULT("LAB.MALARIA", "查见疟原虫", "")}, true}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

/* Creatinine is critical from 133 umol/L up to 28 days of age, from 336 up to 14 years, and
 * from 654 afterwards. */
#define CREATININE(its_value) RESULT("LAB.CREA", its_value, "umol/L")

static void
the_age_at_the_examination_chooses_the_limit(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"a baby of 28 days", {CREATININE("140"), .born = "2024-03-02"}, true},
        {"a baby of 29 days", {CREATININE("140"), .born = "2024-03-01"}, false},
        {"a child at its own limit", {CREATININE("336"), .born = "2016-01-01"}, true},
        {"an adult at a child's limit", {CREATININE("336"), .born = "1980-01-01"}, false},
        {"an unknown age at a child's limit", {CREATININE("336")}, false},
        {"an unknown age at an adult's limit", {CREATININE("654")}, true},
        {"a report without a patient", {CREATININE("336"), .lacks_patient = true}, false},
        {"a birth after the examination", {CREATININE("336"), .born = "2049-12-31"}, false},
        {"no time of examination",
         {CREATININE("336"), .born = "2024-03-29", .examined = ""},
         false},
        {"only the card tells the age", {CREATININE("140"), .card = CARD_OF_BABY}, true},
        {"the report has the year of birth, and the card the day",
         {CREATININE("140"), .born = "2024", .card = CARD_OF_BABY},
         true},
        {"the report has the month of birth, and the card the day",
         {CREATININE("140"), .born = "2024-03", .card = CARD_OF_BABY},
         true},
        {"the report has a placeholder, and the card the day",
         {CREATININE("140"), .born = "1900-01-01", .card = CARD_OF_BABY},
         true},
        {"only a child's year of birth is known", {CREATININE("336"), .born = "2016"}, true},
        {"a baby is filed under its mother's card",
         {CREATININE("140"), .born = "2024-03-29", .card = CARD_OF_WOMAN},
         true},
        {"a visit number looks like a baby's card",
         {CREATININE("140"), .card = CARD_OF_BABY, .card_type = "VN"},
         false},
        {"a card number is cut short", {CREATININE("140"), .card = "11010520240329"}, false}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

#define ADULT .born = "1980-01-01"
#define BABY_OF_28_DAYS .born = "2024-03-02"
#define SPINAL_CELLS(its_value, its_unit) RESULT("LAB.CSF.WBC", its_value, its_unit)

/* The limits lie within the range of tests/clinical/published.csv. */
static void
a_published_danger_is_critical_and_an_ordinary_value_is_not(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"meningitis", {SPINAL_CELLS("2000", "10^6/L")}, true},
        {"the limit per microlitre", {SPINAL_CELLS("100", "个/μL")}, true},
        {"the limit as an analyzer prints it", {SPINAL_CELLS("0.100", "10^9/L")}, true},
        {"the limit per litre", {SPINAL_CELLS("1.0E+08", "/L")}, true},
        {"normal spinal fluid per litre", {SPINAL_CELLS("5000000", "/L")}, false},
        {"a newborn's spinal fluid", {SPINAL_CELLS("30", "10^6/L"), BABY_OF_28_DAYS}, false},
        {"an adult's blast", {RESULT("LAB.BLAST.PCT", "1", "%"), ADULT}, true},
        {"no blast was counted", {RESULT("LAB.BLAST.PCT", "<1", "%"), ADULT}, false},
        {"a newborn's few blasts", {RESULT("LAB.BLAST.PCT", "4", "%"), BABY_OF_28_DAYS}, false},
        {"a newborn's many blasts", {RESULT("LAB.BLAST.PCT", "5", "%"), BABY_OF_28_DAYS}, true},
        {"toxic lithium", {RESULT("LAB.LI", "1.5", "mmol/L")}, true},
        {"lithium in acute treatment", {RESULT("LAB.LI", "1.4", "mmol/L")}, false},
        {"an adult's jaundice", {RESULT("LAB.TBIL", "257", "umol/L"), ADULT}, true},
        {"a newborn's jaundice", {RESULT("LAB.TBIL", "300", "umol/L"), BABY_OF_28_DAYS}, false},
        {"acute hepatitis", {RESULT("LAB.ALT", "500", "U/L")}, true},
        {"severe anemia", {RESULT("LAB.HCT", "18", "%")}, true},
        {"anemia under dialysis", {RESULT("LAB.HCT", "22", "%")}, false},
        {"a peak of ciclosporin", {RESULT("LAB.CICLOSPORIN", "1050", "ng/mL")}, false}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

/* Oxygen is critical up to 45 mmHg, in a newborn up to 37, and in venous blood never. */
#define OXYGEN(its_value) RESULT("LAB.BG.PO2", its_value, "mmHg")
#define OXYGEN_WITH_LOOSE_WORDS                                                                \
    "LAB.BG.PO2,number,mm[Hg],,3,760,,,1,,,,,45,\nLAB.BG.PO2,,,,,,,,,,,,静脉;; 脐血,,\n"

static void
the_specimen_chooses_the_limit(void **state)
{
    (void)state;
    static const struct alarm rows[] = {
        {"no specimen is stated", {OXYGEN("40")}, true},
        {"arterial blood", {OXYGEN("40"), .specimen = "动脉血"}, true},
        {"venous blood", {OXYGEN("40"), .specimen = "静脉血"}, false},
        {"venous blood in English", {OXYGEN("40"), .specimen = "Venous blood"}, false},
        {"the report states venous blood", {OXYGEN("40"), .report_specimen = "静脉血"}, false},
        {"only the title says venous", {OXYGEN("40"), .title = "静脉血气分析"}, false},
        {"the result's specimen outranks the report's",
         {OXYGEN("40"), .specimen = "动脉血", .report_specimen = "静脉血"},
         true},
        {"the specimen outranks the title",
         {OXYGEN("40"), .report_specimen = "动脉血", .title = "动静脉血气分析"},
         true},
        {"a newborn's arterial blood", {OXYGEN("35"), .born = "2024-03-29"}, true},
        {"the specimen outranks the age",
         {OXYGEN("35"), .born = "2024-03-29", .specimen = "静脉血"},
         false},
        {"a doubled semicolon does not match every specimen",
         {OXYGEN("40"), .specimen = "动脉血", .network_rows = OXYGEN_WITH_LOOSE_WORDS},
         true},
        {"a blank is no part of a network's word",
         {OXYGEN("40"), .specimen = "脐血", .network_rows = OXYGEN_WITH_LOOSE_WORDS},
         false}};
    FOR_ROWS (rows) {
        check_alarm(row);
    }
}

static void
a_newborn_is_known_by_its_age_or_else_by_the_test(void **state)
{
    (void)state;
    static const struct {
        const char *situation;
        struct stated stated;
        bool is_newborn;
        uint32_t days;
    } rows[] = {{"the day of birth", {.born = "2024-03-30"}, true, 1},
                {"27 days", {.born = "2024-03-03"}, true, 1},
                {"28 days", {.born = "2024-03-02"}, false, 1},
                {"29 days", {.born = "2024-03-01"}, false, 14},
                {"an unknown age", {.name = "总胆红素"}, false, 14},
                {"an unknown age in a test for newborns", {.name = "新生儿胆红素"}, true, 1},
                {"a mother in such a test",
                 {.name = "新生儿溶血筛查", .born = "1995-01-01"},
                 false,
                 14}};
    FOR_ROWS (rows) {
        const struct sample *s = sample_of(&row->stated);
        assert_row(clinical_is_newborn(&s->report, &s->result), row->is_newborn);
        assert_row(clinical_days_at_age(14, &s->report, &s->result), row->days);
    }
}

#define POTASSIUM_ROW(days, high)                                                              \
    "LAB.K,number,mmol/L,,1,12,3.5,5.3," days ",,,,,2.8," high "\n"
#define POTASSIUM_UNTIL(age, high) "LAB.K,,,,,,,,,,," age ",,2.8," high "\n"

static void
the_limits_shown_say_whether_the_network_changed_them(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *network_rows, *born, *high;
        bool is_of_network;
    } rows[] = {
        {"the network signed no rows", "", "", "6.2", false},
        {"a newborn under the built-in rows", "", "2024-03-29", "7", false},
        {"the network changed another item", PT_WITHOUT_LIMITS, "", "6.2", false},
        {"it changed only the days", POTASSIUM_ROW("3", "6.2") POTASSIUM_UNTIL("28", "7"), "",
         "6.2", false},
        {"it lowered the limit", POTASSIUM_ROW("7", "6") POTASSIUM_UNTIL("28", "7"), "", "6",
         true},
        {"it extended the newborns' age", POTASSIUM_ROW("7", "6.2") POTASSIUM_UNTIL("60", "7"),
         "2024-02-15", "7", true},
        {"it dropped the newborns' row", POTASSIUM_ROW("7", "6.2"), "2024-03-29", "6.2", true},
        {"it added a row for infants",
         POTASSIUM_ROW("7", "6.2") POTASSIUM_UNTIL("28", "7") POTASSIUM_UNTIL("365", "6.5"),
         "2024-01-01", "6.5", true}};
    FOR_ROWS (rows) {
        const struct sample *s = sample_of(&(struct stated){
            .code = "LAB.K", .born = row->born, .network_rows = row->network_rows});
        const struct critical_limits limits =
            clinical_limits(&s->table, &s->item, &s->report, &s->result);
        assert_row(text_is(limits.low, "2.8") && text_is(limits.unit, "mmol/L"), true);
        assert_row(text_is(limits.high, row->high), true);
        assert_row(limits.is_of_network, row->is_of_network);
        assert_row(clinical_has_own_limits(&s->table, "LAB.K"), row->is_of_network);
    }
}

static void
no_table_means_the_built_in_limits(void **state)
{
    (void)state;
    const struct sample *s = sample_of(&(struct stated){.code = "LAB.K"});
    const struct critical_limits limits =
        clinical_limits(NULL, &s->item, &s->report, &s->result);
    assert_true(text_is(limits.high, "6.2"));
    assert_false(limits.is_of_network);
    assert_false(clinical_has_own_limits(NULL, "LAB.K"));
}

/* Creatinine may rise by less than 26.5 umol/L, as in KDIGO's definition of kidney injury.
 * Hemoglobin may fall by less than 20 g/L, and platelets by less than 100. */
static void
a_change_counts_from_its_limit_between_comparable_values(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *code, *earlier, *earlier_unit, *later, *later_unit;
        double change;
    } rows[] = {{"a rise at the limit", "LAB.CREA", "70.1", "umol/L", "96.6", "umol/L", 26.5},
                {"a rise just under it", "LAB.CREA", "70.1", "umol/L", "96.5", "umol/L", 0},
                {"the kidneys recover", "LAB.CREA", "200", "umol/L", "80", "umol/L", 0},
                {"a fall at the limit", "LAB.HGB", "130", "g/L", "110", "g/L", -20},
                {"a fall just under it", "LAB.HGB", "130", "g/L", "111", "g/L", 0},
                {"a transfusion", "LAB.HGB", "70", "g/L", "110", "g/L", 0},
                {"a rise across two units", "LAB.CREA", "1", "mg/dL", "120", "umol/L", 31.6},
                {"a fall in a misspelt unit", "LAB.HGB", "130", "g/L", "100", "g/1L", -30},
                {"a fall without a unit", "LAB.HGB", "130", "", "100", "", -30},
                {"a remark that begins with a digit", "LAB.PLT", "200", "", "2号管凝集", "", 0},
                {"the unit is of another test", "LAB.PLT", "200", "10^9/L", "10", "fL", 0},
                {"an impossibly low value", "LAB.HGB", "130", "g/L", "1.3", "g/L", 0},
                {"an impossibly high value", "LAB.CREA", "80", "umol/L", "8800", "umol/L", 0}};
    FOR_ROWS (rows) {
        const Hr__Item earlier =
            sample_of(&(struct stated){RESULT(row->code, row->earlier, row->earlier_unit)})
                ->result;
        const struct sample *s =
            sample_of(&(struct stated){RESULT(row->code, row->later, row->later_unit)});
        const double change = clinical_change(&s->item, &earlier, &s->result);
        assert_row(llround(change * 1000), llround(row->change * 1000));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_number_is_critical_at_or_beyond_a_limit),
        cmocka_unit_test(a_value_with_words_is_critical_if_a_plausible_reading_is),
        cmocka_unit_test(pages_of_text_are_critical_only_behind_a_critical_number),
        cmocka_unit_test(growth_in_blood_is_critical),
        cmocka_unit_test(the_age_at_the_examination_chooses_the_limit),
        cmocka_unit_test(a_published_danger_is_critical_and_an_ordinary_value_is_not),
        cmocka_unit_test(the_specimen_chooses_the_limit),
        cmocka_unit_test(a_newborn_is_known_by_its_age_or_else_by_the_test),
        cmocka_unit_test(the_limits_shown_say_whether_the_network_changed_them),
        cmocka_unit_test(no_table_means_the_built_in_limits),
        cmocka_unit_test(a_change_counts_from_its_limit_between_comparable_values)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
