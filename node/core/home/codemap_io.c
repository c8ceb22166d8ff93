#include "node/core/home/codemap_io.h"

#include "crypto/sha256.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/side_file.h"
#include "proto/bigend.h"
#include "proto/limits.h"

#define EDITION_FILE "codemap.edition"
/* EDITION_FILE holds the edition and then the hash of the code map to which it applies, in 8
 * bytes each. */
enum { EDITION_BYTES = 16 };

static uint64_t
hash_of(struct view text)
{
    struct hash hash;
    sha256_2(text_view(""), text, &hash);
    return get_be64(hash.bytes);
}

static size_t
read_or_none(const char *home, const char *name, uint8_t **bytes)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    size_t count = 0;
    *bytes = NULL;
    const bool is_read =
        home_io_path(home, name, path) == STATUS_OK &&
        file_read(path, IMPORT_FILE_BYTES_MAX, bytes, &count, error) == STATUS_OK;
    return is_read ? count : 0;
}

/* Return whether EDITION_FILE is about the present code map. */
static bool
read_edition(const char *home, uint64_t *edition)
{
    uint8_t *bytes;
    const size_t count = read_or_none(home, "codemap.csv", &bytes);
    *edition = hash_of(count == 0 ? text_view("") : (struct view){bytes, count});
    free(bytes);

    const bool is_announced = read_or_none(home, EDITION_FILE, &bytes) == EDITION_BYTES &&
                              get_be64(bytes + 8) == *edition;
    if (is_announced) {
        *edition = get_be64(bytes);
    }
    free(bytes);
    return is_announced;
}

uint64_t
codemap_edition(const char *home)
{
    uint64_t edition;
    (void)read_edition(home, &edition);
    return edition;
}

bool
codemap_is_edited(const char *home)
{
    uint64_t edition;
    return !read_edition(home, &edition);
}

void
codemap_announce(const char *home, struct view next, bool keeps_edition)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    uint8_t bytes[EDITION_BYTES];
    put_be64(bytes, keeps_edition ? codemap_edition(home) : hash_of(next));
    put_be64(bytes + 8, hash_of(next));
    if (home_io_path(home, EDITION_FILE, path) == STATUS_OK) {
        side_file_check(file_write(path, (struct view){bytes, sizeof bytes}, 0644, true, error),
                        error);
    }
}
