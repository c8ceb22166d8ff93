/* audit/daemon/oversight.c: has the daemon start the worker that refreshes the lists on the
 * Oversight page, once somebody has opened that page. */
#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "node/oversight/audit/nightly/nightly_io.h"
#include "proto/base.h"
#include "proto/timer.h"

enum { LOOK_MS = 1000 };

struct schedule {
    int64_t looked_ms, began_s, next_s;
    struct file_seen file;
};

extern const struct part engine_oversight_part;

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct schedule *schedule = engine_state(engine, &engine_oversight_part);
    char path[FILE_PATH_CHARS_MAX];
    if (!engine->daemon || engine->config->http[0] == '\0' ||
        !timer_every(&schedule->looked_ms, now_ms, LOOK_MS)) {
        return;
    }
    nightly_path(engine->path, "oversight", path);
    if (file_changed(path, &schedule->file)) {
        json_auto_t *lists = nightly_read(engine->path, "oversight");
        schedule->began_s = json_number(lists, "began");
        schedule->next_s = json_number(lists, "next");
    }
}

static bool
has_work(const struct engine *engine)
{
    const struct schedule *schedule = engine_state(engine, &engine_oversight_part);
    const int64_t now_s = engine_now_ms() / 1000;
    return schedule->file.bytes > 0 && engine_clock_error_ms() == 0 &&
           (now_s >= schedule->next_s || now_s < schedule->began_s);
}

const struct part engine_oversight_part = {.state_bytes = sizeof(struct schedule),
                                           .worker = "oversight",
                                           .has_work = has_work,
                                           .tick = on_tick};
