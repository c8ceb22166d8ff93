/* Goal: the alphabet of QR codes is that of RFC 9285, and every text has one meaning at most.
 * Method: the examples of the RFC, random bytes there and back, and texts that are none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/encoding/base45.h"
#include "proto/text.h"

static void
the_examples_of_the_rfc_hold(void **state)
{
    static const char *const pairs[][2] = {{"AB", "BB8"},
                                           {"Hello!!", "%69 VD92EX0"},
                                           {"base-45", "UJCLQE7W581"},
                                           {"ietf!", "QED8WEX0"},
                                           {"", ""}};
    (void)state;
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        char text[16] = "";
        uint8_t bytes[16];
        size_t count;
        base45_encode(text_view(pairs[i][0]), text);
        assert_string_equal(text, pairs[i][1]);
        assert_int_equal(strlen(text), BASE45_CHARS(strlen(pairs[i][0])));
        assert_int_equal(base45_decode(text_view(text), bytes, &count), STATUS_OK);
        assert_int_equal(count, strlen(pairs[i][0]));
        assert_memory_equal(bytes, pairs[i][0], count);
    }
}

static void
all_bytes_come_back(void **state)
{
    (void)state;
    for (unsigned n = 0; n <= 0xFFFF; n++) {
        uint8_t pair[2] = {(uint8_t)(n >> 8), (uint8_t)n}, back[4];
        char text[4] = "";
        size_t count;
        for (size_t bytes = n < 256 ? 1 : 2; bytes <= 2; bytes++) {
            struct view v = {pair + 2 - bytes, bytes};
            base45_encode(v, text);
            struct view t = {(const uint8_t *)text, BASE45_CHARS(bytes)};
            assert_int_equal(base45_decode(t, back, &count), STATUS_OK);
            assert_int_equal(count, bytes);
            assert_memory_equal(back, v.bytes, bytes);
        }
    }
}

static void
what_is_no_such_text_is_refused(void **state)
{
    static const char *const bad[] = {
        "A", "BB8A", ":::", "GGW", "::", "V5", "bb8", "BB\n", "B,8", "\xe4\xbd\xa0"};
    uint8_t out[16];
    size_t count;
    (void)state;
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_int_equal(base45_decode(text_view(bad[i]), out, &count), STATUS_MALFORMED);
    }
    assert_int_equal(base45_decode((struct view){(const uint8_t *)"B\0B", 3}, out, &count),
                     STATUS_MALFORMED);
    assert_int_equal(base45_decode(text_view("FGW"), out, &count), STATUS_OK); /* 65535 */
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_examples_of_the_rfc_hold),
        cmocka_unit_test(all_bytes_come_back),
        cmocka_unit_test(what_is_no_such_text_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
