/* authority/exposure.h: warnings for a drafted member list, about which hospitals the auditors
 * cover, and about excluded members that keep a network key which cannot be replaced.  Pure. */
#ifndef NODE_AUTHORITY_EXPOSURE_H
#define NODE_AUTHORITY_EXPOSURE_H

#include "node/oversight/authority/changes.h"

void exposure_describe(const struct charter *before, const struct charter *after, int64_t at_s,
                       struct changes *out);

/* Return whether the draft newly revokes a set of keys, or changes the time of its revocation.
 * exposure_revokes tests all sets of a member, whose earlier row `was` may be NULL. */
bool exposure_revokes_set(const Hr__PublicKeys *old, const Hr__PublicKeys *keys);
bool exposure_revokes(const Hr__MemberRow *was, const Hr__MemberRow *member);

#endif
