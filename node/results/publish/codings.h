/* codings.h: lists the codings (assignments of catalog items to results) that a resent report
 * may have had under another code map.
 *
 * After a restore, a report is matched to its log entry by encrypting to the same bytes, which
 * include the catalog items.  The entry's summary names those items, but not which result had
 * which, so the possible assignments are tried in turn.
 */
#ifndef NODE_PUBLISH_CODINGS_H
#define NODE_PUBLISH_CODINGS_H

#include "crypto/brief.h"
#include "node/results/publish/publisher.h"

enum { CODINGS_MAX = 120 }; /* 5!, enough for all permutations of five items */

struct codings {
    /* The number of codings to try.  It is 0 if the report already agrees with the summary,
     * cannot agree with it, or has more than CODINGS_MAX codings. */
    size_t count;
    const Hr__Report *report;
    const struct brief *brief;
    uint32_t
        absent[BRIEF_NUMBERS_MAX]; /* The summary has these items, and the report lacks them. */
    size_t absent_count;
    size_t free_count; /* the number of results whose item is not in the summary */
};

/* Count the codings under which `report` would fit the summary `brief`. *out borrows both. */
void codings_find(const struct publish_context *context, const Hr__Report *report,
                  const struct brief *brief, struct codings *out);

/* Build the report with coding number `index` in `arena`.  Returns STATUS_OK or
 * STATUS_NO_MEMORY. */
MUST_USE enum status codings_make(const struct publish_context *context,
                                  const struct codings *all, size_t index,
                                  struct report_arena *arena, const Hr__Report **out);

#endif
