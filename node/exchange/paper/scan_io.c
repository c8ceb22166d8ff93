#include "node/exchange/paper/scan_io.h"

#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jpeglib.h>
#include <png.h>

#include "node/core/home/child_io.h"
#include "proto/bigend.h"
#include "proto/memory.h"

enum { CPU_S = 30 };

/* Small pictures are doubled for another try: zbar wants some pixels for each module. */
static const size_t double_below = 8 * 1000 * 1000;

/* Does the file begin like a PNG or a JPEG? */
static bool
is_image(struct view f)
{
    return f.count > 8 && (memcmp(f.bytes, "\x89PNG\r\n\x1a\n", 8) == 0 ||
                           memcmp(f.bytes, "\xff\xd8\xff", 3) == 0);
}

/* ---- in the child --------------------------------------------------------------------- */

struct picture {
    size_t width, height;
    uint8_t *grey;
};

static enum status
make_room(struct picture *p, size_t width, size_t height)
{
    if (width == 0 || height == 0 || width > SCAN_PIXELS_MAX / height) {
        return STATUS_TOO_BIG;
    }
    *p = (struct picture){width, height, xmalloc(width * height)};
    return STATUS_OK;
}

static enum status
read_png(struct view file, struct picture *p)
{
    png_image image = {.version = PNG_IMAGE_VERSION};
    const png_color white = {255, 255, 255};
    if (png_image_begin_read_from_memory(&image, file.bytes, file.count) == 0) {
        return STATUS_MALFORMED;
    }
    TRY(make_room(p, image.width, image.height));
    image.format = PNG_FORMAT_GRAY;
    if (png_image_finish_read(&image, &white, p->grey, 0, NULL) == 0) {
        return STATUS_MALFORMED;
    }
    return STATUS_OK;
}

/* libjpeg cannot go on after an error.  The parent takes the child's death for a damaged file.
 */
static void
jpeg_failed(j_common_ptr j)
{
    (void)j;
    _exit(1);
}

static void
jpeg_says(j_common_ptr j)
{
    (void)j;
}

static enum status
read_jpeg(struct view file, struct picture *p)
{
    struct jpeg_decompress_struct j;
    struct jpeg_error_mgr errors;
    j.err = jpeg_std_error(&errors);
    errors.error_exit = jpeg_failed;
    errors.output_message = jpeg_says;
    jpeg_create_decompress(&j);
    jpeg_mem_src(&j, file.bytes, file.count);
    (void)jpeg_read_header(&j, TRUE);
    TRY(make_room(p, j.image_width, j.image_height));
    j.out_color_space = JCS_GRAYSCALE;
    (void)jpeg_start_decompress(&j);
    while (j.output_scanline < j.output_height) {
        JSAMPROW row = p->grey + j.output_scanline * p->width;
        (void)jpeg_read_scanlines(&j, &row, 1);
    }
    jpeg_destroy_decompress(&j);
    return STATUS_OK;
}

/* What is used of zbar 0.23: functions of libzbar.so.0, and two constants. */
enum { ZBAR_QRCODE = 64, ZBAR_CFG_ENABLE = 0 };
static const unsigned long zbar_y800 = 0x30303859; /* "Y800": 8 bits of grey */
struct zbar {
    void *(*scanner_create)(void);
    int (*scanner_set_config)(void *scanner, int symbology, int config, int value);
    void *(*image_create)(void);
    void (*image_set_format)(void *image, unsigned long format);
    void (*image_set_size)(void *image, unsigned width, unsigned height);
    void (*image_set_data)(void *image, const void *data, unsigned long bytes, void *cleanup);
    int (*scan_image)(void *scanner, void *image);
    const void *(*first_symbol)(const void *image);
    const void *(*next_symbol)(const void *symbol);
    const char *(*data)(const void *symbol);
    unsigned (*data_length)(const void *symbol);
};

struct scanning {
    struct view file;
    struct zbar zbar;
};

static enum status
load_zbar(void *user)
{
    struct zbar *z = &((struct scanning *)user)->zbar;
    const struct {
        const char *name;
        void *function;
    } all[] = {{"zbar_image_scanner_create", &z->scanner_create},
               {"zbar_image_scanner_set_config", &z->scanner_set_config},
               {"zbar_image_create", &z->image_create},
               {"zbar_image_set_format", &z->image_set_format},
               {"zbar_image_set_size", &z->image_set_size},
               {"zbar_image_set_data", &z->image_set_data},
               {"zbar_scan_image", &z->scan_image},
               {"zbar_image_first_symbol", &z->first_symbol},
               {"zbar_symbol_next", &z->next_symbol},
               {"zbar_symbol_get_data", &z->data},
               {"zbar_symbol_get_data_length", &z->data_length}};
    void *library = dlopen("libzbar.so.0", RTLD_NOW | RTLD_LOCAL);
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        void *found = library == NULL ? NULL : dlsym(library, all[i].name);
        if (found == NULL) {
            return STATUS_UNAVAILABLE;
        }
        memcpy(all[i].function, &found, sizeof found);
    }
    return STATUS_OK;
}

/* Write the text of each code: its length in two bytes, then the text. */
static void
scan(const struct zbar *z, const struct picture *p, FILE *out)
{
    void *scanner = z->scanner_create(), *image = z->image_create();
    if (scanner == NULL || image == NULL) {
        memory_exhausted();
    }
    (void)z->scanner_set_config(scanner, 0, ZBAR_CFG_ENABLE, 0);
    (void)z->scanner_set_config(scanner, ZBAR_QRCODE, ZBAR_CFG_ENABLE, 1);
    z->image_set_format(image, zbar_y800);
    z->image_set_size(image, (unsigned)p->width, (unsigned)p->height);
    z->image_set_data(image, p->grey, p->width * p->height, NULL);
    (void)z->scan_image(scanner, image);
    for (const void *s = z->first_symbol(image); s != NULL; s = z->next_symbol(s)) {
        uint8_t size[2];
        unsigned count = z->data_length(s);
        if (count <= SCAN_TEXT_BYTES_MAX) {
            put_be16(size, (uint16_t)count);
            (void)fwrite(size, 1, sizeof size, out);
            (void)fwrite(z->data(s), 1, count, out);
        }
    }
}

/* The picture with twice as many pixels in each direction, and soft edges. */
static struct picture
doubled(const struct picture *p)
{
    const struct picture d = {2 * p->width, 2 * p->height, xmalloc(4 * p->width * p->height)};
    for (size_t y = 0; y < d.height; y++) {
        size_t top = y / 2, next = top + 1 < p->height ? top + y % 2 : top;
        for (size_t x = 0; x < d.width; x++) {
            size_t left = x / 2, right = left + 1 < p->width ? left + x % 2 : left;
            int sum = p->grey[top * p->width + left] + p->grey[top * p->width + right] +
                      p->grey[next * p->width + left] + p->grey[next * p->width + right];
            d.grey[y * d.width + x] = (uint8_t)(sum / 4);
        }
    }
    return d;
}

static enum status
decode(void *user, FILE *out)
{
    const struct scanning *s = user;
    struct picture p;
    TRY(s->file.bytes[0] == 0xff ? read_jpeg(s->file, &p) : read_png(s->file, &p));
    scan(&s->zbar, &p, out);
    if (p.width * p.height < double_below) {
        const struct picture d = doubled(&p);
        scan(&s->zbar, &d, out);
    }
    return STATUS_OK;
}

/* ---- in the parent ------------------------------------------------------------------- */

static void
tell(struct view all, void (*found)(void *ctx, struct view text), void *ctx)
{
    while (all.count >= 2 && get_be16(all.bytes) <= all.count - 2) {
        size_t count = get_be16(all.bytes);
        found(ctx, (struct view){all.bytes + 2, count});
        all = (struct view){all.bytes + 2 + count, all.count - 2 - count};
    }
}

enum status
scan_codes(struct view file, void (*found)(void *ctx, struct view text), void *ctx)
{
    struct scanning s = {.file = file};
    const struct child_work work = {decode, &s, .prepare = load_zbar, .cpu_s = CPU_S};
    uint8_t *all;
    size_t count;
    if (!is_image(file)) {
        return STATUS_UNSUPPORTED;
    }
    const enum status st = child_run(&work, &all, &count);
    if (st == STATUS_OK) {
        tell((struct view){all, count}, found, ctx);
    }
    free(all);
    return st == STATUS_CORRUPT ? STATUS_MALFORMED : st;
}
