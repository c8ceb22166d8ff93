/* Goal: whatever comes in as JSON, a decision comes out, and what cannot be
 * read is unknown; hostile text is refused in one line.
 * Method: members of a good input are replaced by every kind of wrong value;
 * dates and times at their edges; texts that are no JSON. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/core/decision/input.h"
#include "node/core/decision/json.h"
#include "node/results/rules/rules.h"
#include "tests/rules/set.h"

/* The first vector of a pack is its best case. */
static json_t *
best_case(const char *pack)
{
    size_t index = policy_set_find(set, pack, strlen(pack));
    struct view vectors = policy_set_vectors(set, index);
    const uint8_t *newline = memchr(vectors.bytes, '\n', vectors.count);
    assert_non_null(newline);
    json_t *vector =
        json_loadb((const char *)vectors.bytes, (size_t)(newline - vectors.bytes), 0, NULL);
    json_t *input = json_deep_copy(json_object_get(vector, "input"));
    json_decref(vector);
    return input;
}

/* Decide and keep: the verdict and, where asked, the value of a check. */
static void
assert_decided(const json_t *input, const char *verdict, const char *check, const char *value)
{
    json_t *out = NULL;
    assert_int_equal(policy_answer(set, POLICY_DECIDE, input, NULL, &out), STATUS_OK);
    assert_non_null(out);
    if (check != NULL) {
        const json_t *checks = json_object_get(out, "checks");
        assert_string_equal(json_string_value(json_object_get(checks, check)), value);
    }
    if (verdict != NULL) {
        assert_string_equal(json_string_value(json_object_get(out, "verdict")), verdict);
    }
    json_decref(out);
}

/* JSON gives a message, the message gives JSON, and that gives the same message and the same
 * decision. */
static void
assert_same_again(const json_t *input)
{
    struct pb_box a, b;
    ProtobufCMessage *first, *second;
    json_t *answers[2];
    pb_box_init(&a);
    pb_box_init(&b);
    const ProtobufCMessageDescriptor *d = &hr__decision__input__descriptor;
    assert_int_equal(policy_message_from_json(input, d, &a.arena, NULL, &first), STATUS_OK);
    json_t *written = policy_message_to_json(first);
    assert_int_equal(policy_message_from_json(written, d, &b.arena, NULL, &second), STATUS_OK);
    if (!pb_equal(first, second)) {
        fail_msg("%s became %s", json_dumps(input, 0), json_dumps(written, 0));
    }
    assert_int_equal(policy_answer(set, POLICY_DECIDE, input, NULL, &answers[0]), STATUS_OK);
    assert_int_equal(policy_answer(set, POLICY_DECIDE, written, NULL, &answers[1]), STATUS_OK);
    assert_true(json_equal(answers[0], answers[1]));
    json_decref(answers[0]);
    json_decref(answers[1]);
    json_decref(written);
    pb_close(&a);
    pb_close(&b);
}

/* Every member but pack and moment, at every depth, replaced by every kind of value: a
 * decision each time, and the same from the message. */
static size_t
replace_everywhere(json_t *root, json_t *at)
{
    static const char *const values[] = {"null",
                                         "true",
                                         "\"\"",
                                         "\"\\u0000\"",
                                         "-1",
                                         "1.5",
                                         "[]",
                                         "{}",
                                         "[null]",
                                         "[[]]",
                                         "[{}]",
                                         "9007199254740993",
                                         "\"9999-99-99\"",
                                         "\"9999-12-31T23:59:60+23:59\"",
                                         "\"0000-01-01T00:00:00-23:59\"",
                                         "\"2025H3\""};
    size_t decided = 0;
    void *next;
    for (void *i = json_object_iter(at); i != NULL; i = next) {
        const char *key = json_object_iter_key(i);
        json_t *old = json_incref(json_object_iter_value(i));
        next = json_object_iter_next(at, i);
        if (strcmp(key, "pack") == 0 || strcmp(key, "at") == 0) {
            json_decref(old);
            continue;
        }
        for (size_t v = 0; v < sizeof values / sizeof values[0]; v++) {
            json_object_set_new(at, key,
                                json_loads(values[v], JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL));
            assert_same_again(root);
            decided++;
        }
        json_object_set_new(at, key, old);
        if (json_is_object(old)) {
            decided += replace_everywhere(root, old);
        } else if (json_is_array(old) && json_is_object(json_array_get(old, 0))) {
            decided += replace_everywhere(root, json_array_get(old, 0));
        }
        next = json_object_iter_next(at, json_object_iter_at(at, key));
    }
    return decided;
}

static void
test_every_member_may_hold_anything(void **state)
{
    (void)state;
    static const char *const packs[] = {"shanxi-2021", "chuanyu-2022", "hunan-2025",
                                        "hubei-2023", "taiyuan-2024"};
    size_t decided = 0;
    for (size_t i = 0; i < 5; i++) {
        json_t *input = best_case(packs[i]);
        decided += replace_everywhere(input, input);
        json_decref(input);
    }
    printf("%zu decisions\n", decided);
    assert_true(decided > 3000);
}

static void
test_an_input_with_nothing_but_pack_and_moment_is_all_unknown(void **state)
{
    (void)state;
    json_t *input = json_pack("{s:s, s:s}", "pack", "hunan-2025", "at", "2026-06-01T08:00:00Z");
    json_t *out = NULL;
    assert_int_equal(policy_answer(set, POLICY_DECIDE, input, NULL, &out), STATUS_OK);
    assert_string_equal(json_string_value(json_object_get(out, "verdict")), "may");
    assert_string_equal(json_string_value(json_object_get(out, "at_best")), "must");
    assert_string_equal(json_string_value(json_object_get(out, "default")), "ask");
    /* Each unknown check is named with what would settle it. */
    const json_t *unknown = json_object_get(out, "unknown");
    assert_true(json_array_size(unknown) > 10);
    for (size_t i = 0; i < json_array_size(unknown); i++) {
        const char *check = json_string_value(json_array_get(unknown, i));
        const json_t *settle = json_object_get(json_object_get(out, "settle"), check);
        assert_true(json_string_length(json_object_get(settle, "zh")) > 3);
        assert_true(json_string_length(json_object_get(settle, "en")) > 3);
        assert_non_null(json_object_get(json_object_get(out, "rules"), check));
    }
    json_decref(out);
    json_decref(input);
}

static void
test_critical_corrected_preliminary_or_doubtful_is_never_preselected(void **state)
{
    (void)state;
    static const struct {
        const char *member, *value, *expected;
    } cases[] = {
        {NULL, NULL, "recognize"},         {"critical", "true", "ask"},
        {"critical", "null", "ask"},       {"status", "\"corrected\"", "ask"},
        {"status", "null", "ask"},         {"status", "\"preliminary\"", "ask"},
        {"in_doubt", "true", "ask"},       {"in_doubt", "false", "recognize"},
        {"in_doubt", "null", "recognize"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        json_t *input = best_case("hubei-2023");
        json_t *out = NULL;
        if (cases[i].member != NULL) {
            json_object_set_new(json_object_get(input, "result"), cases[i].member,
                                json_loads(cases[i].value, JSON_DECODE_ANY, NULL));
        }
        assert_int_equal(policy_answer(set, POLICY_DECIDE, input, NULL, &out), STATUS_OK);
        assert_string_equal(json_string_value(json_object_get(out, "default")),
                            cases[i].expected);
        json_decref(out);
        json_decref(input);
    }
}

/* ---- times --------------------------------------------------------------------- */

static struct hr_text
text(const char *s)
{
    return (struct hr_text){s, strlen(s)};
}

static void
test_times_are_read_as_instants(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t second;
    } good[] = {
        {"1970-01-01T00:00:00Z", 0},
        {"2026-11-22T01:02:03+08:00", 1795280523},
        {"2026-11-21T17:02:03z", 1795280523},
        {"2000-02-29t23:59:60-00:00", 951868800},
        {"0000-01-01T00:00:00Z", INT64_C(-62167219200)},
        {"9999-12-31T23:59:59Z", INT64_C(253402300799)},
        {"1969-12-31T23:59:59.5Z", -1},
        {"20261122010203", 1795280523}, /* HL7 v2 */
        {"20261121170203.25+0000", 1795280523},
        {"202611220102", 1795280520},
        {"202611211302-0400", 1795280520},
    };
    static const char *const bad[] = {"",
                                      "2026-11-22",
                                      "2026-11-22T01:02:03",
                                      "2026-11-22 01:02:03Z",
                                      "2026-02-29T00:00:00Z",
                                      "2026-13-01T00:00:00Z",
                                      "2026-00-01T00:00:00Z",
                                      "2026-01-00T00:00:00Z",
                                      "2026-01-01T24:00:00Z",
                                      "2026-01-01T00:60:00Z",
                                      "2026-01-01T00:00:61Z",
                                      "2026-01-01T00:00:00.Z",
                                      "2026-01-01T00:00:00+24:00",
                                      "2026-01-01T00:00:00+0800",
                                      "2026-01-01T00:00:00+08:00x",
                                      "+2026-01-01T00:00:00Z",
                                      "1900-02-29T00:00:00Z",
                                      "2026-01-01T00:00:00,5Z",
                                      "20260101T000000Z",
                                      "2026010100",
                                      "20260101000",
                                      "202601012400",
                                      "20260101000060+08:00",
                                      "202601010000.5",
                                      "20260101000000.",
                                      "202601010000Z",
                                      "202602300000",
                                      "2026-01-01T0a:00:00Z"};
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        struct hr_time t = hr_time_parse(text(good[i].text));
        assert_true(t.known);
        assert_int_equal(t.second, good[i].second);
    }
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        if (hr_time_parse(text(bad[i])).known) {
            fail_msg("%s was read", bad[i]);
        }
    }
    assert_false(hr_time_parse((struct hr_text){NULL, 0}).known);
    /* Days follow each other without a gap, from 0000-01-01 to 9999-12-31. */
    int32_t expected = -719528;
    for (int year = 0; year <= 9999; year++) {
        for (int month = 1; month <= 12; month++) {
            for (int day = 1; day <= 31; day++) {
                char label[40];
                snprintf(label, sizeof label, "%04d-%02d-%02d", year, month, day);
                struct hr_date date = hr_date_parse(text(label));
                if (date.known) {
                    assert_int_equal(date.day, expected++);
                }
            }
        }
    }
    assert_int_equal(expected, 2932897);
}

static void
test_examined_before_decision_compares_instants_exactly(void **state)
{
    (void)state;
    static const struct {
        const char *at, *examined, *value;
    } cases[] = {
        {"2025-06-01T08:00:00+08:00", "2025-06-01T00:00:00Z", "true"},
        {"2025-06-01T08:00:00+08:00", "2025-06-01T00:00:00.000000000000000000001Z", "false"},
        {"2025-06-01T08:00:00.5+08:00", "2025-06-01T00:00:00.50Z", "true"},
        {"2025-06-01T08:00:00.05+08:00", "2025-06-01T00:00:00.5Z", "false"},
        {"2025-06-01T00:30:00+08:00", "2025-06-01T01:00:00+09:00", "true"},
        {"2025-06-01T00:00:00+08:00", "2025-06-01", "unknown"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        json_t *input = best_case("hubei-2023");
        json_object_set_new(input, "at", json_string(cases[i].at));
        json_object_set_new(json_object_get(input, "result"), "examined_at",
                            json_string(cases[i].examined));
        assert_decided(input, NULL, "examined_before_decision", cases[i].value);
        json_decref(input);
    }
}

/* ---- readings of wrong members ---------------------------------------------------- */

static void
assert_reads(const char *pack, const char *folder, const char *member, const char *value,
             const char *check, const char *expected)
{
    json_t *input = best_case(pack);
    json_object_set_new(folder == NULL ? input : json_object_get(input, folder), member,
                        json_loads(value, JSON_DECODE_ANY, NULL));
    assert_decided(input, NULL, check, expected);
    json_decref(input);
}

static void
test_one_unreadable_entry_makes_its_list_unknown(void **state)
{
    (void)state;
    assert_reads("shanxi-2021", "issuer", "listing",
                 "[{\"status\":\"listed\"},{\"status\":\"exited\",\"from\":\"soon\"}]",
                 "issuer_listed", "unknown");
    assert_reads("shanxi-2021", "issuer", "listing", "[{\"status\":\"great\"}]",
                 "issuer_standing", "unknown");
    assert_reads("shanxi-2021", "issuer", "listing", "[{\"status\":\"great\"}]",
                 "issuer_listed", "true");
    assert_reads("hubei-2023", "quality", "rounds",
                 "[{\"organiser\":\"national\",\"date\":\"2024-02-30\",\"passed\":true}]",
                 "quality", "unknown");
    assert_reads("hubei-2023", "quality", "rounds",
                 "[{\"organiser\":\"national\",\"date\":\"2020-02-20\"}]", "quality",
                 "unknown");
    assert_reads("hubei-2023", "result", "marks", "[\"\\u2605\", 5]", "marked", "true");
    assert_reads("hubei-2023", "result", "marks", "[5]", "marked", "unknown");
    assert_reads("hubei-2023", "result", "marks", "[\"x\"]", "marked", "false");
    assert_reads("hubei-2023", "result", "marks", "\"\\u2605\"", "marked", "unknown");
    assert_reads("hubei-2023", "result", "marks", "[\"\\u9102\\u2028\\u00a0H\\u3000R\\t\"]",
                 "marked", "true");
    assert_reads("hubei-2023", "result", "marks", "[\"\\u9102\\u200bHR\"]", "marked", "false");
    assert_reads("chuanyu-2022", "quality", "inspection_failed_year", "\"2024\"", "inspection",
                 "unknown");
    assert_reads("hunan-2025", NULL, "annex", "{\"listed\":true,\"limit_days\":\"9\"}",
                 "window", "unknown");
    assert_reads("hunan-2025", NULL, "annex", "{\"listed\":true,\"limit_days\":1e9}", "window",
                 "true");
    assert_reads("hunan-2025", NULL, "annex", "{\"listed\":true,\"limit_days\":-1.0}", "window",
                 "false");
    assert_reads("hunan-2025", NULL, "annex", "5", "item_listed", "unknown");
}

static void
test_a_repeat_afterwards_is_judged_by_the_rules_of_its_decision(void **state)
{
    static const struct {
        const char *codes[2];
        bool noted;
        enum policy_reason reason;
        const char *pack;
        uint32_t title;
    } cases[] = {
        {{"NEG.EMERGENCY"}, false, POLICY_REASON_ENOUGH, "hubei-2023", 0},
        {{NULL}, false, POLICY_REASON_NONE, "hubei-2023", 0},
        {{"NEG.OTHER"}, false, POLICY_REASON_UNNOTED, "hubei-2023", 0},
        {{"NEG.OTHER"}, true, POLICY_REASON_ENOUGH, "hubei-2023", 0},
        {{"SIGNED_NEED"}, true, POLICY_REASON_REJECTED, "hubei-2023", 0},
        {{"SIGNED_NEED", "NEG.EMERGENCY"}, false, POLICY_REASON_ENOUGH, "hubei-2023", 0},
        /* 0: the recorded doctor signs, who is a chief physician */
        {{"SIGNED_NEED"}, true, POLICY_REASON_ENOUGH, "shanxi-2021", 0},
        {{"SIGNED_NEED"}, true, POLICY_REASON_UNSIGNED, "shanxi-2021", 1},
        {{"SIGNED_NEED"}, true, POLICY_REASON_ENOUGH, "shanxi-2021", 2}};
    (void)state;
    for (size_t i = 0; i <= sizeof cases / sizeof *cases; i++) {
        bool free = i == sizeof cases / sizeof *cases; /* nothing is known, nothing is due */
        const char *id = cases[free ? 0 : i].pack;
        json_t *json = best_case(id);
        const struct hr_pack *pack = policy_set_pack(set, policy_set_find(set, id, strlen(id)));
        enum policy_reason reason;
        struct pb_box box;
        ProtobufCMessage *m;
        pb_box_init(&box);
        if (free) {
            json_object_del(json, "issuer");
        }
        assert_int_equal(policy_message_from_json(json, &hr__decision__input__descriptor,
                                                  &box.arena, NULL, &m),
                         STATUS_OK);
        char *codes[2] = {(char *)(uintptr_t)cases[free ? 1 : i].codes[0],
                          (char *)(uintptr_t)cases[free ? 1 : i].codes[1]};
        struct policy_repeat repeat = {.codes = codes,
                                       .count = codes[0] == NULL   ? 0
                                                : codes[1] == NULL ? 1
                                                                   : 2,
                                       .noted = !free && cases[i].noted,
                                       .title = free ? 0 : cases[i].title};
        assert_int_equal(policy_input_reason(pack, policy_set_catalog(set),
                                             (const Hr__Decision__Input *)m, &repeat, &reason),
                         STATUS_OK);
        assert_int_equal(reason, free ? POLICY_REASON_ENOUGH : cases[i].reason);
        pb_close(&box);
        json_decref(json);
    }
}

/* ---- text ----------------------------------------------------------------------- */

static void
assert_refused(const char *json, size_t bytes, const char *part)
{
    json_t *out = NULL;
    enum status st = policy_answer_line(set, POLICY_DECIDE, json, bytes, &out);
    assert_true(st == STATUS_MALFORMED || st == STATUS_NOT_FOUND);
    const char *error = json_string_value(json_object_get(out, "error"));
    assert_non_null(error);
    if (strstr(error, part) == NULL || strchr(error, '\n') != NULL) {
        fail_msg("'%s' where '%s' is expected", error, part);
    }
    json_decref(out);
}

static void
test_what_cannot_be_decided_is_refused_in_one_line(void **state)
{
    (void)state;
    static char deep[10000];
    memset(deep, '[', sizeof deep);
    assert_refused("", 0, "is blank");
    assert_refused(" \t\r", 3, "is blank");
    assert_refused("{", 1, "is not JSON");
    assert_refused("[]", 2, "is not a JSON object");
    assert_refused("7", 1, "is not a JSON object");
    assert_refused("{}", 2, "names no pack");
    assert_refused("{\"pack\":null}", 13, "names no pack");
    assert_refused("{\"pack\":5}", 10, "pack is not a text");
    assert_refused("{\"pack\":\"utopia-2030\"}", 22, "pack is not known here");
    assert_refused("{\"pack\":\"hubei-2023\"}", 21, "at is not a time");
    assert_refused("{\"pack\":\"hubei-2023\",\"at\":\"today\"}", 34, "at is not a time");
    assert_refused("{\"pack\":\"hubei-2023\",\"pack\":\"hubei-2023\"}", 43, "duplicate");
    assert_refused("{\"pack\":\"hubei-2023\"} x", 23, "is not JSON");
    assert_refused("{\"pack\":\"hubei-2023\xff\"}", 22, "is not JSON");
    assert_refused(deep, sizeof deep, "is not JSON");
    /* What was read is not repeated: it may name a patient. */
    json_t *out = NULL;
    const char *text_with_name = "{\"pack\":\"hubei-2023\", \"name\": Zhang San }";
    assert_int_equal(
        policy_answer_line(set, POLICY_DECIDE, text_with_name, strlen(text_with_name), &out),
        STATUS_MALFORMED);
    assert_null(strstr(json_string_value(json_object_get(out, "error")), "Zhang"));
    json_decref(out);
}

/* The answer to a line as text, without the members that every decision has. */
static char *
answer_of(const char *line, enum policy_question question)
{
    json_t *out = NULL;
    (void)!policy_answer_line(set, question, line, strlen(line), &out);
    json_t *kept = json_object();
    static const char *const names[] = {"id", "item", "error", "problems"};
    for (size_t i = 0; i < 4; i++) {
        json_object_set(kept, names[i], json_object_get(out, names[i]));
    }
    char *text = json_dumps(kept, JSON_COMPACT);
    json_decref(kept);
    json_decref(out);
    return text;
}

static void
test_an_answer_names_its_question_and_what_it_did_not_understand(void **state)
{
    (void)state;
    static const struct {
        const char *line, *answer;
    } cases[] = {{"{\"id\":7,\"item\":\"LAB.K\",\"pack\":\"hubei-2023\",\"at\":\"2026-06-01T08:"
                  "00:00Z\"}",
                  "{\"id\":7,\"item\":\"LAB.K\"}"},
                 {"{\"pack\":\"hubei-2023\",\"at\":\"2026-06-01T08:00:00Z\",\"quality\":{"
                  "\"inspection_failed_year\":\"unknown\"}}",
                  "{}"},
                 {"{\"id\":\"a\",\"item\":\"LAB.K\",\"pack\":\"nowhere-1\"}",
                  "{\"id\":\"a\",\"item\":\"LAB.K\",\"error\":\"pack is not known here; see "
                  "huren policy "
                  "list\"}"},
                 {"{\"pack\":\"hubei-2023\",\"at\":\"2026-06-01T08:00:00Z\",\"isuer\":{},"
                  "\"issuer\":{\"listing\":[{\"status\":\"listed\",\"from\":\"soon\"}]},"
                  "\"result\":{\"status\":\"FINAL\",\"images\":\"false\"}}",
                  "{\"problems\":["
                  "{\"member\":\"issuer.listing[0].from\",\"problem\":\"\\\"soon\\\" cannot be "
                  "read: expected "
                  "a day like 2024-03-01\"},"
                  "{\"member\":\"result.status\",\"problem\":\"\\\"FINAL\\\" cannot be read: "
                  "expected final, "
                  "corrected, preliminary or cancelled\"},"
                  "{\"member\":\"result.images\",\"problem\":\"\\\"false\\\" cannot be read: "
                  "expected true or "
                  "false\"},"
                  "{\"member\":\"isuer\",\"problem\":\"is not a member of the contract\"}]}"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (int mark = 0; mark < 2; mark++) {
            char *text = answer_of(cases[i].line, mark ? POLICY_MARK : POLICY_DECIDE);
            assert_string_equal(text, cases[i].answer);
            free(text);
        }
    }
}

static void
test_numbers_that_fit_nowhere_are_unknown(void **state)
{
    (void)state;
    char error[256] = "";
    const char *json = "{\"pack\":\"hunan-2025\",\"at\":\"2026-06-01T08:00:00Z\",\"note\":"
                       "\"1e999 \\\" 1e999\","
                       "\"result\":{\"detector_rows\":99999999999999999999999999,"
                       "\"images\":1e999,\"x\":-1E+400}}";
    json_t *out = NULL;
    assert_int_equal(policy_answer_line(set, POLICY_DECIDE, json, strlen(json), &out),
                     STATUS_OK);
    json_decref(out);
    json_t *input;
    assert_int_equal(policy_json_parse(json, strlen(json), &input, error, sizeof error),
                     STATUS_OK);
    assert_string_equal(json_string_value(json_object_get(input, "note")), "1e999 \" 1e999");
    json_decref(input);
}

static void
test_an_input_is_the_same_as_message_and_as_json(void **state)
{
    (void)state;
    size_t count = 0;
    for (size_t pack = 0; pack < policy_set_count(set); pack++) {
        struct view vectors = policy_set_vectors(set, pack);
        for (size_t at = 0; at < vectors.count; count++) {
            const uint8_t *start = vectors.bytes + at;
            const uint8_t *newline = memchr(start, '\n', vectors.count - at);
            json_t *vector =
                json_loadb((const char *)start, (size_t)(newline - start), 0, NULL);
            assert_same_again(json_object_get(vector, "input"));
            json_decref(vector);
            at = (size_t)(newline - vectors.bytes) + 1;
        }
    }
    assert_true(count >= 500);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_member_may_hold_anything),
        cmocka_unit_test(test_an_input_with_nothing_but_pack_and_moment_is_all_unknown),
        cmocka_unit_test(test_critical_corrected_preliminary_or_doubtful_is_never_preselected),
        cmocka_unit_test(test_times_are_read_as_instants),
        cmocka_unit_test(test_examined_before_decision_compares_instants_exactly),
        cmocka_unit_test(test_one_unreadable_entry_makes_its_list_unknown),
        cmocka_unit_test(test_a_repeat_afterwards_is_judged_by_the_rules_of_its_decision),
        cmocka_unit_test(test_what_cannot_be_decided_is_refused_in_one_line),
        cmocka_unit_test(test_an_answer_names_its_question_and_what_it_did_not_understand),
        cmocka_unit_test(test_numbers_that_fit_nowhere_are_unknown),
        cmocka_unit_test(test_an_input_is_the_same_as_message_and_as_json),
    };
    return cmocka_run_group_tests(tests, set_load, set_free);
}
