/* web/desk/void_acceptances.h: undoes the acceptances that Huren took back, so that no figure
 * or case file counts a test that was ordered after all.
 *
 * That waits for the call `orders`.  A page that is merely reloaded after the signature cannot
 * put the test back into the order, so its acceptance was real.  For the same reason, nothing
 * is undone after a typed order or a CDS Hooks card, which have no such call. */
#ifndef NODE_WEB_DESK_VOID_ACCEPTANCES_H
#define NODE_WEB_DESK_VOID_ACCEPTANCES_H

#include "node/app/web/turn.h"
#include "node/exchange/order/rows.h"

/* Remember the decision of `row`.  It does no harm if its acceptance was never logged. */
void void_acceptances_add(struct live_view *view, const struct order_row *row);

/* Undo each acceptance of a live_view.void_acceptances whose test has no outcome in `orders`,
 * which is the answer that the hospital's system gets.  What cannot be logged stays in the map
 * for the next call.  Any session or link may have ended afterwards. */
void void_acceptances_undo(struct turn *turn, json_t *remembered, const json_t *orders);
/* The same for all views of a session. */
void void_acceptances_undo_all(struct turn *turn, const struct live_session *session,
                               const json_t *orders);

#endif
