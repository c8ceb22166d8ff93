/* office/findings.h: a group of the audit's findings as a problem of the office.
 *
 * Its state and measure are stored with its findings (audit/ledger_io.h), so the pages and
 * `huren audit ledger` always agree.  Pure. */
#ifndef NODE_OFFICE_FINDINGS_H
#define NODE_OFFICE_FINDINGS_H

#include "node/oversight/office/view.h"

/* Add a group of findings to view->problems, if this office may see it.  Fails if a text is not
 * valid UTF-8. */
MUST_USE enum status findings_add(struct office_view *view, bool commission,
                                  const json_t *group);

#endif
