/* Goal: a report keeps whole files of the allowed types, and an open report never keeps one
 * that may show a restricted result. */
#include "tests/import/fixture.h"
#include "tests/import/segments.h"

#define PDF "JVBERi0xLjQKJSVFT0YK"
#define FILE_OF(value) "OBX|9|ED|PDF^报告||" value "||||||F\r"
#define THE_FILE FILE_OF("^application^pdf^Base64^" PDF)
#define POTASSIUM MSH PID OBR "OBX|1|NM|2823-3^钾^LN||4.1|mmol/L|||||F\r"
#define HIV "OBX|2|ST|HIV^HIV抗体||阴性||||||F\r"

static void
only_whole_files_of_allowed_types_are_kept(void **state)
{
    (void)state;
    static const struct {
        const char *message;
        size_t kept;
    } cases[] = {{POTASSIUM THE_FILE THE_FILE, 1},
                 {POTASSIUM FILE_OF("^PDF^Base64^" PDF), 1},
                 {POTASSIUM FILE_OF("^AP^PDF^Base64^JVBERi0x\\.br\\LjQKJSVFT0YK"), 1},
                 {POTASSIUM FILE_OF("^AP^PDF^Hex^255044462d312e340a0a2525454f460a"), 1},
                 {POTASSIUM FILE_OF("^AP^PDF^Base64^" PDF "~^IM^JPEG^Base64^/9j/4AAC/9k="), 2},
                 /* These have an earlier end marker, and come cut and whole. */
                 {POTASSIUM FILE_OF("^AP^PDF^Base64^JVBERi0KJSVFT0YKMiAwIG9iag=="), 0},
                 {POTASSIUM FILE_OF("^AP^PDF^Base64^JVBERi0KJSVFT0YKMiAwIG9iagolJUVPRgAA"), 1},
                 {POTASSIUM FILE_OF("^IM^JPEG^Hex^FFD8FFE10006FFD8FFD9FFDA00020102"), 0},
                 {POTASSIUM FILE_OF("^IM^JPEG^Hex^FFD8FFE10006FFD8FFD9FFDA00020102FFD900"), 1},
                 {POTASSIUM FILE_OF("^AP^PDF^Base64^JVBERi0xLjQK"), 0},
                 {MSH PID "OBR|1||X1|CT1^头颅CT平扫|||20240301070000|||||||||||||||||CT|F\r"
                          "OBX|1|TX|JL^检查结论||正常||||||F\r" FILE_OF(
                              "^Image^PNG^Base64^PHN2Zz48L3N2Zz4="),
                  0}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = run(cases[i].message);
        assert_int_equal(count_of(&o, 0, "attachments"), cases[i].kept);
        assert_int_equal(warned(&o, 0, "attachment"), cases[i].kept == 0);
        EXPECT(&o, "0.action", "publish");
        outcome_free(&o);
    }
}

static void
anything_restricted_keeps_the_file_from_the_open_report(void **state)
{
    (void)state;
    static const char *const messages[] = {
        POTASSIUM HIV THE_FILE, POTASSIUM "NTE|1||HIV抗体待复查\r" THE_FILE,
        POTASSIUM THE_FILE "OBR|2||BG2|MY^免疫|||20240301080300\r" HIV};
    for (size_t i = 0; i < sizeof messages / sizeof *messages; i++) {
        struct outcome o = run(messages[i]);
        EXPECT(&o, "0.items.0.value", "4.1");
        assert_int_equal(count_of(&o, 0, "attachments"), 0);
        assert_int_equal(count_of(&o, 1, "attachments"), i == 0);
        outcome_free(&o);
    }
}

static void
a_file_in_texts_or_in_pieces_is_an_attachment_and_no_finding(void **state)
{
    (void)state;
#define CT MSH PID "OBR|1||X1|CT1^头颅CT平扫|||20240301070000|||||||||||||||||CT|F\r"
#define TEXT_OF(value) "OBX|1|TX|SJ^检查所见||" value "||||||F\r"
    static const char *const messages[] = {
        CT TEXT_OF(PDF) TEXT_OF("Normal"),
        CT TEXT_OF("Normal") TEXT_OF("data:application/pdf;base64," PDF),
        CT TEXT_OF("JVBERi0xLj~QKJSVFT0YK") TEXT_OF("Normal"),
        CT TEXT_OF("JVBERi0xLjQKJSVFT") TEXT_OF("0YK") TEXT_OF("Normal"),
        CT TEXT_OF("JVBERi0xLjQKJQ==") TEXT_OF("JUVPRgo=") TEXT_OF("Normal"),
        CT FILE_OF("^AP^PDF^Base64^JVBERi0xLjQKJSVF") FILE_OF("^AP^PDF^Base64^T0YK")
            TEXT_OF("Normal")};
    for (size_t i = 0; i < sizeof messages / sizeof *messages; i++) {
        struct outcome o = run(messages[i]);
        EXPECT(&o, "0.findings", "Normal");
        assert_int_equal(count_of(&o, 0, "attachments"), 1);
        outcome_free(&o);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_file_in_texts_or_in_pieces_is_an_attachment_and_no_finding),
        cmocka_unit_test(only_whole_files_of_allowed_types_are_kept),
        cmocka_unit_test(anything_restricted_keeps_the_file_from_the_open_report)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
