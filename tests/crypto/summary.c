/* Goal: a private summary has the bytes that its formulas give, and opens only whole.
 * Method: vectors of a second implementation (tests/vectors/make_summary.py). */
#include "tests/whole/vector_file.h"

#include "crypto/summary.h"

static void
check_case(const json_t *one)
{
    uint8_t ledger_key[KEY_BYTES], brief_key[KEY_BYTES], key[KEY_BYTES],
        plain[BRIEF_PLAIN_BYTES];
    struct hash record;
    struct brief brief;
    struct summary summary;
    struct changed_rows changed = {0}, opened = {0};
    const bool corrects = json_object_get(one, "changed") != NULL;
    vector_bytes(one, "ledger_key", ledger_key, sizeof ledger_key);
    vector_bytes(one, "brief_key", brief_key, sizeof brief_key);
    vector_bytes(one, "record", record.bytes, sizeof record.bytes);
    vector_bytes(one, "plain", plain, sizeof plain);
    if (corrects) {
        changed.bytes =
            (uint8_t)vector_hex(one, "changed", changed.bits, sizeof changed.bits).count;
    }

    summary_key(ledger_key, &record, key);
    vector_expect(one, "key", key, sizeof key);
    assert_int_equal(brief_decode(plain, &brief), STATUS_OK);
    assert_int_equal(summary_seal(&brief, corrects ? &changed : NULL, key, brief_key, &summary),
                     STATUS_OK);
    vector_expect(one, "summary", summary.bytes, summary.count);

    brief = (struct brief){0};
    assert_true(summary_open(&summary, key, brief_key, &brief, &opened));
    assert_int_equal(brief_encode(&brief, plain), STATUS_OK);
    vector_expect(one, "plain", plain, sizeof plain);
    assert_memory_equal(&opened, &changed, sizeof changed);
    for (size_t i = 0; i < summary.count; i++) {
        summary.bytes[i] ^= 1;
        assert_false(summary_open(&summary, key, brief_key, &brief, &opened));
        summary.bytes[i] ^= 1;
    }
}

static void
summaries_equal_those_of_the_second_implementation(void **state)
{
    json_t *root;
    const json_t *cases = vector_own("summary", &root);
    (void)state;
    for (size_t i = 0; i < json_array_size(cases); i++) {
        check_case(json_array_get(cases, i));
    }
    json_decref(root);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(summaries_equal_those_of_the_second_implementation)};
    return cmocka_run_group_tests(tests, vector_setup, NULL);
}
