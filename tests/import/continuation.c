/* Goal: half a message is never a whole one: its parts are joined, or all of them wait.
 * Method: one CT report as systems cut it, in every order and with a part missing. */
#include "tests/import/fixture.h"

#define MSH(pointer) "MSH|^~\\&#|RIS|H|||20240301120000||ORU^R01|7|P|2.7|" pointer "\r"
#define HEAD                                                                                   \
    "PID|1||11010519491231002X^^^^NNCHN||张晋\r"                                               \
    "OBR|1||X1|CT1^头颅CT平扫|||20240301070000|||||||||||||||||CT|F\r"
#define FINDINGS "OBX|1|TX|SJ^检查所见||两肺清晰。"
#define REST "右上肺见结节。||||||F\rOBX|2|TX|ZD^影像诊断||肺结节。||||||F\r"

static void
test_parts_of_a_file_are_joined(void **state)
{
    (void)state;
    static const char *const files[] = {
        MSH("") HEAD FINDINGS "\rDSC|P1|F\r" MSH("|P1") "ADD|" REST,
        MSH("") HEAD FINDINGS "\rDSC|P1|F\r" MSH("|P1") HEAD "ADD|" REST,
        MSH("") HEAD FINDINGS "\rADD|" REST,
        MSH("") HEAD FINDINGS "\nDSC|P1\n" MSH("|P1") "ADD|右上肺见结节。||||||F\rDSC|P2\r" MSH(
            "|P2") "OBX|2|TX|ZD^影像诊断||肺结节。||||||F\r",
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        struct outcome o = run(files[i]);
        assert_int_equal(o.counts.refused, 0);
        assert_int_equal(json_array_size(o.reports), 1);
        EXPECT(&o, "0.findings", "两肺清晰。右上肺见结节。");
        EXPECT(&o, "0.impression", "肺结节。");
        outcome_free(&o);
    }
}

static void
test_a_part_without_the_others_gives_no_report(void **state)
{
    (void)state;
    static const char *const files[] = {
        MSH("") HEAD FINDINGS "||||||F\rDSC|P1|F\r", MSH("|P1") "ADD|" REST,
        MSH("") HEAD FINDINGS "||||||F\rDSC|P1|F\r" MSH("|P9") "ADD|" REST};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        struct outcome o = run(files[i]);
        assert_int_equal(json_array_size(o.reports), 0);
        assert_int_equal(o.counts.refused, i < 2 ? 1 : 2);
        assert_true(any_has(o.problems, "waits for the others"));
        outcome_free(&o);
    }
}

static void
test_a_whole_message_with_a_pointer_is_read(void **state)
{
    (void)state;
    struct outcome o = run(MSH("|0") HEAD FINDINGS "||||||F\rDSC|\r");
    EXPECT(&o, "0.findings", "两肺清晰。");
    outcome_free(&o);
}

static void
test_what_its_sender_cut_says_so(void **state)
{
    (void)state;
    struct outcome o = run(MSH("") HEAD "OBX|1|TX|SJ^检查所见||两肺清晰，右上#||||||F\r");
    EXPECT(&o, "0.findings", "两肺清晰，右上…（来源系统在此截断）");
    outcome_free(&o);
    o = run("MSH|^~\\&|RIS|H|||2024||ORU^R01|7|P|2.5\r" HEAD
            "OBX|1|TX|SJ^检查所见||3#||||||F\r");
    EXPECT(&o, "0.findings", "3#");
    outcome_free(&o);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_parts_of_a_file_are_joined),
        cmocka_unit_test(test_a_part_without_the_others_gives_no_report),
        cmocka_unit_test(test_a_whole_message_with_a_pointer_is_read),
        cmocka_unit_test(test_what_its_sender_cut_says_so),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
