/* visibility.h: filters sensitive content out of results that are shown without being ordered.
 * Pure. */
#ifndef NODE_LOOKUP_VISIBILITY_H
#define NODE_LOOKUP_VISIBILITY_H

#include "node/exchange/lookup/lookup.h"

/* Return whether a result that nobody ordered may be shown.  With `item` NULL, check the
 * report's texts.  A restricted report passes, because an open one is this hospital's own, was
 * released by its issuer, or came with the patient. */
static inline bool
rows_may_show(const struct lookup *lookup, const struct lookup_leaf *leaf, const Hr__Item *item)
{
    return leaf->c.held || !lookup->place.is_sensitive(lookup->place.ctx, leaf->report, item);
}

/* Return whether the impression of a report that nobody ordered may be shown. */
static inline bool
rows_may_show_unordered(const struct lookup *lookup, const struct lookup_leaf *leaf,
                        const Hr__Item *item)
{
    return !leaf->c.held && lookup->place.is_sensitive != NULL &&
           rows_may_show(lookup, leaf, item) && rows_may_show(lookup, leaf, NULL);
}

/* May a page hand out the report's evidence?  That file holds the whole report, so nothing of
 * it may be restricted or sensitive, whether it was ordered or not. */
static inline bool
rows_may_hand_out(const struct lookup *lookup, struct lookup_leaf *leaf)
{
    if (leaf->report == NULL || leaf->paper || leaf->by_hand || leaf->c.held ||
        lookup->place.is_sensitive == NULL) {
        return false;
    }
    if (!leaf->screened) {
        leaf->screened = true;
        leaf->wholly_shown = rows_may_show(lookup, leaf, NULL);
        for (size_t i = 0; leaf->wholly_shown && i < leaf->report->n_items; i++) {
            leaf->wholly_shown = rows_may_show(lookup, leaf, leaf->report->items[i]);
        }
    }
    return leaf->wholly_shown;
}

#endif
