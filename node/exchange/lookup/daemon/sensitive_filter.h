/* lookup/daemon/sensitive_filter.h: keeps sensitive results out of what a look-up shows beyond
 * its order.
 *
 * The importer puts them into restricted reports, but release 0.1.0 did so only for mapped
 * codes, and a charter may call an item sensitive after its results were published.  So the
 * requester applies the importer's test again, and withholds a result that is in doubt. */
#ifndef NODE_LOOKUP_DAEMON_SENSITIVE_FILTER_H
#define NODE_LOOKUP_DAEMON_SENSITIVE_FILTER_H

#include "node/core/engine/core.h"
#include "proto/report.pb-c.h"

struct screen; /* the list of sensitive tests of one network; made when first needed */

/* The callback lookup_place.is_sensitive; `network` is a struct network.  If the list of
 * sensitive tests cannot be loaded, every result counts as sensitive. */
bool screen_is_sensitive(void *network, const Hr__Report *report, const Hr__Item *item);
/* The callback lookup_place.could_be: return whether a result may be the ordered test `code`.
 * If the catalog's names cannot be loaded, return true. */
bool screen_could_be(void *network, const Hr__Report *report, const Hr__Item *item,
                     const char *code);
void screen_free(struct screen *screen); /* `screen` may be NULL. */

#endif
