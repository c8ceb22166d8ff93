/* authority/member_defaults_io.c: fills what a table leaves out from the member's current row.
 */
#include <stdio.h>
#include <string.h>

#include "node/oversight/authority/source_io.h"

static char yes[] = "yes", no[] = "no";

static void
keep(char **field, char *before)
{
    if (*field == NULL || (*field)[0] == '\0') {
        *field = before;
    }
}

static void
keep_lists(struct charter_source *source, const Hr__MemberRow *before,
           struct yaml_member *member)
{
    if (member->alliances_count == 0 && member->alliances_known == NULL) {
        member->alliances =
            source_alloc(source, (before->n_alliances + 1) * sizeof *member->alliances);
        member->alliances_known = before->alliances_known ? yes : no;
        for (size_t i = 0; i < before->n_alliances; i++) {
            const Hr__Alliance *alliance = before->alliances[i];
            member->alliances[member->alliances_count++] =
                (struct yaml_alliance){alliance->id, alliance->kind};
        }
    }
    if (member->listings_count == 0 && member->listings_known == NULL) {
        member->listings =
            source_alloc(source, (before->n_listings + 1) * sizeof *member->listings);
        member->listings_known = before->listings_known ? yes : no;
        for (size_t i = 0; i < before->n_listings; i++) {
            const Hr__Listing *listing = before->listings[i];
            member->listings[member->listings_count++] = (struct yaml_listing){
                listing->pack, listing->status, listing->from, listing->to, listing->reason};
        }
    }
}

static char *
assessed_word(const Hr__MemberRow *member)
{
    char *const words[] = {NULL, yes, no}; /* by MemberRow.assessed */
    return member->assessed < sizeof words / sizeof *words ? words[member->assessed] : NULL;
}

void
charter_source_fill_member(struct charter_source *source, const Hr__MemberRow *before,
                           struct yaml_member *member)
{
    keep(&member->name, before->name);
    keep(&member->level, before->level);
    keep(&member->grade, before->grade);
    keep(&member->ownership, before->ownership);
    keep(&member->territory, before->territory);
    keep(&member->assessed, assessed_word(before));
    keep(&member->left, before->left);
    keep(&member->viewer, before->viewer);
    keep(&member->oversees, before->oversees);
    keep(&member->telephone, before->telephone);
    keep(&member->network_key, before->n_keys > 0 && before->n_network_keys == 0 ? no : NULL);
    if (strcmp(member->left, "-") ==
        0) { /* "-" clears the day of leaving: the member returns. */
        member->left = NULL;
    }
    if (strcmp(member->viewer, "-") == 0) { /* "-" removes the viewer. */
        member->viewer = NULL;
    }
    if (strcmp(member->telephone, "-") == 0) {
        member->telephone = NULL;
    }
    if (member->addresses.at_count == 0) {
        member->addresses =
            (struct yaml_texts){before->addresses, (uint32_t)before->n_addresses};
    }
    if (member->roles.at_count == 0) {
        member->roles = (struct yaml_texts){before->roles, (uint32_t)before->n_roles};
    }
    if (member->linked.at_count == 0) {
        member->linked = (struct yaml_texts){before->linked, (uint32_t)before->n_linked};
    }
    keep_lists(source, before, member);
}
