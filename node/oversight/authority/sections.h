/* authority/sections.h: the heading rows that divide an official's table, and how far the
 * answer "no" to one of them reaches.  Pure. */
#ifndef NODE_AUTHORITY_SECTIONS_H
#define NODE_AUTHORITY_SECTIONS_H

#include "proto/base.h"

/* What an official has said of the rows that a text governs. */
enum ruling { RULING_OPEN, RULING_YES, RULING_NO };

/* Return the length in bytes of the numbering that begins `text`, such as "一、", "（二）" or
 * "3.", or 0 if there is none. */
size_t section_numbering(struct view text);

/* Official documents nest their numbering as 一、, （一）, 1. and （1）.  Return the place in
 * that order from 1, or 0 without numbering. */
unsigned section_depth(struct view text);
enum { SECTION_DEPTH_MAX = 4 };

/* Whether the only text of a row looks like a heading, although it stands among names. */
bool section_is_likely(struct view text);

/* Whether the rows stand under a heading to which the official has said no.  Begin a sheet with
 * a zeroed one. */
struct denial {
    bool is_active;
    unsigned depth; /* of that heading's numbering; 0 if it has none */
};

/* Whether the numbering shows that `heading` lies within the denied section. */
bool denial_covers(const struct denial *denial, const char *heading);
/* Whether nothing shows if `heading` ends the denied section.  It then needs an answer even if
 * it is plain. */
bool denial_may_cover(const struct denial *denial, const char *heading);
/* Move on to a heading that denial_covers does not cover. */
void denial_enter(struct denial *denial, const char *heading, enum ruling ruling);

#endif
