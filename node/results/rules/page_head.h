/* rules/page_head.h: the beginning of every HTML page, in the present language.  Pure. */
#ifndef NODE_RULES_PAGE_HEAD_H
#define NODE_RULES_PAGE_HEAD_H

#include "proto/page.h"

/* Begin an HTML page.  Its head stays open until the caller writes the first element of the
 * body. */
void page_head(struct page *page, const char *title);
/* Begin a file that loads nothing and runs no script.  `style` is as for page_style. */
void page_head_standalone(struct page *page, const char *title, const char *style);
/* Embed the stylesheet node/exchange/paper/styles/NAME.css, which must exist. */
void page_style(struct page *page, const char *name);

#endif
