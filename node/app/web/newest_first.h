/* web/newest_first.h: orders the rows of a list for a page.  Pure. */
#ifndef NODE_LIVE_NEWEST_FIRST_H
#define NODE_LIVE_NEWEST_FIRST_H

#include "proto/base.h"

/* Return a new array of the same objects, by falling text of their member `time`.  Rows with
 * the same text keep their order. */
MUST_USE json_t *newest_first(const json_t *rows, const char *time);

#endif
