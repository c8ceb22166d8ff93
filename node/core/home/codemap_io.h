/* codemap_io.h: detects changes of the code map that may affect results already published.  The
 * edition of HOME/codemap.csv is a hash of the file.  Adding a row for an unmapped code keeps
 * the old edition, which HOME/codemap.edition then records.  Losing that file costs one
 * needless comparison of the published reports. */
#ifndef NODE_HOME_CODEMAP_IO_H
#define NODE_HOME_CODEMAP_IO_H

#include "proto/base.h"

/* A missing or unreadable code map counts as an empty one. */
uint64_t codemap_edition(const char *home);

/* Whether the code map was last written by something other than huren, such as an editor. */
bool codemap_is_edited(const char *home);

/* Record that huren writes the code map `next`, and whether that keeps the current edition.
 * Call this before replacing the file. */
void codemap_announce(const char *home, struct view next, bool keeps_edition);

#endif
