/* Goal: every kind of caveat reaches every interface, and none recommends a result against one.
 * Method: for each row of CAVEAT_KINDS and each shape of answer, one caveat with a text of its
 * own is added, and each interface must print that text.  A new kind is tested without an edit
 * here. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/app/web/desk/acceptance_list.h"
#include "node/exchange/lookup/short_reports.h"
#include "node/exchange/paper/html.h"
#include "proto/words.h"
#include "tests/lookup/typed.h"
#include "tests/web/interfaces.h"

static struct typed typed;

/* ---- the interfaces: each returns what it shows, malloced ---- */

static char *
as_text(void)
{
    char *out;
    assert_int_equal(lookup_show_text(&typed.told, &out), STATUS_OK);
    return out;
}

static char *
as_table(void)
{
    char *out;
    assert_int_equal(lookup_show_table(&typed.told, &out), STATUS_OK);
    return out;
}

static char *
as_short_form(void)
{
    struct page p = {0};
    short_reports_put(&p, &typed.told);
    return page_take(&p);
}

static char *
as_json(void)
{
    return call("/api/v1/lookup", "{\"patient\":\"RI:" CARD "\",\"items\":[\"LAB.K\"]}");
}

static char *
as_sheet(void)
{
    return page("/print");
}

static char *
as_fhir(void)
{
    return call("/fhir/DiagnosticReport/_search",
                "patient.identifier=urn:oid:2.16.156.10011.1.3|" CARD "&code=LAB.K");
}

static const struct interface {
    const char *name;
    char *(*show)(void);
    const char *recommends; /* how it recommends a result, or NULL */
} interfaces[] = {{"text", as_text, "suggested: recognize"},
                  {"table", as_table, "  [x] "},
                  {"short form", as_short_form, NULL},
                  {"JSON", as_json, "\"preselected\":true"},
                  {"page", as_page, "value=accept checked"},
                  {"sheet", as_sheet, NULL},
                  {"cards", as_cards, "\"isRecommended\":true"},
                  {"FHIR", as_fhir, "preselected\",\"valueBoolean\":true"}};

/* ---- the table ---- */

enum shape { LABORATORY, IMAGING, UNOPENED, NO_RESULT, SHAPES };

static void
open_shape(enum shape shape)
{
    struct typed_result *o = &typed.at[0];
    typed_open(&typed, policy);
    if (shape == IMAGING) {
        o->row.imaging = true;
        o->report.kind = T("imaging");
        o->report.impression = T("No finding.");
        o->item.value = o->item.unit = T("");
    } else if (shape != LABORATORY) {
        o->r.row = NULL;
        o->r.status = T("issuer silent");
        o->r.n_decisions = typed.asked.results = 0;
        typed.a.n_results = shape == UNOPENED;
        typed.asked.found = shape == UNOPENED ? typed.asked.found : HR__ANSWER__FOUND__OF__none;
    }
    typed_tell(&typed, policy);
}

/* These kinds advise an operator, so the page, its sheet and the cards say what they mean
 * instead. */
static const char rules_incomplete[] = "The rules here are incomplete or out of date, so judge "
                                       "the results yourself. Please tell the IT department.";
static const char *const meanings[CAVEAT_KIND_COUNT] = {
    [CAVEAT_KIND_no_pack] = rules_incomplete,
    [CAVEAT_KIND_no_annex] = rules_incomplete,
    [CAVEAT_KIND_stale] = rules_incomplete,
    [CAVEAT_KIND_contradictions] =
        "Results of some hospitals may be missing. Ask where the patient has been.",
    [CAVEAT_KIND_posted] =
        "The request goes with the next USB drive. Look up again when it is back."};

/* Count the interfaces that drop `text`, or whose recommendation is not as expected. */
static unsigned
count_faults(enum shape shape, const char *text, const char *meaning, bool against,
             const char *silent)
{
    unsigned faults = 0;
    answer = &typed.told;
    assert_true(printed_mark(answer));
    for (size_t i = 0; i < sizeof interfaces / sizeof *interfaces; i++) {
        const struct interface *f = &interfaces[i];
        (void)words_speak(true);
        char *shown = f->show();
        bool recommends = f->recommends != NULL && strstr(shown, f->recommends) != NULL;
        bool plain = text[0] == '\0' && f->recommends != NULL;
        bool wanted = strstr(silent, f->name) == NULL;
        bool is_reworded = meaning != NULL && strstr("page sheet cards", f->name) != NULL;
        /* Cards are in Chinese unless their caller asks for English. */
        (void)words_speak(strcmp(f->name, "cards") != 0);
        const char *expected = is_reworded ? _(meaning) : text;
        const char *fault = wanted && strstr(shown, expected) == NULL ? "drops"
                            : against && recommends                   ? "recommends despite"
                            : plain && !recommends                    ? "recommends nothing"
                                                                      : NULL;
        if (fault != NULL) {
            print_error("shape %d: %s %s %s\n", shape, f->name, fault, text);
            faults++;
        }
        free(shown);
    }

    typed_close(&typed);
    return faults;
}

static void
test_every_kind_reaches_every_interface(void **state)
{
    (void)state;
    char text[40];
    open_shape(LABORATORY);
    unsigned faults = count_faults(LABORATORY, "", NULL, false, "");
    for (enum caveat_kind kind = 0; kind < CAVEAT_KIND_COUNT; kind++) {
        const struct caveat_class *k = caveat_class(kind);
        for (enum shape shape = 0; shape < (k->scope == CAVEAT_OF_RESULT ? NO_RESULT : SHAPES);
             shape++) {
            open_shape(shape);
            struct caveat_list *list = k->scope == CAVEAT_OF_RESULT
                                           ? &typed.told.results[0].caveats
                                       : k->scope == CAVEAT_OF_ITEM ? &typed.told.items[0]
                                                                    : &typed.told.caveats;
            snprintf(text, sizeof text, "Caveat %d of Shuren Hospital", (int)kind);
            (void)caveat_add(list, kind, "%s", text);
            /* Pages and cards count no omitted values.  Pages show an age as a tag and related
             * values as values (tests/web/desk.c), and search other networks themselves. */
            const char *silent = "";
            if (text_is_any(text_view(k->name), "older|item_older")) {
                silent = "page sheet cards";
            } else if (text_is_any(text_view(k->name),
                                   "too_old|related_abnormal|other_network")) {
                silent = "page sheet";
            }
            faults += count_faults(shape, text, meanings[kind],
                                   k->against && k->scope == CAVEAT_OF_RESULT, silent);
        }
    }
    assert_int_equal(faults, 0);
}

/* Each of the listed kinds means that the search may have missed an acceptance. */
static void
test_a_case_file_is_incomplete_after_a_loss(void **state)
{
    (void)state;
    Hr__Answer__CaseFile file = HR__ANSWER__CASE_FILE__INIT;
    for (enum caveat_kind kind = 0; kind < CAVEAT_KIND_COUNT; kind++) {
        open_shape(LABORATORY);
        typed.a.case_file = &file;
        (void)caveat_add(&typed.told.caveats, kind, "%s", "");
        const struct order_values values = {.lookup = &typed.a, .caveats = &typed.told.caveats};
        const bool hides = text_is_any(
            text_view(caveat_class(kind)->name),
            "relative|own_behind|silent|no_key|left_out|contradictions|removed|journal_lost");
        assert_int_equal(acceptance_list_is_whole(&values, 1, NULL), !hides);
        typed_close(&typed);
    }
}

/* An acceptance of potassium has the time 10 minutes.  Each row has two further decisions, in
 * its network and in another one, and the minute that the acceptance's remark must name. */
static void
test_a_case_file_names_the_next_decision_on_a_test(void **state)
{
    (void)state;
    enum { MINUTE_MS = 60000 };
    static const struct {
        struct {
            int minute;
            const char *asked, *report; /* without a report, a repeat */
        } later[2];
        const char *remark;
    } rows[] = {
        {{{30, "LAB.K", NULL}, {20, "LAB.K", NULL}},
         "repeat was ordered since: 1970-01-01 08:20"},
        {{{20, "LAB.K", NULL}, {30, "LAB.K", NULL}},
         "repeat was ordered since: 1970-01-01 08:20"},
        {{{10, "LAB.K", NULL}, {30, "LAB.K", NULL}},
         "repeat was ordered since: 1970-01-01 08:10"},
        {{{20, "LAB.K", "B"}, {5, "LAB.K", NULL}}, "for this test since: 1970-01-01 08:20"},
        {{{10, "LAB.K", "B"}, {20, "LAB.K", "A"}}, NULL},
        {{{20, "LAB.NA", NULL}, {20, "LAB.NA", "B"}}, NULL}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        Hr__Answer__Acceptance all[3], *list[] = {all, all + 1, all + 2};
        for (size_t k = 0; k < 3; k++) {
            const char *report = k == 0 ? "A" : rows[i].later[k - 1].report;
            hr__answer__acceptance__init(&all[k]);
            all[k].at_ms = (int64_t)(k == 0 ? 10 : rows[i].later[k - 1].minute) * MINUTE_MS;
            all[k].asked = T(k == 0 ? "LAB.K" : rows[i].later[k - 1].asked);
            all[k].report_id = T(report == NULL ? "" : report);
            all[k].is_repeat = report == NULL;
        }

        open_shape(LABORATORY);
        Hr__Answer__CaseFile files[] = {{.n_accepted = 2, .accepted = list},
                                        {.n_accepted = 1, .accepted = list + 2}};
        Hr__Answer__Lookup answers[] = {typed.a, typed.a};
        struct order_values values[2];
        for (size_t k = 0; k < 2; k++) {
            answers[k].case_file = &files[k];
            values[k] = (struct order_values){
                .lookup = &answers[k], .caveats = &typed.told.caveats, .reported_name = ""};
        }

        struct page page = {0};
        (void)words_speak(true);
        acceptance_list_put(&(struct desk){.p = &page, .a = values, .policy = policy}, 2, "",
                            NULL, NULL);
        char *first = strstr(page.bytes, "<th scope=row>"), *second = strstr(first, "<tr>");
        if (second != NULL) {
            *second = '\0';
        }
        assert_int_equal(strstr(first, rows[i].remark == NULL ? "since" : rows[i].remark) !=
                             NULL,
                         rows[i].remark != NULL);
        free(page.bytes);
        typed_close(&typed);
    }
}

/* A printed report is no answer to a look-up: it has the caveats that a value has by itself. */
static void
test_the_printed_report_has_the_caveats_of_its_values(void **state)
{
    (void)state;
    struct page p = {0};
    Hr__Patient patient = HR__PATIENT__INIT;
    char *out;
    (void)words_speak(false);
    typed_open(&typed, policy);
    struct typed_result *o = &typed.at[0];
    o->report.patient = &patient;
    o->item.value = T("7.3");
    o->item.doubtful = o->item.critical = true;
    report_page_begin(&p, "");
    report_page_form(&p, &(struct report_form){.report = &o->report,
                                               .institution = "",
                                               .printed_at = "",
                                               .catalog = policy_set_catalog(policy)});
    out = report_page_end(&p);
    const struct caveat *c = caveats_of_value(&o->item, true, &typed.box.arena).first;
    assert_non_null(c);
    assert_int_equal(c->kind, CAVEAT_KIND_critical); /* The patient gets her own advice. */
    assert_non_null(strstr(out, "【危急值】7.3"));
    assert_non_null(strstr(out, "请立即联系医生"));
    assert_null(strstr(out, c->text));
    assert_non_null(c->next);
    for (c = c->next; c != NULL; c = c->next) {
        assert_non_null(strstr(out, c->text));
    }
    free(out);
    typed_close(&typed);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_kind_reaches_every_interface),
        cmocka_unit_test(test_a_case_file_is_incomplete_after_a_loss),
        cmocka_unit_test(test_a_case_file_names_the_next_decision_on_a_test),
        cmocka_unit_test(test_the_printed_report_has_the_caveats_of_its_values),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
