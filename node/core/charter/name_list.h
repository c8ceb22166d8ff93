/* name_list.h: the names of members for a sentence, as "A, B and 37 more".  Pure. */
#ifndef NODE_CHARTER_NAME_LIST_H
#define NODE_CHARTER_NAME_LIST_H

#include "node/core/charter/charter.h"

struct name_list {
    size_t count, left_out, used;
    char text[600];
};

/* The list starts zeroed, and its text is complete after each call. */
void name_list_add(struct name_list *list, const Hr__MemberRow *member);

#endif
