/* authority/strangers.h: orders the unknown hospitals of a round, because a member's failure
 * under a short or former name must not hide behind a province's other hospitals.  Pure. */
#ifndef NODE_AUTHORITY_STRANGERS_H
#define NODE_AUTHORITY_STRANGERS_H

#include "node/oversight/authority/rounds.h"

/* Put first those that most resemble one of `absent`, an array of the names of the members
 * without a row.  All other questions keep their places. */
void strangers_sort(struct rounds *rounds, const json_t *absent);

/* Return the place that a row's cell, or a heading or a sheet's name, gives its hospitals, or
 * "". `heading` is that of the cell's column, or empty for the other two. */
const char *strangers_place(struct view heading, const char *text);

/* Whether a member's name may be a namesake's, because it stands under a place that no member's
 * name has, and says no place itself: 石桥镇卫生院 under another county. */
bool strangers_may_be_namesake(const struct names *names, const char *name, const char *place);

#endif
