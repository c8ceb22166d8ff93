/* web/metrics.h: the text of /metrics.
 *
 * Sources: OpenMetrics 1.0, "Text format"; Prometheus, "Exposition formats".  The two differ
 * here only in how they declare a counter.  No figure or label names a patient.  Pure. */
#ifndef NODE_LIVE_METRICS_H
#define NODE_LIVE_METRICS_H

#include "proto/base.h"

#include "proto/page.h"

/* Write all metrics.  `status` and `counters` are the answers of the RPCs with those names. */
void metrics_put(struct page *page, const json_t *status, const json_t *counters,
                 bool openmetrics, int64_t now_s);

/* For one network of the `status` answer, return how many members are connected, and whether
 * the log "pub" or "exch" is being signed. */
size_t metrics_connected(const json_t *network);
bool metrics_signs(const json_t *network, const char *log);

#endif
