/* Goal: the codes of a sheet are read from a poor scan, and no image harms who reads it.
 * Method: a sheet is drawn as a scanner of 150 dpi sees it: tilted, grey, blurred and noisy. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jpeglib.h>
#include <png.h>

#include "node/exchange/evidence/codes.h"
#include "node/exchange/paper/qr.h"
#include "node/exchange/paper/scan_io.h"
#include "tests/whole/rounds.h"

constexpr int CODES = 3;
constexpr int FINE = 4; /* samples of a pixel in each direction */

/* A sheet with codes side by side, and how it lies on the scanner. */
struct sheet {
    char texts[CODES][CODE_CHARS + 1];
    struct qr codes[CODES];
    double dpi, sine, cosine;
    size_t width, height;
    uint8_t *grey;
    bool seen[CODES];
    size_t others;
};

static uint32_t
next_random(uint32_t *state)
{
    *state = *state * 1664525U + 1013904223U;
    return *state >> 16;
}

/* 255 where the paper is white: `x` and `y` in millimetres. */
static unsigned
paper_at(const struct sheet *s, double x, double y)
{
    double turned_x = s->cosine * x + s->sine * y - 15, turned_y = s->cosine * y - s->sine * x;
    turned_y -= 15;
    if (turned_x < 0 || turned_y < 0 || turned_x >= CODES * QR_MM || turned_y >= QR_MM) {
        return 255;
    }
    const struct qr *q = &s->codes[(size_t)(turned_x / QR_MM)];
    double module = (double)QR_MM / (double)q->side;
    double in_code = turned_x - QR_MM * (double)(size_t)(turned_x / QR_MM);
    size_t column = (size_t)(in_code / module), row = (size_t)(turned_y / module);
    return column < q->side && row < q->side ? q->white[row * q->side + column] : 255;
}

static void
lay(struct sheet *s, double dpi, double sine)
{
    uint32_t random = 7;
    s->dpi = dpi;
    s->sine = sine;
    s->cosine = 1 - sine * sine / 2;
    s->width = (size_t)(215 * dpi / 25.4);
    s->height = (size_t)(95 * dpi / 25.4);
    free(s->grey);
    s->grey = malloc(s->width * s->height);
    for (size_t i = 0; i < s->width * s->height; i++) {
        unsigned sum = 0;
        for (unsigned k = 0; k < FINE * FINE; k++) {
            /* a little wider than the pixel: the lens is not sharp */
            double dx = ((double)(k % FINE) + 0.5) / FINE * 1.4 - 0.2;
            double dy = ((double)(k / FINE) + 0.5) / FINE * 1.4 - 0.2;
            sum += paper_at(s, ((double)(i % s->width) + dx) * 25.4 / dpi,
                            ((double)(i / s->width) + dy) * 25.4 / dpi);
        }
        unsigned grey = 50 + sum / (FINE * FINE) * 180 / 255; /* ink is not black */
        s->grey[i] = (uint8_t)(grey + next_random(&random) % 17);
    }
}

static int
setup(void **state)
{
    static uint8_t slip[CODES * CODE_PIECE_BYTES];
    struct sheet *s = calloc(1, sizeof *s);
    uint32_t random = 1;
    for (size_t i = 0; i < sizeof slip; i++) {
        slip[i] = (uint8_t)next_random(&random);
    }
    assert_int_equal(codes_count(sizeof slip), CODES);
    for (size_t i = 0; i < CODES; i++) {
        codes_write((struct view){slip, sizeof slip}, i, s->texts[i]);
        assert_int_equal(strlen(s->texts[i]), CODE_CHARS);
        assert_int_equal(qr_make(s->texts[i], &s->codes[i]), STATUS_OK);
    }
    *state = s;
    return 0;
}

static int
teardown(void **state)
{
    struct sheet *s = *state;
    for (size_t i = 0; i < CODES; i++) {
        qr_free(&s->codes[i]);
    }
    free(s->grey);
    free(s);
    return 0;
}

static void
found(void *ctx, struct view text)
{
    struct sheet *s = ctx;
    bool known = false;
    for (size_t i = 0; i < CODES; i++) {
        bool is = strlen(s->texts[i]) == text.count &&
                  memcmp(s->texts[i], text.bytes, text.count) == 0;
        s->seen[i] = s->seen[i] || is;
        known = known || is;
    }
    s->others += !known;
}

static void
expect_all(struct sheet *s, const uint8_t *file, size_t count)
{
    memset(s->seen, 0, sizeof s->seen);
    assert_int_equal(scan_codes((struct view){file, count}, found, s), STATUS_OK);
    for (size_t i = 0; i < CODES; i++) {
        assert_true(s->seen[i]);
    }
    assert_int_equal(s->others, 0);
}

static uint8_t *
as_png(const struct sheet *s, size_t *count)
{
    png_image image = {.version = PNG_IMAGE_VERSION,
                       .width = (png_uint_32)s->width,
                       .height = (png_uint_32)s->height,
                       .format = PNG_FORMAT_GRAY};
    *count = PNG_IMAGE_PNG_SIZE_MAX(image);
    uint8_t *out = malloc(*count);
    assert_int_not_equal(png_image_write_to_memory(&image, out, count, 0, s->grey, 0, NULL), 0);
    return out;
}

static uint8_t *
as_jpeg(const struct sheet *s, size_t *count)
{
    struct jpeg_compress_struct j;
    struct jpeg_error_mgr errors;
    unsigned char *out = NULL;
    unsigned long bytes = 0;
    j.err = jpeg_std_error(&errors);
    jpeg_create_compress(&j);
    jpeg_mem_dest(&j, &out, &bytes);
    j.image_width = (JDIMENSION)s->width;
    j.image_height = (JDIMENSION)s->height;
    j.input_components = 1;
    j.in_color_space = JCS_GRAYSCALE;
    jpeg_set_defaults(&j);
    jpeg_set_quality(&j, 60, TRUE);
    jpeg_start_compress(&j, TRUE);
    while (j.next_scanline < j.image_height) {
        JSAMPROW row = s->grey + j.next_scanline * s->width;
        (void)jpeg_write_scanlines(&j, &row, 1);
    }
    jpeg_finish_compress(&j);
    jpeg_destroy_compress(&j);
    *count = bytes;
    return out;
}

static void
codes_are_read_from_a_tilted_grey_scan_of_150_dpi(void **state)
{
    struct sheet *s = *state;
    static const double sines[] = {0.0349, 0, -0.0349}; /* 2 degrees */
    for (size_t i = 0; i < sizeof sines / sizeof *sines; i += rounds_step()) {
        size_t count;
        lay(s, 150, sines[i]);
        uint8_t *png = as_png(s, &count);
        expect_all(s, png, count);
        free(png);
        uint8_t *jpeg = as_jpeg(s, &count);
        expect_all(s, jpeg, count);
        free(jpeg);
    }
}

/* Whatever a file claims to be, the reader comes back soon and unharmed. */
static void
bad_images_are_refused(void **state)
{
    struct sheet *s = *state;
    /* The begin of a PNG of 60,000 x 60,000 pixels. */
    static const uint8_t huge[] = "\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\xea\x60\0\0\xea\x60"
                                  "\x08\0\0\0\0\xa5\xb9\x2a\x9e\0\0\0\0IDAT\x35\xaf\x06\x1e";
    uint32_t random = 3;
    size_t counts[2];
    lay(s, 75, 0);
    uint8_t *files[] = {as_png(s, &counts[0]), as_jpeg(s, &counts[1])};
    assert_int_equal(scan_codes((struct view){huge, sizeof huge - 1}, found, s),
                     STATUS_TOO_BIG);
    assert_int_equal(scan_codes((struct view){huge, 8}, found, s), STATUS_UNSUPPORTED);
    assert_int_equal(scan_codes((struct view){huge, 9}, found, s), STATUS_MALFORMED);
    assert_int_equal(scan_codes((struct view){(const uint8_t *)"GIF89a....", 10}, found, s),
                     STATUS_UNSUPPORTED);
    assert_int_equal(scan_codes((struct view){files[0], counts[0] / 2}, found, s),
                     STATUS_MALFORMED);
    for (size_t i = 0; i < 24; i++) {
        uint8_t *file = files[i % 2];
        size_t at = 16 + next_random(&random) * 7 % (counts[i % 2] - 16);
        uint8_t before = file[at];
        file[at] ^= (uint8_t)(1 + next_random(&random) % 255);
        enum status st = scan_codes((struct view){file, counts[i % 2]}, found, s);
        assert_true(st == STATUS_OK || st == STATUS_MALFORMED || st == STATUS_TOO_BIG ||
                    st == STATUS_NO_MEMORY);
        file[at] = before;
    }
    assert_int_equal(s->others, 0);
    free(files[0]);
    free(files[1]);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(codes_are_read_from_a_tilted_grey_scan_of_150_dpi,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(bad_images_are_refused, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
