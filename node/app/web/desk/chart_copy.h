/* web/desk/chart_copy.h: the case file as one download: the list of what a page and its visit
 * have accepted in any network, the current version of each accepted report with its
 * attachments, and the sheet of a confirmed order.  The reports are fetched again, so both
 * hospitals log them.  If something is missing, the list and the name of the download say so.
 */
#ifndef NODE_LIVE_DESK_CHART_COPY_H
#define NODE_LIVE_DESK_CHART_COPY_H

#include "node/app/web/turn.h"

/* `unordered` is the view's question without its order. */
void chart_copy_get(struct turn *turn, struct live_view *view, const json_t *unordered);

#endif
