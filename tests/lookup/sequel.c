/* Goal: sequel_of tells a second reading and a repeat from another specimen or study.  Method:
 * tables of "later; earlier" in the words of studies.h.  The clinical expectations are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/sequel.h"
#include "tests/lookup/studies.h"

static struct policy_set *policy;

static struct result
result_of(char *phrase)
{
    const Hr__Report *report = study_report(phrase);
    return (struct result){report, report->items[0]};
}

/* A phrase without ";" is one report, whose second result is taken as the later one. */
static void
relation(const char *given)
{
    static const char *const names[] = {"unrelated", "perhaps", "rereads", "repeats"};
    char *later = phrase_copy(given), *earlier = strchr(later, ';');
    if (earlier == NULL) {
        const struct result first = result_of(later);
        const struct result second = {first.report, first.report->items[1]};
        see_word(names[sequel_of(policy, second, first)]);
        return;
    }
    *earlier++ = '\0';
    see_word(names[sequel_of(policy, result_of(later), result_of(earlier))]);
}

#define NODE "PATH.REPORT specimen:左颈部淋巴结 9d"

static void
further_work_rereads_only_its_own_specimen(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a consultation", "PATH.CONSULT specimen:左颈部淋巴结 h2;" NODE, "rereads"},
        {"immunohistochemistry", "PATH.IHC specimen:左颈部淋巴结;" NODE, "rereads"},
        {"it has the specimen's number", "PATH.IHC 1#;" NODE " 1#", "rereads"},
        {"an addendum has that number", "PATH.REPORT 1#;" NODE " 1#", "rereads"},
        {"it has a number of its own", "PATH.IHC specimen:左颈部淋巴结 2#;" NODE " 1#",
         "perhaps"},
        {"it names no specimen", "PATH.CONSULT;" NODE, "perhaps"},
        {"both name only tissue", "PATH.IHC specimen:组织; PATH.REPORT specimen:组织 9d",
         "perhaps"},
        {"months have passed", "PATH.IHC specimen:胃窦; PATH.REPORT specimen:胃窦 90d",
         "perhaps"},
        {"the other side", "PATH.CONSULT specimen:右颈部淋巴结;" NODE, "unrelated"},
        {"another organ under one number", "PATH.IHC specimen:胃窦 1#;" NODE " 1#",
         "unrelated"},
        {"a new biopsy", "PATH.REPORT specimen:左颈部淋巴结;" NODE, "unrelated"},
        {"the consultation came first", "PATH.CONSULT specimen:左颈部淋巴结 20d;" NODE,
         "unrelated"},
        {"both have the same time", "PATH.IHC specimen:左颈部淋巴结 9d;" NODE, "rereads"},
        {"a frozen section's paraffin report",
         "PATH.SURGICAL specimen:甲状腺 5d reported-today; PATH.HE.FROZEN specimen:甲状腺 5d",
         "rereads"},
        {"a biopsy long after a frozen section",
         "PATH.REPORT specimen:甲状腺; PATH.HE.FROZEN specimen:甲状腺 60d", "unrelated"},
        {"a scan", "CT.CHEST.PLAIN;" NODE, "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
a_repeat_covers_side_parts_and_technique(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same scan", "CT.HEAD.PLAIN; CT.HEAD.PLAIN 3d", "repeats"},
        {"an earlier scan that was reported late",
         "CT.HEAD.PLAIN 5d reported-today; CT.HEAD.PLAIN 3d", "unrelated"},
        {"contrast follows plain",
         "CT.HEAD.PLAIN_CE name:头颅CT平扫+增强; CT.HEAD.PLAIN name:头颅CT平扫 3d", "repeats"},
        {"plain follows contrast",
         "CT.HEAD.PLAIN name:头颅CT平扫; CT.HEAD.PLAIN_CE name:头颅CT平扫+增强 3d",
         "unrelated"},
        {"another part", "CT.CHEST.PLAIN; CT.HEAD.PLAIN 3d", "unrelated"},
        {"the whole follows a part",
         "CT.ABD_WHOLE.PLAIN name:全腹部CT平扫; CT.ABD_UPPER.PLAIN name:上腹部CT平扫 3d",
         "repeats"},
        {"a part follows the whole",
         "CT.ABD_UPPER.PLAIN name:上腹部CT平扫; CT.ABD.PLAIN name:腹部CT平扫 3d", "unrelated"},
        {"the same side",
         "US.LEG_VEIN.L name:左下肢静脉彩超; US.LEG_VEIN name:下肢静脉彩超 side:left 3d",
         "repeats"},
        {"both sides follow one",
         "US.LEG_VEIN.BIL name:双下肢静脉彩超; US.LEG_VEIN.L name:左下肢静脉彩超 3d",
         "repeats"},
        {"one side follows both",
         "US.LEG_VEIN.L name:左下肢静脉彩超; US.LEG_VEIN.BIL name:双下肢静脉彩超 3d",
         "unrelated"},
        {"the other side", "US.LEG_VEIN side:right; US.LEG_VEIN side:left 3d", "unrelated"},
        {"neither states its side", "US.LEG_VEIN; US.LEG_VEIN 3d", "unrelated"},
        {"unmapped, with one name", "scan=; scan= 3d", "repeats"},
        {"unmapped, with two names", "scan=; film= 3d", "unrelated"},
    };
    assert_phrases(rows, relation);
}

#define CHEST "CT.CHEST.PLAIN name:胸部CT平扫 3d"

static void
a_second_reading_is_told_by_its_study_or_its_name(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same Study UID", CHEST " uid h2 reported-today;" CHEST " uid", "rereads"},
        {"it is dated by the reading", "CT.CHEST.PLAIN uid h2;" CHEST " uid", "rereads"},
        {"it has only that and a name", "影像复阅= uid h2;" CHEST " uid", "rereads"},
        {"another part of the study", "CT.HEAD.PLAIN uid;" CHEST " uid", "unrelated"},
        {"another hospital names the study otherwise", "CT.ABD.PLAIN uid h2;" CHEST " uid",
         "perhaps"},
        {"its name says so", "CT.CHEST.PLAIN name:胸部CT平扫（影像复阅） h2;" CHEST, "rereads"},
        {"it names no study", "影像复阅= h2;" CHEST, "perhaps"},
        {"it names another part", "CT.HEAD.PLAIN name:头颅CT平扫（影像复阅）;" CHEST,
         "unrelated"},
        {"an ultrasound is not read again", "影像复阅=; US.THYROID name:甲状腺彩超 3d",
         "unrelated"},
        {"its consultation is a new scan",
         "US.THYROID name:甲状腺彩超 title:超声会诊; US.THYROID name:甲状腺彩超 3d", "repeats"},
        {"it may be a new scan that was read elsewhere",
         "CT.CHEST.PLAIN name:胸部CT平扫 title:远程读片;" CHEST, "perhaps"},
        {"it is of outside images", "CT.CHEST.PLAIN name:胸部CT平扫 title:外院片会诊;" CHEST,
         "rereads"},
        {"it comes months later", "影像复阅=; CT.CHEST.PLAIN 90d", "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
a_specimen_is_told_by_its_number_or_its_site(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the addendum's report number is the pathology number",
         "PATH.REPORT id:B1;" NODE " 1#", "rereads"},
        {"the diagnosis has it as its report number", "PATH.REPORT 1#;" NODE " id:B1",
         "rereads"},
        {"a new biopsy has a new number", "PATH.REPORT 2#;" NODE " 1#", "unrelated"},
        {"only the stain has a number", "PATH.IHC specimen:左颈部淋巴结 2#;" NODE, "rereads"},
        {"only the diagnosis has one", "PATH.IHC specimen:左颈部淋巴结;" NODE " 1#", "rereads"},
        {"the consultant gives his own number",
         "PATH.CONSULT specimen:左颈部淋巴结 2# h2;" NODE " 1#", "rereads"},
        {"both name the specimen as their site", "PATH.IHC site:胃窦; PATH.REPORT site:胃窦 9d",
         "rereads"},
        {"two places in one organ", "PATH.IHC specimen:胃体; PATH.REPORT specimen:胃窦 9d",
         "perhaps"},
        {"only its name says that it is an addendum",
         "PATH.REPORT name:补充报告 specimen:左颈部淋巴结;" NODE, "rereads"},
        {"a stain after 30 days", "PATH.IHC specimen:胃窦; PATH.REPORT specimen:胃窦 31d",
         "rereads"},
        {"one after 31 days", "PATH.IHC specimen:胃窦; PATH.REPORT specimen:胃窦 32d",
         "perhaps"},
        {"a paraffin report after 14 days",
         "PATH.SURGICAL specimen:甲状腺; PATH.HE.FROZEN specimen:甲状腺 15d", "rereads"},
        {"a specimen after 15 days",
         "PATH.SURGICAL specimen:甲状腺; PATH.HE.FROZEN specimen:甲状腺 16d", "unrelated"},
        {"a second frozen section",
         "PATH.HE.FROZEN specimen:甲状腺 10h; PATH.HE.FROZEN specimen:甲状腺", "unrelated"},
        {"a biopsy before the operation was reported late",
         "PATH.REPORT specimen:甲状腺 5d reported-today; PATH.HE.FROZEN specimen:甲状腺 3d",
         "unrelated"},
        {"a radiologist's consultation", "影像会诊=;" NODE, "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
of_two_reports_of_one_time_the_further_work_is_the_later(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the paraffin report and the frozen section", "PATH.SURGICAL 1#; PATH.HE.FROZEN 1#",
         "rereads"},
        {"the frozen section and the paraffin report", "PATH.HE.FROZEN 1#; PATH.SURGICAL 1#",
         "unrelated"},
        {"two frozen sections", "PATH.HE.FROZEN 1#; PATH.HE.FROZEN 1#", "unrelated"},
        {"two diagnoses", "PATH.REPORT 1#; PATH.REPORT 1#", "unrelated"},
        {"two stains", "PATH.IHC 1#; PATH.FISH 1#", "unrelated"},
        {"the stain was reported first", "PATH.IHC 1# 2d; PATH.REPORT 1#", "unrelated"},
        {"neither says when it was reported",
         "PATH.REPORT 1# unsigned; PATH.REPORT 1# unsigned 2d", "rereads"},
    };
    assert_phrases(rows, relation);
}

static void
a_report_does_not_follow_itself(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"two results of one report", "PATH.REPORT PATH.IHC 1#", "unrelated"},
        {"one report in two entries", "PATH.IHC 1# id:7; PATH.REPORT 1# id:7", "unrelated"},
        {"two reports of one time", "PATH.IHC 1# id:8; PATH.REPORT 1# id:7", "rereads"},
        {"another hospital has the same report number",
         "PATH.IHC 1# id:7 h2; PATH.REPORT 1# id:7", "rereads"},
        {"an addendum keeps the report number",
         "PATH.IHC 1# id:7 reported-today; PATH.REPORT 1# id:7", "rereads"},
        {"report numbers restart every day",
         "CT.HEAD.PLAIN id:7 unsigned; CT.HEAD.PLAIN id:7 unsigned 3d", "repeats"},
    };
    assert_phrases(rows, relation);
}

static void
a_laboratory_result_neither_follows_nor_is_followed(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a value is measured again", "K laboratory; K laboratory 3d", "unrelated"},
        {"an unmapped one is", "心功能= laboratory; 心功能= laboratory 3d", "unrelated"},
        {"it has the name of an earlier examination", "心功能= laboratory; 心功能= 3d",
         "unrelated"},
        {"it has the name of a later one", "心功能=; 心功能= laboratory 3d", "unrelated"},
        {"two imaging reports state the creatinine", "CREA; CREA 3d", "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
one_name_is_a_repeat_only_of_the_same_place_and_technique(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the earlier scan was reported last",
         "CT.HEAD.PLAIN 2d; CT.HEAD.PLAIN 3d reported-today", "repeats"},
        {"the name hides that only the first had contrast",
         "CT.HEAD.PLAIN name:头颅CT; CT.HEAD.PLAIN_CE name:头颅CT 3d", "unrelated"},
        {"both have the same addition",
         "心电图+长II导= code:EP.ECG; 心电图+长II导= code:EP.ECG 3d", "repeats"},
        {"only the first has it", "心电图= code:EP.ECG; 心电图+长II导= code:EP.ECG 3d",
         "unrelated"},
        {"the other side of the chest",
         "CT.CHEST.PLAIN name:胸部CT平扫 side:right;" CHEST " side:left", "unrelated"},
        {"the site names the other lung",
         "CT.CHEST.PLAIN name:胸部CT平扫 site:右肺;" CHEST " site:左肺", "unrelated"},
        {"the result's own site does",
         "CT.CHEST.PLAIN name:胸部CT平扫 part:右肺;" CHEST " part:左肺", "unrelated"},
        {"the same side under another name",
         "CT.CHEST.PLAIN name:胸部CT side:left;" CHEST " side:left", "repeats"},
        {"the whole chest follows one side",
         "CT.CHEST.PLAIN name:胸部CT平扫;" CHEST " side:left", "repeats"},
        {"the names state other discs",
         "CT.LSPINE_DISC.PLAIN name:腰椎间盘CT(L1/2); CT.LSPINE_DISC.PLAIN "
         "name:腰椎间盘CT(L4/5) 3d",
         "unrelated"},
        {"the sites do",
         "CT.LSPINE_DISC.PLAIN name:腰椎间盘CT site:L1/2; CT.LSPINE_DISC.PLAIN name:腰椎间盘CT "
         "site:L4/5 3d",
         "unrelated"},
        {"the sites state the same disc and one more",
         "CT.LSPINE_DISC.PLAIN name:腰椎间盘CT site:L3/4、L4/5; CT.LSPINE_DISC.PLAIN "
         "name:腰椎间盘CT site:L4/5 3d",
         "repeats"},
        {"the whole section follows one vertebra",
         "CT.LSPINE.PLAIN name:腰椎CT; CT.LSPINE.PLAIN name:腰椎CT site:L1 3d", "repeats"},
        {"the same lump",
         "US.SOFT_TISSUE name:包块彩超 site:左前臂; US.SOFT_TISSUE name:包块彩超 site:左前臂 "
         "3d",
         "repeats"},
        {"another lump",
         "US.SOFT_TISSUE name:包块彩超 site:左小腿; US.SOFT_TISSUE name:包块彩超 site:左前臂 "
         "3d",
         "unrelated"},
        {"neither says which lymph nodes",
         "US.NODES name:淋巴结彩超; US.NODES name:淋巴结彩超 3d", "unrelated"},
        {"only the first says on which side",
         "US.NODES name:淋巴结彩超 site:颈部; US.NODES name:淋巴结彩超 site:颈部 side:left 3d",
         "unrelated"},
        {"the upper abdomen follows the liver",
         "US.ABD.UPPER name:上腹部彩超; US.LIVER name:肝脏彩超 3d", "repeats"},
        {"a wider code states the same side",
         "US.LEG_VEIN name:下肢静脉彩超 side:left; US.LEG_VEIN.L name:左下肢静脉彩超 3d",
         "repeats"},
        {"a lateral view follows a chest film",
         "胸部侧位= code:DR.CHEST.LAT; 胸片= code:DR.CHEST 3d", "unrelated"},
        {"a film without a view follows a standing one",
         "胸片= code:DR.CHEST; 胸部正位= code:DR.CHEST.PA 3d", "repeats"},
        {"some abdominal scan follows the upper abdomen",
         "US.ABD name:腹部彩超; US.ABD.UPPER name:上腹部彩超 3d", "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
an_unmapped_repeat_covers_side_and_parts_too(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"only the first is mapped", "头颅CT=; CT.HEAD.PLAIN name:头颅CT 3d", "repeats"},
        {"only the second is", "CT.HEAD.PLAIN name:头颅CT; 头颅CT= 3d", "repeats"},
        {"a mapped scan of another name", "CT.CHEST.PLAIN name:胸部CT; 头颅CT= 3d",
         "unrelated"},
        {"an unmapped one", "胸部CT=; CT.HEAD.PLAIN name:头颅CT 3d", "unrelated"},
        {"the same side", "血管彩超= side:left; 血管彩超= side:left 3d", "repeats"},
        {"the other side", "血管彩超= side:right; 血管彩超= side:left 3d", "unrelated"},
        {"both sides follow one", "血管彩超= side:both; 血管彩超= side:left 3d", "repeats"},
        {"one side follows both", "血管彩超= side:left; 血管彩超= side:both 3d", "unrelated"},
        {"the second states no side", "血管彩超=; 血管彩超= side:left 3d", "unrelated"},
        {"the first states none", "血管彩超= side:left; 血管彩超= 3d", "unrelated"},
        {"other discs", "椎间盘CT= site:L1/2; 椎间盘CT= site:L4/5 3d", "unrelated"},
        {"another part", "平扫= site:胸部; 平扫= site:头颅 3d", "unrelated"},
        {"two parts follow one of them", "平扫= site:头颅、胸部; 平扫= site:头颅 3d",
         "repeats"},
        {"one part follows two", "平扫= site:胸部; 平扫= site:头颅、胸部 3d", "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
a_reading_that_does_not_cover_a_study_may_still_be_of_it(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has the Study UID but the code of another part",
         "CT.HEAD.PLAIN name:头颅CT平扫（影像复阅） uid;" CHEST " uid", "perhaps"},
        {"an unmapped part of the study is no reading", "三维重建= uid;" CHEST " uid",
         "unrelated"},
        {"it names the modality of an ultrasound", "超声会诊=; US.THYROID name:甲状腺彩超 3d",
         "perhaps"},
        {"it is dated a few hours before the study", "影像复阅= 3d 2h reported-today;" CHEST,
         "perhaps"},
        {"it is dated a day before", "影像复阅= 4d reported-today;" CHEST, "unrelated"},
    };
    assert_phrases(rows, relation);
}

static void
named_reading(const char *given)
{
    see_word(sequel_is_named_reading(policy, result_of(phrase_copy(given))) ? "yes" : "no");
}

static void
only_images_and_slides_are_read_again_by_name(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a second reading of images", "影像复阅=", "yes"},
        {"a consultation on slides", "PATH.CONSULT", "yes"},
        {"one that only its name tells", "PATH.REPORT name:病理会诊", "yes"},
        {"a diagnosis", "PATH.REPORT", "no"},
        {"a scan that another hospital asked for", "CT.HEAD.PLAIN title:外院委托", "no"},
        {"a scan that is read remotely", "CT.HEAD.PLAIN title:远程会诊", "no"},
        {"an ultrasound is made anew", "US.THYROID title:外院会诊", "no"},
        {"so is a laboratory test", "K laboratory title:外院会诊", "no"},
    };
    assert_phrases(rows, named_reading);
}

static void
report_time(const char *given)
{
    const int64_t ms = sequel_reported_ms(result_of(phrase_copy(given)));
    if (ms == 0) {
        see_word("unknown");
        return;
    }
    SEE("%lldd", (long long)(PHRASE_TODAY - lookup_day(ms / 1000)));
}

static void
a_report_without_a_time_is_dated_by_its_examination(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it states both", "CT.HEAD.PLAIN 3d reported-today", "0d"},
        {"it states only the examination", "CT.HEAD.PLAIN 3d unsigned", "3d"},
        {"it states neither", "CT.HEAD.PLAIN time:", "unknown"},
    };
    assert_phrases(rows, report_time);
}

static void
worth_opening(const char *given)
{
    char *later = phrase_copy(given), *earlier = strchr(later, ' ');
    assert_non_null(earlier);
    *earlier++ = '\0';
    const bool is_possible = sequel_is_possible(policy, policy_set_item(policy, later),
                                                policy_set_item(policy, earlier));
    see_word(is_possible ? "open" : "leave");
}

static void
a_report_is_opened_only_if_its_code_allows_a_relation(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the same scan", "CT.HEAD.PLAIN CT.HEAD.PLAIN", "open"},
        {"a scan that contains it", "CT.HEAD.PLAIN_CE CT.HEAD.PLAIN", "open"},
        {"a scan of another part", "CT.CHEST.PLAIN CT.HEAD.PLAIN", "leave"},
        {"any pathology after a diagnosis", "PATH.IHC PATH.REPORT", "open"},
        {"a scan after a diagnosis", "CT.HEAD.PLAIN PATH.REPORT", "leave"},
        {"a laboratory test", "LAB.K LAB.K", "leave"},
        {"the later code is not in the catalog", "UNKNOWN PATH.REPORT", "leave"},
        {"the earlier one is not", "PATH.IHC UNKNOWN", "leave"},
    };
    assert_phrases(rows, worth_opening);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(further_work_rereads_only_its_own_specimen),
        cmocka_unit_test(a_repeat_covers_side_parts_and_technique),
        cmocka_unit_test(a_second_reading_is_told_by_its_study_or_its_name),
        cmocka_unit_test(a_specimen_is_told_by_its_number_or_its_site),
        cmocka_unit_test(of_two_reports_of_one_time_the_further_work_is_the_later),
        cmocka_unit_test(a_report_does_not_follow_itself),
        cmocka_unit_test(a_laboratory_result_neither_follows_nor_is_followed),
        cmocka_unit_test(one_name_is_a_repeat_only_of_the_same_place_and_technique),
        cmocka_unit_test(an_unmapped_repeat_covers_side_and_parts_too),
        cmocka_unit_test(a_reading_that_does_not_cover_a_study_may_still_be_of_it),
        cmocka_unit_test(only_images_and_slides_are_read_again_by_name),
        cmocka_unit_test(a_report_without_a_time_is_dated_by_its_examination),
        cmocka_unit_test(a_report_is_opened_only_if_its_code_allows_a_relation),
    };
    char error[256];
    if (policy_set_load_embedded(&policy, error, sizeof error) != STATUS_OK) {
        return 1;
    }
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    policy_set_free(policy);
    return failed;
}
