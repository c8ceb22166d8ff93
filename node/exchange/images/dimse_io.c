#include "node/exchange/images/dimse_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/core/home/file_io.h"
#include "node/exchange/images/dicom.h"
#include "node/exchange/images/scratch_io.h"

#define NAME "A-Za-z0-9_.-"

enum { LOG_BYTES = 16 << 20, LINE_CHARS = 200, BATCH_FILES = 64, ODD_FILES_MAX = 4 };

static bool
read_port(const char *text, unsigned *out)
{
    *out = (unsigned)strtoul(text, NULL, 10);
    return *out > 0 && *out <= UINT16_MAX;
}

bool
dimse_parse(const char *url, struct dimse_peer *peer)
{
    static const char scheme[] = "dicom://";
    char port[6];
    int used = 0;
    *peer = (struct dimse_peer){.calling = "HUREN"};
    if (strncmp(url, scheme, sizeof scheme - 1) != 0) {
        return false;
    }

    url += sizeof scheme - 1;
    if (strchr(url, '@') != NULL) {
        if (sscanf(url, "%16[" NAME "]%n", peer->calling, &used) != 1) {
            return false;
        }
        url += used;
        if (sscanf(url, ":%5[0-9]%n", port, &used) == 1 && read_port(port, &peer->own_port)) {
            url += used;
        }
        if (*url++ != '@') {
            return false;
        }
    }

    int parts = sscanf(url, "%253[" NAME "]:%5[0-9]/%16[" NAME "]%n", peer->host, port,
                       peer->called, &used);
    return parts == 3 && url[used] == '\0' && read_port(port, &peer->port) &&
           peer->host[0] != '-' && peer->called[0] != '-' && peer->calling[0] != '-';
}

static void
begin(struct dcmtk_command *command, const char *words, const struct dimse_peer *peer)
{
    command->grant.network = true;
    dcmtk_add_words(command, words);
    dcmtk_add_words(command, "-to 5 -ta 20 -td 120 -aet");
    dcmtk_add(command, "%s", peer->calling);
    dcmtk_add_words(command, "-aec");
    dcmtk_add(command, "%s", peer->called);
    dcmtk_add(command, "%s", peer->host);
    dcmtk_add(command, "%u", peer->port);
}

/* Keep the program's last error or final response for the operator. */
static void
note_trouble(struct http *http, struct view log)
{
    char text[LINE_CHARS];
    struct view line;
    while (text_next_line(&log, &line)) {
        if (text_begins(line, "E: ") || text_begins(line, "F: ") ||
            text_begins(line, "I: Received Final")) {
            text_show((struct view){line.bytes + 3, line.count - 3}, text, sizeof text);
            http_blame(http, text);
        }
    }
}

/* Run a network program of dcmtk.  It succeeds if it exits with 0 and its log contains one of
 * the "|"-separated texts in `sign`.  An empty `sign` matches any log. */
static enum images_reason
run(struct http *http, struct dcmtk_command *command, const int files[], size_t count,
    const char *sign)
{
    struct dcmtk_output out = {.most = LOG_BYTES, .log = true};
    int code = dcmtk_run(command, files, count, &out);
    const char *log = (const char *)out.bytes;
    enum images_reason why = IMAGES_BROKEN;
    if (code == 0 && (sign[0] == '\0' || text_has_any(text_view(log), sign))) {
        why = IMAGES_SHOWN;
    } else if (strstr(log, "Association Rejected") != NULL) {
        why = IMAGES_DENIED;
    } else if (strstr(log, "TCP Init") != NULL || strstr(log, "imeout") != NULL) {
        why = IMAGES_SILENT;
    }

    http_blame(http, code == DCMTK_ABSENT ? "DIMSE needs the package dcmtk: install it" : "");
    note_trouble(http, (struct view){out.bytes, out.count});
    free(out.bytes);
    return why;
}

enum images_reason
dimse_echo(const struct dimse_peer *peer, struct http *http)
{
    struct dcmtk_command command = {0};
    begin(&command, "echoscu -v", peer);
    return run(http, &command, NULL, 0, "Echo Response (Success");
}

/* Only one association stores at a time, because dcmqrscp 3.6.7 can give the instances of two
 * concurrent ones the same file name.  It then loses one instance, or corrupts its index. */
enum images_reason
dimse_store(const struct dimse_peer *peer, struct http *http, const int files[], size_t count)
{
    static pthread_mutex_t association = PTHREAD_MUTEX_INITIALIZER;
    struct dcmtk_command command = {0};
    begin(&command, "dcmsend -nh -nuc", peer);
    pthread_mutex_lock(&association);
    enum images_reason why = run(http, &command, files, count, "");
    pthread_mutex_unlock(&association);
    return why;
}

enum images_reason
dimse_find(const struct dimse_peer *peer, struct http *http, struct dcmtk_command *keys,
           size_t most, json_t **found)
{
    char folder[SCRATCH_PATH_CHARS] = "";
    struct dcmtk_command command = {.failed = !scratch_folder(folder),
                                    .grant = {folder, .writes = true}};
    begin(&command, "findscu -v -sr -S -X", peer);
    dcmtk_add_words(&command, "-od");
    dcmtk_add(&command, "%s", folder);
    for (size_t i = 0; i < keys->count; i++) {
        dcmtk_add(&command, "%s", keys->argv[i]);
    }

    dcmtk_free(keys);
    if (most > 0) {
        dcmtk_add_words(&command, "--cancel");
        dcmtk_add(&command, "%zu", most);
    }

    /* findscu exits with 0 after a refused query, too. */
    enum images_reason why =
        run(http, &command, NULL, 0,
            most > 0 ? "Final Find Response (Success|Final Find Response (Cancel"
                     : "Final Find Response (Success");
    *found = why == IMAGES_SHOWN ? dcmtk_read(folder, NULL, 0) : NULL;
    scratch_remove(folder);
    return why == IMAGES_SHOWN && *found == NULL ? IMAGES_BROKEN : why;
}

bool
dimse_copy(int from, uint64_t offset, uint64_t bytes, int to)
{
    uint8_t block[65536];
    for (uint64_t done = 0; done < bytes;) {
        size_t wanted = bytes - done < sizeof block ? (size_t)(bytes - done) : sizeof block;
        ssize_t got = pread(from, block, wanted, (off_t)(offset + done));
        if (got <= 0 || !file_put(to, (struct view){block, (size_t)got})) {
            return false;
        }
        done += (uint64_t)got;
    }
    return true;
}

/* Move the wanted files of a folder into the cache, and return how many they are. */
static size_t
take_files(const char *folder, json_t *wanted, int cache)
{
    /* Threads that load different series append to the same cache file. */
    static pthread_mutex_t appending = PTHREAD_MUTEX_INITIALIZER;
    json_auto_t *all = dcmtk_read(folder, NULL, 0);
    size_t taken = 0;
    JSON_EACH (data_set, all) {
        struct stat file;
        const char *uid = dicom_text(data_set, TAG_INSTANCE);

        /* dcmdump's output is not trusted, so use only the last component of the path in it. */
        const char *name = strrchr(json_text(data_set, "file"), '/');
        char path[SCRATCH_PATH_CHARS + NAME_MAX + 1];
        snprintf(path, sizeof path, "%s%s", folder, name == NULL ? "/" : name);
        pthread_mutex_lock(&appending);
        off_t offset = lseek(cache, 0, SEEK_END);
        int fd =
            json_is_null(json_object_get(wanted, uid)) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
        if (fd >= 0 && fstat(fd, &file) == 0 &&
            dimse_copy(fd, 0, (uint64_t)file.st_size, cache)) {
            json_set_number(data_set, "offset", offset);
            json_set_number(data_set, "bytes", file.st_size);
            json_object_set(wanted, uid, data_set);
            taken++;
            (void)unlink(path);
        }
        pthread_mutex_unlock(&appending);
        if (fd >= 0) {
            (void)close(fd);
        }
    }
    return taken;
}

struct retrieval {
    const struct dimse_peer *peer;
    struct http *http;
    const char *study, *series;
    json_t *wanted;
    int cache;
    size_t left;
    /* IMAGES_SHOWN until the PACS fails to answer or rejects the node, which ends the
     * retrieval. */
    enum images_reason why;
};

static bool
goes_on(const struct retrieval *retrieval)
{
    return retrieval->left > 0 && retrieval->why == IMAGES_SHOWN;
}

/* Make one C-MOVE or C-GET request for the UIDs in `instances`, or for the whole series if that
 * is NULL.  Returns whether a wanted file arrived. */
static bool
request(struct retrieval *retrieval, const char *program, const char *instances)
{
    static pthread_mutex_t own_port = PTHREAD_MUTEX_INITIALIZER;
    const bool moves = retrieval->peer->own_port != 0;
    char folder[SCRATCH_PATH_CHARS];
    struct dcmtk_command command = {.failed = !scratch_folder(folder),
                                    .grant = {folder, .writes = true}};
    begin(&command, program, retrieval->peer);
    dcmtk_add_words(&command, instances == NULL ? "-S -k 0008,0052=SERIES -k"
                                                : "-S -k 0008,0052=IMAGE -k");
    dcmtk_add(&command, "0020,000d=%s", retrieval->study);
    dcmtk_add_words(&command, "-k");
    dcmtk_add(&command, "0020,000e=%s", retrieval->series);
    if (instances != NULL) {
        dcmtk_add_words(&command, "-k");
        dcmtk_add(&command, "0008,0018=%s", instances);
    }

    dcmtk_add_words(&command, "-od");
    dcmtk_add(&command, "%s", folder);
    if (moves) {
        dcmtk_add_words(&command, "--port");
        dcmtk_add(&command, "%u", retrieval->peer->own_port);
        pthread_mutex_lock(&own_port);
    }

    const enum images_reason why = run(retrieval->http, &command, NULL, 0, "");
    if (moves) {
        pthread_mutex_unlock(&own_port);
    }

    /* Go on after a failed transfer; the caller sees in `wanted` which files are missing. */
    retrieval->why = why == IMAGES_BROKEN ? IMAGES_SHOWN : why;
    const size_t taken = take_files(folder, retrieval->wanted, retrieval->cache);
    retrieval->left -= taken;
    scratch_remove(folder);
    return taken > 0;
}

/* Request the missing files, `size` at a time.  Give up after `failures` requests that brought
 * no file. */
static void
request_in_batches(struct retrieval *retrieval, const char *program, size_t size,
                   unsigned failures)
{
    void *next = json_object_iter(retrieval->wanted);
    while (next != NULL && failures > 0 && goes_on(retrieval)) {
        char list[BATCH_FILES * (UID_CHARS_MAX + 1) + 1];
        size_t used = 0;
        for (size_t count = 0; next != NULL && count < size;
             next = json_object_iter_next(retrieval->wanted, next)) {
            if (json_is_null(json_object_iter_value(next))) {
                used += (size_t)snprintf(list + used, sizeof list - used, "\\%.64s",
                                         json_object_iter_key(next));
                count++;
            }
        }
        failures -= used > 0 && !request(retrieval, program, list + 1);
    }
}

enum images_reason
dimse_retrieve(const struct dimse_peer *peer, struct http *http, const char *study,
               const char *series, const char *instance, json_t *wanted, int cache)
{
    /* Try each compression in turn: getscu offers one at a time, and not every PACS
     * decompresses. */
    static const char *const getters[] = {
        "getscu",     "getscu +xs", "getscu +xv", "getscu +xt", "getscu +xy",
        "getscu +xw", "getscu +xr", "getscu +xx", "getscu +xu", NULL};
    static const char *const movers[] = {"movescu +xa", NULL};
    const bool moves = peer->own_port != 0;
    const char *const *programs = moves ? movers : getters;
    const size_t count = json_object_size(wanted);
    struct retrieval retrieval = {peer,   http,  study, series,
                                  wanted, cache, count, IMAGES_SHOWN};

    /* Move a long series in batches, so that other threads can use the only C-MOVE port in
     * between. */
    if (moves && count > BATCH_FILES) {
        request_in_batches(&retrieval, programs[0], BATCH_FILES, 1);
    }

    for (size_t i = 0; programs[i] != NULL && goes_on(&retrieval); i++) {
        (void)request(&retrieval, programs[i], instance);
    }

    /* Request missing files singly: some PACS abort a series at the first file that they cannot
     * send. */
    if (count > 1) {
        request_in_batches(&retrieval, programs[0], 1, ODD_FILES_MAX);
    }
    if (retrieval.left == count && count > 0 && http_trouble(http)[0] == '\0') {
        http_blame(http, moves
                             ? "the PACS sent no file"
                             : "the PACS sent no file; C-GET often fails on compressed images, "
                               "so use C-MOVE");
    }
    return retrieval.why;
}
