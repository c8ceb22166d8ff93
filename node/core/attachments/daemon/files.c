#include "node/core/attachments/daemon/files.h"

#include <dirent.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "node/core/archive/daemon/missing.h"
#include "node/core/attachments/references.h"
#include "node/core/attachments/vault_io.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "proto/day.h"
#include "proto/pbcheck.h"
#include "proto/timer.h"

extern const struct part engine_attachments_part;
enum {
    SWEEP_FILES = 256,
    SWEEP_MS = 1000,
    SLICE_MS = 10,
    FOLDERS = 256,
    ORPHANS_MS = DAY_MS,
    RESERVE_BYTES = 64 << 20
};

struct sweep {
    struct job job;
    int64_t looked_ms, searched_ms;
    size_t count; /* the number of names in `deleted`; 0 unless `job` is pending */
    char deleted[SWEEP_FILES][ATTACHMENT_HASH_CHARS];
    json_t *written;       /* the names of files whose transaction may have failed */
    unsigned folders_left; /* how many folders remain to be searched for orphans */
    int64_t refused_s;     /* since when files are refused for lack of disk space, or 0 */
};

/* Attachments leave some room on the disk, so that look-ups can still be logged. */
static bool
has_room(const struct engine *engine, uint64_t bytes)
{
    struct statvfs disk;
    return statvfs(engine->path, &disk) != 0 ||
           (uint64_t)disk.f_bavail * disk.f_frsize > bytes + RESERVE_BYTES;
}

static enum status
store_one(struct network *network, struct store_txn *txn, const char *sha256,
          struct view content)
{
    char name[ATTACHMENT_HASH_CHARS], path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS] = "";
    attachment_name(network->name, sha256, name);
    enum status st = references_find(txn, name);
    if (st == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }

    THEN(st, attachment_matches(content, sha256) ? STATUS_OK : STATUS_MALFORMED);
    THEN(st, vault_path(network->engine->path, name, path));
    TRY(st);
    struct sweep *sweep = engine_state(network->engine, &engine_attachments_part);
    if (!has_room(network->engine, content.count)) {
        sweep->refused_s = sweep->refused_s == 0 ? engine_now_ms() / 1000 : sweep->refused_s;
        return STATUS_NO_SPACE;
    }

    sweep->written = sweep->written == NULL ? json_array() : sweep->written;
    json_array_append_new(sweep->written, json_string(name));
    st = vault_write(path, network->ledger_key, sha256, content, error);
    if (st != STATUS_OK && error[0] != '\0') {
        engine_warn(network->engine, "%s", error);
        return STATUS_UNAVAILABLE; /* Only the attachment's file failed; the store is intact. */
    }
    return st;
}

enum status
attachments_store(struct network *network, struct store_txn *txn, struct view report,
                  struct view contents)
{
    if (contents.count == 0) {
        return STATUS_OK;
    }

    struct pb_box box;
    enum status st = pb_open(&box, &hr__report__descriptor, report, REPORT_BYTES_MAX);
    const Hr__Report *unpacked = box.message;
    for (size_t i = 0; st == STATUS_OK && i < unpacked->n_attachments; i++) {
        const Hr__Attachment *attachment = unpacked->attachments[i];
        const size_t count =
            attachment->bytes < contents.count ? attachment->bytes : contents.count;
        st = store_one(network, txn, attachment->sha256, (struct view){contents.bytes, count});
        contents = view_from(contents, count);
    }

    pb_close(&box);
    return st;
}

enum status
attachments_read(struct network *network, const char *sha256, uint8_t **content, size_t *count)
{
    char name[ATTACHMENT_HASH_CHARS], path[HOME_IO_PATH_CHARS];
    attachment_name(network->name, sha256, name);
    TRY(vault_path(network->engine->path, name, path));
    const enum status st = vault_read(path, network->ledger_key, sha256, content, count);
    if (st != STATUS_OK) {
        engine_warn(network->engine,
                    "the attachment %s cannot be read (%s): see huren help attachments", path,
                    status_text(st));
        const stored_file file = stored_attachment(name);
        missing_suspect(network->engine, &file);
    }
    return st;
}

/* Handle the RPC "attachment-repair", whose blob is the content of a lost attachment.  The file
 * is stored only if an entry refers to it.  The RPC always succeeds, because an unrepaired file
 * stays on the list of missing files. */
static void
on_repair(struct network *network, const struct call *call, struct call_sink *sink)
{
    char sha256[ATTACHMENT_HASH_CHARS];
    struct store_txn *txn;
    if (call->blob_count == 1 && store_begin_read(network->engine->store, &txn) == STATUS_OK) {
        attachment_hash(call->blobs[0], sha256);
        (void)store_one(network, txn, sha256, call->blobs[0]);
        store_abort(txn);
    }
    sink->done(sink->ctx, 0);
}

static const struct part_call calls[] = {
    {"attachment-repair", .network = on_repair, .appends_no_entry = true}, {0}};

/* ---- garbage ---- */

/* Delete up to `most` files whose erasure is committed, and add their names to sweep->deleted
 * while it has room. */
static void
delete_garbage(struct engine *engine, struct sweep *sweep, size_t most)
{
    char name[ATTACHMENT_HASH_CHARS] = "", path[HOME_IO_PATH_CHARS];
    struct store_txn *txn;
    if (engine->store == NULL || store_begin_read(engine->store, &txn) != STATUS_OK) {
        return;
    }
    for (size_t i = 0; i < most && references_next_garbage(txn, name) == STATUS_OK; i++) {
        const bool gone = vault_path(engine->path, name, path) == STATUS_OK &&
                          (unlink(path) == 0 || errno == ENOENT);
        if (gone && sweep->count < SWEEP_FILES) {
            memcpy(sweep->deleted[sweep->count++], name, sizeof name);
        }
    }
    store_abort(txn);
}

static enum status
write_swept(struct store_txn *txn, void *ctx)
{
    const struct sweep *sweep = ctx;
    for (size_t i = 0; i < sweep->count; i++) {
        TRY(references_forget_garbage(txn, sweep->deleted[i]));
    }
    return STATUS_OK;
}

static void
swept(void *ctx, enum status st)
{
    (void)st; /* After a failure, the next sweep finds the same rows. */
    ((struct sweep *)ctx)->count = 0;
}

/* ---- orphans: files that a failed or interrupted transaction left behind ---- */

static void
delete_if_orphan(const struct engine *engine, struct store_txn *txn, const char *name)
{
    char inside[NAME_MAX + 32], path[HOME_IO_PATH_CHARS];
    const size_t digits = strspn(name, "0123456789abcdef");
    if (digits != ATTACHMENT_HASH_CHARS - 1) {
        return;
    }
    const bool is_draft = strcmp(name + digits, ".new") == 0;
    snprintf(inside, sizeof inside, VAULT_FOLDER "/%.2s/%.255s", name, name);
    if ((is_draft || references_find(txn, name) == STATUS_NOT_FOUND) &&
        home_io_path(engine->path, inside, path) == STATUS_OK) {
        (void)unlink(path);
    }
}

static void
search_folder(const struct engine *engine, struct store_txn *txn, unsigned number)
{
    char inside[32], path[HOME_IO_PATH_CHARS];
    snprintf(inside, sizeof inside, VAULT_FOLDER "/%02x", number);
    DIR *dir = home_io_path(engine->path, inside, path) == STATUS_OK ? opendir(path) : NULL;
    if (dir == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        delete_if_orphan(engine, txn, entry->d_name);
    }
    (void)closedir(dir);
}

static void
delete_orphans(const struct engine *engine, struct sweep *sweep, int64_t until_ms)
{
    struct store_txn *txn;
    const bool has_work = json_array_size(sweep->written) > 0 || sweep->folders_left > 0;
    if (!has_work || engine->store == NULL || store_poisoned(engine->store) ||
        store_begin_read(engine->store, &txn) != STATUS_OK) {
        return;
    }
    JSON_EACH (name, sweep->written) {
        delete_if_orphan(engine, txn, json_string_value(name));
    }
    (void)json_array_clear(sweep->written);
    while (sweep->folders_left > 0 && net_time_ms() <= until_ms) {
        search_folder(engine, txn, --sweep->folders_left);
    }
    store_abort(txn);
}

void
attachments_sweep_soon(struct engine *engine)
{
    struct sweep *sweep = engine_state(engine, &engine_attachments_part);
    char path[HOME_IO_PATH_CHARS];
    if (sweep->folders_left == 0 &&
        home_io_path(engine->path, VAULT_FOLDER, path) == STATUS_OK &&
        access(path, F_OK) == 0) {
        sweep->folders_left = FOLDERS;
    }
}

/* Delete orphans and erased attachments periodically.  No write transaction is open in this
 * hook, so no uncommitted entry can refer to a file that is deleted. */
static void
on_after(struct engine *engine, int64_t now_ms)
{
    struct sweep *sweep = engine_state(engine, &engine_attachments_part);
    if (!engine->daemon || sweep->count > 0 ||
        !timer_every(&sweep->looked_ms, now_ms, SWEEP_MS)) {
        return;
    }
    if (timer_every(&sweep->searched_ms, now_ms, ORPHANS_MS)) {
        attachments_sweep_soon(engine);
    }
    delete_orphans(engine, sweep, net_time_ms() + SLICE_MS);
    delete_garbage(engine, sweep, SWEEP_FILES);
    if (sweep->count > 0) {
        engine_write(engine, &sweep->job, STORE_EXCHANGE, 4096, write_swept, swept, sweep);
    }
}

/* Delete erased attachments at closing, so that a command without a daemon leaves none
 * behind. */
static void
on_close(struct engine *engine)
{
    struct sweep *sweep = engine_state(engine, &engine_attachments_part);
    delete_garbage(engine, sweep, SIZE_MAX);
    delete_orphans(engine, sweep, engine->daemon ? 0 : INT64_MAX);
    json_decref(sweep->written);
}

static void
on_status(const struct engine *engine, json_t *status)
{
    struct sweep *sweep = engine_state(engine, &engine_attachments_part);
    if (sweep->refused_s == 0 ||
        has_room(engine, (uint64_t)ATTACHMENTS_MAX * ATTACHMENT_BYTES_MAX)) {
        sweep->refused_s = 0;
        return;
    }
    warning_raise(status, ENDS_IN_SHELL,
                  (struct warning){WARNING_NOW, "space", .about = "attachments",
                                   .since_s = sweep->refused_s, .command = "df -h"},
                  _("The disk of %s is nearly full, so reports with attachments were refused. "
                    "Make room, and send them again."),
                  engine->path);
}

const struct part engine_attachments_part = {.state_bytes = sizeof(struct sweep),
                                             .calls = calls,
                                             .status = on_status,
                                             .after = on_after,
                                             .close = on_close};
