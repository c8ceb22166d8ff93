/* Goal: lossless_jpeg_decode gives the samples that T.81 defines, and refuses whatever it does
 * not fully understand.  Method: one small image, coded by following annex H, and changes of
 * single bytes in it.  tests/images/render.c has the files of real encoders. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/images/lossless_jpeg.h"

enum { COMMENT = 2, FRAME = 8, TABLE = 21, SCAN = 46, DATA = 56, END = 62 };

/* The codes are 0 for category 0, 10 for 2, 110 for 16, and 1110 0000 0000 0000 for 9. */
/* clang-format off */
static const uint8_t image[] = {
    0xFF, 0xD8,
    [COMMENT] = 0xFF, 0xFE, 0, 4, 0xFF, 0xD9,
    [FRAME] = 0xFF, 0xC3, 0, 11, 16, 0, 2, 0, 3, 1, 7, 0x11, 0,
    [TABLE] = 0xFF, 0xC4, 0, 23, 0, 1, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 2, 16, 9,
    [SCAN] = 0xFF, 0xDA, 0, 8, 1, 7, 0, 1, 0, 0,
    /* The differences are 32768, 3, 0, 511, -2, 0:
     * 110, 10 11, 0, 1110000000000000 111111111, 10 01, 0, and two bits of padding. */
    [DATA] = 0xD6, 0xE0, 0x00, 0xFF, 0x00, 0xCB,
    [END] = 0xFF, 0xD9};
/* clang-format on */

static uint16_t decoded[6];

/* The copy has the exact size, so that a sanitizer sees a read past its end. */
static bool
decode(const uint8_t *bytes, size_t count)
{
    uint8_t *copy = memcpy(xmalloc(count), bytes, count);
    const struct samples samples = {.columns = 3, .rows = 2, .bits = 12, .at = decoded};
    const bool is_decoded = lossless_jpeg_decode((struct view){copy, count}, &samples);
    free(copy);
    return is_decoded;
}

static bool
decode_changed(size_t at, uint8_t byte)
{
    uint8_t changed[sizeof image];
    memcpy(changed, image, sizeof image);
    changed[at] = byte;
    return decode(changed, sizeof changed);
}

/* The first row and the first column are the same under every predictor. */
static void
each_predictor_follows_table_h_1(void **state)
{
    static const uint16_t last_two[][2] = {[1] = {509, 509}, [2] = {1, 3},     [3] = {65534, 3},
                                           [4] = {512, 512}, [5] = {510, 510}, [6] = {256, 129},
                                           [7] = {255, 129}};
    (void)state;
    for (uint8_t predictor = 1; predictor <= 7; predictor++) {
        const uint16_t expected[] = {
            0, 3, 3, 511, last_two[predictor][0], last_two[predictor][1]};
        assert_true(decode_changed(SCAN + 7, predictor));
        assert_memory_equal(decoded, expected, sizeof expected);
    }
}

static void
an_unusual_image_is_refused(void **state)
{
    static const struct {
        const char *name;
        size_t at;
        uint8_t byte;
    } changes[] = {{"no start marker", 1, 0xD9},
                   {"a restart interval", COMMENT + 1, 0xDD},
                   {"a segment shorter than its length field", COMMENT + 3, 1},
                   {"a segment longer than the image", COMMENT + 2, 1},
                   {"a lossy process", FRAME + 1, 0xC1},
                   {"no frame header", FRAME + 1, 0xE0},
                   {"too few bits", FRAME + 4, 11},
                   {"too many bits", FRAME + 4, 17},
                   {"other rows", FRAME + 6, 3},
                   {"other columns", FRAME + 8, 2},
                   {"three components", FRAME + 9, 3},
                   {"no table", TABLE + 1, 0xE0},
                   {"a table of another class", TABLE + 4, 0x10},
                   {"more codes than categories", TABLE + 8, 1},
                   {"fewer codes than categories", TABLE + 20, 0},
                   {"an unknown category", TABLE + 24, 25},
                   {"another component", SCAN + 5, 1},
                   {"another table", SCAN + 6, 0x10},
                   {"no predictor", SCAN + 7, 0},
                   {"an unknown predictor", SCAN + 7, 8},
                   {"a point transform", SCAN + 9, 1},
                   {"an unknown code", DATA + 1, 0xF0},
                   {"a marker within the data", DATA + 4, 0xD9},
                   {"more data than samples", DATA, 0},
                   {"another marker at the end", END + 1, 0xD0}};
    (void)state;
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        if (decode_changed(changes[i].at, changes[i].byte)) {
            fail_msg("an image with %s was decoded", changes[i].name);
        }
    }
}

static void
a_cut_image_is_refused(void **state)
{
    (void)state;
    for (size_t count = 0; count <= sizeof image; count++) {
        assert_int_equal(decode(image, count), count == sizeof image);
    }

    /* The end marker does not make up for missing data. */
    for (size_t count = DATA; count < END; count++) {
        uint8_t cut[sizeof image];
        memcpy(cut, image, count);
        memcpy(cut + count, image + END, 2);
        assert_false(decode(cut, count + 2));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_predictor_follows_table_h_1),
                                       cmocka_unit_test(an_unusual_image_is_refused),
                                       cmocka_unit_test(a_cut_image_is_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
