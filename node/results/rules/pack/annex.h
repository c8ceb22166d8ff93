/* rules/pack/annex.h: an item list that was published after a pack's document, which refers to
 * it.  The list says which items are listed, and the time limit of each.
 *
 * It is a CSV table with the columns code, limit_days (empty: no limit) and citation.
 * Rules of the pack with `source: annex` or `limit: annex` read it through the member
 * `annex` of the decision input.
 *
 * A node refuses that table if it has an unknown item.  So a network's own items stand in the
 * second part of the annex's file, in a table with the same columns, the column `listed` (yes
 * or empty), and those that define such an item (rules/items.h).  A row there for a built-in
 * item that the node lacks has no effect.  Pure. */
#ifndef NODE_RULES_ANNEX_H
#define NODE_RULES_ANNEX_H

#include "node/results/rules/items.h"
#include "policy/policy.h"
#include "proto/decision.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/status.h"
#include "proto/view.h"

enum { ANNEX_LIMIT_DAYS_MAX = 36500 };

struct policy_annex; /* opaque, immutable */

/* What an annex says about one item. */
struct policy_annex_row {
    bool listed;
    bool limited;
    int32_t limit_days; /* valid if `limited` */
};

/* Read an annex; `more` is its second part and may be empty.  It is refused, with "name:line:
 * reason" in `error`, if an item is there twice or not in the catalog, if a limit is not a
 * plain number, or if a row has no citation.
 *
 * STATUS_MALFORMED, STATUS_NO_MEMORY. */
MUST_USE enum status policy_annex_load(struct view csv, struct view more, const char *name,
                                       const struct hr_catalog *catalog,
                                       struct policy_annex **out, char *error,
                                       size_t error_bytes);
void policy_annex_free(struct policy_annex *annex);

size_t policy_annex_count(const struct policy_annex *annex); /* of the listed items */
/* The network's own items that it defines, listed or not. */
const struct network_item *policy_annex_items(const struct policy_annex *annex, size_t *count);
/* An item that has no row is not listed. */
struct policy_annex_row policy_annex_find(const struct policy_annex *annex,
                                          struct hr_text code);

/* Combine several annexes of a pack: an item is listed if one of them lists it, and the
 * shortest limit applies, because it satisfies all of them. */
void policy_annex_add(struct policy_annex_row *all, struct policy_annex_row one);
/* As the member `annex` of a decision input, in the arena; NULL if that is full. */
Hr__Decision__Annex *policy_annex_message(struct policy_annex_row row, struct pb_arena *memory);

#endif
