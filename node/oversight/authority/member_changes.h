/* authority/member_changes.h: what a drafted member list changes, for those who sign.  Pure. */
#ifndef NODE_AUTHORITY_MEMBER_CHANGES_H
#define NODE_AUTHORITY_MEMBER_CHANGES_H

#include <jansson.h>

#include "node/oversight/authority/comparing.h"

/* Describe who joins and leaves, and what changes for keys and witnesses. */
void member_changes_describe(struct comparing *comparing);

/* Describe a member's changed `fields`, as charter_diff lists them.  Network keys, leaving, an
 * auditor's territory and a new role as witness are described elsewhere. */
void member_changes_of_fields(struct comparing *comparing, const Hr__MemberRow *member,
                              const json_t *fields);

/* Return whether the drafted row `member` newly leaves a hospital with a node but no address,
 * in a network without full replication. */
bool changes_leave_without_values(const struct charter *before, const Hr__MemberRow *member,
                                  int64_t at_s);

/* Return whether `after` newly revokes a set of keys that `before` lists, or changes the time
 * of a revocation. */
bool changes_revoke_keys(const struct charter *before, const struct charter *after);

#endif
