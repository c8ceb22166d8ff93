/* Goal: what a hospital declares of its imaging counts as long as the authority's check does
 * not contradict it and the images are still kept; what a report says itself stays.
 * Method: a chest CT of h0 whose facts are half declared, under charters with and without a
 * failed round. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/imaging.h"
#include "proto/text.h"
#include "proto/words.h"
#include "tests/whole/input.h"
#include "tests/whole/world.h"

static char *declared[] = {(char[]){"images"}, (char[]){"detector_rows"}, (char[]){"nonsense"}};

struct made {
    struct world w;
    struct world_report r;
};

static void
open_made(struct made *m, const char *failed)
{
    world_open(&m->w, &(struct world_options){.failed = failed});
    world_report(&m->r, "R1", WORLD_CARD);
    m->r.report.kind = text_of("imaging");
    m->r.items[0].code = text_of("CT.CHEST.PLAIN");
    m->r.report.images = m->r.report.reviewed = 1;
    m->r.report.detector_rows = 64;
    m->r.report.declared = declared;
    m->r.report.n_declared = 3;
}

/* images, reviewed, detector_rows of the input, as "true true 64". */
static const char *
facts(const struct made *m)
{
    static char text[64];
    struct decision_case k = {.issuer = "h0", .receiver = "h3", .at_s = FIXTURE_NOW};
    json_t *o = input_json(m->w.charter, &k, WORLD_PACK, &m->r.report, &m->r.items[0]);
    const json_t *result = json_object_get(o, "result");
    const json_t *rows = json_object_get(result, "detector_rows");
    const char *words[2];
    static const char *const names[] = {"images", "reviewed"};
    for (size_t i = 0; i < 2; i++) {
        const json_t *v = json_object_get(result, names[i]);
        words[i] = v == NULL ? "unknown" : json_is_true(v) ? "true" : "false";
    }
    snprintf(text, sizeof text, "%s %s %d", words[0], words[1], (int)json_integer_value(rows));
    json_decref(o);
    return text;
}

static void
a_failed_check_takes_the_declaration_and_leaves_the_report(void **state)
{
    static const struct {
        const char *failed, *facts;
    } cases[] = {{NULL, "true true 64"},
                 {"CT", "unknown true 0"},
                 {"CT.CHEST.PLAIN", "unknown true 0"},
                 {"CT.HEAD.PLAIN", "true true 64"},
                 {"DR", "true true 64"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct made m;
        open_made(&m, cases[i].failed);
        assert_string_equal(facts(&m), cases[i].facts);
        assert_false(
            decision_declaration_refuted(m.w.charter, "h1", "CT.CHEST.PLAIN", FIXTURE_NOW));
        /* A decision of the day before the round knows nothing of it. */
        assert_false(decision_declaration_refuted(m.w.charter, "h0", "CT.CHEST.PLAIN",
                                                  FIXTURE_NOW - 4 * 86400));
        world_close(&m.w);
    }
}

static void
images_that_are_kept_no_longer_cannot_be_retrieved(void **state)
{
    static const struct {
        const char *until, *facts;
    } cases[] = {{"2027-01-15", "true true 64"}, /* the day of the decision */
                 {"2027-01-14", "false true 64"},
                 {"2027", "unknown true 64"},
                 {"9", "unknown true 64"}};
    struct made m;
    (void)state;
    open_made(&m, NULL);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        m.r.report.images_until = text_of(cases[i].until);
        assert_string_equal(facts(&m), cases[i].facts);
    }
    m.r.report.images = 2; /* no later day makes images of none */
    m.r.report.images_until = text_of("2030-01-01");
    assert_string_equal(facts(&m), "false true 64");
    world_close(&m.w);
}

static void
each_item_has_its_modality(void **state)
{
    static const struct {
        const char *code, *modality;
    } cases[] = {{"CT.CHEST.PLAIN", "CT"},
                 {"CTA.CORONARY", "CT"},
                 {"MRCP.BILIARY", "MR"},
                 {"DR.KNEE.L.FRONT_LAT", "DR"},
                 {"IMG.CLASS.CT64", "CT"},
                 {"IMG.CLASS.PETCT", "PETCT"},
                 {"IMG.CLASS.PLAIN_FILM", "XR"},
                 {"LAB.K", ""},
                 {"PATH.HE", ""},
                 {"", ""}};
    char modality[IMAGING_MODALITY_CHARS];
    struct policy_set *set;
    char error[256];
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        imaging_modality(cases[i].code, modality);
        assert_string_equal(modality, cases[i].modality);
    }
    OK(policy_set_load_embedded(&set, error, sizeof error));
    const struct hr_catalog *catalog = policy_set_catalog(set);
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        char code[CODE_CHARS_MAX + 1];
        snprintf(code, sizeof code, "%.*s", (int)item->code.size, item->code.bytes);
        imaging_modality(code, modality);
        /* The others are assessed item by item, not by modality. */
        bool other = text_begins_any(text_view(code),
                                     "US.|EP.|FUNC.|PFT|ENDO.|EYE.|ENT.|BMD|DSA.|DENTAL.") > 0;
        assert_int_equal(modality[0] != '\0', item->kind == HR_IMAGING && !other);
    }
    policy_set_free(set);
}

static void
a_reader_sees_what_is_declared_and_what_is_missing(void **state)
{
    struct made m;
    char line[IMAGING_LINE_CHARS];
    (void)state;
    open_made(&m, NULL);
    m.r.report.images_until = text_of("2030-01-11");
    (void)words_speak(false);
    imaging_line(&m.r.report, false, line);
    assert_string_equal(line, "序列（体位）是否完整不详；报告已按规定审核；设备型号不详。"
                              "医院声明：影像可以调阅至2030-01-11；64排");
    (void)words_speak(true);
    imaging_line(&m.r.report, true, line);
    assert_non_null(strstr(line, "failed the quality check, so not counted: the images"));
    char device[2000];
    memset(device, 'x', sizeof device - 1);
    device[sizeof device - 1] = '\0';
    m.r.items[0].device = device;
    m.r.report.images = m.r.report.protocol_complete = UINT32_MAX; /* of a hostile member */
    imaging_line(&m.r.report, true, line);
    assert_non_null(strstr(line, "whether the images can be retrieved is unknown"));
    world_close(&m.w);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failed_check_takes_the_declaration_and_leaves_the_report),
        cmocka_unit_test(images_that_are_kept_no_longer_cannot_be_retrieved),
        cmocka_unit_test(each_item_has_its_modality),
        cmocka_unit_test(a_reader_sees_what_is_declared_and_what_is_missing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
