/* Goal: `audit find` and the figures count each decision by the outcome that the manual names,
 * and each monthly pattern has the right cases and the right base.
 * Method: stories of a few decisions.  A single case makes a pattern, so that its counts show.
 */
#include "tests/audit/stories.h"

/* The rules accept an emergency, and "other" with a note.  They do not know a patient's wish.
 */
enum { EMERGENCY = 1, OTHER = 2, WISH = 4 };
enum {
    MAY = FACT_FOUND | FACT_OFFERED | FACT_FREE,
    MUST = FACT_FOUND | FACT_OFFERED | FACT_PROMPT
};

#define DECIDES_IN(log, flags_)                                                                \
    SAYS(TRAIL_DECISION, ROLE_DECIDED, log), .flags = (flags_), .codes = EMERGENCY,            \
        .noted = EMERGENCY | OTHER
#define DECIDES(flags_) DECIDES_IN(H0, flags_)
#define OUTCOME(flags_) SAYS(TRAIL_DECISION, ROLE_OUTCOME, H0), .flags = (flags_)
#define ACCEPTS OUTCOME(FACT_RECOGNIZED)
#define UNDOES OUTCOME(FACT_UNDONE)
#define REPEATS(reasons, flags_) OUTCOME(flags_), .codes = (reasons)
#define EXAMINES(flags_) SAYS(TRAIL_DECISION, ROLE_REPEATED, H0), .flags = (flags_)
/* These begin the n-th decision of a story, which is of another visit, and continue it. */
#define NEW(n) .subject = (n), .number = (n)
#define OF(n) .subject = (n)

#define IMPROPER "reason doubt at h0#2 against h0#1"

static const struct story reasons[] = {
    {"the result is accepted",
     {{DECIDES(MUST)}, {ACCEPTS}},
     .findings = "",
     .counted = "heeded"},
    {"nothing is recorded",
     {{DECIDES(MUST)}},
     .findings = "open 1 of 1 at h0",
     .counted = "unrecorded"},
    {"a repeat in an emergency",
     {{DECIDES(MUST)}, {REPEATS(EMERGENCY, 0)}},
     .findings = "",
     .counted = "justified"},
    {"a repeat for a reason that the rules lack",
     {{DECIDES(MUST)}, {REPEATS(WISH, FACT_NOTED)}},
     .findings = IMPROPER,
     .counted = "improper"},
    {"a repeat without the note that its reason needs",
     {{DECIDES(MUST)}, {REPEATS(OTHER, 0)}},
     .findings = IMPROPER,
     .words = "needs a note",
     .counted = "improper"},
    {"a repeat with that note",
     {{DECIDES(MUST)}, {REPEATS(OTHER, FACT_NOTED)}},
     .findings = "",
     .counted = "justified"},
    {"a repeat that the network's limits advised",
     {{DECIDES(MUST)}, {REPEATS(0, FACT_EXCUSED)}},
     .findings = "",
     .counted = "justified"},
    {"a repeat of a result that only may be accepted",
     {{DECIDES(MAY)}, {REPEATS(0, 0)}},
     .findings = "",
     .counted = "ineligible"},
    {"a restored log has the decision too",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}, {DECIDES_IN(SECOND, MUST)}},
     .logs[SECOND] = {RESTORED(H0)},
     .findings = IMPROPER},
    {"the repeat was judged when its month closed",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}},
     .is_closing = true,
     .is_month_closed = true,
     .findings = ""},
};
STORIES_CASE(a_repeat_is_improper_unless_the_rules_accept_it, reasons)

static const struct story later_outcomes[] = {
    {"an improper repeat is undone at once",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}, {UNDOES, .at_ms = 10 * MINUTE}},
     .findings = "open 1 of 1 at h0",
     .counted = "unrecorded"},
    {"the ledger asks for undone repeats too",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}, {UNDOES, .at_ms = MINUTE}},
     .by = TRAIL_REPEATS,
     .findings = IMPROPER ", undone"},
    {"it is undone later than the clocks may differ",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}, {UNDOES, .at_ms = 10 * MINUTE + 1}},
     .findings = IMPROPER "; open 1 of 1 at h0",
     .counted = "unrecorded"},
    {"it is replaced, and not undone",
     {{DECIDES(MUST)}, {REPEATS(0, 0)}, {ACCEPTS, .at_ms = 1}},
     .findings = IMPROPER,
     .counted = "heeded"},
    {"it is undone at once, but the form has counted it",
     {{DECIDES(MUST)}, {REPEATS(0, 0), .at_ms = DUE - 1}, {UNDOES, .at_ms = DUE}},
     .findings = IMPROPER "; late 1 of 1 at h0",
     .counted = "improper"},
    {"an acceptance is undone on the 16th",
     {{DECIDES(MUST)}, {ACCEPTS}, {UNDOES, .at_ms = DUE}},
     .findings = "changed 1 of 1 at h0",
     .counted = "heeded"},
    {"a repeat becomes an acceptance on the 16th",
     {{DECIDES(MUST)}, {REPEATS(EMERGENCY, 0)}, {ACCEPTS, .at_ms = DUE}},
     .findings = "changed 1 of 1 at h0",
     .counted = "justified"},
    {"the first outcome comes on the 16th",
     {{DECIDES(MUST)}, {ACCEPTS, .at_ms = DUE}},
     .findings = "open 1 of 1 at h0",
     .counted = "unrecorded"},
};
STORIES_CASE(the_last_outcome_before_the_16th_counts, later_outcomes)

static const struct story orphans[] = {
    {"an outcome has no decision",
     {{REPEATS(0, 0)}},
     .findings = "reference proof at h0#1",
     .words = "the outcome of a decision"},
    {"a repeated test has no decision",
     {{EXAMINES(0)}},
     .lacks_named_result = true,
     .findings = "reference proof at h0#1",
     .words = "it follows a decision"},
    {"the decision may have been lost before a restore",
     {{ACCEPTS}},
     .logs[SECOND] = {RESTORED(H0)},
     .findings = ""},
    {"a later release wrote the decision",
     {{SAYS(TRAIL_ASKING, ROLE_UNREAD, H0)},
      {SAYS(TRAIL_DECISION, ROLE_UNREAD, H0)},
      {ACCEPTS}},
     .findings = ""},
    {"the outcome names a request",
     {{SAYS(TRAIL_ASKING, ROLE_ASKED, H0), .peer = H1},
      {SAYS(TRAIL_ASKING, ROLE_ANSWERED, H1), .peer = H0},
      {ACCEPTS}},
     .findings = "reference proof at h0#3"},
};
STORIES_CASE(an_outcome_needs_a_decision_of_its_hospital, orphans)

/* ---- accepted, and then done again ---- */

#define ACCEPTED ENTRY(DECIDES(MUST)), ENTRY(ACCEPTS)
#define DONE_AGAIN .findings = "reordered 1 of 1 at h0", .counted = "heeded and done again"
#define NOT_AGAIN .findings = "", .counted = "heeded"

static const struct story second_tests[] = {
    {"it was examined within 72 hours, and reported after a week",
     {ACCEPTED, {EXAMINES(FACT_SOON), .at_ms = 7 * DAY}},
     DONE_AGAIN},
    {"the node says that it was examined later",
     {ACCEPTED, {EXAMINES(FACT_LATER), .at_ms = DAY}},
     NOT_AGAIN},
    {"an older release logged it after 72 hours",
     {ACCEPTED, {EXAMINES(0), .at_ms = 72 * HOUR}},
     DONE_AGAIN},
    {"an older release logged it a moment later",
     {ACCEPTED, {EXAMINES(0), .at_ms = 72 * HOUR + 1}},
     NOT_AGAIN},
    {"it is logged on the 15th of the next month",
     {ACCEPTED, {EXAMINES(FACT_SOON), .at_ms = DUE - 1}},
     DONE_AGAIN},
    {"it is logged on the 16th", {ACCEPTED, {EXAMINES(FACT_SOON), .at_ms = DUE}}, NOT_AGAIN},
    {"a later test follows the early one",
     {ACCEPTED, {EXAMINES(FACT_SOON), .at_ms = DAY}, {EXAMINES(FACT_LATER), .at_ms = 9 * DAY}},
     DONE_AGAIN},
    {"the physician had recorded the repeat",
     {{DECIDES(MUST)}, {REPEATS(EMERGENCY, 0)}, {EXAMINES(FACT_SOON)}},
     .findings = "",
     .counted = "justified"},
    {"it was accepted in December",
     {{DECIDES(MUST), .at_ms = -20 * DAY},
      {ACCEPTS, .at_ms = -20 * DAY},
      {EXAMINES(FACT_SOON), .at_ms = -19 * DAY}},
     .findings = "reordered 1 of 1 at h0",
     .counted = ""},
    {"a wrong clock dated all of it outside the log's months",
     {{DECIDES(MUST), .at_ms = 150 * DAY},
      {ACCEPTS, .at_ms = 150 * DAY},
      {EXAMINES(FACT_SOON), .at_ms = 150 * DAY}},
     .findings = ""},
};
STORIES_CASE(an_accepted_test_counts_as_done_again_within_three_days, second_tests)

#define ADMITTED ENTRY(DECIDES(MUST | FACT_INPATIENT)), ENTRY(ACCEPTS)
#define MONITORS                                                                               \
    DECIDES(FACT_FOUND | FACT_PROMPT | FACT_INPATIENT), .item = ITEM_MONITORING, .at_ms = DAY

static const struct story stays[] = {
    {"a ward draws again without a look-up",
     {ADMITTED, {EXAMINES(FACT_SOON)}},
     .findings = "",
     .counted = "heeded and done again on a ward"},
    {"inpatients do not dilute the share of the others",
     {ADMITTED, {DECIDES(MUST), NEW(1)}, {ACCEPTS, OF(1)}, {EXAMINES(FACT_SOON), OF(1)}},
     .findings = "reordered 1 of 1 at h0",
     .counted = "heeded on a ward, heeded and done again"},
    {"the stay monitors the test on two days",
     {ADMITTED, {MONITORS, OF(1)}, {MONITORS, OF(2)}},
     .findings = "",
     .counted = "heeded on a ward and monitored"},
    {"it monitors another test",
     {ADMITTED, {MONITORS, OF(1), .content = 1}},
     .findings = "",
     .counted = "heeded on a ward"},
    {"another stay monitors the test",
     {ADMITTED, {MONITORS, NEW(1)}},
     .findings = "",
     .counted = "heeded on a ward"},
    {"monitoring alone is no case", {{MONITORS}}, .findings = "", .counted = ""},
};
STORIES_CASE(an_inpatients_second_test_is_counted_but_no_finding, stays)

/* Twenty patients have one test each, which is accepted and not done again. */
static void
done_again_is_a_finding_by_visits_and_not_by_items(void **state)
{
    enum { PLAIN = 20, AGAIN = 27 };
    static const struct {
        const char *situation;
        bool is_one_visit;
        const char *findings;
    } rows[] = {
        {"one patient's 27 tests are done again", true, ""},
        {"one test each of 27 patients is done again", false, "reordered 27 of 47 at h0"},
    };
    (void)state;
    FOR_ROWS (rows) {
        struct said said[3 * (PLAIN + AGAIN)];
        size_t count = 0;
        for (uint32_t i = 0; i < PLAIN + AGAIN; i++) {
            const uint64_t visit = row->is_one_visit && i < AGAIN ? 0 : i;
            said[count++] = (struct said){DECIDES(MUST), OF(i), .number = visit, .content = i};
            said[count++] = (struct said){ACCEPTS, OF(i)};
            if (i < AGAIN) {
                said[count++] = (struct said){EXAMINES(FACT_SOON), OF(i)};
            }
        }
        const struct story story = {
            .situation = row->situation, .has_usual_limits = true, .findings = row->findings};
        story_check(&story, said, count);
    }
}

static void
the_items_of_a_visit_divide_its_weight(void **state)
{
    static const struct story two_visits = {
        "one visit has four items, and the next visit has one",
        {{DECIDES(MUST)},
         {ACCEPTS},
         {DECIDES(MUST), OF(1), .content = 1},
         {REPEATS(EMERGENCY, 0), OF(1)},
         {DECIDES(MUST), OF(2), .content = 2},
         {DECIDES(MAY), OF(3), .content = 3},
         {ACCEPTS, OF(3)},
         {DECIDES(MUST), NEW(4)},
         {ACCEPTS, OF(4)}},
        .findings = "open 1 of 4 at h0",
        .counted = "heeded, justified, unrecorded, unprompted, heeded"};
    static const struct {
        const char *situation;
        uint32_t eligible, accepted;
    } rows[] = {
        {"one of three eligible items, and of two accepted ones", VISIT_WEIGHT / 3,
         VISIT_WEIGHT / 2},
        {"the eligible item that was repeated", VISIT_WEIGHT / 3, 0},
        {"the eligible item without an outcome", VISIT_WEIGHT / 3, 0},
        {"the accepted item that was not eligible", 0, VISIT_WEIGHT / 2},
        {"the only item of the next visit", VISIT_WEIGHT, VISIT_WEIGHT},
    };
    (void)state;
    story_tell(&two_visits);
    FOR_ROWS (rows) {
        assert_row(story_cases[row - rows].eligible_weight, row->eligible);
        assert_row(story_cases[row - rows].accepted_weight, row->accepted);
    }
}

static void
old_results_take_no_share_of_a_visits_weight(void **state)
{
    static const struct story visit = {
        "a visit has a grey item, an advised repeat, another repeat and an accepted old result",
        {{DECIDES(MUST), .item = ITEM_EXCUSED},
         {DECIDES(MUST), OF(1), .content = 1},
         {REPEATS(OTHER, FACT_NOTED | FACT_ADVISED | FACT_EXCUSED), OF(1)},
         {DECIDES(MUST), OF(2), .content = 2},
         {REPEATS(EMERGENCY, 0), OF(2)},
         {DECIDES(MUST), OF(3), .content = 3, .item = ITEM_EXCUSED},
         {ACCEPTS, OF(3)}},
        .findings = "",
        .counted = ANY_STATES};
    (void)state;
    story_tell(&visit);
    assert_int_equal(told.case_count, 4);
    for (size_t i = 0; i < 4; i++) {
        assert_int_equal(story_cases[i].eligible_weight, i < 2 ? 0 : VISIT_WEIGHT / 2);
    }
}

static void
a_made_up_visit_of_over_1024_items_is_split_and_loses_none(void **state)
{
    enum { ITEMS = 1025 };
    static struct said said[ITEMS];
    static const struct story story = {.situation = "a visit has 1,025 items",
                                       .findings = "open 1025 of 1025 at h0",
                                       .counted = ANY_STATES};
    (void)state;
    for (uint32_t i = 0; i < ITEMS; i++) {
        said[i] = (struct said){DECIDES(MUST), OF(i), .content = i};
    }
    story_check(&story, said, ITEMS);
    assert_int_equal(told.case_count, ITEMS);
    assert_int_equal(story_cases[ITEMS - 1].eligible_weight, VISIT_WEIGHT);
}

/* ---- the other patterns ---- */

#define REPEATED(n) ENTRY(DECIDES(MUST), NEW(n)), ENTRY(REPEATS(EMERGENCY, 0), OF(n))

static const struct story patterns[] = {
    {"one of two repeats gives only \"other\", and so does an acceptance",
     {REPEATED(1),
      {DECIDES(MUST), NEW(2)},
      {REPEATS(OTHER, FACT_NOTED | FACT_OTHER), OF(2)},
      {DECIDES(MUST), NEW(3)},
      {OUTCOME(FACT_RECOGNIZED | FACT_OTHER), OF(3)}},
     .findings = "other 1 of 2 at h0"},
    {"one of two accepted results is the hospital's own, and so is a repeated one",
     {ACCEPTED,
      {DECIDES(MUST | FACT_OWN), NEW(1)},
      {ACCEPTS, OF(1)},
      {DECIDES(MUST | FACT_OWN), NEW(2)},
      {REPEATS(EMERGENCY, 0), OF(2)}},
     .findings = "own 1 of 2 at h0"},
    {"one of two results is judged as of another day, and a third look-up found nothing",
     {{DECIDES(MAY)}, {DECIDES(MAY | FACT_MOMENT), NEW(1)}, {DECIDES(FACT_FREE), NEW(2)}},
     .findings = "moment 1 of 2 at h0"},
    {"one outcome comes after three days, one a moment later, and one never",
     {{DECIDES(MAY)},
      {ACCEPTS, .at_ms = 3 * DAY},
      {DECIDES(MAY), NEW(1)},
      {ACCEPTS, OF(1), .at_ms = 3 * DAY + 1},
      {DECIDES(MAY), NEW(2)}},
     .findings = "late 1 of 2 at h0"},
    {"of three repeats one had the same result, one another, and one is not comparable",
     {REPEATED(1),
      {EXAMINES(0), OF(1), .codes = REPEAT_SAME},
      REPEATED(2),
      {EXAMINES(0), OF(2), .codes = REPEAT_ALTERED},
      REPEATED(3),
      {EXAMINES(0), OF(3), .codes = 3}},
     .findings = "altered 1 of 2 at h0"},
    {"300 look-ups come in a minute, and one is made in an emergency",
     {{SAYS(TRAIL_MINUTES, ROLE_BROWSING, H0), .codes = 300},
      {SAYS(TRAIL_MINUTES, ROLE_EMERGENCY, H0)}},
     .findings = "browsing 300 of 300 at h0; emergency 1 of 1 at h0"},
    {"a wrong clock dated an emergency outside the log's months",
     {{SAYS(TRAIL_MINUTES, ROLE_EMERGENCY, H0), .at_ms = 150 * DAY}},
     .findings = ""},
};
STORIES_CASE(a_pattern_counts_its_cases_among_those_that_could_be_one, patterns)

#define PUBLISHED(n) DECIDES(MUST), NEW(n), .has_later_results = true
#define NAMED                                                                                  \
    ENTRY(PUBLISHED(1)), ENTRY(REPEATS(EMERGENCY, 0), OF(1)), ENTRY(EXAMINES(0), OF(1))
#define UNNAMED ENTRY(PUBLISHED(2)), ENTRY(REPEATS(EMERGENCY, 0), OF(2))

static const struct story named_results[] = {
    {"one of two repeats names no result, and a third test was accepted",
     {NAMED, UNNAMED, {PUBLISHED(3)}, {ACCEPTS, OF(3)}},
     .findings = "omitted 1 of 2 at h0"},
    {"the hospital published nothing of a second patient",
     {UNNAMED, REPEATED(3)},
     .findings = "omitted 1 of 1 at h0"},
    {"the log ends before a month is over",
     {UNNAMED},
     .logs[H0].to_ms = 29 * DAY,
     .findings = ""},
    {"an entry that cannot be read may name the result",
     {UNNAMED},
     .logs[H0].has_unread = true,
     .findings = ""},
    {"the named result is not published a month later",
     {NAMED},
     .lacks_named_result = true,
     .is_closing = true,
     .findings = "repeat doubt at h0#3 against publications#0"},
    {"the named result may still be published",
     {NAMED},
     .lacks_named_result = true,
     .logs[H0].to_ms = 29 * DAY,
     .is_closing = true,
     .findings = "waits"},
};
STORIES_CASE(a_repeat_has_a_month_to_name_its_published_result, named_results)

/* The figures are counted all day, so they must not pay for the checks of `find`. */
static void
the_form_reads_no_entry_a_second_time(void **state)
{
    static const struct story form = {"one of two repeats names its result",
                                      {NAMED, UNNAMED},
                                      .by = TRAIL_FORM,
                                      .findings = "",
                                      .counted = "justified, justified"};
    (void)state;
    story_tell(&form);
    assert_int_equal(told.reads, 0);
}

/* ---- results of h1 that h0 uses, and that the witness h2 dates ---- */

#define SEES(size, before, now)                                                                \
    SAYS(TRAIL_DATED, ROLE_DATED, H2), .number = (size), .since_ms = (before), .at_ms = (now)
#define USES(size, examined, now)                                                              \
    SAYS(TRAIL_DATED, ROLE_DATED, H0), .peer = H1, .content = 1, .number = (size),             \
        .since_ms = (examined), .at_ms = (now)
#define BACKDATED ENTRY(SEES(10, -HOUR, 0)), ENTRY(USES(10, -61 * DAY, HOUR))

static const struct story publications[] = {
    {"a result is published 61 days late, and used at once",
     {BACKDATED},
     .findings = "backdated 1 of 1 at h1"},
    {"another one is 59 days late",
     {BACKDATED, {USES(9, -59 * DAY, HOUR)}},
     .findings = "backdated 1 of 2 at h1"},
    {"another one is used a day after the witness saw it",
     {BACKDATED, {USES(9, -61 * DAY, DAY)}},
     .findings = "backdated 1 of 2 at h1"},
    {"another one was used before the witness looked last",
     {BACKDATED, {USES(9, -61 * DAY, -2 * HOUR)}},
     .findings = "backdated 1 of 2 at h1"},
    {"no witness has seen another one",
     {BACKDATED, {USES(11, -61 * DAY, HOUR)}},
     .findings = "backdated 1 of 1 at h1"},
    {"the witness had not looked for over a day",
     {{SEES(10, -DAY - 1, 0)}, {USES(10, -70 * DAY, HOUR)}},
     .findings = ""},
    {"a witness with a dead clock battery first looks at another one",
     {BACKDATED, {SEES(5, YEAR_1970, YEAR_1970 + HOUR)}, {USES(5, -61 * DAY, HOUR)}},
     .findings = "backdated 1 of 1 at h1"},
    {"the log has grown since",
     {BACKDATED, {SEES(20, 9 * DAY - HOUR, 9 * DAY)}},
     .findings = "backdated 1 of 1 at h1"},
    {"a witness had seen the result long before",
     {BACKDATED, {SEES(20, -50 * DAY - HOUR, -50 * DAY)}},
     .findings = ""},
    {"the issuer joined less than 30 days ago",
     {BACKDATED},
     .logs[H1].from_ms = -29 * DAY,
     .findings = ""},
    {"the issuer joined long ago, and was restored yesterday",
     {BACKDATED},
     .logs = {[H1].to_ms = -2 * DAY, [SECOND] = {RESTORED(H1), .from_ms = -DAY}},
     .findings = "backdated 1 of 1 at h1"},
    {"the issuer's old log has the later name, and ended in December",
     {BACKDATED},
     .logs = {[H1].to_ms = -20 * DAY,
              [SECOND] = {RESTORED(H1), .has_first_name = true, .from_ms = -19 * DAY}},
     .findings = "backdated 1 of 1 at h1"},
    {"the issuer is restored in March",
     {BACKDATED},
     .logs = {[H1].to_ms = 50 * DAY, [SECOND] = {RESTORED(H1), .from_ms = 51 * DAY}},
     .findings = "backdated 1 of 1 at h1"},
    {"the issuer's log is empty", {BACKDATED}, .logs[H1].is_empty = true, .findings = ""},
};
STORIES_CASE(a_result_is_backdated_if_it_appears_late_and_just_before_its_use, publications)

/* A witness writes the size of a head freely, and so chooses a number in its fact. */
static void
a_made_up_head_is_no_look_up_that_an_issuer_left_unanswered(void **state)
{
    const struct story story = {"the head's size yields the number of h1",
                                {{SEES(UINT64_MAX - story_who(H1), -HOUR, 0)}},
                                .findings = ""};
    (void)state;
    story_tell(&story);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_repeat_is_improper_unless_the_rules_accept_it),
        cmocka_unit_test(the_last_outcome_before_the_16th_counts),
        cmocka_unit_test(an_outcome_needs_a_decision_of_its_hospital),
        cmocka_unit_test(an_accepted_test_counts_as_done_again_within_three_days),
        cmocka_unit_test(an_inpatients_second_test_is_counted_but_no_finding),
        cmocka_unit_test(done_again_is_a_finding_by_visits_and_not_by_items),
        cmocka_unit_test(the_items_of_a_visit_divide_its_weight),
        cmocka_unit_test(old_results_take_no_share_of_a_visits_weight),
        cmocka_unit_test(a_made_up_visit_of_over_1024_items_is_split_and_loses_none),
        cmocka_unit_test(a_pattern_counts_its_cases_among_those_that_could_be_one),
        cmocka_unit_test(a_repeat_has_a_month_to_name_its_published_result),
        cmocka_unit_test(the_form_reads_no_entry_a_second_time),
        cmocka_unit_test(a_result_is_backdated_if_it_appears_late_and_just_before_its_use),
        cmocka_unit_test(a_made_up_head_is_no_look_up_that_an_issuer_left_unanswered),
    };
    return cmocka_run_group_tests(tests, stories_set_up, stories_tear_down);
}
