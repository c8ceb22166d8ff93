#include "node/oversight/figures/pieces_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include "node/oversight/figures/cache_io.h"

/* Larger pieces would compress better, but a reader unpacks a whole piece to get one struct. */
enum { PIECE_ITEMS_MAX = 2000 };

struct header {
    uint32_t count, sum, packed_bytes;
};

static void
advance(struct pieces_mark *mark, const struct header *header, size_t width)
{
    mark->count += header->count;
    mark->sum = crc32_combine(mark->sum, header->sum, (z_off_t)(header->count * width));
    mark->bytes += sizeof *header + header->packed_bytes;
}

static enum status
append_piece(struct pieces *file, struct view plain, char error[FILE_ERROR_CHARS])
{
    uint8_t *packed;
    size_t packed_bytes;
    TRY(cache_pack(plain, file->width, &packed, &packed_bytes));
    const struct header header = {.count = (uint32_t)(plain.count / file->width),
                                  .sum = (uint32_t)crc32_z(0, plain.bytes, plain.count),
                                  .packed_bytes = (uint32_t)packed_bytes};

    const int fd = cache_open(file->path, O_WRONLY | O_APPEND);
    bool ok = fd >= 0 && ftruncate(fd, (off_t)file->end.bytes) == 0 &&
              file_put(fd, (struct view){(const uint8_t *)&header, sizeof header}) &&
              file_put(fd, (struct view){packed, packed_bytes});
    free(packed);
    ok = (fd < 0 || close(fd) == 0) && ok;
    if (!ok) {
        return file_trouble(errno, "writing", file->path, error);
    }

    advance(&file->end, &header, file->width);
    return STATUS_OK;
}

enum status
pieces_append(struct pieces *file, const void *items, size_t count,
              char error[FILE_ERROR_CHARS])
{
    const uint8_t *bytes = items;
    for (size_t at = 0; at < count; at += PIECE_ITEMS_MAX) {
        const size_t taken = count - at < PIECE_ITEMS_MAX ? count - at : PIECE_ITEMS_MAX;
        TRY(append_piece(file, (struct view){bytes + at * file->width, taken * file->width},
                         error));
    }
    return STATUS_OK;
}

/* Read the piece at a mark, and advance the mark. */
static enum status
read_piece(const struct pieces *file, struct pieces_mark *at, pieces_take *take, void *ctx)
{
    struct header header;
    const int fd = open(file->path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0) {
        return STATUS_CORRUPT;
    }
    if (pread(fd, &header, sizeof header, (off_t)at->bytes) != sizeof header ||
        header.count == 0 || header.count > PIECE_ITEMS_MAX ||
        header.packed_bytes > 2 * file->width * PIECE_ITEMS_MAX) {
        (void)close(fd);
        return STATUS_CORRUPT;
    }

    const size_t plain_bytes = header.count * file->width;
    uint8_t *plain = xmalloc(plain_bytes + header.packed_bytes), *packed = plain + plain_bytes;
    const bool is_whole = pread(fd, packed, header.packed_bytes,
                                (off_t)(at->bytes + sizeof header)) == header.packed_bytes &&
                          cache_unpack((struct view){packed, header.packed_bytes}, file->width,
                                       plain, plain_bytes) &&
                          crc32_z(0, plain, plain_bytes) == header.sum;
    (void)close(fd);

    enum status st = is_whole ? STATUS_OK : STATUS_CORRUPT;
    THEN(st, take(ctx, &(struct piece){at->bytes, plain, header.count}));
    advance(at, &header, file->width);
    free(plain);
    return st;
}

enum status
pieces_read(const struct pieces *file, struct pieces_mark from, pieces_take *take, void *ctx)
{
    while (from.bytes < file->end.bytes) {
        TRY(read_piece(file, &from, take, ctx));
    }
    return memcmp(&from, &file->end, sizeof from) == 0 ? STATUS_OK : STATUS_CORRUPT;
}

enum status
pieces_read_one(const struct pieces *file, uint64_t offset, pieces_take *take, void *ctx)
{
    return read_piece(file, &(struct pieces_mark){.bytes = offset}, take, ctx);
}
