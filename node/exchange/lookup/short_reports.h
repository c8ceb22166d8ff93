/* lookup/short_reports.h: the short form of huren lookup --all.  Every result has a line, and
 * keeps its caveats, notes and narrative.  Pure. */
#ifndef NODE_LOOKUP_SHORT_REPORTS_H
#define NODE_LOOKUP_SHORT_REPORTS_H

#include "node/exchange/lookup/answer/show.h"
#include "proto/page.h"

/* Write the answer as the input of layout_text (proto/layout.h). */
void short_reports_put(struct page *page, const struct lookup_told *told);

#endif
