/* commands/form_revision.h: keeps a form from undoing a change that its user has not seen.
 *
 * A form that writes a whole object carries that object's revision (html_revision).  The
 * service that writes compares it with the present one, while it holds the object's lock.
 *
 * A revision is a number that changes with the object, or a JSON object of what the page
 * showed. There, each name is a label marked with N_(), and each value is a text, or else a
 * number that stands for something which cannot be shown.  A form whose revision is a number
 * may carry such an object beside it, so that its refusal can say what has changed. */
#ifndef NODE_COMMANDS_FORM_REVISION_H
#define NODE_COMMANDS_FORM_REVISION_H

#include "proto/base.h"

struct cli;

/* Say that nothing was saved, and name each member of `seen` that differs in `now`.  Both may
 * be NULL.  Returns CLI_NO. */
int form_revision_refuse(struct cli *cli, const json_t *seen, const json_t *now);

/* Return CLI_YES if the revisions are equal or `seen` is NULL, and refuse otherwise. */
MUST_USE int form_revision_check(struct cli *cli, const json_t *seen, const json_t *now);

#endif
