/* backup/schedule.h: when a scheduled backup is due, and what its directory is called.  Pure.
 */
#ifndef NODE_BACKUP_SCHEDULE_H
#define NODE_BACKUP_SCHEDULE_H

#include "node/core/home/config.h"
#include "node/operations/backup/backup.h"

enum {
    SCHEDULE_RETRY_S = 600,
    SCHEDULE_DECISION_S =
        300, /* how long a decision may wait for a witness before it is backed up */
    SCHEDULE_STAMP_CHARS = 16 /* the length of a suffix such as "-20261226-020000" */
};

/* Return whether the daemon should start a scheduled backup.  A missed backup is due at once.
 * A failed one is retried after SCHEDULE_RETRY_S, or when config.yaml has changed;
 * `configured_s` is the time of that change. */
bool schedule_is_due(const struct config *config, const struct backup_history *history,
                     int64_t configured_s, int64_t now_s);

/* Return whether a scheduled backup began after `at_s`.  One that failed counts, because
 * schedule_is_due retries it. */
bool schedule_covers(const struct backup_history *history, int64_t at_s, int64_t now_s);

/* Return how many days' backups to keep, including today's.  A backup before the day's
 * scheduled time displaces none. */
uint32_t schedule_days_kept(const struct config *config, int64_t now_s);

/* A scheduled backup's directory is named INSTITUTION-YYYYMMDD-HHMMSS, in the node's time zone.
 * Return the length of the INSTITUTION part, or 0 if `name` has another form. */
size_t schedule_name_owner(const char *name);

#endif
