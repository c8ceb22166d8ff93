/* home/backup_history.h: what a data directory remembers of its backups. */
#ifndef NODE_HOME_BACKUP_HISTORY_H
#define NODE_HOME_BACKUP_HISTORY_H

#include "node/core/home/config.h"

enum {
    BACKUP_ERROR_CHARS = 768,
    BACKUP_UNREAD_CHARS = 512,
    SCHEDULE_NAME_CHARS = INSTITUTION_CHARS_MAX + 32
};

/* Times are Unix seconds; 0: never. */
struct backup_history {
    /* The time of the last good backup.  Once a scheduled one exists, a manual one on the data
     * directory's disk does not count. */
    int64_t made_s;
    bool own_disk; /* The backup of `made_s` is on the same disk as the data directory. */
    /* The time of the last good scheduled backup, its target, and its directory in the
     * target. */
    int64_t scheduled_s;
    char target[CONFIG_TEXT_CHARS_MAX + 1], name[SCHEDULE_NAME_CHARS];
    int64_t tried_s;                /* when the last scheduled attempt began */
    char error[BACKUP_ERROR_CHARS]; /* the last scheduled attempt's error, or "" */
    /* the files that the last good scheduled backup could not read, or "" */
    char unread[BACKUP_UNREAD_CHARS];
    /* the folder of the last manual backup, or of the backup that was restored */
    char folder[CONFIG_TEXT_CHARS_MAX + 1];
    /* A restore lost what arrived between these times.  lost_from_s may be unknown. */
    int64_t lost_from_s, restored_s;
    /* The restore put back the entries of the clinics' pages as they were at this time. */
    int64_t entries_s;
};

#endif
