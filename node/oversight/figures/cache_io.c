#include "node/oversight/figures/cache_io.h"

#include "node/core/home/state_file_io.h"
#include "proto/base.h"
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

/* The limit on the uncompressed size of one cache file. */
enum { CACHE_BYTES_MAX = 256 * 1024 * 1024 };

struct header {
    uint32_t version, sum;
    uint64_t stamp, item_bytes, rest_bytes;
    uint64_t packed_bytes; /* the size of the items after compression */
};

size_t
cache_slot(int32_t month)
{
    return month >= CACHE_FIRST_MONTH && month < CACHE_FIRST_MONTH + CACHE_MONTHS
               ? (size_t)(month - CACHE_FIRST_MONTH)
               : CACHE_MONTHS;
}

void
cache_path(char out[FILE_PATH_CHARS_MAX], const char *home, const char *format, ...)
{
    char name[FILE_PATH_CHARS_MAX];
    va_list args;
    va_start(args, format);
    vsnprintf(name, sizeof name, format, args);
    va_end(args);
    if (snprintf(out, FILE_PATH_CHARS_MAX, "%s/figures/%s", home, name) >=
        FILE_PATH_CHARS_MAX) {
        out[0] = '\0';
    }
}

void
cache_month_path(char out[FILE_PATH_CHARS_MAX], const char *home, const char *network,
                 int32_t month, const char *institution, const char *ending)
{
    char name[8];
    trail_month_name(month, name);
    cache_path(out, home, "months/%s/%s/%s.%s", network, name, institution, ending);
}

static uint32_t
sum_of(const struct cache_file *file)
{
    uLong sum = crc32_z(0, (const Bytef *)&file->stamp, sizeof file->stamp);
    sum = file->item_bytes == 0 ? sum : crc32_z(sum, file->items, file->item_bytes);
    return (uint32_t)(file->rest_bytes == 0 ? sum : crc32_z(sum, file->rest, file->rest_bytes));
}

/* Transpose a matrix of bytes, in bands that fit the processor's cache. */
static void
transpose(const uint8_t *in, size_t rows, size_t columns, uint8_t *out)
{
    enum { BAND = 128 };
    for (size_t top = 0; top < rows; top += BAND) {
        const size_t bottom = top + BAND < rows ? top + BAND : rows;
        for (size_t column = 0; column < columns; column++) {
            for (size_t row = top; row < bottom; row++) {
                out[column * rows + row] = in[row * columns + column];
            }
        }
    }
}

enum status
cache_pack(struct view plain, size_t width, uint8_t **out, size_t *count)
{
    assert(width > 0 && plain.count % width == 0);
    const size_t room = ZSTD_compressBound(plain.count);
    *out = xmalloc(room + plain.count);
    uint8_t *columns = *out + room;
    transpose(plain.bytes, plain.count / width, width, columns);
    *count = ZSTD_compress(*out, room, columns, plain.count, ZSTD_CLEVEL_DEFAULT);
    if (ZSTD_isError(*count)) {
        free(*out);
        return STATUS_NO_MEMORY;
    }
    return STATUS_OK;
}

bool
cache_unpack(struct view packed, size_t width, void *out, size_t count)
{
    uint8_t *columns = xmalloc(count + 1);
    const size_t got = ZSTD_decompress(columns, count, packed.bytes, packed.count);
    if (ZSTD_getErrorCode(got) == ZSTD_error_memory_allocation) {
        memory_exhausted(); /* Returning false would make an intact file count as damaged. */
    }
    const bool ok = got == count;
    if (ok) {
        transpose(columns, width, count / width, out);
    }
    free(columns);
    return ok;
}

/* Guess the size of one struct for cache_pack.  Most data consists of cache_record structs, and
 * a wrong guess only compresses less well. */
static size_t
width_of(size_t item_bytes)
{
    return item_bytes % sizeof(struct cache_record) == 0 ? sizeof(struct cache_record) : 1;
}

int
cache_open(char *path, int flags)
{
    if (!file_make_folders(path)) {
        return -1;
    }
    return open(path, flags | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
}

enum status
cache_write(char *path, const struct cache_file *file, char error[FILE_ERROR_CHARS])
{
    uint8_t *packed;
    size_t packed_bytes;
    if (file->item_bytes + file->rest_bytes > CACHE_BYTES_MAX) {
        return file_trouble(EFBIG, "writing", path, error);
    }

    TRY(cache_pack((struct view){file->items, file->item_bytes}, width_of(file->item_bytes),
                   &packed, &packed_bytes));
    const struct header header = {CACHE_VERSION,    sum_of(file),     file->stamp,
                                  file->item_bytes, file->rest_bytes, packed_bytes};
    char draft[FILE_PATH_CHARS_MAX + 4];
    snprintf(draft, sizeof draft, "%s.new", path);
    const int fd = cache_open(draft, O_WRONLY | O_TRUNC);
    bool ok = fd >= 0 && file_put(fd, (struct view){(const uint8_t *)&header, sizeof header}) &&
              file_put(fd, (struct view){packed, packed_bytes}) &&
              file_put(fd, (struct view){file->rest, file->rest_bytes});
    free(packed);
    ok = (fd < 0 || close(fd) == 0) && ok && rename(draft, path) == 0;
    if (ok) {
        return STATUS_OK;
    }

    const enum status st = file_trouble(errno, "writing", path, error);
    (void)unlink(draft);
    return st;
}

enum status
cache_read(const char *path, struct cache_file *out, char error[FILE_ERROR_CHARS])
{
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct header header = {0};
    *out = (struct cache_file){0};
    const enum status st =
        file_read_own(path, 2 * (size_t)CACHE_BYTES_MAX, &bytes, &count, error);

    /* cache_write never writes an oversized file, so such a file is discarded below as
     * damaged. */
    TRY(st == STATUS_TOO_BIG ? STATUS_OK : st);
    if (st == STATUS_OK && count >= sizeof header) {
        memcpy(&header, bytes, sizeof header);
    }
    if (header.version == CACHE_VERSION && header.packed_bytes <= count - sizeof header &&
        header.rest_bytes == count - sizeof header - header.packed_bytes &&
        header.item_bytes <= CACHE_BYTES_MAX &&
        ZSTD_getFrameContentSize(bytes + sizeof header, header.packed_bytes) ==
            header.item_bytes) {
        const struct view packed = {bytes + sizeof header, header.packed_bytes};
        uint8_t *plain = xcalloc(1, header.item_bytes + header.rest_bytes + 1);
        *out = (struct cache_file){header.stamp,      plain,
                                   header.item_bytes, plain + header.item_bytes,
                                   header.rest_bytes, plain};
        memcpy(out->rest, packed.bytes + packed.count, header.rest_bytes);
        if (cache_unpack(packed, width_of(header.item_bytes), plain, header.item_bytes) &&
            sum_of(out) == header.sum) {
            free(bytes);
            return STATUS_OK;
        }
    }

    free(bytes);
    return cache_discard(path, out, error);
}

enum status
cache_discard(const char *path, struct cache_file *file, char error[FILE_ERROR_CHARS])
{
    free(file->memory);
    *file = (struct cache_file){0};
    (void)unlink(path);
    snprintf(error, FILE_ERROR_CHARS, _("%.300s was damaged; the next update rebuilds it"),
             path);
    return STATUS_CORRUPT;
}

bool
cache_is_current(const char *path, uint64_t stamp)
{
    struct header header;
    struct stat info;
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    const bool is =
        fd >= 0 && read(fd, &header, sizeof header) == sizeof header && fstat(fd, &info) == 0 &&
        header.version == CACHE_VERSION && header.stamp == stamp &&
        (uint64_t)info.st_size == sizeof header + header.packed_bytes + header.rest_bytes;
    if (fd >= 0) {
        (void)close(fd);
    }
    return is;
}

enum status
cache_lock(const char *home, int *fd, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct stat info;
    *fd = -1;
    if (stat(home, &info) == 0 && info.st_uid != geteuid()) {
        snprintf(error, FILE_ERROR_CHARS, _("run this as the owner of %.300s"), home);
        return STATUS_REFUSED;
    }
    cache_path(path, home, "lock");
    return state_file_lock(path, fd, error);
}
