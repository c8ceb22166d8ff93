/* paper/qr.h: a text as a QR code, for paper.  Pure but for memory.
 *
 * A page shows it QR_MM wide.  The largest code of a slip then has modules of half a
 * millimetre, which a grey scan of 150 dpi still shows. */
#ifndef NODE_PAPER_QR_H
#define NODE_PAPER_QR_H

#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"

constexpr int QR_MM = 62;
constexpr int QR_MARGIN = 4; /* modules; readers need it white */

struct qr {
    size_t side;    /* modules, with the margin */
    uint8_t *white; /* side * side bytes, row by row: 255 for white, 0; malloced */
};

/* Make the code of a text of digits, capitals and ` $%*+-./:`.
 * STATUS_OK, STATUS_TOO_BIG, STATUS_MALFORMED (other characters), STATUS_NO_MEMORY. */
MUST_USE enum status qr_make(const char *text, struct qr *out);
/* The same for any text, such as a link for a phone. */
MUST_USE enum status qr_make_link(const char *text, struct qr *out);
void qr_free(struct qr *q);

/* The code as an SVG element for HTML; malloced, or NULL. */
MUST_USE char *qr_svg(const struct qr *q);

/* The code as a PNG file, `scale` pixels a module.  *out is malloced.
 * STATUS_OK, STATUS_NO_MEMORY. */
MUST_USE enum status qr_png(const struct qr *q, unsigned scale, uint8_t **out, size_t *count);

#endif
