/* Goal: results by FHIR R4 reach the import whole, in whatever form their system refers to
 * patient and results; what cannot be taken is named by its place. Method: Bundles and single
 * resources, read by the child process and by the import. */
#include "node/results/documents/fhir.h"
#include "node/results/documents/open_io.h"
#include "tests/import/fixture.h"

#define CARD "11010519491231002X"
#define PATIENT(id)                                                                            \
    "{\"resourceType\":\"Patient\"," id                                                        \
    "\"identifier\":[{\"system\":\"urn:oid:2.16.156.10011.1.3\",\"value\":\"" CARD             \
    "\"},{\"value\":\"17\"}],\"name\":[{\"family\":\"张\",\"given\":[\"建国\"]}],"             \
    "\"gender\":\"female\",\"birthDate\":\"1949-12-31\"}"
#define POTASSIUM(id, status)                                                                  \
    "{\"resourceType\":\"Observation\"," id "\"status\":\"" status                             \
    "\",\"code\":{\"coding\":[{\"system\":\"urn:his\",\"code\":\"77\"},{\"system\":"           \
    "\"http://loinc.org\",\"code\":\"2823-3\",\"display\":\"钾\"}]},\"valueQuantity\":{"       \
    "\"value\":6.50,\"unit\":\"mmol/L\"},\"referenceRange\":[{\"low\":{\"value\":3.50},"       \
    "\"high\":{\"value\":5.30}}],\"interpretation\":[{\"coding\":[{\"code\":\"H\"}]}]}"
#define REPORT(status, subject, result, more)                                                  \
    "{\"resourceType\":\"DiagnosticReport\",\"identifier\":[{\"value\":\"R1\"}],\"status\":"   \
    "\"" status "\",\"code\":{\"text\":\"电解质\"},\"effectiveDateTime\":"                     \
    "\"2026-12-03T08:15:00.5+08:00\",\"issued\":\"2026-12-03T02:00:00Z\",\"subject\":" subject \
    ",\"result\":[{\"reference\":\"" result "\"}]" more "}"
#define BUNDLE(entries)                                                                        \
    "{\"resourceType\":\"Bundle\",\"type\":\"collection\",\"entry\":[" entries "]}"

static char said[DOCUMENTS_SAID_CHARS];

static struct outcome
read_text(const char *text, size_t refusals)
{
    uint8_t *message;
    size_t count, refused;
    assert_true(documents_are(text_view(text)));
    assert_int_equal(documents_read(text_view(text), &message, &count, &refused, said),
                     STATUS_OK);
    assert_int_equal(refused, refusals);
    struct outcome o = import_view((struct view){message, count}, NULL);
    free(message);
    return o;
}

#define RESOURCE(resource) "{\"resource\":" resource "}"
#define NAMED(url, resource) "{\"fullUrl\":\"" url "\",\"resource\":" resource "}"
#define REFERENCE(to) "{\"reference\":\"" to "\"}"

/* One report, whose patient and result are referred to in all ways. */
static const char relative[] = BUNDLE(RESOURCE(PATIENT("\"id\":\"p\",")) "," RESOURCE(
    POTASSIUM("\"id\":\"k\",", "final")) "," RESOURCE(REPORT("final", REFERENCE("Patient/p"),
                                                             "Observation/k", "")));
static const char uuids[] =
    BUNDLE(RESOURCE(REPORT("final", REFERENCE("urn:uuid:1"), "urn:uuid:2", "")) "," NAMED(
        "urn:uuid:1", PATIENT("")) "," NAMED("urn:uuid:2", POTASSIUM("", "final")));
static const char addresses[] = BUNDLE(RESOURCE(REPORT(
    "final", REFERENCE("http://his/fhir/Patient/p/_history/2"), "http://his/fhir/Observation/k",
    "")) "," NAMED("http://his/fhir/Patient/p",
                   PATIENT("\"id\":\"p\",")) "," RESOURCE(POTASSIUM("\"id\":\"k\",", "final")));
static const char contained[] = "\xef\xbb\xbf" REPORT(
    "final", REFERENCE("#p"), "#k",
    ",\"contained\":[" PATIENT("\"id\":\"p\",") "," POTASSIUM("\"id\":\"k\",", "final") "]");

static void
test_an_unknown_status_does_not_become_final(void **state)
{
    (void)state;
    struct outcome o =
        read_text(REPORT("unknown", REFERENCE("#p"), "#k",
                         ",\"contained\":[" PATIENT("\"id\":\"p\",") "," POTASSIUM(
                             "\"id\":\"k\",", "unknown") "]"),
                  0);
    EXPECT(&o, "0.status", "unknown");
    outcome_free(&o);
}

static void
test_a_report_is_whole_however_it_refers_to_its_parts(void **state)
{
    (void)state;
    const char *const texts[] = {relative, uuids, addresses, contained};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        struct outcome o = read_text(texts[i], 0);
        EXPECT(&o, "0.report_id", "R1");
        EXPECT(&o, "0.action", "publish");
        EXPECT(&o, "0.patient.identifiers.0.value", CARD);
        EXPECT(&o, "0.patient.birth_date", "1949-12-31");
        EXPECT(&o, "0.patient.sex", "F");
        EXPECT(&o, "0.examined_at", "2026-12-03T08:15:00+08:00");
        EXPECT(&o, "0.items.0.code", "LAB.K");
        EXPECT(&o, "0.items.0.value", "6.50");
        EXPECT(&o, "0.items.0.reference", "3.50-5.30");
        EXPECT(&o, "0.items.0.flags.0", "H");
        outcome_free(&o);
    }
}

static void
test_each_status_has_its_effect(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {REPORT("entered-in-error", "{\"identifier\":{\"value\":\"" CARD "\"}}", "#k",
                ",\"contained\":[" POTASSIUM("\"id\":\"k\",", "final") "]"),
         "withdraw"},
        {REPORT("registered", "{\"identifier\":{\"value\":\"" CARD "\"}}", "#k",
                ",\"contained\":[" POTASSIUM("\"id\":\"k\",", "registered") "]"),
         "hold"},
        {REPORT("amended", "{\"identifier\":{\"value\":\"" CARD "\"}}", "#k",
                ",\"contained\":[" POTASSIUM("\"id\":\"k\",", "amended") "]"),
         "publish"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = read_text(cases[i][0], 0);
        EXPECT(&o, "0.action", cases[i][1]);
        EXPECT(&o, "0.patient.identifiers.0.type", "RI");
        outcome_free(&o);
    }
}

static void
test_what_cannot_be_taken_is_named_by_its_place(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"{\"resource\":" REPORT("done", "{\"reference\":\"Patient/p\"}", "Observation/k",
                                 "") "}",
         "Bundle.entry[2].resource.status"},
        {"{\"resource\":" REPORT("final", "{\"reference\":\"Patient/q\"}", "Observation/k",
                                 "") "}",
         "Bundle.entry[2].resource.subject"},
        {"{\"resource\":" REPORT("final", "{\"reference\":\"Patient/p\"}", "Observation/x",
                                 "") "}",
         "Bundle.entry[2].resource.result[0]"},
        {"{\"request\":{\"method\":\"DELETE\",\"url\":\"Observation/k\"}}", "Bundle.entry[2]"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[8000];
        snprintf(text, sizeof text,
                 BUNDLE("{\"resource\":" PATIENT("\"id\":\"p\",") "},{\"resource\":" REPORT(
                     "final", "{\"reference\":\"Patient/p\"}", "#k",
                     ",\"contained\":[" POTASSIUM("\"id\":\"k\",", "final") "]") "},%s"),
                 cases[i][0]);
        struct outcome o = read_text(text, 1);
        EXPECT(&o, "0.items.0.value", "6.50");
        assert_non_null(strstr(said, cases[i][1]));
        outcome_free(&o);
    }
    static const char *const wrong[] = {"{\"resourceType\":\"Patient\"}",
                                        "{\"resourceType\":\"Observation\",",
                                        "{\"resourceType\":\"Bundle\",\"entry\":1.}"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        uint8_t *message;
        size_t count, refused;
        assert_int_equal(documents_read(text_view(wrong[i]), &message, &count, &refused, said),
                         STATUS_MALFORMED);
        assert_string_not_equal(said, "");
    }
}

static void
test_resources_stand_one_after_another(void **state)
{
    (void)state;
    char text[8000];
    snprintf(text, sizeof text, "%s\n%s\n{\"resourceType\":\"Patient\"}\n", relative, uuids);
    struct outcome o = read_text(text, 0);
    EXPECT(&o, "0.items.0.value", "6.50");
    EXPECT(&o, "1.items.0.value", "6.50");
    outcome_free(&o);
}

static void
test_values_of_all_types_keep_their_letters(void **state)
{
    (void)state;
    static const char *const values[][2] = {
        {"\"valueQuantity\":{\"value\":0.50,\"comparator\":\"<\"}", "<0.50"},
        {"\"valueString\":\"阴性 | ^\"", "阴性 | ^"},
        {"\"valueCodeableConcept\":{\"text\":\"弱阳性\"}", "弱阳性"},
        {"\"valueRatio\":{\"numerator\":{\"value\":1},\"denominator\":{\"value\":80}}", "1:80"},
        {"\"valueRange\":{\"low\":{\"value\":2},\"high\":{\"value\":5}}", "2-5"},
        {"\"valueInteger\":7", "7"},
        {"\"valueQuantity\":{\"value\":1.20e3}", "1.20e3"}};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        char text[2000];
        snprintf(
            text, sizeof text,
            "{\"resourceType\":\"Observation\",\"id\":\"o\",\"status\":\"final\",\"subject\":{"
            "\"identifier\":{\"value\":\"" CARD "\"}},\"effectiveDateTime\":\"2026-12-03\","
            "\"code\":{\"coding\":[{\"system\":\"http://loinc.org\",\"code\":\"2823-3\"}]},%s}",
            values[i][0]);
        struct outcome o = read_text(text, 0);
        EXPECT(&o, "0.items.0.value", values[i][1]);
        outcome_free(&o);
    }
}

/* A report of the patient whose one result has these further members. */
static const char *
report_with(const char *members)
{
    static char text[4000];
    snprintf(
        text, sizeof text,
        REPORT(
            "final", REFERENCE("#p"), "#k",
            ",\"contained\":[" PATIENT(
                "\"id\":\"p\",") ",{\"resourceType\":\"Observation\",\"id\":\"k\",\"status\":"
                                 "\"final\",\"code\":{\"coding\":[{\"system\":\"http://"
                                 "loinc.org\",\"code\":\"2823-3\"}]},\"valueQuantity\":{"
                                 "\"value\":5.8,\"unit\":\"mmol/L\"},%s}]"),
        members);
    return text;
}

static void
test_a_result_that_may_mean_something_else_is_refused(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"\"subject\":{\"identifier\":{\"value\":\"110105194912310021\"}}", "another subject"},
        {"\"subject\":" REFERENCE("Patient/other"), "another subject"},
        {"\"focus\":[{\"display\":\"胎儿\"}]", "focus"},
        {"\"modifierExtension\":[{\"url\":\"x\"}]", "modifierExtension"},
        {"\"referenceRange\":[{\"modifierExtension\":[{}]}]", "modifierExtension"},
        {"\"hasMember\":[" REFERENCE("#gone") "]", "hasMember"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint8_t *message = NULL;
        size_t count, refused;
        assert_int_equal(documents_read(text_view(report_with(cases[i][0])), &message, &count,
                                        &refused, said),
                         STATUS_MALFORMED);
        assert_non_null(strstr(said, cases[i][1]));
        free(message);
    }
}

static void
test_labels_notes_and_ranges_are_read_in_full(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"\"meta\":{\"security\":[{\"code\":\"N\"}]}", "0.action", "publish"},
        {"\"subject\":{\"identifier\":{\"value\":\"" CARD "\"}}", "0.action", "publish"},
        {"\"note\":[{\"text\":\"已复核\"},{\"text\":\"标本严重溶血\"}]", "0.items.0.note",
         "已复核\n标本严重溶血"},
        {"\"referenceRange\":[{\"text\":\"3.7-5.9\",\"age\":{\"high\":{\"value\":28,\"code\":"
         "\"d\"}}},{\"text\":\"3.5-5.3\",\"age\":{\"low\":{\"value\":18,\"code\":\"a\"}}}]",
         "0.items.0.reference", "3.5-5.3"},
        {"\"referenceRange\":[{\"text\":\"1-2\",\"appliesTo\":[{\"text\":\"男\"}]},{\"text\":"
         "\"3-4\",\"appliesTo\":[{\"text\":\"女\"}]}]",
         "0.items.0.reference", "3-4"},
        {"\"referenceRange\":[{\"text\":\"2.8-6.2\",\"type\":{\"text\":\"危急值\"}},{\"text\":"
         "\"3.5-5.3\"}]",
         "0.items.0.reference", "3.5-5.3"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct outcome o = read_text(report_with(cases[i][0]), 0);
        EXPECT(&o, cases[i][1], cases[i][2]);
        outcome_free(&o);
    }
}

static void
test_only_codes_and_units_that_disagree_are_noted(void **state)
{
    (void)state;
    static const char *const cases[][5] = {
        /* second code, printed and coded unit, fasting, note */
        {"2823-3", "mmol/L", "mmol/L", "空腹", ""},
        {"2823-3", "ng/mL", "ug/L", "空腹", ""},
        {"2823-3", "mmol/L", "mg/dL", "空腹", "另一单位：mg/dL"},
        {"2951-2", "mmol/L", "mmol/L", "空腹", "另一代码所指项目：钠"},
        {"2823-3", "mmol/L", "mmol/L", "非空腹", "collection: 非空腹"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[2000];
        snprintf(
            text, sizeof text,
            "{\"resourceType\":\"Observation\",\"id\":\"o\",\"status\":\"final\",\"subject\":{"
            "\"identifier\":{\"value\":\"" CARD "\"}},\"effectiveDateTime\":\"2026-12-03\","
            "\"code\":{\"coding\":[{\"system\":\"http://loinc.org\",\"code\":\"2823-3\"},"
            "{\"system\":\"http://loinc.org\",\"code\":\"%s\"}]},"
            "\"valueQuantity\":{\"value\":4.1,\"unit\":\"%s\",\"code\":\"%s\"},"
            "\"specimen\":{\"reference\":\"#s\"},\"contained\":[{\"resourceType\":\"Specimen\","
            "\"id\":\"s\",\"collection\":{\"fastingStatusCodeableConcept\":{\"text\":\"%s\"}}}]"
            "}",
            cases[i][0], cases[i][1], cases[i][2], cases[i][3]);
        struct outcome o = read_text(text, 0);
        EXPECT(&o, "0.items.0.note", cases[i][4]);
        outcome_free(&o);
    }
}

/* The confined decoder cannot load a character set once it has read the set's name. */
static void
test_an_attached_text_is_read_in_its_own_character_set(void **state)
{
    static const char report[] =
        "{\"resourceType\":\"DiagnosticReport\",\"identifier\":[{\"value\":\"R1\"}],"
        "\"status\":\"final\",\"category\":[{\"coding\":[{\"code\":\"RAD\"}]}],"
        "\"code\":{\"text\":\"CT\"},\"effectiveDateTime\":\"2026-12-03T08:15:00+08:00\","
        "\"presentedForm\":[{\"contentType\":\"text/plain; charset=Big5\","
        "\"data\":\"wvmqzaW8qKOyp7Fg\"}],\"subject\":{\"reference\":\"#p\"},"
        "\"contained\":[" PATIENT("\"id\":\"p\",") "]}";
    uint8_t *message;
    size_t count, refused;
    (void)state;
    assert_int_equal(documents_read(text_view(report), &message, &count, &refused, said),
                     STATUS_OK);
    assert_non_null(strstr((const char *)message, "雙肺未見異常"));
    free(message);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_codes_and_units_that_disagree_are_noted),
        cmocka_unit_test(test_a_report_is_whole_however_it_refers_to_its_parts),
        cmocka_unit_test(test_an_unknown_status_does_not_become_final),
        cmocka_unit_test(test_a_result_that_may_mean_something_else_is_refused),
        cmocka_unit_test(test_labels_notes_and_ranges_are_read_in_full),
        cmocka_unit_test(test_an_attached_text_is_read_in_its_own_character_set),
        cmocka_unit_test(test_each_status_has_its_effect),
        cmocka_unit_test(test_what_cannot_be_taken_is_named_by_its_place),
        cmocka_unit_test(test_resources_stand_one_after_another),
        cmocka_unit_test(test_values_of_all_types_keep_their_letters)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
