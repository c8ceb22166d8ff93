/* Goal: a column that speaks of secrecy, sharing or critical values counts until the operator
 * declines or explains it, and the import names it only if its heading alone has decided.
 * Method: a table of sources with one such column.  The expectations are model-labelled. */
#include "tests/import/fixture.h"

#include "node/results/import/sheets/layout.h"
#include "tests/whole/rows.h"

enum { DECLINED = FIELD_OPEN + 1 };
enum effect { NOTHING, RESTRICTS, ALARMS, WAITS };

static const struct column {
    const char *situation, *heading;
    size_t field;
    const char *cell;
    enum effect effect;
    bool is_named;
    const char *status;
    bool also_waits;
} columns[] = {
    {"an unknown secrecy", "保密标志", FIELD_OPEN, "1", RESTRICTS, .is_named = true,
     .also_waits = true},
    {"an unexplained level", "保密标志", FIELD_UNREAD, "7", RESTRICTS, .is_named = true,
     .also_waits = true},
    {"an unread secrecy", "保密标志", FIELD_UNREAD, "1", RESTRICTS, .is_named = true},
    {"an ordinary row", "保密标志", FIELD_UNREAD, "0", .effect = NOTHING},
    {"a declined secrecy", "保密标志", DECLINED, "1", .effect = NOTHING},
    {"a secrecy that is read as a note", "保密标志", COLUMN_NOTE, "1", RESTRICTS,
     .is_named = true},
    {"a confirmed secrecy", "保密标志", COLUMN_HELD, "1", .effect = RESTRICTS},
    {"a level that the operator calls open", "保密级别", COLUMN_HELD, "2", .effect = NOTHING},
    {"a test with such a name", "Sensitive CRP", FIELD_TEST, "3.1", .effect = NOTHING},
    {"an unread refusal", "是否共享", FIELD_UNREAD, "否", RESTRICTS, .is_named = true},
    {"a confirmed refusal", "是否共享", COLUMN_HELD, "否", .effect = RESTRICTS},
    {"a confirmed consent", "是否共享", COLUMN_HELD, "是", .effect = NOTHING},
    {"neither consent nor refusal", "是否共享", COLUMN_HELD, "待定", .effect = RESTRICTS,
     .also_waits = true},
    {"an unclear refusal", "是否上传", FIELD_UNREAD, "否", .effect = WAITS},
    {"an unclear consent", "是否上传", FIELD_UNREAD, "是", .effect = NOTHING},
    {"a withdrawal", "是否上传", FIELD_UNREAD, "否", NOTHING, .status = "withdrawn"},
    {"an explained refusal", "是否上传", COLUMN_HELD, "否", .effect = RESTRICTS},
    {"an explained consent", "是否上传", COLUMN_HELD, "是", .effect = NOTHING},
    {"an upload that is read as a note", "是否上传", COLUMN_NOTE, "否", .effect = NOTHING},
    {"a declined upload", "是否上传", DECLINED, "否", .effect = NOTHING},
    {"an unread critical flag", "WJZBZ", FIELD_UNREAD, "1", ALARMS, .is_named = true},
    {"a confirmed critical flag", "WJZBZ", COLUMN_CRITICAL, "1", .effect = ALARMS}};

static struct profile *
profile_with(const struct column *column)
{
    struct profile *profile = profile_new("lis", PROFILE_TABLE);
    assert_int_equal(profile_set_column(profile, text_view("状态"), COLUMN_STATUS), STATUS_OK);
    assert_int_equal(profile_set_meaning(profile, COLUMN_HELD, text_view("2"), "no"),
                     STATUS_OK);
    if (column->field != FIELD_OPEN) {
        const size_t field = column->field == DECLINED ? FIELD_UNREAD : column->field;
        assert_int_equal(profile_set_column(profile, text_view(column->heading), field),
                         STATUS_OK);
        profile->columns[1].declined = column->field == DECLINED;
    }
    return profile;
}

static void
a_flag_counts_until_the_operator_answers(void **state)
{
    (void)state;
    FOR_ROWS (columns) {
        struct profile *profile = profile_with(row);
        const struct view headings[] = {text_view("状态"), text_view(row->heading)},
                          cells[] = {text_view(row->status == NULL ? "final" : row->status),
                                     text_view(row->cell)};
        struct layout *layout = layout_new(profile, NULL, headings, 2);
        const struct view *fields = layout_fields(layout, cells, 2);
        const char *reason = layout_row(layout)->uncovered;
        assert_row(cell_restricts(fields[COLUMN_HELD]), row->effect == RESTRICTS);
        assert_row(fields[COLUMN_CRITICAL].count > 0, row->effect == ALARMS);
        assert_row(reason != NULL && strstr(reason, "may forbid sharing") != NULL,
                   row->effect == WAITS || row->also_waits);
        assert_row(layout_has_obeyed(layout, 1), row->is_named);
        if (row->effect == WAITS) {
            assert_non_null(strstr(reason, "huren source add lis --column 是否上传=held"));
        }

        layout_free(layout);
        profile_free(profile);
    }
}

static void
a_table_without_a_source_is_told_to_become_one(void **state)
{
    (void)state;
    struct outcome outcome = run("报告单号,身份证号,采样时间,项目名称,结果,单位,是否上传\n"
                                 "R1,110105194912310029,2025-03-01 08:00,钾,4.2,mmol/L,否\n");
    assert_int_equal(json_array_size(outcome.reports), 0);
    assert_true(any_has(outcome.problems, "huren source add NAME FILE --column 是否上传=held"));
    outcome_free(&outcome);
}

/* Describe what one row says of its secrecy.  Its first column has the field `before`. */
static const char *
secrecy_of(const struct column *column, size_t before, const char *first_cell)
{
    static char seen[100];
    struct profile *profile = profile_with(column);
    if (before != FIELD_OPEN) {
        assert_int_equal(profile_set_column(profile, text_view("甲"), before), STATUS_OK);
    }
    assert_int_equal(profile_set_meaning(profile, COLUMN_HELD, text_view("普通"), "yes"),
                     STATUS_OK);

    const struct view headings[] = {text_view("甲"), text_view("状态"),
                                    text_view(column->heading)},
                      cells[] = {text_view(first_cell), text_view("final"),
                                 text_view(column->cell)};
    struct layout *layout = layout_new(profile, NULL, headings, 3);
    const bool is_held = cell_restricts(layout_fields(layout, cells, 3)[COLUMN_HELD]);
    const struct layout_row *row = layout_row(layout);
    assert_int_equal(is_held, row->secrecy.restricting.count > 0);
    assert_false(row->secrecy.has_other_label);
    if (is_held) {
        const size_t at = first_cell[0] == '\0' ? 2 : 0;
        const struct secrecy_cell cell = secrecy_cell_of("lis", headings[at], cells[at]);
        assert_memory_equal(row->secrecy.restricting.at, &cell, sizeof cell);
    }
    (void)snprintf(seen, sizeof seen, "%s%s%s%s", is_held ? "restricts" : "open",
                   row->secrecy.allowing.count > 0 ? ", allows" : "",
                   row->uncovered != NULL ? ", waits" : "",
                   row->asks_only_about_sharing ? " for that" : "");

    layout_free(layout);
    profile_free(profile);
    return seen;
}

static void
a_row_records_the_cells_that_restrict_or_allow_it(void **)
{
    static const struct {
        const char *situation, *heading;
        size_t field;
        const char *cell, *expected;
    } rows[] = {
        {"a confirmed secrecy", "保密标志", COLUMN_HELD, "1", "restricts"},
        {"a confirmed denial", "保密标志", COLUMN_HELD, "0", "open, allows"},
        {"a cell without text", "保密标志", COLUMN_HELD, "=\"\"", "open"},
        {"a word that allows sharing", "乙", COLUMN_HELD, "同意", "open, allows, waits"},
        {"the operator gives it another meaning", "乙", COLUMN_HELD, "普通", "restricts"},
        {"an unexplained code", "乙", COLUMN_HELD, "7", "restricts, waits"},
        {"a declined column", "保密标志", DECLINED, "1", "open, allows"},
        {"a new column", "保密标志", FIELD_OPEN, "1", "restricts, waits for that"},
        {"a code that is read as a note", "保密标志", COLUMN_NOTE, "7", "restricts"},
        {"a flag of uploading", "是否上传", FIELD_UNREAD, "否", "open, waits for that"},
        {"it has a word of refusal", "是否上传", FIELD_UNREAD, "拒绝",
         "restricts, waits for that"},
        {"it is read as a note", "是否上传", COLUMN_NOTE, "否", "open, allows"},
        {"a word of secrecy in a new column", "乙", FIELD_OPEN, "保密", "restricts, waits"},
        {"that column is declined", "乙", DECLINED, "保密", "open, allows"},
        {"a note has another", "乙", COLUMN_NOTE, "常规", "open"},
        {"it is a note", "乙", COLUMN_NOTE, "保密", "open, allows"},
        {"it is a value", "乙", COLUMN_VALUE, "保密", "open"},
    };
    FOR_ROWS (rows) {
        const struct column column = {
            .heading = row->heading, .field = row->field, .cell = row->cell};
        assert_row_text(
            secrecy_of(&column, row->field == COLUMN_HELD ? COLUMN_HELD : COLUMN_UNIT, ""),
            row->expected);
    }
}

static void
another_columns_question_changes_no_meaning(void **)
{
    const struct column upload = {.heading = "是否上传", .field = FIELD_UNREAD, .cell = "否"},
                        note = {.heading = "乙", .field = COLUMN_NOTE, .cell = "保密"};
    assert_string_equal(secrecy_of(&upload, COLUMN_STATUS, "Q"), "open, waits");
    assert_string_equal(secrecy_of(&note, FIELD_OPEN, "隐私"), "restricts, allows, waits");
}

static void
a_constant_of_secrecy_is_a_label_that_no_answer_lifts(void **)
{
    struct profile *profile = profile_new("lis", PROFILE_TABLE);
    assert_int_equal(profile_set_column(profile, text_view("状态"), COLUMN_STATUS), STATUS_OK);
    assert_int_equal(profile_set_constant(profile, COLUMN_HELD, "yes"), STATUS_OK);

    const struct view heading = text_view("状态"), cell = text_view("final");
    struct layout *layout = layout_new(profile, NULL, &heading, 1);
    assert_true(cell_restricts(layout_fields(layout, &cell, 1)[COLUMN_HELD]));
    assert_true(layout_row(layout)->secrecy.has_other_label);
    assert_int_equal(layout_row(layout)->secrecy.restricting.count, 0);

    layout_free(layout);
    profile_free(profile);
}

static void
a_table_without_a_source_obeys_secrecy_without_a_question(void **)
{
    struct outcome outcome = run("报告单号,身份证号,采样时间,项目名称,结果,单位,涉密等级\n"
                                 "R1,110105194912310029,2025-03-01 08:00,钾,4.2,mmol/L,7\n");
    EXPECT(&outcome, "0.held", "true");
    outcome_free(&outcome);
}

static void
a_word_of_secrecy_that_the_sample_had_restricts_nothing(void **)
{
    struct profile *profile =
        profile_with(&(struct column){.heading = "乙", .field = FIELD_UNREAD});
    profile->columns[1].usual = "保密";

    const struct view headings[] = {text_view("状态"), text_view("乙")},
                      cells[] = {text_view("final"), text_view("保密")};
    struct layout *layout = layout_new(profile, NULL, headings, 2);
    assert_false(cell_restricts(layout_fields(layout, cells, 2)[COLUMN_HELD]));
    assert_null(layout_row(layout)->uncovered);

    layout_free(layout);
    profile->columns[1].usual = NULL;
    profile_free(profile);
}

static void
the_column_of_the_field_held_is_read_only_as_that_field(void **)
{
    struct profile *profile =
        profile_with(&(struct column){.heading = "保密标志", .field = COLUMN_HELD});
    const struct view heading = text_view("保密标志");
    struct layout *layout = layout_new(profile, NULL, &heading, 1);
    assert_int_equal(layout_flag(layout, 0), FLAGS_NOTHING);

    layout_free(layout);
    profile_free(profile);
}

static void
of_two_columns_of_the_field_held_the_filled_one_counts(void **)
{
    const struct column empty = {.heading = "乙", .field = COLUMN_HELD, .cell = ""};
    assert_string_equal(secrecy_of(&empty, COLUMN_HELD, "1"), "restricts");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_flag_counts_until_the_operator_answers),
        cmocka_unit_test(a_table_without_a_source_is_told_to_become_one),
        cmocka_unit_test(a_row_records_the_cells_that_restrict_or_allow_it),
        cmocka_unit_test(another_columns_question_changes_no_meaning),
        cmocka_unit_test(a_constant_of_secrecy_is_a_label_that_no_answer_lifts),
        cmocka_unit_test(a_table_without_a_source_obeys_secrecy_without_a_question),
        cmocka_unit_test(a_word_of_secrecy_that_the_sample_had_restricts_nothing),
        cmocka_unit_test(the_column_of_the_field_held_is_read_only_as_that_field),
        cmocka_unit_test(of_two_columns_of_the_field_held_the_filled_one_counts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
