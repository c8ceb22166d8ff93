/* Goal: an order's page fetches and prints what up to five recent examinations found, and
 * nothing intimate, doubted or withheld (impressions.h and order.md).  Method: tables of
 * inventories, and of fetched reports in the words of pages.h.  The lists of intimate words are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/impressions.h"
#include "tests/order/inventories.h"

static Hr__Answer__Critical **
list_of_one(const char *origin, uint64_t leaf)
{
    Hr__Answer__Critical **list = page_take_bytes(sizeof *list);
    list[0] = page_message(&hr__answer__critical__descriptor);
    list[0]->origin = phrase_copy(origin);
    list[0]->leaf = leaf;
    return list;
}

/* ---- what is fetched ---- */

/* The phrase is "the order's page > its inventory".  With "N-banner", a banner quotes the entry
 * N of h1.  See the places of the reports that are fetched. */
static void
fetched(const char *given)
{
    struct test_page order;
    char *page = phrase_copy(given), *inventory = cut(page);
    const int banner = phrase_take_number(page, "-banner", -1);
    page_open_in_department(&order, page);
    if (banner >= 0) {
        order.lookup.critical_values = list_of_one("h1", (uint64_t)banner);
        order.lookup.n_critical_values = 1;
    }
    FOR_PARTS (report, inventory, ";") {
        list_report(&order, report);
    }

    json_auto_t *wanted = impressions_wanted(order.answer);
    JSON_EACH (report, wanted) {
        see_word("");
        SEE("%d", (int)json_integer_value(json_object_get(report, "leaf")));
    }
    page_close(&order);
}

static void
a_recent_examination_is_fetched_unless_it_is_doubted_intimate_or_already_shown(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the page lists nothing", "K | >", ""},
        {"a scan of 7 days", "K | > CT.HEAD.PLAIN 7d", "0"},
        {"one of 8 days", "K | > CT.HEAD.PLAIN 8d", ""},
        {"a laboratory report", "K | > LAB.NA laboratory", ""},
        {"an examination lists no item", "K | > 1d", "0"},
        {"nor does a laboratory report", "K | > laboratory", ""},
        {"it may be another patient's", "K | > CT.HEAD.PLAIN other-name", ""},
        {"it still waits at its issuer", "K | > 头颅CT stand-in", ""},
        {"its hospital is silent", "K h1-silent | > CT.HEAD.PLAIN; EP.ECG h2", "1"},
        {"a line shows the report", "CT.HEAD.PLAIN | CT.HEAD.PLAIN 0# > CT.HEAD.PLAIN; EP.ECG",
         "1"},
        {"a line shows that entry of another log", "K | K=4 0# > CT.HEAD.PLAIN h2", "0"},
        {"a banner quotes the report", "K 0-banner | > CT.HEAD.PLAIN; EP.ECG", "1"},
        {"a banner quotes that entry of another log", "K 0-banner | > CT.HEAD.PLAIN h2", "0"},
        {"its code is of the reproductive organs", "K | > PATH.BIOPSY.ENDOMETRIUM diagnosis",
         ""},
        {"its code is of the pelvis", "K | > CT.PELVIS.PLAIN", ""},
        {"only its second part is of the breast", "K | > US.THYROID US.BREAST", "0"},
        {"a name has another part", "K | > 腹盆腔CT; 经腹部妇科彩超; 胎儿心脏彩超", "0"},
        {"a diagnosis of any listed age",
         "K | > PATH.IHC 300d diagnosis; 常规病理 15d diagnosis", "0 1"},
        {"a tumour's gene", "K | > LAB.KRAS 60d laboratory diagnosis", "0"},
        {"an unmapped name is intimate", "K | > 早孕彩超; Mammography; 胃镜", "2"},
        {"oncology treats the breast", "K in:19 | > 早孕彩超; Mammography", "1"},
        {"obstetrics treats both", "K in:05.02 | > 早孕彩超; Mammography", "0 1"},
        {"a line shows a diagnosis", "K | > PATH.IHC diagnosis in-results", ""},
        {"a line has it only as history", "PATH.HE | PATH.HE 0# older > PATH.HE diagnosis",
         "0"},
        {"oncology gets a blood count",
         "K in:19 | > LAB.PLT laboratory 30d; LAB.ESR laboratory", "0"},
        {"unless it orders one", "WBC PLT in:19 | > LAB.PLT laboratory", ""},
        {"a banner does not replace it", "K in:19 0-banner | > LAB.PLT laboratory", "0"},
        {"surgery gets none", "K in:04.01 | > LAB.PLT laboratory", ""},
    };
    assert_phrases(rows, fetched);
}

#define FIVE "CT.HEAD.PLAIN; CT.CHEST.PLAIN; US.THYROID; US.LIVER; 胃镜; "

static void
the_newest_day_of_five_examinations_or_specimens_is_fetched(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"six examinations", "K | > " FIVE "EP.ECG", "0 1 2 3 4"},
        {"a scan of two days", "K | > CT.HEAD.PLAIN; CT.HEAD.PLAIN 3d", "0"},
        {"the earlier one has a further part",
         "K | > CT.HEAD.PLAIN; CT.HEAD.PLAIN CT.CHEST.PLAIN 3d", "0 1"},
        {"the later one may be another patient's",
         "K | > CT.HEAD.PLAIN other-name; CT.HEAD.PLAIN 3d", "1"},
        {"a line shows the later one",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN 0# > CT.HEAD.PLAIN; CT.HEAD.PLAIN 3d", ""},
        {"two specimens", "K | > PATH.IHC diagnosis; PATH.IHC 3d diagnosis", "0 1"},
        {"two unmapped ones", "K | > 常规病理 diagnosis; 常规病理 3d diagnosis", "0 1"},
        {"five examinations leave room for a diagnosis", "K | > " FIVE "PATH.IHC diagnosis",
         "0 1 2 3 4 5"},
        {"two reports of one day count once", "K | > CT.HEAD.PLAIN; " FIVE "EP.ECG",
         "0 1 2 3 4 5"},
        {"the second is listed behind a sixth examination",
         "K | > " FIVE "EP.ECG; CT.HEAD.PLAIN", "0 1 2 3 4 6"},
        {"an examination counts although a banner has its other report",
         "K 0-banner | > EP.ECG; EP.ECG; " FIVE, "1 2 3 4 5"},
        {"eleven reports of one day are one too many",
         "K | > EP.ECG; EP.ECG; EP.ECG; EP.ECG; EP.ECG; EP.ECG; EP.ECG; EP.ECG; EP.ECG; "
         "EP.ECG; EP.ECG",
         "0 1 2 3 4 5 6 7 8 9"},
    };
    assert_phrases(rows, fetched);
}

/* ---- what is printed ---- */

/* The phrase is "the order's results > the fetched ones".  See the words under the entry 0 of
 * h1, with "..." if some are left out, or else "nothing". */
static void
printed(const char *given)
{
    struct test_page order, reports;
    char *page = phrase_copy(given), *rest = cut(page);
    const bool is_laboratory = phrase_take(page, "of-laboratory");
    page_open_in_department(&order, page);
    page_open(&reports, 'b', rest);

    const struct order_values *ordered = &order.model.answer, *all = &reports.model.answer;
    const Hr__Answer__Listed *report =
        list_report(&order, phrase_copy(is_laboratory ? "laboratory" : ""));
    const struct order_row *r = impression_of(ordered, all, report, NULL);
    if (r == NULL) {
        see_word("nothing");
    }
    for (; r != NULL; r = impression_of(ordered, all, report, r)) {
        struct page words = {0};
        const bool is_whole = impression_write(ordered, r, &words);
        char *text = page_take(&words);
        see_word(text);
        SEE("%s", is_whole ? "" : "...");
        free(text);
    }
    page_close(&order);
    page_close(&reports);
}

#define FETCHED "| > | 0# "
#define BLEED "CT.HEAD.PLAIN impression:出血 "

static void
a_report_gives_the_words_of_its_first_current_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has an impression", FETCHED "胃镜=见图 narrative impression:溃疡 findings:凹陷",
         "溃疡"},
        {"it has a value in words", FETCHED "胃镜=溃疡 narrative findings:凹陷", "溃疡"},
        {"its value is a number", FETCHED "心电图=72 findings:窦性心律", "窦性心律"},
        {"it has only findings", FETCHED "胃镜= narrative findings:凹陷", "凹陷"},
        {"it has no words", FETCHED "胃镜=", "nothing"},
        {"only its second result has words", FETCHED "心率=72; 0# 心电图=房颤 narrative",
         "房颤"},
        {"both have", FETCHED "胃镜=溃疡 narrative; 0# 备注=禁食 narrative", "溃疡"},
        {"only other reports were fetched", "| > | 1# " BLEED "; 0# h2 " BLEED, "nothing"},
        {"a later scan has made it history", FETCHED "" BLEED "older", "nothing"},
        {"it is cancelled", FETCHED "" BLEED "cancelled", "nothing"},
        {"a later report hides no diagnosis", FETCHED "PATH.REPORT impression:腺癌 older",
         "腺癌"},
        {"nor an unmapped one", FETCHED "常规病理= impression:腺癌 older", "腺癌"},
        {"a diagnosis is cancelled", FETCHED "PATH.REPORT impression:腺癌 cancelled",
         "nothing"},
        {"each gene has its own words",
         "of-laboratory " FETCHED "KRAS=突变 impression:见表; 0# BRAF=野生型", "突变 野生型"},
        {"a gene has no value", "of-laboratory " FETCHED "KRAS impression:未见突变",
         "未见突变"},
        {"a later report hides no gene", "of-laboratory " FETCHED "KRAS=突变 older", "突变"},
        {"another test beside it is not printed",
         "of-laboratory " FETCHED "SMEAR=见图 narrative; 0# KRAS=突变", "突变"},
        {"a diagnosis in a laboratory's report is",
         "of-laboratory " FETCHED "常规病理= impression:腺癌", "腺癌"},
    };
    assert_phrases(rows, printed);
}

static void
a_doubted_or_partly_withheld_report_is_not_printed(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a part is sensitive", FETCHED "" BLEED "; 0# closed 其他=", "nothing"},
        {"it may be another patient's", FETCHED "" BLEED "other-name", "nothing"},
        {"a hospital disputes it", FETCHED "" BLEED "doubted", "nothing"},
        {"its log has forked", FETCHED "" BLEED "forked", "nothing"},
        {"its issuer doubts it", FETCHED "" BLEED "doubtful", "nothing"},
        {"the order's results have another name",
         "K | K=4 patient:张三 > | 0# " BLEED "patient:李四", "nothing"},
        {"they have the same", "K | K=4 patient:张三 > | 0# " BLEED "patient:张三", "出血"},
        {"they have none", "K | K=4 > | 0# " BLEED "patient:张三", "出血"},
        {"the report has none", "K | K=4 patient:张三 > | 0# " BLEED, "出血"},
    };
    assert_phrases(rows, printed);
}

static void
intimate_studies_and_sentences_stay_behind_a_click(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the name is intimate", FETCHED "阴超= impression:未见异常", "nothing"},
        {"the specimen is", FETCHED "PATH.REPORT specimen:阴道壁 impression:炎症", "nothing"},
        {"the site is", FETCHED "彩超= site:盆腔 impression:未见异常", "nothing"},
        {"only the diagnosis names the specimen",
         FETCHED "PATH.REPORT impression:（宫颈）活检。鳞癌。", "nothing"},
        {"one finding of a scan is intimate",
         FETCHED "腹部CT= impression:肝脓肿。子宫肌瘤；肾结石", "肝脓肿。肾结石..."},
        {"it has an abbreviation", FETCHED "胸部CT= impression:结节，bi-rads4类。气胸",
         "结节……气胸..."},
        {"the last clause is intimate",
         FETCHED "腹部CT= impression:脾破裂，腹腔积血，前列腺钙化。", "脾破裂，腹腔积血……..."},
        {"the next clause may describe that organ",
         FETCHED "腹部CT= impression:子宫增大，考虑恶性。肾结石", "肾结石..."},
        {"the mastoid is no breast", FETCHED "头颅CT= impression:左乳突炎，硬膜下血肿",
         "左乳突炎，硬膜下血肿"},
        {"a venereal diagnosis", FETCHED "PATH.REPORT impression:尖锐湿疣", "nothing"},
        {"a psychiatric one", FETCHED "头颅CT= impression:脑萎缩。精神分裂症复查",
         "脑萎缩。..."},
        {"a study without a site is no biopsy", FETCHED "动态监测= impression:房颤。早孕",
         "房颤。..."},
        {"only one part of the name is intimate", FETCHED "腹盆腔CT= impression:穿孔", "穿孔"},
        {"an intimate part comes first",
         FETCHED "US.BREAST name:乳腺彩超 impression:结节; 0# US.THYROID impression:结节",
         "结节"},
        {"a measurement follows it", FETCHED "阴超= impression:增厚; 0# 内膜=厚 narrative",
         "nothing"},
        {"a biopsy states another site",
         FETCHED "PATH.REPORT specimen:胃窦 impression:腺癌，不除外卵巢来源", "腺癌……..."},
        {"fluid in the pelvis is not", FETCHED "腹部CT= impression:脾破裂。盆腔积液。",
         "脾破裂。盆腔积液。"},
    };
    assert_phrases(rows, printed);
}

#define BREAST FETCHED "PATH.HE impression:（左乳）导管癌"
#define PREGNANCY FETCHED "超声= impression:羊水偏少"

static void
the_department_decides_what_is_intimate(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"oncology", "in:19 " BREAST, "（左乳）导管癌"},
        {"haematology", "in:03.05 " BREAST, "（左乳）导管癌"},
        {"gynaecology", "in:05.01 " BREAST, "（左乳）导管癌"},
        {"general surgery", "in:04.01 " BREAST, "（左乳）导管癌"},
        {"urology", "in:04.04 " BREAST, "（左乳）导管癌"},
        {"proctology", "in:50.11 " BREAST, "（左乳）导管癌"},
        {"a department's name", "in:甲乳外科 " BREAST, "（左乳）导管癌"},
        {"orthopaedics", "in:04.03 " BREAST, "nothing"},
        {"paediatrics", "in:07 " BREAST, "nothing"},
        {"dialysis", "in:血液透析室 " BREAST, "nothing"},
        {"neurology is no urology", "in:Neurology " BREAST, "nothing"},
        {"no department", BREAST, "nothing"},
        {"a pregnancy in obstetrics", "in:产科 " PREGNANCY, "羊水偏少"},
        {"in oncology", "in:19 " PREGNANCY, "..."},
        {"in a name with another part", "in:19 " FETCHED "肝胆及产科彩超= impression:正常",
         "nothing"},
        {"villi in surgery", "in:04.01 " FETCHED "PATH.HE impression:（宫腔）见绒毛",
         "nothing"},
        {"a villous adenoma", FETCHED "PATH.HE impression:绒毛状腺瘤", "绒毛状腺瘤"},
        {"a teratoma", "in:19 " FETCHED "PATH.HE impression:卵巢畸胎瘤", "卵巢畸胎瘤"},
        {"a distance from the anus", FETCHED "PATH.HE impression:距肛缘6cm腺癌",
         "距肛缘6cm腺癌"},
        {"a venereal disease in gynaecology", "in:05 " FETCHED "PATH.HE impression:湿疣",
         "nothing"},
        {"an emergency department", "in:急诊科 " PREGNANCY, "羊水偏少"},
        {"intensive care", "in:28 " BREAST, "（左乳）导管癌"},
        {"a cancer beside a venereal disease",
         "in:19 " FETCHED "PATH.HE impression:宫颈癌，伴湿疣", "宫颈癌……..."},
        {"in dermatology", "in:13 " FETCHED "PATH.HE impression:宫颈癌，伴湿疣", "nothing"},
        {"signs of HPV", "in:13 " FETCHED "PATH.HE impression:见挖空细胞", "nothing"},
        {"gynaecology needs them", "in:05 " FETCHED "PATH.HE impression:见挖空细胞",
         "见挖空细胞"},
        {"a critical finding", FETCHED "产科超声= impression:胎盘早剥 critical", "胎盘早剥"},
    };
    assert_phrases(rows, printed);
}

/* ---- what is marked ---- */

/* The phrase is "the fetched result > an examination of the patient", which is the entry 0 of
 * h1.  The inventory lists that entry if it says `listed`, and else only its neighbours. */
static void
mark(const char *given)
{
    struct test_page order, reports;
    char *page = phrase_copy(given), *other = cut(page);
    page_open(&reports, 'b', page);
    page_open(&order, 'a', "K |");
    list_report(&order, phrase_copy(phrase_take(other, "listed") ? "" : "h2"));
    list_report(&order, phrase_copy(""));

    const Hr__Report *report = study_report(other);
    order.lookup.examinations = list_of_one("h1", 0);
    order.lookup.n_examinations = 1;
    order.lookup.examinations[0]->item = report->items[0]->code;
    order.lookup.examinations[0]->examined_at = report->examined_at;
    page_remake(&order);

    const bool is_marked =
        impression_may_be_outdated(&order.model.answer, reports.model.answer.results.at);
    see_word(is_marked ? "marked" : "plain");
    page_close(&order);
    page_close(&reports);
}

static void
an_impression_is_marked_if_an_unlisted_report_may_follow_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a later scan is not listed", "| CT.HEAD.PLAIN 3d > CT.HEAD.PLAIN", "marked"},
        {"a reading keeps the day of its study", "| CT.HEAD.PLAIN 3d 14h > CT.HEAD.PLAIN 3d 0h",
         "marked"},
        {"the other scan is earlier", "| CT.HEAD.PLAIN 3d > CT.HEAD.PLAIN 4d", "plain"},
        {"the page lists it", "| CT.HEAD.PLAIN 3d > CT.HEAD.PLAIN listed", "plain"},
        {"it is of another part", "| CT.HEAD.PLAIN 3d > CT.CHEST.PLAIN", "plain"},
    };
    assert_phrases(rows, mark);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(
            a_recent_examination_is_fetched_unless_it_is_doubted_intimate_or_already_shown),
        cmocka_unit_test(the_newest_day_of_five_examinations_or_specimens_is_fetched),
        cmocka_unit_test(a_report_gives_the_words_of_its_first_current_result),
        cmocka_unit_test(a_doubted_or_partly_withheld_report_is_not_printed),
        cmocka_unit_test(intimate_studies_and_sentences_stay_behind_a_click),
        cmocka_unit_test(the_department_decides_what_is_intimate),
        cmocka_unit_test(an_impression_is_marked_if_an_unlisted_report_may_follow_it),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
