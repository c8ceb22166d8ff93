/* Goal: JSON that is written quickly reads as jansson reads its own text.
 * Method: values by hand and by chance (a fixed seed), against json_dumps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/json/json_write.h"
#include "proto/text.h"

static void
expect(json_t *value, const char *text)
{
    size_t count;
    char *got = json_write(value, &count);
    assert_non_null(got);
    assert_string_equal(got, text);
    assert_int_equal(count, strlen(text));
    free(got);
    json_decref(value);
}

static void
test_text_is_escaped_as_json_wants(void **state)
{
    (void)state;
    expect(json_string("a\"b\\c/d\b\f\n\r\t\x01\x1f"),
           "\"a\\\"b\\\\c/d\\b\\f\\n\\r\\t\\u0001\\u001F\"");
    expect(json_stringn("a\0b", 3), "\"a\\u0000b\"");
    expect(json_string("钾 4.10 é 𠮷"), "\"钾 4.10 é 𠮷\"");
}

static void
test_what_cannot_be_printed_is_escaped(void **state)
{
    (void)state;
    expect(json_string("a\x7f\xc2\x9b\xe2\x80\xae\xf4\x8f\xbf\xbfz"),
           "\"a\\u007f\\u009b\\u202e\\udbff\\udfffz\"");
    expect(json_pack("{s:i}", "\xe2\x80\xae", 1), "{\"\\u202e\":1}");
}

static void
test_each_character_is_escaped_just_if_it_cannot_be_printed(void **state)
{
    (void)state;
    for (uint32_t p = 1; p <= 0x10FFFF; p += p == 0xD7FF ? 0x801 : p < 0x20000 ? 1 : 127) {
        char text[32];
        size_t count;
        if (p < 0x10000) {
            snprintf(text, sizeof text, "\"\\u%04x\"", p);
        } else {
            snprintf(text, sizeof text, "\"\\u%04x\\u%04x\"", 0xD800 + ((p - 0x10000) >> 10),
                     0xDC00 + (p & 0x3FF));
        }
        json_t *value = json_loads(text, JSON_DECODE_ANY, NULL);
        char *got = json_write(value, &count);
        assert_int_equal(got[1] == '\\', !text_is_printable(p) || p == '"' || p == '\\');
        free(got);
        json_decref(value);
    }
}

static uint32_t chance = 7;

static uint32_t
draw(uint32_t below)
{
    chance = chance * 1664525 + 1013904223;
    return (chance >> 8) % below;
}

static json_t *
any_value(unsigned depth)
{
    static const char *const texts[] = {"",           "plain", "\"\\\n\t\x02",
                                        "钾离子浓度", "𠮷é",   "a/b"};
    char name[16];
    json_t *o;
    switch (draw(depth == 0 ? 6 : 8)) {
    case 0:
        return json_null();
    case 1:
        return json_boolean((int)draw(2));
    case 2:
        return json_integer((json_int_t)draw(1 << 20) * (draw(2) == 0 ? 1 : -(1LL << 40)));
    case 3:
        return json_real((double)draw(100000) / 7.0 * (draw(2) == 0 ? 1 : 1e-30));
    case 4:
    case 5:
        return json_string(texts[draw(6)]);
    case 6:
        o = json_array();
        for (uint32_t i = draw(9); i > 0; i--) {
            json_array_append_new(o, any_value(depth - 1));
        }
        return o;
    default:
        o = json_object();
        for (uint32_t i = draw(9); i > 0; i--) {
            snprintf(name, sizeof name, "%u%s", draw(1000), texts[draw(6)]);
            json_object_set_new(o, name, any_value(depth - 1));
        }
        return o;
    }
}

static void
test_any_value_is_written_as_jansson_writes_it(void **state)
{
    (void)state;
    json_t *all = json_array(); /* together they need more than the first room */
    for (int i = 0; i < 3000; i++) {
        json_t *value = i == 2999 ? all : any_value(5);
        char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
        (void)(value == all ? 0 : json_array_append(all, value));
        expect(value, text);
        free(text);
    }
}

static void
test_sorted_text_is_that_of_jansson(void **state)
{
    (void)state;
    static const char odd[] = "a\x7f\xc2\x9b\xe2\x80\xae\xf4\x8f\xbf\xbf\x1f/";
    for (int i = 0; i < 1000; i++) {
        size_t count;
        json_t *value =
            json_pack("{s:s,s:o,s:i,s:i}", odd, odd, "钾", any_value(5), "a", 1, "", 2);
        char *expected = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS);
        char *got = json_write_sorted(value, &count);
        assert_string_equal(got, expected);
        free(got);
        free(expected);
        json_decref(value);
    }
}

/* Describe `value` to the writer, piece by piece. */
static void
describe(struct json_out *w, const char *name, json_t *value)
{
    if (json_is_array(value)) {
        json_out_array(w, name);
        for (size_t i = 0; i < json_array_size(value); i++) {
            describe(w, NULL, json_array_get(value, i));
        }
        json_out_close(w);
    } else if (json_is_string(value)) {
        json_out_string(w, name, json_string_value(value));
    } else if (json_is_integer(value)) {
        json_out_integer(w, name, json_integer_value(value));
    } else {
        json_out_new(w, name, json_incref(value));
    }
}

static void
test_pieces_give_the_same_text(void **state)
{
    (void)state;
    enum { COPIES = 3000 }; /* the text has to grow while a span is copied */
    json_t *shared = json_pack("{s:s,s:I}", "a", "[{", "least", (json_int_t)INT64_MIN);
    json_t *list = json_array();
    for (int i = 0; i < COPIES; i++) {
        json_t *o = json_copy(shared);
        json_object_set_new(o, "own", any_value(3));
        json_array_append_new(list, o);
    }
    struct json_out writer, *w = &writer;
    json_out_begin_text(w, 0);
    struct json_span span = {0};
    json_out_string(w, "broken", "\xe9\x92");
    json_out_new(w, "absent", NULL);
    json_out_array(w, "list");
    for (size_t i = 0; i < COPIES; i++) {
        json_out_object(w, NULL);
        json_out_members(w, shared, &span);
        describe(w, "own", json_object_get(json_array_get(list, i), "own"));
        json_out_close(w);
    }
    json_out_close(w);
    size_t count;
    json_t *whole = json_pack("{s:o}", "list", list);
    char *expected = json_dumps(whole, JSON_COMPACT), *text = json_out_finish(w, &count);
    assert_string_equal(text, expected);
    assert_int_equal(count, strlen(expected));
    free(text);
    free(expected);
    json_decref(whole);
    json_decref(shared);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_text_is_escaped_as_json_wants),
        cmocka_unit_test(test_what_cannot_be_printed_is_escaped),
        cmocka_unit_test(test_each_character_is_escaped_just_if_it_cannot_be_printed),
        cmocka_unit_test(test_any_value_is_written_as_jansson_writes_it),
        cmocka_unit_test(test_sorted_text_is_that_of_jansson),
        cmocka_unit_test(test_pieces_give_the_same_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
