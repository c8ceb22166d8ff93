/* authority/comparing.h: the two charters that changes.c and member_changes.c compare. */
#ifndef NODE_AUTHORITY_COMPARING_H
#define NODE_AUTHORITY_COMPARING_H

#include "node/oversight/authority/changes.h"

struct comparing {
    const struct charter *before;
    struct charter *after;
    const struct policy_set *policy;
    int64_t at_s; /* when the draft takes effect, but not before now */
    struct changes *out;
};

#endif
