#include "node/operations/backup/schedule.h"

#include "proto/base.h"
#include "proto/day.h"

static int64_t
period_of(const struct config *config, int64_t at_s)
{
    return (at_s + (int64_t)config->zone_min * 60 - config->backup.offset_s) /
           config->backup.period_s;
}

bool
schedule_is_due(const struct config *config, const struct backup_history *history,
                int64_t configured_s, int64_t now_s)
{
    const bool failed = history->error[0] != '\0' || history->tried_s > history->scheduled_s;
    if (config->backup.target[0] == '\0') {
        return false;
    }
    if (failed) {
        return now_s - history->tried_s >= SCHEDULE_RETRY_S || now_s < history->tried_s ||
               (configured_s > history->tried_s && configured_s <= now_s);
    }
    return strcmp(history->target, config->backup.target) != 0 ||
           period_of(config, now_s) != period_of(config, history->scheduled_s);
}

bool
schedule_covers(const struct backup_history *history, int64_t at_s, int64_t now_s)
{
    /* After the clock was set back, a backup is older than its time says. */
    return at_s < history->tried_s && history->tried_s <= now_s;
}

uint32_t
schedule_days_kept(const struct config *config, int64_t now_s)
{
    const bool is_early =
        (now_s + (int64_t)config->zone_min * 60) % DAY_S < config->backup.offset_s;
    return config->backup.keep + is_early;
}

size_t
schedule_name_owner(const char *name)
{
    static const char digits[] = "0123456789";
    const size_t length = strlen(name);
    if (length <= SCHEDULE_STAMP_CHARS || length >= SCHEDULE_NAME_CHARS) {
        return 0;
    }
    const char *stamp = name + length - SCHEDULE_STAMP_CHARS;
    return stamp[0] == '-' && strspn(stamp + 1, digits) == 8 && stamp[9] == '-' &&
                   strspn(stamp + 10, digits) == 6
               ? length - SCHEDULE_STAMP_CHARS
               : 0;
}
