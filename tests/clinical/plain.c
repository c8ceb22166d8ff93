/* Goal: a text is quiet only if it plainly says that nothing was found, or nothing yet.
 * Method: tables of model-labelled wordings.  A seeded test then adds an invented organism,
 * which no list can know, to each quiet one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/results/clinical/finding.h"
#include "node/results/clinical/limits.h"
#include "tests/whole/rows.h"

#define COUNT_OF(list) (sizeof(list) / sizeof *(list))

static const char *const quiet[] = {"阴性",
                                    "阴",
                                    "(-)",
                                    "未见",
                                    "无菌生长",
                                    "三天无菌生长",
                                    "培养5天；无细菌生长",
                                    "经仪器监测120小时，无需氧菌及厌氧菌生长",
                                    "72h未见细菌生长，继续培养，如有细菌生长将另发报告",
                                    "需氧瓶：阴性；厌氧瓶：阴性。请结合临床",
                                    "细菌培养+药敏：未检出致病菌",
                                    "5天未报阳",
                                    "培养中",
                                    "细菌培养中",
                                    "11:30已接收",
                                    "真菌涂片：未见真菌孢子及菌丝",
                                    "白细胞2+，未找到细菌",
                                    "未见细菌，可见少量白细胞",
                                    "革兰染色未见革兰阴性杆菌",
                                    "抗酸杆菌涂片阴性",
                                    "未见抗酸阳性杆菌",
                                    "未找到抗酸杆菌/300视野",
                                    "未查见抗酸杆菌 (0条/300视野)",
                                    "0条/300视野",
                                    "抗酸杆菌：0条/300视野",
                                    "0条抗酸杆菌/300视野",
                                    "墨汁染色未见新型隐球菌",
                                    "隐球菌荚膜抗原：阴性",
                                    "<1:2",
                                    "1:2阴性",
                                    "隐球菌抗原滴度<1:2",
                                    "标本1：无菌生长",
                                    "培养中，如阳性将电话通知",
                                    "恶性疟、间日疟均阴性",
                                    "疟原虫(-)",
                                    "NO GROWTH.",
                                    "No growth after 5 days",
                                    "No organisms seen. WBC 2+ seen",
                                    "NO ACID FAST BACILLI SEEN ON DIRECT SMEAR."};

static void
a_plain_denial_is_quiet(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(quiet); i++) {
        if (!finding_is_nothing(text_view(quiet[i]))) {
            fail_msg("%s", quiet[i]);
        }
    }
    assert_true(finding_is_nothing(text_view("")));
    assert_true(finding_is_nothing(text_view("/")));
    /* A letter behind the text does not continue its last word. */
    assert_true(finding_is_nothing((struct view){(const uint8_t *)"negx", 3}));
}

static void
any_other_wording_is_not(void **state)
{
    (void)state;
    static const char *const texts[] = {"MRSA",
                                        "金葡",
                                        "阴沟",
                                        "＋",
                                        "阳",
                                        "考虑污染",
                                        "未知",
                                        "No growth; Hin",
                                        "金葡，无阳性对照",
                                        "未检出真菌，肺克",
                                        "需氧瓶：金葡；厌氧瓶：无细菌生长",
                                        "厌氧瓶阴性，需氧瓶铜绿",
                                        "未见细菌，形如真菌",
                                        "涂片未见细菌培养阳性",
                                        "有生长，待鉴定",
                                        "未分型沙门菌",
                                        "未鉴定菌",
                                        "无乳链球菌",
                                        "革兰阴性",
                                        "凝固酶阴性",
                                        "Gram negative",
                                        "Nocardia",
                                        "Pf未检出，Pv检出",
                                        "阴性(灰区)",
                                        "无菌体液：金葡",
                                        "金葡，药敏待回报",
                                        "需氧瓶阴性，厌氧瓶2+",
                                        "未见细菌，真菌生长",
                                        "未见细菌 革兰阴性杆菌",
                                        "白细胞2+",
                                        "未见真菌，白细胞内见双球菌",
                                        "未见细菌，涂片：真菌",
                                        "金葡（1/4瓶），余瓶阴性",
                                        "墨汁阴性，抗原1:160",
                                        "未见真菌，3条/300视野",
                                        "未见真菌，10条/300视野",
                                        "10条抗酸杆菌/300视野",
                                        "未见真菌，1.0条/视野",
                                        "未见真菌，0-2条/视野",
                                        "未见真菌，>0条/视野",
                                        "0条/300视野，查见真菌",
                                        "若干细菌生长",
                                        "如下：金葡",
                                        "未检出沙门菌、检出宋内志贺菌",
                                        "无细菌生长（真菌培养：热带念珠菌）",
                                        "未见细菌；真菌生长",
                                        "Pf阴性/Pv弱阳性",
                                        "第一套无细菌生长，第二套阳性（12小时）",
                                        "Aerobic: no growth. Anaerobic: Bacteroides fragilis",
                                        "No fungi seen. E. coli isolated",
                                        "E. coli isolated. No anaerobes.",
                                        "P. falciparum negative, P. vivax positive.",
                                        "Positive, not yet identified",
                                        "人葡萄球菌（1/4瓶），余瓶阴性",
                                        "Escherichia coli, no other growth",
                                        "无细菌生长；Cryptococcus neoformans",
                                        "未见恶性疟原虫，形态符合卵形疟",
                                        "P. falciparum not detected; P. vivax 0.3%",
                                        "需氧瓶阴性，厌氧瓶2+",
                                        "未见真菌，铜绿假单胞菌 3+"};
    for (size_t i = 0; i < COUNT_OF(texts); i++) {
        if (finding_is_nothing(text_view(texts[i]))) {
            fail_msg("%s", texts[i]);
        }
    }

    /* No template is as long as this. */
    char page[1002];
    snprintf(page, sizeof page, "%-1001s", "阴性");
    assert_false(finding_is_nothing(text_view(page)));
}

static const char *
pick(const char *const *list, size_t count, unsigned *seed)
{
    return list[(size_t)rand_r(seed) % count];
}
#define PICK(list) pick(list, COUNT_OF(list), &seed)

static void
an_invented_organism_is_never_quiet(void **state)
{
    (void)state;
    static const char *const chinese[] = {"佐", "洛", "温", "无", "未",
                                          "阴", "齐", "细", "白", "如"};
    static const char *const endings[] = {"氏菌", "杆菌", "球菌", "单胞菌"};
    static const char *const latin[] = {"no", "at", "neg", "zor", "vek",
                                        "h",  "mu", "in",  "qua"};
    static const char *const leads[] = {"", "检出", "可见", "白细胞内", "厌氧瓶：", "few "};
    static const char *const separators[] = {"，", ",", "；", "。", "\n", ". ", " "};
    const char *given = getenv("HR_SEED");
    unsigned seed = given != NULL ? (unsigned)strtoul(given, NULL, 10) : 1;

    for (size_t round = 0; round < 200 * COUNT_OF(quiet); round++) {
        char clause[100], text[300];
        const char *lead = PICK(leads), *separator = PICK(separators);
        const char *denial = quiet[round % COUNT_OF(quiet)];
        if (rand_r(&seed) % 2 == 0) {
            const char *first = PICK(chinese), *ending = PICK(endings);
            snprintf(clause, sizeof clause, "%s%s尔%s", lead, first, ending);
        } else {
            const char *first = PICK(latin), *second = PICK(latin);
            snprintf(clause, sizeof clause, "%s%s%sia %sensis", lead, first, second, first);
        }

        const bool is_first = rand_r(&seed) % 2 == 0;
        snprintf(text, sizeof text, "%s%s%s", is_first ? clause : denial, separator,
                 is_first ? denial : clause);
        /* A laboratory cannot confirm it either, if the organism has its own clause. */
        const bool is_apart = strchr(separator, ' ') == NULL;
        if (finding_is_nothing(text_view(text)) ||
            (is_apart && finding_may_be_template(text_view(text)))) {
            fail_msg("%s", text);
        }
    }
}

static void
a_value_is_negative_only_if_all_its_words_are(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *text;
        bool is_negative;
    } rows[] = {{"a word and its sign", "阴性（－）", true},
                {"a sign alone", "-", true},
                {"a signal", "0.03 S/CO 阴性", true},
                {"a signal with its unit", "阴性(0.01) IU/mL", true},
                {"English", "Non-reactive", true},
                {"nothing", "", false},
                {"a range", "1-2", false},
                {"a trace", "+-", false},
                {"a titre", "1:80", false},
                {"a further word", "阴性待复查", false},
                {"the opposite", "反应性", false},
                {"a longer Latin word", "abnormal", false}};
    FOR_ROWS (rows) {
        assert_row(finding_is_negative(text_view(row->text)), row->is_negative);
    }
}

static void
an_operator_cannot_call_a_finding_negative(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *wording, *meaning;
        bool is_refused;
    } rows[] = {{"a template", "无细菌生长，不排除苛养菌感染", "阴性", false},
                {"a code", "0", "阴性", false},
                {"normal flora", "正常菌群生长", "阴性", false},
                {"positive", "阳性", "阴性", true},
                {"another denial as the meaning", "大肠埃希菌", "无菌生长", true},
                {"a finding follows a denial", "未见真菌，检出大肠埃希菌", "阴性", true},
                {"growth without a name", "有生长", "阴性", true},
                {"a count that ends in zero", "10条/300视野", "阴性", true},
                {"a titre", "1:640", "阴性", true},
                {"a titre follows a denial", "墨汁阴性，抗原1：160", "阴性", true},
                {"a template has a limit and a time", "11:30复核，滴度<1:2，不排除早期感染Ag",
                 "阴性", false},
                {"a denial has a caveat", "阴性，不排除污染", "阴性", false},
                {"a pending culture", "细菌培养：待回报", "阴性", false},
                {"a wide plus sign", "＋＋", "阴性", true},
                {"a limit is cut short", "Ag<1:", "阴性", false},
                {"an abbreviation", "MRSA", "阴性", true},
                {"the meaning is positive too", "+", "阳性", false}};
    FOR_ROWS (rows) {
        assert_row(clinical_hides_finding(row->wording, row->meaning), row->is_refused);
    }
}

static void
a_template_denies_each_of_its_signs(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *text;
        bool is_template;
    } rows[] = {
        {"an unknown organism is denied", "培养5天无细菌生长；未检出苛养菌", true},
        {"its growth is denied", "五日未见布鲁菌生长", true},
        {"the denial follows it", "诺卡菌：阴性", true},
        {"it follows after a blank", "诺卡菌 阴性", true},
        {"a bare denial has known words", "布鲁菌培养无细菌生长", true},
        {"a denied name has a negation", "未检出无乳链球菌", true},
        {"a count of zero", "诺卡菌0条/300视野", true},
        {"a device is named", "BACTEC培养5天无细菌生长", true},
        {"a method follows", "未见抗酸杆菌(Ziehl-Neelsen)", true},
        {"a procedure follows", "布鲁菌阴性 已增菌", true},
        {"a condition follows", "布鲁菌阴性 如有细菌生长另发报告", true},
        {"a file follows the condition", "布鲁菌阴性 如有细菌生长见附件", true},
        {"a file follows a pending word", "布鲁菌阴性 继续培养见附件", true},
        {"another test is under way", "布鲁菌阴性 真菌培养及鉴定进行中", true},
        {"advice has its own clause", "未检出苛养菌，请结合临床", true},
        {"English", "No Brucella isolated", true},
        {"cells are counted", "1+ (per field): leukocytes. No microorganisms seen.", true},
        {"a plain denial needs no answer", "无细菌生长", false},
        {"no denial", "见备注", false},
        {"neither a denial nor a sign", "见附页", false},
        {"an abbreviation has its own clause", "未检出苛养菌，肺克", false},
        {"a name begins with 未", "未分型沙门菌", false},
        {"a name begins with 无", "无名假丝酵母生长", false},
        {"a name has 阴性", "未见真菌，革兰阴性", false},
        {"an English name has it", "No yeast. Gram negative rods", false},
        {"a Latin word ends with no", "Actino", false},
        {"another clause has a finding", "需氧瓶阴性，厌氧瓶报警", false},
        {"another clause has a Latin word", "未检出苛养菌；CRAB", false},
        {"a finding follows the verdict", "需氧瓶阴性厌氧瓶报警", false},
        {"an amount follows it", "需氧瓶阴性厌氧瓶2+", false},
        {"an organism follows the verb", "未见真菌生长肠球菌", false},
        {"a finding follows a blank", "未见真菌 厌氧瓶报警", false},
        {"a finding precedes a blank", "厌氧瓶报警 需氧瓶阴性", false},
        {"something else is seen", "未见真菌可见球菌", false},
        {"an exception", "未见真菌但有球菌", false},
        {"an exception comes first", "除表皮葡萄球菌外未见细菌生长", false},
        {"only others are denied", "表皮葡萄球菌以外其余均阴性", false},
        {"a resistance is denied after its organism", "大肠埃希菌未检出ESBL", false},
        {"the resistance precedes its denial", "金黄色葡萄球菌 MRSA阴性", false},
        {"it is another one", "屎肠球菌 VRE阴性", false},
        {"it has no name", "金黄色葡萄球菌未见耐药", false},
        {"another sentence names an organism", "No fungi. E. coli isolated", false},
        {"it names a resistance", "No fungi. MRSA", false},
        {"it is positive", "Pf negative. Pv positive", false},
        {"pending is no denial", "肠球菌未完成", false},
        {"a condition is none", "CRAB 如有细菌生长另发报告", false},
        {"a titre", "墨汁阴性抗原1:160", false},
    };
    FOR_ROWS (rows) {
        assert_row(finding_may_be_template(text_view(row->text)), row->is_template);
    }

    char page[1002];
    snprintf(page, sizeof page, "%-1001s", "未检出苛养菌");
    assert_false(finding_may_be_template(text_view(page)));
}

static void
a_confirmation_silences_only_a_template_without_other_signs(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *value, *flag, *organism;
        bool is_confirmed, alarms;
    } rows[] = {
        {"unconfirmed", "未检出苛养菌", NULL, "", false, true},
        {"confirmed", "未检出苛养菌", NULL, "", true, false},
        {"a normal flag", "未检出苛养菌", "N", "", true, false},
        {"a negative flag", "未检出苛养菌", "NEG", "", true, false},
        {"an abnormal flag", "未检出苛养菌", "A", "", true, true},
        {"an organism", "未检出苛养菌", NULL, "未分型沙门菌", true, true},
        {"the organism's column repeats it", "未检出苛养菌", NULL, "未检出苛养菌", true, false},
        {"no template", "未分型沙门菌", NULL, "", true, true},
        {"growth precedes the denial", "大肠埃希菌生长未见真菌", NULL, "", true, true},
        {"only a resistance is denied", "大肠埃希菌ESBL阴性", NULL, "", true, true}};
    struct clinical_item culture;
    assert_true(clinical_find(NULL, "LAB.BACT.CULT.BLOOD", &culture));
    FOR_ROWS (rows) {
        const Hr__Report report = HR__REPORT__INIT;
        Hr__Item result = HR__ITEM__INIT;
        char *flag = text_lend(row->flag);
        result.value = text_lend(row->value);
        result.organism = text_lend(row->organism);
        result.flags = &flag;
        result.n_flags = flag != NULL;
        result.routine_wording = row->is_confirmed;
        assert_row(clinical_reaches_limit(&culture, &report, &result), row->alarms);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_plain_denial_is_quiet),
        cmocka_unit_test(any_other_wording_is_not),
        cmocka_unit_test(an_invented_organism_is_never_quiet),
        cmocka_unit_test(a_value_is_negative_only_if_all_its_words_are),
        cmocka_unit_test(a_template_denies_each_of_its_signs),
        cmocka_unit_test(a_confirmation_silences_only_a_template_without_other_signs),
        cmocka_unit_test(an_operator_cannot_call_a_finding_negative)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
