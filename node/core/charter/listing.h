/* charter/listing.h: a member's status on a rule pack's list of institutions, and in
 * alliances.  Pure. */
#ifndef NODE_CHARTER_LISTING_H
#define NODE_CHARTER_LISTING_H

#include "node/core/charter/charter.h"

/* The exit reason that is recorded when a member without known earlier listings is removed. */
#define LISTING_UNKNOWN_BEFORE "earlier listings unknown"

/* Return the member's last listing for `pack` whose period covers `day` (YYYY-MM-DD), or NULL.
 * The rule engine, which needs only libc, applies the same rule in policy/checks_party.c. */
const Hr__Listing *listing_on(const Hr__MemberRow *member, const char *pack, const char *day);

/* Return the member's first alliance of one of these kinds, which are separated by "|". Returns
 * NULL if it has none, or if `member` is NULL. */
#define CONSORTIUM_KINDS "county_group|city_group"
const Hr__Alliance *member_alliance(const Hr__MemberRow *member, const char *kinds);

/* Whether the member may have results for the rules to judge. */
bool listing_concerns(const Hr__MemberRow *member);

/* Whether a member with possible results (listing_concerns) has left, but a present or future
 * pack has no listing that bars them today. */
bool listing_outlasts_membership(const struct charter *charter, const Hr__MemberRow *member,
                                 int64_t now_s);

#endif
