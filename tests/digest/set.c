/* Goal: a set is the one that its definition makes; it finds each patient in its place and
 * hardly anybody else; bytes that no tokens make are refused.
 * Method: vectors of a second implementation; random sets against a plain search of the
 * tokens; each bit of small sets flipped. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/core/digest/set.h"
#include "proto/bigend.h"
#include "tests/proto/draw.h"
#include "tests/whole/rounds.h"
#include "tests/whole/vector_file.h"

enum { TOKENS_MAX = DIGEST_TOKENS_MAX + 1 };
#ifdef HR_SANITIZED /* how rare a false hit is, the release's run shows */
enum { STRANGERS = 200000 };
#else
enum { STRANGERS = 16000000 };
#endif
static struct token tokens[TOKENS_MAX];
static uint8_t bytes[DIGEST_SET_BYTES_MAX];

static void
draw_tokens(size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < TOKEN_BYTES; k += 4) {
            put_be32(tokens[i].bytes + k, draw(UINT32_MAX));
        }
    }
}

static struct digest_set
set_of(size_t count)
{
    struct digest_set set;
    digest_set_make(tokens, count, bytes);
    assert_int_equal(digest_set_open((struct view){bytes, digest_set_bytes(count)}, &set),
                     STATUS_OK);
    assert_int_equal(set.count, count);
    return set;
}

static void
sets_are_those_of_the_second_implementation(void **state)
{
    json_t *root, *one, *text;
    size_t i, j;
    (void)state;
    const json_t *cases = vector_own("digest", &root);
    json_array_foreach(cases, i, one)
    {
        size_t count = 0;
        json_array_foreach(json_object_get(one, "tokens"), j, text)
        {
            assert_int_equal(sodium_hex2bin(tokens[count++].bytes, TOKEN_BYTES,
                                            json_string_value(text), 2 * (size_t)TOKEN_BYTES,
                                            NULL, NULL, NULL),
                             0);
        }
        count = digest_sort(tokens, count);
        (void)set_of(count);
        vector_expect(one, "set", bytes, digest_set_bytes(count));
    }
    json_decref(root);
}

/* The number of leading bits in which two tokens agree, up to 64. */
static unsigned
agree(const struct token *a, const struct token *b)
{
    uint64_t differ = get_be64(a->bytes) ^ get_be64(b->bytes);
    return differ == 0 ? 64 : (unsigned)__builtin_clzll(differ);
}

/* What a plain reading of the tokens says of the places of `t`. */
static void
expect_found(const struct digest_set *set, size_t count, const struct token *t)
{
    uint32_t first = 0, place = 0;
    unsigned same = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (agree(&tokens[i], t) >= set->bucket_bits + DIGEST_LOW_BITS) {
            first = same++ == 0 ? i : first;
        }
    }
    assert_int_equal(digest_set_find(set, t, &place), same);
    assert_true(same == 0 || place == first);
}

static void
every_patient_is_found_in_the_place_that_plain_reading_says(void **state)
{
    (void)state;
    for (unsigned round = 0; round < rounds_of(300); round++) {
        draw_seed = round;
        size_t count = draw(round % 3 == 0 ? 5 : 700);
        draw_tokens(count);
        for (size_t i = 1; i < count; i += 7) { /* neighbours that differ late, or not at all */
            unsigned bit = draw(2 * 64);
            tokens[i] = tokens[i - 1];
            tokens[i].bytes[bit / 8] ^= (uint8_t)(0x80 >> bit % 8);
        }
        count = digest_sort(tokens, count);
        struct digest_set set = set_of(count);
        struct digest_walk walk = {.set = &set};
        uint64_t bits;
        for (size_t i = 0; i < count; i++) {
            expect_found(&set, count, &tokens[i]);
            struct token near = tokens[i];
            near.bytes[draw(8)] ^= (uint8_t)(1 << draw(8));
            expect_found(&set, count, &near);
            assert_true(digest_set_next(&walk, &bits));
            assert_int_equal(bits, get_be64(tokens[i].bytes) >>
                                       (64 - DIGEST_LOW_BITS - set.bucket_bits)
                                           << (64 - DIGEST_LOW_BITS - set.bucket_bits));
        }
        assert_false(digest_set_next(&walk, &bits));
    }
}

static void
one_stranger_in_16_million_is_found_and_a_patient_takes_27_bits_at_most(void **state)
{
    (void)state;
    draw_seed = 1;
    draw_tokens(DIGEST_TOKENS_MAX);
    size_t count = digest_sort(tokens, DIGEST_TOKENS_MAX), strangers = 0;
    assert_int_equal(count, DIGEST_TOKENS_MAX);
    struct digest_set set = set_of(count);
    assert_int_equal(digest_set_bytes(count), DIGEST_SET_BYTES_MAX);
    for (size_t n = 2; n < DIGEST_TOKENS_MAX; n += n / 3 + 1) {
        assert_true((digest_set_bytes(n) - 4) * 8 <= 27 * n + 14);
    }
    draw_tokens(1000); /* as many in a million as of any other number, but quicker */
    set = set_of(digest_sort(tokens, 1000));
    const unsigned draws = rounds_of(STRANGERS);
    for (uint32_t i = 0; i < draws; i++) {
        struct token t;
        uint32_t place;
        put_be32(t.bytes, draw(UINT32_MAX));
        put_be32(t.bytes + 4, draw(UINT32_MAX));
        strangers += digest_set_find(&set, &t, &place);
    }
    assert_in_range(strangers, 0, 8);
}

static void
bytes_that_no_tokens_make_are_refused(void **state)
{
    static uint8_t again[DIGEST_SET_BYTES_MAX];
    struct digest_set set;
    size_t accepted = 0;
    (void)state;
    draw_seed = 7;
    for (size_t count = 0; count < 40; count++) {
        draw_tokens(count);
        (void)set_of(digest_sort(tokens, count));
        size_t length = digest_set_bytes(count);
        for (size_t cut = 0; cut < length; cut++) {
            assert_int_equal(digest_set_open((struct view){bytes, cut}, &set),
                             STATUS_MALFORMED);
        }
        for (size_t bit = 0; bit < length * 8; bit++) {
            bytes[bit / 8] ^= (uint8_t)(0x80 >> bit % 8);
            if (digest_set_open((struct view){bytes, length}, &set) == STATUS_OK) {
                struct digest_walk walk = {.set = &set};
                struct token t[40] = {{{0}}};
                uint64_t bits;
                while (
                    digest_set_next(&walk, &bits)) { /* the rest of a token keeps the order */
                    put_be64(t[walk.place - 1].bytes, bits);
                }
                digest_set_make(t, set.count, again);
                assert_memory_equal(again, bytes, length);
                accepted++;
            }
            bytes[bit / 8] ^= (uint8_t)(0x80 >> bit % 8);
        }
    }
    assert_true(accepted > 0);
}

static void
too_many_patients_are_refused(void **state)
{
    struct digest_set set;
    uint8_t small[4];
    (void)state;
    put_be32(small, DIGEST_TOKENS_MAX + 1);
    assert_int_equal(digest_set_open((struct view){small, 4}, &set), STATUS_TOO_BIG);
    put_be32(small, UINT32_MAX);
    assert_int_equal(digest_set_open((struct view){small, 4}, &set), STATUS_TOO_BIG);
}

static void
a_set_that_crowds_around_one_patient_is_refused(void **state)
{
    struct digest_set set;
    (void)state;
    draw_seed = 3;
    for (size_t planted = 60; planted < 70; planted++) {
        draw_tokens(1000);
        for (size_t i = 0; i < planted; i++) {
            put_be32(tokens[i].bytes, UINT32_C(0x12345678)); /* nobody else begins so */
        }
        for (size_t i = planted; i < 1000; i++) {
            tokens[i].bytes[0] |= 0x80;
        }
        size_t count = digest_sort(tokens, 1000);
        digest_set_make(tokens, count, bytes);
        assert_int_equal(digest_set_open((struct view){bytes, digest_set_bytes(count)}, &set),
                         planted > DIGEST_ALIKE_MAX ? STATUS_MALFORMED : STATUS_OK);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sets_are_those_of_the_second_implementation),
        cmocka_unit_test(every_patient_is_found_in_the_place_that_plain_reading_says),
        cmocka_unit_test(
            one_stranger_in_16_million_is_found_and_a_patient_takes_27_bits_at_most),
        cmocka_unit_test(bytes_that_no_tokens_make_are_refused),
        cmocka_unit_test(too_many_patients_are_refused),
        cmocka_unit_test(a_set_that_crowds_around_one_patient_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
