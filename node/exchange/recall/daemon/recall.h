/* recall/daemon/recall.h: functions of the engine for recalls (recall.h describes how recalls
 * work). */
#ifndef NODE_ENGINE_RECALL_H
#define NODE_ENGINE_RECALL_H

#include "node/core/engine/engine.h"
#include "node/exchange/lookup/lookup.h"
#include "node/exchange/recall/recall.h"
#include "proto/answer.pb-c.h"

/* The argument for recall_note_* in a job's `write`. */
struct recall_place engine_recall_place(struct network *n);

/* Hours after which a recall is overdue; `args` may override the configuration. */
uint64_t engine_recall_hours(const struct network *n, const json_t *args);

/* recall/daemon/recall_list.c: answer with the open and the settled recalls. */
void engine_recall_list(struct network *n, const json_t *args, struct call_sink *sink);

/* recall/daemon/recall_status.c: add the member `recalls` and its warnings to `status`. */
void engine_recall_inspect(struct network *n, struct store_txn *txn, json_t *status);

/* A time as JSON text; null for 0. */
MUST_USE json_t *engine_recall_time(uint64_t at_ms);

/* Collect what has waited for a member since this time, for its next offline letter. */
struct recall_update;
struct recall_given;
MUST_USE enum status engine_recall_waiting(struct network *n, struct store_txn *txn,
                                           const char *to, uint64_t since_ms,
                                           struct recall_given *given, struct recall_update *u);

/* recall/daemon/result_use.c: note that a decision of this home relied on this result.  The
 * decisions are `count` entries of our exch log, starting at `exch`.  A value that was only
 * shown has none, and `exch` is the entry whose kept texts name its patient, or UINT64_MAX. */
struct use_batch; /* The caller flushes it (recall/use.h), or passes NULL. */
MUST_USE enum status engine_note_result_use(struct network *n, struct store_txn *txn,
                                            struct use_batch *batch, const char *member,
                                            const struct lookup_leaf *leaf, const char *item,
                                            uint64_t exch, size_t count, uint64_t at_ms);

/* Find the newest leaf that corrects or withdraws this one.  False: none is known here. */
bool engine_newest_recall(const struct network *n, struct store_txn *txn, const char *origin,
                          uint64_t leaf, uint64_t *by);

/* Fail if recalls may be due that cannot be listed (recall_scan_check). */
MUST_USE enum status engine_recall_check(const struct network *n, struct store_txn *txn);

/* Return the network's recall machine, for the functions of recall/watch.h. */
struct recall *engine_recall_machine(const struct network *n);

/* Make the machine read its rows again at the next tick. */
void engine_recall_changed(struct network *n);

#endif
