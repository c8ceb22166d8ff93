/* figures/history.h: invents months of look-ups and outcomes for one hospital, for the demo and
 * for tests.  The verdicts are those that the charter and its rule packs give, so the entries
 * pass the audit, but the results that they cite were never published.  Pure. */
#ifndef NODE_FIGURES_HISTORY_H
#define NODE_FIGURES_HISTORY_H

#include "node/core/charter/charter.h"
#include "node/core/logs/kept.h"
#include "node/results/rules/rules.h"

/* Physician i has the staff number 1001 + i, and works in department i % HISTORY_DEPARTMENTS.
 */
enum { HISTORY_DEPARTMENTS = 8, HISTORY_PHYSICIANS = 32 };
extern const char *const history_departments[HISTORY_DEPARTMENTS];

struct history_plan {
    uint64_t seed;
    int64_t until_ms; /* the time at which the history ends */
    unsigned months;  /* the number of whole months before the month of `until_ms` */
    unsigned visits;  /* visits per month, with about two ordered items each */
    /* The approximate percentage of outcomes that are "recognized" at the end of the history.
     * A year earlier it is 15 points lower. */
    unsigned recognized;
    unsigned unrecorded; /* the percentage of items that get no outcome */
    unsigned other;      /* the percentage of non-emergency repeats with the reason "other" */
    /* The percentage of visits whose recognized items are done again the next day.  The entries
     * cite the hospital's first publication, so the audit expects it to have one. */
    unsigned reordered;
    unsigned looked_up; /* the approximate look-up rate in per cent; 0 logs none */
    /* Each visit orders 30 items with two results each, like the order in the sizing guide.
     * Every outcome is then "recognized", unless the visit is `repeated`. */
    bool panels;
    /* The percentage of panels that are repeated with a reason.  Unless it is 0, the entries
     * cite four publications for each visit of each hospital, numbered from 0, which the caller
     * must supply. */
    unsigned repeated;
};

struct history_node {
    const struct charter *charter;
    const struct policy_set *policy;
    const char *institution;
    const uint8_t *key; /* the node's secret ledger key, from which kept_salt derives salts */
    /* Receives each invented entry in order.  `texts` are the private texts to store beside the
     * entry, or NULL. */
    enum status (*take)(void *ctx, struct view entry, const uint8_t salt[STORE_SALT_BYTES],
                        const Hr__Kept *texts);
    void *ctx;
};

/* Invent the history, and pass its entries to node->take.  Returns STATUS_NOT_FOUND if the
 * charter lacks this hospital, a second hospital or a rule pack.  Other failures include
 * STATUS_NO_MEMORY and those of `take`. */
MUST_USE enum status history_invent(const struct history_plan *plan,
                                    const struct history_node *node);

#endif
