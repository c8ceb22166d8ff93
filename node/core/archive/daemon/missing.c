/* archive/daemon/missing.c: rereads all blocks and attachments in the background, keeps the
 * list of the missing ones, and asks for the worker that repairs them from a backup. */
#include "node/core/archive/daemon/missing.h"

#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/backup_history_io.h"
#include "proto/day.h"
#include "proto/timer.h"
#include "store/misses.h"

enum {
    STEP_MS = 1000,
    SLICE_MS = 10, /* the time limit for the pass in each step, about 1 % of STEP_MS */
    /* replaces SLICE_MS when a command asks for the status without a daemon */
    COMMAND_SLICE_MS = 100,
    /* The pause after a pass lasts this many times as long as the pass, up to REST_MS_MAX. */
    REST_FACTOR = 20,
    REST_MS_MAX = 7 * DAY_MS,
    RECOVERED_SHOWN_S = DAY_S
};

struct missing {
    json_t *list;
    struct file_seen seen;
    bool unsaved, has_backup;
    stored_file cursor;                 /* the file that the pass over all files checked last */
    char rechecked[ARCHIVE_NAME_CHARS]; /* the listed file that is checked next */
    int64_t stepped_ms, pass_ms;        /* pass_ms: when the pass began, or will begin */
    uint64_t misses;
    long long recovered;
    int64_t recovered_s;
};

extern const struct part engine_missing_files_part;

static struct missing *
state_of(const struct engine *engine)
{
    struct missing *missing = engine_state(engine, &engine_missing_files_part);
    if (missing->list == NULL) {
        missing->list = missing_load(engine->path);
    }
    return missing;
}

json_t *
missing_list(const struct engine *engine)
{
    return state_of(engine)->list;
}

int64_t
missing_block_since_s(const struct engine *engine, uint32_t log)
{
    json_t *list = missing_list(engine);
    for (void *at = json_object_iter(list); at != NULL; at = json_object_iter_next(list, at)) {
        const json_t *row = json_object_iter_value(at);
        if (json_number(row, "log") != 0 && (log == 0 || json_number(row, "log") == log)) {
            return json_number(row, "since"); /* The oldest loss comes first. */
        }
    }
    return 0;
}

void
missing_suspect(const struct engine *engine, const stored_file *file)
{
    struct missing *missing = state_of(engine);
    if (missing_add(missing->list, file, engine_now_ms() / 1000)) {
        missing->unsaved = true;
        /* Other files may be lost too, so the pause between two passes ends. */
        missing->pass_ms =
            missing->pass_ms < missing->stepped_ms ? missing->pass_ms : missing->stepped_ms;
    }
}

static void
check_file(const struct engine *engine, const stored_file *file)
{
    struct missing *missing = state_of(engine);
    const int64_t now_s = engine_now_ms() / 1000;
    char path[PATH_MAX];
    const enum status st = stored_check(engine->store, engine->path, file, path);
    const bool is_settled = st == STATUS_OK || st == STATUS_NOT_FOUND;
    if (st == STATUS_IO) {
        missing_suspect(engine, file);
    } else if (is_settled && json_object_del(missing->list, file->name) == 0) {
        missing->unsaved = true;
        if (st == STATUS_OK) {
            missing->recovered++;
            missing->recovered_s = now_s;
        }
    }
}

static void
recheck_listed(const struct engine *engine, struct missing *missing, int64_t until_ms)
{
    void *at = json_object_iter_at(missing->list, missing->rechecked);
    at = at == NULL ? json_object_iter(missing->list) : at;
    while (at != NULL && net_time_ms() <= until_ms) {
        const stored_file file = missing_file_at(at);
        at = json_object_iter_next(missing->list, at);
        check_file(engine, &file);
    }
    snprintf(missing->rechecked, sizeof missing->rechecked, "%s",
             at == NULL ? "" : json_object_iter_key(at));
}

static void
continue_pass(const struct engine *engine, struct missing *missing, int64_t until_ms)
{
    while (stored_next(engine->store, &missing->cursor) == STATUS_OK) {
        check_file(engine, &missing->cursor);
        if (net_time_ms() > until_ms) {
            return;
        }
    }
    const int64_t rest_ms = REST_FACTOR * (missing->stepped_ms - missing->pass_ms + STEP_MS);
    missing->cursor = (stored_file){0};
    missing->pass_ms = missing->stepped_ms + (rest_ms < REST_MS_MAX ? rest_ms : REST_MS_MAX);
}

static void
step(const struct engine *engine, int64_t slice_ms, bool continues_pass)
{
    struct missing *missing = state_of(engine);
    char path[HOME_IO_PATH_CHARS];
    struct store_block part, block;
    if (home_io_path(engine->path, MISSING_FILE, path) == STATUS_OK &&
        file_changed(path, &missing->seen)) {
        json_auto_t *saved = missing_load(engine->path);
        (void)json_object_update_missing(missing->list, saved);
    }
    if (missing->misses != store_miss_count() && store_block_failing(engine->store, &part) &&
        store_block_at(engine->store, part.log, part.from, &block) == STATUS_OK) {
        check_file(engine, &block);
    }

    recheck_listed(engine, missing, net_time_ms() + slice_ms);
    if (continues_pass) {
        continue_pass(engine, missing, net_time_ms() + slice_ms);
    }

    missing->misses = store_miss_count();
    if (missing->unsaved) {
        missing_save(engine->path, missing->list);
        missing->unsaved = false;
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct missing *missing = engine_state(engine, &engine_missing_files_part);
    if (!engine->daemon || !timer_every(&missing->stepped_ms, now_ms, STEP_MS)) {
        return;
    }
    missing->pass_ms = missing->pass_ms == 0 ? now_ms : missing->pass_ms;
    step(engine, SLICE_MS, now_ms >= missing->pass_ms);
    if (json_object_size(missing->list) > 0) {
        struct backup_history history;
        backup_history_read(engine->path, &history);
        missing->has_backup = history.target[0] != '\0' || history.folder[0] != '\0';
    }
}

static bool
has_work(const struct engine *engine)
{
    const struct missing *missing = state_of(engine);
    return missing->has_backup && json_object_size(missing->list) > 0;
}

static void
on_status(const struct engine *engine, json_t *status)
{
    struct missing *missing = state_of(engine);
    step(engine, engine->daemon ? SLICE_MS : COMMAND_SLICE_MS, !engine->daemon);
    void *first = json_object_iter(missing->list);
    json_set_number(status, "missing_files", json_object_size(missing->list));
    if (first != NULL) {
        const bool lacks_block = missing_block_since_s(engine, 0) != 0;
        warning_raise(status, ENDS_BY_ITSELF,
                      (struct warning){
                          lacks_block ? WARNING_NOW : WARNING_SOON, "files", .about = "missing",
                          .since_s = json_number(json_object_iter_value(first), "since"),
                          .command = "huren archive --verify"},
                      _("Archive files or attachments are missing or damaged (%zu), such as "
                        "%s. A running node tries to fetch them again. If this warning stays, "
                        "see huren help archive."),
                      json_object_size(missing->list), json_object_iter_key(first));
    } else if (engine_now_ms() / 1000 - missing->recovered_s < RECOVERED_SHOWN_S) {
        warning_raise(status, ENDS_BY_NOTED,
                      (struct warning){WARNING_WATCH, "files", .about = "recovered",
                                       .since_s = missing->recovered_s,
                                       .command = "huren archive --verify", .advice = true},
                      _("Lost archive files or attachments are back (%lld). Check the disk "
                        "that lost them."),
                      missing->recovered);
    }
}

static void
on_close(struct engine *engine)
{
    struct missing *missing = engine_state(engine, &engine_missing_files_part);
    if (missing->unsaved) {
        missing_save(engine->path, missing->list);
    }
    json_decref(missing->list);
}

const struct part engine_missing_files_part = {.state_bytes = sizeof(struct missing),
                                               .status = on_status,
                                               .worker = "archive",
                                               .has_work = has_work,
                                               .tick = on_tick,
                                               .close = on_close};
