/* web/prefix.h: serving under the path of a public URL, such as https://host/huren.
 *
 * Pages write their URLs from the root and never see the prefix.  Pure. */
#ifndef NODE_LIVE_PREFIX_H
#define NODE_LIVE_PREFIX_H

#include "node/app/web/message.h"

/* Return the path of `url`, such as "/huren" or "".  The URL must not end in a slash. */
const char *prefix_of(const char *url);
/* `path` without the prefix.  A path that lacks it stays as it is, because a proxy may have
 * removed it. */
const char *prefix_strip(const char *prefix, const char *path);
/* Add the prefix to a redirect, and to the attributes href, action, formaction, src and data-at
 * of a page where they begin with one slash.  The body of a download stays as it is. */
void prefix_add(const char *prefix, struct live_answer *answer);

#endif
