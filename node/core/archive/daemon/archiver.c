/* archive/daemon/archiver.c: archives one block at a time between the turns of the event loop,
 * and reports the archive and the growth of the disks in the status. */
#include "proto/base.h"
#include "proto/day.h"
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "crypto/tlog/origin.h"
#include "node/core/archive/due.h"
#include "node/core/archive/forecast.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "store/index.h"

enum {
    LOOK_MS = 60 * 1000,
    REST_FACTOR = 3, /* archiving takes at most a quarter of the loop's time */
    OWN_EXCHANGE_DAYS = 7,
    QUARTER_DAYS = 92,
    NOTE_BYTES = 4096,
    TEXT_CHARS = 1024
};

struct archiver {
    int64_t next_ms;
    uint32_t log;        /* the id of the log that the daemon's current pass examines next */
    enum status failure; /* the last error of archiving, or STATUS_OK */
    int failure_errno;
    bool pass_failed;
    bool needs_note[LOGS_MAX + 1];
    bool noting;
    struct job job;
    struct disk_use use;
};

extern const struct part engine_archive_part;

static enum status
link_folder(const struct engine *engine)
{
    char store[HOME_IO_PATH_CHARS];
    TRY(home_io_path(engine->path, "store", store));
    return store_archive_link(store, engine->config->archive);
}

static void
folder_of(const struct engine *engine, char out[PATH_MAX])
{
    const bool set = engine->config->archive[0] != '\0';
    snprintf(out, PATH_MAX, "%.4000s%s", set ? engine->config->archive : engine->path,
             set ? "" : "/archive");
}

/* ---- archiving ---- */

/* Set *limit to the leaf index below which the entries of `log` are due for archiving. */
static enum status
limit_of(struct engine *engine, struct store_txn *txn, const struct store_log *log,
         uint64_t *limit)
{
    struct archiver *archiver = engine_state(engine, &engine_archive_part);
    struct archive_due due;
    int64_t days = OWN_EXCHANGE_DAYS;
    if (origin_is_pub(log->origin)) {
        struct origin origin;
        struct charter_settings settings;
        TRY(origin_parse(log->origin, &origin));
        const struct network *network = engine_network(engine, origin.network);
        if (network == NULL || network->charter == NULL) {
            return STATUS_NOT_FOUND;
        }
        charter_settings(network->charter, &settings);
        days = (int64_t)settings.look_back_days + QUARTER_DAYS;
    } else if ((log->flags & STORE_LOG_OWN) == 0) {
        *limit = log->size - log->size % ARCHIVE_BLOCK_ENTRIES;
        return STATUS_OK;
    }

    TRY(archive_due(txn, log, engine_now_ms() / 1000 - days * DAY_S, &due));
    archiver->needs_note[log->id] = due.needs_note;
    *limit = due.to;
    return STATUS_OK;
}

/* Advance *id to the first log that has entries to archive. */
static enum status
find_work(struct engine *engine, struct store_txn *txn, bool all, uint32_t *id, uint64_t *limit)
{
    for (; *id <= LOGS_MAX; ++*id) {
        struct store_archived archived = {0};
        struct store_log log = {0};
        enum status st = store_log_get(txn, *id, &log);
        THEN(st, store_archived(txn, *id, &archived));
        *limit = log.size;
        if (!all) {
            THEN(st, limit_of(engine, txn, &log, limit));
        }
        if (st != STATUS_NOT_FOUND && (st != STATUS_OK || *limit > archived.to)) {
            return st;
        }
    }
    return STATUS_NOT_FOUND;
}

/* Archive one block, and leave *id at the log to look at next.  STATUS_NOT_FOUND: none is due.
 */
static enum status
archive_one(struct engine *engine, bool all, uint32_t *id)
{
    struct archiver *archiver = engine_state(engine, &engine_archive_part);
    struct store_txn *txn = NULL;
    struct store_archived archived = {0};
    uint64_t limit = 0;
    enum status st = link_folder(engine);
    THEN(st, store_begin_read(engine->store, &txn));
    THEN(st, find_work(engine, txn, all, id, &limit));
    THEN(st, store_archived(txn, *id, &archived));
    store_abort(txn);
    const bool last_block =
        archived.to / ARCHIVE_BLOCK_ENTRIES == limit / ARCHIVE_BLOCK_ENTRIES;
    if (st == STATUS_OK &&
        (st = store_archive_next(engine->store, *id, limit)) == STATUS_NOT_FOUND) {
        /* A block must be indexed before it is archived. */
        st = store_index_some(engine->store, UINT64_MAX);
    } else if (st == STATUS_OK && last_block) {
        ++*id; /* Go to the next log, because a growing log would hold up the pass forever. */
    }

    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        archiver->failure = st;
        archiver->failure_errno = errno;
    }
    return st;
}

/* Describe a damaged archive file or a failure to archive.  Returns `out`, which is "" if there
 * is neither. */
static const char *
alarm_text(const struct engine *engine, char out[TEXT_CHARS])
{
    const struct archiver *archiver = engine_state(engine, &engine_archive_part);
    struct store_block block;
    char folder[PATH_MAX];
    folder_of(engine, folder);
    out[0] = '\0';
    if (store_block_failing(engine->store, &block)) {
        snprintf(out, TEXT_CHARS,
                 _("The archive file %.500s/%s is missing or damaged. Mount its disk, or "
                   "replace the file: see huren help archive."),
                 folder, block.name);
    } else if (archiver->failure != STATUS_OK) {
        snprintf(out, TEXT_CHARS,
                 _("Old log entries cannot be moved to %.500s (%s), so they stay in the store. "
                   "Check that the folder exists, is writable and has room."),
                 folder,
                 archiver->failure == STATUS_IO ? strerror(archiver->failure_errno)
                                                : status_text(archiver->failure));
    }
    return out;
}

/* ---- sizes ---- */

struct sizes {
    struct store_room room;
    struct disk_use use, daily;
    bool has_daily;
    uint64_t entries;
};

static enum status
measure(const struct engine *engine, struct sizes *out)
{
    struct store_log log = {0};
    struct store_archived archived;
    struct store_txn *txn;
    enum status st;
    *out = (struct sizes){.use.at_s = engine_now_ms() / 1000};
    TRY(store_room(engine->store, &out->room));
    out->use.store_bytes = (int64_t)out->room.used_bytes;
    TRY(store_begin_read(engine->store, &txn));
    while ((st = store_log_next(txn, log.origin, &log)) == STATUS_OK &&
           (st = store_archived(txn, log.id, &archived)) == STATUS_OK) {
        out->entries += archived.to;
        out->use.archive_bytes += (int64_t)archived.bytes;
    }

    out->has_daily = forecast_daily(txn, &out->use, &out->daily) == STATUS_OK;
    store_abort(txn);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static json_t *
forecast_json(const char *folder, int64_t free_bytes, int64_t daily_bytes)
{
    json_t *json =
        json_pack("{s:s,s:I}", "folder", folder, "bytes_per_day", (json_int_t)daily_bytes);
    if (daily_bytes > 0) {
        json_set_number(json, "days_left", free_bytes > 0 ? free_bytes / daily_bytes : 0);
    }
    return json;
}

static void
on_status(const struct engine *engine, json_t *status)
{
    char folder[PATH_MAX], text[TEXT_CHARS];
    struct store_block first = {0};
    struct stat here, there;
    struct statvfs disk;
    struct sizes sizes;
    if (measure(engine, &sizes) != STATUS_OK) {
        return;
    }

    if (sizes.entries > 0 && store_block_next(engine->store, &first) == STATUS_OK) {
        first.to = first.to < TILE_HASHES ? first.to : TILE_HASHES;
        if (store_block_verify(engine->store, &first, folder) != STATUS_OK) {
            /* The store records the failure, and alarm_text below reports it. */
        }
    }

    folder_of(engine, folder);
    json_t *disks = json_array();
    if (sizes.has_daily) {
        const bool own_disk = stat(engine->path, &here) == 0 && stat(folder, &there) == 0 &&
                              here.st_dev != there.st_dev && statvfs(folder, &disk) == 0;
        const int64_t shared =
            !own_disk && sizes.room.disk_bound ? sizes.daily.archive_bytes : 0;
        json_array_append_new(disks, forecast_json(engine->path,
                                                   (int64_t)sizes.room.free_bytes -
                                                       (int64_t)sizes.room.reserve_bytes,
                                                   sizes.daily.store_bytes + shared));
        if (own_disk) {
            json_array_append_new(disks, forecast_json(folder,
                                                       (int64_t)(disk.f_bavail * disk.f_frsize),
                                                       sizes.daily.archive_bytes));
        }
    }

    json_object_set_new(status, "disks", disks);
    const char *alarm = alarm_text(engine, text);
    const struct archiver *archiver = engine_state(engine, &engine_archive_part);
    if (archiver->failure != STATUS_OK) { /* missing.c warns of lost blocks. */
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "space", .about = "archive",
                                       .command = "huren archive --verify"},
                      "%s", alarm);
    }

    json_object_set_new(status, "archive",
                        json_pack("{s:s,s:I,s:I,s:s}", "folder", folder, "entries",
                                  (json_int_t)sizes.entries, "bytes",
                                  (json_int_t)sizes.use.archive_bytes, "alarm", alarm));
}

/* ---- the daemon's passes ---- */

static enum status
write_notes(struct store_txn *txn, void *ctx)
{
    const struct archiver *archiver = ctx;
    for (uint32_t id = 1; id <= LOGS_MAX; id++) {
        const enum status st = archiver->needs_note[id]
                                   ? archive_note(txn, id, engine_now_ms() / 1000)
                                   : STATUS_OK;
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st); /* The log was dropped. */
    }
    return archiver->use.at_s == 0 ? STATUS_OK : forecast_note(txn, &archiver->use);
}

static void
notes_written(void *ctx, enum status st)
{
    struct archiver *archiver = ctx;
    (void)st; /* After a failure, the next pass finds the missing notes again. */
    memset(archiver->needs_note, 0, sizeof archiver->needs_note);
    archiver->noting = false;
}

/* End a pass over the logs, and queue a write of the blocks' times and the disk use.  That
 * write also makes the engine reopen the store if a commit of this pass has failed. */
static void
end_pass(struct engine *engine, struct archiver *archiver)
{
    struct sizes sizes;
    if (!archiver->pass_failed) {
        archiver->failure = STATUS_OK;
    }
    archiver->pass_failed = false;
    archiver->log = 0;
    archiver->use = measure(engine, &sizes) == STATUS_OK ? sizes.use : (struct disk_use){0};
    archiver->noting = true;
    engine_write(engine, &archiver->job, STORE_EXCHANGE, NOTE_BYTES, write_notes, notes_written,
                 archiver);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct archiver *archiver = engine_state(engine, &engine_archive_part);
    char text[TEXT_CHARS];
    if (!engine->daemon || now_ms < archiver->next_ms) {
        return;
    }

    archiver->next_ms = now_ms + LOOK_MS;
    if (archiver->noting || engine->asking_until_ms != 0) {
        return;
    }

    const bool failed_before = archiver->failure != STATUS_OK;
    const enum status st = archive_one(engine, false, &archiver->log);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        archiver->pass_failed = true;
        archiver->log++; /* One damaged log must not hold up the others. */
        if (!failed_before) {
            engine_warn(engine, "%s", alarm_text(engine, text));
        }
    }
    if (st == STATUS_NOT_FOUND || archiver->log > LOGS_MAX || store_poisoned(engine->store)) {
        end_pass(engine, archiver);
    } else {
        archiver->next_ms = net_time_ms() + 1 + REST_FACTOR * (net_time_ms() - now_ms);
    }
}

static int64_t
deadline_ms(const struct engine *engine)
{
    const struct archiver *archiver = engine_state(engine, &engine_archive_part);
    return engine->daemon ? archiver->next_ms : INT64_MAX;
}

static enum status
on_begin(struct engine *engine, char *error, size_t error_bytes)
{
    struct archiver *archiver = engine_state(engine, &engine_archive_part);
    (void)error, (void)error_bytes;
    archiver->next_ms = net_time_ms() + LOOK_MS;
    archiver->failure = link_folder(engine);
    archiver->failure_errno = errno;
    return STATUS_OK;
}

/* Run one step of `huren archive`.  The arguments are {all, log}.  The answer is {log} for the
 * next step, {error}, or the archive's status once nothing is left to archive. */
static void
archive_call(struct engine *engine, const struct call *call, struct call_sink *sink)
{
    struct archiver *archiver = engine_state(engine, &engine_archive_part);
    uint32_t id = (uint32_t)json_number(call->args, "log");
    char text[TEXT_CHARS];
    json_t *answer = json_object();
    const enum status st = archive_one(engine, json_flag(call->args, "all"), &id);
    if (st == STATUS_OK) {
        json_object_set_new(answer, "log", json_integer(id));
    } else if (st == STATUS_NOT_FOUND) {
        archiver->failure = STATUS_OK;
        on_status(engine, answer);
    } else {
        json_set_text(answer, "error", alarm_text(engine, text));
        archiver->next_ms = store_poisoned(engine->store) ? 0 : archiver->next_ms;
    }

    engine_answer(sink, answer);
    sink->done(sink->ctx, 0);
}

static const struct part_call calls[] = {
    {"archive", .engine = archive_call, .appends_no_entry = true, .shows_damage = true}, {0}};

const struct part engine_archive_part = {.state_bytes = sizeof(struct archiver),
                                         .calls = calls,
                                         .status = on_status,
                                         .begin = on_begin,
                                         .tick = on_tick,
                                         .deadline_ms = deadline_ms};
