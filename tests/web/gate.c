/* Goal: the patient window agrees with a plain model; the tokens file keeps expiry and limit;
 * a path prefix reaches every URL of a page and none of its text.
 * Method: seeded look-ups against an array of last times; literal files and pages. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/app/web/departments.h"
#include "node/app/web/prefix.h"
#include "node/app/web/quota.h"
#include "node/core/tokens/token.h"
#include "proto/text.h"

enum { PATIENTS = 400 };

static unsigned
within_hour(const int64_t last_s[PATIENTS], size_t from, size_t to, int64_t now_s)
{
    unsigned count = 0;
    for (size_t i = from; i < to; i++) {
        count += now_s / 60 - last_s[i] / 60 < 60;
    }
    return count;
}

static void
test_the_window_agrees_with_a_model(void **state)
{
    (void)state;
    unsigned seed = getenv("HR_SEED") == NULL ? 1 : (unsigned)atoi(getenv("HR_SEED")),
             refused = 0;
    int64_t last_s[PATIENTS] = {0}, now_s = 1800000000;
    struct quota q = {0};
    uint32_t limit = 100;
    printf("HR_SEED=%u\n", seed);
    for (int step = 0; step < 30000; step++) {
        size_t patient = (size_t)rand_r(&seed) % PATIENTS;
        now_s += rand_r(&seed) % (step % 1000 == 0 ? 5000 : 20);
        limit = step % 700 == 0 ? 1 + (uint32_t)rand_r(&seed) % 250 : limit;
        bool passes = within_hour(last_s, patient, patient + 1, now_s) == 1 ||
                      within_hour(last_s, 0, PATIENTS, now_s) < limit;
        unsigned wait_s = quota_take(&q, (patient + 1) * 64, limit, now_s);
        assert_int_equal(wait_s == 0, passes);
        if (passes) {
            last_s[patient] = now_s;
        } else { /* the wait is neither too short nor too long */
            assert_true(within_hour(last_s, 0, PATIENTS, now_s + wait_s) < limit);
            assert_true(within_hour(last_s, 0, PATIENTS, now_s + wait_s - 1) >= limit);
            refused++;
        }
    }
    assert_in_range(refused, 1000, 29000);
    quota_clear(&q);
}

#define HASH "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff "

static void
test_the_tokens_file_keeps_its_limits(void **state)
{
    (void)state;
    static const char file[] = HASH "doctor 5 0 old, line\n" HASH
                                    "integration,expires=1800000000,patients=1000000 5 0 HIS\n";
    static const char *const wrong[] = {HASH "doctor,expires= 5 0 x",
                                        HASH "doctor,expires=0 5 0 x",
                                        HASH "doctor,patients=0 5 0 x",
                                        HASH "doctor,patients=-1 5 0 x",
                                        HASH "doctor,expires=5x 5 0 x",
                                        HASH "doctor,from=5 5 0 x",
                                        HASH ", 5 0 x"};
    static struct live_tokens tokens;
    size_t line, size;
    char *text;
    assert_int_equal(live_tokens_read(text_view(file), &tokens, &line), STATUS_OK);
    assert_int_equal(live_token_state(&tokens.at[0], INT64_MAX), LIVE_TOKEN_VALID);
    assert_int_equal(live_token_state(&tokens.at[1], 1799999999), LIVE_TOKEN_VALID);
    assert_int_equal(live_token_state(&tokens.at[1], 1800000000), LIVE_TOKEN_EXPIRED);
    live_tokens_write(&tokens, &text, &size);
    assert_string_equal(text, file);
    free(text);
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        assert_int_equal(live_tokens_read(text_view(wrong[i]), &tokens, &line),
                         STATUS_MALFORMED);
    }
}

static void
test_a_prefix_reaches_urls_and_no_text(void **state)
{
    (void)state;
    static const char *const pages[][2] = {
        {"<a href=/>x</a><form hidden action=\"/at/1\">",
         "<a href=/p/>x</a><form hidden action=\"/p/at/1\">"},
        {"<img\nsrc='/a' data-at=/b><button formaction=/c>",
         "<img\nsrc='/p/a' data-at=/p/b><button formaction=/p/c>"},
        {"<!-- it's --><a href=/a>", "<!-- it's --><a href=/p/a>"},
        {"<p>5 href=/a mg/L</p><input value=\"x href=/a\"><input value=/a>", NULL},
        {"<a href=\"https://pacs/x\"><a href=//host><a href=#x><a href=\"", NULL}};
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
        struct live_answer a = {
            .type = "text/html", .body = strdup(pages[i][0]), .location = "/x"};
        prefix_add("/p", &a);
        assert_string_equal(a.body, pages[i][pages[i][1] != NULL]);
        assert_string_equal(a.location, "/p/x");
        free(a.body);
    }
    assert_string_equal(prefix_strip("/p", "/p"), "/");
    assert_string_equal(prefix_strip("/p", "/p/x"), "/x");
    assert_string_equal(prefix_strip("/p", "/print"), "/print");
}

static void
test_a_wrong_department_map_is_refused_whole(void **state)
{
    (void)state;
    static const char *const wrong[] = {"code,department\n1,03\n1,04\n",
                                        "code,department\n1,03\n2,3.1\n",
                                        "code,department\n1,03\n,04\n"};
    char error[DEPARTMENTS_ERROR_CHARS];
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        assert_null(departments_read(text_view(wrong[i]), error));
        assert_non_null(strstr(error, "departments.csv:3:"));
    }
    json_t *map = departments_read(text_view("code,department\n03,12\n"), error);
    assert_string_equal(departments_find(map, "03"), "12"); /* the own code comes first */
    json_decref(map);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_window_agrees_with_a_model),
        cmocka_unit_test(test_the_tokens_file_keeps_its_limits),
        cmocka_unit_test(test_a_prefix_reaches_urls_and_no_text),
        cmocka_unit_test(test_a_wrong_department_map_is_refused_whole),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
