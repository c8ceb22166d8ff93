/* logs/outcome_kinds.h: what a physician chose, as Outcome.what of proto/log.proto states it.
 */
#ifndef NODE_LOGS_OUTCOME_KINDS_H
#define NODE_LOGS_OUTCOME_KINDS_H

enum { OUTCOME_NONE, OUTCOME_RECOGNIZED, OUTCOME_REPEATED };

/* Only a node's own rows have this (recall/rows.h).  The log has an entry Undone instead. */
enum { OUTCOME_UNDONE = OUTCOME_REPEATED + 1 };

#endif
