/* Goal: a page loses a message's commands and options, and none of its other words.  Method: a
 * table of messages. */
#include "node/app/web/advice.h"
#include "tests/import/fixture.h"

static void
only_a_bracket_that_advises_is_dropped(void **)
{
    static const char *const rows[][2] = {
        {"give its mark (--mark), of ten characters", "give its mark, of ten characters"},
        {"请填写标识（--mark）。", "请填写标识。"},
        {"h1 (42) is cut off until it makes keys (huren keys rotate) and you enter them",
         "h1 (42) is cut off until it makes keys and you enter them"},
        {"不是申请（由 huren join 生成）", "不是申请"},
        {"store all (huren network format 5), or open them (or add --open).",
         "store all, or open them."},
        {"failed (see (--x) below)", "failed (see below)"},
        {"limit (3--7 days), grade (--), sign (a--b)", NULL},
        {"opened (never closed --x\nnext) line", NULL},
        {"ends (--x", NULL},
        {"", NULL}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char *text = strdup(rows[i][0]);
        assert_string_equal(advice_drop_brackets(text), rows[i][rows[i][1] != NULL]);
        free(text);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_bracket_that_advises_is_dropped)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
