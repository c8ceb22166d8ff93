#include "node/oversight/figures/heartbeat_io.h"

#include <time.h>

#include "node/oversight/figures/cache_io.h"
#include "node/oversight/figures/overview_io.h"

struct step {
    int64_t at_s;
    uint64_t hospital; /* the position of the hospital being counted; 0 after the update */
    struct heartbeat_progress progress;
};

static struct step
read_step(const char *home)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    struct cache_file file;
    struct step step = {0};
    cache_path(path, home, "heartbeat");
    if (cache_read(path, &file, error) == STATUS_OK && file.rest_bytes == sizeof step) {
        memcpy(&step, file.rest, sizeof step);
    }
    free(file.memory);
    return step;
}

/* Write the time and `hospital` to the heartbeat file.  A failure needs no report, because it
 * shows as a lack of progress. */
static enum status
write_step(const struct heartbeat *heartbeat, uint64_t hospital)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    const uint64_t read =
        heartbeat->finished + heartbeat->in_log; /* The logs grow during an update. */
    struct step step = {
        time(NULL) + heartbeat->offset_s,
        hospital,
        {read < heartbeat->entries ? read : heartbeat->entries, heartbeat->entries}};
    cache_path(path, heartbeat->home, "heartbeat");
    return cache_write(path, &(struct cache_file){.rest = &step, .rest_bytes = sizeof step},
                       error);
}

struct heartbeat
heartbeat_begin(const char *home, int64_t offset_s)
{
    return (struct heartbeat){
        .home = home, .offset_s = offset_s, .ended_at = read_step(home).hospital};
}

void
heartbeat_note(const struct heartbeat *heartbeat)
{
    if (heartbeat->hospital > heartbeat->ended_at) {
        (void)write_step(heartbeat, heartbeat->hospital);
    }
}

void
heartbeat_finish(const struct heartbeat *heartbeat)
{
    (void)write_step(heartbeat, 0);
}

bool
heartbeat_is_recent(const char *home, int64_t now_s)
{
    return now_s - read_step(home).at_s <= 2 * OVERVIEW_PERIOD_S;
}

bool
heartbeat_progress(const char *home, int64_t now_s, struct heartbeat_progress *out)
{
    const struct step step = read_step(home);
    *out = step.progress;
    return step.hospital != 0 && heartbeat_is_recent(home, now_s);
}
