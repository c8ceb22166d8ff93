/* Goal: the pathology reports of one specimen form one block in the order of reporting, and no
 * report joins another specimen's block as if that were certain.
 * Method: each row lists results, and expects them rearranged.  "b1" is the second result as
 * the first report of its block, and "?" marks an uncertain block.  The expectations are
 * model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/order/specimens.h"
#include "tests/order/pages.h"

enum { ROWS_MAX = 70 };

static struct order_row
row_of(char *phrase, size_t index)
{
    Hr__Answer__Result *result = page_message(&hr__answer__result__descriptor);
    result->paper = phrase_take(phrase, "paper");
    struct order_row row = {.result = result,
                            .index = index,
                            .origin = "h1",
                            .leaf = (long long)index - phrase_take(phrase, "same-report"),
                            .opened = !phrase_take(phrase, "closed"),
                            .in_doubt = phrase_take(phrase, "other-name"),
                            .void_value = phrase_take(phrase, "void")};

    row.report = study_report(phrase);
    row.report_id = row.report->report_id;
    row.impression = row.report->impression;
    row.findings = row.report->findings;
    row.measured = row.report->items[0];
    row.name = row.measured->name;
    row.value = row.measured->value;

    struct civil examined;
    OK(civil_parse_rfc3339(text_view(row.report->examined_at), &examined));
    row.at_ms = civil_unix_ms(&examined, CIVIL_CHINA_MIN);
    return row;
}

static const struct order_row *
pointed_to(const void *element)
{
    return *(const struct order_row *const *)element;
}

static void
blocks(const char *given)
{
    static struct order_answer answer;
    struct order_row rows[ROWS_MAX];
    const struct order_row *list[ROWS_MAX + 1] = {NULL}; /* The last element is no result. */
    struct order_values values = {.source = &answer, .results.at = rows};
    answer.told.policy = page_policy;
    FOR_PARTS (phrase, given, ";") {
        const size_t at = values.results.count++;
        rows[at] = row_of(phrase, at);
        list[at] = &rows[at];
    }

    specimens_mark(&values);
    specimens_gather(list, values.results.count + 1, sizeof *list, pointed_to);
    for (const struct order_row *const *at = list; *at != NULL; at++) {
        const struct order_row *row = *at;
        see_word((char[]){(char)('a' + row->index), '\0'});
        if (row->specimen_group != 0) {
            SEE("%zu%s", row->reading,
                specimen_is_certain(&values, row->specimen_group) ? "" : "?");
            const struct order_row *first =
                specimen_report(&values, row->specimen_group, row->reading);
            assert_true(first->leaf == row->leaf && first <= row);
        }
    }
}

#define NODE "PATH.REPORT specimen:左颈部淋巴结 9d"
#define STAIN "PATH.IHC specimen:左颈部淋巴结 5d"
#define STOMACH "PATH.REPORT specimen:胃窦 8d"

static void
the_reports_of_one_specimen_stand_together(void **)
{
    static const struct phrase_row rows[] = {
        {"a single report", NODE, "a"},
        {"a stain follows it", STAIN ";" NODE, "b1 a2"},
        {"they are listed in that order", NODE ";" STAIN, "a1 b2"},
        {"both have one time", "PATH.IHC specimen:左颈部淋巴结 9d;" NODE, "b1 a2"},
        {"one time, the other way round", NODE "; PATH.IHC specimen:左颈部淋巴结 9d", "a1 b2"},
        {"other results lie between", "K=4 laboratory;" STAIN ";" STOMACH ";" NODE,
         "a d1 b2 c"},
        {"two specimens have stains", STAIN "; PATH.IHC specimen:胃窦;" STOMACH ";" NODE,
         "d1 a2 c1 b2"},
        {"a scan is read twice", "CT.CHEST.PLAIN uid 3d; CT.CHEST.PLAIN uid 3d reported-today",
         "a b"},
    };
    assert_phrases(rows, blocks);
}

static void
an_uncertain_report_joins_only_its_one_candidate(void **)
{
    static const struct phrase_row rows[] = {
        {"it names no specimen", "PATH.CONSULT;" NODE, "b1? a2?"},
        {"that specimen has two reports", "PATH.CONSULT;" STAIN ";" NODE, "c1? b2? a3?"},
        {"there are two specimens", "PATH.CONSULT;" STOMACH ";" NODE, "a b c"},
        {"30 days have passed", "PATH.CONSULT; PATH.REPORT specimen:胃窦 31d", "b1? a2?"},
        {"one more has", "PATH.CONSULT; PATH.REPORT specimen:胃窦 32d", "a b"},
        {"an earlier block stays certain",
         "PATH.CONSULT;" NODE "; PATH.IHC specimen:胃窦 60d; PATH.REPORT specimen:胃窦 61d",
         "b1? a2? d1 c2"},
        {"it may be another patient's", STAIN " other-name;" NODE, "a b"},
        {"it is void", STAIN " void;" NODE, "a b"},
        {"it was not opened", STAIN " closed;" NODE, "a b"},
        {"it is on paper", STAIN " paper;" NODE, "a b"},
    };
    assert_phrases(rows, blocks);
}

static void
the_rows_that_print_one_text_are_one_report(void **)
{
    static const struct phrase_row rows[] = {
        {"it answers two orders", STAIN ";" STAIN " same-report;" NODE, "c1 a2 b2"},
        {"its one value does",
         STAIN
         " name:ER impression:x; PATH.IHC specimen:左颈部淋巴结 5d name:ER same-report;" NODE,
         "c1 a2 b2"},
        {"two parts share its text", STAIN ";" STAIN " name:PR same-report;" NODE, "c1 a2 b2"},
        {"they have two impressions", STAIN ";" STAIN " name:PR impression:x same-report;" NODE,
         "c1 a2 b3"},
        {"they have two findings", STAIN ";" STAIN " name:PR findings:x same-report;" NODE,
         "c1 a2 b3"},
        {"one stain has two values", "PATH.IHC=+ 1#; PATH.IHC=- 1# same-report;" NODE " 1#",
         "c1 a2 b3"},
        {"two stains have one value",
         "PATH.IHC=+ 1#; PATH.IHC=+ name:PR 1# same-report;" NODE " 1#", "c1 a2 b3"},
        {"its second row is void", STAIN ";" STAIN " same-report void;" NODE, "c1 a2 b"},
        {"two rows are not two candidates", "PATH.CONSULT;" NODE ";" NODE " same-report",
         "b1? c1? a2?"},
    };
    assert_phrases(rows, blocks);
}

static void
only_the_first_64_reports_are_grouped(void **)
{
    char given[PHRASE_CHARS] = NODE " 1#";
    for (size_t i = 1; i < ROWS_MAX; i++) {
        (void)snprintf(strchr(given, '\0'), 20, "; PATH.IHC 1#");
    }

    phrase_begin();
    blocks(given);
    assert_non_null(strstr(phrase_seen, "64 "));
    assert_null(strstr(phrase_seen, "65"));
    report_arena_free(phrase_memory);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_reports_of_one_specimen_stand_together),
        cmocka_unit_test(an_uncertain_report_joins_only_its_one_candidate),
        cmocka_unit_test(the_rows_that_print_one_text_are_one_report),
        cmocka_unit_test(only_the_first_64_reports_are_grouped),
    };
    return cmocka_run_group_tests(tests, pages_begin, pages_end);
}
