/* Goal: a charter that names the text of a released pack finds it for good.
 * Method: the addresses of all released texts are written down here; the test cases of the
 * first release are decided again. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "node/results/rules/rules.h"
#include "tests/rules/set.h"

/* A text that was released under a number is never changed: raise `version` in pack.yaml, move
 * the compiled text to policy/released as policy/README.md says, and add the new address. */
static const struct {
    const char *id, *version, *address;
} texts[] = {
    /* 84ed75c */
    {"chuanyu-2022", "1", "a7de3273bdd8214434edbb899f30530ba29bf27ccc22dacfe07ddeb1746fcb55"},
    {"hubei-2023", "1", "270007bbe76d1f8fa366011d351cd8f4594c4557dc4495e4e246cb22e4e45634"},
    {"hunan-2025", "1", "4754f5eb7180539550f9517cbf15d235f18c22852f77d29c9bd751104de73360"},
    {"shanxi-2021", "1", "b101916369518b169f3baa393accaa52a70ab72672798c637acb243a4355c951"},
    {"taiyuan-2024", "1", "418486d9168dd82898d6f0d8ba80fc9db818fadd3d9eb5161ef7c0422fd45e63"},
    /* 6e2e3b35 */
    {"chuanyu-2022", "1", "0f439473a71aa4bf8c252b46940206d581973b165c8176247601daf5da7d73a0"},
    {"hubei-2023", "1", "2db9ad8d336329e7d82c2d8c3084c427b9e619c1dd160535229cac9ab3e63de1"},
    {"hunan-2025", "1", "a73dad9fb4a556827dbd5c0ce70bc20909e90a4af1ca3e88449b5ba01d3fa52b"},
    {"shanxi-2021", "1", "247e2e77fb8061595af2d0c0adccf971aa74ba4e8dcf8070aa2e0c6432c11581"},
    {"taiyuan-2024", "1", "4120a7fe5619049ea5aa34eecba2f3aed167c8ec796e452208782b6d91dd8868"},
    /* fb0068fe */
    {"chuanyu-2022", "2", "a402884bf7a1c0a45043fd78445f6ba84b979d089ceef343a5f143dbad633b17"},
    {"hubei-2023", "2", "d68123938b6570ab2d8b00d839bae4eb0ac4f83c2f5c637eca516ac149310d97"},
    {"hunan-2025", "2", "6d6036b3e4decb67f4c6cdde5d4d9fc2fd0004277397f81059d181a53cb9986d"},
    {"shanxi-2021", "2", "ed9c524cd8a1fda93da87ee78baf6bd01362de5b95b22cae8146621dfeadcd4c"},
    {"taiyuan-2024", "2", "6a458485ad087e93919fe3a449bee0fd9029e46bae29cd36d034463370a4621c"},
    /* today */
    {"shanxi-2021", "3", "7ae5ae95fcd0ead78aec2102fc8d13a405749d6805ec8770e90bd6d94d7b642d"},
};
enum { TEXTS = sizeof texts / sizeof *texts, CASES = 54 };

static void
hash_of(const char *hex, uint8_t out[HASH_BYTES])
{
    assert_int_equal(sodium_hex2bin(out, HASH_BYTES, hex, strlen(hex), NULL, NULL, NULL), 0);
}

static bool
is(struct hr_text text, const char *wanted)
{
    return text.size == strlen(wanted) && memcmp(text.bytes, wanted, text.size) == 0;
}

static void
test_every_text_that_was_released_is_there_under_its_address(void **state)
{
    (void)state;
    for (size_t i = 0; i < TEXTS; i++) {
        uint8_t hash[HASH_BYTES];
        hash_of(texts[i].address, hash);
        const struct hr_pack *pack = policy_set_pack(set, policy_set_find_hash(set, hash));
        if (pack == NULL || !is(hr_pack_id(pack), texts[i].id) ||
            !is(hr_pack_version(pack), texts[i].version)) {
            fail_msg("%s version %s has another text than the one at %s", texts[i].id,
                     texts[i].version, texts[i].address);
        }
    }
}

static void
test_every_text_of_this_program_is_written_down(void **state)
{
    (void)state;
    for (size_t i = 0; i < policy_set_count(set); i++) {
        bool known = false;
        for (size_t k = 0; k < TEXTS; k++) {
            uint8_t hash[HASH_BYTES];
            hash_of(texts[k].address, hash);
            known = known || memcmp(hash, policy_set_hash(set, i), HASH_BYTES) == 0;
        }
        assert_true(known);
    }
}

static void
test_the_newest_text_is_used_unless_a_charter_names_an_older_one(void **state)
{
    struct policy_set *own;
    char error[256];
    uint8_t hash[HASH_BYTES];
    bool named = false;
    (void)state;
    assert_int_equal(policy_set_load_embedded(&own, error, sizeof error), STATUS_OK);
    size_t at = policy_set_find(own, "hubei-2023", 10);
    assert_true(is(hr_pack_version(policy_set_pack(own, at)), "2"));
    hash_of(texts[1].address, hash);
    policy_set_prefer(own, hash);
    at = policy_set_find(own, "hubei-2023", 10);
    assert_memory_equal(policy_set_hash(own, at), hash, HASH_BYTES);
    size_t n = 0, older;
    while ((older = policy_set_older(own, n, &named)) != at) {
        assert_true(older != SIZE_MAX && !named);
        n++;
    }
    assert_true(named);
    policy_set_free(own);
}

static void
test_an_older_text_is_found_in_a_set_of_its_own(void **state)
{
    struct policy_set *own;
    (void)state;
    for (size_t i = 0; i < TEXTS; i++) {
        uint8_t hash[HASH_BYTES];
        hash_of(texts[i].address, hash);
        own = policy_set_load_catalog();
        assert_int_equal(policy_set_add_embedded(own, hash), STATUS_OK);
        assert_non_null(policy_set_pack(own, policy_set_find_hash(own, hash)));
        policy_set_free(own);
    }
}

static bool
same(const json_t *answer, const json_t *expected, const char *member)
{
    return json_equal(json_object_get(answer, member), json_object_get(expected, member));
}

static void
test_decisions_of_the_first_release_come_out_as_then(void **state)
{
    char line[8192];
    size_t count = 0;
    FILE *in = fopen(HR_SOURCE_DIR "/tests/rules/first_release.jsonl", "r");
    (void)state;
    assert_non_null(in);
    while (fgets(line, sizeof line, in) != NULL) {
        uint8_t hash[HASH_BYTES];
        json_t *one = json_loads(line, 0, NULL);
        json_t *answer = NULL;
        const json_t *input = json_object_get(one, "input");
        const json_t *expected = json_object_get(one, "expect");
        const char *id = json_string_value(json_object_get(input, "pack"));
        size_t i = 0;
        while (strcmp(texts[i].id, id) != 0) {
            i++;
        }
        hash_of(texts[i].address, hash);
        assert_int_equal(
            policy_decide_pack(policy_set_pack(set, policy_set_find_hash(set, hash)),
                               policy_set_catalog(set), input, &answer),
            STATUS_OK);
        if (!same(answer, expected, "verdict") || !same(answer, expected, "at_best")) {
            fail_msg("case %zu is decided otherwise:\n%s%s", count + 1, line,
                     json_dumps(answer, JSON_COMPACT));
        }
        json_decref(answer);
        json_decref(one);
        count++;
    }
    fclose(in);
    assert_int_equal(count, CASES);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_text_that_was_released_is_there_under_its_address),
        cmocka_unit_test(test_every_text_of_this_program_is_written_down),
        cmocka_unit_test(test_an_older_text_is_found_in_a_set_of_its_own),
        cmocka_unit_test(test_decisions_of_the_first_release_come_out_as_then),
        cmocka_unit_test(test_the_newest_text_is_used_unless_a_charter_names_an_older_one),
    };
    return cmocka_run_group_tests(tests, set_load, set_free);
}
