/* web/desk/corrections.h: shows a physician the correction notices for values that she
 * accepted.  A page that the HIS launched shows only a banner about them. */
#ifndef NODE_LIVE_DESK_CORRECTIONS_H
#define NODE_LIVE_DESK_CORRECTIONS_H

#include "node/app/web/turn.h"

/* Set live_session.unread_recalls for the banner.  The session may end meanwhile. */
void corrections_count(struct turn *turn);

/* The page that lists the notices, and its form, which opens a patient or marks a notice as
 * read. */
extern const struct route corrections_routes[];

#endif
