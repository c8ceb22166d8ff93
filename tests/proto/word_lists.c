/* Goal: the searches in word lists and hl7_piece, which skip ahead, miss nothing.
 * Method: random texts and lists from a few similar characters, against loops over each byte.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>

#include <cmocka.h>

#include "proto/hl7/hl7v2.h"
#include "proto/text.h"
#include "tests/proto/draw.h"

enum { SEED = 50, TRIALS = 100000, WORDS_MAX = 4, WORD_CHARACTERS = 12 };

/* The last ones occur only in texts.  血 and 衁 differ in their third byte alone. */
static const char *const CHARACTERS[] = {"a",  "A",  "b", "B", "[", "{", " ",    "血",
                                         "衁", "尿", "μ", "1", "|", "|", "\xe8", "\xfc"};

static size_t
append(char *text, size_t at, unsigned count, unsigned characters)
{
    text[at] = '\0';
    while (count-- > 0) {
        at = (size_t)(stpcpy(text + at, CHARACTERS[draw(characters)]) - text);
    }
    return at;
}

static void
test_the_longest_word_is_found_at_either_end(void **state)
{
    size_t found = 0;
    (void)state;
    for (int trial = 0; trial < TRIALS; trial++) {
        char text[32], list[64] = "";
        const size_t count = append(text, 0, draw(4), 16);
        size_t first = 0, last = 0, at = 0;
        for (unsigned words = draw(WORDS_MAX + 1); words > 0; words--) {
            const size_t n = append(list, at, 1 + draw(2), WORD_CHARACTERS) - at;
            first = n > first && n <= count && strncasecmp(text, list + at, n) == 0 ? n : first;
            last = n > last && n <= count && strcasecmp(text + count - n, list + at) == 0
                       ? n
                       : last;
            at = (size_t)(stpcpy(list + at + n, words > 1 ? "|" : "") - list);
        }
        assert_int_equal(text_begins_any(text_view(text), list), first);
        assert_int_equal(text_ends_any(text_view(text), list), last);
        assert_int_equal(text_is_any(text_view(text), list), count > 0 && first == count);
        found += first > 0;
    }
    assert_true(found > TRIALS / 50);
}

static void
test_a_piece_lies_between_its_separators(void **state)
{
    (void)state;
    for (int trial = 0; trial < TRIALS; trial++) {
        char text[160], expected[160];
        const size_t count = append(text, 0, draw(50), 16);
        const uint32_t wanted = draw(9);
        size_t n = 0;
        for (size_t i = 0, piece = 1; i < count; i++) {
            piece += text[i] == '|';
            expected[n] = text[i];
            n += piece == wanted && text[i] != '|';
        }
        assert_true(view_equal(hl7_piece(text_view(text), '|', wanted),
                               (struct view){(const uint8_t *)expected, n}));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_longest_word_is_found_at_either_end),
        cmocka_unit_test(test_a_piece_lies_between_its_separators),
    };
    draw_seed = SEED;
    print_message("seed %d\n", SEED);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
