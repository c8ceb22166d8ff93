#include "node/operations/migration/daemon/upgrade.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/net/net.h"
#include "node/results/publish/channels.h"
#include "node/results/publish/journal/opt_out.h"
#include "node/results/publish/quarantine/reindex.h"
#include "proto/formats.h"
#include "store/cursor.h"
#include "store/index.h"
#include "store/kv.h"
#include "store/log.h"

enum {
    /* Only a store older than this format needs upgrade_logs and upgrade_values. */
    ROWS_SINCE = 3,
    /* From this format on, an update converts no rows, and so needs no copy of the store. */
    IDENTIFIERS_SINCE = 7,
    /* bytes copied per second on a slow disk, for time estimates */
    COPY_BYTES_S = 64 * 1024 * 1024,
    ENTRIES_S = 40000, /* entries converted per second, for time estimates */
    /* bytes that the conversion adds for each entry that this node published */
    ENTRY_BYTES = 400,
    /* extra disk space for the store's list of free pages and other overhead */
    SPARE_BYTES = 64 * 1024 * 1024
};

#define DRAFT UPGRADE_COPY ".new"
#ifndef FICLONE
/* the Linux ioctl that makes a copy-on-write clone of a file */
#define FICLONE _IOW(0x94, 9, int)
#endif

static uint64_t
mib(uint64_t bytes)
{
    return (bytes + 1024 * 1024 - 1) / (1024 * 1024);
}

/* ---- the pre-upgrade copy of the store ---- */

/* Make a copy-on-write clone of the store's data file in the folder `draft`.  Return false if
 * that fails, as on a file system without reflinks. */
static bool
clone_store(const struct engine *engine, const char *draft)
{
    char from[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS + 16];
    if (home_io_path(engine->path, "store/data.mdb", from) != STATUS_OK) {
        return false;
    }

    snprintf(to, sizeof to, "%s/data.mdb", draft);
    int in = open(from, O_RDONLY | O_CLOEXEC);
    int out = in < 0 ? -1 : open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    bool done = out >= 0 && ioctl(out, FICLONE, in) == 0 && fsync(out) == 0;
    if (out >= 0) {
        (void)close(out);
    }
    if (in >= 0) {
        (void)close(in);
    }
    if (!done) {
        (void)unlink(to);
    }
    return done;
}

static enum status
no_room(const struct engine *engine, uint64_t needed, uint64_t there, char *error, size_t bytes)
{
    snprintf(
        error, bytes,
        _("the data directory %s was written by an earlier release and has to be converted. "
          "That takes "
          "%" PRIu64 " MiB on its disk, with the copy that lets you go back, and %" PRIu64
          " MiB are free. Nothing was changed: make room and start again, or go on with the "
          "earlier release"),
        engine->path, mib(needed), mib(there));
    return STATUS_NO_SPACE;
}

/* Copy the store to UPGRADE_COPY, if the disk has room for the copy and for the `more` bytes
 * that the conversion needs. */
static enum status
make_copy(struct engine *engine, uint64_t more, char *error, size_t error_bytes)
{
    char draft[HOME_IO_PATH_CHARS], copy[HOME_IO_PATH_CHARS];
    struct store_room room;
    enum status st = home_io_path(engine->path, DRAFT, draft);
    TRY(st);
    TRY(st = home_io_path(engine->path, UPGRADE_COPY, copy));
    TRY(st = store_room(engine->store, &room));
    upgrade_drop_copy(draft);
    if (room.disk_free_bytes < more) {
        return no_room(engine, more, room.disk_free_bytes, error, error_bytes);
    }
    if (mkdir(draft, 0700) != 0) {
        return file_trouble(errno, _("make folder"), draft, error);
    }

    if (!clone_store(engine, draft)) {
        if (room.disk_free_bytes < more + room.used_bytes) {
            (void)rmdir(draft);
            return no_room(engine, more + room.used_bytes, room.disk_free_bytes, error,
                           error_bytes);
        }
        engine_say(engine, "copying the store, %" PRIu64 " MiB, to %.300s; about %" PRIu64 " s",
                   mib(room.used_bytes), copy, room.used_bytes / COPY_BYTES_S + 1);
        st = store_copy(engine->store, draft);
    }
    if (st == STATUS_OK) {
        upgrade_drop_copy(copy);
        st = file_rename(draft, copy, error);
    }
    if (st != STATUS_OK) {
        upgrade_drop_copy(draft);
    }
    return st;
}

/* ---- the conversion ---- */

/* Set the flag REQUESTS_APART_NAME if this node has published in several networks and has
 * opt-outs or erasures.  These are stored as keyed hashes, so only the operator can apply them
 * to another network's results. */
static enum status
note_requests_apart(const struct engine *engine, struct store_txn *txn)
{
    size_t published = 0;
    bool has_requests = false;
    for (const struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        struct store_log log = {0};
        TRY(none_is_fine(store_log_get(txn, network->pub.id, &log)));
        published += log.size > 0;
        has_requests |= store_kv_any(txn, SPACE_OPT_OUT, network->name) != STATUS_NOT_FOUND ||
                        store_kv_any(txn, SPACE_ERASED, network->name) != STATUS_NOT_FOUND;
    }
    if (published < 2 || !has_requests) {
        return STATUS_OK;
    }
    return store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(REQUESTS_APART_NAME), 1);
}

/* Record in the store that the conversion has begun (`converting`) or is done.  In the latter
 * case, the last conversion steps run in the same transaction. */
static enum status
put_form(struct engine *engine, bool converting)
{
    struct store_txn *txn;
    enum status st = store_begin_write(engine->store, STORE_EXCHANGE, 65536, &txn);
    TRY(st);
    for (size_t i = 0; st == STATUS_OK && !converting && i < engine->network_count; i++) {
        st = store_form(engine->store).number < ROWS_SINCE
                 ? upgrade_values(&engine->networks[i], txn)
                 : st;
    }

    for (size_t i = 0; !converting && store_form(engine->store).number < IDENTIFIERS_SINCE &&
                       i < engine->network_count;
         i++) {
        THEN(st, channels_keep_senders(txn, engine->networks[i].name));
    }

    if (!converting && store_form(engine->store).number < 9) {
        THEN(st, note_requests_apart(engine, txn));
    }

    THEN(st, store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(UPDATED_NAME),
                              (uint64_t)time(NULL)));
    THEN(st, store_kv_put_u64(txn, SPACE_HOME, text_view(""), text_view(UPDATED_FROM_NAME),
                              store_form(engine->store).number));
    THEN(st, quarantine_outdate_indexes(txn));
    THEN(st, store_form_put(txn, converting));
    return store_finish(txn, st);
}

static enum status
convert_all(struct engine *engine, uint64_t entries)
{
    engine_say(engine, "converting %" PRIu64 " entries; about %" PRIu64 " s", entries,
               entries / ENTRIES_S + 1);
    struct upgrade_progress progress = {
        .engine = engine, .total = entries, .said_ms = net_time_ms()};
    enum status st = STATUS_OK;
    /* Finish indexing first, because only indexed rows can be renamed. */
    while (st == STATUS_OK) {
        st = store_index_some(engine->store, UINT64_MAX);
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    for (size_t i = 0; st == STATUS_OK && i < engine->network_count; i++) {
        st = upgrade_logs(&engine->networks[i], &progress);
    }
    return st;
}

static void
say_on_stderr(enum log_level level, const char *line)
{
    (void)level;
    fprintf(stderr, "huren: %s\n", line);
}

static enum status
upgrade(struct engine *engine, const struct store_form *form, char *error, size_t error_bytes)
{
    char copy[HOME_IO_PATH_CHARS];
    uint64_t entries = 0, own = 0;
    const bool converts = form->number < ROWS_SINCE;
    TRY(home_io_path(engine->path, UPGRADE_COPY, copy));
    TRY(converts ? upgrade_count(engine, &entries, &own) : STATUS_OK);
    if (form->converting) {
        engine_say(engine,
                   "the conversion of this data directory to version %d of its store goes on",
                   FORMAT_HOME);
    } else {
        engine_say(engine,
                   "this data directory was written by an earlier release; its store is "
                   "converted to version %d",
                   FORMAT_HOME);
        TRY(make_copy(engine, own * ENTRY_BYTES + SPARE_BYTES, error, error_bytes));
    }

    enum status st = put_form(engine, true);
    THEN(st, converts ? convert_all(engine, entries) : STATUS_OK);
    for (size_t i = 0; i < engine->network_count; i++) {
        THEN(st, upgrade_identifiers(&engine->networks[i]));
    }

    THEN(st, put_form(engine, false));
    if (st == STATUS_OK) {
        engine_say(
            engine,
            "the store is converted; as it was before, it lies in %.300s (huren help upgrade)",
            copy);
    } else if (st == STATUS_NO_SPACE) {
        snprintf(error, error_bytes,
                 _("the conversion of the data directory %s has stopped: its disk is full. "
                   "Make room and "
                   "start again; it goes on where it was"),
                 engine->path);
    }
    return st;
}

/* Convert the newly opened store of `engine`, if an earlier release wrote it.
 *
 * A store whose rows change is first copied, and then converted in place.  The next start
 * resumes an interrupted conversion.  Earlier releases refuse the store once the conversion has
 * begun.  Progress goes to the daemon's log, or else to stderr.
 *
 * Return STATUS_OK also if there was nothing to do.  On failure, `error` says why.  If the
 * initial check finds too little disk space, the status is STATUS_NO_SPACE and the store is
 * unchanged. */
static enum status
upgrade_home(struct engine *engine, char *error, size_t error_bytes)
{
    const struct store_form form = store_form(engine->store);
    log_writer *say = engine->say;
    if (form.number == FORMAT_HOME && !form.converting) {
        return STATUS_OK;
    }

    engine->say = say == NULL ? say_on_stderr : say;
    home_io_converts(engine->home, true);
    enum status st = form.number < IDENTIFIERS_SINCE
                         ? upgrade(engine, &form, error, error_bytes)
                         : put_form(engine, false);
    home_io_converts(engine->home, false);
    engine->say = say;

    char why[ENGINE_ROOM_CHARS];
    if (st != STATUS_OK && error[0] == '\0') {
        snprintf(error, error_bytes, _("opening %s: %s"), engine->path,
                 engine_why(engine, st, why));
    }
    return st;
}

const struct part engine_upgrade_part = {.begin = upgrade_home};
