/* web/help_link.h: chooses the part of the manual that a page's Help link opens.  Pure. */
#ifndef NODE_LIVE_HELP_LINK_H
#define NODE_LIVE_HELP_LINK_H

#include "node/app/web/html.h"

/* Return the manual's page about the page at `path`, with the anchor of a section in the user's
 * language if the manual's page covers several.  `session` may be NULL. */
const char *help_link_of(const char *path, const struct live_session *session);

#endif
