#include "node/exchange/images/cli/originals.h"

#include "proto/base.h"
#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#include "node/core/home/file_io.h"
#include "node/exchange/images/cli/download.h"
#include "node/exchange/images/headers_io.h"
#include "node/exchange/images/scratch_io.h"

enum { MANIFESTS_MAX = 16, BUSY_TRIES = 300, BUSY_MS = 100 };

static bool
write_part(void *fd, struct view bytes)
{
    return file_put(*(const int *)fd, bytes);
}

/* Request an instance from the issuer and append it to `fd`, retrying for a while if it is busy
 * and has sent nothing.  Instance 0 means the manifest.  A non-zero `headers` requests up to
 * that many headers instead. */
static enum images_reason
ask_issuer(const struct originals *originals, size_t instance, size_t headers, int fd)
{
    json_auto_t *args = json_pack("{s:s,s:s,s:s*,s:b,s:I,s:b,s:I}", "do", "original", "door",
                                  originals->handle, "network", originals->network,
                                  "default_network", true, "instance", (json_int_t)instance,
                                  "manifest", instance == 0, "headers", (json_int_t)headers);
    const struct call call = {.command = "images", .args = args};
    const off_t begin = lseek(fd, 0, SEEK_CUR);
    for (int tries = 0; args != NULL && tries < BUSY_TRIES; tries++) {
        struct download download = {.write = write_part, .target = &fd};
        const enum images_reason why = download_call(&download, originals->control, &call);
        if (why != IMAGES_BUSY || lseek(fd, 0, SEEK_CUR) != begin) {
            return why;
        }
        (void)poll(NULL, 0, BUSY_MS);
    }
    return IMAGES_BUSY;
}

enum images_reason
originals_fetch(const void *originals, size_t instance, int fd)
{
    return ask_issuer(originals, instance, 0, fd);
}

/* Call ask_issuer and parse the answer into *out.  Returns IMAGES_OLD if the answer is too
 * large or is not JSON. */
static enum images_reason
fetch_json(const struct originals *originals, size_t instance, size_t headers, json_t **out)
{
    FILE *file = scratch_file();
    *out = NULL;
    if (file == NULL) {
        return IMAGES_BUSY;
    }
    const enum images_reason why = ask_issuer(originals, instance, headers, fileno(file));
    const bool fits = lseek(fileno(file), 0, SEEK_END) <= IMAGES_MANIFEST_BYTES_MAX;
    if (why == IMAGES_SHOWN && fits && fseek(file, 0, SEEK_SET) == 0) {
        *out = json_loadf(file, 0, NULL);
    }
    (void)fclose(file);
    return why == IMAGES_SHOWN && *out == NULL ? IMAGES_OLD : why;
}

enum images_reason
originals_headers(struct originals *originals, size_t first, size_t most, json_t **out)
{
    const enum images_reason why =
        originals->sends_headers ? fetch_json(originals, first, most, out) : IMAGES_OLD;
    if (why != IMAGES_OLD) {
        return why;
    }
    originals->sends_headers = false;
    return headers_read(originals_fetch, originals, first, most, out);
}

/* Ask the local daemon whether it still accepts the access handle.  Expiry is not checked. */
static enum images_reason
check_handle(const struct originals *originals)
{
    json_auto_t *args =
        json_pack("{s:s,s:s,s:s*,s:b,s:b}", "do", "original", "door", originals->handle,
                  "network", originals->network, "default_network", true, "check", true);
    struct download download = {0};
    if (args == NULL) {
        return IMAGES_BUSY;
    }
    return download_call(&download, originals->control,
                         &(struct call){.command = "images", .args = args});
}

enum images_reason
originals_manifest(const struct originals *originals, bool fresh, json_t **out)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static json_t *known; /* maps access handles to cached manifests, the oldest first */
    pthread_mutex_lock(&lock);
    *out = fresh ? NULL : json_incref(json_object_get(known, originals->handle));
    pthread_mutex_unlock(&lock);
    if (*out != NULL) {
        const enum images_reason why = check_handle(originals);
        if (why != IMAGES_SHOWN) {
            json_decref(*out);
            *out = NULL;
        }
        return why;
    }

    const enum images_reason why = fetch_json(originals, 0, 0, out);
    if (why != IMAGES_SHOWN) {
        return why;
    }

    pthread_mutex_lock(&lock);
    if (known == NULL) {
        known = json_object();
    } else if (json_object_size(known) == MANIFESTS_MAX) {
        json_object_del(known, json_object_iter_key(json_object_iter(known)));
    }

    json_object_set(known, originals->handle, *out);
    pthread_mutex_unlock(&lock);
    return IMAGES_SHOWN;
}
