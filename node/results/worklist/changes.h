/* worklist/changes.h: tells how an entry's results differ from earlier ones, so that the doctor
 * sees what a table has done, and what Publish will do.  Pure. */
#ifndef NODE_WORKLIST_CHANGES_H
#define NODE_WORKLIST_CHANGES_H

#include "proto/base.h"

enum change_kind { CHANGE_ADDED, CHANGE_REPLACED, CHANGE_REMOVED, CHANGE_KINDS };

/* Return the present values of a reviewed entry, as {slot: {print, text}}.  A row without a
 * result is left out, and so is the text of a restricted one. */
json_t *changes_values(const json_t *entry);

/* Compare the results of the entry's view with earlier `values`, and return a new array of
 * {kind, name}.  A replaced value also has what it `was` and is `now`, unless it is restricted,
 * or only its interval, note or findings have changed.  A hidden result that is withdrawn has
 * an empty name. */
json_t *changes_since(const json_t *entry, const json_t *values);

#endif
