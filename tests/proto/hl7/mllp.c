/* Goal: a stream gives the same messages wherever it is cut; what stands between messages is
 * skipped; a message begins anew when its sender begins anew, but not at a line break of Word;
 * one at the limit is whole, and one byte more is cut and does not cost memory. Method: one
 * stream of odd frames, in pieces of every size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/hl7/mllp.h"
#include "proto/limits.h"

/* Read the stream in pieces of `step` bytes; the messages are joined by '/'. */
static void
read_all(const char *stream, size_t count, size_t step, char *out)
{
    struct mllp_reader r = {0};
    for (size_t at = 0; at < count; at += step) {
        struct view input = {(const uint8_t *)stream + at,
                             count - at < step ? count - at : step};
        struct mllp_frame f;
        while (mllp_take(&r, &input, &f) == STATUS_OK) {
            assert_false(f.cut);
            memcpy(out, f.bytes, f.count);
            out += f.count;
            *out++ = '/';
            free(f.bytes);
        }
        assert_int_equal(input.count, 0);
    }
    if (r.unsure) { /* and nothing more comes */
        struct mllp_frame f;
        mllp_end(&r, &f);
        memcpy(out, f.bytes, f.count);
        out += f.count;
        *out++ = '/';
        free(f.bytes);
    }
    *out = '\0';
    mllp_reader_free(&r);
}

static void
test_messages_are_the_same_wherever_the_stream_is_cut(void **state)
{
    (void)state;
    static const char stream[] =
        "GET / HTTP/1.1\r\n\x0Bone\r\x1C\r\n\0\0\x0Btwo\x1C\x0Bgiven up\r"
        "\x0B\xEF\xBB\xBFMSH|^up\x0BMSH|^\vWord\x0BMSH\v\v\x1C\n\x0B\x1C\r\x1C"
        "\x0BMSH|benign\x1C? malign\r\x1C\x0BMSH|bare\x1C";
    char got[200];
    for (size_t step = 1; step <= sizeof stream; step++) {
        read_all(stream, sizeof stream - 1, step, got);
        assert_string_equal(got,
                            "one\r/two/MSH|^\vWord\vMSH\v\v//MSH|benign ? malign\r/MSH|bare/");
    }
}

static void
test_a_message_over_the_limit_is_cut(void **state)
{
    (void)state;
    static const uint8_t begin = MLLP_BEGIN, end[] = {MLLP_END, '\r'};
    const size_t part = HL7_MESSAGE_BYTES_MAX / 31;
    uint8_t *text = malloc(part);
    assert_non_null(text);
    memset(text, 'x', part);
    for (size_t more = 0; more < 3; more++) {
        struct mllp_reader r = {0};
        struct mllp_frame f;
        struct view v = {&begin, 1};
        assert_int_equal(mllp_take(&r, &v, &f), STATUS_NOT_YET);
        for (size_t left = HL7_MESSAGE_BYTES_MAX; left > 0; left -= left < part ? left : part) {
            v = (struct view){text, left < part ? left : part};
            assert_int_equal(mllp_take(&r, &v, &f), STATUS_NOT_YET);
        }
        v = (struct view){text, more == 2 ? part : more};
        assert_int_equal(mllp_take(&r, &v, &f), STATUS_NOT_YET);
        assert_true(r.room <= 2 * HL7_MESSAGE_BYTES_MAX);
        v = (struct view){end, sizeof end};
        assert_int_equal(mllp_take(&r, &v, &f), STATUS_OK);
        assert_int_equal(f.count, HL7_MESSAGE_BYTES_MAX);
        assert_int_equal(f.cut, more > 0);
        free(f.bytes);
    }
    free(text);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_messages_are_the_same_wherever_the_stream_is_cut),
        cmocka_unit_test(test_a_message_over_the_limit_is_cut)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
