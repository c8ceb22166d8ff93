#include "node/core/logs/lookup_totals.h"

#include "node/core/logs/parties.h"

static char kind[] = "lookup-totals";

Hr__ExchEntry
lookup_totals_entry(Hr__CharterAdopted *carrier, Hr__LookupTotals *totals, const char *member,
                    int64_t at_ms)
{
    hr__charter_adopted__init(carrier);
    carrier->at_ms = (uint64_t)at_ms;
    carrier->kind = kind;
    carrier->totals = totals;

    Hr__ExchEntry entry = HR__EXCH_ENTRY__INIT;
    entry.what_case = HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED;
    entry.charter_adopted = carrier;
    parties_mark(&entry, member, NULL);
    return entry;
}

const Hr__LookupTotals *
lookup_totals_of(const Hr__ExchEntry *entry)
{
    return entry->what_case == HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED
               ? entry->charter_adopted->totals
               : NULL;
}
