/* Goal: a child is told from the adult whose document it has, and no adult is taken for a
 * child. Method: tables; the day is 28 December 2026. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/civil.h"
#include "proto/patient/relative.h"
#include "proto/text.h"

#define CARD(born) "RI", "420581" born "0021"

static void
a_babys_name_or_a_childs_birth_date_disowns_an_adults_document(void **state)
{
    (void)state;
    static const struct {
        const char *situation;
        struct stated_patient patient;
        bool is_relative;
    } rows[] = {
        {"the mother", {CARD("19950514"), "王芳", "1995-05-14"}, false},
        {"nothing is stated", {CARD("19950514"), NULL, NULL}, false},
        {"her son", {CARD("19950514"), "王芳之子", NULL}, true},
        {"he has her birth date too", {CARD("19950514"), "王芳之子", "1995-05-14"}, true},
        {"he has her passport", {"PP", "E12345678", "王芳之子", NULL}, true},
        {"he has his own card", {CARD("20261120"), "王芳之子", "2026-11-20"}, false},
        {"only that card dates him", {CARD("20261120"), "王芳之子", NULL}, false},
        {"he has his sister's card", {CARD("20220301"), "王芳之子", "2026-11-20"}, true},
        {"he was born today", {CARD("19950514"), NULL, "2026-12-28"}, true},
        {"only his year is stated", {CARD("19950514"), "王小明", "2026"}, true},
        {"a residence permit", {"RP", "810000199505140021", "王小明", "2026-12"}, true},
        {"a permit of 15 characters has no such date",
         {"RP", "USA110198101123", NULL, "2026"},
         false},
        {"a passport has no date", {"PP", "USA/12199505140021", "王小明", "2026-12-25"}, false},
        {"he is 14 tomorrow", {CARD("19850514"), "王小明", "2012-12-29"}, true},
        {"he is 14 today", {CARD("19850514"), "王小明", "2012-12-28"}, false},
        {"the holder is twelve years older", {CARD("20100514"), NULL, "2022-05-14"}, true},
        {"a day less", {CARD("20100515"), NULL, "2022-05-14"}, false},
        {"a mistyped decade", {CARD("19650514"), "王芳", "1995-05-14"}, false},
        {"a mistyped century", {CARD("19950514"), "王芳", "2095-05-14"}, false},
        {"a placeholder", {CARD("19450514"), "王芳", "1970-01-01"}, false}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (relative_holds_document(&rows[i].patient, civil_days(2026, 12, 28)) !=
            rows[i].is_relative) {
            fail_msg("%s", rows[i].situation);
        }
    }
}

static void
the_strongest_sign_of_a_ward_counts(void **state)
{
    (void)state;
    static const struct {
        const char *name;
        enum ward known, expected;
    } rows[] = {{"产科", WARD_OTHER, WARD_OTHER},
                {"新生儿科", WARD_OTHER, WARD_NEONATAL},
                {"Neonatology", WARD_OTHER, WARD_NEONATAL},
                {"NICU^3^12", WARD_OTHER, WARD_PERHAPS_NEONATAL},
                {"新生儿NICU", WARD_OTHER, WARD_NEONATAL},
                {"神经内科NICU", WARD_OTHER, WARD_OTHER},
                {"NICU", WARD_NEONATAL, WARD_NEONATAL},
                {"检验科", WARD_PERHAPS_NEONATAL, WARD_PERHAPS_NEONATAL}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        if (relative_ward(rows[i].known, text_view(rows[i].name)) != rows[i].expected) {
            fail_msg("%s", rows[i].name);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_babys_name_or_a_childs_birth_date_disowns_an_adults_document),
        cmocka_unit_test(the_strongest_sign_of_a_ward_counts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
