#include "node/results/import/review/files_io.h"

#include "node/core/home/home_io.h"
#include "node/core/home/state_file_io.h"

json_int_t
review_stamp(const char *home)
{
    static const char *const names[] = {"codemap.csv", "dictionary.csv", REVIEW_CONFIRMATIONS};
    uint64_t stamp = 0;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        char path[HOME_IO_PATH_CHARS];
        struct file_seen seen = {0};
        if (home_io_path(home, names[i], path) == STATUS_OK && file_changed(path, &seen)) {
            const uint64_t at_ns = (uint64_t)seen.at_s * 1000000000 + (uint64_t)seen.at_ns;
            stamp = ((stamp * 8191 + at_ns) * 8191 + seen.bytes) * 8191 + seen.inode;
        }
    }
    return (json_int_t)(stamp % INT64_MAX);
}

json_t *
review_summary(const char *home)
{
    char path[HOME_IO_PATH_CHARS];
    return home_io_path(home, REVIEW_SUMMARY, path) == STATUS_OK ? state_file_peek(path, 65536)
                                                                 : NULL;
}
