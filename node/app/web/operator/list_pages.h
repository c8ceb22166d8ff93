/* web/operator/list_pages.h: shows one page of a list that `huren audit oversight` keeps. */
#ifndef NODE_LIVE_LIST_PAGES_H
#define NODE_LIVE_LIST_PAGES_H

#include "node/app/web/turn.h"

struct list_page {
    uint64_t number; /* The newest rows are on page 1. */
    json_t *rows;
    json_t *totals; /* NULL: the list is still being made, or could not be read */
};

/* Read the number of a page from the end of its path, where none means 1.  Answers 404 and
 * returns false if anything else stands there. */
bool list_page_number(struct turn *turn, uint64_t *out);

/* Load a page of a list.  If there are no totals, this writes why to `page`.  `network` may be
 * NULL.  Free the result with list_page_free. */
MUST_USE struct list_page list_page_load(struct turn *turn, struct page *page,
                                         enum oversight_list list, const char *network,
                                         uint64_t number);
void list_page_free(struct list_page *list);

/* Say how old and how complete the list is, and link to its other pages below `path`. */
void list_page_put_footer(struct page *page, const struct list_page *list, const char *path);

#endif
