/* Goal: a unit means what UCUM and the SI say, however a laboratory spells it, and a text that
 * is no unit gets no meaning.  Method: tables of spellings and of pairs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/clinical/unit.h"
#include "tests/whole/rows.h"

#define SENTENCE "see the note at the foot of this report for the unit"

struct spelling {
    const char *situation, *printed, *code;
};

static void
check_code(const struct spelling *row)
{
    char code[UNIT_CHARS];
    assert_row(unit_ucum(row->printed, code), true);
    assert_row_text(code, row->code);
    assert_row(unit_same(row->printed, row->code), true);
}

static void
a_measure_has_its_ucum_code(void **state)
{
    (void)state;
    static const struct spelling rows[] = {
        {"a unit without a prefix", "g/L", "g/L"},
        {"a system that prints capitals", "MMOL/L", "mmol/L"},
        {"a Greek mu", "μmol/l", "umol/L"},
        {"micrograms as pharmacists write them", "mcg/dl", "ug/dL"},
        {"Chinese words", "毫摩尔/升", "mmol/L"},
        {"full-width letters", "ｎｇ／ｍｌ", "ng/mL"},
        {"the volume of a red cell", "fl", "fL"},
        {"cubic micrometres", "μm³", "fL"},
        {"international units", "mIU/ml", "m[IU]/mL"},
        {"equivalents, which begin like an exponent", "Eq/L", "eq/L"},
        {"millimolar", "mM", "mmol/L"},
        {"millimetres", "mm", "mm"},
        {"the old milligram per cent", "mg%", "mg/dL"},
        {"grams per 100 millilitres", "g/100ml", "g/dL"},
        {"a conductivity", "mS/cm", "mS/cm"},
        {"seconds in a capital", "S", "s"},
        {"a blood gas", "kPa", "kPa"},
        {"a viscosity", "mPa·s", "mPa.s"},
        {"an osmolality", "mOsm/kgH2O", "mosm/kg"},
        {"a day's urine", "mg/24小时", "mg/d"},
        {"two divisors", "mg/kg/24h", "mg/kg/d"},
        {"a unit in brackets", "(mmol/L)", "mmol/L"},
        {"an annotation before the divisor", "mg{protein}/dL", "mg/dL"},
        {"an annotation at the end", "mg/g{creat}", "mg/g"},
        {"a D-dimer in fibrinogen equivalents", "μg FEU/mL", "ug/mL{FEU}"},
        {"a D-dimer in its own units", "mg/L(DDU)", "mg/L{DDU}"},
        {"the body surface as the last divisor", "ml/min/1.73m2", "mL/min/{1.73_m2}"},
        {"the body surface as the first divisor", "ml/1.73m2/min", "mL/min/{1.73_m2}"},
        {"the body surface as the last factor", "ml/(min·1.73m²)", "mL/min/{1.73_m2}"},
        {"the body surface as the first factor", "ml/(1.73m²·min)", "mL/min/{1.73_m2}"}};
    FOR_ROWS (rows) {
        check_code(row);
    }
}

static void
a_count_has_its_ucum_code(void **state)
{
    (void)state;
    static const struct spelling rows[] = {
        {"a raised exponent", "×10⁹/L", "10*9/L"},
        {"an asterisk as the sign of multiplication", "*10^12/L", "10*12/L"},
        {"an exponent as a calculator prints it", "10E9/L", "10*9/L"},
        {"an exponent that an export has lowered", "109/L", "10*9/L"},
        {"thousands", "K/uL", "10*3/uL"},
        {"ten thousands per cubic millimetre", "万/mm3", "10*4/uL"},
        {"millions", "M/uL", "10*6/uL"},
        {"tera per litre", "T/L", "10*12/L"},
        {"only a divisor", "/μL", "/uL"},
        {"a one before the divisor", "1/uL", "/uL"},
        {"cells per field", "个/HP", "/[HPF]"},
        {"per hundred white cells", "/100WBC", "/10*2"},
        {"a percentage", "%", "%"},
        {"a ratio", "ratio", "1"},
        {"a signal over its cut-off", "S/CO", "1"}};
    FOR_ROWS (rows) {
        check_code(row);
    }
}

static void
an_uncertain_unit_has_no_code(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *printed;
    } rows[] = {{"no unit", ""},
                {"only blanks", "  "},
                {"grams or giga per litre", "G/L"},
                {"grams or giga, with the small litre", "G/l"},
                {"grams or giga, padded to the column's width", " G/L  "},
                {"an unknown word", "滴"},
                {"an unknown divisor", "mg/滴"},
                {"a prefix alone", "m"},
                {"a divisor that was cut off", "mmol/"},
                {"an exponent that was cut off", "10^/L"},
                {"an exponent that no measurement has", "10^100/L"},
                {"a number that slipped into the column", "9"},
                {"three divisors", "mg/kg/d/L"},
                {"a sentence", SENTENCE}};
    FOR_ROWS (rows) {
        char code[UNIT_CHARS];
        assert_row(unit_ucum(row->printed, code), false);
    }
}

static void
units_of_one_dimension_differ_by_their_prefixes(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *a, *b;
        int power;
    } rows[] = {{"a smaller numerator", "umol/L", "mmol/L", -3},
                {"a smaller divisor", "g/dL", "g/L", 1},
                {"prefixes that cancel", "ng/mL", "μg/L", 0},
                {"prefixes on both sides", "mg/dL", "g/L", -2},
                {"a prefix in the second divisor", "mL/min/g", "mL/min/kg", 3},
                {"platelets in American units", "K/uL", "10^9/L", 0},
                {"cells per cubic millimetre", "/mm3", "10^9/L", -3},
                {"enzyme units, international or not", "IU/L", "U/L", 0},
                {"a pH with and without a unit", "pH", "", 0},
                {"enzyme units in a word", "Units/L", "U/L", 0},
                {"a pH in units", "units", "", 0},
                {"two D-dimers in fibrinogen equivalents", "ng/mL FEU", "mg/L FEU", -3},
                {"a D-dimer that does not state its kind", "mg/L", "mg/L FEU", 0},
                {"an unknown word in two cases", "GPL/mL", "gpl/ml", 0},
                {"the same sentence twice", SENTENCE, SENTENCE, 0}};
    FOR_ROWS (rows) {
        int power = 99;
        assert_row(unit_converts(row->a, row->b, &power), true);
        assert_row(power, row->power);
        assert_row(unit_converts(row->b, row->a, &power), true);
        assert_row(power, -row->power);
        assert_row(unit_same(row->a, row->b), row->power == 0);
    }
}

static void
units_of_two_dimensions_do_not_convert(void **state)
{
    (void)state;
    static const struct {
        const char *situation, *a, *b;
    } rows[] = {{"an amount and a mass", "mmol/L", "mg/L"},
                {"per litre and per day", "g/L", "g/24h"},
                {"a mass and a concentration", "mg", "mg/L"},
                {"seconds and minutes, whose factor is 60", "s", "min"},
                {"a percentage and no unit", "%", ""},
                {"the two kinds of D-dimer, whose factor is 2", "mg/L FEU", "mg/L DDU"},
                {"high and low magnification", "/HP", "/LP"},
                {"two unknown words", "GPL/mL", "MPL/mL"},
                {"a sentence and no unit", SENTENCE, ""},
                {"two sentences", SENTENCE, SENTENCE " used"}};
    FOR_ROWS (rows) {
        int power = 0;
        assert_row(unit_converts(row->a, row->b, &power), false);
        assert_row(unit_converts(row->b, row->a, &power), false);
        assert_row(unit_same(row->a, row->b), false);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_measure_has_its_ucum_code),
        cmocka_unit_test(a_count_has_its_ucum_code),
        cmocka_unit_test(an_uncertain_unit_has_no_code),
        cmocka_unit_test(units_of_one_dimension_differ_by_their_prefixes),
        cmocka_unit_test(units_of_two_dimensions_do_not_convert)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
