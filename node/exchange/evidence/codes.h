/* codes.h: a slip as the texts of QR codes, and slips from such texts.
 *
 * Source: proto/FORMATS.md, Slips.  A code holds `HR1:` and, in base45, its place from 0, the
 * number of codes, the first 4 bytes of the slip's SHA-256, and a piece of the slip.  Each code
 * stands alone, so they may be read in any order, from any number of images.  Pure. */
#ifndef NODE_EVIDENCE_CODES_H
#define NODE_EVIDENCE_CODES_H

#include <stddef.h>
#include <stdint.h>

#include "proto/encoding/base45.h"
#include "proto/status.h"
#include "proto/view.h"

enum {
    CODES_MAX = 8,           /* of one slip: more would not fit on its sheet */
    CODE_PIECE_BYTES = 1000, /* a code that a scan of 150 dpi shows (paper/qr.h) */
    CODE_HEAD_BYTES = 6,
    CODE_CHARS = 4 + (CODE_HEAD_BYTES + CODE_PIECE_BYTES) / 2 * 3,
    CODES_READ_MAX = 64
};

/* How many codes a slip takes; 0: it is too long for CODES_MAX. */
size_t codes_count(size_t slip_bytes);
/* Write the text of code `at`, with a NUL. */
void codes_write(struct view slip, size_t at, char out[CODE_CHARS + 1]);

/* Codes that were read.  Zero it to begin. */
struct codes {
    size_t count;
    bool newer; /* a code of a later version was given */
    struct code {
        uint8_t slip[4];
        uint8_t place, of;
        uint16_t bytes;
        uint8_t piece[CODE_PIECE_BYTES];
    } at[CODES_READ_MAX];
};

/* Add the text of a code.  One that is there already is not added again.
 * STATUS_OK
 * STATUS_UNSUPPORTED  it is no code of a slip.
 * STATUS_MALFORMED    it begins like one, and is none.
 * STATUS_TOO_BIG      more than CODES_READ_MAX. */
MUST_USE enum status codes_add(struct codes *c, struct view text);

/* A slip of which codes were read. */
struct codes_slip {
    char name[9];      /* 8 hex digits, the same for all its codes */
    unsigned of;       /* how many codes it has */
    unsigned missing;  /* how many of them were not read; ... */
    unsigned first;    /* ... the first of these, from 1 */
    struct view bytes; /* if none is missing: in `room` */
};
/* Join the codes of the next slip; *next is 0 at first.  `room` takes CODES_MAX pieces.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  there is no further slip.
 * STATUS_BAD_PROOF  its codes do not belong together. */
MUST_USE enum status codes_next(const struct codes *c, size_t *next,
                                uint8_t room[CODES_MAX * CODE_PIECE_BYTES],
                                struct codes_slip *out);

#endif
