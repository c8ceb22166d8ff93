/* partners.h: the other members that a report names: the one that requested it, and those that
 * performed its tests.  Pure. */
#ifndef NODE_RULES_PARTNERS_H
#define NODE_RULES_PARTNERS_H

#include "node/core/charter/charter.h"
#include "proto/report.h"

/* Return the hospital with this code or name, or NULL.  A name that two share means neither.
 * `charter` may be NULL. */
const Hr__MemberRow *partner_find(const struct charter *charter, struct view text);

/* Return the name of the member that requested a report, or "". */
const char *partner_requester_name(const struct charter *charter, const Hr__Report *report);

/* Replace an importer's `requester`, which has a name or code on each line, by the code of
 * another member or by "".  A performer that is the issuer is removed, and another member gets
 * its name. */
void partners_resolve(const struct charter *charter, const char *issuer,
                      struct report_arena *arena, Hr__Report *report);

#endif
