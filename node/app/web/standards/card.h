/* web/standards/card.h: turns a look-up's results into CDS Hooks 2.0 cards.  An order with
 * results from other hospitals gets one card, and accepting the card's suggestion recognizes
 * them.  The indicator depends on the order line's danger (order/danger.h) and on the answer's
 * caveats (lookup/answer/caveat.h).  Texts are in the current language.  Pure. */
#ifndef NODE_LIVE_CARD_H
#define NODE_LIVE_CARD_H

#include "proto/base.h"

#include "node/app/web/standards/order.h"

enum { CARD_SUMMARY_CHARS_MAX = 139 }; /* counted in Unicode characters, not bytes */

/* The code system of the reasons for a repeat. */
#define CARD_REASONS "urn:huren:reason"

struct cards {
    struct order_answer *answer; /* empty if the look-up failed or was not made */
    const char *trouble;         /* why the look-up failed, or NULL */
    bool of_patient;             /* The hook is patient-view, so there are no orders. */
    const struct order *orders;
    size_t order_count;
    const char *person; /* the physician, or "" */
    const char *source; /* name of this hospital */
    struct view caller; /* the client's identity, for the checksum in each card's UUID */
    const struct policy_set *policy;
};

/* Return a new array of cards, or NULL if the order's model cannot be built. */
json_t *cards_make(const struct cards *making);
/* Give each card a link to the doctor's page. */
void cards_link(json_t *cards, const char *url);

#endif
