/* recall/daemon/readers.h: logs who sees the values in a recall, for the patient's access list.
 * Logging is best effort, and needs the patient's identifier.  Programs poll the recalls, so
 * each reader is logged only once per recall. */
#ifndef NODE_RECALL_DAEMON_READERS_H
#define NODE_RECALL_DAEMON_READERS_H

#include "node/core/engine/core.h"
#include "node/core/logs/kept.h"

/* The state of one RPC that lists recalls. */
struct recall_reader {
    struct network *network;
    const json_t *args;
    /* The accesses still to be logged: maps the name of each future SPACE_SHOWN row to its
     * patient. */
    json_t *unlogged;
};

/* Note that the caller is shown the correction of this patient's value by entry `by` of the log
 * `origin`. */
MUST_USE enum status recall_reader_note(const struct recall_reader *reader,
                                        struct store_txn *txn, const char *origin, uint64_t by,
                                        const Hr__Kept *patient);

/* Log the accesses that recall_reader_note collected, and end the RPC with exit code `code`.  A
 * recall must reach the physician even if logging fails; the reader's next call then tries
 * again. */
void recall_reader_end(const struct recall_reader *reader, struct call_sink *sink, int code);

#endif
