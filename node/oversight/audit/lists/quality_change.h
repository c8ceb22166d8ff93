/* audit/lists/quality_change.h: finds which decisions a new quality document can concern, so
 * that only those are replayed.  Pure. */
#ifndef NODE_AUDIT_QUALITY_CHANGE_H
#define NODE_AUDIT_QUALITY_CHANGE_H

#include "node/core/charter/charter.h"

struct quality_change {
    const char *issuer;
    const char *item; /* the code of a test or a modality; "": all of the issuer's */
    /* The first day on which the facts differ; "": they do on every day. */
    char day[CHARTER_DATE_CHARS];
};

typedef void quality_change_take(void *ctx, const struct quality_change *change);

/* Call `take` for each row that differs between the quality documents of two charters, which
 * must both have a whole one.  Returns a status of charter_row_open. */
MUST_USE enum status quality_changes(const struct charter *before, const struct charter *after,
                                     quality_change_take *take, void *ctx);

#endif
