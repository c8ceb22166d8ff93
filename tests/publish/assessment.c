/* Goal: a value is critical, abnormal or normal as assessment.h and RESULTS.md say.  Method:
 * tables of reports in the words of phrases.h.  The limits are those of the clinical table, and
 * the clinical expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/clinical/limits.h"
#include "node/results/clinical/setting.h"
#include "node/results/publish/assessment.h"
#include "tests/whole/phrases.h"

/* See for each value, and then for the report, whether it is critical. */
static void
critical(const char *given)
{
    const Hr__Report *report = phrase_report(given);
    for (size_t i = 0; i < report->n_items; i++) {
        see_word(value_critical(NULL, report, report->items[i]) ? "yes" : "no");
    }
    see_word(report_critical(NULL, report) ? "(yes)" : "(no)");
}

static void
a_value_is_critical_if_its_issuer_says_so(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the critical flag", "NA=140 K=5.9 flagged", "no yes (yes)"},
        {"two arrows behind the value", "K=5.9↑↑", "yes (yes)"},
        {"two arrows as a flag", "K=3.1 flag:↓↓", "yes (yes)"},
        {"one arrow", "K=5.9 flag:↑", "no (no)"},
        {"an impression", "imaging impression:脑疝（危急值）", "(yes)"},
        {"the findings of pathology", "pathology findings:危急值已通知", "(yes)"},
        {"the value of an examination", "imaging scan=脑疝，危急值", "yes (yes)"},
        {"a laboratory's report in words", "smear=见疟原虫，危急值 type:report-text",
         "yes (yes)"},
        {"its conclusion has the word", "smear=见疟原虫 type:report-text impression:危急值",
         "yes (yes)"},
        {"a laboratory's footnote", "K=4.2 impression:*为危急值", "no (no)"},
        {"the flag of a warning limit", "K=5.9 flag:警戒值", "yes (yes)"},
        {"a laboratory's value", "BACT.CULT.STOOL=危急值：霍乱弧菌生长", "yes (yes)"},
        {"the word ends the value", "BACT.CULT.STOOL=霍乱弧菌生长，危急值", "yes (yes)"},
        {"the value states its limits", "K=4.2（危急值<2.8）", "no (no)"},
        {"the value ends with a footer", "BACT.CULT.STOOL=阴性。如有危急值将电话通知",
         "no (no)"},
        {"a remark begins with the word", "K=5.9 备注=危急值已电话通知", "no yes (yes)"},
        {"a remark only mentions it", "K=4.2 备注=标红的是危急值", "no no (no)"},
        {"an examination without the word", "imaging CT.HEAD.PLAIN impression:正常", "no (no)"},
        {"a measurement precedes the examination",
         "imaging width=5 CT.HEAD.PLAIN depth=3 impression:危急值", "no yes no (yes)"},
        {"no row is mapped", "imaging scan= width=5 impression:危急值", "yes no (yes)"},
        {"a denial before the word", "imaging impression:未见明显影像学危急值", "(no)"},
        {"a denial ends the text", "imaging impression:危急值：无", "(no)"},
        {"a denial ends the sentence", "imaging impression:危急值：无。请随诊", "(no)"},
        {"an artery's name begins like a denial", "imaging impression:危急值：无名动脉破裂",
         "(yes)"},
        {"the word follows its denial again", "imaging impression:头部无危急值。胸部危急值",
         "(yes)"},
    };
    assert_phrases(rows, critical);
}

static void
impression_alone(const char *given)
{
    static const Hr__Item empty = HR__ITEM__INIT;
    see_word(value_is_flagged(phrase_report(given), &empty) ? "yes" : "no");
}

static void
a_report_without_rows_is_judged_by_its_impression(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it announces a critical value", "imaging impression:危急值", "yes"},
        {"it does not", "imaging impression:正常", "no"},
    };
    assert_phrases(rows, impression_alone);
}

static void
a_value_is_critical_at_a_limit_unless_its_interval_includes_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"just below and at the limit", "K=6.1 K=6.2", "no yes (yes)"},
        {"it is outside its interval", "K=6.5 ref:3.5-5.3", "yes (yes)"},
        {"it is inside its interval", "K=6.5 ref:4-7", "no (no)"},
        {"only a flag calls it normal", "K=6.5 flag:N", "yes (yes)"},
        {"ionized calcium is mapped as total calcium", "CA=1.08 ref:1.1-1.35", "no (no)"},
        {"a vague name", "餐后血糖=35 unit:mmol/L 餐后血糖=9 unit:mmol/L", "yes no (yes)"},
        {"its unit stands in the value", "餐后血糖=35mmol/L", "yes (yes)"},
        {"a vague name without a unit", "餐后血糖=120", "no (no)"},
        {"a meter is out of range", "末梢血糖=HI unit:mmol/L", "yes (yes)"},
        {"a vague name has the wrong item", "GLU=35 name:餐后血糖", "yes (yes)"},
        {"a sterile blood culture", "BACT.CULT.BLOOD=无菌生长", "no (no)"},
        {"growth in blood under another item", "BACT.ID=大肠埃希菌 specimen:静脉血",
         "yes (yes)"},
        {"growth in urine", "BACT.ID=大肠埃希菌 specimen:尿", "no (no)"},
        {"growth in a ventricle", "BACT.ID=表皮葡萄球菌 specimen:脑室液", "yes (yes)"},
        {"an unmapped culture has an unknown word", "关节液培养=MRSA", "yes (yes)"},
        {"only its title names it", "结果=有生长 title:胸水培养", "yes (yes)"},
        {"the details of a sterile culture",
         "结果=无菌生长 培养天数=5天 药敏结果=未做 title:血培养", "no no no (no)"},
        {"a culture of cells", "结果=46,XX title:外周血细胞培养", "no (no)"},
        {"a smear of spinal fluid", "GRAM=革兰阴性双球菌 specimen:脑脊液", "yes (yes)"},
        {"it shows only cells", "GRAM=白细胞2+，未找到细菌 specimen:脑脊液", "no (no)"},
        {"a smear of sputum", "GRAM=革兰阳性球菌 specimen:痰", "no (no)"},
        {"an unmapped smear", "涂片=见真菌孢子 specimen:腹水", "yes (yes)"},
        {"a blood film", "血涂片=红细胞大小不等 specimen:全血", "no (no)"},
        {"an unmapped acid-fast smear", "痰找抗酸杆菌=1+", "yes (yes)"},
        {"cryptococcal antigen in serum", "CRAG=阳性 CRAG=阴性 specimen:血清", "yes no (yes)"},
        {"it is unmapped, and has no specimen", "隐球菌抗原滴度=1:320 隐球菌抗原滴度=<1:2",
         "yes no (yes)"},
        {"it is cancelled, but names an organism",
         "BACT.CULT.BLOOD=大肠埃希菌 status:cancelled", "yes (yes)"},
        {"a drug's MIC has the culture's code", "BACT.CULT.BLOOD=4 flag:S", "no (no)"},
        {"a cancelled culture", "BACT.CULT.BLOOD=标本漏液 status:cancelled", "no (no)"},
        {"a normal flag on a word", "GLU=HI flag:N ref:3.9-6.1", "yes (yes)"},
    };
    assert_phrases(rows, critical);
}

/* See the item whose limits judge the last row, or "sterile" for those of a blood culture. With
 * "growth", the importer also takes the row for the finding of such a culture. */
static void
stand_in(const char *given)
{
    char *phrase = phrase_copy(given);
    const bool has_own_specimen = phrase_take(phrase, "own-specimen");
    const bool is_second = phrase_take(phrase, "second-isolate");
    Hr__Report *report = phrase_report(phrase);
    Hr__Item *item = report->items[report->n_items - 1];
    item->sub_id = text_of(is_second ? "2" : "");
    if (has_own_specimen) {
        item->specimen = report->specimen;
        report->specimen = text_of("");
    }

    const char *code = setting_stand_in(report, item);
    if (code == NULL) {
        see_word("-");
    } else {
        see_word(strcmp(code, "LAB.BACT.CULT.BLOOD") == 0 ? "sterile" : code);
    }
    if (setting_is_sterile_culture(report, item)) {
        see_word("growth");
    }
}

static void
the_most_specific_site_decides_whether_a_culture_is_sterile(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"no site is known", "培养结果=MRSA specimen:引流液", "-"},
        {"the specimen outranks the name", "血培养=MRSA specimen:尿", "-"},
        {"it has HL7's code for a tip", "血培养=MRSA specimen:TIP", "-"},
        {"a catheter", "血培养=MRSA specimen:导管", "-"},
        {"blood from a catheter", "培养结果=MRSA specimen:导管血", "sterile"},
        {"the title names the wound of a joint", "培养结果=MRSA title:关节伤口培养", "-"},
        {"the title lists two orders", "培养结果=MRSA title:血培养;尿培养", "sterile"},
        {"the item states its site", "BACT.CULT.URINE=大肠埃希菌 specimen:静脉血", "-"},
    };
    assert_phrases(rows, stand_in);
}

static void
a_row_of_a_sterile_site_has_an_alarm_if_it_seeks_organisms(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"growth under any name", "第一瓶=大肠埃希菌 title:血培养", "sterile growth"},
        {"the title is no culture", "第一瓶=大肠埃希菌 title:血常规", "-"},
        {"a drug's rating repeats the organism", "BACT.ID=大肠埃希菌 flag:R title:血培养", "-"},
        {"a stain is no growth", "涂片=大肠埃希菌 title:血培养", "sterile"},
        {"nor is a count", "第一瓶=2+生长 title:血培养", "-"},
        {"a number", "血培养=5", "-"},
        {"a count stands alone", "血培养=10^5CFU/ml", "sterile"},
        {"another row names what it counts", "血培养=大肠埃希菌 血培养=10^5CFU/ml", "-"},
        {"that row is of another test", "需氧血培养=大肠埃希菌 厌氧血培养=10^5CFU/ml",
         "sterile"},
        {"it is of another isolate", "血培养=大肠埃希菌 血培养=10^5CFU/ml second-isolate",
         "sterile"},
        {"it is cancelled", "血培养=大肠埃希菌 status:cancelled 血培养=10^5CFU/ml", "sterile"},
        {"a stain has limits of its own", "CSF.INK=阳性 name:墨汁染色 specimen:脑脊液", "-"},
        {"the name is only that of the yeast", "隐球菌=阳性 specimen:脑脊液", "sterile"},
        {"a smear shows spores", "涂片=见酵母样孢子 specimen:脑脊液", "sterile"},
        {"only the title names the smear", "细菌=少量 title:脑脊液涂片", "sterile"},
        {"only the title names its target", "结果=MRSA title:脑脊液细菌涂片", "sterile"},
        {"that smear also counts cells", "白细胞=少量 title:脑脊液细菌涂片", "-"},
        {"a smear is read only for cells", "结果=淋巴细胞为主 title:脑脊液涂片", "-"},
        {"the result of another test", "结果=正常 title:血常规", "-"},
        {"a culture of cells", "骨髓细胞培养=正常", "-"},
        {"a pathologist's stain", "pathology 革兰染色=见球菌 specimen:淋巴结", "-"},
    };
    assert_phrases(rows, stand_in);
}

static void
an_unmapped_test_is_judged_by_what_its_name_seeks(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"malaria", "疟原虫抗原=阳性", "LAB.MALARIA"},
        {"antibodies to it", "疟原虫抗体=阳性", "-"},
        {"that test is mapped", "MALARIA=阳性 name:疟原虫", "-"},
        {"cryptococcal antigen", "隐球菌抗原滴度=1:320", "LAB.CRAG"},
        {"it is no culture in a sterile site", "隐球菌荚膜抗原=阳性 specimen:血清", "LAB.CRAG"},
        {"the antigen is mapped", "CRAG=阳性 name:隐球菌抗原", "-"},
        {"a smear for tuberculosis", "结核菌涂片=阳性", "LAB.AFB"},
        {"it has its culture's code", "BACT.CULT.SPUTUM=阳性 name:抗酸染色", "LAB.AFB"},
        {"another test for tuberculosis", "结核抗体=阳性", "-"},
        {"its culture", "抗酸杆菌培养=阳性 specimen:痰", "-"},
        {"an antioxidant", "抗酸化能力=阳性", "-"},
        {"a pathologist's acid-fast stain", "pathology 抗酸染色=阳性", "-"},
        {"glucose in serum", "餐后血糖=9 specimen:血清", "LAB.GLU"},
        {"glucose in urine", "餐后血糖=9 specimen:尿", "-"},
        {"only the row says urine", "餐后血糖=9 specimen:尿 own-specimen", "-"},
        {"only the title says urine", "餐后血糖=9 title:尿糖", "-"},
        {"the name lacks the analyte", "空腹=9", "-"},
        {"the name has a further word", "血糖仪编号=9", "-"},
    };
    assert_phrases(rows, stand_in);
}

/* The phrase is "the notes of the rows", parted by "/", each on a potassium of 5.9. */
static void
noted(const char *given)
{
    Hr__Report *report = phrase_report(strchr(given, '/') != NULL ? "K=5.9 NA=140" : "K=5.9");
    size_t at = 0;
    FOR_PARTS (note, given, "/") {
        report->items[at]->routine_remarks = phrase_take(note, "confirmed");
        report->items[at++]->note = note;
    }
    see_word(value_critical(NULL, report, report->items[0]) ? "yes" : "no");
}

static void
a_note_is_critical_only_if_it_is_the_results_own_and_begins_so(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it begins with the word", "危急值，已电话通知", "yes"},
        {"the word is in brackets", "【危急值】已复查", "yes"},
        {"the other row has another note", "危急值/已复查", "yes"},
        {"every row has it", "危急值已通知/危急值已通知", "no"},
        {"the word comes later", "本室按危急值流程报告", "no"},
        {"limits follow", "危急值：<2.8或>6.2", "no"},
        {"an interval follows", "危急值：2.8-6.2", "no"},
        {"a dash precedes more words", "危急值-已电话通知", "yes"},
        {"the value follows", "危急值：5.9", "yes"},
        {"it is denied", "危急值：无", "no"},
        {"the operator calls it routine", "危急值将电话通知 confirmed", "no"},
    };
    assert_phrases(rows, noted);
}

static void
wording(const char *given)
{
    const Hr__Report *report = phrase_report(given);
    const struct assessment a = value_assess(NULL, report, report->items[0]);
    see_word(a.critical ? "critical" : "quiet");
    if (a.unclear) {
        see_word("unclear");
    }
}

static void
an_alarm_is_unclear_if_nothing_calls_the_result_positive(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an unknown wording", "BACT.CULT.BLOOD=考虑污染", "critical unclear"},
        {"a normal flag", "BACT.CULT.BLOOD=MRSA flag:N", "critical unclear"},
        {"a critical flag", "BACT.CULT.BLOOD=MRSA flagged", "critical"},
        {"an abnormal flag", "BACT.CULT.BLOOD=MRSA flag:A", "critical"},
        {"the organism's field", "BACT.CULT.BLOOD=MRSA organism:MRSA", "critical"},
        {"a known organism", "BACT.CULT.BLOOD=大肠埃希菌", "critical"},
        {"a number", "K=6.9", "critical"},
        {"a plain denial", "BACT.CULT.BLOOD=无菌生长", "quiet"},
    };
    assert_phrases(rows, wording);
}

static void
questioned(const char *given)
{
    char *phrase = phrase_copy(given);
    const bool is_copied = phrase_take(phrase, "copied");
    const Hr__Report *report = phrase_report(phrase);
    for (size_t i = 0; is_copied && i < report->n_items; i++) {
        report->items[i]->specimen_state = report->items[1]->value;
    }

    const struct assessment a = value_assess(NULL, report, report->items[1]);
    see_word(a.questions_panel && a.rating == RATING_ABNORMAL ? "objects" : "routine");
}

static void
a_remark_that_is_not_routine_questions_its_panel(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a doubt", "K=4.2 备注=结果存疑", "objects"},
        {"an unknown remark", "K=4.2 结果说明1=透析后采血", "objects"},
        {"a footer", "K=4.2 备注=本结果仅对该标本负责", "routine"},
        {"no remark", "K=4.2 备注=无", "routine"},
        {"an old specimen", "K=4.2 标本状态=放置过久", "objects"},
        {"a good specimen", "K=4.2 标本状态=合格", "routine"},
        {"the colour of serum", "K=4.2 血清外观=淡黄色", "routine"},
        {"a test in words", "K=4.2 颜色=红色", "routine"},
        {"an examination's advice", "imaging scan=结节 建议=随访", "routine"},
        {"a film has other cells", "WBC=6 镜检=可见异型淋巴细胞", "objects"},
        {"they follow a denial", "WBC=6 SMEAR=未见幼稚细胞，见破碎红细胞", "objects"},
        {"a normal film", "WBC=6 细胞形态=红细胞大致正常，未见异常细胞", "routine"},
        {"a mapped test is named like a remark", "K=4.2 HBSAG=阳性 name:乙肝提示", "routine"},
        {"only its item tells the film", "K=4.2 SMEAR=见破碎红细胞 name:血象", "objects"},
        {"another row of a blood count", "WBC=6 血型=待定", "routine"},
        {"a normal clause goes on", "WBC=6 镜检=红细胞正常但有异型淋巴细胞", "objects"},
        {"a footer follows a normal film", "WBC=6 镜检=红细胞大致正常，本结果仅对该标本负责",
         "routine"},
        {"a film has a count", "WBC=6 人工分类中性=60", "routine"},
        {"a film is negative", "WBC=6 镜检=阴性", "routine"},
        {"the results already carry the condition", "K=4.2 标本状态=溶血 copied", "routine"},
        {"the microscopy of urine", "UDIP.PRO=阴性 镜检=上皮少许", "routine"},
    };
    assert_phrases(rows, questioned);
}

/* This network has a titre of antibodies.  Its troponin is critical only from 2, and not from
 * the built-in 0.1 or 0.5.  Its malaria test has no unit. */
static const char own_rows[] = "LAB.ABO.TITRE,number,1,,,,,,7\n"
                               "LAB.MALARIA,qualitative,,,,,,,7,,,,,,positive\n"
                               "LAB.TNT,either,ng/mL,,0,5000,,,1,cardiac_injury,,,,,2\n";

static void
limits(const char *given)
{
    const struct clinical_table table = {text_view(own_rows)};
    const Hr__Report *report = phrase_report(given);
    const struct assessment a = value_assess(&table, report, report->items[0]);
    const struct critical_limits found = value_limits(&table, report, report->items[0], &a);
    SEE("%s..%s", report_text(phrase_memory, found.low),
        report_text(phrase_memory, found.high));
    if (a.critical) {
        see_word("reached");
    }
}

static void
the_limits_that_are_shown_are_those_that_judged_the_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an item", "K=6.9", "2.8..6.2 reached"},
        {"a vague name", "餐后血糖=9 unit:mmol/L", "2.8..22.2"},
        {"an item's own limits outrank its vague name", "TNT=1 name:肌钙蛋白", "..2"},
        {"growth in blood under another item", "BACT.ID=大肠埃希菌 specimen:静脉血",
         "..positive reached"},
        {"an unmapped test in words", "疟原虫抗原=阳性", "..positive reached"},
        {"a wrongly mapped value", "K=2 unit:min", ".."},
        {"an unmapped value", "zinc=12", ".."},
    };
    assert_phrases(rows, limits);
}

static void
rating(const char *given)
{
    static const char *const ratings[] = {[RATING_NORMAL] = "normal",
                                          [RATING_ABNORMAL] = "abnormal",
                                          [RATING_UNRATED] = "unrated",
                                          [RATING_IN_WORDS] = "words"};
    Hr__Report *report = phrase_report(given);
    report->patient->sex = text_of("F");
    report->patient->birth_date = text_of("1980-01-01");
    const struct clinical_table table = {text_view(own_rows)};
    const struct assessment a = value_assess(&table, report, report->items[0]);

    see_word(ratings[a.rating]);
    if (a.direction == SIDE_ABOVE || a.direction == SIDE_BELOW) {
        see_word(value_side_name(a.direction));
    }
    if (a.implausible) {
        see_word("implausible");
    }
    if (a.other_test) {
        see_word("other test");
    }
    if (a.beyond_limits) {
        see_word("beyond limits");
    }
}

static void
a_number_is_rated_by_its_interval_or_else_by_the_usual_one(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"inside", "K=4.2 ref:3.5-5.3", "normal"},
        {"above", "K=5.9 ref:3.5-5.3", "abnormal above"},
        {"critical", "K=6.9 ref:3.5-5.3", "abnormal above"},
        {"critical without any interval", "餐后血糖=35 unit:mmol/L", "abnormal"},
        {"the printed interval outranks the usual one", "K=5.5 ref:3.5-5.6", "normal"},
        {"it even includes a critical limit", "K=6.5 ref:4-7", "normal beyond limits"},
        {"usual", "K=4.2", "normal"},
        {"above the usual", "K=5.9", "abnormal above"},
        {"below the usual", "K=3.1", "abnormal below"},
        {"no interval is usual", "FERR=90", "unrated"},
        {"a normal flag on a usual value", "K=4.2 flag:N", "normal"},
        {"a normal flag on an unusual value", "K=5.9 flag:N", "unrated"},
        {"a high flag on a usual value", "K=5.2 flag:H", "abnormal above"},
        {"a high flag on an unusual value", "K=5.9 flag:H", "abnormal above"},
        {"a woman's own interval", "CREA=90 ref:男:57-97;女:41-81", "abnormal above"},
        {"the interval stands behind a long remark",
         "K=5.5 ref:" TEN_TIMES(TEN_TIMES("说明")) "3.5-5.6", "unrated"},
        {"more than a number inside the interval", "K=>5 ref:3.5-5.3", "unrated"},
        {"less than a number inside it", "K=<4 ref:3.5-5.3", "unrated"},
        {"less than a number, and the interval begins at 0", "CRP=<0.5 ref:0-8", "normal"},
        {"more than a number, and the interval begins at 0", "CRP=>5 ref:0-8", "unrated"},
        {"more than a number, and the interval has no end", "rate=>90 ref:>60", "normal"},
        {"more than a number, with only a normal flag", "rate=>90 flag:N", "normal"},
        {"a count in a field reaches beyond the interval", "cells=3-8 unit:/HP ref:0-5",
         "abnormal above"},
        {"its unit stands in the value", "cells=3-8/HP ref:0-5", "abnormal above"},
        {"the count stays inside", "cells=0-2 unit:/HP ref:0-5", "normal"},
        {"the count has no end", "cells=>50 unit:/HP ref:0-5", "abnormal above"},
        {"a range that is no such count", "K=3-5 ref:3.5-5.3", "words"},
        {"an implausible value", "HBA1C=55 ref:4-6", "abnormal above implausible"},
        {"the unit of another test", "TSH=2 unit:min", "unrated other test"},
        {"a grade for a quantity", "TSH=阴性", "words other test"},
        {"the panel of another test", "K=9 title:血栓弹力图", "unrated other test"},
        {"a titre is no blood group", "ABO.TITRE=256 ref:0-64", "abnormal above"},
        {"its interval cannot be read", "rate=>90 flag:N ref:120-80", "normal"},
        {"the count has a remark", "cells=0-2成堆 unit:/HP ref:0-5", "unrated"},
    };
    assert_phrases(rows, rating);
}

static void
a_word_is_rated_only_if_its_meaning_is_clear(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it repeats the reference", "colour=淡黄色 ref:淡黄色", "normal"},
        {"the repeated reference has a slash", "look=黄/清 ref:黄/清", "normal"},
        {"the reference lists it", "UDIP.COLOR=黄色 ref:淡黄色或黄色", "normal"},
        {"the reference does not list it", "UDIP.COLOR=红色 ref:淡黄色或黄色", "unrated"},
        {"an unknown test's reference mentions it", "index=可疑 ref:1-2为可疑", "unrated"},
        {"only a flag calls it normal", "colour=琥珀色 flag:N", "unrated"},
        {"a normal flag on a positive word", "HBSAG=阳性 flag:N", "abnormal"},
        {"a normal flag on an unknown spelling", "UDIP.PRO=＋＋ flag:N ref:阴性", "unrated"},
        {"a denial is only a part", "HBSAG=阴性(灰区) ref:阴性", "unrated"},
        {"one type of two is positive", "HPV.16_18=16型阳性18型阴性 ref:阴性", "abnormal"},
        {"the reference lists all results", "HBSAG=可疑 ref:阴性/可疑/阳性", "unrated"},
        {"the reference allows a trace", "UDIP.UBG=弱阳性 ref:阴性或弱阳性", "normal"},
        {"the value is a part of an alternative", "CSF.CLARITY=浑浊 ref:不浑浊", "unrated"},
        {"yellow urine", "UDIP.COLOR=黄色 flag:N", "normal"},
        {"clear urine", "UDIP.CLARITY=清晰透明", "normal"},
        {"yellow spinal fluid", "CSF.COLOR=黄色 flag:N", "unrated"},
        {"one character", "HBSAG=阴", "normal"},
        {"not reactive", "HCVAB=非反应性", "normal"},
        {"below the limit of detection", "HBV.DNA=低于检测下限", "normal"},
        {"negative before a signal", "HBSAG=阴性(0.02)", "normal"},
        {"positive", "HBSAG=阳性", "abnormal"},
        {"too many to count", "cells=满视野 unit:/HP ref:0-5", "abnormal"},
        {"negative", "HBSAG=阴性(-)", "normal"},
        {"negative behind a signal", "HBSAG=0.01(阴性)", "normal"},
        {"nothing is seen where something should be", "control=未见 ref:阳性", "unrated"},
        {"a garbled number", "index=1.2.3", "unrated"},
        {"a remark for a quantity", "K=溶血", "words"},
        {"no value", "HBSAG", "words"},
        {"a sentence", "HBSAG=结果处于灰区，建议两周以后重新采血复查", "words"},
        {"a smear", "SMEAR=正常", "words"},
        {"an examination", "imaging scan=正常", "words"},
        {"a blood group with a flag", "RHD=阴性 flag:L", "unrated"},
        {"a blood group that repeats its reference", "ABO=A ref:A", "unrated"},
    };
    assert_phrases(rows, rating);
}

static void
immature_cells_in_blood_are_abnormal(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a count without an interval", "异常细胞=3 unit:%", "abnormal"},
        {"none", "异常细胞=0 unit:%", "unrated"},
        {"fewer than can be counted", "异常细胞=<1 unit:%", "unrated"},
        {"a count inside its interval", "异常细胞=1 unit:% ref:0-2", "normal"},
        {"some are seen", "异常细胞=偶见", "abnormal"},
        {"none is seen", "异常细胞=未见", "normal"},
        {"a smear has them in its second clause", "SMEAR=红细胞无异常，可见原始细胞",
         "abnormal"},
        {"an unmapped row names them", "细胞分类=可见原始细胞", "abnormal"},
        {"a count names them", "WBC=可见原始细胞", "abnormal"},
        {"a smear denies them", "SMEAR=未见原始细胞", "words"},
        {"the specimen is marrow", "早幼粒=3 unit:% specimen:骨髓", "unrated"},
        {"the title says marrow", "早幼粒=3 unit:% title:骨髓细胞学", "unrated"},
        {"the item is of marrow", "MARROW.SMEAR=可见早幼粒", "words"},
        {"pathology", "pathology 镜检=可见异常细胞", "words"},
    };
    assert_phrases(rows, rating);
}

static void
analyte(const char *given)
{
    const Hr__Report *report = phrase_report(given);
    see_word(report_text(phrase_memory, value_assess(NULL, report, report->items[0]).analyte));
}

static void
a_value_has_the_analyte_that_a_recheck_must_share(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"potassium in a blood gas", "BG.K=4.2", "LAB.K"},
        {"a network's own item", "NET.LAB.X=1", "NET.LAB.X"},
        {"a vague name", "餐后血糖=9 unit:mmol/L", "LAB.GLU"},
        {"an item outranks its vague name", "TNT=1 name:肌钙蛋白", "LAB.TNT"},
        {"a wrongly mapped value", "K=2 unit:min", ""},
        {"a vague name in another test's unit", "餐后血糖=9 unit:min", ""},
        {"its value contradicts that unit", "餐后血糖=9mmol/L unit:min", ""},
    };
    assert_phrases(rows, analyte);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_is_critical_if_its_issuer_says_so),
        cmocka_unit_test(a_report_without_rows_is_judged_by_its_impression),
        cmocka_unit_test(a_value_is_critical_at_a_limit_unless_its_interval_includes_it),
        cmocka_unit_test(the_most_specific_site_decides_whether_a_culture_is_sterile),
        cmocka_unit_test(a_row_of_a_sterile_site_has_an_alarm_if_it_seeks_organisms),
        cmocka_unit_test(an_unmapped_test_is_judged_by_what_its_name_seeks),
        cmocka_unit_test(a_note_is_critical_only_if_it_is_the_results_own_and_begins_so),
        cmocka_unit_test(an_alarm_is_unclear_if_nothing_calls_the_result_positive),
        cmocka_unit_test(a_remark_that_is_not_routine_questions_its_panel),
        cmocka_unit_test(the_limits_that_are_shown_are_those_that_judged_the_value),
        cmocka_unit_test(a_number_is_rated_by_its_interval_or_else_by_the_usual_one),
        cmocka_unit_test(a_word_is_rated_only_if_its_meaning_is_clear),
        cmocka_unit_test(immature_cells_in_blood_are_abnormal),
        cmocka_unit_test(a_value_has_the_analyte_that_a_recheck_must_share),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
