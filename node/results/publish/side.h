/* side.h: on which side of its reference interval does a result lie?
 *
 * The flags of the laboratory say it, else value and interval are compared.  Pure. */
#ifndef NODE_PUBLISH_SIDE_H
#define NODE_PUBLISH_SIDE_H

#include "proto/report.pb-c.h"

/* The numbers stand in stored rows. */
enum value_side {
    SIDE_UNKNOWN = 0,
    SIDE_BELOW = 1,
    SIDE_INSIDE = 2,
    SIDE_ABOVE = 3,
    SIDE_OUTSIDE = 4 /* abnormal, without a direction */
};

enum value_side value_side(const Hr__Item *item);

/* The side that a doctor must see: whatever the flags say, a value beyond its own reference is
 * beyond it, and what a flag calls abnormal is abnormal.  Values come as laboratories write
 * them: "7.3 ↑", "<0.5", "1+". */
enum value_side value_seen(const Hr__Item *item);

/* An open end is infinite. */
struct value_interval {
    double low, high;
};
/* Read a reference interval as value_seen does.  False: it is no interval of numbers. */
bool value_interval(const char *reference, const char *unit, struct value_interval *out);

/* "below", "inside", "above", "outside"; NULL: unknown. */
const char *value_side_name(enum value_side side);

/* Whether a second value changes what the first one said: the numbers of Repeated.changed. */
enum value_changed { VALUE_SAME = 1, VALUE_CHANGED = 2, VALUE_NOT_COMPARABLE = 3 };
enum value_changed value_changed(enum value_side before, enum value_side now);

#endif
