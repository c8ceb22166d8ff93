#include "node/exchange/paper/qr.h"
#include "proto/memory.h"

#include <errno.h>
#include <png.h>
#include <qrencode.h>
#include <stdlib.h>
#include <string.h>

#include "proto/page.h"

enum { WIDTH = 105 /* modules that a poor scan shows at QR_MM */ };

/* Encode with as much redundancy as WIDTH leaves room for: sheets are folded and stained. */
static enum status
encode(const char *text, QRencodeMode mode, QRcode **out)
{
    static const QRecLevel levels[] = {QR_ECLEVEL_Q, QR_ECLEVEL_M, QR_ECLEVEL_L};
    enum status st = STATUS_TOO_BIG;
    *out = NULL;
    for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
        QRinput *input = QRinput_new2(0, levels[i]);
        if (input == NULL) {
            return STATUS_NO_MEMORY;
        }
        if (QRinput_append(input, mode, (int)strlen(text), (const unsigned char *)text) != 0) {
            st = errno == ENOMEM ? STATUS_NO_MEMORY : STATUS_MALFORMED;
            QRinput_free(input);
            return st;
        }
        *out = QRcode_encodeInput(input);
        st = *out != NULL ? STATUS_OK : errno == ENOMEM ? STATUS_NO_MEMORY : STATUS_TOO_BIG;
        QRinput_free(input);
        if (levels[i] == QR_ECLEVEL_L || (*out != NULL && (*out)->width <= WIDTH)) {
            break;
        }
        QRcode_free(*out); /* NULL is allowed */
        *out = NULL;
    }
    return st;
}

static enum status
make(const char *text, QRencodeMode mode, struct qr *out)
{
    QRcode *code;
    *out = (struct qr){.side = 0};
    enum status st = encode(text, mode, &code);
    if (st != STATUS_OK) {
        return st;
    }
    size_t width = (size_t)code->width;
    size_t side = width + 2 * QR_MARGIN;
    uint8_t *white = xmalloc(side * side);
    memset(white, 255, side * side);
    for (size_t i = 0; i < width * width; i++) {
        size_t at = (i / width + QR_MARGIN) * side + i % width + QR_MARGIN;
        white[at] = (code->data[i] & 1) != 0 ? 0 : 255;
    }
    QRcode_free(code);
    *out = (struct qr){side, white};
    return STATUS_OK;
}

enum status
qr_make(const char *text, struct qr *out)
{
    return make(text, QR_MODE_AN, out);
}

enum status
qr_make_link(const char *text, struct qr *out)
{
    return make(text, QR_MODE_8, out);
}

void
qr_free(struct qr *q)
{
    free(q->white);
    *q = (struct qr){.side = 0};
}

char *
qr_svg(const struct qr *q)
{
    struct page p = {0};
    page_html(&p, "<svg viewBox=\"0 0 %zu %zu\" shape-rendering=\"crispEdges\"><path d=\"",
              q->side, q->side);
    for (size_t y = 0; y < q->side; y++) {
        const uint8_t *row = q->white + y * q->side;
        for (size_t x = 0, run; x < q->side; x += run) {
            for (run = 1; x + run < q->side && row[x + run] == row[x]; run++) {
            }
            if (row[x] == 0) {
                page_html(&p, "M%zu %zuh%zuv1h-%zuz", x, y, run, run);
            }
        }
    }
    page_html(&p, "\"/></svg>");
    return page_take(&p);
}

enum status
qr_png(const struct qr *q, unsigned scale, uint8_t **out, size_t *count)
{
    size_t side = q->side * scale;
    uint8_t *pixels = xmalloc(side * side);
    png_image image = {.version = PNG_IMAGE_VERSION,
                       .width = (png_uint_32)side,
                       .height = (png_uint_32)side,
                       .format = PNG_FORMAT_GRAY};
    png_alloc_size_t room = PNG_IMAGE_PNG_SIZE_MAX(image);
    *out = xmalloc(room);
    for (size_t i = 0; i < side * side; i++) {
        pixels[i] = q->white[i / side / scale * q->side + i % side / scale];
    }
    const bool ok = png_image_write_to_memory(&image, *out, &room, 0, pixels, 0, NULL) != 0;
    free(pixels);
    if (!ok) {
        free(*out);
        *out = NULL;
        return STATUS_NO_MEMORY;
    }
    *count = room;
    return STATUS_OK;
}
