/* table/fold.h: makes names equal that people write differently.  Pure.
 *
 * 抗-HIV, 抗 HIV and 抗（ｈｉｖ） are one name: letters become narrow capitals; blanks,
 * hyphens, slashes, points and brackets are left out, but remembered as gaps. */
#ifndef NODE_TABLE_FOLD_H
#define NODE_TABLE_FOLD_H

#include <stddef.h>
#include <stdint.h>

#include "proto/view.h"

enum { FOLD_BYTES_MAX = 1024 };

struct folded {
    uint8_t upper[FOLD_BYTES_MAX];
    uint8_t as_sent[FOLD_BYTES_MAX]; /* narrow, but with its own case */
    bool after_gap[FOLD_BYTES_MAX]; /* something left out, or nothing, stood before this byte */
    size_t count;
};

/* Fold `v` from its byte *at on, as much as fits; *at becomes where it stopped. */
void fold(struct view v, size_t *at, struct folded *f);

#endif
