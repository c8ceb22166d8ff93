#include "node/oversight/figures/cli/lookup_rate.h"

#include "proto/base.h"
#include "proto/list.h"

bool
lookup_rate_applies(unsigned by)
{
    return (by & ~(1U << FIGURES_HOSPITAL | 1U << FIGURES_CITY | 1U << FIGURES_ALLIANCE)) == 0;
}

static bool
is_asked_for(const struct figures_query *query, const struct overview_hospital *hospital)
{
    const char *only = query->is[FIGURES_HOSPITAL];
    return only == NULL || strcmp(only, hospital->institution) == 0;
}

static bool
fits_row(const struct figures_row *row, unsigned by, enum figures_key key, const char *value)
{
    return (by >> key & 1) == 0 || strcmp(row->key[key], value) == 0;
}

struct overview_lookups
lookup_rate_of(const struct figures_query *query, const struct figures_row *row, unsigned by)
{
    struct overview_lookups sum = {0};
    for (size_t i = 0; lookup_rate_applies(by) && i < query->overview->count; i++) {
        const struct overview_hospital *hospital = &query->overview->hospitals[i];
        const bool fits_alliance =
            (by >> FIGURES_ALLIANCE & 1) == 0 ||
            figures_in_alliance(query, hospital->institution, row->key[FIGURES_ALLIANCE]);
        if (is_asked_for(query, hospital) && fits_alliance &&
            fits_row(row, by, FIGURES_HOSPITAL, hospital->institution) &&
            fits_row(row, by, FIGURES_CITY, hospital->city)) {
            const struct overview_lookups one = overview_lookups(hospital, query->month);
            sum.is_known |= one.is_known;
            sum.looked_up += one.looked_up;
            sum.not_looked_up += one.not_looked_up;
            sum.for_others += one.for_others;
        }
    }
    return sum;
}

void
lookup_rate_add_rows(const struct figures_query *query, struct figures_table *table)
{
    for (size_t i = 0; i < query->overview->count; i++) {
        const struct overview_hospital *hospital = &query->overview->hospitals[i];
        const struct overview_lookups totals = overview_lookups(hospital, query->month);
        size_t at;
        LIST_PLACE(at, table->count,
                   strcmp(table->rows[at].key[FIGURES_HOSPITAL], hospital->institution) < 0);
        const bool has_row = at < table->count && strcmp(table->rows[at].key[FIGURES_HOSPITAL],
                                                         hospital->institution) == 0;
        if (has_row || !is_asked_for(query, hospital) ||
            totals.looked_up + totals.not_looked_up + totals.for_others == 0) {
            continue;
        }

        table->rows = xrealloc(table->rows, (table->count + 1) * sizeof *table->rows);
        memmove(table->rows + at + 1, table->rows + at,
                (table->count++ - at) * sizeof *table->rows);
        table->rows[at] = (struct figures_row){.prompts = 0};
        snprintf(table->rows[at].key[FIGURES_HOSPITAL], FIGURES_KEY_CHARS, "%s",
                 hospital->institution);
    }
}
