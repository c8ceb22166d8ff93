/* Goal: a table whose title is exactly an examination becomes that examination, and none of its
 * measurements a laboratory test.
 * Method: each row imports one report, and lists its kind and the item or name of each result.
 * The expectations are model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/import/measurements.h"
#include "tests/whole/rows.h"

#define HEAD                                                                                   \
    "报告单号,身份证号,采样时间,service,kind,标本类型,项目名称,结果,互认项目代码,状态,"        \
    "检查结论\n"
/* `report` is the title, kind and specimen, and `result` the name, value, item and status. */
#define LINE(report, result) "R1,110105194912310029,2025-03-01 08:00," report "," result ",\n"
#define TEXT(report, name)                                                                     \
    "R1,110105194912310029,2025-03-01 08:00," report "," name ",,,,正常\n"
#define ECG(result) LINE("心电图,,", result)

static const char *
imported(const char *lines)
{
    static char seen[400];
    char table[1000];
    (void)snprintf(table, sizeof table, HEAD "%s", lines);
    struct outcome outcome = import_view(text_view(table), "local_code,item\n丙,EP.HOLTER\n");
    assert_int_equal(json_array_size(outcome.reports), 1);

    const json_t *report = json_array_get(outcome.reports, 0);
    (void)snprintf(seen, sizeof seen, "%s:", json_text(report, "kind"));
    JSON_EACH (item, json_object_get(report, "items")) {
        const char *code = json_text(item, "code");
        (void)snprintf(
            strchr(seen, '\0'), 80, " %s%s", code[0] != '\0' ? code : json_text(item, "name"),
            strcmp(json_text(item, "status"), "cancelled") == 0 ? "(cancelled)" : "");
    }
    outcome_free(&outcome);
    return seen;
}

static void
the_title_decides_the_kind(void **)
{
    static const struct {
        const char *situation, *lines, *expected;
    } rows[] = {
        {"an ECG's numbers", ECG("心率,72,,") ECG("PA,0.1,LAB.PALB,"),
         "imaging: EP.ECG 心率 PA"},
        {"a scan that is named in words", LINE("左膝关节磁共振平扫,,", "层厚,3,,"),
         "imaging: MR.KNEE.L.PLAIN 层厚"},
        {"tests before a gastroscopy", LINE("胃镜前检查,,", "钾,4,LAB.K,"),
         "laboratory: LAB.K"},
        {"a title with further words", LINE("胸部CT前肾功能,,", "钾,4,LAB.K,"),
         "laboratory: LAB.K"},
        {"a laboratory test's title", LINE("钾,,", "钾,4,LAB.K,"), "laboratory: LAB.K"},
        {"a laboratory's specimen", LINE("心电图,,血清", "钾,4,LAB.K,"), "laboratory: LAB.K"},
        {"an unknown title", LINE("甲,,", "乙,4,,"), "laboratory: 乙"},
        {"pathology stays pathology", LINE("心电图,pathology,", "PATH,a,PATH.REPORT,"),
         "pathology: PATH.REPORT"},
    };
    FOR_ROWS (rows) {
        assert_row_text(imported(row->lines), row->expected);
    }
}

static void
an_examination_gets_one_row_of_its_own(void **)
{
    static const struct {
        const char *situation, *lines, *expected;
    } rows[] = {
        {"a row has its name", LINE("甲,imaging,", "甲,a,,"), "imaging: 甲"},
        {"a row has its item", ECG("心率,72,,") ECG("结论,正常,EP.ECG,"),
         "imaging: 心率 EP.ECG"},
        {"an unknown examination", LINE("甲,imaging,", "乙,4,,"), "imaging: 甲 乙"},
        {"it has no title", LINE(",imaging,", "乙,4,,"), "imaging: 乙"},
        {"it has a laboratory test", LINE("甲,imaging,", "钾,4,LAB.K,"), "imaging: LAB.K"},
        {"one measurement is cancelled", ECG("心率,72,,cancelled") ECG("QT,400,,"),
         "imaging: EP.ECG 心率(cancelled) QT"},
        {"the last one is", ECG("心率,72,,") ECG("QT,400,,cancelled"),
         "imaging: EP.ECG 心率 QT(cancelled)"},
        {"the code map knows its title", LINE("丙,imaging,", "乙,4,,"),
         "imaging: EP.HOLTER 乙"},
        {"an unknown one has only a text", TEXT("甲,imaging,", "乙"), "imaging: 乙"},
        {"a known one has", TEXT("心电图,,", "乙"), "imaging: 乙"},
        {"it has a number too", ECG("心率,72,,") TEXT("心电图,,", "乙"),
         "imaging: EP.ECG 心率 乙"},
    };
    FOR_ROWS (rows) {
        assert_row_text(imported(row->lines), row->expected);
    }
}

static void
a_title_must_be_exactly_an_examination(void **)
{
    static const struct {
        const char *situation, *title;
        bool is_examination;
    } rows[] = {
        {"a name of the catalog", "动态心电图", true},
        {"an English name", "12 Lead ECG", true},
        {"a part and a method", "左膝关节磁共振平扫", true},
        {"a further word", "胸部CT平扫甲乙丙", false},
        {"a method alone", "平扫", false},
        {"no title", "", false},
        {"a further part is unknown", "胸部CT平扫+甲乙丙", false},
        {"an abbreviation of the catalog", "HRV", true},
        {"its English name in the catalog", "Ambulatory (Holter) electrocardiogram", true},
    };
    const struct import_options options = {.map = fixture_map(NULL)};
    struct import_run import = {.o = &options, .arena = report_arena_new(1 << 20)};
    FOR_ROWS (rows) {
        assert_row(measurements_title_is_examination(&import, row->title, ""),
                   row->is_examination);
    }
    report_arena_free(import.arena);
}

static void
an_examinations_time_is_a_substitute_only_if_its_note_says_so(void **)
{
    static const struct {
        const char *situation, *note;
        size_t row_count;
        bool is_substitute, is_refused;
    } rows[] = {
        {"its own time", "", 1, false, false},
        {"another event's", "来源未提供采样时间，所示为接收时间", 1, true, false},
        {"the laboratory's words", "标本来源未提供", 1, false, false},
        {"no room is left for its own row", "", REPORT_ITEMS_MAX, false, true},
        {"a report without rows stays as it is", "", 0, true, false},
    };
    const struct import_options options = {.map = fixture_map(NULL)};
    FOR_ROWS (rows) {
        struct import_run import = {.o = &options, .arena = report_arena_new(8 << 20)};
        struct draft draft = {.report = report_new(import.arena), .substitute_time = true};
        draft.report->service = report_text(import.arena, text_view("心电图"));
        draft.report->note = report_text(import.arena, text_view(row->note));
        for (size_t i = 0; i < row->row_count; i++) {
            report_add_item(import.arena, draft.report)->value = draft.report->service;
        }

        measurements_take_table(&import, &draft);
        assert_row(draft.substitute_time, row->is_substitute);
        assert_row(draft.too_many, row->is_refused);
        report_arena_free(import.arena);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_title_decides_the_kind),
        cmocka_unit_test(an_examination_gets_one_row_of_its_own),
        cmocka_unit_test(a_title_must_be_exactly_an_examination),
        cmocka_unit_test(an_examinations_time_is_a_substitute_only_if_its_note_says_so),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
