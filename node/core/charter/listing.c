#include "node/core/charter/listing.h"

#include <string.h>

#include "node/core/charter/pack_row.h"
#include "proto/text.h"

const Hr__Listing *
listing_on(const Hr__MemberRow *member, const char *pack, const char *day)
{
    for (size_t i = member->n_listings; i-- > 0;) {
        const Hr__Listing *listing = member->listings[i];
        if (strcmp(listing->pack, pack) == 0 && strcmp(listing->from, day) <= 0 &&
            (listing->to[0] == '\0' || strcmp(day, listing->to) <= 0)) {
            return listing;
        }
    }
    return NULL;
}

bool
listing_concerns(const Hr__MemberRow *member)
{
    /* A hosted clinic has no roles, and the row of a former hospital need not have any. */
    return member->n_roles == 0 || charter_has_role(member, "hospital");
}

bool
listing_outlasts_membership(const struct charter *charter, const Hr__MemberRow *member,
                            int64_t now_s)
{
    if (charter_is_member(member, now_s) || !listing_concerns(member)) {
        return false;
    }

    char today[CHARTER_DATE_CHARS];
    charter_date(now_s, today);
    for (size_t i = 0; i < charter_pack_count(charter); i++) {
        const Hr__PolicyRow *pack = charter_pack_at(charter, i);
        const Hr__Listing *listing = listing_on(member, pack->pack, today);

        /* Some packs also bind hospitals that are on no list. */
        if (!pack_has_ended(pack, today) &&
            (listing == NULL || strcmp(listing->status, "listed") == 0)) {
            return true;
        }
    }
    return false;
}

const Hr__Alliance *
member_alliance(const Hr__MemberRow *member, const char *kinds)
{
    for (size_t i = 0; member != NULL && i < member->n_alliances; i++) {
        if (text_is_any(text_view(member->alliances[i]->kind), kinds)) {
            return member->alliances[i];
        }
    }
    return NULL;
}
