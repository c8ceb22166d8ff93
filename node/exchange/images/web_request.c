#include "node/exchange/images/web_request.h"

#include "proto/base.h"

/* If *path begins with the whole segment `segment`, advance past it and return true. */
static bool
step(const char **path, const char *segment)
{
    const size_t length = strlen(segment);
    if (strncmp(*path, segment, length) != 0 ||
        ((*path)[length] != '/' && (*path)[length] != '\0')) {
        return false;
    }
    *path += length;
    return true;
}

static bool
read_levels(const char *path, struct web_request *out)
{
    static const char *const levels[] = {"/studies", "/series", "/instances"};
    for (enum web_resource level = WEB_STUDIES; level <= WEB_INSTANCES; level++) {
        int used = 0;
        if (!step(&path, levels[level])) {
            continue;
        }
        if (path[0] == '\0') {
            out->resource = level;
            return true;
        }
        if (sscanf(path, "/%64[0-9.]%n", out->uids[level], &used) != 1) {
            return false;
        }
        path += used;
    }
    if (out->uids[WEB_INSTANCES][0] != '\0' && step(&path, "/frames") && path[0] == '/') {
        out->resource = WEB_FRAMES;
        out->frames = path + 1;
        return out->frames[0] != '\0' &&
               out->frames[strspn(out->frames, "0123456789,")] == '\0';
    }

    out->resource = step(&path, "/metadata") ? WEB_METADATA : WEB_FILES;
    return path[0] == '\0' && out->uids[WEB_STUDIES][0] != '\0';
}

bool
web_request_read(const char *path, struct web_request *out)
{
    static const char *const named[] = {[WEB_FILE] = "/wado",
                                        [WEB_ZIP] = "/study.zip",
                                        [WEB_VIEWER] = "/viewer",
                                        [WEB_OHIF] = "/ohif.json"};
    *out = (struct web_request){.file = -1};
    if (strspn(path, "0123456789abcdef") != sizeof out->handle - 1) {
        return false;
    }

    memcpy(out->handle, path, sizeof out->handle - 1);
    path += sizeof out->handle - 1;
    for (out->resource = WEB_FILE; out->resource <= WEB_OHIF; out->resource++) {
        if (strcmp(path, named[out->resource]) == 0) {
            return true;
        }
    }
    return read_levels(path, out);
}
