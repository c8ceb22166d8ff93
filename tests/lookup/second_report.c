/* Goal: a second report under another number spares what RESULTS.md says, and nothing else.
 * Method: a table of a first and a second report, in the words of staged.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/second_report.h"
#include "tests/lookup/staged.h"

/* A corrected report has no first version here, unless it `replaces` one. */
static void
fate_of_first(const char *given)
{
    static const char *const times[] = {"2027-01-14T09:00:00+08:00",
                                        "2027-01-14T10:00:00+08:00"};
    const struct lookup *lookup = stage(given, STAGE_ROWS);
    struct together_row rows[2];
    Hr__Report reports[2];
    for (size_t i = 0; i < 2; i++) {
        const struct candidate *entry = &lookup->leaves[i].c;
        reports[i] = *lookup->leaves[i].report;
        reports[i].reported_at = text_of(times[i]);
        rows[i] = (struct together_row){.r = {&reports[i], reports[i].items[0]},
                                        .issuer = "h0",
                                        .item = "",
                                        .entry = i,
                                        .unfounded = entry->brief.status == BRIEF_CORRECTED &&
                                                     !entry->correct};
    }

    struct together_judged judged[2];
    together_judge(rows, 2, second_report_spares, lookup, judged);
    assert_int_equal(judged[0].place, judged[0].spared ? TOGETHER_PERHAPS : TOGETHER_EARLIER);
    assert_int_equal(judged[1].place, TOGETHER_LEADS);
    see_word(judged[0].spared ? "stays" : "goes");
}

#define SCAN(text) "CT.HEAD.PLAIN=" text " imaging "

static void
a_second_report_hides_no_text_blood_group_or_alarm(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"another text", "| " SCAN("血肿") "; id:2 " SCAN("无骨折"), "stays"},
        {"the same number", "| " SCAN("血肿") "; " SCAN("无骨折"), "goes"},
        {"a correction", "| " SCAN("血肿") "; id:2 corrected " SCAN("无骨折"), "goes"},
        {"it corrects only itself",
         "| " SCAN("血肿") "; id:2 corrected replaces " SCAN("无骨折"), "stays"},
        {"a copy", "| " SCAN("血肿") "; id:2 " SCAN("血肿"), "goes"},
        {"a copy without the flag", "| " SCAN("15 flagged") "; id:2 " SCAN("15"), "stays"},
        {"another group", "| ABO=AB型; ABO=O型 id:2", "stays"},
        {"another spelling", "| ABO=O; ABO=O型 id:2", "goes"},
        {"a number follows an alarm", "| K=6.9; K=4.2 id:2", "goes"},
        {"it is preliminary", "| K=6.9; K=4.2 id:2 preliminary", "stays"},
        {"it is of another test", "| K=6.9; K=2 unit:min id:2", "stays"},
        {"words follow it", "| TNI=12; TNI=阳性 flagged id:2", "stays"},
        {"a smear is reissued", "| CSF.INK=阳性; CSF.INK=阴性 id:2", "stays"},
        {"a copy of an alarm", "| MALARIA=阳性; MALARIA=阳性 id:2", "goes"},
        {"the copy's interval is another test's",
         "| HGB=270 flagged; HGB=270 ref:316-354 flagged id:2", "stays"},
        {"a count follows the species", "| MALARIA=恶性疟原虫 flagged; MALARIA=1200 id:2",
         "stays"},
        {"the copy is preliminary", "| K=6.9; K=6.9 id:2 preliminary", "stays"},
        {"both are", "| K=6.9 preliminary; K=6.9 id:2 preliminary", "goes"},
        {"there is no alarm", "| UDIP.PRO=阴性; UDIP.PRO=3+ id:2", "goes"},
    };
    assert_phrases(rows, fate_of_first);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_second_report_hides_no_text_blood_group_or_alarm),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
