#include "node/oversight/authority/cli/local_listings.h"

#include "proto/base.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/pack_row.h"
#include "node/oversight/authority/cli/timetable.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/rules/jurisdiction.h"
#include "policy/text.h"

struct copying {
    const struct charter *packs;
    const struct policy_set *set;
    struct pb_arena arena;
    size_t added;
};

static void
append(struct copying *copying, Hr__MemberRow *member, const Hr__Listing *period, char *pack)
{
    Hr__Listing *copy = pb_take(&copying->arena, sizeof *copy);
    Hr__Listing **all =
        pb_take(&copying->arena, (member->n_listings + 1) * sizeof(Hr__Listing *));
    if (copy == NULL || all == NULL) {
        return; /* The arena's `trouble` records the failed allocation. */
    }

    for (size_t i = 0; i < member->n_listings; i++) {
        all[i] = member->listings[i];
    }

    *copy = *period;
    copy->pack = pack;
    all[member->n_listings++] = copy;
    member->listings = all;
    member->listings_known = true;
    copying->added++;
}

static bool
is_same_period(const Hr__Listing *a, const Hr__Listing *b)
{
    return strcmp(a->status, b->status) == 0 && strcmp(a->from, b->from) == 0 &&
           strcmp(a->to, b->to) == 0;
}

/* If the member's listing periods under `pack` are a prefix of those under the pack `source`,
 * copy the remaining ones to `pack`. */
static void
follow(struct copying *copying, Hr__MemberRow *member, char *pack, struct hr_text source)
{
    const size_t count = member->n_listings;
    for (size_t i = 0, own = 0; i < count; i++) {
        if (!hr_text_is(source, member->listings[i]->pack)) {
            continue;
        }
        while (own < count && strcmp(member->listings[own]->pack, pack) != 0) {
            own++;
        }
        if (own == count) {
            append(copying, member, member->listings[i], pack);
        } else if (!is_same_period(member->listings[own++], member->listings[i])) {
            return;
        }
    }
}

static void
complete_member(ProtobufCMessage *message, void *user)
{
    static char listed[] = "listed";
    struct copying *copying = user;
    Hr__MemberRow *member = (Hr__MemberRow *)message;
    for (size_t i = 0; i < charter_pack_count(copying->packs) && charter_is_hospital(member);
         i++) {
        const Hr__PolicyRow *row = charter_pack_at(copying->packs, i);
        const struct hr_pack *pack =
            policy_set_pack(copying->set, decision_pack(copying->set, row));
        if (pack_local_territory(row->pack) == NULL ||
            jurisdiction_digits(pack, member->territory) == 0) {
            continue;
        }
        if (hr_pack_parent(pack).size > 0) {
            follow(copying, member, row->pack, hr_pack_parent(pack));
        } else if (member->n_listings > 0) {
            const char *other = member->listings[0]->pack;
            follow(copying, member, row->pack, (struct hr_text){other, strlen(other)});
        } else {
            Hr__Listing period = HR__LISTING__INIT;
            period.status = listed;
            append(copying, member, &period, row->pack);
        }
    }
}

enum status
listings_copy(struct cli *cli, struct charter_next *next, const struct policy_set *set,
              struct charter_opened *out)
{
    char reason[CHARTER_REASON_CHARS];
    struct copying copying = {.packs = next->charter, .set = set};
    max_align_t memory[64];
    pb_arena_init(&copying.arena, (uint8_t *)memory, sizeof memory,
                  8 * (size_t)CHARTER_FILE_BYTES_MAX);
    const bool is_built = charter_next_copy(cli, next, complete_member, &copying);
    const enum status st = is_built ? copying.arena.trouble : STATUS_MALFORMED;
    pb_free(&copying.arena);

    *out = (struct charter_opened){.bytes = next->file, .count = next->file_bytes};
    next->file = NULL;
    if (st != STATUS_OK || copying.added == 0) {
        charter_opened_free(out);
        return st;
    }
    return charter_document_decode((struct view){out->bytes, out->count}, &out->doc, reason);
}

bool
listings_are_needed(const struct charter *charter, const struct charter *known)
{
    for (size_t i = 0; i < charter_pack_count(charter); i++) {
        const char *id = charter_pack_at(charter, i)->pack;
        if (pack_local_territory(id) != NULL &&
            (known == NULL || charter_pack(known, id) == NULL)) {
            return true;
        }
    }
    return false;
}

enum status
listings_complete(struct drafts *drafts, struct view members, struct charter_opened *out)
{
    char reason[CHARTER_REASON_CHARS];
    struct charter *planned = NULL;
    struct policy_set *set = NULL;
    struct charter_document given = {0};
    *out = (struct charter_opened){0};
    enum status st = timetable_planned(drafts, INT64_MAX, &planned);
    if (st == STATUS_OK && listings_are_needed(planned, NULL)) {
        st = policy_home_load(drafts->cli, &set) ? STATUS_OK : STATUS_IO;
        THEN(st, charter_document_decode(members, &given, reason));
        struct charter_next next = {.charter = planned, .base = &given, .header = given.header};
        THEN(st, listings_copy(drafts->cli, &next, set, out));
    }

    charter_document_free(&given);
    policy_set_free(set);
    charter_free(planned);
    return none_is_fine(st);
}
