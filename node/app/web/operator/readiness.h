/* web/operator/readiness.h: what a node still lacks before it goes live. */
#ifndef NODE_LIVE_OPERATOR_READINESS_H
#define NODE_LIVE_OPERATOR_READINESS_H

#include <jansson.h>

struct page;
struct turn;

/* Write the go-live checklist.  While the node has no charter, remove the tasks about admission
 * and signing from the task list `shown`, which may be NULL. */
void readiness_put(struct turn *turn, struct page *page, json_t *shown);
void readiness_get_certificate(struct turn *turn);

#endif
