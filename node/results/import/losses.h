/* import/losses.h: when so many reports would be withdrawn, or lose an item, that a person has
 * to confirm it.  Pure. */
#ifndef NODE_IMPORT_LOSSES_H
#define NODE_IMPORT_LOSSES_H

#include "proto/base.h"

static inline bool
losses_are_many(size_t lost, size_t compared)
{
    return lost >= 50 || (lost >= 10 && 5 * lost >= compared) ||
           (lost >= 3 && 2 * lost > compared);
}

#endif
