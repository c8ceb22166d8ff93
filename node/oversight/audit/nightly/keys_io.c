#include "node/oversight/audit/nightly/keys_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/oversight/audit/nightly/nightly_io.h"
#include "node/oversight/audit/nightly/record_io.h"
#include "proto/bigend.h"

static_assert(TRAIL_ISSUERS < 16 && LOGS_MAX <= 65536, "topics and logs fit a row");

uint64_t
keys_prefix(const struct trail_fact *fact)
{
    return (uint64_t)fact->topic << 44 | get_be64(fact->key) >> 20;
}

/* Add a row to a cheap rolling checksum.  Each closing checks all rows, and a CRC would take
 * most of its time. */
static uint64_t
add_to_checksum(uint64_t sum, const struct key_row *row)
{
    uint64_t words[2];
    static_assert(sizeof words == sizeof *row, "a row is two words");
    memcpy(words, row, sizeof words);
    return (sum << 7 | sum >> 57) + (words[0] * UINT64_C(0x9E3779B97F4A7C15) ^ words[1]);
}

enum status
keys_append(struct keys *keys, const char *home, int32_t month, const struct key_row *row)
{
    if (keys->file == NULL) {
        char path[FILE_PATH_CHARS_MAX];
        nightly_path(home, record_name(month, "keys").text, path);
        (void)file_make_folders(path); /* If this fails, open() fails too. */
        const int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
        if (fd < 0) {
            return STATUS_IO;
        }
        keys->file = fdopen(fd, "wb");
        if (keys->file == NULL) {
            (void)close(fd);
            return STATUS_IO;
        }
    }

    keys->checksum = add_to_checksum(keys->checksum, row);
    return fwrite(row, sizeof *row, 1, keys->file) == 1 ? STATUS_OK : STATUS_IO;
}

bool
keys_map(struct keys *keys, const char *home, int32_t month, uint64_t checksum)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    struct stat info;
    int fd;
    nightly_path(home, record_name(month, "keys").text, path);
    if (file_open(path, &fd, error) != STATUS_OK) {
        return checksum == 0;
    }

    const size_t count = fstat(fd, &info) == 0 ? (size_t)info.st_size / sizeof *keys->rows : 0;
    void *rows = mmap(NULL, count * sizeof *keys->rows, PROT_READ, MAP_PRIVATE, fd, 0);
    (void)close(fd);
    if (rows == MAP_FAILED) {
        return false;
    }

    *keys = (struct keys){.rows = rows, .count = count};
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++) {
        sum = add_to_checksum(sum, &keys->rows[i]);
    }
    if (sum != checksum) {
        (void)keys_close(keys);
        return false;
    }
    return true;
}

enum status
keys_close(struct keys *keys)
{
    const bool written = keys->file == NULL || fclose(keys->file) == 0;
    if (keys->rows != NULL) {
        (void)munmap(keys->rows, keys->count * sizeof *keys->rows);
    }
    *keys = (struct keys){0};
    return written ? STATUS_OK : STATUS_IO;
}
