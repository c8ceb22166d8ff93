/* percent.h: percent-encoding.  Source: RFC 3986, 2.1.  Pure. */
#ifndef PROTO_PERCENT_H
#define PROTO_PERCENT_H

#include "proto/page.h"
#include "proto/view.h"

/* Append `text` to the string `out`, which has `room` bytes in all.  Letters, digits, "-._" and
 * the characters of `plain` stay as they are.  False: only a part of it fits. */
bool percent_append(char *out, size_t room, struct view text, const char *plain);

/* The same for a page.  The result is safe in HTML if `plain` is. */
void percent_put(struct page *page, struct view text, const char *plain);

#endif
