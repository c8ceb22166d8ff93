#include "store/block.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zstd.h>

#include "crypto/tlog/treebuild.h"
#include "proto/memory.h"
#include "store/folder.h"
#include "store/misses.h"

#define BLOCK_MAGIC "huren block 1\n"
#define DEFAULT_FOLDER "../archive"
#define LINKED_FOLDER "archive"

enum {
    BLOCK_TILES = ARCHIVE_BLOCK_ENTRIES / TILE_HASHES,
    MAGIC_BYTES = sizeof BLOCK_MAGIC - 1,
    HEAD_BYTES = MAGIC_BYTES + 4 * (BLOCK_TILES + 1),
    LENGTHS_BYTES = 2 * TILE_HASHES,
    PLAIN_BYTES_MAX = LENGTHS_BYTES + TILE_HASHES * ENTRY_BYTES_MAX,
    PACKED_BYTES_MAX = ZSTD_COMPRESSBOUND(PLAIN_BYTES_MAX),
    ORIGIN_HASH_CHARS = 16,
    LEVEL = 6
};
static_assert(ENTRY_BYTES_MAX <= UINT16_MAX, "an entry's length takes two bytes");

/* ---- names ---- */

/* A path that is too long becomes empty, which no system call accepts. */
static void
join(const char *folder, const char *name, char out[PATH_MAX])
{
    if (snprintf(out, PATH_MAX, "%s/%s", folder, name) >= PATH_MAX || folder[0] == '\0') {
        out[0] = '\0';
    }
}

static void
log_folder(const char *archive, const struct store_block *block, char out[PATH_MAX])
{
    char name[ORIGIN_HASH_CHARS + 1] = "";
    memcpy(name, block->name, ORIGIN_HASH_CHARS);
    join(archive, name, out);
}

bool
store_archive_folder(const char *store_path, char out[PATH_MAX])
{
    char link[PATH_MAX];
    join(store_path, LINKED_FOLDER, link);
    const ssize_t count = readlink(link, out, PATH_MAX - 1);
    if (count > 0) {
        out[count] = '\0';
    } else {
        join(store_path, DEFAULT_FOLDER, out);
    }
    return count > 0;
}

enum status
store_archive_link(const char *store_path, const char *folder)
{
    char link[PATH_MAX], present[PATH_MAX];
    const bool linked = store_archive_folder(store_path, present);
    if (strcmp(linked ? present : "", folder) == 0) {
        return STATUS_OK;
    }
    join(store_path, LINKED_FOLDER, link);
    if (linked && unlink(link) != 0) {
        return STATUS_IO;
    }
    return folder[0] == '\0' || symlink(folder, link) == 0 ? STATUS_OK : STATUS_IO;
}

void
store_archive_borrow(struct store *store, const char *store_path)
{
    store->original_path = store_path;
}

enum status
store_archived(struct store_txn *txn, uint32_t id, struct store_archived *out)
{
    uint8_t key[5] = {[4] = NOTE_ARCHIVED};
    struct view row;
    put_be32(key, id);
    *out = (struct store_archived){0};
    const enum status st = row_get(txn, DB_NOTES, view_of(key, sizeof key), &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (row.count != 24) {
        return STATUS_CORRUPT;
    }
    *out = (struct store_archived){get_be64(row.bytes), get_be64(row.bytes + 8),
                                   get_be64(row.bytes + 16)};
    return STATUS_OK;
}

enum status
block_ending(struct store_txn *txn, const struct store_log *log, uint64_t to,
             struct store_block *out)
{
    struct tiles_reader reader = {.t = txn, .log = log->id};
    struct hash origin, root;
    char root_text[33];
    TRY(tree_root_at(to, tiles_read_node, &reader, &root));
    sha256(log->origin.bytes, log->origin.count, &origin);
    sodium_bin2hex(root_text, sizeof root_text, root.bytes, 16);
    *out =
        (struct store_block){.log = log->id,
                             .from = (to - 1) / ARCHIVE_BLOCK_ENTRIES * ARCHIVE_BLOCK_ENTRIES,
                             .to = to};
    snprintf(out->name, sizeof out->name, "%016" PRIx64 "/%012" PRIu64 "-%s.block",
             get_be64(origin.bytes), out->from, root_text);
    return STATUS_OK;
}

/* ---- reading ---- */

static enum status
damaged(void)
{
    errno = EBADMSG;
    return STATUS_IO;
}

/* Decompress one frame into the `bytes` of a new tile, which the caller frees in any case. */
static enum status
read_frame(int fd, size_t number, struct block_tile **tile, size_t *size)
{
    uint8_t head[HEAD_BYTES];
    if (pread(fd, head, sizeof head, 0) != HEAD_BYTES ||
        memcmp(head, BLOCK_MAGIC, MAGIC_BYTES) != 0) {
        return damaged();
    }

    const uint32_t start = get_be32(head + MAGIC_BYTES + 4 * number);
    const uint32_t count = get_be32(head + MAGIC_BYTES + 4 * number + 4) - start;
    if (count == 0 || count > PACKED_BYTES_MAX) {
        return damaged();
    }

    uint8_t *frame = xmalloc(count);
    enum status st;
    const bool complete = pread(fd, frame, count, start) == (ssize_t)count;
    *size = complete ? (size_t)ZSTD_getFrameContentSize(frame, count) : 0;
    if (*size < LENGTHS_BYTES || *size > PLAIN_BYTES_MAX) {
        st = damaged();
    } else {
        *tile = xcalloc(1, sizeof **tile + *size);
        st = ZSTD_decompress((*tile)->bytes, *size, frame, count) == *size ? STATUS_OK
                                                                           : damaged();
    }

    free(frame);
    return st;
}

/* Compare the first `width` entries of a frame with the hashes that LMDB holds. */
static enum status
verify_tile(struct store_txn *txn, struct block_tile *tile, size_t size, size_t width)
{
    struct view entries[TILE_HASHES] = {{0}};
    struct hash leaves[TILE_HASHES];
    tile->starts[0] = LENGTHS_BYTES;
    for (size_t i = 0; i < width; i++) {
        const uint32_t length = get_be16(tile->bytes + 2 * i);
        if ((tile->starts[i + 1] = tile->starts[i] + length) > size) {
            return damaged();
        }
        entries[i] = view_of(tile->bytes + tile->starts[i], length);
    }

    tree_leaf_hashes(entries, width, leaves);
    for (size_t i = 0; i < width; i++) {
        grid_push(&tile->grid, &leaves[i]);
    }

    struct tiles_reader reader = {.t = txn, .log = tile->log};
    struct hash known;
    if (width == TILE_HASHES) {
        TRY(tiles_read_node(&reader, 8, tile->index, &known));
        return hash_equal(&known, &tile->grid.nodes[TILE_NODES - 1]) ? STATUS_OK : damaged();
    }

    for (size_t i = 0; i < width; i++) {
        TRY(tiles_read_node(&reader, 0, tile->index * TILE_HASHES + i, &known));
        TRY(hash_equal(&known, &leaves[i]) ? STATUS_OK : damaged());
    }
    return STATUS_OK;
}

/* Verify the tiles of `part`, a range within a block, in the file at `path`.  Unless `out` is
 * NULL, cache them in the transaction. */
static enum status
read_file(struct store_txn *txn, const char *path, const struct store_block *part,
          const struct block_tile **out)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return STATUS_IO;
    }

    enum status st = STATUS_OK;
    for (uint64_t at = part->from; at < part->to && st == STATUS_OK; at += TILE_HASHES) {
        struct block_tile *tile = NULL;
        size_t size = 0;
        st = read_frame(fd, at / TILE_HASHES % BLOCK_TILES, &tile, &size);
        if (st == STATUS_OK) {
            tile->log = part->log;
            tile->index = at / TILE_HASHES;
            st = verify_tile(txn, tile, size,
                             part->to - at < TILE_HASHES ? part->to - at : TILE_HASHES);
        }
        if (out != NULL) {
            THEN(st, block_cache_add(txn, tile, out));
        }
        free(tile);
    }

    (void)close(fd);
    return st;
}

/* Try the block's own file, then all that begin at the same entry: a longer one serves too. */
static enum status
read_folder(struct store_txn *txn, const char *archive, const struct store_block *part,
            char path[PATH_MAX], const struct block_tile **out)
{
    const char *name = part->name + ORIGIN_HASH_CHARS + 1;
    const struct dirent *entry;
    char folder[PATH_MAX];
    join(archive, part->name, path);
    enum status st = read_file(txn, path, part, out);
    log_folder(archive, part, folder);
    DIR *dir = st == STATUS_IO ? opendir(folder) : NULL;
    if (dir == NULL) {
        return st;
    }

    while (st == STATUS_IO && (entry = readdir(dir)) != NULL) {
        if (strncmp(entry->d_name, name, strcspn(name, "-") + 1) == 0) {
            join(folder, entry->d_name, path);
            st = read_file(txn, path, part, out);
        }
    }

    (void)closedir(dir);
    return st;
}

enum status
block_read(struct store_txn *txn, const struct store_block *part, char path[PATH_MAX],
           const struct block_tile **out)
{
    const char *store_path =
        txn->s->original_path != NULL ? txn->s->original_path : txn->s->path;
    char archive[PATH_MAX];
    const bool linked = store_archive_folder(store_path, archive);
    enum status st = read_folder(txn, archive, part, path, out);
    if (st == STATUS_IO && linked) {
        join(store_path, DEFAULT_FOLDER, archive);
        st = read_folder(txn, archive, part, path, out);
    }
    if (st == STATUS_IO) {
        (void)store_archive_folder(store_path, archive);
        char missing[PATH_MAX];
        join(archive, part->name, missing);
        store_miss_record(missing);
        txn->block_failed = true;
        pthread_mutex_lock(&txn->s->lock);
        txn->s->failing = *part;
        pthread_mutex_unlock(&txn->s->lock);
    }
    return st;
}

enum status
block_tile_get(struct store_txn *txn, const struct store_log *log, uint64_t entry,
               const struct block_tile **out)
{
    struct store_archived archived;
    struct store_block part;
    char path[PATH_MAX];
    *out = block_cache_find(txn, log->id, entry / TILE_HASHES);
    if (*out != NULL && entry % TILE_HASHES < (*out)->grid.width) {
        return STATUS_OK;
    }

    TRY(store_archived(txn, log->id, &archived));
    if (entry >= archived.to) {
        return STATUS_NOT_FOUND;
    }

    const uint64_t end = (entry / ARCHIVE_BLOCK_ENTRIES + 1) * ARCHIVE_BLOCK_ENTRIES;
    TRY(block_ending(txn, log, end < archived.to ? end : archived.to, &part));
    part.from = entry - entry % TILE_HASHES;
    if (part.to > part.from + TILE_HASHES) {
        part.to = part.from + TILE_HASHES;
    }
    return block_read(txn, &part, path, out);
}

/* ---- writing ---- */

static size_t
pack_tile(const struct view *entries, size_t count, uint8_t *out)
{
    size_t size = LENGTHS_BYTES;
    memset(out, 0, LENGTHS_BYTES);
    for (size_t i = 0; i < count && i < TILE_HASHES; i++) {
        put_be16(out + 2 * i, (uint16_t)entries[i].count);
        memcpy(out + size, entries[i].bytes, entries[i].count);
        size += entries[i].count;
    }
    return size;
}

static enum status
write_at(int fd, const uint8_t *bytes, size_t count, uint64_t offset)
{
    errno = ENOSPC; /* A short write does not set errno. */
    return pwrite(fd, bytes, count, (off_t)offset) == (ssize_t)count ? STATUS_OK : STATUS_IO;
}

static enum status
write_frames(int fd, const struct view *entries, size_t count, uint64_t *bytes)
{
    uint8_t head[HEAD_BYTES] = BLOCK_MAGIC;
    uint8_t *plain = xmalloc(PLAIN_BYTES_MAX + PACKED_BYTES_MAX);
    enum status st = STATUS_OK;
    *bytes = HEAD_BYTES;
    for (size_t i = 0; i <= BLOCK_TILES && st == STATUS_OK; i++) {
        const size_t first = i * TILE_HASHES;
        put_be32(head + MAGIC_BYTES + 4 * i, (uint32_t)*bytes);
        if (first < count) {
            uint8_t *frame = plain + PLAIN_BYTES_MAX;
            const size_t size =
                ZSTD_compress(frame, PACKED_BYTES_MAX, plain,
                              pack_tile(entries + first, count - first, plain), LEVEL);
            st = ZSTD_isError(size) ? STATUS_NO_MEMORY : write_at(fd, frame, size, *bytes);
            *bytes += size;
        }
    }

    free(plain);
    THEN(st, write_at(fd, head, sizeof head, 0));
    THEN(st, fsync(fd) == 0 ? STATUS_OK : STATUS_IO);

    /* Drop the cached pages, so that the verification reads from the disk. */
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    return st;
}

void
store_give_to_owner(const char *folder, const char *path)
{
    struct stat owner;
    if (geteuid() == 0 && stat(folder, &owner) == 0 &&
        lchown(path, owner.st_uid, owner.st_gid) != 0) {
        /* Some file systems have no owners. */
    }
}

static enum status
make_folder(const struct store *store, const char *path)
{
    char parent[PATH_MAX];
    if (mkdir(path, 0700) != 0 && errno != EEXIST) {
        return STATUS_IO;
    }
    store_give_to_owner(store->path, path);
    join(path, "..", parent);
    return store_sync_folder(parent);
}

enum status
block_write(struct store_txn *txn, const struct store_block *block, const struct view *entries,
            uint64_t *bytes)
{
    char archive[PATH_MAX], folder[PATH_MAX], draft[PATH_MAX], path[PATH_MAX], name[48];

    /* A linked folder is never created: if it is missing, its disk is not mounted. */
    if (!store_archive_folder(txn->s->path, archive)) {
        TRY(make_folder(txn->s, archive));
    }

    log_folder(archive, block, folder);
    TRY(make_folder(txn->s, folder));

    /* Each store uses one fixed draft name per folder, so that stores can share an archive and
     * crashes leave no growing pile of drafts. */
    snprintf(name, sizeof name, "draft-%jx-%jx", (uintmax_t)txn->s->dev,
             (uintmax_t)txn->s->ino);
    join(folder, name, draft);
    join(archive, block->name, path);
    (void)unlink(draft);
    const int fd = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400);
    if (fd < 0) {
        return STATUS_IO;
    }

    store_give_to_owner(txn->s->path, draft);
    enum status st = write_frames(fd, entries, block->to - block->from, bytes);
    (void)close(fd);
    THEN(st, read_file(txn, draft, block, NULL));
    THEN(st, rename(draft, path) == 0 ? STATUS_OK : STATUS_IO);
    if (st != STATUS_OK) {
        const int saved = errno;
        (void)unlink(draft);
        errno = saved;
        return st;
    }
    return store_sync_folder(folder);
}

void
block_remove(const struct store *store, const struct store_block *block)
{
    char archive[PATH_MAX], path[PATH_MAX];
    (void)store_archive_folder(store->path, archive);
    join(archive, block->name, path);
    (void)unlink(path);
}
