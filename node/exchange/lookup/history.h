/* history.h: avoids fetching old reports that the answer will not show.
 *
 * Some forms of the answer only count older results.  Such a look-up selects the same reports
 * as any other (selection.h), and then skips the days on which the summaries show nothing but
 * routine history.  It fetches all skipped reports in a second round if the fetched ones prove
 * less reliable than their summaries, or if an issuer does not confirm that its skipped reports
 * name the same patient (same_patient.h).  Pure. */
#ifndef NODE_LOOKUP_HISTORY_H
#define NODE_LOOKUP_HISTORY_H

#include "node/exchange/lookup/lookup.h"

/* Mark as LOOKUP_SKIPPED the reports that need not be fetched, as far as question.history
 * allows.  Never skip those of an unconnected node, because a second request by USB drive takes
 * days. */
void history_skip(struct lookup *lookup, bool (*is_connected)(void *ctx, const char *node));

/* LookupAsk.skipped has up to 64 leaves of 8 bytes each, big-endian. */
enum { HISTORY_LIST_BYTES = 64 * 8 };

/* Write the leaf indexes of up to 64 reports skipped at `holder` to `out`, and return the byte
 * count. */
size_t history_list(const struct lookup *lookup, const char *holder,
                    uint8_t out[HISTORY_LIST_BYTES]);

/* Record that `holder` has confirmed that the skipped reports from history_list, in its log
 * `origin`, are of the same patient. */
void history_confirm(struct lookup *lookup, const char *holder, const char *origin);

/* Mark the skipped reports of a silent or refusing holder as missing, so it is not asked
 * again. */
void history_give_up(struct lookup *lookup, const char *holder);

/* After rows_make, make all skipped leaves wanted again if one of them may affect the answer.
 * Return whether that happened. */
bool history_want_if_needed(struct lookup *lookup);

/* Make all skipped leaves wanted again, and return whether there were any. */
bool history_want_all(struct lookup *lookup);

#endif
