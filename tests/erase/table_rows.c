/* Goal: an erasure takes all of one patient's rows out of a table whose columns are unknown,
 * and says whenever somebody else may have lost one.  Method: a table of small files. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/exchange/erase/table_rows.h"

#define HEAD "d,p,t,v\n"
#define HERS "1,111111,K,4.1\n"
#define OTHER "1,222222,K,5.2\n"

static bool
names_her(const void *user, struct view text)
{
    (void)user;
    return text_has(text, "111111");
}

static void
only_her_rows_go(void **state)
{
    static const struct {
        const char *file, *rest;
        bool is_exact;
    } rows[] = {{HEAD HERS OTHER HERS, HEAD OTHER, true},
                {HEAD OTHER HERS OTHER, HEAD OTHER OTHER, true},
                {"title\n" HEAD HERS OTHER, "title\n" HEAD OTHER, true},
                {HEAD HERS, "", true},
                /* A row without a number belongs to the patient above it. */
                {HEAD HERS "1,,Na,140\n" OTHER, HEAD OTHER, false},
                {HEAD HERS "1,2026-10-06,Na,140\n" OTHER, HEAD OTHER, false},
                {HEAD HERS "1\n" OTHER, HEAD OTHER, false},
                {HEAD HERS OTHER "1,,Na,140\n", HEAD OTHER "1,,Na,140\n", true},
                {HEAD HERS "1,222222A,K,5.2\n", HEAD "1,222222A,K,5.2\n", true},
                /* The first cell that names her tells the column of the patients. */
                {HEAD HERS "333333,,K,111111\n" OTHER, HEAD OTHER, true},
                {HEAD HERS "111111\n" OTHER, HEAD OTHER, true},
                /* Whatever cannot be divided goes whole. */
                {HEAD "1,B7,K,5.2\n" HERS, "", false},
                {"id,111111\nK,4.1\nid,222222\nK,5.2\n", "", false},
                {"id,111111,,\nK,4.1,,\nid,222222,,\n", "", false},
                {"[1,111111,2,3,\n1,222222,2,3]\n", "", false},
                {HEAD HERS OTHER "1,222222,\xFF,1\n", "", false},
                {HEAD HERS "1,222222,\"K,1\n", "", false},
                {HEAD HERS OTHER "1,222222,\"K,1\n", "", false}};
    (void)state;

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[200];
        bool is_exact;
        const size_t bytes = (size_t)snprintf(text, sizeof text, "%s", rows[i].file);
        text[table_rows_cut((uint8_t *)text, bytes, names_her, NULL, &is_exact)] = '\0';
        assert_string_equal(text, rows[i].rest);
        if (is_exact != rows[i].is_exact) {
            fail_msg("row %zu: is_exact is %d", i, is_exact);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_her_rows_go)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
