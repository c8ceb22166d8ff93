/* Goal: an answer names each dangerous value until a recheck follows, and no sensitive one, as
 * RESULTS.md and answer.proto promise.  Method: tables of a question and its opened reports, in
 * the words of staged.h.  Today is 15 January.  The clinical expectations are model-labelled.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/answer/abnormal.h"
#include "node/exchange/lookup/recheck.h"
#include "proto/words.h"
#include "tests/lookup/staged.h"

/* The answer is valid until the next call. */
static const Hr__Answer__Lookup *
answer_of(struct lookup *l)
{
    static Hr__Answer__Lookup a;
    static Hr__Answer__Result results[STAGED_MAX], *list[STAGED_MAX];
    static Hr__Answer__Row rows[STAGED_MAX];
    hr__answer__lookup__init(&a);
    a.results = l->result_count > 0 ? list : NULL;
    a.n_results = l->result_count;
    for (size_t i = 0; i < l->result_count; i++) {
        list[i] = &results[i];
        hr__answer__result__init(&results[i]);
        hr__answer__row__init(&rows[i]);
        rows[i].abnormal = l->results[i].assessed.rating == RATING_ABNORMAL;
        results[i].row = l->results[i].item == NULL ? NULL : &rows[i];
    }

    abnormal_add(l, &a);
    return &a;
}

static const Hr__Answer__Lookup *
answer(const char *given)
{
    const Hr__Answer__Lookup *a = answer_of(stage(given, STAGE_ROWS));
    OK(staged.l.memory.trouble);
    return a;
}

/* See a value as "K=6.9", and a report whose values are not shown as "h0@01-14". */
static void
see_value(const Hr__Answer__Critical *c)
{
    if (c == NULL) {
        return;
    }
    if (c->opened) {
        see_word(c->name);
        SEE("=%s", c->value);
    } else {
        see_word(c->issuer);
        SEE("@%s", c->examined_at + strlen("2027-"));
    }
}

static void
see_values(Hr__Answer__Critical *const *values, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        assert_non_null(values[i]);
        see_value(values[i]);
    }
}

/* ---- rechecks ---- */

static void
counts_as_recheck(const char *given)
{
    see_word(answer(given)->results[0]->row->counts_as_recheck ? "yes" : "no");
}

static void
a_recheck_is_final_undisputed_and_plausible(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a final value of today", "K | K=4.2 0d", "yes"},
        {"a corrected value", "K | K=4.2 corrected", "yes"},
        {"an examination", "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging", "yes"},
        {"a preliminary value", "K | K=4.2 preliminary", "no"},
        {"the test is only registered", "K | K=4.2 registered", "no"},
        {"a remark", "K | K=标本溶血", "no"},
        {"a doubtful value", "K | K=4.2 doubtful", "no"},
        {"an implausible value", "K | K=42", "no"},
        {"a value that was typed from paper", "K | K=4.2 paper", "no"},
        {"a value of tomorrow", "K | K=4.2 -1d", "no"},
        {"its measurement was reported again", "K | K=4.2 superseded", "no"},
        {"it is mapped wrongly", "K | K=2 unit:min", "no"},
    };
    assert_phrases(rows, counts_as_recheck);
}

static void
offer_of_last_row(const char *given)
{
    struct lookup *l = stage(given, STAGE_ROWS);
    assert_true(l->result_count > 1);
    recheck_mark(l);
    see_word(l->results[l->result_count - 1].remeasured ? "ends" : "stays");
}

static void
a_recheck_ends_the_offer_of_a_laboratory_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the asker has repeated the test", "K | K=5.9 own; K=4.2 3d", "ends"},
        {"another test stands between them", "K NA | K=5.9 NA=140; K=4.2 3d", "ends"},
        {"the ordered test follows a special form", "CRP | CRP=5; CRP.HS=3 3d", "ends"},
        {"a special form follows itself", "CRP | CRP.HS=5; CRP.HS=3 3d", "ends"},
        {"all reports are shown", "--all | K=5.9; K=4.2 3d", "ends"},
        {"the value has no verdict in an order", "K | K=5.9; K=4.2 3d undecided", "ends"},
        {"another ordered test", "K NA | NA=140; K=4.2 3d", "stays"},
        {"another part of the order", "ABO_RH | RHD=阳性; ABO=A 3d", "stays"},
        {"another test among all reports", "--all | NA=140; K=4.2 3d", "stays"},
        {"two unmapped values among all reports", "--all | zinc=12; copper=15 3d undecided",
         "stays"},
        {"both are of the same time", "K | K=5.9 h1; K=4.2", "stays"},
        {"both are of one report", "K | K=5.9 drawn:2027-01-14T10:00:00+08:00 K=4.2", "stays"},
        {"the later value lacks witnesses", "K | K=5.9 unwitnessed; K=4.2 3d", "stays"},
        {"it is preliminary", "K | K=5.9 preliminary; K=4.2 3d", "stays"},
        {"it is mapped wrongly", "K | K=2 unit:min; K=4.2 3d", "stays"},
        {"it contradicts the order", "GLU | GLU=9.1 misfits; GLU=5.2 3d", "stays"},
        {"both contradict it", "GLU | GLU=9.1 misfits; GLU=8.2 3d misfits", "ends"},
        {"it is of another specimen",
         "BG.PH | BG.PH=7.4 specimen:动脉血; BG.PH=7.3 specimen:静脉血 3d", "stays"},
        {"the earlier report is not open", "K | K=5.9; K 3d silent", "stays"},
        {"it is on paper", "K | K=5.9; K=4.2 3d paper", "stays"},
        {"that paper was entered on an earlier day", "K | K=5.9; K=4.2 3d yesterdays-paper",
         "ends"},
        {"it is an examination", "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging 2daily", "stays"},
        {"the asker has repeated the examination",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging own; CT.HEAD.PLAIN imaging 3d", "ends"},
        {"its report is preliminary",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging own preliminary; CT.HEAD.PLAIN imaging 3d",
         "stays"},
        {"the asker has read a specimen again",
         "--all | PATH.CONSULT pathology specimen:胃窦 own; PATH.REPORT pathology "
         "specimen:胃窦 3d",
         "stays"},
        {"the asker has read the images again",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN name:头颅CT平扫复阅 imaging own; CT.HEAD.PLAIN imaging "
         "3d",
         "ends"},
        {"its consultation may be of another study",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN name:头颅CT平扫远程会诊 imaging own; CT.HEAD.PLAIN "
         "imaging 3d",
         "stays"},
        {"both examinations are the asker's own",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging own 2daily", "stays"},
        {"the earlier examination is on paper",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging own; CT.HEAD.PLAIN imaging 3d paper", "stays"},
        {"a breath test is not reported by a laboratory", "UBT | UBT=2 imaging 2daily",
         "stays"},
        {"it is a culture", "CRE.SCREEN | CRE.SCREEN=阴性; CRE.SCREEN=阳性 3d", "stays"},
    };
    assert_phrases(rows, offer_of_last_row);
}

/* ---- ordered values ---- */

static void
alarm_of_first_row(const char *given)
{
    const Hr__Answer__Row *row = answer(given)->results[0]->row;
    if (row->alarm) {
        see_word("alarm");
    }
    if (row->rechecked) {
        see_word("rechecked");
    }
}

static void
a_critical_value_is_an_alarm_for_seven_days_or_until_its_recheck(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"seven days", "K | K=6.9 7d", "alarm"},
        {"eight days", "K | K=6.9 8d", ""},
        {"a value that is only abnormal", "K | K=5.9", ""},
        {"a cancelled report", "K | K=6.9 cancelled", ""},
        {"a recheck", "K | K=6.9 2d; K=4.2", "rechecked"},
        {"a recheck in a blood gas", "K | K=6.9 2d; BG.K=4.2", "rechecked"},
        {"an arterial one follows serum",
         "K | K=6.9 specimen:血清 2d; BG.K=4.2 specimen:动脉血", "rechecked"},
        {"a sugar load", "GLU | GLU=2.1 2d; OGTT.2H=6.5", "alarm"},
        {"its measurement was reported again", "K | K=6.9 superseded", "rechecked"},
        {"a normal value needs no recheck", "K | K=4.1 2d; K=4.2", ""},
        {"an earlier value", "K | K=6.9; K=4.2 2d", "alarm"},
        {"another test", "K | K=6.9 2d; NA=140", "alarm"},
        {"a preliminary value", "K | K=6.9 2d; K=4.2 preliminary", "alarm"},
        {"a superseded value", "K | K=6.9 2d; K=4.2 superseded", "alarm"},
        {"a venous value follows an arterial one",
         "BG.PH | BG.PH=6.9 specimen:动脉血 2d; BG.PH=7.4 specimen:静脉血", "alarm"},
        {"the other side of the body",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN flagged imaging side:left 2d; CT.HEAD.PLAIN imaging "
         "side:right",
         "alarm"},
        {"an examination is repeated elsewhere",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN flagged imaging 2d; CT.HEAD.PLAIN imaging", "alarm"},
        {"the asker has repeated it",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN flagged imaging 2d; CT.HEAD.PLAIN imaging own",
         "rechecked"},
        {"the asker has only read it again",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN flagged imaging 2d; CT.HEAD.PLAIN name:头颅CT平扫复阅 "
         "imaging own",
         "alarm"},
        {"after its seven days, any repeat will do",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN flagged imaging 8d; CT.HEAD.PLAIN imaging",
         "rechecked"},
        {"an unmapped test is repeated", "--all | zinc=90 flagged 2d; zinc=12", "rechecked"},
        {"another unmapped test", "--all | zinc=90 flagged 2d; copper=12", "alarm"},
        {"its name in another specimen", "--all | zinc=90 flagged 2d; zinc=12 specimen:尿",
         "alarm"},
        {"its name in another unit",
         "--all | zinc=90 unit:umol/L flagged 2d; zinc=12 unit:mg/L", "alarm"},
        {"only the later one is mapped", "--all | k=6.9 unit:mmol/L flagged 2d; K=4.2 name:k",
         "alarm"},
        {"only the earlier one is mapped", "--all | K=6.9 name:k 2d; k=4.2 unit:mmol/L",
         "alarm"},
        {"two wrongly mapped tests have no names",
         "--all | K=9 unit:min name: flagged 2d; NA=2 unit:min name:", "alarm"},
        {"a test without a name has the same local code",
         "--all | x=90 name: local:ZN flagged 2d; x=12 name: local:ZN", "rechecked"},
        {"it has another", "--all | x=90 name: local:ZN flagged 2d; x=12 name: local:CU",
         "alarm"},
        {"a named test needs no common code",
         "--all | zinc=90 local:ZN flagged 2d; zinc=12 local:0412", "rechecked"},
    };
    assert_phrases(rows, alarm_of_first_row);
}

static void
only_a_result_of_a_fitting_kind_is_a_recheck(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a number follows a number", "TNI | TNI=12 2d; TNI=<0.01", "rechecked"},
        {"it has a remark", "K | K=6.9 2d; K=7.5(已复查)", "rechecked"},
        {"its unit has brackets", "EGFR | EGFR=9 flagged 2d; EGFR=60mL/(min·1.73m2)",
         "rechecked"},
        {"an unmapped test is judged as a number",
         "--all | 血糖=35 unit:mmol/L 2d; 血糖=5 unit:mmol/L", "rechecked"},
        {"a remark follows", "TNI | TNI=12 2d; TNI=见备注", "alarm"},
        {"a negative strip follows", "TNI | TNI=12 2d; TNI=阴性", "alarm"},
        {"words follow an abnormal number", "TNI | TNI=0.2 flag:H 2d; TNI=见备注", ""},
        {"words follow abnormal words", "UDIP.KET | UDIP.KET=3+ 2d; UDIP.KET=1+", "rechecked"},
        {"they follow an alarm", "UDIP.KET | UDIP.KET=3+ flagged 2d; UDIP.KET=1+", "alarm"},
        {"a number follows it", "UDIP.KET | UDIP.KET=3+ flagged 2d; UDIP.KET=0", "rechecked"},
        {"a negative word", "MALARIA | MALARIA=阳性 2d; MALARIA=阴性", "rechecked"},
        {"a negative sign", "MALARIA | MALARIA=阳性 2d; MALARIA=(-)", "rechecked"},
        {"a denial", "MALARIA | MALARIA=阳性 2d; MALARIA=未见疟原虫", "rechecked"},
        {"a denial beside a finding", "MALARIA | MALARIA=阳性 2d; MALARIA=阴性，见环状体",
         "alarm"},
        {"an unclear number", "MALARIA | MALARIA=恶性疟原虫 2d; MALARIA=1200", "alarm"},
        {"it follows no alarm", "MALARIA | MALARIA=阴性 flag:A 2d; MALARIA=1200", "rechecked"},
        {"it follows another", "MALARIA | MALARIA=900 2d; MALARIA=1200", "rechecked"},
        {"dashes", "MALARIA | MALARIA=阳性 2d; MALARIA=---", "alarm"},
        {"a slash", "MALARIA | MALARIA=阳性 2d; MALARIA=/", "alarm"},
        {"a pending result", "MALARIA | MALARIA=阳性 2d; MALARIA=暂无结果", "alarm"},
        {"a culture", "--all | BACT.CULT.BLOOD=大肠埃希菌 2d; 血培养=阴性", "alarm"},
        {"a screen without an alarm", "--all | CRE.SCREEN=阳性 2d; CRE.SCREEN=阴性",
         "rechecked"},
        {"an ink stain", "CSF.INK | CSF.INK=阳性 2d; CSF.INK=阴性", "alarm"},
        {"a smear's count", "AFB | AFB=5 2d; AFB=0 flag:A", "alarm"},
        {"an unmapped smear", "--all | 涂片=阳性 flagged 2d; 涂片=阴性", "alarm"},
        {"it is judged as one", "--all | 抗酸杆菌=阳性 2d; 抗酸杆菌=阴性", "alarm"},
        {"an unmapped culture", "--all | 尿培养=900 flagged 2d; 尿培养=0", "alarm"},
        {"only its title says so", "--all | n=900 flagged title:尿培养 2d; n=0", "alarm"},
        {"a drug's row", "--all | 美罗培南=R flagged 2d; 美罗培南=1", "alarm"},
        {"another test under that title", "K | K=6.9 title:血培养 2d; K=4.2", "rechecked"},
        {"a count under the microscope", "PLT | PLT=9 name:血小板镜检 2d; PLT=150",
         "rechecked"},
    };
    assert_phrases(rows, alarm_of_first_row);
}

static void
change(const char *given)
{
    const Hr__Answer__Row *row = answer(given)->results[0]->row;
    see_value(row->changed_from);
    if (row->rose) {
        see_word("rose");
    }
}

/* The clinical table warns of 26.5 more creatinine, or 20 less hemoglobin, in seven days. */
static void
a_marked_change_names_the_value_that_differs_most(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a rise in seven days", "CREA | CREA=100; CREA=70 8d", "CREA=70 rose"},
        {"a rise in eight days", "CREA | CREA=100; CREA=70 9d", ""},
        {"a small rise", "CREA | CREA=100; CREA=80 2d", ""},
        {"a fall", "HGB | HGB=120; HGB=145 2d", "HGB=145"},
        {"three earlier values", "CREA | CREA=100; CREA=70 2d; CREA=50 3d; CREA=60 4d",
         "CREA=50 rose"},
        {"the other value is later", "CREA | CREA=100 2d; CREA=50", ""},
        {"it is of another test", "CREA | CREA=100; TBIL=15 2d", ""},
        {"it may be another patient's", "CREA | CREA=100; CREA=50 2d other-name", ""},
        {"it is cancelled", "CREA | CREA=100; CREA=50 2d cancelled", ""},
        {"it is not open", "CREA | CREA=100; CREA 2d silent", ""},
        {"the row is only history", "CREA | CREA=100 history; CREA=50 2d", ""},
        {"the test has no limit of change", "TSH | TSH=4; TSH=1 2d", ""},
        {"its interval shows that it is MCHC", "HGB | HGB=130; HGB=270 ref:316-354 2d", ""},
        {"the row's interval does", "HGB | HGB=130 ref:316-354; HGB=160 2d", ""},
    };
    assert_phrases(rows, change);
}

static void
relatives(const char *given)
{
    const Hr__Answer__Row *row = answer(given)->results[0]->row;
    see_word(row->related_abnormal);
}

static void
a_normal_value_names_the_abnormal_ones_of_its_family(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a blood count with anemia", "WBC | WBC=6 HGB=90", "HGB 90 g/L"},
        {"the report is old", "WBC | WBC=6 HGB=90 20d", "HGB 90 g/L"},
        {"the report is corrected", "WBC | WBC=6 HGB=90 only-corrected", "HGB 90 g/L"},
        {"all values are normal", "WBC | WBC=6 HGB=130", ""},
        {"another family", "WBC | WBC=6 ALT=90", ""},
        {"neither value has a family", "K | K=4.2 ALT=90", ""},
        {"an unmapped value may be of any", "WBC | WBC=6 cells=9 flag:H", "cells 9"},
        {"a remark counts without a family", "K | K=4.2 备注=结果存疑", "备注 结果存疑"},
        {"that remark is cancelled", "K | K=4.2 备注=结果存疑 status:cancelled", ""},
        {"a blood film does not", "K | K=4.2 SMEAR=见破碎红细胞", ""},
        {"the relative is cancelled", "WBC | WBC=6 HGB=90 status:cancelled", ""},
        {"it is superseded", "WBC HGB | WBC=6 id:1; HGB=90 id:1 superseded", ""},
        {"the row is abnormal itself", "WBC | WBC=12 HGB=90", ""},
        {"the row is only history", "WBC | WBC=6 HGB=90 history", ""},
        {"one report has two entries", "WBC | WBC=6 id:1; HGB=90 id:1", "HGB 90 g/L"},
        {"two reports have no number", "WBC | WBC=6; HGB=90", ""},
        {"they have two numbers", "WBC | WBC=6 id:1; HGB=90 id:2", ""},
        {"a number is used again", "WBC | WBC=6 id:1; HGB=90 id:1 2d", ""},
        {"two hospitals use one number", "WBC | WBC=6 id:1; HGB=90 id:1 h1", ""},
        {"five relatives", "WBC | WBC=6 a=1 flag:H b=2 flag:H c=3 flag:H d=4 flag:H e=5 flag:H",
         "a 1; b 2; c 3; d 4…"},
        {"a name is too long",
         "WBC | WBC=6 " TEN_TIMES(TEN_TIMES("long")) "=1 flag:H b=2 flag:H", "b 2…"},
        {"the relative was measured again", "WBC | WBC=6 HGB=90 2d; HGB=130", "…"},
        {"it is sensitive", "WBC | WBC=6 secret=9 flag:H", "…"},
        {"nothing can tell whether it is sensitive", "unscreened WBC | WBC=6 HGB=90", "…"},
        {"its report is restricted", "WBC | WBC=6 HGB=90 restricted", "…"},
        {"it is restricted, but ordered too", "WBC HGB | WBC=6 HGB=90 restricted",
         "HGB 90 g/L"},
    };
    assert_phrases(rows, relatives);
}

static void
lookalike(const char *given)
{
    const Hr__Answer__Critical *c = answer(given)->results[0]->row->lookalike;
    see_value(c);
    if (c != NULL && c->waits) {
        see_word("waits");
    }
}

static void
a_row_names_a_later_report_that_may_be_of_its_test(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a later unmapped value", "page K | K=4.2 2d; k=6.9 lookalike", "k=6.9"},
        {"an earlier one", "page K | K=4.2; k=6.9 2d lookalike", ""},
        {"the row is only history", "page K | K=4.2 2d history; k=6.9 lookalike", ""},
        {"the value is sensitive", "page K | K=4.2 2d; secret=6.9 lookalike", "h0@01-14"},
        {"it is cancelled", "page K | K=4.2 2d; k=6.9 cancelled lookalike", "h0@01-14"},
        {"it is doubtful", "page K | K=4.2 2d; k=6.9 doubtful lookalike", "h0@01-14"},
        {"later pathology is of another specimen",
         "page PATH.HE | PATH.HE 2d; biopsy= lookalike", ""},
        {"later pathology waits", "page PATH.HE | PATH.HE 2d; biopsy= stand-in lookalike",
         "biopsy= waits"},
        {"a restricted stand-in", "K | K=4.2 2d; stand-in restricted", "h0@01-14 waits"},
        {"a stand-in that is not open", "K | K=4.2 2d; stand-in silent", "h0@01-14 waits"},
        {"an open stand-in of other tests", "K | K=4.2 2d; zinc= stand-in", ""},
        {"a stand-in from before the draw", "K | K=4.2; stand-in restricted 2d", ""},
        {"a withdrawn stand-in", "K | K=4.2 2d; stand-in restricted withdrawn", ""},
        {"its issuer has just withdrawn it", "K | K=4.2 2d; stand-in said-withdrawn", ""},
        {"the row is the stand-in itself", "--all | zinc= stand-in restricted", ""},
        {"a stand-in follows history", "K | K=4.2 2d history; stand-in restricted", ""},
        {"a row of 1969 precedes no mere report", "K | K=4.2 time:1969-12-31; restricted", ""},
    };
    assert_phrases(rows, lookalike);
}

static void
a_closed_restricted_report_may_be_newer_unless_it_is_of_the_same_draw(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it came a day later", "K | K=4.2 2d 2came; restricted closed 1came", "h0@01-14"},
        {"it came on the same day", "K | K=4.2 1came; restricted closed 1came", ""},
        {"it is of another hospital", "K | K=4.2 1came; restricted closed 1came h1",
         "h1@01-14"},
        {"both came in a backlog", "K | K=4.2 4d 1came; restricted closed 1came", "h0@01-14"},
        {"it came before the draw", "K | K=4.2 1came; restricted closed 3d 3came", ""},
        {"it is of an earlier quarter", "K | K=4.2 1came; restricted closed 30d 0came", ""},
        {"it is withdrawn", "K | K=4.2 2d 2came; restricted closed 1came withdrawn", ""},
        {"its arrival is unknown", "K | K=4.2 1came; restricted closed", "h0@01-14"},
        {"it follows in the log", "K | K=4.2; restricted closed", "h0@01-14"},
        {"it precedes in the log", "K | restricted closed; K=4.2", ""},
        {"it precedes in another log", "K | restricted closed; Na=140 new-log; K=4.2",
         "h0@01-14"},
        {"digests date both alike", "K | K=4.2 1came far; restricted closed 1came far", ""},
    };
    assert_phrases(rows, lookalike);
}

static void
unread_until(const char *given)
{
    static struct unseen unmapped;
    struct lookup *l = stage(given, STAGE_ROWS);
    unmapped = (struct unseen){0};
    for (const struct candidate *c = l->candidates.at;
         c < l->candidates.at + l->candidates.count; c++) {
        if (c->brief.unmapped) {
            unmapped.reports++;
            unmapped.waiting += c->waits_s != 0;
            unmapped.newest_day = c->brief.day;
        }
    }
    l->unseen.at = &unmapped;
    l->unseen.count = 1;

    const Hr__Answer__Lookup *a = answer_of(l);
    OK(l->memory.trouble);
    for (size_t i = 0; i < a->n_assays; i++) {
        const int64_t until_s = a->assays[i]->examined_ms / 1000 - 1;
        if (until_s > 0) {
            see_word(a->assays[i]->asked[0] != '\0' ? a->assays[i]->asked : "any");
            SEE("@%d", (int)(PHRASE_TODAY - lookup_day(until_s)));
        }
    }
}

static void
a_second_network_says_how_many_days_ago_it_may_have_more(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"everything is read", "second-network K | Na=140 1came", ""},
        {"a restricted report", "second-network K | restricted closed 3d 2came", "any@2"},
        {"it is of the last quarter", "second-network K | restricted closed 30d 2came",
         "any@15"},
        {"a stand-in", "second-network K | stand-in restricted 3d", "any@3"},
        {"an open stand-in", "second-network K | zinc= stand-in 3d", ""},
        {"a page reads an unmapped value", "second-network page K | k=6.9 2d lookalike",
         "LAB.K@2"},
        {"a plain look-up does not", "second-network K | k=6.9 2d unselected", "any@2"},
        {"the first network", "K | restricted closed 3d 2came", ""},
    };
    assert_phrases(rows, unread_until);
}

static void
lookalike_with_unread_results_of_today(const char *given)
{
    static Hr__MemberRow member = HR__MEMBER_ROW__INIT;
    static struct unseen unread = {.member = &member, .reports = 1, .newest_day = PHRASE_TODAY};
    member.institution = text_of("h1");

    struct lookup *l = stage(given, STAGE_ROWS);
    l->unseen.at = &unread;
    l->unseen.count = 1;
    see_value(answer_of(l)->results[0]->row->lookalike);
}

static void
unread_unmapped_results_speak_only_against_what_could_be_preselected(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a laboratory's value", "K | K=4.2", "h1@01-15"},
        {"a value from paper", "K | K=4.2 paper", ""},
        {"an examination", "CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging", ""},
    };
    assert_phrases(rows, lookalike_with_unread_results_of_today);
}

static void
opposing(const char *given)
{
    struct lookup *l = stage(given, STAGE_ROWS);
    Hr__Answer__Lookup a = *answer_of(l);
    a.results[0]->row->needs_judgement = true;
    abnormal_add(l, &a);
    see_value(a.results[0]->row->opposing);
}

static void
only_a_current_report_that_was_read_opposes_a_screen(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an older positive screen", "page AB_SCREEN | AB_SCREEN=阴性; screen=阳性 9d",
         "screen=阳性"},
        {"it is withdrawn", "page AB_SCREEN | AB_SCREEN=阴性; screen=阳性 9d withdrawn", ""},
        {"it is cancelled", "page AB_SCREEN | AB_SCREEN=阴性; screen=阳性 9d cancelled", ""},
        {"its issuer is silent", "page AB_SCREEN | AB_SCREEN=阴性; screen=阳性 9d silent", ""},
        {"the row is only history", "page AB_SCREEN | AB_SCREEN=阴性 history; screen=阳性 9d",
         ""},
        {"a plain look-up compares no names", "AB_SCREEN | AB_SCREEN=阴性; screen=阳性 9d", ""},
    };
    assert_phrases(rows, opposing);
}

/* ---- values that nobody ordered ---- */

static void
banners(const char *given)
{
    const Hr__Answer__Lookup *a = answer(given);
    see_values(a->critical_values, a->n_critical_values);
    if (a->more_critical > 0) {
        SEE(" and %u more", (unsigned)a->more_critical);
    }
}

static void
an_unordered_critical_value_of_seven_days_has_a_banner(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"seven days", "page TSH | K=6.9 marked 7d", "K=6.9"},
        {"eight days", "page TSH | TSH=2 K=6.9 marked 8d", ""},
        {"a later report is critical too", "page TSH | K=6.9 5d; NA=110 as-danger",
         "NA=110 K=6.9"},
        {"a plain look-up", "TSH | TSH=2 K=6.9", ""},
        {"a look-up without an order", "--critical | K=6.9", ""},
        {"it is ordered", "page K | K=6.9", ""},
        {"it is only abnormal", "page TSH | K=5.9", ""},
        {"it was rechecked", "page TSH | K=6.9 2d; K=4.2", ""},
        {"a summary is no recheck", "page TSH | K=6.9 2d; K unselected", "K=6.9"},
        {"the physician typed it from paper", "page TSH | K=6.9 paper", ""},
        {"it is sensitive", "page TSH | secret=9 flagged marked", ""},
        {"its report has a sensitive text", "page TSH | K=6.9 impression:secret", "K=6.9"},
        {"so has that of an unmapped value", "page TSH | zinc=90 flagged impression:secret",
         "zinc=90"},
        {"a granted report with such a text", "page TSH | K=6.9 restricted impression:secret",
         "K=6.9"},
        {"the text may tell what its unmapped test is",
         "page TSH | zinc=90 flagged restricted impression:secret", ""},
        {"a granted report without such a text", "page TSH | zinc=90 flagged restricted",
         "zinc=90"},
        {"a granted value without an order", "--critical | K=6.9 restricted", ""},
        {"a summary says that a granted value was repeated",
         "page TSH | K=6.9 restricted 2d; K unselected", ""},
        {"an impression", "page TSH | scan= imaging impression:脑疝，危急值",
         "scan=脑疝，危急值"},
        {"a sensitive impression", "page TSH | scan= imaging impression:secret，危急值", ""},
        {"its issuer is silent", "page TSH | K marked silent", "h0@01-14"},
        {"the report has no rows", "page TSH | imaging marked", "h0@01-14"},
        {"a silent report without the mark", "page TSH | K silent", ""},
        {"a silent report of eight days", "page TSH | K marked silent 8d", ""},
        {"its issuer has just withdrawn it", "page TSH | K marked said-withdrawn", ""},
        {"all are named, the newest first", "page TSH | NA=110 3d; K=7 7x; GLU=30 2d",
         "K=7 K=7 K=7 K=7 K=7 K=7 K=7 GLU=30 NA=110"},
        {"unclear results come last", "page TSH | AFB=见备注; K=7 2d", "K=7 AFB=见备注"},
    };
    assert_phrases(rows, banners);
}

/* See the number of each report that has a banner, beginning with the rows. */
static void
reports_with_banner(const char *given)
{
    const Hr__Answer__Lookup *found = answer(given);
    for (size_t i = 0; i < found->n_results; i++) {
        if (found->results[i]->row->alarm) {
            see_word(staged.leaves[staged.results[i].leaf].report->report_id);
        }
    }
    for (size_t i = 0; i < found->n_critical_values; i++) {
        see_word(found->critical_values[i]->report_id);
    }
}

static void
equal_findings_share_the_banner_of_the_surest(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the newest", "page | AFB=阳性 id:1; AFB=阳性 id:2 2d", "1"},
        {"they are ordered", "AFB | AFB=阳性 id:1 2d; AFB=阳性 id:2", "2"},
        {"one time", "page | AFB=阳性 id:1; AFB=阳性 id:2", "2"},
        {"one report", "page | K=4 AFB=阳性 AFB=阳性 id:1", "1"},
        {"the final one", "page | AFB=阳性 id:1 preliminary; AFB=阳性 id:2 2d", "2"},
        {"the undoubted one", "page | AFB=阳性 id:1 other-name; AFB=阳性 id:2 2d preliminary",
         "2"},
        {"the row", "page AFB | AFB=阳性 id:1 rowless; AFB=阳性 id:2 2d", "2"},
        {"a row yields only to a row", "AFB | AFB=阳性 id:1 preliminary; AFB=阳性 id:2 rowless",
         "1"},
        {"the final one is too old", "AFB | AFB=阳性 id:1 preliminary; AFB=阳性 id:2 8d", "1"},
        {"the newest is granted", "page | AFB=阳性 id:1 restricted; AFB=阳性 id:2 2d", "1"},
        {"it is the asker's own", "page | AFB=阳性 id:1 own; AFB=阳性 id:2 2d", "1 2"},
        {"it is only unclear", "page | AFB=见备注 id:1; AFB=见备注 flagged id:2 2d", "2 1"},
        {"both are unclear", "page | AFB=见备注 id:1; AFB=见备注 id:2 2d", "1"},
        {"other words", "page | AFB=1+ id:1; AFB=3+ id:2 2d", "1 2"},
        {"another organism", "page | AFB=阳性 id:1; AFB=阳性 organism:诺卡菌 id:2 2d", "1 2"},
        {"another impression", "page | AFB=阳性 id:1; AFB=阳性 impression:耐药 id:2 2d", "1 2"},
        {"another note", "page | AFB=阳性 id:1; AFB=阳性 note:耐药 id:2 2d", "1 2"},
        {"the report has it", "page | AFB=阳性 id:1; AFB=阳性 remark:耐药 id:2 2d", "1 2"},
        {"both are the asker's own", "page | AFB=阳性 id:1 own; AFB=阳性 id:2 2d own", "1"},
        {"another test of that specimen",
         "page | BACT.CULT.BLOOD=诺卡菌 specimen:血 id:1; AFB=诺卡菌 specimen:血 id:2 2d",
         "1 2"},
        {"ordered examinations",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN=脑疝 flagged imaging id:1 2daily", "1 1"},
        {"another name", "page | AFB=阳性 id:1; AFB=阳性 name:弱抗酸 id:2 2d", "1 2"},
        {"the words name the organism",
         "page | AFB=诺卡菌 id:1; AFB=诺卡菌 name:弱抗酸 id:2 2d", "1"},
        {"the newest is sensitive", "page | AFB=诺卡菌 name:secret id:1; AFB=诺卡菌 id:2 2d",
         "2"},
        {"another test", "page | BACT.CULT.CSF=诺卡菌 id:1; AFB=诺卡菌 id:2 2d", "1 2"},
        {"another specimen", "page | AFB=阳性 specimen:痰 id:1; AFB=阳性 specimen:胸水 id:2 2d",
         "1 2"},
        {"one kind", "page | AFB=阳性 specimen:痰 id:1; AFB=阳性 specimen:痰液 id:2 2d", "1"},
        {"the titles imply it", "page | AFB=阳性 title:痰 id:1; AFB=阳性 title:胸水 id:2 2d",
         "1 2"},
        {"the names do", "page | AFB=诺卡菌 name:痰 id:1; AFB=诺卡菌 name:胸水 id:2 2d", "1 2"},
        {"examinations", "page | scan=脑疝 flagged imaging id:1 2daily", "1 1"},
    };
    assert_phrases(rows, reports_with_banner);
}

#define HEAD_AND_CHEST "CT.HEAD.PLAIN name:head CT.CHEST.PLAIN name:chest imaging "

static void
the_body_parts_of_one_report_share_a_banner(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"two parts have one impression", "page TSH | " HEAD_AND_CHEST "impression:危急值",
         "head=危急值"},
        {"the second part is ordered, and its row has the alarm",
         "page CT.CHEST.PLAIN | " HEAD_AND_CHEST "impression:危急值", ""},
        {"the asker's later report is not open, so the row keeps the alarm",
         "page CT.HEAD.PLAIN | CT.HEAD.PLAIN imaging impression:危急值 3d; CT.HEAD.PLAIN own "
         "unselected",
         ""},
        {"the asker has repeated only the first part",
         "page TSH | " HEAD_AND_CHEST "impression:危急值 3d; CT.HEAD.PLAIN imaging own",
         "chest=危急值"},
        {"the parts have a report each",
         "page TSH | CT.HEAD.PLAIN name:head imaging impression:危急值; CT.CHEST.PLAIN "
         "name:chest imaging impression:危急值 2d",
         "head=危急值 chest=危急值"},
        {"each part has a finding of its own",
         "page TSH | head=脑疝 flagged chest=气胸 flagged imaging", "head=脑疝 chest=气胸"},
        {"only the second part is critical",
         "page TSH | head= chest= flagged imaging impression:气胸", "chest=气胸"},
        {"the first part is cancelled",
         "page TSH | CT.HEAD.PLAIN status:cancelled CT.CHEST.PLAIN name:chest imaging "
         "impression:危急值",
         "chest=危急值"},
        {"the first part is sensitive",
         "page TSH | CT.HEAD.PLAIN name:secret CT.CHEST.PLAIN name:chest imaging "
         "impression:危急值",
         "chest=危急值"},
        {"two laboratory values are equal by chance",
         "page TSH | zinc=90 flagged copper=90 flagged", "zinc=90 copper=90"},
    };
    assert_phrases(rows, banners);
}

static void
a_banner_has_a_name_that_a_physician_can_read(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the report gives only a code", "page TSH | K=6.9 name:", "Potassium=6.9"},
        {"that code is of a later catalog", "page TSH | NET.LAB.X=9 name: local:ZN flagged",
         "NET.LAB.X=9"},
        {"it gives only a local code", "page TSH | x=9 name: local:ZN flagged", "ZN=9"},
        {"a value needs no title", "page TSH | K=6.9 title:生化", "K=6.9"},
        {"a bottle gets its title", "page TSH | BACT.CULT.BLOOD=阳性 name:需氧瓶 title:血培养",
         "需氧瓶（血培养）=阳性"},
        {"so does a stain", "page TSH | GRAM=阳性球菌 flagged title:血培养",
         "GRAM（血培养）=阳性球菌"},
        {"so does an unmapped culture", "page TSH | 培养结果=大肠埃希菌 title:血培养",
         "培养结果（血培养）=大肠埃希菌"},
        {"a drug gets its organism",
         "page TSH | 美罗培南=R flagged organism:大肠埃希菌 title:痰培养",
         "美罗培南（大肠埃希菌）=R"},
        {"without one it gets the title",
         "page TSH | BACT.AST=R name:美罗培南 flagged title:痰培养", "美罗培南（痰培养）=R"},
        {"a bottle with an organism is no drug",
         "page TSH | BACT.CULT.BLOOD=阳性 name:需氧瓶 organism:大肠埃希菌 title:血培养",
         "需氧瓶（血培养）=阳性"},
        {"the name has the title already",
         "page TSH | BACT.CULT.BLOOD=阳性 name:需氧血培养 title:血培养", "需氧血培养=阳性"},
        {"the title is sensitive", "page TSH | BACT.CULT.BLOOD=阳性 name:需氧瓶 title:secret",
         "需氧瓶=阳性"},
    };
    assert_phrases(rows, banners);
}

static void
details_of_banner(const char *given)
{
    const Hr__Answer__Critical *c = answer(given)->critical_values[0];
    SEE("%s, %.16s, %s, %s%s", c->issuer_name, c->examined_at, c->status, c->interval,
        c->in_doubt ? ", in doubt" : "");
}

static void
a_banner_says_who_measured_when_and_how_surely(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"all is known", "page reviewed | K=6.9 ref:3.5-5.3",
         "Hospital 0, 2027-01-14T08:00, final, above"},
        {"the value is doubtful", "page | K=2 ref:3.5-5.3 doubtful",
         "h0, 2027-01-14T08:00, final, below, in doubt"},
        {"little is known", "page | K=6.9 time: status:partial doubtful",
         "h0, 2027-01-14, partial, , in doubt"},
    };
    assert_phrases(rows, details_of_banner);
}

static void
other_abnormal(const char *given)
{
    const Hr__Answer__Lookup *a = answer(given);
    see_values(a->other_abnormal, a->n_other_abnormal);
}

static void
an_offered_report_shows_abnormal_values_until_they_are_measured_again(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"an abnormal and a normal value", "page K | K=4.2 ALT=90 NA=140", "ALT=90"},
        {"a plain look-up", "K | K=4.2 ALT=90", ""},
        {"a look-up of all reports offers none",
         "--all --critical | K=4.2 id:1; ALT=90 id:1 rowless", ""},
        {"the value is cancelled", "page K | K=4.2 ALT=90 status:cancelled", ""},
        {"it is of another report", "page K | K=4.2; ALT=90", ""},
        {"its report is only history", "page K | K=4.2 ALT=90 history", ""},
        {"the ordered test's report is not open", "page K | K silent; ALT=90", ""},
        {"a culture that is not critical keeps its name",
         "page K | K=4.2 BACT.CULT.URINE=阳性 name:结果 flag:A title:尿培养", "结果=阳性"},
        {"a later value", "page K | K=4.2 ALT=90 3d; ALT=20", ""},
        {"a later value of the same day long ago", "page K | K=4.2 ALT=90 20d; ALT=20 20d 14h",
         ""},
        {"a later unmapped value long ago", "page K | K=4.2 zinc=90 flag:H 20d; zinc=12 15d",
         ""},
        {"only an equal one elsewhere is critical",
         "page K | K=4.2 UDIP.KET=3+; UDIP.KET=3+ flagged h1", "UDIP.KET=3+"},
        {"a later summary", "page K | K=4.2 ALT=90 3d; ALT unselected", ""},
        {"the summary of a silent hospital", "page K | K=4.2 ALT=90 3d; ALT silent", ""},
        {"a later report long ago", "page K | K=4.2 ALT=90 20d; ALT=20 15d", ""},
        {"the later report has only a remark", "page K | K=4.2 ALT=90 3d; ALT=溶血", "ALT=90"},
        {"a summary of the same day", "page K | K=4.2 ALT=90; ALT unselected", "ALT=90"},
        {"a summary of tomorrow", "page K | K=4.2 ALT=90; ALT unselected -1d", "ALT=90"},
        {"a preliminary summary", "page K | K=4.2 ALT=90 3d; ALT unselected preliminary",
         "ALT=90"},
        {"a summary of another test", "page K | K=4.2 ALT=90 3d; NA unselected", "ALT=90"},
        {"no summary names an unmapped test", "page K | K=4.2 zinc=90 flag:H 3d; NA unselected",
         "zinc=90"},
    };
    assert_phrases(rows, other_abnormal);
}

static void
unresolved(const char *given)
{
    const Hr__Answer__Lookup *a = answer(given);
    see_values(a->unresolved, a->n_unresolved);
    if (a->n_unresolved > 0 && a->unresolved[0]->own) {
        see_word("own");
    }
}

static void
an_order_lists_the_critical_values_that_nothing_has_replaced(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it was selected as a danger", "page PT | INR=8 K=5.9 20d as-danger", "INR=8"},
        {"it was selected as related", "PT | INR=8 20d as-related", "INR=8"},
        {"it is of an offered draw", "page TSH | TSH=2 40d; K=6.9 40d", "K=6.9"},
        {"a plain look-up does not search that draw", "TSH | TSH=2 40d; K=6.9 40d", ""},
        {"nor old reports with unmapped results", "TSH | TSH=2 zinc=90 flagged 40d history",
         ""},
        {"it is in the history of long ago", "page TSH | TSH=2; TSH=2 K=6.9 100d history", ""},
        {"nothing is ordered", "| K=6.9", ""},
        {"it is a row", "page K | K=6.9", ""},
        {"it is cancelled", "page TSH | K=6.9 cancelled", ""},
        {"it is sensitive", "page TSH | secret=9 flagged", ""},
        {"it was rechecked", "page PT | INR=8 20d as-danger; INR=1 15d", ""},
        {"only a remark follows", "page PT | INR=8 20d as-danger; INR=溶血 15d", "INR=8"},
        {"a summary says that an examination was repeated elsewhere",
         "page TSH | CT.HEAD.PLAIN=脑疝 flagged imaging 3d; CT.HEAD.PLAIN unselected",
         "CT.HEAD.PLAIN=脑疝"},
        {"it says that a culture was",
         "page TSH | BACT.CULT.BLOOD=大肠埃希菌 3d; BACT.CULT.BLOOD unselected",
         "BACT.CULT.BLOOD=大肠埃希菌"},
        {"it says that the asker has repeated it",
         "page TSH | CT.HEAD.PLAIN=脑疝 flagged imaging 3d; CT.HEAD.PLAIN own unselected", ""},
        {"a silent hospital has repeated only the first of two parts",
         "page unknown | " HEAD_AND_CHEST "impression:危急值 20d as-danger; CT.HEAD.PLAIN h1 "
         "silent",
         "chest=危急值"},
        {"it is the asker's own", "page TSH | K=6.9 own", ""},
        {"it is the asker's own, and related", "page PT | INR=8 own as-related", "INR=8 own"},
        {"its issuer is silent", "page PT | INR 20d as-danger silent", "h0@12-26"},
        {"a silent report has a banner instead", "page TSH | INR as-danger silent", ""},
        {"it has a banner, and is related", "page PT | INR as-danger as-related silent",
         "h0@01-14"},
        {"a silent report has no mark", "page PT | PT 20d silent", ""},
        {"its issuer has just withdrawn it", "page PT | INR 20d as-danger said-withdrawn", ""},
    };
    assert_phrases(rows, unresolved);
}

static void
omitted(const char *given)
{
    const Hr__Answer__Critical *c = answer(given)->omitted;
    see_value(c);
    if (c != NULL && !c->critical) {
        see_word("possibly");
    }
    if (c != NULL && c->repeated) {
        see_word("repeated");
    }
}

static void
a_plain_lookup_gives_the_day_and_hospital_of_a_critical_value(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"seven days", "TSH | K marked unselected 7d", "h0@01-08"},
        {"eight days", "TSH | K marked unselected 8d", ""},
        {"a list", "--critical | K marked unselected", "h0@01-14"},
        {"a page names the value instead", "page TSH | K marked unselected", ""},
        {"so does a look-up of all reports", "--all | K marked unselected", ""},
        {"nothing can tell whether it is sensitive", "unscreened TSH | K marked unselected",
         ""},
        {"it has no mark", "TSH | K unselected", ""},
        {"it is restricted", "TSH | K marked restricted unselected", ""},
        {"it is granted", "TSH | K=6.9 restricted time:2027-01-14", "h0@01-14"},
        {"only the granted report tells its day", "TSH | K=6.9 restricted 99d time:2027-01-13",
         "h0@01-13"},
        {"the granted report is replaced", "TSH | K=6.9 restricted replaced", ""},
        {"it has no rows that could be screened", "TSH | marked restricted", ""},
        {"the asker has restricted it", "TSH | K=6.9 restricted own", ""},
        {"its summary does not open", "TSH | TSH=2 K=6.9 corrected bad-summary", ""},
        {"it is the asker's own", "TSH | K marked own unselected", ""},
        {"its issuer is silent", "TSH | TSH K marked silent", "h0@01-14"},
        {"its report has no rows", "TSH | marked full", "h0@01-14"},
        {"a private summary has the mark", "TSH | K marked private unselected", "h0@01-14"},
        {"an open summary has no room for it", "TSH | K corrected unselected",
         "h0@01-14 possibly"},
        {"a private one has room", "TSH | K corrected private unselected", ""},
        {"a harmless correction has no rows", "TSH | corrected private full", ""},
        {"it stands beside the ordered test", "TSH | TSH=2 K=6.9 marked", "h0@01-14"},
        {"it stands in an opened correction", "TSH | TSH=2 K=6.9 corrected replaces",
         "h0@01-14"},
        {"only the network's limit makes it critical", "own-limits TSH | TSH=2 NA=155 3d",
         "h0@01-12"},
        {"it is a row", "K | K=6.9 NA=140 marked", ""},
        {"it is sensitive", "TSH | TSH=2 secret=9 flagged marked", ""},
        {"it was rechecked", "TSH | TSH=2 K=6.9 marked 2d; TSH=2 K=4.2", ""},
        {"only the older report has an unordered one",
         "K | K=6.9 NA=140 marked; K=4.2 GLU=30 marked 2d", "h0@01-13"},
        {"a summary says that it was repeated", "TSH | TSH=2 K=6.9 marked 2d; K unselected",
         "h0@01-13 repeated"},
        {"only one of two was repeated", "TSH | TSH=2 NA=110 K=6.9 marked 2d; K unselected",
         "h0@01-13"},
        {"the newest of three",
         "TSH | K marked unselected 3d; K marked unselected; K marked unselected 2d",
         "h0@01-14"},
        {"a sure one before a possible one",
         "TSH | K corrected unselected; K marked unselected 2d", "h0@01-13"},
        {"an open one before a repeated one",
         "TSH | TSH=2 K=6.9 marked 2d; K unselected; NA marked unselected 3d", "h0@01-12"},
        {"a report without news follows", "K | NA marked unselected 2d; K=6.9 NA=140 marked",
         "h0@01-13"},
    };
    assert_phrases(rows, omitted);
}

/* ---- the whole answer ---- */

static void
table_and_lists(const char *given)
{
    const Hr__Answer__Lookup *a = answer(given);
    see_word(a->clinical_table);
    if (a->clinical_reviewed) {
        see_word("reviewed");
    }
    if (a->n_examinations > 0) {
        see_word("examinations");
    }
    if (a->n_recent_reports > 0) {
        see_word("recent");
    }
}

static void
an_answer_says_whose_limits_apply_and_lists_only_what_its_reader_needs(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the network has a row of its own", "own-limits K |", "network"},
        {"it has reviewed the whole table", "reviewed K |", "network reviewed"},
        {"a plain look-up", "K | CT.HEAD.PLAIN unselected", "built_in"},
        {"a page", "page K | CT.HEAD.PLAIN unselected", "built_in examinations"},
        {"a name is not understood", "unknown | CT.HEAD.PLAIN unselected", "built_in recent"},
    };
    assert_phrases(rows, table_and_lists);
}

/* Raise the budget of memory until no trouble is noted, and see that answer. */
static void
first_answer_within_its_budget(const char *given)
{
    struct lookup *l = stage(given, STAGE_ROWS);
    const Hr__Answer__Lookup *a;
    pb_free(&l->memory);
    l->answered = NULL;

    size_t bytes = 0;
    do {
        assert_true(bytes <= sizeof l->room);
        pb_arena_init(&l->memory, l->room, bytes, 0);
        a = answer_of(l);
        bytes += 16;
    } while (l->memory.trouble != STATUS_OK);

    see_word(a->results[0]->row->related_abnormal);
    see_values(a->critical_values, a->n_critical_values);
    see_values(a->other_abnormal, a->n_other_abnormal);
    see_values(a->unresolved, a->n_unresolved);
    for (size_t i = 0; i < a->n_assays; i++) {
        see_value(a->assays[i]->value);
    }
}

static void
an_answer_is_whole_unless_it_notes_a_lack_of_memory(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"values and a silent report",
         "--critical WBC | WBC=6 HGB=50; K=7 2d; NA 20d as-danger silent",
         "HGB 50 g/L HGB=50 K=7 HGB=50 HGB=50 K=7 h0@12-26"},
        {"a name with a title", "K | K=4.2 GRAM=阳性 flagged title:血", "GRAM（血）=阳性"},
        {"the list of unresolved values is large",
         "K | K=4.2 NA=110 " TEN_TIMES("a=1 b=1 c=1 "), "NA=110"},
        {"so is that of abnormal ones",
         "--critical K | K=4.2 NA=130 " TEN_TIMES("a=1 b=1 c=1 "), "NA=130"},
        {"and that of other assays",
         "K | K=4.2 2d; BG.K=5.9 bad-summary " TEN_TIMES("a=1 b=1 c=1 d=1 e=1 "), "BG.K=5.9"},
        {"a second network adds to that list",
         "second-network K | K=4.2 2d; BG.K=5.9 bad-summary " TEN_TIMES("a=1 b=1 c=1 d=1 e=1 "),
         "BG.K=5.9"},
    };
    assert_phrases(rows, first_answer_within_its_budget);
}

static void
trouble_of_empty_answer(const char *given)
{
    Hr__Answer__Lookup a = HR__ANSWER__LOOKUP__INIT;
    abnormal_add(stage(given, STAGE_ROWS), &a);
    see_word(staged.l.memory.trouble == STATUS_OK ? "none" : "trouble");
}

static void
an_answer_that_has_lost_a_row_is_not_passed_on(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing was found", "K |", "none"},
        {"a value was found", "K | K=6.9", "trouble"},
    };
    assert_phrases(rows, trouble_of_empty_answer);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_recheck_is_final_undisputed_and_plausible),
        cmocka_unit_test(a_recheck_ends_the_offer_of_a_laboratory_value),
        cmocka_unit_test(a_critical_value_is_an_alarm_for_seven_days_or_until_its_recheck),
        cmocka_unit_test(a_marked_change_names_the_value_that_differs_most),
        cmocka_unit_test(a_normal_value_names_the_abnormal_ones_of_its_family),
        cmocka_unit_test(only_a_current_report_that_was_read_opposes_a_screen),
        cmocka_unit_test(a_row_names_a_later_report_that_may_be_of_its_test),
        cmocka_unit_test(a_closed_restricted_report_may_be_newer_unless_it_is_of_the_same_draw),
        cmocka_unit_test(a_second_network_says_how_many_days_ago_it_may_have_more),
        cmocka_unit_test(unread_unmapped_results_speak_only_against_what_could_be_preselected),
        cmocka_unit_test(an_unordered_critical_value_of_seven_days_has_a_banner),
        cmocka_unit_test(only_a_result_of_a_fitting_kind_is_a_recheck),
        cmocka_unit_test(equal_findings_share_the_banner_of_the_surest),
        cmocka_unit_test(the_body_parts_of_one_report_share_a_banner),
        cmocka_unit_test(a_banner_has_a_name_that_a_physician_can_read),
        cmocka_unit_test(a_banner_says_who_measured_when_and_how_surely),
        cmocka_unit_test(an_offered_report_shows_abnormal_values_until_they_are_measured_again),
        cmocka_unit_test(an_order_lists_the_critical_values_that_nothing_has_replaced),
        cmocka_unit_test(a_plain_lookup_gives_the_day_and_hospital_of_a_critical_value),
        cmocka_unit_test(
            an_answer_says_whose_limits_apply_and_lists_only_what_its_reader_needs),
        cmocka_unit_test(an_answer_is_whole_unless_it_notes_a_lack_of_memory),
        cmocka_unit_test(an_answer_that_has_lost_a_row_is_not_passed_on),
    };
    (void)words_speak(true);
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
