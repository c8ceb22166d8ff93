#include "node/results/import/remap_job_io.h"

#include <sys/stat.h>

#include "node/core/home/state_file_io.h"
#include "node/results/import/review/files_io.h"

enum { FILE_BYTES_MAX = 64 * 1024 * 1024 };

json_t *
remap_file_read(const char *home, const char *name)
{
    char path[FILE_PATH_CHARS_MAX];
    snprintf(path, sizeof path, "%s/%s", home, name);
    json_auto_t *content = state_file_peek(path, FILE_BYTES_MAX);
    return json_is_object(content) ? json_incref(content) : json_object();
}

enum status
remap_file_write(const char *home, const char *name, const json_t *content,
                 char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    snprintf(path, sizeof path, "%s/" REVIEW_FOLDER, home);
    (void)mkdir(path, 0700); /* If this matters, the write fails too. */
    snprintf(path, sizeof path, "%s/%s", home, name);
    return state_file_write(path, content, JSON_COMPACT, error);
}

struct remap_job
remap_job_of(const json_t *content, const char *network)
{
    return remap_job_decode(json_object_get(json_object_get(content, "jobs"), network));
}
