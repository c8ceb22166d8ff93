#include "node/exchange/images/plain_slice_io.h"

#include <math.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jpeglib.h>

#include "node/exchange/images/dicom.h"
#include "proto/memory.h"

enum { SIDE_MAX = 1024, HEAD_BYTES = 12, WHITE = 255 };

static bool
says(const json_t *data_set, enum dicom_tag tag, const char *texts)
{
    return text_is_any(text_view(dicom_text(data_set, tag)), texts);
}

static bool
is_plain(const json_t *data_set)
{
    static const enum dicom_tag special[] = {TAG_OVERLAY,     TAG_MODALITY_LUT,
                                             TAG_LUT_SHAPE,   TAG_PRESENTATION_LUT,
                                             TAG_VOI_FORMULA, TAG_SHARED_GROUPS};
    for (size_t i = 0; i < sizeof special / sizeof *special; i++) {
        if (dicom_values(data_set, special[i]) != NULL &&
            !says(data_set, special[i], "IDENTITY|LINEAR")) {
            return false;
        }
    }

    const int64_t rows = dicom_number(data_set, TAG_ROWS),
                  columns = dicom_number(data_set, TAG_COLUMNS);
    const int64_t bits = dicom_number(data_set, TAG_BITS_STORED);
    return says(data_set, TAG_SYNTAX, "1.2.840.10008.1.2|1.2.840.10008.1.2.1") &&
           says(data_set, TAG_CLASS, "1.2.840.10008.5.1.4.1.1.2|1.2.840.10008.5.1.4.1.1.4") &&
           says(data_set, TAG_PHOTOMETRIC, "MONOCHROME2") && says(data_set, TAG_SAMPLES, "1") &&
           says(data_set, TAG_BITS, "16") && says(data_set, TAG_SIGNED, "0|1") && bits >= 8 &&
           bits <= 16 && dicom_number(data_set, TAG_HIGH_BIT) == bits - 1 &&
           dicom_number(data_set, TAG_FRAMES) <= 1 && rows > 0 && rows <= SIDE_MAX &&
           columns > 0 && columns <= SIDE_MAX;
}

/* Read the last HEAD_BYTES + `bytes` bytes of the file, and return whether they hold a Pixel
 * Data element of length `bytes`.  With an explicit VR, four more bytes lie between its tag and
 * its length (PS3.5, 7.1). */
static bool
read_pixels(int fd, size_t bytes, uint8_t *out)
{
    static const uint8_t tag[] = {0xE0, 0x7F, 0x10, 0x00};
    const uint8_t length[] = {(uint8_t)bytes, (uint8_t)(bytes >> 8), (uint8_t)(bytes >> 16), 0};
    const ssize_t all = (ssize_t)(HEAD_BYTES + bytes);
    struct stat file;
    return fstat(fd, &file) == 0 && pread(fd, out, (size_t)all, file.st_size - all) == all &&
           (memcmp(out, tag, 4) == 0 || memcmp(out + 4, tag, 4) == 0) &&
           memcmp(out + 8, length, 4) == 0;
}

/* Convert the 16-bit samples to 8-bit grey levels in place, using the window `window`.  `shift`
 * is the Rescale Intercept. */
static void
shade(uint8_t *pixels, size_t count, const json_t *data_set, double shift,
      struct images_window window)
{
    const uint32_t range = 1U << dicom_number(data_set, TAG_BITS_STORED);
    const uint32_t sign = says(data_set, TAG_SIGNED, "1") ? range / 2 : 0;
    const double gradient = WHITE / (window.width - 1);
    const double offset = WHITE - ((window.centre - 0.5) / (window.width - 1) + 0.5) * WHITE;
    uint8_t *shades = xmalloc(range);
    for (uint32_t stored = 0; stored < range; stored++) {
        const double grey = offset + ((double)(stored ^ sign) - sign + shift) * gradient;
        shades[stored] = grey >= WHITE ? WHITE : (uint8_t)fmax(grey, 0);
    }
    for (size_t i = 0; i < count; i++) {
        const uint8_t *sample = pixels + HEAD_BYTES + 2 * i;
        pixels[i] = shades[(sample[0] + 256U * sample[1]) & (range - 1)];
    }
    free(shades);
}

/* libjpeg's error handler.  The parameters are valid, so an error means that memory ran out. */
static void
encoder_failed(j_common_ptr jpeg)
{
    (void)jpeg;
    memory_exhausted();
}

static void
encode(uint8_t *grey, unsigned columns, unsigned rows, struct dcmtk_output *out)
{
    struct jpeg_error_mgr errors;
    struct jpeg_compress_struct jpeg = {.err = jpeg_std_error(&errors)};
    unsigned long count = 0;
    errors.error_exit = encoder_failed;
    jpeg_create_compress(&jpeg);
    jpeg_mem_dest(&jpeg, &out->bytes, &count);
    jpeg.image_width = columns;
    jpeg.image_height = rows;
    jpeg.input_components = 1;
    jpeg.in_color_space = JCS_GRAYSCALE;
    jpeg_set_defaults(&jpeg);
    jpeg_set_quality(&jpeg, SLICE_JPEG_QUALITY, TRUE);

    /* Optimized Huffman tables would save a tenth of the bytes, but need a second pass. */
    jpeg.optimize_coding = FALSE;
    jpeg_start_compress(&jpeg, TRUE);
    for (JSAMPROW row = grey; jpeg.next_scanline < rows; row += columns) {
        (void)jpeg_write_scanlines(&jpeg, &row, 1);
    }

    jpeg_finish_compress(&jpeg);
    jpeg_destroy_compress(&jpeg);
    out->count = count;
}

bool
plain_slice_draw(int fd, const json_t *data_set, struct images_window window,
                 struct dcmtk_output *out)
{
    double slope = 1, shift = 0;
    if (dicom_decimals(data_set, TAG_SLOPE, &slope, 1)) {
        (void)dicom_decimals(data_set, TAG_INTERCEPT, &shift, 1);
    }

    /* Accept only a slope of 1 and an integer intercept, because dcmtk rounds other rescales in
     * its own way. */
    if (!is_plain(data_set) || window.width < 2 || slope != 1 || shift != floor(shift)) {
        return false;
    }

    const unsigned rows = (unsigned)dicom_number(data_set, TAG_ROWS);
    const unsigned columns = (unsigned)dicom_number(data_set, TAG_COLUMNS);
    const size_t count = (size_t)rows * columns;
    uint8_t *pixels = xmalloc(HEAD_BYTES + 2 * count);
    const bool is_read = read_pixels(fd, 2 * count, pixels);
    if (is_read) {
        shade(pixels, count, data_set, shift, window);
        encode(pixels, columns, rows, out);
    }

    free(pixels);
    return is_read;
}
