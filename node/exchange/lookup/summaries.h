/* summaries.h: what a report's summary in the index says about a look-up's question. */
#ifndef NODE_LOOKUP_SUMMARIES_H
#define NODE_LOOKUP_SUMMARIES_H

#include "node/exchange/lookup/answered.h"

/* Return the ordered items that the catalog item with this number answers. */
const struct answered *answered_by_number(struct lookup *lookup, uint32_t number);

/* Mark the ordered items that a truncated summary may have omitted.  Such a summary lists only
 * the report's lowest catalog numbers. */
void find_items_beyond_summary(struct lookup *lookup, const struct brief *brief,
                               bool hidden[LOOKUP_ITEMS_MAX]);

/* Fill `named` with how well the report answers each ordered item according to the index.  An
 * item that a truncated summary may have omitted gets HR_ANSWERS_PERHAPS. */
void choose_named(struct lookup *lookup, const struct candidate *candidate,
                  enum hr_answer named[LOOKUP_ITEMS_MAX]);

/* Is this the report that the question wants to see whole? */
bool choose_is_whole(const struct lookup *lookup, const struct candidate *candidate);

/* Return whether the summary marks a critical value, or may be unable to carry the mark because
 * it is of a corrected report that replaces no entry (crypto/brief.h). */
bool choose_may_be_critical(const struct candidate *candidate);
/* Return whether the question wants this report's critical values: it has an order and
 * `critical`, and the report is recent, current, unrestricted and has a readable summary. */
bool choose_is_recent(const struct lookup *lookup, const struct candidate *candidate);

/* Return whether the index calls a current report final or corrected, and it is marked neither
 * `disputed` nor `newer`.  Only its content can tell whether it rechecks a value. */
bool choose_is_final(const struct candidate *candidate);

/* Return whether a report may be critical by the network's own limits although its summary is
 * unmarked, because those limits may not have reached its issuer in time. */
bool choose_may_lack_mark(const struct lookup *lookup, const struct candidate *candidate);

/* Return whether `b` may have a result of an item that the summary of `a` lists. */
bool choose_share_item(const struct candidate *a, const struct candidate *b);

/* Return the code of the catalog item with this number, or "" if there is none. */
const char *choose_code_of(const struct lookup *lookup, uint32_t number,
                           char out[CODE_CHARS_MAX + 1]);

#endif
