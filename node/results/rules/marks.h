/* marks.h: derives the marks on our own reports (policy contract, "The mark").
 *
 * Marks always come from the rules.  A mark that the source claims and the rules do not
 * confirm remains a claim.  Marks are derived for the time of the report, so that the same
 * report has the same marks whenever it is imported.  Pure. */
#ifndef NODE_RULES_MARKS_H
#define NODE_RULES_MARKS_H

#include "node/core/charter/charter.h"
#include "node/results/rules/rules.h"
#include "proto/report.h"

/* The time for which marks are derived: when the report was issued; if unknown, when the
 * patient was examined; otherwise now. */
int64_t marks_moment(const Hr__Report *report, int64_t now_s);

/* Derive the marks from all packs that the charter has in force, for the hospital's own work,
 * and for that of another member that earns the mark too.
 * Replaces `marks` and `mark_note` of the report and `marks` of its items; the memory is from
 * the report's arena.  STATUS_OK or STATUS_NO_MEMORY. */
MUST_USE enum status marks_derive(const struct charter *c, const struct policy_set *policy,
                                  const char *institution, int64_t now_s,
                                  struct report_arena *arena, Hr__Report *report);
/* The same as if the rules had decided the opposite for the items that `flipped` selects. */
MUST_USE enum status marks_derive_flipped(const struct charter *c,
                                          const struct policy_set *policy,
                                          const char *institution, int64_t now_s,
                                          const bool *flipped, struct report_arena *arena,
                                          Hr__Report *report);

/* Whether the derived marks confirm a mark that the source claims for a row, or for the
 * page if `item` is NULL.  If not, it must be shown as a claim. */
bool marks_bear_out(const Hr__Report *report, const Hr__Item *item, const char *claim);

#endif
