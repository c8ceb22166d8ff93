/* charter/pack_row.h: what the policy document says of a pack without its rules.  Pure. */
#ifndef NODE_CHARTER_PACK_ROW_H
#define NODE_CHARTER_PACK_ROW_H

#include "proto/charter.pb-c.h"

enum { PACKS_IN_FORCE_MAX = 32 }; /* the most rule packs that one look-up applies */

/* The id of a territory's own item list is this prefix and the territory's code: list-4202. */
#define LOCAL_PACK_PREFIX "list-"

/* Return the territory code that follows LOCAL_PACK_PREFIX in a pack's id, or NULL if the id
 * has another form. */
const char *pack_local_territory(const char *id);

bool pack_has_ended(const Hr__PolicyRow *row, const char *day);

/* Whether two rows name the same rules and lists.  NULL equals only NULL. */
bool pack_is_same(const Hr__PolicyRow *a, const Hr__PolicyRow *b);

#endif
