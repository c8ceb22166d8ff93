/* Goal: a frozen section gets a note, and so a notice, once for each paraffin report that may
 * be of its specimen.
 * Method: each row tells a story to a real publisher, and counts the notes on the current
 * reports.  The expectations are model-labelled, and follow RESULTS.md. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/results/publish/paraffin.h"
#include "tests/publish/stories.h"

#define FROZEN "PATH.HE.FROZEN=a pathology id:F1 5d "
#define PARAFFIN "; PATH.HE=b pathology id:P1 "

static uint32_t
item_number(void *, const char *code)
{
    return strcmp(code, "PATH.HE.FROZEN") == 0 ? 1 : 2;
}

static void
notes(const char *given)
{
    const struct publisher *publisher = own_reset();
    own.context.number = item_number;
    int minute = 0;
    FOR_PARTS (step, given, ";") {
        if (phrase_take(step, "other-hospital")) {
            own_append_bare((struct bare_entry){.in_other_log = true, .member = ""});
            continue;
        }

        story_step(step, ++minute);
        for (size_t i = 0; i < publisher->step_count; i++) {
            const struct plan_step *plan = &publisher->steps[i].plan;
            if (plan->what != PUBLISH_WITHDRAW && plan->rest_of != NO_LEAF &&
                paraffin_is_announced(plan->report)) {
                assert_false(plan->confirms);
                assert_int_equal(plan->changed_bytes, !plan->held);
                see_word(strstr(plan->report->note, "为准：") + strlen("为准："));
            }
        }
    }
}

static void
a_paraffin_report_is_announced_to_its_frozen_section(void **)
{
    static const struct phrase_row rows[] = {
        {"four days later", FROZEN PARAFFIN, "2027-01-14 10:02"},
        {"it states no time of reporting", FROZEN PARAFFIN "undated", "2027-01-14 08:00"},
        {"nor an hour", FROZEN PARAFFIN "undated time:2027-01-14", "2027-01-14 "},
        {"it is restricted", FROZEN PARAFFIN "label", "2027-01-14 10:02"},
        {"the frozen section is", FROZEN "label" PARAFFIN, "2027-01-14 10:02"},
        {"14 days later", "PATH.HE.FROZEN=a pathology id:F1 15d" PARAFFIN, "2027-01-14 10:02"},
        {"an hour more", "PATH.HE.FROZEN=a pathology id:F1 15d 7h" PARAFFIN, ""},
        {"it is dated some hours earlier", FROZEN PARAFFIN "6d 20h", "2027-01-14 10:02"},
        {"a whole day earlier", FROZEN PARAFFIN "6d", ""},
        {"the other side", FROZEN "side:left" PARAFFIN "side:right", ""},
        {"another patient", FROZEN PARAFFIN "other-card", ""},
        {"a second frozen section", FROZEN "; PATH.HE.FROZEN=b pathology id:F2", ""},
        {"a laboratory's report", FROZEN "; K=4", ""},
        {"an earlier paraffin report", "PATH.HE=a pathology id:P0 5d" PARAFFIN, ""},
        {"the frozen section was withdrawn", FROZEN ";" FROZEN "void" PARAFFIN, ""},
        {"another log has an entry of that index",
         "other-hospital;" FROZEN ";" FROZEN "void" PARAFFIN, ""},
        {"a hosted clinic has issued it", FROZEN PARAFFIN "clinic", ""},
        {"the frozen section still waits", FROZEN "waits stand-in" PARAFFIN, ""},
        {"it corrects the frozen section",
         FROZEN "; PATH.HE=b name:PATH.HE.FROZEN pathology id:F1 5d", ""},
        {"it has only texts", FROZEN "; pathology id:P1 impression:b", ""},
    };
    assert_phrases(rows, notes);
}

static void
only_a_new_diagnosis_is_announced_again(void **)
{
    static const struct phrase_row rows[] = {
        {"it is corrected", FROZEN PARAFFIN "; PATH.HE=c pathology id:P1",
         "2027-01-14 10:02 2027-01-14 "
         "10:02\n此冰冻切片已有后续病理报告，最终诊断以石蜡报告为准："
         "2027-01-14 10:03"},
        {"it comes again", FROZEN PARAFFIN PARAFFIN, "2027-01-14 10:02"},
        {"it gets a label", FROZEN PARAFFIN PARAFFIN "label", "2027-01-14 10:02"},
        {"it is withdrawn", FROZEN PARAFFIN PARAFFIN "void", "2027-01-14 10:02"},
        {"a stain has the same time", FROZEN PARAFFIN "; PATH.HE=c pathology id:P2 2m",
         "2027-01-14 10:02"},
        {"a part of it is withdrawn",
         PARAFFIN "PATH.IHC=c;" FROZEN "; PATH.IHC=c pathology id:P1 void", ""},
        {"a replaced diagnosis returns",
         PARAFFIN "undated; PATH.HE=c pathology id:P1 undated;" FROZEN PARAFFIN "undated",
         "2027-01-14 08:00"},
        {"the note dates the returning one",
         PARAFFIN "undated; PATH.HE=c pathology id:P1;" FROZEN PARAFFIN "undated",
         "2027-01-14 08:00"},
    };
    assert_phrases(rows, notes);
}

static void
follows(const char *given)
{
    char *rest, *first = strtok_r(phrase_copy(given), ";", &rest);
    const Hr__Report *frozen = phrase_report(first), *later = phrase_report(rest);
    assert_false(paraffin_is_announced(frozen));
    see_word(paraffin_may_follow((struct result){later, later->items[0]},
                                 (struct result){frozen, frozen->items[0]})
                 ? "yes"
                 : "no");
}

static void
only_a_dated_frozen_section_has_a_paraffin_report(void **)
{
    static const struct phrase_row rows[] = {
        {"both are dated", FROZEN PARAFFIN, "yes"},
        {"the first is no frozen section", "PATH.HE=a 5d" PARAFFIN, "no"},
        {"both are", FROZEN ";" FROZEN, "no"},
        {"the later one has no time", FROZEN PARAFFIN "time:", "no"},
        {"the frozen section has none", FROZEN "time:" PARAFFIN, "no"},
        {"neither has one", FROZEN "time:" PARAFFIN "time:", "no"},
    };
    assert_phrases(rows, follows);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_paraffin_report_is_announced_to_its_frozen_section),
        cmocka_unit_test(only_a_new_diagnosis_is_announced_again),
        cmocka_unit_test(only_a_dated_frozen_section_has_a_paraffin_report),
    };
    return cmocka_run_group_tests(tests, NULL, own_close);
}
