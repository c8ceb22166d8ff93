/* Goal: an answer names the message, goes back where it came from, and speaks its dialect;
 * nothing in a header can forge a segment of the answer. Method: answers to headers as systems
 * send them, and to hostile ones. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/encoding/charset.h"
#include "proto/hl7/hl7ack.h"
#include "proto/text.h"

static const struct hl7_ack good = {
    .code = "AA", .id = "7", .time = "20260102", .text = "", .segment = ""};
static const struct hl7_ack bad = {.code = "AE",
                                   .id = "7",
                                   .time = "20260102",
                                   .text = "a|b\rMSA|AA|1",
                                   .error = 207,
                                   .segment = "OBX",
                                   .number = 2,
                                   .field = 5};

static void
answers(const char *header, const struct hl7_ack *a, const char *want)
{
    uint8_t out[HL7_ACK_BYTES_MAX + 1];
    size_t n = hl7_ack_write(text_view(header), a, out);
    out[n] = '\0';
    assert_string_equal((const char *)out, want);
}

static void
test_the_answer_goes_back_to_its_sender(void **state)
{
    (void)state;
    answers(
        "MSH|^~\\&|LIS|H1|||2026||ORU^R01^ORU_R01|A1|P|2.5.1||||||UNICODE UTF-8", &good,
        "MSH|^~\\&|||LIS|H1|20260102||ACK^R01^ACK|7|P|2.5.1||||||UNICODE UTF-8\rMSA|AA|A1\r");
    answers("MSH|^~\\&|||||2026||ORU^R01|1|P|2.2", &good,
            "MSH|^~\\&|||||20260102||ACK|7|P|2.2\rMSA|AA|1\r");
    answers("MSH@~&#\\@LIS@@@@@@ORU~R01@A@P@2.3.1", &good,
            "MSH@~&#\\@@@LIS@@20260102@@ACK~R01~ACK@7@P@2.3.1\rMSA@AA@A\r");
    answers("\xEF\xBB\xBFMSH|^~\\&|L", &good, "MSH|^~\\&|||L||20260102||ACK|7||\rMSA|AA|\r");
    answers("MSH|^~\\&|||||||ORU^\x01\x02\x03|1", &good,
            "MSH|^~\\&|||||20260102||ACK|7||\rMSA|AA|1\r");
    answers("GET / HTTP/1.1", &good, "MSH|^~\\&|||||20260102||ACK|7||\rMSA|AA|\r");
}

static void
test_a_mistake_is_named_in_the_version_of_the_message(void **state)
{
    (void)state;
    answers(
        "MSH|^~\\&|||||2026||ORU^R01|1|P|2.4", &bad,
        "MSH|^~\\&|||||20260102||ACK^R01^ACK|7|P|2.4\rMSA|AE|1|a\\F\\b\\.br\\MSA\\F\\AA\\F\\1\r"
        "ERR|OBX^2^5^207&Application internal error&HL70357\r");
    answers(
        "MSH|^~\\&|||||2026||ORU^R01|1|P|2.5", &bad,
        "MSH|^~\\&|||||20260102||ACK^R01^ACK|7|P|2.5\rMSA|AE|1|a\\F\\b\\.br\\MSA\\F\\AA\\F\\1\r"
        "ERR||OBX^2^5|207^Application internal error^HL70357|E||||"
        "a\\F\\b\\.br\\MSA\\F\\AA\\F\\1\r");
}

static void
test_no_header_overflows_or_forges_an_answer(void **state)
{
    (void)state;
    static char header[400000];
    uint8_t out[HL7_ACK_BYTES_MAX];
    char text[3000];
    memset(text, '|', sizeof text - 1);
    text[sizeof text - 1] = '\0';
    struct hl7_ack a = bad;
    a.text = text;
    for (size_t each = 1; each < 20000; each = each * 3 + 1) { /* fields of every length */
        size_t n = 0;
        memcpy(header, "MSH|^~\\&", 8);
        n = 8;
        for (int field = 3; field <= 18; field++) {
            header[n++] = '|';
            memset(header + n, field % 2 == 0 ? '^' : 0x07, each);
            n += each;
        }
        header[n] = '\0';
        size_t count = hl7_ack_write((struct view){(uint8_t *)header, n}, &a, out), lines = 0;
        for (size_t i = 0; i < count; i++) {
            assert_true(out[i] >= ' ' || out[i] == '\r');
            lines += out[i] == '\r';
        }
        assert_int_equal(lines, 3);
    }
}

static void
test_texts_are_written_in_the_set_of_the_sender(void **state)
{
    (void)state;
    uint8_t out[100];
    size_t n = charset_encode(CHARSET_GB18030, text_view("\xE7\x8F\x85|\xF0\xA0\xAE\xB7"), out);
    assert_int_equal(n, 7); /* 珅|𠮷 */
    assert_memory_equal(out, "\xAB\x7C|\x95\x34\xB2\x35", 7);
    n = charset_encode(CHARSET_8859_1, text_view("\xE7\x8F\x85\xC2\xB5g"), out);
    assert_int_equal(n, 3);
    assert_memory_equal(out, "?\xB5g", 3);
    assert_int_equal(charset_encode(CHARSET_NONE, text_view("\xC2\xB5"), out), 2);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_answer_goes_back_to_its_sender),
        cmocka_unit_test(test_a_mistake_is_named_in_the_version_of_the_message),
        cmocka_unit_test(test_no_header_overflows_or_forges_an_answer),
        cmocka_unit_test(test_texts_are_written_in_the_set_of_the_sender)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
