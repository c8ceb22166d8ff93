#include "node/oversight/audit/trail/links.h"

#include "node/oversight/audit/trail/impl.h"
#include "proto/bigend.h"
#include "proto/list.h"

size_t
trail_links(const struct trail_fact *fact, uint64_t links[TRAIL_LINKS_MAX])
{
    const bool has_visit = fact->topic == TRAIL_DECISION && fact->role == ROLE_DECIDED &&
                           (fact->flags & FACT_FOUND) != 0;
    size_t count = 0;

    links[count++] = get_be64(fact->key);
    if (has_visit) {
        links[count++] = fact->who;
    }
    return count;
}

bool
trail_lacks_issuer(const struct trail *trail, const struct trail_fact *fact)
{
    if (fact->topic != TRAIL_ISSUERS) {
        return false;
    }

    size_t at;
    LIST_PLACE(at, trail->issuer_count, trail->issuers[at].who < fact->who);
    return at == trail->issuer_count || trail->issuers[at].who != fact->who;
}
