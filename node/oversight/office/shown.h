/* office/shown.h: what an office's form shows of the record that it changes.  Pure. */
#ifndef NODE_OFFICE_SHOWN_H
#define NODE_OFFICE_SHOWN_H

#include "proto/base.h"

/* Return the fields of a problem, notice, monthly form or uploaded table by their labels, as
 * form_revision_refuse compares them.  `record` may be NULL.  The fields of the other kinds are
 * empty, so they never differ. */
json_t *office_shown(const json_t *record);

#endif
