/* Goal: only Huren's own note, of any release, makes a result contested.  Method: a table of
 * notes. */
#include "node/results/publish/part.h"
#include "tests/import/fixture.h"

static void
a_laboratory_s_words_are_no_contest(void **)
{
    static struct {
        char note[160];
        bool is_contested;
    } rows[] = {
        {"同一报告有两个不同的数值，无法判断哪个正确", true},
        {"标本轻度溶血\n同一报告有两个不同的数值，无法判断哪个正确", true},
        {"同一报告有两个不同的数值，无法判断哪个正确\n标本轻度溶血", true},
        {"同一报告先前的数值再次传来，无法判断哪个正确", true},
        {"两次结果不一致，无法判断哪个正确", false},
        {"同一报告有两个不同的数值", false},
        {"", false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Item item = HR__ITEM__INIT;
        item.note = rows[i].note;
        if (part_is_contested(&item) != rows[i].is_contested) {
            fail_msg("%s", rows[i].note);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_laboratory_s_words_are_no_contest)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
