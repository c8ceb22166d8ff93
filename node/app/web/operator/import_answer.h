/* web/operator/import_answer.h: what every page says after an import, or after a change of the
 * mappings.  It is worded from the counts that were read back. */
#ifndef NODE_LIVE_IMPORT_ANSWER_H
#define NODE_LIVE_IMPORT_ANSWER_H

#include "node/app/web/turn.h"

/* Write the verdict and the counts.  `reply` is that of the service which filled `totals`. */
void import_answer_put(struct turn *turn, struct page *page, struct import_totals totals,
                       const struct site_reply *reply);
/* Write the links to the pages on which what was left out can be mended. */
void import_answer_put_links(struct page *page, const struct import_totals *totals);

/* Write how far the published reports have been corrected. */
void import_answer_put_job(const struct turn *turn, struct page *page,
                           const struct remap_job *job);
/* After rows of the code map were saved, begin to apply them, and write what has happened. */
void import_answer_apply_rows(struct turn *turn, struct page *page);

#endif
