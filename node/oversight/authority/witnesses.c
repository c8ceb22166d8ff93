/* authority/witnesses.c: see authority/witnesses.h. */
#include "node/oversight/authority/witnesses.h"

#include "proto/base.h"
#include <strings.h>

bool
witness_machines_add(struct witness_machines *all, const char *address)
{
    const char *port = strrchr(address, ':');
    if (port == NULL || text_begins(text_view(address), "tcp://127.0.0.1:")) {
        return true;
    }
    for (size_t i = 0; i < all->count; i++) {
        if (strncasecmp(all->addresses[i], address, (size_t)(port - address) + 1) == 0) {
            return false;
        }
    }
    if (all->count < WITNESSES_MAX) {
        all->addresses[all->count++] = address;
    }
    return true;
}

const Hr__MemberRow *
witness_machines_of(const struct charter *charter, const bool *leaving, int64_t now_s,
                    struct witness_machines *out)
{
    const Hr__MemberRow *shares = NULL;
    out->count = 0;
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        const bool stays = (leaving == NULL || !leaving[i]) && charter_is_member(member, now_s);
        if (stays && charter_has_role(member, "witness") && member->n_addresses > 0 &&
            !witness_machines_add(out, member->addresses[0])) {
            shares = member;
        }
    }
    return shares;
}
