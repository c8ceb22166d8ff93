/* order/parts.h: divides the lines of an order into the tests that they ask for.
 *
 * A panel may have a supplement whose items differ between laboratories, such as the
 * differential of a blood count (`beyond` in policy/catalog/orders.csv).  It is looked up with
 * its panel, and counts as one part.  If hospitals compose a panel differently, its supplement
 * has no items, and is called its rest.  Pure. */
#ifndef NODE_ORDER_PARTS_H
#define NODE_ORDER_PARTS_H

#include "node/results/import/codes/order_items.h"
#include "proto/answer.pb-c.h"

/* Return whether the name of an order says that it is an emergency. */
bool order_says_urgent(const char *name);
/* Return whether it asks for a new value, as with 复查 (recheck). */
bool order_says_recheck(const char *name);

/* Return the parts of one line.  Each has the text `given`, its catalog codes as `items` (none
 * if it is unknown), perhaps its `panel` and what the code map has `said` for it, and the flags
 * `supplement`, `urgent` and `recheck`.  Without a book, the line is taken as one catalog code.
 * The caller releases the parts, but must not change them, because others share them. */
json_t *order_parts(const struct ordered_book *book, const char *line);

/* Divide the ordered `items` into lines, each with its `given` text and its `parts`.  From a
 * HIS, each item is one line.  With `typed`, each panel or test in the physician's text becomes
 * a line.  A session does this once, so a change of the code map cannot alter a decided
 * order. */
json_t *order_divide(const struct ordered_book *book, const json_t *items, bool typed,
                     const Hr__Answer__Lookup *answer);

/* Return a copy of `lines` with the supplements of panels added, for the look-up.  Each
 * supplement follows its line, because a CDS card's UUID can only name decisions that are close
 * together in the log. */
json_t *order_with_supplements(const struct ordered_book *book, const json_t *lines);

/* Return whether enough of a supplement's `items` are among the keys of `reported` for it to
 * count as done. */
bool order_supplement_is_reported(const json_t *items, const json_t *reported);

/* Return whether a list of codes has this one. */
bool order_lists(const json_t *codes, const char *code);

#endif
