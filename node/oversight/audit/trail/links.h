/* audit/trail/links.h: which facts the monthly form must count together.  Pure.
 *
 * Two sets of facts that share no link can be counted separately, and their cases and their
 * look-ups of each issuer then add up.  A rule that joins facts in a new way needs a link here.
 */
#ifndef NODE_AUDIT_TRAIL_LINKS_H
#define NODE_AUDIT_TRAIL_LINKS_H

#include "node/oversight/audit/trail/trail.h"

enum { TRAIL_LINKS_MAX = 2 };

/* Write the links of a fact for which trail_is_counted is true, and return their number.  A
 * link is a number that identifies a decision, a visit, or one look-up's request to one
 * issuer. */
size_t trail_links(const struct trail_fact *fact, uint64_t links[TRAIL_LINKS_MAX]);

/* Whether the fact names an issuer that trail_name_issuers did not know.  Such a fact may count
 * under a later charter. */
bool trail_lacks_issuer(const struct trail *trail, const struct trail_fact *fact);

#endif
