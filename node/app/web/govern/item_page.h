/* web/govern/item_page.h: the body of the page "Item list": the lists in force, and beside them
 * the three tasks that change them.  tables.c receives the tasks' forms. */
#ifndef NODE_WEB_GOVERN_ITEM_PAGE_H
#define NODE_WEB_GOVERN_ITEM_PAGE_H

#include "node/app/web/govern/shared_forms.h"

/* Return how many different items the lists in force have. */
size_t item_page_count(const struct screen *screen);

/* Write the lists and the tasks.  `sent` has the values of the form that was last sent. */
void item_page_put(struct screen *screen, const struct govern_table *sent);

/* Write all fields of an item list except its file. */
void item_page_put_fields(struct screen *screen, const struct govern_table *sent);

#endif
