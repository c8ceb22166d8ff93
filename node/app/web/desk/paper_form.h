/* web/desk/paper_form.h: the form in which a physician enters a report on paper.
 *
 * A filled form has `paper` (lookup/paper.h), and in `lines` the typed result of each line, or
 * null if it is not ticked.  A page's question keeps the reports in `papers`: `sheets` maps
 * each item to its one report, and `printed` has the typed results (order/lines.h), which never
 * reach the daemon. */
#ifndef NODE_DESK_PAPER_FORM_H
#define NODE_DESK_PAPER_FORM_H

#include "node/app/web/desk/desk.h"
#include "node/app/web/turn.h"

/* Write the order's paper reports and the fields for another, inside the order's form, unless
 * the HIS has sent one. */
void paper_form_put(const struct desk *desk);

/* Save the posted fields of the paper report as a draft, whichever button sent them.  Return
 * whether such fields were sent and the order does not have that report already. */
bool paper_form_keep(const struct turn *turn, struct live_view *view);
/* Add the drafted report to the order, or let the form say why that is not possible. */
void paper_form_post(struct turn *turn, struct live_view *view);
/* Remove the paper report that has the posted item, and take back its acceptances. */
void paper_form_remove(struct turn *turn, struct live_view *view);

#endif
