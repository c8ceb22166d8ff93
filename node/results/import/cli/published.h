/* import/cli/published.h: fetches the published reports from the daemon, a page at a time
 * (publish/daemon/uncoded.c). */
#ifndef NODE_IMPORT_CLI_PUBLISHED_H
#define NODE_IMPORT_CLI_PUBLISHED_H

#include "node/results/import/again.h"
#include "node/results/import/cli/importer.h"

/* Call `each` for every network of the importer's member, with the importer set to it.  A
 * failure in one network does not stop the others.  Return false after printing an error. */
typedef enum status published_network_fn(void *user, const char *network);
MUST_USE bool published_each_network(struct importer *im, published_network_fn *each,
                                     void *user);

/* Fetch a page with these arguments, whose reference is taken.  The caller owns *page, which is
 * NULL if the network has no key yet.  The reports are left in `im->blobs`. */
MUST_USE enum status published_fetch(struct importer *im, json_t *args, json_t **page);
MUST_USE enum status published_fetch_from(struct importer *im, const char *which,
                                          json_int_t from, json_t **page);

/* Pass one report of a page through import_again.  `facts` is its object in the page.  The
 * caller sets the members of *was that say how to read it. */
MUST_USE enum status published_read(const struct import_options *options, const json_t *facts,
                                    struct view packed, struct published *was,
                                    const struct import_handler *handler,
                                    struct import_counts *counts);

#endif
