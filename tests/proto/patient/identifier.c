/* Goal: normal forms and check digits are those of the standards.
 * Method: the vectors of INTERFACES.md section 3, each form of writing, and
 * every single wrong digit of a card. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/civil.h"
#include "proto/patient/identifier.h"
#include "proto/text.h"
#include "tests/whole/rows.h"

static void
expect(const char *type, const char *value, const char *country, const char *want)
{
    char out[IDENTIFIER_CHARS_MAX + 1];
    const char *why;
    enum status st = identifier_normalise(type, text_view(value), text_view(country),
                                          civil_days(2026, 11, 22), out, &why);
    if (want == NULL) {
        assert_int_not_equal(st, STATUS_OK);
        assert_non_null(why);
    } else {
        if (st != STATUS_OK) {
            fail_msg("%s %s: %s", type, value, why);
        }
        assert_string_equal(out, want);
        assert_null(why);
    }
}

static void
test_cards_are_folded_and_checked(void **state)
{
    (void)state;
    expect("RI", "11010519491231002X", "", "11010519491231002X");
    expect("RI", " 110105 19491231-002x ", "", "11010519491231002X");
    expect("RI", "１１０１０５１９４９１２３１００２Ｘ", "", "11010519491231002X");
    expect("RI", "110105491231002", "", "11010519491231002X");
    expect("RI", "310101199001011234", "", "310101199001011234");
    expect("RI", "110105194912310021", "", NULL);
    expect("RI", "", "", NULL);
    expect("RI", "11010519491231002", "", NULL);
    expect("RI", "11010519491331002X", "", NULL);
    expect("RI", "000000000000000000", "", NULL);
    expect("RI", "MRN-1", "", NULL);
}

static void
test_any_single_wrong_digit_is_found(void **state)
{
    (void)state;
    char card[] = "11010519491231002X";
    for (size_t i = 0; i < 17; i++) {
        char right = card[i];
        for (char c = '0'; c <= '9'; c++) {
            card[i] = c;
            assert_true(identifier_card_digit_is_right(card) == (c == right));
        }
        card[i] = right;
    }
}

/* A card whose check digit is right, for birth dates that are not. */
static void
test_birth_dates_must_exist_and_lie_in_the_past(void **state)
{
    (void)state;
    char card[19] = "11010519491331002?";
    for (size_t i = 0; i < 11; i++) {
        card[17] = "10X98765432"[i];
        if (identifier_card_digit_is_right(card)) {
            expect("RI", card, "", NULL);
        }
    }
    char future[19] = "11010520271231002?";
    for (size_t i = 0; i < 11; i++) {
        future[17] = "10X98765432"[i];
        if (identifier_card_digit_is_right(future)) {
            char out[IDENTIFIER_CHARS_MAX + 1];
            expect("RI", future, "", NULL);
            assert_int_equal(identifier_normalise("RI", text_view(future), text_view(""),
                                                  IDENTIFIER_ANY_DAY, out, NULL),
                             STATUS_OK);
        }
    }
}

static void
test_passports_carry_their_country(void **state)
{
    (void)state;
    expect("PP", "e12345678", "", "E12345678");
    expect("PP", "E12345678", "CHN", "E12345678");
    expect("PP", "EA1234567", "cn", "EA1234567");
    expect("PP", "CHN/E12345678", "", "E12345678");
    expect("PP", "123456789", "US", "USA/123456789");
    expect("PP", "M12345678", "kr", "KOR/M12345678");
    expect("PP", "USA/123456789", "", "USA/123456789");
    expect("PP", "123456789", "美国", "USA/123456789");
    expect("PP", "123456789", "840", "USA/123456789");
    expect("PP", "M12345678", "South Korea", "KOR/M12345678");
    expect("PP", "E12345678", "156", "E12345678");
    expect("PP", "E12345678", "DEU", "DEU/E12345678");
    expect("PP", "123456789", "", NULL);
    expect("PP", "123456789", "ZZ", NULL);
    expect("PP", "12/34", "", NULL);
}

static void
test_travel_permits(void **state)
{
    (void)state;
    expect("HM", "h12345678", "", "H12345678");
    expect("HM", "M1234567801", "", "M12345678");
    expect("HM", "12345678", "", NULL);
    expect("TW", "12345678", "", "12345678");
    expect("TW", "1234567", "", NULL);
    expect("RP", "11010519491231002X", "", NULL);
    expect("MR", "1234", "", NULL);
    char permit[19] = "81000019900101123?";
    for (size_t i = 0; i < 11; i++) {
        permit[17] = "10X98765432"[i];
        if (identifier_card_digit_is_right(permit)) {
            expect("RP", permit, "", permit);
            expect("RI", permit, "", NULL);
        }
    }
}

static void
test_loinc_codes_have_a_check_digit(void **state)
{
    (void)state;
    assert_true(identifier_loinc_is_right(text_view("2823-3")));
    assert_true(identifier_loinc_is_right(text_view("6690-2")));
    assert_true(identifier_loinc_is_right(text_view("24627-2")));
    assert_false(identifier_loinc_is_right(text_view("2823-4")));
    assert_false(identifier_loinc_is_right(text_view("1037")));
    assert_false(identifier_loinc_is_right(text_view("WBC")));
}

static void
test_too_long_values_are_refused_whole(void **state)
{
    (void)state;
    char value[200], out[IDENTIFIER_CHARS_MAX + 1];
    memset(value, 'A', sizeof value - 1);
    value[sizeof value - 1] = '\0';
    assert_int_equal(identifier_normalise("PP", text_view(value), text_view("USA"),
                                          IDENTIFIER_ANY_DAY, out, NULL),
                     STATUS_TOO_BIG);
    value[64] = '\0';
    assert_int_equal(identifier_normalise("PP", text_view(value), text_view("USA"),
                                          IDENTIFIER_ANY_DAY, out, NULL),
                     STATUS_MALFORMED);
}

static void
test_each_way_to_write_a_number_has_one_normal_form(void **state)
{
    static const struct {
        const char *situation, *type, *value, *normal;
    } rows[] = {
        {"blanks of all kinds", "TW", "1\u00a02\u30003\ufeff4\u200b5\t678", "12345678"},
        {"hyphens of all kinds", "TW", "12\u201034\u201556\u221278", "12345678"},
        {"marks of direction", "TW", "\u202a1234\u200e5678\u202c", "12345678"},
        {"a multiplication sign", "RI", "11010519491231002×", "11010519491231002X"},
        {"a Roman ten", "RI", "11010519491231002Ⅹ", "11010519491231002X"},
        {"a small Roman ten", "RI", "11010519491231002ⅹ", "11010519491231002X"},
        {"born today", "RI", "110105202611220028", "110105202611220028"},
        {"born in 1850", "RI", "110105185001010021", "110105185001010021"},
        {"the last area code", "RI", "710000199001011237", "710000199001011237"},
        {"a resident of Taiwan", "RP", "830000199001011234", "830000199001011234"},
        {"a foreigner's card of 2023", "RP", "911000199001011235", "911000199001011235"},
        {"a foreigner's card of 2017", "RP", "usa110090010112", "USA110090010112"},
        {"the shortest passport", "PP", "us/A1234", "USA/A1234"},
        {"the longest passport", "PP", "ZW/12345678901234567890", "ZWE/12345678901234567890"},
        {"another Chinese travel document", "PP", "CHN/T12345678", "CHN/T12345678"},
        {"a foreign resident of Hong Kong", "HM", "HA1234567", "HA1234567"},
    };
    (void)state;
    FOR_ROWS (rows) {
        char out[IDENTIFIER_CHARS_MAX + 1];
        assert_row(identifier_normalise(row->type, text_view(row->value), text_view(""),
                                        civil_days(2026, 11, 22), out, NULL),
                   STATUS_OK);
        assert_row_text(out, row->normal);
        assert_row(identifier_is_person_wide(row->type), true);
    }
}

static void
test_a_wrong_number_is_refused_for_its_own_fault(void **state)
{
    /* Where a number has 18 characters and a valid last one, the sum of GB 11643 is right. */
    static const struct {
        const char *situation, *type, *value, *fault;
    } rows[] = {
        {"bytes that are not UTF-8", "TW", "12345678\xff", "not text"},
        {"19 digits", "RI", "3101011990010112345", "18 or 15 digits"},
        {"a letter among 18", "RI", "110105194912310A28", "18 or 15 digits"},
        {"a letter among 15", "RI", "1101054912310A2", "18 or 15 digits"},
        {"a check character Y", "RI", "11010519491231002Y", "18 or 15 digits"},
        {"area 01", "RI", "010105199001011239", "area code"},
        {"area 84", "RI", "840000199001011236", "area code"},
        {"29 February 1949", "RI", "110105194902290029", "birth date"},
        {"born in 1849", "RI", "110105184912310020", "birth date"},
        {"born tomorrow", "RI", "110105202611230023", "birth date"},
        {"a foreigner's card as a resident card", "RI", "USA110090010112", "18 or 15 digits"},

        {"a permit of area 80", "RP", "800000199001011239", "residence permit"},
        {"a permit of area 84", "RP", "840000199001011236", "residence permit"},
        {"a permit of 15 digits", "RP", "810000900101123", "18 or 15 digits"},
        {"a card of 2017 with 13 digits", "RP", "USA1100900101123", "18 or 15 digits"},
        {"a card of 2017 with a letter", "RP", "USA11009001011X", "18 or 15 digits"},

        {"an unknown country", "PP", "ZZZ/E12345678", "ISO 3166"},
        {"a country of one letter", "PP", "U/123456789", "ISO 3166"},
        {"a masked passport", "PP", "USA/123***789", "letters and digits"},
        {"a passport with an underscore", "PP", "USA/1234_6789", "letters and digits"},
        {"a passport with a remark", "PP", "USA/123456789旧", "letters and digits"},
        {"a passport of 4 characters", "PP", "USA/1234", "5 to 20"},
        {"a passport of 21 characters", "PP", "USA/123456789012345678901", "5 to 20"},
        {"a Chinese series with 9 digits", "PP", "E123456789", "country is not stated"},
        {"a Chinese series that ends in a letter", "PP", "E1234567A", "country is not stated"},

        {"a Taiwan permit of 9 digits", "TW", "123456789", "8 digits"},
        {"a Taiwan permit with a letter", "TW", "1234567A", "8 digits"},
        {"a Hong Kong permit of 9 digits", "HM", "H123456789", "H or M"},
        {"a mainland resident's permit", "HM", "C12345678", "H or M"},
        {"a second letter other than A", "HM", "HB1234567", "H or M"},
        {"a hospital's own number", "MR", "H12345678", "only one hospital"},
    };
    (void)state;
    FOR_ROWS (rows) {
        char out[IDENTIFIER_CHARS_MAX + 1];
        const char *why = NULL;
        const enum status st =
            identifier_normalise(row->type, text_view(row->value), text_view(""),
                                 civil_days(2026, 11, 22), out, &why);
        assert_row(st == STATUS_OK, false);
        assert_row(strstr(why, row->fault) != NULL, true);
    }
}

static void
test_a_number_that_is_not_accepted_keeps_its_characters(void **state)
{
    static const struct {
        const char *situation, *type, *value;
    } rows[] = {{"a hospital's own number", "MR", "门诊~1￥"},
                {"a mistyped card of 15 characters", "RI", "1101054912310A2"}};
    (void)state;
    FOR_ROWS (rows) {
        char out[IDENTIFIER_CHARS_MAX + 1];
        const enum status st = identifier_normalise(
            row->type, text_view(row->value), text_view(""), IDENTIFIER_ANY_DAY, out, NULL);
        assert_row(st == STATUS_OK, false);
        assert_row_text(out, row->value);
    }
    assert_false(identifier_is_person_wide("MR"));
}

static void
test_only_a_permit_that_is_given_as_a_card_changes_its_type(void **state)
{
    static const struct {
        const char *situation, *given, *value, *type;
    } rows[] = {
        {"a card", "RI", "11010519491231002X", "RI"},
        {"a permit", "RI", "810000 19900101 1230", "RP"},
        {"a permit with a stray byte", "RI", "810000199001011230\xff", "RI"},
        {"a local number that looks like one", "MR", "810000199001011230", "MR"},
    };
    (void)state;
    FOR_ROWS (rows) {
        assert_row_text(identifier_type_of(row->given, text_view(row->value)), row->type);
    }
}

static void
test_no_check_digit_saves_a_loinc_code_of_the_wrong_shape(void **state)
{
    static const struct {
        const char *situation, *stem;
    } rows[] = {{"no number", "-"},
                {"nine digits", "123456789-"},
                {"no hyphen", "28230"},
                {"a letter", "28A3-"},
                {"a slash", "28/3-"}};
    (void)state;
    FOR_ROWS (rows) {
        for (int digit = 0; digit <= 9; digit++) {
            char code[32];
            (void)snprintf(code, sizeof code, "%s%d", row->stem, digit);
            assert_row(identifier_loinc_is_right(text_view(code)), false);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cards_are_folded_and_checked),
        cmocka_unit_test(test_any_single_wrong_digit_is_found),
        cmocka_unit_test(test_birth_dates_must_exist_and_lie_in_the_past),
        cmocka_unit_test(test_passports_carry_their_country),
        cmocka_unit_test(test_travel_permits),
        cmocka_unit_test(test_loinc_codes_have_a_check_digit),
        cmocka_unit_test(test_too_long_values_are_refused_whole),
        cmocka_unit_test(test_each_way_to_write_a_number_has_one_normal_form),
        cmocka_unit_test(test_a_wrong_number_is_refused_for_its_own_fault),
        cmocka_unit_test(test_a_number_that_is_not_accepted_keeps_its_characters),
        cmocka_unit_test(test_only_a_permit_that_is_given_as_a_card_changes_its_type),
        cmocka_unit_test(test_no_check_digit_saves_a_loinc_code_of_the_wrong_shape),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
