/* Goal: a text is shown without its control characters, within its buffer, and in a page as
 * text. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/page.h"
#include "proto/text.h"

static void
test_a_shown_text_is_printable_and_fits(void **state)
{
    static const struct {
        const char *text;
        size_t room;
        const char *shown;
    } rows[] = {{"4.1", 4, "4.1"},          {"4.12", 4, "4.1"},         {"4", 1, ""},
                {"K钾K", 6, "K钾K"},        {"K钾K", 4, "K"},           {" ~\t~", 16, " ~ ~"},
                {"K\x1F", 16, "K<U+001F>"}, {"K\x7F", 16, "K<U+007F>"}, {"K\xE9", 16, "K<E9>"}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char out[20];
        memset(out, '#', sizeof out);
        assert_int_equal(text_show(text_view(rows[i].text), out, rows[i].room),
                         strlen(rows[i].shown));
        assert_string_equal(out, rows[i].shown);
        assert_int_equal(out[rows[i].room], '#');
    }
}

static void
test_a_page_ends_after_what_was_put(void **state)
{
    struct page page = {0}, empty = {0};
    (void)state;
    page_html(&page, "<p>%s of %d%%</p>", "<b>", 5);
    page_markup(&page, empty.bytes);
    page_markup(&page, "<hr>%s");
    assert_string_equal(page.bytes, "<p>&#60;b&#62; of 5%</p><hr>%s");

    page.size = strlen("<p>");
    page_markup(&page, "K");
    assert_string_equal(page.bytes, "<p>K");
    free(page.bytes);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_shown_text_is_printable_and_fits),
        cmocka_unit_test(test_a_page_ends_after_what_was_put)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
