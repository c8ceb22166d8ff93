/* audit/lists/decisions_io.h: keeps the list of decisions that would be weaker today. */
#ifndef NODE_AUDIT_LISTS_DECISIONS_IO_H
#define NODE_AUDIT_LISTS_DECISIONS_IO_H

#include "node/oversight/audit/lists/index_io.h"

/* Describe all that a judgement depends on.  `rules` is the hash of lists->policy. */
MUST_USE json_t *decisions_basis(const struct lists *lists, const struct hash *rules);

/* Move each log's `judged_to` back to the first decision that the change from the basis
 * `before` to `after` can concern, and delete the rows from there on. */
void decisions_rewind(struct lists *lists, const json_t *before, const json_t *after);

/* Index an entry that is read for the first time. */
void decisions_index(struct lists *lists, struct listed_log *log,
                     const struct listed_entry *entry);
/* Judge a decision or apply an outcome, which may be repeated.  This spoils the entry. */
void decisions_judge(struct lists *lists, struct listed_log *log,
                     const struct listed_entry *entry);
void decisions_end_step(struct lists *lists, const struct listed_log *log);

#endif
