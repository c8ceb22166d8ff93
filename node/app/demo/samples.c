/* demo/samples.c: see demo/samples.h. */
#include "node/app/demo/samples.h"
#include "node/oversight/figures/history.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/app/demo/attachments.h"
#include "node/core/charter/charter.h"

enum { ROUNDS = 12, ROUND_DAYS = 120, BLOOD_ROWS = 8, STAMP_CHARS = 16 };

static const struct row {
    const char *item, *loinc, *name, *unit, *reference, *value[2];
} rows[] = {{"LAB.WBC", "6690-2", "白细胞计数", "10*9/L", "3.5-9.5", {"7.9", "6.4"}},
            {"LAB.RBC", "789-8", "红细胞计数", "10*12/L", "3.8-5.1", {"4.21", "4.30"}},
            {"LAB.HGB", "718-7", "血红蛋白", "g/L", "115-150", {"126", "129"}},
            {"LAB.HCT", "4544-3", "红细胞比容", "%", "35-45", {"38.2", "39.0"}},
            {"LAB.MCV", "787-2", "平均红细胞体积", "fL", "82-100", {"90.7", "90.7"}},
            {"LAB.MCH", "785-6", "平均红细胞血红蛋白含量", "pg", "27-34", {"29.9", "30.0"}},
            {"LAB.MCHC", "786-4", "平均红细胞血红蛋白浓度", "g/L", "316-354", {"330", "331"}},
            {"LAB.PLT", "777-3", "血小板计数", "10*9/L", "125-350", {"231", "244"}},
            {"LAB.ALT", "1742-6", "丙氨酸氨基转移酶", "U/L", "7-40", {"52", "31"}},
            {"LAB.AST", "1920-8", "天门冬氨酸氨基转移酶", "U/L", "13-35", {"30", "27"}},
            {"LAB.ALP", "6768-6", "碱性磷酸酶", "U/L", "50-135", {"88", "84"}},
            {"LAB.GGT", "2324-2", "γ-谷氨酰基转移酶", "U/L", "7-45", {"33", "29"}},
            {"LAB.TBIL", "14631-6", "总胆红素", "umol/L", "3-21", {"12.4", "11.8"}},
            {"LAB.DBIL", "14629-0", "直接胆红素", "umol/L", "0-8", {"3.9", "3.6"}},
            {"LAB.TP", "2885-2", "总蛋白", "g/L", "65-85", {"71.5", "72.0"}},
            {"LAB.ALB", "1751-7", "白蛋白", "g/L", "40-55", {"42.6", "43.1"}},
            {"LAB.UREA", "22664-7", "尿素", "mmol/L", "3.1-8.8", {"5.6", "5.2"}},
            {"LAB.CREA", "14682-9", "肌酐", "umol/L", "41-81", {"68", "66"}},
            {"LAB.UA", "14933-6", "尿酸", "umol/L", "155-357", {"301", "288"}},
            {"LAB.K", "2823-3", "钾", "mmol/L", "3.5-5.3", {"4.7", "4.2"}},
            {"LAB.NA", "2951-2", "钠", "mmol/L", "137-147", {"141", "140"}},
            {"LAB.CL", "2075-0", "氯", "mmol/L", "99-110", {"103", "104"}},
            {"LAB.CA", "2000-8", "钙", "mmol/L", "2.11-2.52", {"2.31", "2.28"}},
            {"LAB.PHOS", "14879-1", "无机磷酸盐", "mmol/L", "0.85-1.51", {"1.12", "1.09"}},
            {"LAB.MG", "2601-3", "镁", "mmol/L", "0.75-1.02", {"0.88", "0.90"}}};

/* Further items of the invented history (figures/history.c), and their made-up prices. */
static const struct {
    const char *item;
    unsigned yuan;
} others[] = {
    {"LAB.HBA1C", 40}, {"LAB.TC", 6},           {"LAB.GLU", 5},         {"LAB.HBSAG", 20},
    {"LAB.CEA", 35},   {"CT.CHEST.PLAIN", 220}, {"CT.HEAD.PLAIN", 200}, {"DR.CHEST", 60},
    {"DR.LSPINE", 70}, {"MR.BRAIN.PLAIN", 480}, {"MR.NECK.PLAIN", 480}, {"LAB.PT", 15},
    {"LAB.INR", 5},    {"LAB.APTT", 15},        {"LAB.TT", 15},         {"LAB.FIB", 15}};

enum { ROWS = sizeof rows / sizeof *rows, ITEMS = ROWS + sizeof others / sizeof *others };

static const char *
item_at(size_t index)
{
    return index < ROWS ? rows[index].item : others[index - ROWS].item;
}

void
demo_hospitals(FILE *out, int64_t now_s)
{
    (void)now_s;
    fprintf(
        out,
        "institution,name,level,grade,ownership,assessed,telephone,host\n"
        "h1,%s,tertiary,A,public,yes,0717-5550101\nh2,%s,secondary,A,public,yes,0717-5550102\n"
        "h3,%s,secondary,A,public,yes,0717-5550103\n",
        _("Demo People's Hospital"), _("Demo Hospital of Chinese Medicine"),
        _("Demo Second Hospital"));
    fprintf(out,
            "h4,%s,primary,,public,yes,0717-5550111,h1\nh5,%s,primary,,public,yes,0717-5550112,"
            "h1\n",
            _("Demo East Township Clinic"), _("Demo West Township Clinic"));
}

void
demo_usb_hospitals(FILE *out, int64_t now_s)
{
    (void)now_s;
    fprintf(out,
            "institution,name,level,grade,ownership,assessed\nh1,%s,secondary,A,public,yes\nh2,"
            "%s,primary,,public,yes\n",
            _("Demo Mountain County Hospital"), _("Demo Mountain Township Clinic"));
}

static void
put_rounds(FILE *out, int64_t now_s, unsigned hospitals)
{
    fputs("institution,item,organiser,date,passed\n", out);
    for (int round = 0; round < ROUNDS; round++) {
        char day[CHARTER_DATE_CHARS];
        charter_date(now_s - (int64_t)(30 + round * ROUND_DAYS) * DAY_S, day);
        for (unsigned i = 0; i < hospitals * ITEMS; i++) {
            fprintf(out, "h%u,%s,national,%s,yes\n", i / ITEMS + 1, item_at(i % ITEMS), day);
        }
    }
}

void
demo_quality_passed(FILE *out, int64_t now_s)
{
    put_rounds(out, now_s, DEMO_HOSPITALS + DEMO_CLINICS);
}

void
demo_usb_quality(FILE *out, int64_t now_s)
{
    put_rounds(out, now_s, 1);
}

void
demo_results_clinics(FILE *out, int64_t now_s)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s - DAY_S, day);
    fprintf(out,
            "institution,report_id,resident_card,item,value,unit,examined_at\n"
            "h4,1," DEMO_PATIENT ",LAB.TC,4.8,mmol/L,%s 08:10\n"
            "h5,1," DEMO_VISITOR ",LAB.TC,5.1,mmol/L,%s 08:40\n",
            day, day);
}

void
demo_clinic_day(FILE *out, int64_t now_s)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s, day);
    fprintf(out,
            "报告单号,身份证号,姓名,项目名称,结果,单位,参考区间,采样时间\n"
            "T1,11010519491231002X,周桂英,钾,4.2,mmol/L,3.5-5.3,%s\n"
            "T1,11010519491231002X,周桂英,钠,141,mmol/L,137-147,%s\n",
            day, day);
}

/* The invented repeats of h3 cite this result (figures/history.h).  Nobody looks its patient
 * up. */
void
demo_results_h3(FILE *out, int64_t now_s)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s - DAY_S, day);
    fprintf(out,
            "report_id,resident_card,item,value,unit,examined_at\n"
            "1,110105196707040023,LAB.PROCALCITONIN,0.04,ng/mL,%s 09:10\n",
            day);
}

void
demo_quality_failed(FILE *out, int64_t now_s)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s - 2 * DAY_S, day);
    fprintf(out, "institution,item,organiser,date,passed\nh2,LAB.HGB,provincial,%s,no\n", day);
}

void
demo_prices(FILE *out, int64_t now_s)
{
    (void)now_s;
    fputs("项目代码,价格\n", out);
    for (size_t i = 0; i < ITEMS; i++) {
        fprintf(out, "%s,%u\n", item_at(i), i < ROWS ? 6 : others[i - ROWS].yuan);
    }
}

void
demo_departments(FILE *out, int64_t now_s)
{
    static const char *const names[HISTORY_DEPARTMENTS] = {
        N_("Endocrinology"),    N_("Orthopaedics"),        N_("Respiratory medicine"),
        N_("Gastroenterology"), N_("Cardiology"),          N_("Neurology"),
        N_("General surgery"),  N_("Emergency department")};
    (void)now_s;
    fputs("科室代码,科室名称\n", out);
    for (size_t i = 0; i < HISTORY_DEPARTMENTS; i++) {
        fprintf(out, "%s,%s\n", history_departments[i], _(names[i]));
    }
}

void
demo_physicians(FILE *out, int64_t now_s)
{
    (void)now_s;
    fputs("工号,姓名\n", out);
    for (unsigned i = 1; i <= HISTORY_PHYSICIANS; i++) {
        fprintf(out, "%u,%s %u\n", 1000 + i, _("Demo physician"), i);
    }
}

/* Format an HL7 v2 timestamp for the time `clock` (HHMMSS), `days` days before `now_s`. */
static const char *
stamp(int64_t now_s, int days, const char *clock, char out[STAMP_CHARS])
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s - (int64_t)days * DAY_S, day);
    snprintf(out, STAMP_CHARS, "%.4s%.2s%.2s%.6s", day, day + 5, day + 8, clock);
    return out;
}

struct report {
    unsigned hospital; /* 1 for h1, 2 for h2 */
    const char *number, *service, *section;
    int days_ago;
    bool corrected;
    bool visitor; /* The patient is DEMO_VISITOR instead of DEMO_PATIENT. */
};

static void
put_head(FILE *out, int64_t now_s, const struct report *report)
{
    char taken[STAMP_CHARS], done[STAMP_CHARS];
    const char status = report->corrected ? 'C' : 'F';
    stamp(now_s, report->days_ago, report->corrected ? "150000" : "100000", done);
    fprintf(out,
            "MSH|^~\\&|LIS|h%u|||%s||ORU^R01^ORU_R01|%s%c|P|2.5.1||||||UNICODE UTF-8\r"
            "PID|1||%s^^^^NI||%s|F\r"
            "OBR|1|A%s|%s|%s|||%s|||||||||||||||%s||%s|%c\r",
            report->hospital, done, report->number, status,
            report->visitor ? DEMO_VISITOR : DEMO_PATIENT,
            report->visitor ? "田^秀兰||19670521" : _("Demo Patient||19670312"), report->number,
            report->number, report->service, stamp(now_s, report->days_ago, "073000", taken),
            done, report->section, status);
}

static void
put_rows(FILE *out, const struct report *report, size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        const struct row *row = &rows[i];
        const char *value = row->value[report->visitor ? 1 : report->hospital - 1];
        const bool changed = report->corrected && strcmp(row->item, "LAB.K") == 0;
        fprintf(out, "OBX|%zu|NM|%s^%s^LN||%s|%s|%s||||%c\r", i - first + 1, row->loinc,
                words_english() ? row->item + strlen("LAB.") : row->name,
                changed ? "6.9" : value, row->unit, row->reference, changed ? 'C' : 'F');
        if (report->hospital == 1 && strcmp(row->item, "LAB.PHOS") == 0) {
            fprintf(out, "NTE|1||%s\r", _("Analyser alarm; please repeat the test"));
        }
    }
}

static void
put_panel(FILE *out, int64_t now_s, struct report report, bool blood)
{
    report.service = blood ? "58410-2^血常规^LN" : "24323-8^生化全套^LN";
    report.section = blood ? "HM" : "CH";
    put_head(out, now_s, &report);
    put_rows(out, &report, blood ? 0 : BLOOD_ROWS, blood ? BLOOD_ROWS : ROWS);
}

static void
put_conclusion(FILE *out, const char *text)
{
    fprintf(out, "OBX|1|ST|1038^检查结论||%s||||||F\r", text);
    demo_attach_pdf(out, 2, text);
}

void
demo_results_h1(FILE *out, int64_t now_s)
{
    put_panel(out, now_s, (struct report){1, "P101", .days_ago = 2}, true);
    put_panel(out, now_s, (struct report){1, "P102", .days_ago = 2}, false);
    put_head(out, now_s, &(struct report){1, "XD101", _("EP.ECG^ECG"), "EC", .days_ago = 2});
    put_conclusion(out, _("Sinus rhythm. Flat T waves."));
    demo_attach_tracing(out, 3);
}

void
demo_results_h2(FILE *out, int64_t now_s)
{
    put_panel(out, now_s, (struct report){2, "P201", .days_ago = 1}, true);
    put_panel(out, now_s, (struct report){2, "P202", .days_ago = 20}, false);
    put_head(
        out, now_s,
        &(struct report){2, "CT7001", _("CT.CHEST.PLAIN^Plain chest CT"), "CT", .days_ago = 4});
    fprintf(out, "OBX|1|TX|1037^检查所见||%s||||||F\rOBX|2|ST|1038^检查结论||%s||||||F\r",
            _("Clear lungs, with a nodule of about 4 mm in the right upper lobe."),
            _("Small nodule in the right upper lobe; follow up yearly."));
}

void
demo_usb_results(FILE *out, int64_t now_s)
{
    put_panel(out, now_s, (struct report){1, "P301", .days_ago = 1}, true);
}

void
demo_correction(FILE *out, int64_t now_s)
{
    put_panel(out, now_s, (struct report){1, "P102", .days_ago = 2, .corrected = true}, false);
}

void
demo_visitor_h1(FILE *out, int64_t now_s)
{
    /* These rows stop before uric acid, so the physician must still order that test. */
    enum { LIVER_AND_KIDNEY_ROWS = 10 };
    const struct report blood = {1, "XY0087", "58410-2^血常规^LN", "HM", 1, .visitor = true};
    put_head(out, now_s, &blood);
    put_rows(out, &blood, 0, BLOOD_ROWS);
    fprintf(out,
            "OBX|9|NM|770-8^%s^LN||85.4|%%|40-75|H|||F\r"
            "OBX|10|NM|736-9^%s^LN||8.1|%%|20-50|L|||F\r",
            words_english() ? "NEUT%" : "中性粒细胞百分比",
            words_english() ? "LYMPH%" : "淋巴细胞百分比");
    const struct report chemistry = {1,    "SH0142", "24323-8^生化全套^LN",
                                     "CH", 1,        .visitor = true};
    put_head(out, now_s, &chemistry);
    put_rows(out, &chemistry, BLOOD_ROWS, BLOOD_ROWS + LIVER_AND_KIDNEY_ROWS);
    put_head(out, now_s,
             &(struct report){1, "NX0031", "NX^凝血功能", "HM", 1, .visitor = true});
    fputs("OBX|1|NM|5902-2^PT^LN||12.4|s|11-14.5||||F\r"
          "OBX|2|NM|6301-6^INR^LN||1.02||0.8-1.2||||F\r"
          "OBX|3|NM|14979-9^APTT^LN||33.2|s|28-43||||F\r"
          "OBX|4|NM|3243-3^TT^LN||16.8|s|14-21||||F\r"
          "OBX|5|NM|3255-7^FIB^LN||3.82|g/L|2-4||||F\r",
          out);
    put_head(out, now_s,
             &(struct report){1, "CT0940", _("CT.CHEST.PLAIN^Plain chest CT"), "CT", 1,
                              .visitor = true});
    put_conclusion(out, _("Patchy consolidation in the right lower lobe, probably infection."));
}

void
demo_visitor_h2(FILE *out, int64_t now_s)
{
    put_head(out, now_s,
             &(struct report){2, "SH0810", "2823-3^钾^LN", "CH", 1, .visitor = true});
    fprintf(out, "OBX|1|NM|2823-3^%s^LN||2.6|mmol/L|3.5-5.3|LL|||F\r",
            words_english() ? "Potassium" : "钾");
    put_head(
        out, now_s,
        &(struct report){2, "SH0828", "4548-4^糖化血红蛋白^LN", "CH", 104, .visitor = true});
    fprintf(out, "OBX|1|NM|4548-4^%s^LN||7.8|%%|4.0-6.0|H|||F\r",
            words_english() ? "HbA1c" : "糖化血红蛋白");
    put_head(out, now_s,
             &(struct report){2, "XD0820", _("EP.ECG^ECG"), "EC", 1, .visitor = true});
    put_conclusion(out, _("Sinus rhythm. Flat T waves and tall U waves; check the potassium."));
    demo_attach_tracing(out, 3);
}

/* Write the columns of a row of demo_cancer_h1 that precede the item. */
static void
begin_cancer_row(FILE *out, int64_t now_s, const char *prefix, int days)
{
    char day[CHARTER_DATE_CHARS];
    charter_date(now_s - (int64_t)days * DAY_S, day);
    fprintf(out, "%s%d," DEMO_CANCER_PATIENT "," DEMO_CANCER_NAME ",%s 08:00,", prefix, days,
            day);
}

void
demo_cancer_h1(FILE *out, int64_t now_s)
{
    enum { WEEKS = 4, LATEST_DAYS = 2, SURGERY_DAYS = 64, LIVER_AND_KIDNEY_ROWS = 11 };
    /* The values of the first rows, the newest week first. */
    static const char *const counts[WEEKS][BLOOD_ROWS] = {
        {"4.4", "3.92", "118", "35.6", "90.8", "30.1", "331", "142"},
        {"2.3", "3.81", "106", "35.0", "91.9", "27.8", "316", "61"},
        {"3.6", "3.95", "117", "35.7", "90.4", "29.6", "328", "128"},
        {"5.8", "4.12", "124", "37.4", "90.8", "30.1", "332", "212"}};
    fputs("report_id,resident_card,name,examined_at,item,value,unit,reference,impression\n",
          out);
    for (int week = 0; week < WEEKS; week++) {
        for (size_t i = 0; i < BLOOD_ROWS; i++) {
            begin_cancer_row(out, now_s, "XY", LATEST_DAYS + 7 * week);
            fprintf(out, "%s,%s,%s,%s,\n", rows[i].item, counts[week][i], rows[i].unit,
                    rows[i].reference);
        }
    }

    for (size_t i = BLOOD_ROWS; i < BLOOD_ROWS + LIVER_AND_KIDNEY_ROWS; i++) {
        begin_cancer_row(out, now_s, "SH", LATEST_DAYS);
        fprintf(out, "%s,%s,%s,%s,\n", rows[i].item, rows[i].value[1], rows[i].unit,
                rows[i].reference);
    }

    begin_cancer_row(out, now_s, "BL", SURGERY_DAYS);
    fprintf(out, "PATH.SURGICAL,,,,\"%s\"\n",
            _("Adenocarcinoma of the sigmoid colon, with metastases in 2 of 18 nodes."));
}
