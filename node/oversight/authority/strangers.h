/* authority/strangers.h: orders the unknown hospitals of a round, because a member's failure
 * under a short or former name must not hide behind a province's other hospitals.  Pure. */
#ifndef NODE_AUTHORITY_STRANGERS_H
#define NODE_AUTHORITY_STRANGERS_H

#include "node/oversight/authority/rounds.h"

/* Put first those that most resemble one of `absent`, an array of the names of the members
 * without a row.  All other questions keep their places. */
void strangers_sort(struct rounds *rounds, const json_t *absent);

#endif
