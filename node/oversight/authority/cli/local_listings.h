/* authority/cli/local_listings.h: copies a member's listing periods from a parent pack to the
 * local packs that were derived from it.
 *
 * A decision reads only the listing under its own pack, so a suspension has to be copied to
 * apply there.  If a local pack has no parent, the periods come from the pack of the hospital's
 * first listing, and a hospital without any is listed.  A local listing that an official has
 * changed is left alone. */
#ifndef NODE_AUTHORITY_CLI_LOCAL_LISTINGS_H
#define NODE_AUTHORITY_CLI_LOCAL_LISTINGS_H

#include "node/oversight/authority/cli/draft.h"

/* Return whether `charter` has a local pack that the charter `known` lacks.  If `known` is
 * NULL, any local pack counts. */
bool listings_are_needed(const struct charter *charter, const struct charter *known);

/* listings_complete and listings_copy leave *out empty if they add no listing period.  Free
 * *out whatever the status. */

/* Copy the member list `members` to *out, adding the missing listings under present and future
 * local packs. */
MUST_USE enum status listings_complete(struct drafts *drafts, struct view members,
                                       struct charter_opened *out);

/* Copy the member list next->base to *out, adding the missing listings under the local packs of
 * next->charter. */
MUST_USE enum status listings_copy(struct cli *cli, struct charter_next *next,
                                   const struct policy_set *set, struct charter_opened *out);

#endif
