/* web/desk/viewer.h: the markup of the image viewer beside a report, which film.js runs.  Pure.
 */
#ifndef NODE_APP_WEB_DESK_VIEWER_H
#define NODE_APP_WEB_DESK_VIEWER_H

#include "node/app/web/desk/desk.h"

/* Return the images of a result if they were opened, or NULL.  `view` may be NULL. */
json_t *viewer_film(const struct live_view *view, size_t row);

/* Write the viewer of a result whose images were opened. */
void viewer_put(const struct desk *desk, const struct order_row *row);

/* Begin the form that copies a result's images to the local PACS. */
void viewer_begin_keep(struct page *page, const struct live_session *session, const char *view,
                       size_t row);

#endif
