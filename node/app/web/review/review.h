/* web/review/review.h: the lists in which the operator confirms or changes each mapping. */
#ifndef NODE_LIVE_REVIEW_H
#define NODE_LIVE_REVIEW_H

#include "node/app/web/turn.h"

/* Write the list of mappings that the form asks for, by default that of the laboratory
 * codes. */
void review_put(struct turn *turn, struct page *page);
/* Say what share of the rows is confirmed. */
void review_put_share(struct turn *turn, struct page *page);

/* Show another list or page, after saving what was decided on this one. */
void review_post(struct turn *turn);
/* Apply the changes that the operator has confirmed in the preview. */
void review_post_agreed(struct turn *turn);
/* Download the review workbook, and preview the changes in an uploaded one. */
void review_get_workbook(struct turn *turn);
void review_post_workbook(struct turn *turn);

#endif
