/* backup/schedule.h: when a scheduled backup is due, and what its directory is called.  Pure.
 */
#ifndef NODE_BACKUP_SCHEDULE_H
#define NODE_BACKUP_SCHEDULE_H

#include "node/backup/backup.h"
#include "node/home/config.h"

enum {
    SCHEDULE_RETRY_S = 600,
    SCHEDULE_NAME_CHARS = INSTITUTION_CHARS_MAX + 32,
    SCHEDULE_STAMP_CHARS = 16 /* "-20261226-020000" */
};

/* What a data directory remembers of its backups.  Times are Unix seconds; 0: never. */
struct backup_history {
    int64_t made_s; /* the last good backup, scheduled or manual */
    bool own_disk;  /* it is on the disk of the data directory */
    /* The last good scheduled backup, and its directory in that target. */
    int64_t scheduled_s;
    char target[CONFIG_TEXT_CHARS_MAX + 1], name[SCHEDULE_NAME_CHARS];
    int64_t tried_s;                /* when the last scheduled attempt began */
    char error[BACKUP_ERROR_CHARS]; /* why it failed; "": it did not */
    char folder[CONFIG_TEXT_CHARS_MAX +
                1]; /* of the last manual backup, or of the restored one */
    /* A restore lost what arrived between these times.  lost_from_s may be unknown. */
    int64_t lost_from_s, restored_s;
};

/* Should the daemon start a backup?  One that was missed is made up for at once.  A failed one
 * is retried after SCHEDULE_RETRY_S, or when config.yaml changes (`configured_s`). */
bool schedule_is_due(const struct config *c, const struct backup_history *h,
                     int64_t configured_s, int64_t now_s);

/* A backup's directory is named INSTITUTION-YYYYMMDD-HHMMSS, in the node's time zone.  Return
 * the length of the institution's code; 0: it is no such name. */
size_t schedule_name_owner(const char *name);

#endif
