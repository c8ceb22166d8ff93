/* web/advice.h: fits the messages of commands to a page.  Pure. */
#ifndef NODE_LIVE_ADVICE_H
#define NODE_LIVE_ADVICE_H

#include "proto/page.h"

/* Cut the advised commands off the lines of `text`, which may be NULL, because the page has
 * buttons instead, and return it. */
char *advice_drop_commands(char *text);
/* Write a message without them. */
void advice_put(struct page *page, const char *text);

#endif
