/* Goal: a list stays sorted, and each place is found, at every length.
 * Method: numbers in a seeded order, beside a search from the front. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "proto/list.h"
#include "proto/text.h"

static void
halving_finds_what_a_walk_finds(void **state)
{
    (void)state;
    unsigned *list = NULL, sum = 0;
    size_t count = 0, room = 0, at;
    for (unsigned i = 0; i < 300; i++) {
        const unsigned number = i * 7919 % 101; /* each comes three times */
        size_t walked = 0;
        while (walked < count && list[walked] < number) {
            walked++;
        }
        LIST_PLACE(at, count, list[at] < number);
        assert_int_equal(at, walked);
        list_insert(&list, &count, &room, at, sizeof *list);
        list[at] = number;
        sum += number;
    }
    assert_int_equal(count, 300);
    for (size_t i = 0; i < count; i++) {
        assert_true(i == 0 || list[i - 1] <= list[i]);
        sum -= list[i];
    }
    assert_int_equal(sum, 0);
    free(list);
}

static void
texts_are_sorted_and_found_whole(void **state)
{
    (void)state;
    char b[] = "b", ab[] = "ab", *list[] = {b, ab};
    list_sort(NULL, 0, sizeof *list, text_order);
    list_sort(list, 2, sizeof *list, text_order);
    assert_ptr_equal(list[0], ab);
    assert_true(list_has_text(list, 2, "b"));
    assert_false(list_has_text(list, 2, "a"));
}

static void
equal_elements_are_kept_once(void **state)
{
    (void)state;
    uint64_t list[] = {7, 3, 7, 9, 3, 3, 1};
    const uint64_t distinct[] = {1, 3, 7, 9};
    assert_int_equal(list_sort_distinct(NULL, 0, sizeof *list, list_order_u64), 0);
    assert_int_equal(list_sort_distinct(list, 7, sizeof *list, list_order_u64), 4);
    assert_memory_equal(list, distinct, sizeof distinct);
}

static void
a_name_gets_its_label_or_the_fallback(void **state)
{
    (void)state;
    static const char *const pairs[][2] = {{"a", "label A"}, {"b", "label B"}};
    assert_string_equal(list_label(pairs, 2, "b", "?"), "label B");
    assert_string_equal(list_label(pairs, 2, "c", "?"), "?");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(halving_finds_what_a_walk_finds),
                                       cmocka_unit_test(texts_are_sorted_and_found_whole),
                                       cmocka_unit_test(equal_elements_are_kept_once),
                                       cmocka_unit_test(a_name_gets_its_label_or_the_fallback)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
