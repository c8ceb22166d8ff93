/* Goal: a look-up lists the reports that follow an examination, quotes only those that it may,
 * and finds the study of a second reading, as later_reports.h says.  Method: tables of opened
 * reports in the words of studies.h, separated by ";".  The first is the one that is asked
 * about, and each is known by its place, which begins at 0. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/later_reports.h"
#include "tests/lookup/studies.h"

enum { LEAVES_MAX = 12 };

static struct world world;
static struct lookup lookup;
static struct lookup_leaf leaves[LEAVES_MAX];
static struct lookup_result results[LEAVES_MAX];

static bool
is_sensitive(void *ctx, const Hr__Report *report, const Hr__Item *item)
{
    (void)ctx;
    return item == NULL && strstr(report->impression, "HIV") != NULL;
}

static void
add_leaf(char *phrase)
{
    assert_true(lookup.leaf_count < LEAVES_MAX);
    struct lookup_leaf *leaf = &leaves[lookup.leaf_count];
    *leaf = (struct lookup_leaf){.c.leaf = lookup.leaf_count++};
    static const struct lookup_paper paper = {.hospital = "", .day = "", .words = ""};
    leaf->paper = phrase_take(phrase, "paper") ? &paper : NULL;
    leaf->in_doubt = phrase_take(phrase, "other-name");
    leaf->c.held = phrase_take(phrase, "restricted");
    leaf->c.waits_s = phrase_take(phrase, "stand-in") ? FIXTURE_NOW : 0;
    const bool is_open = !phrase_take(phrase, "closed");
    const bool is_ordered = phrase_take(phrase, "ordered");
    const bool is_member = !phrase_take(phrase, "no-member");

    Hr__Report *report = study_report(phrase);
    report->institution = is_member ? report->institution : text_of("h9");
    (void)snprintf(leaf->c.institution, sizeof leaf->c.institution, "%s", report->institution);
    leaf->report = is_open ? report : NULL;
    if (is_ordered) {
        results[lookup.result_count++] =
            (struct lookup_result){.leaf = leaf->c.leaf, .item = report->items[0]};
    }
}

/* Return the first result of the first report. */
static const Hr__Item *
open_reports(const char *given)
{
    lookup.place = (struct lookup_place){
        .policy = world.policy, .charter = world.charter, .is_sensitive = is_sensitive};
    lookup.leaves = leaves;
    lookup.results = results;
    lookup.leaf_count = lookup.result_count = 0;
    pb_arena_init(&lookup.memory, lookup.room, sizeof lookup.room, 0);
    FOR_PARTS (phrase, given, ";") {
        add_leaf(phrase);
    }
    return leaves->report->items[0];
}

/* ---- the list ---- */

static void
listed(const char *given)
{
    static const char *const names[] = {"unrelated", "perhaps", "rereads", "repeats"};
    Hr__Answer__LaterReport **list = NULL;
    const size_t count = later_reports_list(&lookup, leaves, open_reports(given), &list);
    for (size_t i = 0; i < count; i++) {
        see_word(names[list[i]->relation]);
        SEE(":%d", (int)list[i]->leaf);
    }
}

#define HEAD "CT.HEAD.PLAIN name:头颅CT平扫 "
#define READING "CT.HEAD.PLAIN name:头颅CT平扫（影像复阅） "

static void
the_reports_that_follow_are_listed_with_the_newest_first(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"nothing follows", HEAD "3d; CT.CHEST.PLAIN; " HEAD "5d", ""},
        {"a repeat and a reading", HEAD "5d; " HEAD "3d; " READING "2d; 影像复阅= 4d",
         "rereads:2 repeats:1 perhaps:3"},
        {"the report time counts", HEAD "5d; " HEAD "2d; " HEAD "3d reported-today",
         "repeats:2 repeats:1"},
        {"a report's closest result counts",
         HEAD "5d; " HEAD "CT.CHEST.PLAIN 影像复阅=", "repeats:1"},
        {"it may be its last", HEAD "5d; 影像复阅= " HEAD, "repeats:1"},
        {"nine repeats are one too many",
         HEAD "20d; " HEAD "8d; " HEAD "9d; " HEAD "7d; " HEAD "6d; " HEAD "5d; " HEAD
              "4d; " HEAD "3d; " HEAD "2d; " HEAD "1d",
         "repeats:9 repeats:8 repeats:7 repeats:6 repeats:5 repeats:4 repeats:3 repeats:1"},
        {"the repeat is not open", HEAD "3d; " HEAD "closed", ""},
        {"it was typed from paper", HEAD "3d; " HEAD "paper", ""},
        {"it still waits at its issuer", HEAD "3d; " HEAD "stand-in", ""},
        {"it is cancelled", HEAD "3d; " HEAD "cancelled", ""},
        {"its result was entered in error", HEAD "3d; " HEAD "status:entered-in-error", ""},
        {"the first scan was typed from paper", HEAD "3d paper; " HEAD, ""},
        {"a laboratory value was measured again", "K laboratory 3d; K laboratory", ""},
    };
    assert_phrases(rows, listed);
}

static void
a_lookup_without_memory_lists_nothing_and_fails(void **state)
{
    (void)state;
    phrase_begin();
    const Hr__Item *item = open_reports(HEAD "3d;" HEAD);
    while (pb_take(&lookup.memory, 1) != NULL) {
    }

    Hr__Answer__LaterReport **list = NULL;
    assert_int_equal(later_reports_list(&lookup, leaves, item, &list), 0);
    assert_int_equal(lookup.memory.trouble, STATUS_TOO_BIG);
    report_arena_free(phrase_memory);
}

static const Hr__Answer__LaterReport *
sole_later_report(const char *given)
{
    Hr__Answer__LaterReport **list = NULL;
    assert_int_equal(later_reports_list(&lookup, leaves, open_reports(given), &list), 1);
    return list[0];
}

static void
quotation(const char *given)
{
    const Hr__Answer__LaterReport *later = sole_later_report(given);
    SEE("%s%s", later->name, later->impression);
}

#define FIRST "头颅CT= 3d ordered; "

static void
a_later_report_is_quoted_unless_it_is_doubted_or_private_and_unordered(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it has an impression", FIRST "头颅CT=见报告 impression:出血 findings:高密度影",
         "头颅CT出血"},
        {"it has only a value", FIRST "头颅CT=出血 findings:高密度影", "头颅CT出血"},
        {"it has only findings", FIRST "头颅CT= findings:高密度影", "头颅CT高密度影"},
        {"it may be another patient's", FIRST "头颅CT=正常 other-name", ""},
        {"so may an ordered one", FIRST "头颅CT=正常 other-name ordered", ""},
        {"its issuer doubts it", FIRST "头颅CT=正常 doubtful", ""},
        {"it is restricted", FIRST "头颅CT=出血 restricted", ""},
        {"its text is sensitive", FIRST "头颅CT= impression:HIV脑病", ""},
        {"a granted one answers the order", FIRST "头颅CT=出血 restricted ordered",
         "头颅CT出血"},
    };
    assert_phrases(rows, quotation);
}

static void
source(const char *given)
{
    const Hr__Answer__LaterReport *later = sole_later_report(given);
    SEE("%s, %s, ", later->issuer_name, later->status);
    for (int days = 0; days < 3; days++) {
        if (strcmp(later->reported_at, phrase_time(days, 8)) == 0) {
            SEE("%dd", days);
        }
    }
}

static void
a_later_report_names_its_hospital_status_and_time(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a final report", FIRST "头颅CT= h2 2d reported-today", "Hospital 2, final, 0d"},
        {"it does not say when it was reported", FIRST "头颅CT= 2d unsigned",
         "Hospital 1, final, 2d"},
        {"it is preliminary", FIRST "头颅CT= preliminary", "Hospital 1, preliminary, 1d"},
        {"its result is only registered", FIRST "头颅CT= status:registered",
         "Hospital 1, registered, 1d"},
        {"the charter does not know its issuer", FIRST "头颅CT= no-member", "h9, final, 1d"},
        {"a doubted report is still named", FIRST "头颅CT= other-name",
         "Hospital 1, final, 1d"},
    };
    assert_phrases(rows, source);
}

/* ---- the study of a second reading ---- */

/* See the study's report, and its result after a dot. */
static void
study(const char *given)
{
    const Hr__Item *item = NULL;
    const struct lookup_leaf *found =
        later_report_study(&lookup, leaves, open_reports(given), &item);
    for (size_t i = 0; found != NULL && i < found->report->n_items; i++) {
        if (found->report->items[i] == item) {
            SEE("%d.%zu", (int)found->c.leaf, i);
        }
    }
}

static void
a_second_reading_is_of_the_first_report_of_its_study_or_else_of_the_newest_scan(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"its name says so", READING "; " HEAD "3d", "1.0"},
        {"only its Study UID does", HEAD "uid h2; " HEAD "uid 3d", "1.0"},
        {"a new scan has no earlier study", HEAD "; " HEAD "3d", ""},
        {"the study's report has two parts", READING "; CT.CHEST.PLAIN " HEAD "3d", "1.1"},
        {"the reports do not tell which study", "影像复阅=; " HEAD "3d", ""},
        {"two scans, the newer last", READING "; " HEAD "5d; " HEAD "3d", "2.0"},
        {"two scans, the newer first", READING "; " HEAD "3d; " HEAD "5d", "1.0"},
        {"the older has its Study UID", READING "uid; " HEAD "uid 5d; " HEAD "other-uid 3d",
         "1.0"},
        {"that one is found last", READING "uid; " HEAD "other-uid 3d; " HEAD "uid 5d", "2.0"},
        {"the newer has it", READING "uid; " HEAD "other-uid 5d; " HEAD "uid 3d", "2.0"},
        {"that one is found first", READING "uid; " HEAD "uid 3d; " HEAD "other-uid 5d", "1.0"},
        {"two reports of the study, the first first",
         READING "uid; " HEAD "uid 5d; " HEAD "uid h2 3d", "1.0"},
        {"two reports of the study, the first last",
         READING "uid; " HEAD "uid h2 3d; " HEAD "uid 5d", "2.0"},
        {"another reading came between", READING "; " HEAD "5d; " READING "3d", "1.0"},
        {"the newer scan is not open", READING "; " HEAD "5d; " HEAD "3d closed", "1.0"},
        {"it was typed from paper", READING "; " HEAD "5d; " HEAD "3d paper", "1.0"},
        {"it is cancelled", READING "; " HEAD "5d; " HEAD "3d cancelled", "1.0"},
        {"it still waits at its issuer", READING "; " HEAD "5d; " HEAD "3d stand-in", "1.0"},
        {"a consultation on slides keeps its own date", "PATH.CONSULT 1#; PATH.REPORT 1# 3d",
         ""},
        {"a laboratory test has no study", "K laboratory uid; K laboratory uid 3d", ""},
    };
    assert_phrases(rows, study);
}

static int
load_charter(void **state)
{
    (void)state;
    char error[256];
    assert_true(sodium_init() >= 0);
    OK(policy_set_load_embedded(&world.policy, error, sizeof error));
    world_charter(&world, &(struct world_options){.no_quality = true, .no_policy = true});
    return 0;
}

static int
free_charter(void **state)
{
    (void)state;
    charter_free(world.charter);
    policy_set_free(world.policy);
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        fixture_doc_free(&world.documents[k]);
    }
    return 0;
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_reports_that_follow_are_listed_with_the_newest_first),
        cmocka_unit_test(
            a_later_report_is_quoted_unless_it_is_doubted_or_private_and_unordered),
        cmocka_unit_test(a_later_report_names_its_hospital_status_and_time),
        cmocka_unit_test(
            a_second_reading_is_of_the_first_report_of_its_study_or_else_of_the_newest_scan),
        cmocka_unit_test(a_lookup_without_memory_lists_nothing_and_fails),
    };
    return cmocka_run_group_tests(tests, load_charter, free_charter);
}
