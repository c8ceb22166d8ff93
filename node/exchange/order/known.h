/* order/known.h: decides which dangers and examinations a physician already knows, so that they
 * open no further window (attention.h).
 *
 * `noted` is a JSON object whose keys are hashes of what she has seen.  A key's value is the
 * time at which she ticked "Noted", or "" if she only confirmed the page.  Each value has its
 * own key, however the banners group it, and each version of a report has new keys.  Pure. */
#ifndef NODE_ORDER_KNOWN_H
#define NODE_ORDER_KNOWN_H

#include "node/exchange/order/lines.h"

struct known_key {
    char text[33];
};

/* Return the hash of a list of texts that ends with NULL. */
struct known_key known_key_of(const char *const *texts);
/* Return the key of a row's danger.  It is the same whether or not the test was ordered. */
struct known_key known_key_of_row(const struct order_row *row);
struct known_key known_key_of_report(const Hr__Answer__Listed *report);

/* Set `known` of the results and of the critical values beside them.  `noted` may be NULL. */
void known_mark(struct order_values *answer, const json_t *noted, bool is_emergency);

/* Add the dangers that a line shows to `keys`, which has the form of `noted`. */
void known_add_line(json_t *keys, const struct order_values *answer, const struct line *line);
/* Return what confirming the order's page adds to `noted`. */
json_t *known_after_page(const struct order_model *order);

#endif
