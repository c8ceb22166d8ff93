/* recode.h: lists the published results that have no item, so that they can get one
 * (uncoded.h). */
#ifndef NODE_PUBLISH_RECODE_H
#define NODE_PUBLISH_RECODE_H

#include "node/publish/publisher.h"

struct uncoded {
    bool aside; /* the caller's choice: list the entries that are set aside */
    uint64_t leaf;
    const Hr__Report *report; /* lives until the next call */
    int64_t sent_s;           /* when its message was made */
};

/* The first such entry from leaf `from` on that still stands.  STATUS_NOT_FOUND: there is none.
 */
MUST_USE enum status uncoded_next(struct publisher *p, uint64_t from, struct uncoded *out);

#endif
