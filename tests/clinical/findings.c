/* Goal: the importer reads the usual wordings of a finding as a microbiologist would.  The
 * alarm does not depend on that (plain.c). Method: tables of the phrases that laboratories
 * print. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/results/clinical/limits.h"
#include "tests/whole/rows.h"

struct phrase {
    const char *situation, *text;
    bool is_found;
};

static void
a_finding_is_positive_unless_it_is_negated(void **state)
{
    (void)state;
    static const struct phrase rows[] = {
        {"no value", "", false},
        {"positive", "阳性", true},
        {"negative", "阴性", false},
        {"a grade", "2+", true},
        {"reactive", "Reactive", true},
        {"not reactive", "Non-reactive", false},
        {"a colour", "淡黄色", false},
        {"an organism's name", "大肠埃希菌", true},
        {"a name with its count", "大肠埃希菌 10^5", true},
        {"no bacteria were found", "未检出细菌", false},
        {"the culture of bacteria is negative", "细菌培养阴性", false},
        {"the culture is still running", "细菌培养中", false},
        {"five days passed, and nothing grew", "培养5天；无细菌生长", false},
        {"a Gram stain", "革兰阴性杆菌", true},
        {"a name that contains a negation", "无乳链球菌", true},
        {"a Gram stain in English", "Gram-negative rods", true},
        {"an organism without a resistance", "大肠埃希菌ESBL阴性", true},
        {"only the resistance was tested", "ESBL阴性", false},
        {"bacteria but no fungi", "检出大肠埃希菌，未见真菌", true},
        {"the same in two sentences", "检出大肠埃希菌。未见真菌", true},
        {"bacteria grew, but no fungi", "大肠埃希菌生长，未见真菌", true},
        {"a grade precedes the denial", "大肠埃希菌3+，未见真菌", true},
        {"a resistance precedes the denial", "大肠埃希菌(ESBL+)，真菌培养阴性", true},
        {"a parasite without one of its stages", "查见疟原虫，未见配子体", true},
        {"the denial has its own line", "检出大肠埃希菌\n未见真菌", true},
        {"only a space precedes the denial", "检出大肠埃希菌 未见真菌", true},
        {"a test's name precedes the denial", "细菌培养+药敏，无细菌生长", false},
        {"two headings with their values", "细菌培养：大肠埃希菌 真菌培养：阴性", true},
        {"a test is a further heading", "结果：结核杆菌培养8周，无生长", false},
        {"positive, but not yet identified", "阳性，未鉴定", true},
        {"negative, with advice", "阴性；建议复查细菌培养", false},
        {"no growth, with advice", "生长：无，建议复查细菌培养", false},
        {"negative, with the limit of detection", "未检出，检出限20", false}};
    FOR_ROWS (rows) {
        assert_row(clinical_is_positive(row->text), row->is_found);
    }
}

static void
growth_in_either_bottle_is_positive(void **state)
{
    (void)state;
    static const struct phrase rows[] = {
        {"aerobic growth is denied", "需氧菌生长阴性", false},
        {"both kinds are denied", "需氧菌生长：无；厌氧菌生长（阴性）", false},
        {"only the first kind is denied", "需氧菌生长阴性；厌氧菌生长阳性", true},
        {"negative rods grew", "需氧菌生长阴性杆菌", true},
        {"an organism precedes the denial", "金黄色葡萄球菌 厌氧菌生长阴性", true},
        {"only the first bottle is positive", "需氧瓶阳性，厌氧瓶阴性", true},
        {"only the second bottle is positive", "需氧瓶阴性，厌氧瓶阳性", true},
        {"the organism follows a denial", "未见真菌，检出大肠埃希菌", true},
        {"rods are seen after a denial", "未见真菌，可见革兰阴性杆菌", true},
        {"cocci are found after a denial", "未见真菌；查见革兰阳性球菌", true},
        {"a yeast is found after a denial", "未见细菌，找到隐球菌", true},
        {"an isolate follows a denial", "无真菌生长。分离出大肠埃希菌", true},
        {"only cells are seen after a denial", "未见细菌，可见少量白细胞", false},
        {"cells are seen between two denials", "未见细菌，可见白细胞，未见真菌", false},
        {"only cells follow a denial", "未见细菌，检出少量白细胞", false},
        {"a limit of detection follows a denial", "阴性，检出限为每毫升10个细菌", false},
        {"normal flora follows a denial", "未见致病菌，培养出正常菌群", false},
        {"the aerobic bottle comes second", "厌氧瓶：无细菌生长 需氧瓶：大肠埃希菌", true},
        {"the second culture names an organism", "需氧培养无菌生长；厌氧培养检出脆弱拟杆菌",
         true},
        {"each bottle has a line", "需氧瓶：阴性\n厌氧瓶：报阳", true},
        {"both bottles are negative", "需氧瓶细菌培养阴性；厌氧瓶无细菌生长", false},
        {"the second bottle is still running", "需氧瓶细菌培养阴性，厌氧瓶培养中", false},
        {"the second bottle is only named", "细菌培养阴性，厌氧瓶同上", false},
        {"one verdict covers both bottles", "阴性(需氧瓶+厌氧瓶)", false},
        {"one negation covers both kinds", "无需氧菌，厌氧菌生长", false}};
    FOR_ROWS (rows) {
        assert_row(clinical_is_positive(row->text), row->is_found);
    }
}

static void
a_denial_ends_where_an_organism_is_reported(void **state)
{
    (void)state;
    static const char *const denials[] = {
        "未见真菌",         "无真菌生长",           "未检出厌氧菌",        "真菌培养阴性",
        "真菌培养：未生长", "培养24小时无细菌生长", "未检出沙门菌、志贺菌"};
    static const char *const separators[] = {"，", ",", ", ", "；",  ";",
                                             "。", " ", "\n", "\r\n"};
    static const struct phrase rows[] = {
        {"the verb comes last", "大肠埃希菌生长", true},
        {"an amount precedes the verb", "肺炎克雷伯菌大量生长", true},
        {"a time precedes the name", "48小时后有革兰阴性杆菌生长", true},
        {"a time precedes the verb", "延长培养后分离出布鲁菌", true},
        {"a conjunction precedes the verb", "但检出金黄色葡萄球菌", true},
        {"a smear shows it", "涂片见革兰阳性球菌", true},
        {"a verdict follows the name", "隐球菌：阳性", true},
        {"a count follows the name", "粪肠球菌>10^5CFU/ml", true},
        {"a resistance follows the name", "金黄色葡萄球菌(MRSA)生长", true},
        {"a remark follows the verb", "大肠埃希菌生长（已电话通知）", true},
        {"a heading precedes the name", "细菌培养：大肠埃希菌", true},
        {"the name contains a negation", "无乳链球菌生长", true},
        {"a mould grew", "烟曲霉生长", true},
        {"a parasite is seen", "查见疟原虫", true},
        {"the bottle signals later", "72小时报阳", true},
        {"advice follows the finding", "检出大肠埃希菌建议复查", true},
        {"it may be a contaminant", "表皮葡萄球菌生长，不排除污染", true},
        {"a second denial comes between", "未见抗酸杆菌，大肠埃希菌生长", true},
        {"a second denial", "无厌氧菌生长", false},
        {"a second denial with a verb", "未检出革兰阴性杆菌", false},
        {"a second denial in other words", "没有细菌生长", false},
        {"a denial follows the name", "革兰阴性杆菌未见生长", false},
        {"a dash follows the name", "隐球菌(-)", false},
        {"a count below the limit", "细菌<10^3CFU/ml", false},
        {"the bottle has not signalled", "5天未报阳", false},
        {"a condition", "如有细菌生长，将另行报告", false},
        {"a condition with spaces", "如 5 天内有细菌生长，将另行报告", false},
        {"advice", "建议复查细菌培养", false},
        {"a limit of the method", "不排除苛养菌生长", false},
        {"what the method can find", "本法可检出常见细菌", false},
        {"a remark on drugs", "抗菌药物可抑制细菌生长", false},
        {"a remark on slow growth", "分枝杆菌生长缓慢", false},
        {"a pointer to another report", "详见细菌培养报告", false},
        {"normal flora", "正常菌群生长", false},
        {"cells", "白细胞2+", false}};
    FOR_ROWS (rows) {
        for (size_t d = 0; d < sizeof denials / sizeof *denials; d++) {
            for (size_t s = 0; s < sizeof separators / sizeof *separators; s++) {
                char text[200];
                snprintf(text, sizeof text, "%s%s%s", denials[d], separators[s], row->text);
                if (clinical_is_positive(text) != row->is_found) {
                    fail_msg("%s: %s", row->situation, text);
                }
            }
        }
    }
}

static void
a_denial_covers_its_whole_list(void **state)
{
    (void)state;
    static const struct phrase rows[] = {
        {"two classes", "无细菌，真菌生长", false},
        {"three classes, with spaces", "无需氧菌, 厌氧菌, 真菌生长", false},
        {"the targets of a stool culture", "无沙门菌，志贺菌生长", false},
        {"the same, shortened", "无沙门，志贺菌生长", false},
        {"targets and a class", "无沙门菌 志贺菌 真菌生长", false},
        {"names without a verb", "未见真菌，抗酸杆菌，隐球菌", false},
        {"two stains", "未见革兰阴性杆菌，革兰阳性球菌", false},
        {"a template with spaces", "无 淋病奈瑟菌 生长", false},
        {"a name in brackets", "未见真菌（念珠菌）生长", false},
        {"the verdict precedes the target", "阴性 沙门菌", false},
        {"a long remark ends with a name", "无细菌生长；常规的培养条件难以满足分枝杆菌", false},
        {"each name has its own denial", "未见真菌，革兰阴性杆菌未检出 隐球菌未检出", false},
        {"a long explanation is no finding",
         "无细菌生长。血液标本应在寒战或发热初起时从两个不同部位分别采集并在两小时之内"
         "于室温下送达实验室以便全自动仪器能够尽早发现病原菌",
         false},
        {"an earlier result", "本次培养阴性（上次检出大肠埃希菌）", false},
        {"a name follows a complete denial", "无厌氧菌生长； 金黄色葡萄球菌", true},
        {"a verb follows the mark of a list", "未检出沙门菌、检出宋内志贺菌", true},
        {"a verb follows a bracket", "未见真菌（检出大肠埃希菌）", true},
        {"the verb begins a limit", "未检出沙门菌、检出限为10个细菌", false},
        {"a finding without a comma", "未见细菌但见大量真菌孢子", true},
        {"a finding follows normal flora", "无真菌生长,正常菌群少量,流感嗜血杆菌大量", true},
        {"a stool pathogen in another culture", "未见真菌，沙门菌生长", true},
        {"the denial has its own verb", "无需氧菌生长，厌氧菌生长", true},
        {"the class has its own verb", "未见细菌，有真菌生长", true},
        {"the class has its own verdict", "未见细菌，真菌阳性", true}};
    FOR_ROWS (rows) {
        assert_row(clinical_is_positive(row->text), row->is_found);
    }
}

static void
a_denial_spares_another_positive_verdict(void **state)
{
    (void)state;
    static const struct phrase rows[] = {
        {"two antigens of malaria", "恶性疟阴性，间日疟阳性", true},
        {"two sides", "左侧：阴性；右侧：阳性", true},
        {"a sign follows a space", "Pf阴性 Pv(+)", true},
        {"a sign precedes the denial", "Pv(+) Pf阴性", true},
        {"a comma in ASCII parts them", "Pf阴性,Pv阳性", true},
        {"the denial ends with its signal", "IgM阴性0.1，IgG阳性", true},
        {"a serotype", "未检出O139群霍乱弧菌，O1群小川型阳性", true},
        {"an amoeba", "未见虫卵，发现溶组织内阿米巴滋养体", true},
        {"a Latin name", "未见真菌，E.coli生长", true},
        {"a short name follows a space", "左侧无细菌生长 右侧金葡菌", true},
        {"the others follow no name", "黄色，余未见异常", false},
        {"a shortened genus", "K. pneumoniae", true},
        {"a stage of malaria", "薄血膜未见，厚血膜偶见环状体", true},
        {"two species are denied", "恶性疟、间日疟均阴性", false},
        {"two species have a minus", "恶性疟原虫(-) 间日疟抗原：（-）", false},
        {"only the last name has a minus", "大肠埃希菌 真菌(-)", true},
        {"only a resistance has a minus", "大肠埃希菌ESBL(-)", true},
        {"a remark follows a grade", "未见真菌，大肠埃希菌++ 已通知", true},
        {"a class has its own amount", "未见细菌，真菌少量", true},
        {"the others follow a minus", "真菌(-)，余未见异常", false},
        {"the reference follows a grade", "2+ (-)", true},
        {"a name precedes a pending test", "大肠埃希菌，药敏未出", true},
        {"a name follows a negative verdict", "涂片阴性；肺炎链球菌", true},
        {"the other species are positive", "Pf阴性，非Pf阳性", true},
        {"a name has the character for false", "左侧阴性，右侧铜绿假单胞阳性", true},
        {"a list in English", "No Salmonella, Shigella or E. coli O157 isolated", false},
        {"the verb precedes the name", "No growth of Staphylococcus aureus seen", false},
        {"a second denial in English", "No growth; Gram negative bacilli not seen", false},
        {"a test's name in English", "No growth. Bacterial culture continues", false},
        {"a heading in English", "Bacterial culture: 5 days, no growth", false},
        {"cells in English", "No organisms seen. WBC 2+ seen", false},
        {"a condition in English", "No growth. Call if positive", false},
        {"a cut-off", "阴性，S/CO≥1.0为阳性", false},
        {"a cut-off with spaces", "阴性 >1.0 阳性", false},
        {"an interference", "阴性，溶血可致假阳性", false},
        {"a control", "阴性，阳性对照有效", false},
        {"two stains in one list", "无革兰阴性、阳性菌生长", false},
        {"cells with a sign", "未见细菌，白细胞 (+)", false},
        {"both bottles in a heading", "血培养(需氧+厌氧)，无细菌生长", false}};
    FOR_ROWS (rows) {
        assert_row(clinical_is_positive(row->text), row->is_found);
    }
}

static void
any_name_in_the_field_of_the_organism_is_growth(void **state)
{
    (void)state;
    static const struct phrase rows[] = {
        {"a common organism", "大肠埃希菌", true},
        {"a rare organism", "Rothia mucilaginosa", true},
        {"a name that contains a negation", "凝固酶阴性葡萄球菌", true},
        {"an empty field", "", false},
        {"a dash", "--", false},
        {"the abbreviation of no growth", "NG", false},
        {"a database's missing value", "NULL", false},
        {"a number", "0", false},
        {"normal flora", "正常菌群", false},
        {"mixed contaminants", "杂菌生长", false},
        {"no growth", "无细菌生长", false},
        {"no growth in English", "No growth", false},
        {"the identification is awaited", "待鉴定", false}};
    FOR_ROWS (rows) {
        assert_row(clinical_is_growth(row->text), row->is_found);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_finding_is_positive_unless_it_is_negated),
        cmocka_unit_test(growth_in_either_bottle_is_positive),
        cmocka_unit_test(a_denial_ends_where_an_organism_is_reported),
        cmocka_unit_test(a_denial_covers_its_whole_list),
        cmocka_unit_test(a_denial_spares_another_positive_verdict),
        cmocka_unit_test(any_name_in_the_field_of_the_organism_is_growth)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
