/* figures/survey.h: collects what the overview says of a network (overview_io.h).  Pure: reads
 * a snapshot of the store. */
#ifndef NODE_FIGURES_SURVEY_H
#define NODE_FIGURES_SURVEY_H

#include "proto/base.h"

#include "node/core/charter/charter.h"
#include "policy/policy.h"
#include "store/store.h"

/* The totals over one member's exchange logs. struct overview_hospital explains the fields. */
struct survey_logs {
    uint64_t entries, unread, misdated, missing;
    json_t *misdated_months; /* maps "2026-11" to that month's misdated entries; may be NULL */
    json_t *lookups;
    int64_t last_ms;
    int32_t first_month; /* the first month with a decision, or 0 */
};

/* Build the JSON of one network's overview; *out is a new reference.  `logs` has one element
 * per member, in the charter's order. */
MUST_USE enum status survey_network(struct store_txn *txn, const struct charter *charter,
                                    const struct hr_catalog *catalog,
                                    const struct survey_logs *logs, int64_t now_s,
                                    json_t **out);

#endif
