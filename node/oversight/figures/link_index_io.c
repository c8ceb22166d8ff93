#include "node/oversight/figures/link_index_io.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zlib.h>

#include "node/oversight/audit/trail/links.h"
#include "node/oversight/figures/cache_io.h"
#include "proto/list.h"

struct header {
    struct pieces_mark indexed;
    uint64_t row_count, sum;
};

/* A stored row of the index: a link's hash, the offset of a piece with that link, and a
 * checksum.  In memory a row is the number hash << 32 | offset. */
struct row {
    uint32_t hash, offset, sum;
};

struct index {
    char path[FILE_PATH_CHARS_MAX + 8];
    int fd;
    struct header header;
    struct header *map; /* the mapped file, in which the rows follow the header */
    size_t map_bytes;
    bool is_damaged;
};

/* ---- rows ---- */

static uint32_t
hash_of(uint64_t number)
{
    return (uint32_t)((number ^ number >> 31) * UINT64_C(0x9E3779B97F4A7C15) >> 32);
}

/* Return the length of the sorted run that contains row `place`, in an index of `row_count`
 * rows. */
static uint64_t
run_length(uint64_t place, uint64_t row_count)
{
    assert(place < row_count);
    return UINT64_C(1) << (63 - __builtin_clzll(place ^ row_count));
}

/* Return a row's checksum, which also covers its position and the length of its run.  A
 * position is rewritten only for a longer run, so rows from an interrupted merge fail the
 * check. */
static uint32_t
row_sum(uint64_t row, uint64_t place, uint64_t row_count)
{
    return hash_of(row) + hash_of(run_length(place, row_count) << 32 | place);
}

static uint64_t
read_row(struct index *index, uint64_t place)
{
    const struct row *stored = (const struct row *)(index->map + 1) + place;
    const uint64_t row = (uint64_t)stored->hash << 32 | stored->offset;
    index->is_damaged |= stored->sum != row_sum(row, place, index->header.row_count);
    return row;
}

/* ---- the file ---- */

static uint64_t
header_sum(const struct header *header)
{
    return crc32_z(CACHE_VERSION, (const Bytef *)header, offsetof(struct header, sum));
}

static off_t
row_offset(uint64_t place)
{
    return (off_t)(sizeof(struct header) + place * sizeof(struct row));
}

static struct index
index_of(const struct pieces *facts)
{
    struct index index = {.map = MAP_FAILED};
    snprintf(index.path, sizeof index.path, "%s.links", facts->path);
    return index;
}

/* Open and map the index file, creating it if necessary.  A file without a valid header counts
 * as empty.  Call close_index whatever the status. */
static enum status
open_index(struct index *index, char error[FILE_ERROR_CHARS])
{
    struct header header;
    index->fd = cache_open(index->path, O_RDWR);
    if (index->fd < 0) {
        return file_trouble(errno, "writing", index->path, error);
    }

    if (read(index->fd, &header, sizeof header) == sizeof header &&
        header.sum == header_sum(&header) &&
        lseek(index->fd, 0, SEEK_END) >= row_offset(header.row_count)) {
        index->header = header;
    }

    index->map_bytes = (size_t)row_offset(index->header.row_count);
    index->map = mmap(NULL, index->map_bytes, PROT_READ, MAP_SHARED, index->fd, 0);
    if (index->map == MAP_FAILED) {
        return file_trouble(errno, "reading", index->path, error);
    }
    return STATUS_OK;
}

/* Unmap and close the index.  A damaged one is also removed, so that the next update rebuilds
 * it. */
static void
close_index(const struct index *index)
{
    if (index->is_damaged) {
        (void)unlink(index->path);
    }
    if (index->map != MAP_FAILED) {
        (void)munmap(index->map, index->map_bytes);
    }
    if (index->fd >= 0) {
        (void)close(index->fd);
    }
}

void
link_index_remove(const struct pieces *facts)
{
    const struct index index = index_of(facts);
    (void)unlink(index.path);
}

/* ---- adding ---- */

static enum status
collect_rows(void *rows, const struct piece *piece)
{
    const struct trail_fact *facts = piece->items;
    uint64_t links[TRAIL_LINKS_MAX], previous[TRAIL_LINKS_MAX] = {0};
    for (size_t i = 0; i < piece->count; i++) {
        for (size_t k = trail_links(&facts[i], links); k-- > 0;) {
            /* Skip a link that the previous fact had too.  The decisions of one order share
             * their visit, so this saves sorting many duplicates. */
            if (links[k] == 0 || links[k] != previous[k]) {
                number_set_add(rows,
                               (uint64_t)hash_of(links[k]) << 32 | (uint32_t)piece->offset);
            }
            previous[k] = links[k];
        }
    }
    return STATUS_OK;
}

/* Merge sorted new rows with the runs that they displace, and then write the header. */
static enum status
write_rows(struct index *index, struct number_set *rows, struct pieces_mark indexed,
           char error[FILE_ERROR_CHARS])
{
    const uint64_t old_count = index->header.row_count;
    struct header header = {.indexed = indexed, .row_count = old_count + rows->count};
    header.sum = header_sum(&header);

    const uint64_t first = old_count - old_count % run_length(old_count, header.row_count);
    for (uint64_t place = first; place < old_count; place++) {
        number_set_add(rows, read_row(index, place));
    }
    if (index->is_damaged) {
        return STATUS_CORRUPT;
    }

    if (first < old_count) {
        number_set_sort(rows);
    }

    struct row *stored = xcalloc(rows->count, sizeof *stored);
    for (size_t i = 0; i < rows->count; i++) {
        const uint64_t row = rows->at[i];
        stored[i] = (struct row){(uint32_t)(row >> 32), (uint32_t)row,
                                 row_sum(row, first + i, header.row_count)};
    }

    const bool ok = lseek(index->fd, row_offset(first), SEEK_SET) >= 0 &&
                    file_put(index->fd, (struct view){(const uint8_t *)stored,
                                                      rows->count * sizeof *stored}) &&
                    lseek(index->fd, 0, SEEK_SET) == 0 &&
                    file_put(index->fd, (struct view){(const uint8_t *)&header, sizeof header});
    free(stored);
    return ok ? STATUS_OK : file_trouble(errno, "writing", index->path, error);
}

enum status
link_index_update(const struct pieces *facts, char error[FILE_ERROR_CHARS])
{
    struct index index = index_of(facts);
    struct number_set rows = {0};
    enum status st = open_index(&index, error);
    THEN(st, pieces_read(facts, index.header.indexed, collect_rows, &rows));
    if (st == STATUS_OK && rows.count > 0) {
        number_set_sort(&rows);
        st = write_rows(&index, &rows, facts->end, error);
    }

    free(rows.at);
    close_index(&index);
    return st;
}

/* ---- searching ---- */

static void
find_hash(struct index *index, uint32_t hash, struct number_set *offsets)
{
    for (uint64_t run = 0, length; run < index->header.row_count; run += length) {
        size_t at;
        length = run_length(run, index->header.row_count);
        LIST_PLACE(at, length, read_row(index, run + at) >> 32 < hash);
        for (; at < length && read_row(index, run + at) >> 32 == hash; at++) {
            number_set_add(offsets, (uint32_t)read_row(index, run + at));
        }
    }
}

enum status
link_index_find(const struct pieces *facts, const struct number_set *links,
                struct number_set *offsets, char error[FILE_ERROR_CHARS])
{
    TRY(link_index_update(facts, error));

    struct index index = index_of(facts);
    const enum status st = open_index(&index, error);
    for (size_t i = 0; st == STATUS_OK && i < links->count; i++) {
        find_hash(&index, hash_of(links->at[i]), offsets);
    }
    close_index(&index);
    TRY(st);

    /* A row's offset has 32 bits, which suffice for two million orders in a month. */
    const bool is_complete =
        index.header.indexed.bytes == facts->end.bytes && facts->end.bytes <= UINT32_MAX;
    return is_complete && !index.is_damaged ? STATUS_OK : STATUS_CORRUPT;
}
