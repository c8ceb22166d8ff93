/* web/advice.h: fits the messages of commands to a page.  Pure. */
#ifndef NODE_LIVE_ADVICE_H
#define NODE_LIVE_ADVICE_H

#include "proto/page.h"

/* Cut the advised commands off the lines of `text`, which may be NULL, because the page has
 * buttons instead, and return it. */
char *advice_drop_commands(char *text);
/* Remove each bracket that names a command or an option from `text`, as in "its mark (--mark)",
 * and return it.  Nothing else is lost, so this suits a text that somebody signs. */
char *advice_drop_brackets(char *text);
/* Write a message without its commands. */
void advice_put(struct page *page, const char *text);

#endif
