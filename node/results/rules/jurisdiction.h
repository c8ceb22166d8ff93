/* rules/jurisdiction.h: which packs concern a place.  Pure.
 *
 * A territory is the beginning of a GB/T 2260 code: 42 is Hubei, and 4202 is Huangshi. */
#ifndef NODE_RULES_JURISDICTION_H
#define NODE_RULES_JURISDICTION_H

#include "node/core/charter/territory.h"
#include "node/results/rules/facts.h"

/* Return the length of the code of the pack's territory that contains `place`, or 0 if none
 * does. */
size_t jurisdiction_digits(const struct hr_pack *pack, const char *place);
/* Whether the pack applies anywhere in this territory. */
bool jurisdiction_overlaps(const struct hr_pack *pack, const char *territory);

/* Should this pack be ignored for the member?  It is if it checks the territories of both
 * issuer and receiver and covers only other places, while another pack that has not ended by
 * `day` covers the member's.  A member that no pack covers skips none, and so still learns
 * why. */
bool jurisdiction_skips(const struct charter *charter, const struct policy_set *policy,
                        const Hr__PolicyRow *row, const char *institution, const char *day);

#endif
