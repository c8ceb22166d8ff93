/* web/root_offer.h: hands the pages' root certificate to anybody, before the sign-in. */
#ifndef NODE_LIVE_ROOT_OFFER_H
#define NODE_LIVE_ROOT_OFFER_H

#include "node/app/web/turn.h"

/* Add a download link for the root certificate to a page, if this node made its own
 * certificate. */
void root_offer(const struct turn *turn, struct page *page);
/* Serve /huren.crt.  Return false if the request is for another path. */
bool root_offer_answer(struct turn *turn);

#endif
