/* lookup/answer/description.h: describes a value or a report that an answer mentions outside
 * its rows.  Pure but for memory. */
#ifndef NODE_LOOKUP_DESCRIPTION_H
#define NODE_LOOKUP_DESCRIPTION_H

#include "node/exchange/lookup/answer/value.h"
#include "proto/answer.pb-c.h"

/* Describe a report by its hospital and day.  Return NULL if the arena is exhausted. */
Hr__Answer__Critical *description_of_day(struct lookup *lookup, char *institution,
                                         uint16_t examined_day);

/* Describe a critical report from the index alone.  Return NULL if the arena is exhausted. */
Hr__Answer__Critical *description_of_report(struct lookup *lookup, struct candidate *report);

/* Describe a value of an opened report.  Return NULL if the arena is exhausted. */
Hr__Answer__Critical *description_of_value(struct lookup *lookup, const struct value *value);

/* Return whether `a` is to be listed before `b`. */
bool description_is_more_urgent(const Hr__Answer__Critical *a, const Hr__Answer__Critical *b);

#endif
