/* live/standards/alert.h: whatever speaks against a result, as plain sentences for programs
 * that show no page of ours.  Pure. */
#ifndef NODE_LIVE_ALERT_H
#define NODE_LIVE_ALERT_H

#include <jansson.h>

/* Add each reason for care about a result of `huren --json lookup` to a list of texts, in the
 * present language; nothing if there is none. */
void alerts_add(const json_t *result, json_t *texts);

/* Add each reason why a whole answer may lack results, and its warnings.  The caller names the
 * hospitals that were silent. */
void alerts_add_gaps(const json_t *answer, json_t *texts);

#endif
