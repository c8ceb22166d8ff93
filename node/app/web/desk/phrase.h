/* web/desk/phrase.h: a short plain text that is built in place.  Pure. */
#ifndef NODE_WEB_DESK_PHRASE_H
#define NODE_WEB_DESK_PHRASE_H

#include "proto/base.h"

/* A phrase is returned by value, so its text lasts until the end of the calling statement. */
struct phrase {
    char text[1000];
};

/* Append a text.  One that does not fit is cut at a whole character. */
void phrase_add(struct phrase *to, struct view text);
/* Append a text, with the separator if there is a text on both sides of it. */
void phrase_append(struct phrase *to, const char *separator, const char *text);

#endif
