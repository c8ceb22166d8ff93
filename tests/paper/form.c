/* Goal: the form says the same to people, spreadsheets and paper, and names each number that a
 * hospital reported wrongly.
 * Method: rows made here; the table that the form writes is read back, in both languages and
 * character sets, and with single cells changed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <iconv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/exchange/paper/form.h"
#include "proto/text.h"
#include "proto/words.h"

static json_t *
rows_of(int recognized)
{
    json_t *rows =
        json_pack("[{s:s,s:s,s:s,s:i,s:i,s:i,s:i,s:i,s:i,s:i},{s:s,s:s,s:s,s:i,s:i,s:i}]",
                  "institution", "h1", "name", "=县医院, \"东\"<b>", "class", "tertiary_a",
                  "recognized", recognized, "heeded", 2, "prompts", 3, "retrievals", 7, "found",
                  8, "reports", 1, "lab", recognized, "institution", "h2", "name", "Hospital 2",
                  "class", "secondary_public", "recognized", 0, "prompts", 0, "retrievals", 1);
    assert_non_null(rows);
    return rows;
}

static void
rates_are_rounded_half_up(void **state)
{
    json_t *rows = rows_of(2);
    (void)state;
    form_finish(rows);
    const json_t *h1 = json_array_get(rows, 0), *all = json_array_get(rows, 2);
    assert_int_equal(json_integer_value(json_object_get(h1, "by_prompt")), 6667);
    assert_int_equal(json_integer_value(json_object_get(h1, "by_retrieval")), 2857);
    assert_int_equal(json_integer_value(json_object_get(h1, "by_existing")), 1250);
    assert_null(json_object_get(json_array_get(rows, 1), "by_prompt")); /* of nothing */
    assert_int_equal(json_integer_value(json_object_get(all, "by_retrieval")), 2500);
    json_decref(rows);
}

struct found {
    int count;
    char column[64], reported[64], computed[64];
};

static char said[FORM_SAID_CHARS];

static void
differs(void *ctx, const struct form_difference *d)
{
    struct found *f = ctx;
    f->count++;
    snprintf(f->column, sizeof f->column, "%.60s", d->column);
    snprintf(f->reported, sizeof f->reported, "%.60s", d->reported);
    snprintf(f->computed, sizeof f->computed, "%.60s", d->computed);
}

static void
a_reported_table_is_compared_cell_by_cell(void **state)
{
    json_t *rows = rows_of(2), *wrong = rows_of(3);
    struct found f = {0};
    char *table, gb[8192], *in, *out = gb;
    (void)state;
    form_finish(rows);
    form_finish(wrong);
    table = form_csv(rows, true);
    assert_non_null(strstr(table, "\"'=县医院, \"\"东\"\"<b>\"")); /* no formula */
    assert_int_equal(form_check(rows, text_view(table), differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 0);
    assert_int_equal(form_check(wrong, text_view(table), differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 6); /* recognized, lab and a rate, of h1 and of all */
    /* the same as GB 18030, with one cell changed */
    in = strstr(table, "66.67");
    assert_non_null(in);
    in[0] = '9';
    in = table + 3;
    size_t in_left = strlen(in), out_left = sizeof gb;
    iconv_t to = iconv_open("GB18030", "UTF-8");
    assert_int_equal(iconv(to, &in, &in_left, &out, &out_left), 0);
    iconv_close(to);
    f.count = 0;
    struct view bytes = {(const uint8_t *)gb, sizeof gb - out_left};
    assert_int_equal(form_check(rows, bytes, differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 1);
    assert_string_equal(f.reported, "96.67");
    assert_string_equal(f.computed, "66.67");
    free(table);
    json_decref(rows);
    json_decref(wrong);
}

/* Spreadsheets write numbers in their own way, and hospitals know their prices. */
static void
only_other_numbers_are_differences(void **state)
{
    static const char table[] = "institution,by_prompt,retrievals,dr_yuan,lab\n"
                                "h1,66.7%,\"1,234\",500,2\nh1,67,1234.0,,2.0\n"
                                "h1,66.667,1234,0,2\n";
    static const char chinese[] = "institution,by_prompt,retrievals,lab\n"
                                  "h1,６６．７％,１，２３４,２\nh2,—,1,0\nh2,/,1,-\n";
    static const char wrong[] =
        "institution,by_prompt,retrievals,lab\n"
        "h1,66.6%,\"1,235\",3\nh1,66.68,12,2.4\n"
        "h2,95,1,7\n"; /* a rate of nothing, and a count that is not there */
    json_t *rows = rows_of(2);
    struct found f = {0};
    (void)state;
    json_object_set_new(json_array_get(rows, 0), "retrievals", json_integer(1234));
    form_finish(rows);
    assert_int_equal(form_check(rows, text_view(table), differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 0);
    assert_int_equal(form_check(rows, text_view(chinese), differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 0);
    assert_int_equal(form_check(rows, text_view(wrong), differs, &f, said), STATUS_OK);
    assert_int_equal(f.count, 8);
    json_decref(rows);
}

/* As offices fill it in: a title, other columns, a sum under the code or the name, and who
 * signed. */
static void
a_form_is_compared_as_offices_fill_it_in(void **state)
{
    json_t *rows = rows_of(2);
    struct found f = {0};
    (void)state;
    form_finish(rows);
    (void)words_speak(false);
    static const char good[] =
        "某县互认月报表,,,,\n填报单位：某县卫健局,,,,\n机构代码,机构名称,检验互认项目数,"
        "分管领导,调阅他院结果数\n"
        "h1,,2,张,7\nh2,,0,,1\n合计,,2,,8\n,合计,2,,8\n制表人：王,,,审核人：李,\n";
    static const char wrong[] = "机构名称,检验互认项目数\n合计,7\n";
    enum status st = form_check(rows, text_view(good), differs, &f, said);
    char *own, own_said[FORM_SAID_CHARS];
    own = form_csv(rows, true);
    assert_int_equal(form_check(rows, text_view(own), differs, &f, own_said), STATUS_OK);
    assert_string_equal(own_said, ""); /* no heading of ours is unknown */
    free(own);
    (void)words_speak(true);
    assert_int_equal(st, STATUS_OK);
    assert_int_equal(f.count, 0);
    assert_non_null(strstr(said, "分管领导"));
    assert_int_equal(form_check(rows, text_view(wrong), differs, &f, said), STATUS_OK);
    assert_true(f.count >= 1);
    json_decref(rows);
}

static void
what_is_no_such_table_is_told(void **state)
{
    json_t *rows = rows_of(1);
    struct found f = {0};
    (void)state;
    form_finish(rows);
    assert_int_equal(form_check(rows, text_view("a,b\n1,2\n"), differs, &f, said),
                     STATUS_NOT_FOUND);
    assert_int_equal(form_check(rows, text_view("institution,b\nh1,2\n"), differs, &f, said),
                     STATUS_NOT_FOUND);
    assert_int_equal(form_check(rows, text_view(""), differs, &f, said), STATUS_MALFORMED);
    assert_int_equal(
        form_check(rows, text_view("institution,lab\nh1,\"1\n"), differs, &f, said),
        STATUS_MALFORMED);
    assert_int_equal(
        form_check(rows, text_view("a title\ninstitution,lab\nh9,1\n"), differs, &f, said),
        STATUS_OK);
    assert_int_equal(f.count, 1); /* a hospital that has no log */
    assert_int_equal(form_check(rows, text_view("institution,lab\n"), differs, &f, said),
                     STATUS_NOT_FOUND);
    json_decref(rows);
}

static void
only_the_form_of_one_hospital_may_leave_others_out(void **state)
{
    json_t *rows = rows_of(1);
    struct found f = {0};
    (void)state;
    json_array_append_new(rows, json_pack("{s:s,s:i}", "institution", "h3", "lab", 4));
    form_finish(rows);
    assert_int_equal(
        form_check(rows, text_view("institution,lab\nall,1\nh1,1\n"), differs, &f, said),
        STATUS_OK);
    assert_int_equal(f.count, 0);
    assert_non_null(strstr(said, "h1 alone"));
    assert_int_equal(
        form_check(rows, text_view("institution,lab\nh1,1\nall,2\n"), differs, &f, said),
        STATUS_OK);
    assert_int_equal(f.count, 1);
    f.count = 0;
    assert_int_equal(
        form_check(rows, text_view("institution,lab\nall,5\nh1,1\nh3,4\n"), differs, &f, said),
        STATUS_OK);
    assert_int_equal(f.count, 1);
    assert_string_equal(f.computed, "h2");
    json_decref(rows);
}

static void
a_host_reports_itself_with_all_its_clinics(void **state)
{
    static const struct {
        const char *situation, *table;
        bool agrees;
    } cases[] = {
        {"the host and both clinics", "institution,lab\nh1,1\nc1,2\nc2,4\nall,7\n", true},
        {"a wrong sum", "institution,lab\nh1,1\nc1,2\nc2,4\nall,8\n", false},
        {"one clinic is left out", "institution,lab\nh1,1\nc1,2\nall,3\n", false},
        {"the host is left out", "institution,lab\nc1,2\nc2,4\nall,6\n", false},
        {"another host", "institution,lab\nh2,0\nc1,2\nc2,4\nall,6\n", false}};
    json_auto_t *rows = rows_of(1);
    (void)state;
    json_array_append_new(
        rows, json_pack("{s:s,s:s,s:i}", "institution", "c1", "host", "h1", "lab", 2));
    json_array_append_new(
        rows, json_pack("{s:s,s:s,s:i}", "institution", "c2", "host", "h1", "lab", 4));
    form_finish(rows);

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct found f = {0};
        assert_int_equal(form_check(rows, text_view(cases[i].table), differs, &f, said),
                         STATUS_OK);
        if ((f.count == 0) != cases[i].agrees) {
            fail_msg("%s: %d differences", cases[i].situation, f.count);
        }
    }
}

static void
a_page_holds_no_markup_from_outside(void **state)
{
    json_t *rows = rows_of(2), *by_class = form_by_class(rows);
    char *page;
    (void)state;
    assert_int_equal(json_array_size(by_class), 5);
    form_finish(rows);
    page = form_html(rows, "2026-11");
    assert_non_null(strstr(page, "东&#34;&#60;b&#62;"));
    assert_null(strstr(page, "东\"<b>"));
    free(page);
    json_decref(rows);
    json_decref(by_class);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rates_are_rounded_half_up),
        cmocka_unit_test(a_reported_table_is_compared_cell_by_cell),
        cmocka_unit_test(only_other_numbers_are_differences),
        cmocka_unit_test(a_form_is_compared_as_offices_fill_it_in),
        cmocka_unit_test(what_is_no_such_table_is_told),
        cmocka_unit_test(only_the_form_of_one_hospital_may_leave_others_out),
        cmocka_unit_test(a_host_reports_itself_with_all_its_clinics),
        cmocka_unit_test(a_page_holds_no_markup_from_outside),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
