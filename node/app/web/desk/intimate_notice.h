/* web/desk/intimate_notice.h: keeps the notice of a correction from disclosing an intimate
 * finding (import/codes/intimate.h) on a page or a card.  Pure. */
#ifndef NODE_LIVE_DESK_INTIMATE_NOTICE_H
#define NODE_LIVE_DESK_INTIMATE_NOTICE_H

#include "node/exchange/order/answer.h"

/* Return a copy, which the caller frees, of a caveat of the whole look-up as the physician
 * `person` is shown it.  A notice about an intimate report loses its names and values, unless
 * one of its tests is ordered, is critical, or was accepted by her.  It then leads to "All
 * reports", and only there can she mark it as read. */
struct caveat *intimate_notice_shown(const struct order_answer *answer,
                                     const struct caveat *caveat, const char *person);

#endif
