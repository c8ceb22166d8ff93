/* web/desk/film.h: the requests of the image viewer (viewer.h).  A button opens a study, and
 * both hospitals log that.  The page then fetches slices as the physician scrolls (film.js),
 * and keeps them in the browser's memory. */
#ifndef NODE_LIVE_FILM_H
#define NODE_LIVE_FILM_H

#include "node/app/web/turn.h"

/* Handle the button of desk_images: open a result's images, or request them by USB drive. */
void film_post(struct turn *turn, struct live_view *live_view);

/* Handle the form that copies a result's images into this hospital's PACS. */
void film_keep(struct turn *turn, struct live_view *live_view);

/* Serve the progress of a copy (VIEW/ROW/kept) or a slice (VIEW/ROW/SERIES/SLICE/WINDOW).
 * Return true if the caller must answer with the result's page: the path is VIEW/ROW, its
 * images are open, and the browser is not Internet Explorer. */
bool film_get(struct turn *turn, const char *path);

/* Request the attachments of a result by USB drive. */
void film_post_attachment(struct turn *turn, struct live_view *live_view);
/* Fetch an attachment.  `path` is VIEW/ROW/FILE. */
void film_get_attachment(struct turn *turn, const char *path);

#endif
