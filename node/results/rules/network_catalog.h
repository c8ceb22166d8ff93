/* rules/network_catalog.h: the catalog with the items of the networks of a data directory.
 * It is immutable; more items give a new one.  Used by rules/set.c.  Pure. */
#ifndef NODE_RULES_NETWORK_CATALOG_H
#define NODE_RULES_NETWORK_CATALOG_H

#include "node/results/rules/items.h"

struct extended_member {
    char network[NETWORK_CHARS_MAX + 1];
    uint32_t number; /* the number of an item that the network has signed */
};

struct extended {
    struct extended *earlier; /* the previous catalog, whose items may still be in use */
    struct catalog_texts texts;
    void *memory;
    const struct hr_catalog *catalog;
    size_t count;
    struct network_item *items;   /* sorted by number */
    const struct hr_item **twins; /* for each item, its built-in equivalent or NULL */
    size_t member_count;
    struct extended_member *members; /* sorted by number and network */
};

/* Add the items of a network to *all, which is NULL at first.  If that changes anything, *all
 * becomes a new catalog.  An item whose number belongs to another item is left out, and its
 * results stay unmapped.
 * STATUS_TOO_BIG, STATUS_NO_MEMORY; *all is unchanged then. */
MUST_USE enum status extended_add(struct extended **all, const struct hr_catalog *catalog,
                                  const struct catalog_texts *built_in, const char *network,
                                  const struct network_item *items, size_t count);
/* Whether this network has signed the item with this number. */
bool extended_has(const struct extended *extended, const char *network, uint32_t number);
/* Return this network's item for the test that another network added under `number`, or NULL if
 * it has none or several. */
const struct network_item *extended_counterpart(const struct extended *extended,
                                                const char *network, uint32_t number);
void extended_free(struct extended *extended);

#endif
