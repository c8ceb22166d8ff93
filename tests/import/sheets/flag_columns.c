/* Goal: a heading that speaks of secrecy, sharing or critical values is obeyed, and no other.
 * Method: tables of headings and cells.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/import/sheets/flag_columns.h"

static void
a_heading_says_what_its_column_flags(void **state)
{
    static const struct {
        enum profile_kind kind;
        const char *heading;
        enum column_flag flag;
    } rows[] = {{PROFILE_TABLE, "", FLAGS_NOTHING},
                {PROFILE_TABLE, "备注", FLAGS_NOTHING},
                {PROFILE_TABLE, "保密标志", FLAGS_SECRET},
                {PROFILE_TABLE, "BMBZ", FLAGS_SECRET},
                {PROFILE_TABLE, "保密/code2", FLAGS_SECRET},
                {PROFILE_TABLE, "保密协议", FLAGS_NOTHING},
                {PROFILE_TABLE, "是否敏感", FLAGS_SENSITIVE},
                {PROFILE_TABLE, "是否共享", FLAGS_SHARED},
                {PROFILE_TABLE, "同意上传", FLAGS_SHARED},
                {PROFILE_TABLE, "是否同意", FLAGS_SHARED},
                {PROFILE_TABLE, "患者授权", FLAGS_SHARED},
                {PROFILE_TABLE, "拒绝共享", FLAGS_SECRET},
                {PROFILE_TABLE, "是否上传", FLAGS_UNCLEAR},
                {PROFILE_TABLE, "禁止上传", FLAGS_SECRET},
                {PROFILE_TABLE, "上传状态", FLAGS_NOTHING},
                {PROFILE_TABLE, "危急值标志", FLAGS_CRITICAL},
                {PROFILE_TABLE, "WJZBZ", FLAGS_CRITICAL},
                {PROFILE_TABLE, "WJBZ_WJZT", FLAGS_NOTHING},
                {PROFILE_TABLE, "WJ", FLAGS_NOTHING},
                {PROFILE_TABLE, "危急值项目标志", FLAGS_NOTHING},
                {PROFILE_TABLE, "危急值通知时间", FLAGS_NOTHING},
                {PROFILE_DOCUMENT, "Report/Confidential", FLAGS_SECRET},
                {PROFILE_DOCUMENT, "Report/confidentialityCode/@code", FLAGS_SECRET},
                {PROFILE_DOCUMENT, "PrivateClinic/Item/Unit", FLAGS_NOTHING}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const enum column_flag got = flag_of_heading(&(struct profile){.kind = rows[i].kind},
                                                     text_view(rows[i].heading));
        if (got != rows[i].flag) {
            fail_msg("%s has the flag %d", rows[i].heading, got);
        }
    }
}

static void
a_cell_raises_its_columns_flag(void **state)
{
    static const struct {
        const char *heading, *cell, *test;
        enum flag_reading reading;
    } rows[] = {{"危急值标志", "1", "钾", FLAG_RAISED},
                {"危急值标志", "HH", "钾", FLAG_RAISED},
                {"危急值标志", "危急值", "钾", FLAG_RAISED},
                {"危急值标志", "panic", "钾", FLAG_RAISED},
                {"危急值标志", "0", "钾", FLAG_DOWN},
                {"危急值标志", "无关", "钾", FLAG_DOWN},
                {"是否共享", "否", "钾", FLAG_RAISED},
                {"是否共享", "拒绝", "钾", FLAG_RAISED},
                {"是否共享", "是", "钾", FLAG_DOWN},
                {"是否共享", "", "钾", FLAG_DOWN},
                {"同意上传", "同意", "钾", FLAG_DOWN},
                {"同意上传", "7", "钾", FLAG_UNEXPLAINED},
                {"知情同意书编号", "A7", "钾", FLAG_DOWN},
                {"上传标志", "0", "钾", FLAG_UNEXPLAINED},
                {"上传标志", "拒绝", "钾", FLAG_RAISED},
                {"上传标志", "2", "钾", FLAG_UNEXPLAINED},
                {"上传标志", "1", "钾", FLAG_DOWN},
                {"保密标志", "1", "钾", FLAG_RAISED},
                {"保密标志", "1.0", "钾", FLAG_RAISED},
                {"保密标志", "机密", "钾", FLAG_RAISED},
                {"保密标志", "3", "钾", FLAG_UNEXPLAINED},
                {"保密标志", "2级", "钾", FLAG_UNEXPLAINED},
                {"保密标志", "high", "钾", FLAG_UNEXPLAINED},
                {"保密标志", "1", "青霉素", FLAG_RAISED},
                {"保密标志", "", "钾", FLAG_DOWN},
                {"保密标志", "否", "钾", FLAG_DOWN},
                {"保密标志", "普通", "钾", FLAG_DOWN},
                {"SFBM", "250304001", "钾", FLAG_DOWN},
                {"SFBM", "1", "钾", FLAG_RAISED},
                {"SFBM", "保密", "钾", FLAG_RAISED},
                {"是否敏感", "是", "钾", FLAG_RAISED},
                {"是否敏感", "是", "青霉素", FLAG_DOWN}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct view heading = text_view(rows[i].heading);
        const enum flag_reading got =
            flag_read(flag_of_heading(NULL, heading), heading, text_view(rows[i].cell),
                      text_view(rows[i].test));
        if (got != rows[i].reading) {
            fail_msg("%s = %s reads as %d", rows[i].heading, rows[i].cell, got);
        }
    }
}

static void
any_word_but_a_denial_restricts_under_the_field_held(void **state)
{
    (void)state;
    assert_true(cell_restricts(text_view("是")));
    assert_true(cell_restricts(text_view("R")));
    assert_false(cell_restricts(text_view("")));
    assert_false(cell_restricts(text_view("否")));
    assert_false(cell_restricts(text_view("公开")));
}

static void
a_column_without_a_field_counts_until_it_is_declined(void **state)
{
    static const struct {
        struct profile_column column;
        enum column_flag flag;
    } rows[] = {
        {{.heading = "保密标志", .field = FIELD_OPEN}, FLAGS_SECRET},
        {{.heading = "是否上传", .field = FIELD_UNREAD}, FLAGS_UNCLEAR},
        {{.heading = "保密标志", .field = FIELD_UNREAD, .declined = true}, FLAGS_NOTHING},
        {{.heading = "保密标志", .field = FIELD_TEST}, FLAGS_NOTHING},
        {{.heading = "备注", .field = FIELD_OPEN}, FLAGS_NOTHING},
        {{.heading = "危急值标志", .field = FIELD_OPEN}, FLAGS_CRITICAL}};
    const struct profile table = {.kind = PROFILE_TABLE};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (flag_of_unread(&table, &rows[i].column) != rows[i].flag) {
            fail_msg("row %zu: %s", i, rows[i].column.heading);
        }
    }
}

static void
only_a_plain_word_needs_no_heading(void **)
{
    assert_true(cell_says_secret(text_view("保密")));
    assert_false(cell_says_secret(text_view("溶血")));
    assert_false(cell_says_secret(text_view("R")));
    assert_false(cell_says_secret(text_view("敏感")));

    assert_true(cell_allows_sharing(text_view("普通")));
    assert_false(cell_allows_sharing(text_view("待定")));
    assert_false(cell_allows_sharing(text_view("00")));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_heading_says_what_its_column_flags),
        cmocka_unit_test(a_cell_raises_its_columns_flag),
        cmocka_unit_test(a_column_without_a_field_counts_until_it_is_declined),
        cmocka_unit_test(any_word_but_a_denial_restricts_under_the_field_held),
        cmocka_unit_test(only_a_plain_word_needs_no_heading),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
