#include "node/app/demo/attachments.h"

#include "proto/base.h"
#include <png.h>

#include "proto/page.h"

enum { WIDTH = 750, HEIGHT = 150, BASELINE = 100, BEAT = 100, SQUARE = 25, PDF_OBJECTS = 7 };

static void
put_segment(FILE *out, unsigned number, const char *name, const char *type, struct view file)
{
    fprintf(out, "OBX|%u|ED|%s||^%s^Hex^", number, name, type);
    for (size_t i = 0; i < file.count; i++) {
        fprintf(out, "%02X", file.bytes[i]);
    }
    fputs("||||||F\r", out);
}

/* Write the PDF operators that show one line of text, encoded as UCS-2.  `text` has only ASCII
 * and three-byte UTF-8 characters. */
static void
put_line(struct page *page, const char *text)
{
    page_put(page, "<");
    for (const uint8_t *at = (const uint8_t *)text; *at != 0; at += *at < 0x80 ? 1 : 3) {
        page_put(page, "%04X",
                 *at < 0x80 ? *at : (at[0] & 15U) << 12 | (at[1] & 63U) << 6 | (at[2] & 63U));
    }
    page_put(page, "> Tj T* ");
}

void
demo_attach_pdf(FILE *out, unsigned number, const char *conclusion)
{
    /* STSong-Light is a predefined Chinese font of PDF, so the file need not embed one. */
    static const char *const objects[PDF_OBJECTS - 1] = {
        "/Type/Catalog/Pages 2 0 R",
        "/Type/Pages/Kids[3 0 R]/Count 1",
        "/Type/Page/Parent 2 0 R/MediaBox[0 0 595 420]/Contents 7 0 R/Resources<</Font<</F 4 0 "
        "R>>>>",
        "/Type/Font/Subtype/Type0/BaseFont/STSong-Light/Encoding/UniGB-UCS2-H/"
        "DescendantFonts[5 0 R]",
        "/Type/Font/Subtype/CIDFontType0/BaseFont/STSong-Light/FontDescriptor 6 0 "
        "R/CIDSystemInfo<</Registry(Adobe)/Ordering(GB1)/Supplement 2>>/W[1 95 500]",
        "/Type/FontDescriptor/FontName/STSong-Light/Flags 6/FontBBox[0 -200 1000 "
        "900]/ItalicAngle 0/Ascent 880/Descent -120/CapHeight 880/StemV 80"};
    struct page text = {0}, pdf = {0};
    size_t offsets[PDF_OBJECTS];
    page_put(&text, "BT /F 16 Tf 36 TL 60 340 Td ");
    put_line(&text, "检查报告单（演示，内容均为虚构）");
    put_line(&text, conclusion);
    page_put(&text, "ET");
    page_put(&pdf, "%%PDF-1.4\n");
    for (size_t i = 0; i < PDF_OBJECTS - 1; i++) {
        offsets[i] = pdf.size;
        page_put(&pdf, "%zu 0 obj\n<<%s>>\nendobj\n", i + 1, objects[i]);
    }

    offsets[PDF_OBJECTS - 1] = pdf.size;
    page_put(&pdf, "7 0 obj\n<</Length %zu>>\nstream\n%.*s\nendstream\nendobj\n", text.size,
             (int)text.size, text.bytes);
    const size_t index = pdf.size;
    page_put(&pdf, "xref\n0 8\n0000000000 65535 f \n");
    for (size_t i = 0; i < PDF_OBJECTS; i++) {
        page_put(&pdf, "%010zu 00000 n \n", offsets[i]);
    }

    page_put(&pdf, "trailer\n<</Size 8/Root 1 0 R>>\nstartxref\n%zu\n%%%%EOF\n", index);
    put_segment(out, number, "PDF^报告单", "application^pdf",
                (struct view){(const uint8_t *)pdf.bytes, pdf.size});
    free(text.bytes);
    free(pdf.bytes);
}

/* The row of the curve in column x.  The waves P, Q, R, S, T and U are drawn as parabolas. */
static int
curve_at(int column)
{
    static const struct {
        int centre, half_width, height;
    } waves[] = {{14, 6, 7}, {28, 2, -5}, {32, 3, 60}, {36, 2, -14}, {60, 10, 5}, {78, 8, 7}};
    int height = BASELINE;
    for (size_t i = 0; i < sizeof waves / sizeof *waves; i++) {
        const int distance = column % BEAT - waves[i].centre, half_width = waves[i].half_width;
        if (abs(distance) < half_width) {
            height -= waves[i].height * (half_width * half_width - distance * distance) /
                      (half_width * half_width);
        }
    }
    return height;
}

void
demo_attach_tracing(FILE *out, unsigned number)
{
    enum { PAPER, GRID, INK };
    static const uint8_t colours[] = {255, 250, 248, 240, 180, 180, 20, 20, 20};
    uint8_t pixels[HEIGHT][WIDTH], file[16384];
    for (int x = 0; x < WIDTH; x++) {
        const int from = curve_at(x), to = curve_at(x + 1);
        for (int y = 0; y < HEIGHT; y++) {
            const uint8_t ground = x % SQUARE == 0 || y % SQUARE == 0 ? GRID : PAPER;
            pixels[y][x] = (y - from) * (y - to) <= 0 ? INK : ground;
        }
    }

    png_image image = {.version = PNG_IMAGE_VERSION,
                       .width = WIDTH,
                       .height = HEIGHT,
                       .format = PNG_FORMAT_RGB_COLORMAP,
                       .colormap_entries = 3};
    png_alloc_size_t bytes = sizeof file;
    if (png_image_write_to_memory(&image, file, &bytes, 0, pixels, 0, colours) != 0) {
        put_segment(out, number, "IMG^心电图波形", "image^png", (struct view){file, bytes});
    }
}
