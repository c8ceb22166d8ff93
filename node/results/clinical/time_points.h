/* clinical/time_points.h: the time point of a result whose title names several, as
 * 空腹血糖+餐后2小时血糖 does.  Item.moment then lists them all, because the result may be of
 * any.  Pure. */
#ifndef NODE_CLINICAL_TIME_POINTS_H
#define NODE_CLINICAL_TIME_POINTS_H

#include <string.h>

#define TIME_POINTS_OR "或"

static inline bool
time_points_are_several(const char *moment)
{
    return strstr(moment, TIME_POINTS_OR) != nullptr;
}

/* Return whether `list` has several time points, and among them those of `moment`. */
static inline bool
time_points_include(const char *list, const char *moment)
{
    return time_points_are_several(list) && strstr(list, moment) != nullptr;
}

#endif
