/* store/block_cache.c: keeps decompressed tiles until their transaction ends, as views require.
 * A long scan overflows into unnamed files, whose pages the kernel can evict. */
#define _GNU_SOURCE /* for O_TMPFILE */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "proto/memory.h"
#include "store/block.h"
#include "store/raw.h"

enum {
    CHAINS = 1024,
    HEAP_BYTES_MAX = 64 << 20,
    FILE_BYTES = 64 << 20,
    /* An overflow file is created only while the disk has room for more than this many, which
     * exceeds the store's reserve. */
    SPARE_FILES = 24
};

struct chunk {
    struct chunk *next;
    size_t used, size;
};

struct block_cache {
    struct block_tile *chains[CHAINS];
    struct chunk *chunks;
    size_t bytes;
};

static size_t
chain_of(uint32_t id, uint64_t index)
{
    return (size_t)((index + (uint64_t)id * 97) % CHAINS);
}

const struct block_tile *
block_cache_find(const struct store_txn *txn, uint32_t id, uint64_t index)
{
    const struct block_tile *tile =
        txn->blocks == NULL ? NULL : txn->blocks->chains[chain_of(id, index)];
    while (tile != NULL && (tile->log != id || tile->index != index)) {
        tile = tile->next;
    }
    return tile;
}

const struct hash *
store_raw_hashes(const struct store_txn *txn, uint32_t id, uint64_t index, struct view first,
                 struct hash *root)
{
    const struct block_tile *tile = block_cache_find(txn, id, index);
    if (tile == NULL || tile->grid.width != TILE_HASHES ||
        block_tile_entry(tile, 0).bytes != first.bytes) {
        return NULL;
    }

    *root = tile->grid.nodes[TILE_NODES - 1];
    return tile->grid.nodes;
}

size_t
store_raw_cached_bytes(const struct store_txn *txn)
{
    return txn->blocks == NULL ? 0 : txn->blocks->bytes;
}

static struct chunk *
map_file(const char *folder)
{
    struct statvfs disk;
    void *map = MAP_FAILED;
    const int fd = open(folder, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    if (fd < 0) {
        return NULL;
    }
    if (fstatvfs(fd, &disk) == 0 &&
        (uint64_t)disk.f_bavail * disk.f_frsize / FILE_BYTES > SPARE_FILES &&
        posix_fallocate(fd, 0, FILE_BYTES) == 0) {
        map = mmap(NULL, FILE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    }
    (void)close(fd);
    return map == MAP_FAILED ? NULL : map;
}

static void *
allocate(struct block_cache *cache, const char *folder, size_t bytes)
{
    struct chunk *chunk = cache->chunks;
    bytes = (bytes + 7) / 8 * 8;
    if (chunk == NULL || chunk->size - chunk->used < bytes) {
        const bool on_heap = cache->bytes < HEAP_BYTES_MAX;
        const size_t size = on_heap ? sizeof *chunk + bytes : FILE_BYTES;
        if ((chunk = on_heap ? xmalloc(size) : map_file(folder)) == NULL) {
            return NULL;
        }
        *chunk = (struct chunk){cache->chunks, sizeof *chunk, size};
        cache->chunks = chunk;
    }
    cache->bytes += bytes;
    chunk->used += bytes;
    return (uint8_t *)chunk + chunk->used - bytes;
}

enum status
block_cache_add(struct store_txn *txn, const struct block_tile *tile,
                const struct block_tile **out)
{
    const size_t bytes = sizeof *tile + tile->starts[tile->grid.width];
    if (txn->blocks == NULL) {
        txn->blocks = xcalloc(1, sizeof *txn->blocks);
    }
    struct block_tile **chain = &txn->blocks->chains[chain_of(tile->log, tile->index)];
    struct block_tile *copy = allocate(txn->blocks, txn->s->path, bytes);
    if (copy == NULL) {
        return STATUS_NO_MEMORY;
    }
    memcpy(copy, tile, bytes);
    copy->next = *chain;
    *out = *chain = copy;
    return STATUS_OK;
}

void
block_cache_release(struct store_txn *txn)
{
    while (txn->blocks != NULL && txn->blocks->chunks != NULL) {
        struct chunk *chunk = txn->blocks->chunks;
        txn->blocks->chunks = chunk->next;
        if (chunk->size == FILE_BYTES) {
            (void)munmap(chunk, FILE_BYTES);
        } else {
            free(chunk);
        }
    }
    free(txn->blocks);
    txn->blocks = NULL;
}
