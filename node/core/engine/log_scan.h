/* engine/log_scan.h: scans the stored exchange logs, one slice per event-loop iteration, so
 * that the daemon stays responsive.  The callbacks of a reading_kind choose the logs and
 * process their entries. */
#ifndef NODE_ENGINE_LOG_SCAN_H
#define NODE_ENGINE_LOG_SCAN_H

#include "node/core/engine/core.h"
#include "node/core/upgrade/entry.h"

struct reading_log {
    uint32_t id;
    uint64_t size; /* the log's size when the scan began */
    char origin[ORIGIN_CHARS_MAX + 1], author[INSTITUTION_CHARS_MAX + 1];
};

struct reading;
struct reading_kind {
    bool oldest_first; /* Scan the logs in the order of their ids instead of their names. */
    bool (*wants)(const struct reading *reading, const struct store_log *log,
                  const char *author);
    /* Return the index of the next entry worth reading, at least reading->at.  If this hook is
     * NULL, every entry is read. */
    uint64_t (*skip)(struct reading *reading, const struct reading_log *log);
    /* Process one entry.  If it cannot be decoded, `exchange` is NULL and `st` says why. */
    enum status (*take)(struct reading *reading, const struct reading_log *log,
                        struct view entry, const Hr__ExchEntry *exchange, enum status st);
    /* Called at the end, with STATUS_OK if everything was read.  It must free `reading`. */
    void (*over)(struct reading *reading, enum status st);
};

/* The state of one scan.  Embed it as the first member of a zeroed heap struct, which the
 * `over` hook frees. */
struct reading {
    struct reading *next;
    const struct reading_kind *kind;
    struct network *network;
    struct call_sink *sink; /* the client that awaits the result, or NULL */
    struct store_txn *txn;  /* the read transaction of the current slice */
    struct reading_log *logs;
    size_t log_count, log;
    uint64_t at, entries; /* the next index in the current log, and the total of entries read */
    bool begun;
};

/* Queue a scan, which starts in the next event-loop iteration.  If the engine closes before the
 * scan ends, `over` gets STATUS_UNAVAILABLE. */
void reading_begin(struct reading *reading, const struct reading_kind *kind,
                   struct network *network, struct call_sink *sink);

#endif
