#include "node/exchange/images/headers_io.h"

#include <time.h>
#include <unistd.h>

#include "node/exchange/images/dcmtk_io.h"
#include "node/exchange/images/metadata.h"
#include "node/exchange/images/scratch_io.h"

enum { BATCH_BYTES = 64 << 20, BATCH_S = 5, DUMP_BYTES_MAX = 512 << 20 };

static enum images_reason
dump_headers(const int fds[], size_t count, json_t **out)
{
    struct dcmtk_command command = {0};
    struct dcmtk_output dump = {.most = DUMP_BYTES_MAX};
    dcmtk_add_words(&command, METADATA_COMMAND);
    const bool ran = dcmtk_run(&command, fds, count, &dump) != DCMTK_ABSENT;
    if (ran && dump.count < dump.most) {
        *out = metadata_from_dump((struct view){dump.bytes, dump.count});
    }
    free(dump.bytes);
    if (!ran) {
        return IMAGES_OLD;
    }
    return *out == NULL ? IMAGES_BROKEN : IMAGES_SHOWN;
}

enum images_reason
headers_read(headers_fetch *fetch, const void *source, size_t first, size_t most, json_t **out)
{
    FILE *files[DCMTK_FILES_MAX];
    int fds[DCMTK_FILES_MAX];
    const time_t until_s = time(NULL) + BATCH_S;
    enum images_reason why = IMAGES_BUSY;
    size_t count = 0;
    off_t bytes = 0;
    *out = NULL;
    while (count < most && count < DCMTK_FILES_MAX && (files[count] = scratch_file()) != NULL) {
        fds[count] = fileno(files[count]);
        why = fetch(source, first + count, fds[count]);
        bytes += lseek(fds[count++], 0, SEEK_END);
        if (why != IMAGES_SHOWN || bytes >= BATCH_BYTES || time(NULL) >= until_s) {
            break;
        }
    }

    if (why == IMAGES_SHOWN) {
        why = dump_headers(fds, count, out);
    }

    for (size_t i = 0; i < count; i++) {
        (void)fclose(files[i]);
    }
    return why;
}
