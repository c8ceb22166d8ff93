/* released.h: which held reports of others are released to us.
 *
 * Source: DESIGN 5 (held reports).  An issuer tells each member which of its held reports it
 * may have now (kind RELEASE, wire.proto), at the beginning of each session and when that
 * changes.  A look-up asks only for these.  If it asked for every held report of a patient, an
 * institution could publish one under a card number and learn from the requests where that
 * person is treated. Pure: reads a snapshot of the store; the engine writes. */
#ifndef NODE_LOOKUP_RELEASED_H
#define NODE_LOOKUP_RELEASED_H

#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"
#include "store/store.h"

/* Leaves that one issuer can release to one member: as many as fit into a message.  An issuer
 * that releases more lists those whose release ends last. */
enum { RELEASED_MAX = 4000 };

struct released {
    char institution[INSTITUTION_CHARS_MAX + 1]; /* who released them; "": nothing is loaded */
    char origin[ORIGIN_CHARS_MAX + 1];
    size_t count;
    struct released_leaf {
        uint64_t leaf;
        int64_t until_s;
    } at[RELEASED_MAX]; /* by leaf */
};

/* Add a leaf; when it is full, in place of the one that ends first. */
void released_add(struct released *r, uint64_t leaf, int64_t until_s);
/* Sort and pack `r`.  STATUS_OK, STATUS_TOO_BIG. */
MUST_USE enum status released_pack(struct released *r, uint8_t *out, size_t max, size_t *count);

/* Read a message from `institution`, about its own pub log in this network.
 * STATUS_OK, STATUS_MALFORMED, STATUS_TOO_BIG. */
MUST_USE enum status released_read(struct view message, const char *network,
                                   const char *institution, struct released *out);

/* Load the last list that `institution` sent, from SPACE_RELEASED; it is empty if none came. */
MUST_USE enum status released_load(struct store_txn *txn, const char *network,
                                   const char *institution, struct released *out);

/* When the release of a leaf ends; 0: it has none. */
int64_t released_until(const struct released *r, const char *origin, uint64_t leaf);

#endif
