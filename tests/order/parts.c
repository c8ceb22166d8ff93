/* Goal: a line that was divided before gives the parts that the code map has now. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/core/home/embedded.h"
#include "node/exchange/order/parts.h"

/* `item` is NULL if the line is not understood. */
static void
expect_part(const struct ordered_book *book, const char *line, const char *item, bool is_urgent)
{
    json_auto_t *parts = order_parts(book, line);
    const json_t *part = json_array_get(parts, 0), *items = json_object_get(part, "items");
    assert_int_equal(json_array_size(parts), 1);
    assert_int_equal(json_array_size(items), item != NULL);
    assert_true(item == NULL || order_lists(items, item));
    assert_int_equal(json_flag(part, "urgent"), is_urgent);
}

static void
test_remembered_parts_follow_the_line_and_the_code_map(void **state)
{
    static const char rows[] = "sender,system,local_code,item\n*,order,Y17,LAB.NA\n";
    struct ordered_book *book;
    struct codemap_error error;
    (void)state;
    assert_int_equal(ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                                  embedded_find("policy/catalog/names.csv")->data,
                                  embedded_find("policy/catalog/orders.csv")->data, &book),
                     STATUS_OK);
    for (int round = 0; round < 2; round++) {
        expect_part(book, "血钾", "LAB.K", false);
        expect_part(book, "血钾(急)", "LAB.K", true);
        expect_part(book, "Y17", NULL, false);
    }

    assert_int_equal(codemap_add(ordered_map(book), text_view(rows), &error), STATUS_OK);
    expect_part(book, "Y17", "LAB.NA", false);
    codemap_drop_rows(ordered_map(book));
    expect_part(book, "Y17", NULL, false);
    ordered_close(book);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_remembered_parts_follow_the_line_and_the_code_map)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
