/* audit/lists/notices_io.h: keeps the cases of corrected results and those who relied on them.
 *
 * A result may be corrected long after its use, so an index leads from it to the entries that
 * mention it.  Only an auditor indexes all results.  Any other node lacks the issuer's log for
 * the results of others, and so indexes and judges only its own. */
#ifndef NODE_AUDIT_LISTS_NOTICES_IO_H
#define NODE_AUDIT_LISTS_NOTICES_IO_H

#include "node/oversight/audit/lists/index_io.h"

struct notices; /* opaque: the state of one step */

MUST_USE struct notices *notices_begin_step(struct lists *lists, const struct listed_log *log);
/* Index an entry of an exchange log that is read for the first time. */
void notices_index(struct notices *notices, const struct listed_entry *entry);
/* Store the step's counts, and free `notices`. */
void notices_end_step(struct notices *notices);

/* Note the results that a new entry of the publication log `origin` replaces. */
void notices_take_publication(struct lists *lists, const char *origin, struct view bytes);

/* Make the cases of some changed results again.  Returns false if there was none. */
bool notices_judge_some(struct lists *lists);

#endif
