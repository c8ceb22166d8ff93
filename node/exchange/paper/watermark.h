/* paper/watermark.h: marks a page or a printed sheet with its viewer and the time.  Pure. */
#ifndef NODE_PAPER_WATERMARK_H
#define NODE_PAPER_WATERMARK_H

#include "proto/page.h"

/* Write the watermark into a served page, whose style sheet defines the class `watermark`.
 * `person` may be empty. */
void watermark_put(struct page *page, const char *person, int64_t now_s);
/* Write the watermark together with its CSS, for a standalone HTML file. */
void watermark_put_styled(struct page *page, const char *person, int64_t now_s);

#endif
