/* charter/quality_row.h: the rounds in a row of the quality document, and who held them.
 *
 * A *local* round was held by a city, a county or a consortium's leading hospital.  Such rounds
 * have rows of their own, so that every release makes the same input for a decision.  Pure. */
#ifndef NODE_CHARTER_QUALITY_ROW_H
#define NODE_CHARTER_QUALITY_ROW_H

#include "node/core/charter/charter.h"

/* The item of a row of local rounds is this prefix and the item's code: local.LAB.K. */
#define LOCAL_ROW_PREFIX "local."

struct round_list {
    Hr__Round **at;
    size_t count;
};

/* Return the row's rounds, whether they are local or not.  NULL has none. */
struct round_list quality_rounds(const Hr__QualityRow *quality);
/* Return the row's last round up to `date`, or NULL.  An `organiser` of NULL means any. */
const Hr__Round *quality_last_round(const Hr__QualityRow *quality, const char *organiser,
                                    const char *date);
/* Return the code in a row's `item`, without the prefix of local rounds. */
const char *quality_item(const char *item);

struct round_list charter_local_rounds(const struct charter *charter, const char *institution,
                                       const char *item);
/* Return whether `quality` has local rounds of an item that also has a row of wider ones. */
bool charter_is_overruled(const struct charter *charter, const Hr__QualityRow *quality);

bool organiser_is_local(const char *organiser);
/* Return who holds the rounds of a valid `organiser`, as "the county's centre", in the user's
 * language. */
const char *organiser_title(const char *organiser);

#endif
