#include "node/oversight/audit/sources_io.h"

#include <dirent.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zip.h>

#include "crypto/sha256.h"
#include "crypto/tlog/origin.h"
#include "node/core/charter/store.h"
#include "node/core/charter/territory.h"
#include "node/core/home/home_io.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/receipted.h"
#include "node/core/logs/walk.h"
#include "node/oversight/audit/tail.h"
#include "node/results/rules/home.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { NAMES_MAX = 4096 /* folders in one folder */ };

enum status
sources_home(const char *home, struct store **out)
{
    struct store_options options = {.read_only = true, .handle_of = candidates_handle_of};
    char path[HOME_IO_PATH_CHARS];
    *out = NULL;
    if (!home_io_is_home(home)) {
        return STATUS_OK;
    }
    enum status st = home_io_path(home, "store", path);
    return st == STATUS_OK ? store_open(path, &options, out) : st;
}

enum status
sources_charter(struct store *store, const char *network, struct charter **out)
{
    char reason[CHARTER_REASON_CHARS];
    struct store_txn *txn;
    *out = NULL;
    TRY(store_begin_read(store, &txn));
    const enum status st = charter_store_load(txn, network, out, reason);
    store_abort(txn);
    return none_is_fine(st);
}

enum status
sources_open_held(struct store *store, const char *origin, struct charter **charter,
                  struct held *held, struct hash *root)
{
    struct origin parsed;
    TRY(held_open(store, text_view(origin), held));
    TRY(origin_parse(text_view(origin), &parsed));
    if (*charter == NULL || strcmp(charter_network(*charter), parsed.network) != 0) {
        charter_free(*charter);
        TRY(sources_charter(store, parsed.network, charter));
    }
    return tail_signed_root(held, *charter, origin, root);
}

enum status
sources_rules(struct store *store, struct policy_set **out, struct hash *hash)
{
    char error[256];
    struct store_txn *txn;
    const struct view all = {hash->bytes, sizeof hash->bytes};
    *hash = (struct hash){{0}};
    enum status st = policy_set_load_embedded(out, error, sizeof error);
    if (st == STATUS_OK && store != NULL && (st = store_begin_read(store, &txn)) == STATUS_OK) {
        st = policy_home_add(txn, *out);
        store_abort(txn);
    }
    for (size_t i = 0; st == STATUS_OK && i < policy_set_count(*out); i++) {
        sha256_2(all, (struct view){policy_set_hash(*out, i), HASH_BYTES}, hash);
    }
    if (st == STATUS_OK && policy_set_network_item(*out, 0, NULL) != NULL) {
        sha256_2(all, policy_set_catalog_texts(*out)->compiled, hash);
    }
    return st;
}

void
sources_add(struct sources *s, const char *path, const char *origin)
{
    list_grow(&s->at, &s->room, s->count + 1, sizeof *s->at);
    struct source *one = &s->at[s->count++];
    one->path = path == NULL ? NULL : xstrdup(path);
    one->origin = origin == NULL ? NULL : xstrdup(origin);
}

void
source_name(struct sources *s, size_t i, const char *origin)
{
    struct source *one = &s->at[i];
    if (one->origin == NULL) {
        one->origin = xstrdup(origin);
    }
}

void
sources_free(struct sources *s)
{
    for (size_t i = 0; i < s->count; i++) {
        free(s->at[i].path);
        free(s->at[i].origin);
    }
    free(s->at);
    *s = (struct sources){0};
}

static bool
is_file(const char *path)
{
    struct stat s;
    return stat(path, &s) == 0 && S_ISREG(s.st_mode);
}

/* Write the name that a file of the log has in an archive.  The files may lie in a folder of
 * the archive, if that is its only export. */
static enum status
packed_name(zip_t *zip, const char *file, char out[HOME_IO_PATH_CHARS])
{
    const zip_int64_t count =
        zip_name_locate(zip, "checkpoint", 0) >= 0 ? 0 : zip_get_num_entries(zip, 0);
    const char *folder = "";
    int length = 0;
    for (zip_int64_t i = 0; i < count; i++) {
        const char *name = zip_get_name(zip, (zip_uint64_t)i, 0);
        const char *slash = name == NULL ? NULL : strrchr(name, '/');
        if (slash == NULL || strcmp(slash, "/checkpoint") != 0) {
            continue;
        }
        if (length > 0) {
            return STATUS_NOT_FOUND;
        }
        folder = name;
        length = (int)(slash + 1 - name);
    }

    const int written = snprintf(out, HOME_IO_PATH_CHARS, "%.*s%s", length, folder, file);
    return written < HOME_IO_PATH_CHARS ? STATUS_OK : STATUS_NOT_FOUND;
}

static enum status
read_packed(zip_t *zip, const char *wanted, size_t max, uint8_t **bytes, size_t *count)
{
    char name[HOME_IO_PATH_CHARS];
    zip_stat_t s;
    TRY(packed_name(zip, wanted, name));
    TRY(zip_stat(zip, name, 0, &s) == 0 ? STATUS_OK : STATUS_NOT_FOUND);
    TRY(s.size <= max ? STATUS_OK : STATUS_TOO_BIG);
    zip_file_t *file = zip_fopen(zip, name, 0);
    TRY(file != NULL ? STATUS_OK : STATUS_IO);
    uint8_t *content = xcalloc(s.size + 1, 1);
    const bool is_whole = zip_fread(file, content, s.size) == (zip_int64_t)s.size;
    (void)zip_fclose(file);
    if (!is_whole) {
        free(content);
        return STATUS_IO;
    }
    *bytes = content;
    *count = s.size;
    return STATUS_OK;
}

enum status
sources_read(const char *log, const char *name, size_t max, uint8_t **bytes, size_t *count,
             char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    *bytes = NULL;
    if (!is_file(log)) {
        TRY(home_io_path(log, name, path));
        return file_read(path, max, bytes, count, error);
    }
    snprintf(error, FILE_ERROR_CHARS, "%s", _("the archive is damaged: ask for it again"));
    zip_t *zip = zip_open(log, ZIP_RDONLY, NULL);
    TRY(zip != NULL ? STATUS_OK : STATUS_IO);
    const enum status st = read_packed(zip, name, max, bytes, count);
    zip_discard(zip);
    return st;
}

static bool
sources_is_archive(const char *path)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count;
    const bool is = is_file(path) && sources_read(path, "checkpoint", NOTE_BYTES_MAX, &bytes,
                                                  &count, error) == STATUS_OK;
    free(bytes);
    return is;
}

static bool
has_checkpoint(const char *folder)
{
    char path[HOME_IO_PATH_CHARS];
    int fd;
    char error[FILE_ERROR_CHARS];
    bool is = home_io_path(folder, "checkpoint", path) == STATUS_OK &&
              file_open(path, &fd, error) == STATUS_OK;
    if (is) {
        (void)close(fd);
    }
    return is || sources_is_archive(folder);
}

static int
is_no_dot(const struct dirent *d)
{
    return d->d_name[0] != '.';
}

/* A folder of logs: each of its folders that has a checkpoint, or lost it. */
static enum status
add_folder(struct sources *s, const char *folder)
{
    struct dirent **names = NULL;
    char path[HOME_IO_PATH_CHARS];
    size_t before = s->count;
    int count = scandir(folder, &names, is_no_dot, alphasort);
    for (int i = 0; i < count; i++) {
        if (i < NAMES_MAX && home_io_path(folder, names[i]->d_name, path) == STATUS_OK &&
            (has_checkpoint(path) || home_io_has(path, "tile"))) {
            sources_add(s, path, NULL);
        }
        free(names[i]);
    }
    free(names);
    return s->count == before ? STATUS_NOT_FOUND : STATUS_OK;
}

/* Whether the log was handed over in one of the folders that were named. */
static bool
was_handed(const struct sources *s, struct view origin)
{
    bool was = false;
    for (size_t i = 0; i < s->count && !was; i++) {
        char error[FILE_ERROR_CHARS];
        uint8_t *bytes = NULL;
        size_t count = 0;
        if (s->at[i].path != NULL && sources_read(s->at[i].path, "checkpoint", NOTE_BYTES_MAX,
                                                  &bytes, &count, error) == STATUS_OK) {
            was = count > origin.count && bytes[origin.count] == '\n' &&
                  memcmp(bytes, origin.bytes, origin.count) == 0;
        }
        free(bytes);
    }
    return was;
}

/* Add the exchange logs that the home holds of its territory, unless they were handed over. */
static enum status
add_held(struct sources *s, struct store *store)
{
    char after[ORIGIN_CHARS_MAX + 1] = "";
    struct store_txn *txn;
    struct store_log log;
    struct origin o;
    struct charter *c = NULL;
    const Hr__MemberRow *us = NULL;
    enum status st = store == NULL ? STATUS_NOT_FOUND : store_begin_read(store, &txn);
    if (st != STATUS_OK) {
        return st;
    }
    while ((st = store_log_next(txn, text_view(after), &log)) == STATUS_OK) {
        memcpy(after, log.origin.bytes, log.origin.count);
        after[log.origin.count] = '\0';
        if (log.size == 0 || origin_parse(log.origin, &o) != STATUS_OK ||
            o.log != ORIGIN_EXCH) {
            continue;
        }
        if (c == NULL || strcmp(charter_network(c), o.network) != 0) {
            char reason[CHARTER_REASON_CHARS]; /* The audit itself reports a damaged charter. */
            charter_free(c);
            st = charter_store_load_one(txn, o.network, CHARTER_MEMBERS,
                                        &(uint64_t){UINT64_MAX}, &c, reason);
            us = st == STATUS_OK ? logwalk_own_member(txn, c) : NULL;
        }
        if (!charter_excludes(c, us, o.institution) && !was_handed(s, text_view(after))) {
            sources_add(s, NULL, after);
        }
    }
    charter_free(c);
    store_abort(txn);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
sources_list(struct sources *s, const struct audit_work *w, struct store *store,
             void (*could_not)(void *ctx, const char *what, const char *why), void *ctx)
{
    struct origin o;
    enum status st = w->logs->count == 0 ? add_held(s, store) : STATUS_OK;
    if (st == STATUS_NOT_FOUND) {
        could_not(ctx, w->home, _("there is no data directory here: name the folders of logs"));
        return STATUS_OK;
    }
    for (size_t i = 0; st == STATUS_OK && i < w->logs->count; i++) {
        const char *name = w->logs->names[i];
        if (has_checkpoint(name)) {
            sources_add(s, name, NULL);
        } else if (store != NULL && origin_parse(text_view(name), &o) == STATUS_OK) {
            sources_add(s, NULL, name);
        } else if (store != NULL && strcmp(name, "exch") == 0 && !home_io_has(name, "tile")) {
            st = add_held(s, store);
        } else if ((st = add_folder(s, name)) == STATUS_NOT_FOUND) {
            could_not(ctx, name,
                      _("is no log that was handed over (no file checkpoint), no folder "
                        "of such logs, and no name of a log in this data directory"));
            st = STATUS_OK;
        }
    }
    return st;
}

/* ---- is it unchanged? ---- */

void
sources_receipts(const struct sources *s, const char *origin, const char *folder,
                 void (*take)(void *ctx, struct view receipt), void *ctx)
{
    struct origin o;
    if (origin_parse(text_view(origin), &o) != STATUS_OK || o.log != ORIGIN_EXCH) {
        return;
    }
    char name[INSTITUTION_CHARS_MAX + 40], why[FILE_ERROR_CHARS];
    snprintf(name, sizeof name, "receipts/%s-%08x.checkpoint", o.institution,
             (unsigned)o.number);
    for (size_t i = 0; i < s->count; i++) {
        uint8_t *bytes = NULL;
        size_t count;
        const char *beside = s->at[i].path;
        if (beside != NULL && beside != folder &&
            sources_read(beside, name, NOTE_BYTES_MAX, &bytes, &count, why) == STATUS_OK) {
            take(ctx, (struct view){bytes, count});
        }
        free(bytes);
    }
}

static void
add_to_state(void *ctx, struct view bytes)
{
    struct hash *state = ctx;
    sha256_2((struct view){state->bytes, sizeof state->bytes}, bytes, state);
}

static int
by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* Whoever changes a file cannot choose when that was. */
static bool
add_files(const char *folder, struct hash *state)
{
    char paths[3][HOME_IO_PATH_CHARS];
    char *const all[] = {paths[0], paths[1], paths[2], NULL};
    const FTSENT *e;
    if (is_file(folder) || home_io_path(folder, "checkpoint", paths[0]) != STATUS_OK ||
        home_io_path(folder, "checkpoint.cosigned", paths[1]) != STATUS_OK ||
        home_io_path(folder, "tile", paths[2]) != STATUS_OK) {
        return false;
    }
    FTS *files = fts_open(all, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
    bool is = files != NULL;
    while (is && (e = fts_read(files)) != NULL) {
        if (e->fts_info == FTS_F) {
            const uint64_t is_now[] = {e->fts_statp->st_ino, (uint64_t)e->fts_statp->st_size,
                                       (uint64_t)e->fts_statp->st_ctim.tv_sec,
                                       (uint64_t)e->fts_statp->st_ctim.tv_nsec};
            add_to_state(state, text_view(e->fts_path));
            add_to_state(state, (struct view){(const uint8_t *)is_now, sizeof is_now});
        }
        /* What a link names may change without it. */
        is = e->fts_info != FTS_SL && e->fts_info != FTS_SLNONE && e->fts_info != FTS_DNR;
    }
    if (files != NULL) {
        (void)fts_close(files);
    }
    return is;
}

/* The keys that signed a log count as the newest charter says. */
static void
add_charter(struct store_txn *txn, const char *network, struct hash *state)
{
    for (enum charter_kind kind = CHARTER_ROOT; kind < CHARTER_KIND_COUNT; kind++) {
        struct store_charter_key key = {text_view(network), charter_store_kind(kind),
                                        UINT64_MAX};
        struct view note;
        uint32_t rows;
        if (store_charter_newest(txn, &key, &note, &rows) == STATUS_OK) {
            add_to_state(state, note);
        }
    }
}

/* What the home knows of the first `size` entries.  It may learn of further ones. */
static bool
add_known(struct store *store, const char *origin, uint64_t size, struct hash *state)
{
    struct store_txn *txn;
    struct store_log log;
    struct view receipt;
    struct origin o;
    struct hash root;
    if (store == NULL) {
        return true;
    }
    if (origin_parse(text_view(origin), &o) != STATUS_OK ||
        store_begin_read(store, &txn) != STATUS_OK) {
        return false;
    }
    add_charter(txn, o.network, state);
    if (receipted_get(txn, text_view(origin), &receipt) == STATUS_OK) {
        add_to_state(state, receipt);
    }
    enum status st = store_log_find(txn, text_view(origin), &log);
    if (st == STATUS_OK) {
        const uint64_t has[] = {log.size < size ? log.size : size, log.flags};
        st = store_root_at(txn, log.id, has[0], &root);
        add_to_state(state, (struct view){(const uint8_t *)has, sizeof has});
        add_to_state(state, (struct view){root.bytes, sizeof root.bytes});
    }
    store_abort(txn);
    return st == STATUS_OK || st == STATUS_NOT_FOUND;
}

/* Whether the home has no further entries that an audit would read. */
static bool
ends_at(struct store *store, const char *origin, uint64_t size)
{
    struct held held;
    bool is = held_open(store, text_view(origin), &held) == STATUS_OK && held.size == size;
    held_close(&held);
    return is;
}

bool
source_state(const struct sources *s, size_t i, struct store *store, const char *origin,
             uint64_t size, uint64_t *state)
{
    const char *folder = s->at[i].path;
    struct hash hash = s->rules;
    bool is = add_known(store, origin, size, &hash) &&
              (folder == NULL ? ends_at(store, origin, size) : add_files(folder, &hash));
    sources_receipts(s, origin, folder, add_to_state, &hash);
    memcpy(state, hash.bytes, sizeof *state);
    return is;
}
