#include "node/oversight/audit/cli/log_export.h"

#include "proto/base.h"
#include <sys/stat.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/tile.h"
#include "node/core/home/file_label.h"
#include "node/core/home/home_io.h"
#include "node/core/home/progress_io.h"
#include "node/oversight/audit/sources_io.h"
#include "proto/list.h"
#include "store/misses.h"
#include "store/raw.h"

enum { BUNDLE_BYTES_MAX = TILE_HASHES * (ENTRY_BYTES_MAX + 2) };

/* A file that the daemon has sent: a head, a receipt or a charter document. */
struct sent_file {
    char *name;
    uint8_t *bytes;
    size_t count;
};

struct export {
    const char *folder;
    struct sent_file *sent;
    size_t sent_count, sent_room;
    long long left_out; /* entries after the newest checkpoint */

    struct store *store;
    uint32_t log;
    uint8_t *buffer; /* holds one tile or bundle */
    uint64_t files;
    char error[FILE_ERROR_CHARS]; /* what is wrong with the folder */
};

/* ---- what the daemon sends ---- */

static void
keep_file(void *ctx, const char *name, struct view bytes)
{
    struct export *export = ctx;
    list_grow(&export->sent, &export->sent_room, export->sent_count + 1, sizeof *export->sent);
    export->sent[export->sent_count++] =
        (struct sent_file){xstrdup(name), xmemdup(bytes.bytes, bytes.count), bytes.count};
}

static void
keep_left_out(void *ctx, struct view json)
{
    struct export *export = ctx;
    json_auto_t *object = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    export->left_out = json_number(object, "unsigned");
}

/* Return the content of a file that was sent, or an empty view. */
static struct view
sent_bytes(const struct export *export, const char *name)
{
    for (size_t i = 0; i < export->sent_count; i++) {
        if (strcmp(export->sent[i].name, name) == 0) {
            return (struct view){export->sent[i].bytes, export->sent[i].count};
        }
    }
    return text_view("");
}

/* ---- the folder ---- */

/* How a file of the folder compares with what belongs there. */
enum earlier_file { EARLIER_NONE, EARLIER_SAME, EARLIER_OTHER };

static enum earlier_file
compare_file(const char *path, struct view bytes)
{
    uint8_t *old;
    size_t count;
    char error[FILE_ERROR_CHARS];
    struct stat info;
    if (lstat(path, &info) != 0) {
        return EARLIER_NONE;
    }
    if (file_read(path, bytes.count + 1, &old, &count, error) != STATUS_OK) {
        return EARLIER_OTHER;
    }

    const bool is_same = count == bytes.count && memcmp(old, bytes.bytes, count) == 0;
    free(old);
    return is_same ? EARLIER_SAME : EARLIER_OTHER;
}

static enum status
refuse_file(struct export *export, const char *path)
{
    snprintf(export->error, sizeof export->error,
             _("%s is of another log, or damaged: choose an empty folder"), path);
    return STATUS_EXISTS;
}

static enum status
path_of(struct export *export, const char *name, char path[FILE_PATH_CHARS_MAX])
{
    if (snprintf(path, FILE_PATH_CHARS_MAX, "%s/%s", export->folder, name) >=
        FILE_PATH_CHARS_MAX) {
        return file_trouble(ENAMETOOLONG, "writing", export->folder, export->error);
    }
    return STATUS_OK;
}

/* Refuse a folder with the export of another log.  A head's first line is the log's name. */
static enum status
check_folder(struct export *export, struct view head)
{
    uint8_t *old;
    size_t count;
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    TRY(path_of(export, "checkpoint", path));
    if (file_read(path, NOTE_BYTES_MAX, &old, &count, error) != STATUS_OK) {
        return STATUS_OK;
    }

    const size_t line = strcspn((const char *)old, "\n") + 1;
    const bool is_other = line > head.count || memcmp(old, head.bytes, line) != 0;
    free(old);
    return is_other ? refuse_file(export, path) : STATUS_OK;
}

/* A log only grows, so a tile that was written once is never replaced. */
static enum status
write_file(struct export *export, const char *name, struct view bytes)
{
    char path[FILE_PATH_CHARS_MAX];
    TRY(path_of(export, name, path));
    (void)file_make_folders(path); /* If this fails, the write reports the error. */
    export->files++;

    const enum earlier_file earlier = compare_file(path, bytes);
    if (earlier == EARLIER_SAME) {
        return STATUS_OK;
    }
    if (earlier == EARLIER_OTHER && text_begins(text_view(name), "tile/")) {
        return refuse_file(export, path);
    }

    char error[FILE_ERROR_CHARS];
    const enum status st = file_write_own(path, bytes, 0600, 0, error);
    if (st != STATUS_OK) {
        memcpy(export->error, error, sizeof error);
    }
    return st;
}

/* ---- tiles ---- */

/* Copy a tile's hashes or entries to export->buffer, and count their bytes in *count. */
typedef enum status tile_reader(struct export *export, struct store_txn *txn,
                                const struct tile *tile, size_t *count);

static enum status
read_hashes(struct export *export, struct store_txn *txn, const struct tile *tile,
            size_t *count)
{
    struct view hashes;
    TRY(store_tile_get(txn, export->log, tile->level, tile->index, tile->width, &hashes));
    memcpy(export->buffer, hashes.bytes, hashes.count);
    *count = hashes.count;
    return STATUS_OK;
}

static enum status
read_bundle(struct export *export, struct store_txn *txn, const struct tile *tile,
            size_t *count)
{
    for (unsigned i = 0; i < tile->width; i++) {
        struct view entry;
        TRY(store_entry_get(txn, export->log, tile->index * TILE_HASHES + i, &entry));
        TRY(tile_bundle_add(entry, export->buffer, BUNDLE_BYTES_MAX, count));
    }
    return STATUS_OK;
}

/* The snapshot ends before the write, which may wait for a slow drive. */
static enum status
copy_tile(struct export *export, const struct tile *tile, tile_reader *read, const char *name)
{
    struct store_txn *txn;
    size_t count = 0;
    TRY(store_begin_read(export->store, &txn));
    const enum status st = read(export, txn, tile, &count);
    store_abort(txn);
    store_raw_forget(export->store);
    TRY(st);
    return write_file(export, name, (struct view){export->buffer, count});
}

static enum status
write_bundles(struct export *export, uint64_t size)
{
    for (uint64_t i = 0; i * TILE_HASHES < size; i++) {
        char name[TILE_PATH_BYTES_MAX];
        const struct tile tile = {0, i, tile_width(0, i, size)};
        tile_entries_path(tile.index, tile.width, name);
        TRY(copy_tile(export, &tile, read_bundle, name));
        progress_done(tile.width);
    }
    return STATUS_OK;
}

/* Write the hash tiles of the tree of this size.  Trees share their full tiles, so a second one
 * needs `only_partial`. */
static enum status
write_tree(struct export *export, uint64_t size, bool only_partial)
{
    uint64_t hashes = size;
    for (unsigned level = 0; hashes > 0; level++, hashes /= TILE_HASHES) {
        for (uint64_t i = only_partial ? hashes / TILE_HASHES : 0; i * TILE_HASHES < hashes;
             i++) {
            char name[TILE_PATH_BYTES_MAX];
            const struct tile tile = {level, i, tile_width(level, i, size)};
            tile_path(&tile, name);
            TRY(copy_tile(export, &tile, read_hashes, name));
            progress_done(tile.width);
        }
    }
    return STATUS_OK;
}

/* ---- the export ---- */

static enum status
find_log(struct export *export, struct view origin)
{
    struct store_txn *txn;
    struct store_log log = {0};
    TRY(store_begin_read(export->store, &txn));
    const enum status st = store_log_find(txn, origin, &log);
    store_abort(txn);
    export->log = log.id;
    return st;
}

static enum status
write_export(struct export *export)
{
    struct checkpoint newest, cosigned;
    const struct view head = sent_bytes(export, "checkpoint");
    TRY(checkpoint_peek(head, &newest));
    TRY(check_folder(export, head));
    TRY(find_log(export, newest.origin));

    progress_step(_("Exporting the log"), 2 * newest.size);
    TRY(write_bundles(export, newest.size));
    TRY(write_tree(export, newest.size, false));
    if (checkpoint_peek(sent_bytes(export, "checkpoint.cosigned"), &cosigned) == STATUS_OK) {
        TRY(write_tree(export, cosigned.size, true));
    }

    for (size_t i = 0; i < export->sent_count; i++) {
        const struct sent_file *file = &export->sent[i];
        if (strcmp(file->name, "checkpoint") != 0) {
            TRY(write_file(export, file->name, (struct view){file->bytes, file->count}));
        }
    }
    return write_file(export, "checkpoint", head);
}

static int
say_result(struct cli *cli, const struct export *export, enum status st)
{
    char missed[STORE_MISS_CHARS];
    if (export->error[0] != '\0') {
        return cli_error(cli, CLI_TROUBLE, "%s", export->error);
    }
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "the log could not be read: %s",
                         store_miss_text(missed) ? missed : _(status_text(st)));
    }

    const struct file_label label = file_label(export->folder);
    if (cli->json) {
        cli_answer_new(cli, json_pack("{s:s,s:I}", "folder", label.text, "files",
                                      (json_int_t)export->files));
    } else {
        cli_print(cli, "%lld files in %s\n", (long long)export->files, label.text);
    }
    if (export->left_out > 0) {
        cli_error(cli, CLI_YES,
                  "unsigned entries that were left out: %lld; huren help log says when they "
                  "are signed",
                  export->left_out);
    }
    return CLI_YES;
}

int
log_export(struct cli *cli, const char *folder, const struct call *call)
{
    if (home_io_is_home(folder)) {
        return cli_error(cli, CLI_TROUBLE, "%s is a data directory: choose an empty folder",
                         folder);
    }

    struct export export = {.folder = folder, .buffer = xmalloc(BUNDLE_BYTES_MAX)};
    struct call_sink sink = {.ctx = &export, .data = keep_left_out, .blob = keep_file};
    int exit_code = call_run_sink(cli, call, &sink);
    if (exit_code == CLI_YES) {
        enum status st = sources_home(cli->home, &export.store);
        progress_begin();
        THEN(st, export.store == NULL ? STATUS_NOT_FOUND : write_export(&export));
        progress_end();
        exit_code = say_result(cli, &export, st);
    }

    for (size_t i = 0; i < export.sent_count; i++) {
        free(export.sent[i].name);
        free(export.sent[i].bytes);
    }
    free(export.sent);
    free(export.buffer);
    store_close(export.store);
    return exit_code;
}
