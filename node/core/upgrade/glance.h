/* upgrade/glance.h: what the entries of one look-up have in common, read without unpacking
 * them: most of an entry is the input of its decision, which only `huren audit replay` needs.
 * Pure.
 */
#ifndef NODE_UPGRADE_GLANCE_H
#define NODE_UPGRADE_GLANCE_H

#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

/* Views point into the entry, and are empty where it does not say this. */
struct glance {
    bool newer;    /* a later release wrote it, and this one cannot tell what it says */
    unsigned kind; /* as Hr__ExchEntry__WhatCase; 0: newer */
    uint64_t at_ms;
    struct view question, encounter, visit; /* of Asked and Decided */
    struct view member;
    bool emergency;   /* of Decided: its basis */
    struct view leaf; /* of Decided: the message, which has one encoding */
};

/* STATUS_OK, STATUS_MALFORMED.  What it does not read may still be malformed. */
MUST_USE enum status glance_read(struct view entry, struct glance *out);

/* Whether field `needs` of an entry of any log names a format that this release does not know.
 */
bool glance_needs_newer(struct view entry, uint32_t needs);

#endif
