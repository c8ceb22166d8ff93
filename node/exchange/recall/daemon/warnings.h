/* recall/daemon/warnings.h: the warnings about corrections that have not reached a physician.
 */
#ifndef NODE_RECALL_DAEMON_WARNINGS_H
#define NODE_RECALL_DAEMON_WARNINGS_H

#include "node/core/engine/warnings.h"

/* A summary of the recalls that one hospital has not acknowledged yet. */
struct open_recalls {
    char who[INSTITUTION_CHARS_MAX + 1]; /* the hospital's code; "" until one is set */
    /* The hosted clinic that issued the first of the recalled results, or "". */
    char clinic[INSTITUTION_CHARS_MAX + 1];
    json_int_t count, overdue;
    uint64_t since_ms;
    bool left;
};

void recall_warn_unacknowledged(json_t *status, const struct charter *charter,
                                const struct open_recalls *recalls);
/* Warn of recalls that physicians have not read.  `counts` maps each hosted clinic, and "" for
 * the hospital itself, to the number of affected reports.  `details` comes from
 * unread_count. */
void recall_warn_unread(json_t *status, json_t *counts, const json_t *details,
                        uint64_t since_ms);
/* Warn after a restore.  `unexplained` is the number of recent recalls that may concern a lost
 * decision, and `silent` the number of members that have not answered the recovery request. */
void recall_warn_restored(json_t *status, long long unexplained, size_t silent,
                          uint64_t restored_ms);
void recall_warn_lost_at_clinic(json_t *status, const char *clinic, long long count,
                                uint64_t restored_ms);

#endif
