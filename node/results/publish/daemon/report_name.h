/* report_name.h: the day and report number of an entry, for the lists of its issuer. */
#ifndef NODE_PUBLISH_DAEMON_REPORT_NAME_H
#define NODE_PUBLISH_DAEMON_REPORT_NAME_H

#include "node/core/engine/engine.h"

/* Add "report_id" and "day" to a JSON row that has "leaf", unless it has them.  A row without
 * "origin" refers to this node's log.  Nothing is added if the entry is erased or was not
 * issued by `member` (a hosted clinic, or ""), because a report number identifies its
 * patient. */
void report_name_add(const struct network *network, struct store_txn *txn, const char *member,
                     json_t *row);

#endif
