#define _DEFAULT_SOURCE /* for statvfs and the dirent types */
#include "node/exchange/bundle/cli/stick.h"

#include "proto/base.h"
#include <dirent.h>
#include <sodium.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "node/core/attachments/vault_io.h"
#include "node/exchange/bundle/cli/bundle.h"
#include "node/exchange/images/cli/connect.h"
#include "node/exchange/images/cli/parcel.h"
#include "node/exchange/images/scratch_io.h"
#include "proto/day.h"
#include "proto/frame.h"

enum {
    FOLDERS_DEEP = 4,
    KEPT_DAYS = 90,
    LIST_BYTES_MAX = FRAME_BYTES_MAX + FRAME_LENGTH_BYTES
};

/* ---- calls to the daemon ---- */

/* Make an RPC, taking ownership of `args`.  If it returns CLI_TROUBLE, the error has been
 * printed. */
static int
ask(struct cli *cli, struct caller *caller, const char *name, json_t *args, struct view blob,
    struct bundle_answer *told)
{
    int code = bundle_call(caller, name, args, &blob, blob.count > 0, told);
    return code == CLI_TROUBLE ? bundle_say_why(cli, told, code) : code;
}

/* ---- folders ----------------------------------------------------------------------------- */

/* Give each entry of a folder to `each`, as a path, unless its name begins with a dot. */
static void
walk(const char *folder, void (*each)(void *ctx, const char *path, const char *name), void *ctx)
{
    char path[HOME_IO_PATH_CHARS];
    const struct dirent *entry;
    DIR *dir = opendir(folder);
    if (dir == NULL) {
        return;
    }
    while ((entry = readdir(dir)) != NULL) {
        if (entry->d_name[0] != '.' && home_io_path(folder, entry->d_name, path) == STATUS_OK) {
            each(ctx, path, entry->d_name);
        }
    }
    (void)closedir(dir);
}

static void
remove_file(void *ctx, const char *path, const char *name)
{
    (void)ctx, (void)name;
    (void)unlink(path);
}

/* Delete an image package.  Its signed list goes first, because the other files are invalid
 * without it. */
static void
remove_parcel(const char *folder)
{
    char list[HOME_IO_PATH_CHARS];
    if (home_io_path(folder, PARCEL_LIST, list) == STATUS_OK) {
        (void)unlink(list);
    }
    walk(folder, remove_file, NULL);
    (void)rmdir(folder);
}

/* Return the free space in `folder`, or 0 if it is unknown.  Unless `block` is NULL, set it to
 * the file system's block size, which is 32 KiB on large USB drives. */
static uint64_t
free_bytes(const char *folder, uint64_t *block)
{
    struct statvfs disk;
    bool known = statvfs(folder, &disk) == 0;
    if (block != NULL) {
        *block = known ? disk.f_frsize : 0;
    }
    return known ? (uint64_t)disk.f_bavail * disk.f_frsize : 0;
}

static void
progress(struct cli *cli, const char *name, size_t done, size_t total, int64_t *shown_s)
{
    int64_t now_s = (int64_t)time(NULL);
    if (now_s > *shown_s && isatty(fileno(cli->progress)) == 1) {
        *shown_s = now_s;
        fprintf(cli->progress, "\r\033[K");
        fprintf(cli->progress, _("images, %s: %zu of %zu"), name, done, total);
        fflush(cli->progress);
    }
}

/* ---- writing ----------------------------------------------------------------------------- */

/* The images of one result that another hospital asked for. */
struct packing {
    struct cli *cli;
    struct archive *archive; /* the PACS, or NULL if this hospital has connected none */
    struct http *http;
    const json_t *wanted; /* the request: {to, leaf, id, secret, question or reason} */
    json_t *list;         /* the study and its series, as archive_list returns them */
    struct parcel parcel;
    size_t total;
    int64_t shown_s;
    char error[FILE_ERROR_CHARS];
};

static const json_t *
series_at(const struct packing *packing, size_t index)
{
    return json_array_get(json_object_get(packing->list, "series"), index);
}

/* Return whether file `number` from an earlier attempt still holds the right DICOM instance,
 * since the study may have changed. */
static bool
is_instance(struct packing *packing, uint32_t number)
{
    size_t place = number - 1, series_index = 0;
    while (series_at(packing, series_index) != NULL &&
           place >= json_array_size(
                        json_object_get(series_at(packing, series_index), "instances"))) {
        place -=
            json_array_size(json_object_get(series_at(packing, series_index++), "instances"));
    }

    const json_t *uid =
        json_array_get(json_object_get(series_at(packing, series_index), "instances"), place);
    FILE *file = scratch_file();
    json_auto_t *data_set = file != NULL &&
                                    parcel_open(&packing->parcel, number, file, NULL,
                                                packing->error) == STATUS_OK &&
                                    fflush(file) == 0
                                ? dcmtk_read_one(fileno(file))
                                : NULL;
    bool is = json_equal(json_array_get(dicom_values(data_set, TAG_INSTANCE), 0), uid);
    if (file != NULL) {
        (void)fclose(file);
    }
    return is;
}

/* Write DICOM instance `number` to the package, unless an earlier attempt has done so. */
static enum images_reason
pack_one(struct packing *packing, uint32_t number)
{
    if (parcel_bytes(&packing->parcel, number) > 0 && is_instance(packing, number)) {
        return IMAGES_SHOWN;
    }

    FILE *file = scratch_file();
    json_auto_t *question = json_copy(json_object_get(packing->wanted, "question"));
    json_set_number(question, "instance", number);
    enum images_reason why = file == NULL ? IMAGES_NOT_LOGGED
                                          : archive_original(packing->archive, packing->http,
                                                             question, fileno(file));
    if (why == IMAGES_SHOWN &&
        parcel_seal(&packing->parcel, number, file, packing->error) != STATUS_OK) {
        why = IMAGES_NOT_LOGGED;
    }
    if (file != NULL) {
        (void)fclose(file);
    }

    return why;
}

/* Write the first image of each series and estimate the total size from them, so that a USB
 * drive that is too small is reported early. */
static enum images_reason
pack_first(struct packing *packing)
{
    uint32_t number = 1;
    uint64_t wanted = 0, there = 0, block;
    (void)free_bytes(packing->parcel.folder, &block);
    enum images_reason why = IMAGES_SHOWN;
    for (size_t i = 0; why == IMAGES_SHOWN && series_at(packing, i) != NULL; i++) {
        size_t count = json_array_size(json_object_get(series_at(packing, i), "frames"));
        why = count == 0 ? IMAGES_SHOWN : pack_one(packing, number);
        wanted += count * (parcel_bytes(&packing->parcel, number) + block / 2);
        for (size_t k = 0; k < count; k++) {
            there += parcel_bytes(&packing->parcel, number++);
        }
    }

    packing->total = number - 1;
    const uint64_t left = free_bytes(packing->parcel.folder, NULL);
    if (why == IMAGES_SHOWN && wanted > there && wanted - there > left) {
        snprintf(packing->error, sizeof packing->error,
                 _("they need %" PRIu64 " MB, and there is room for %" PRIu64
                   " MB: take a larger USB drive, or make room"),
                 wanted / 1000000 + 1, (left + there) / 1000000);
        why = IMAGES_NOT_LOGGED;
        remove_parcel(packing->parcel.folder);
    }
    return why;
}

static enum images_reason
pack_all(struct packing *packing)
{
    uint32_t number = 1;
    enum images_reason why = pack_first(packing);
    for (; why == IMAGES_SHOWN && number <= packing->total; number++) {
        progress(packing->cli, json_text(packing->wanted, "to"), number, packing->total,
                 &packing->shown_s);
        why = pack_one(packing, number);
    }

    sync(); /* Flush, then read every image back, because USB drives can lose data. */
    for (number = 1; why == IMAGES_SHOWN && number <= packing->total; number++) {
        if (parcel_open(&packing->parcel, number, NULL, NULL, packing->error) != STATUS_OK) {
            snprintf(packing->error, sizeof packing->error, "%s",
                     _("what was written cannot be read back: use another USB drive"));
            why = IMAGES_NOT_LOGGED;
        }
    }

    bundle_progress_end(packing->cli, &packing->shown_s);
    return why;
}

static size_t
attachment_count(const json_t *object)
{
    const size_t count = json_array_size(json_object_get(object, "attachments"));
    return count < ATTACHMENTS_MAX ? count : ATTACHMENTS_MAX;
}

static int
pack_attachments(struct packing *packing, struct caller *caller, const char *network)
{
    int code = CLI_YES;
    for (size_t i = 0; code == CLI_YES && i < attachment_count(packing->wanted); i++) {
        struct bundle_answer answer;
        char path[HOME_IO_PATH_CHARS];
        json_t *args =
            json_pack("{s:s,s:O,s:O,s:O}", "network", network, "to",
                      json_object_get(packing->wanted, "to"), "leaf",
                      json_object_get(packing->wanted, "leaf"), "sha256",
                      json_array_get(json_object_get(packing->wanted, "attachments"), i));
        code = ask(packing->cli, caller, "images-pack", args, (struct view){NULL, 0}, &answer);
        if (code == CLI_YES &&
            (vault_parcel_path(packing->parcel.folder, i + 1, path) != STATUS_OK ||
             file_write(path, (struct view){answer.first.bytes, answer.first.count}, 0644, true,
                        packing->error) != STATUS_OK)) {
            code = cli_error(packing->cli, CLI_TROUBLE, "%s", packing->error);
        }
        bundle_answer_free(&answer);
    }
    return code;
}

/* Have the daemon log and sign the package's list, write that list to the drive, and tell the
 * daemon that the package is complete. */
static int
pack_list(struct packing *packing, struct caller *caller, const char *network,
          enum images_reason why)
{
    struct bundle_answer answer;
    char path[HOME_IO_PATH_CHARS];
    json_t *series = json_object_get(packing->list, "series");
    json_t *args = json_pack(
        "{s:s,s:O,s:O,s:s}", "network", network, "to", json_object_get(packing->wanted, "to"),
        "leaf", json_object_get(packing->wanted, "leaf"), "reason", images_reason_name(why));
    if (why == IMAGES_SHOWN) {
        /* Drop the instance UIDs, for which the list file has no room. */
        JSON_EACH (one, series) {
            json_object_del(one, "instances");
        }
        json_object_set(args, "series", series);
        json_object_set(args, "study", json_object_get(packing->list, "study"));
    }

    json_object_set(args, "attachments", json_object_get(packing->wanted, "attachments"));
    json_auto_t *done = json_copy(args);
    json_set_flag(done, "done", true);
    int code = ask(packing->cli, caller, "images-pack", args, (struct view){NULL, 0}, &answer);
    if (code == CLI_YES && answer.first.bytes != NULL) {
        bool good = home_io_path(packing->parcel.folder, PARCEL_LIST, path) == STATUS_OK &&
                    file_write(path, (struct view){answer.first.bytes, answer.first.count},
                               0644, true, packing->error) == STATUS_OK;
        code = good ? CLI_YES : cli_error(packing->cli, CLI_TROUBLE, "%s", packing->error);
    }

    bundle_answer_free(&answer);
    if (code == CLI_YES) {
        code = ask(packing->cli, caller, "images-pack", json_incref(done),
                   (struct view){NULL, 0}, &answer);
        bundle_answer_free(&answer);
    }
    return code;
}

/* Return whether a failure is temporary, so that the next USB drive retries.  Other failures
 * are reported to the requesting hospital. */
static bool
may_pass(enum images_reason why)
{
    return why == IMAGES_SILENT || why == IMAGES_BUSY || why == IMAGES_DENIED ||
           why == IMAGES_BROKEN || why == IMAGES_NOT_LOGGED;
}

static void
say_packed(struct packing *packing, enum images_reason why)
{
    const char *to = json_text(packing->wanted, "to");
    struct cli *cli = packing->cli;
    if (cli->json) {
        cli_answer_new(cli,
                       json_pack("{s:s,s:s,s:I,s:s}", "images_for", to, "folder",
                                 packing->parcel.folder, "images", (json_int_t)packing->total,
                                 "reason", images_reason_name(why)));
    } else if (why == IMAGES_SHOWN) {
        cli_print(cli, _("%s: %zu images for %s\n"), packing->parcel.folder, packing->total,
                  to);
    } else if (attachment_count(packing->wanted) == 0) {
        cli_print(cli, _("%s asked for images that cannot be given, and is told why\n"), to);
    }

    if (attachment_count(packing->wanted) > 0) {
        cli_print(cli, "%s: %zu attachments for %s\n", packing->parcel.folder,
                  attachment_count(packing->wanted), to);
    }
}

/* An archive_ask_fn.  Without a daemon, `caller` holds the data directory's lock, so a second
 * caller would get no answer. */
static json_t *
ask_own(void *caller, json_t *args)
{
    struct bundle_answer answer;
    (void)bundle_call(caller, "images-own", args, NULL, 0, &answer);
    json_t *own = json_incref(answer.data);
    bundle_answer_free(&answer);
    return own;
}

static int
pack_wanted(struct packing *packing, struct caller *caller, const char *folder,
            const json_t *told)
{
    char name[NETWORK_CHARS_MAX + INSTITUTION_CHARS_MAX + 40];
    const char *network = json_text(told, "network"),
               *hex = json_text(packing->wanted, "secret");
    const json_t *question = json_object_get(packing->wanted, "question");
    enum images_reason why = images_reason_find(json_text(packing->wanted, "reason"));
    snprintf(name, sizeof name, "%s.%s" PARCEL_MARK "%.8s", network, json_text(told, "maker"),
             json_text(packing->wanted, "id"));
    if (home_io_path(folder, name, packing->parcel.folder) != STATUS_OK ||
        sodium_hex2bin(packing->parcel.secret, KEY_BYTES, hex, strlen(hex), NULL, NULL, NULL) !=
            0 ||
        (mkdir(packing->parcel.folder, 0755) != 0 && errno != EEXIST)) {
        return cli_error(packing->cli, CLI_TROUBLE, "write %s: %s", packing->parcel.folder,
                         strerror(errno));
    }

    if (packing->archive != NULL) {
        archive_consult(packing->archive, ask_own, caller);
    }
    if (question != NULL) {
        why = packing->archive == NULL ? IMAGES_NO_ARCHIVE
                                       : archive_list(packing->archive, packing->http, question,
                                                      false, &packing->list);
        why = why == IMAGES_SHOWN ? pack_all(packing) : why;
    }

    int code = CLI_YES;
    if (may_pass(why)) { /* The request stays open for the next USB drive. */
        (void)rmdir(packing->parcel.folder);
        code =
            cli_error(packing->cli, CLI_NO, "the images for %s do not travel yet: %s",
                      json_text(packing->wanted, "to"),
                      packing->error[0] != '\0' ? packing->error : http_trouble(packing->http));
    } else if ((code = pack_attachments(packing, caller, network)) == CLI_YES &&
               (code = pack_list(packing, caller, network, why)) == CLI_YES) {
        say_packed(packing, why);
        long long missing = json_number(json_object_get(packing->list, "study"), "missing");
        if (why == IMAGES_SHOWN && missing > 0) {
            code = cli_error(
                packing->cli, CLI_NO,
                "the images for %s are incomplete: the PACS did not deliver %lld files",
                json_text(packing->wanted, "to"), missing);
        }
    }

    json_decref(packing->list);
    packing->list = NULL;
    return code;
}

int
images_pack(struct cli *cli, const char *folder, const char *network, const char *for_whom)
{
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct bundle_answer answer;
    if (config_load(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    struct caller *caller = caller_open(cli);
    int worst = ask(cli, caller, "images-wanted",
                    json_pack("{s:s}", "network", network == NULL ? "" : network),
                    (struct view){NULL, 0}, &answer);
    const json_t *list = json_object_get(answer.data, "list");
    struct packing packing = {.cli = cli,
                              .http = json_array_size(list) > 0 ? http_open() : NULL};
    if (packing.http == NULL && json_array_size(list) > 0) {
        worst = cli_error(cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    }

    packing.archive = packing.http == NULL ? NULL : images_connect(cli->home, config);
    for (size_t i = 0; packing.http != NULL && i < json_array_size(list); i++) {
        packing.wanted = json_array_get(list, i);
        packing.error[0] = '\0';
        packing.total = 0;
        if (for_whom == NULL ||
            text_lists(text_view(for_whom), text_view(json_text(packing.wanted, "to")))) {
            int code = pack_wanted(&packing, caller, folder, answer.data);
            worst = code > worst ? code : worst;
        }
    }

    sodium_memzero(&packing.parcel, sizeof packing.parcel);
    archive_close(packing.archive);
    http_close(packing.http);
    bundle_answer_free(&answer);
    config_free(config);
    caller_close(caller);
    return worst;
}

/* ---- reading images from the drive ---- */

/* The state of a search through a drive's folders for images that are addressed to this
 * node. */
struct taking {
    struct cli *cli;
    /* The substring that marks the folder names of packages which this node wrote. */
    char ours[INSTITUTION_CHARS_MAX + 16];
    struct caller *caller;
    bool clears;
    unsigned deep;
    int code;
    size_t total;
    int64_t shown_s;
};

/* Copy a package's images to the folder `to`, skipping those that are already intact there. */
static int
copy_images(struct taking *taking, const struct parcel *from, const char *to, const char *name)
{
    char error[FILE_ERROR_CHARS] = "";
    struct parcel here = *from;
    uint64_t wanted = 0, left = free_bytes(to, NULL);
    enum status st = STATUS_OK;
    uint32_t number = 1;
    snprintf(here.folder, sizeof here.folder, "%s", to);
    for (uint32_t i = 1; i <= taking->total; i++) {
        uint64_t bytes = parcel_bytes(from, i);
        wanted += parcel_bytes(&here, i) == bytes ? 0 : bytes;
    }
    if (wanted > left) {
        return cli_error(taking->cli, CLI_TROUBLE,
                         "keep the USB drive: the images of %s need %" PRIu64
                         " MB here, and there is room for %" PRIu64 " MB",
                         name, wanted / 1000000 + 1, left / 1000000);
    }

    for (; st == STATUS_OK && number <= taking->total; number++) {
        progress(taking->cli, name, number, taking->total, &taking->shown_s);
        if (parcel_open(&here, number, NULL, NULL, error) != STATUS_OK) {
            st = parcel_open(from, number, NULL, to, error);
        }
    }

    bundle_progress_end(taking->cli, &taking->shown_s);
    sodium_memzero(&here, sizeof here);
    if (st == STATUS_NOT_FOUND || st == STATUS_CORRUPT) {
        return cli_error(
            taking->cli, CLI_NO,
            "image %u of %zu from %s is missing or damaged on this USB drive: ask for "
            "them again",
            (unsigned)number - 1, taking->total, name);
    }

    return st == STATUS_OK ? CLI_YES
                           : cli_error(taking->cli, CLI_TROUBLE, "%s",
                                       error[0] == '\0' ? status_text(st) : error);
}

static int
copy_attachments(struct taking *taking, const char *from, const char *to, const json_t *told)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS] = "";
    for (size_t place = 1; place <= attachment_count(told); place++) {
        uint8_t *bytes = NULL;
        size_t count = 0;
        enum status st = vault_parcel_path(from, place, path);
        THEN(st, file_read(path, VAULT_FILE_BYTES_MAX, &bytes, &count, error));
        const bool intact = st == STATUS_OK && vault_is_intact((struct view){bytes, count});
        THEN(st, intact ? vault_parcel_path(to, place, path) : STATUS_CORRUPT);
        THEN(st, file_write(path, (struct view){bytes, count}, 0600, true, error));
        free(bytes);
        if (!intact) {
            return cli_error(taking->cli, CLI_NO,
                             "an attachment from %s is missing or damaged on this USB drive: "
                             "request it again",
                             json_text(told, "name"));
        }
        if (st != STATUS_OK) {
            return cli_error(taking->cli, CLI_TROUBLE, "%s", error);
        }
    }

    if (attachment_count(told) > 0) {
        cli_print(taking->cli, "%s: %zu attachments arrived; they open from the result\n",
                  json_text(told, "name"), attachment_count(told));
    }
    return CLI_YES;
}

/* Copy a package into HOME/images.  `told` is the daemon's answer after it checked the
 * package's `list`. */
static int
take_parcel(struct taking *taking, const char *folder, struct view list, const json_t *told)
{
    struct parcel from;
    char to[HOME_IO_PATH_CHARS], path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS] = "",
                                                           inside[ORIGIN_CHARS_MAX + 32];
    const char *hex = json_text(told, "secret"), *name = json_text(told, "name");
    size_t count = 0;
    uint8_t *known = NULL;
    snprintf(from.folder, sizeof from.folder, "%s", folder);
    snprintf(inside, sizeof inside, "images/%s", json_text(told, "folder"));
    if (sodium_hex2bin(from.secret, KEY_BYTES, hex, strlen(hex), NULL, NULL, NULL) != 0 ||
        home_io_path(taking->cli->home, inside, to) != STATUS_OK ||
        home_io_path(to, PARCEL_LIST, path) != STATUS_OK || !file_make_folders(path)) {
        return cli_error(taking->cli, CLI_TROUBLE, "write %s: %s", to, strerror(errno));
    }

    bool same = file_read_own(path, LIST_BYTES_MAX, &known, &count, error) == STATUS_OK &&
                count == list.count && memcmp(known, list.bytes, count) == 0;
    free(known);
    if (same) {
        return CLI_YES;
    }

    bool shown = json_says(told, "reason", images_reason_name(IMAGES_SHOWN));
    taking->total = shown ? (size_t)json_number(told, "images") : 0;

    /* Remove the list of any earlier package here, whose images may now be overwritten. */
    (void)unlink(path);
    int code = copy_images(taking, &from, to, name);
    code = code == CLI_YES ? copy_attachments(taking, folder, to, told) : code;
    sodium_memzero(&from, sizeof from);
    if (code == CLI_YES && file_write(path, list, 0600, true, error) != STATUS_OK) {
        code = cli_error(taking->cli, CLI_TROUBLE, "%s", error);
    }
    if (code != CLI_YES) {
        return code;
    }

    if (taking->cli->json) {
        cli_answer_new(taking->cli, json_pack("{s:s,s:I,s:O}", "images_of", name, "images",
                                              (json_int_t)taking->total, "reason",
                                              json_object_get(told, "reason")));
    } else if (attachment_count(told) == 0 &&
               json_says(told, "reason", images_reason_name(IMAGES_NO_RESULT))) {
        /* No look-up shows a replaced or withdrawn result, so only this line can say why. */
        cli_print(taking->cli,
                  _("%s no longer gives the result whose images or attachments were asked for; "
                    "if it was corrected, look up the patient and ask for them again\n"),
                  name);
    } else if (shown || attachment_count(told) == 0) {
        cli_print(taking->cli,
                  shown ? _("%s: %zu images came; they open from the result, as if it were "
                            "reached\n")
                        : _("%s cannot give images that were asked for; the result says why\n"),
                  name, taking->total);
    }
    return code;
}

/* Report a package whose writing was interrupted.  Its sender resumes it when it has the drive
 * again. */
static void
say_unfinished(const struct taking *taking, const char *path, const char *name)
{
    if (strstr(name, taking->ours) != NULL) {
        return; /* This node is the sender, and resumes the package itself. */
    }
    if (taking->cli->json) {
        cli_answer_new(taking->cli, json_pack("{s:s}", "images_unfinished", path));
    } else {
        cli_print(
            taking->cli,
            _("%s: these images are not whole yet. Take the USB drive back to the hospital "
              "that writes them, and run \"huren bundle exchange\" there again\n"),
            path);
    }
}

static void
look_at(void *ctx, const char *path, const char *name)
{
    struct taking *taking = ctx;
    struct stat sb;
    char list[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count;
    if (lstat(path, &sb) != 0 || !S_ISDIR(sb.st_mode)) {
        return;
    }
    if (strstr(name, PARCEL_MARK) == NULL) {
        if (taking->deep < FOLDERS_DEEP) {
            taking->deep++;
            walk(path, look_at, taking);
            taking->deep--;
        }
        return;
    }
    if (home_io_path(path, PARCEL_LIST, list) != STATUS_OK || access(list, F_OK) != 0) {
        say_unfinished(taking, path, name);
        return;
    }

    struct bundle_answer told = {.data = NULL};
    enum status st = file_read(list, LIST_BYTES_MAX, &bytes, &count, error);
    int code = st != STATUS_OK ? cli_error(taking->cli, CLI_TROUBLE, "%s", error)
                               : ask(taking->cli, taking->caller, "images-came", json_object(),
                                     (struct view){bytes, count}, &told);
    if (st == STATUS_OK && code == CLI_YES) {
        code = take_parcel(taking, path, (struct view){bytes, count}, told.data);
        if (code == CLI_YES && taking->clears) {
            remove_parcel(path);
        }
    } else if (st == STATUS_OK && code == CLI_NO && json_flag(told.data, "foreign")) {
        code = CLI_YES; /* The package is addressed to another member. */
    } else if (st == STATUS_OK && code == CLI_NO) {
        code = cli_error(taking->cli, CLI_NO, "%s: %s", name, json_text(told.data, "why"));
    }

    taking->code = code > taking->code ? code : taking->code;
    bundle_answer_free(&told);
    free(bytes);
}

/* Delete a received package after KEPT_DAYS, or after one day if it has no list file. */
static void
drop_old(void *ctx, const char *path, const char *name)
{
    struct stat sb;
    char list[HOME_IO_PATH_CHARS];
    (void)ctx, (void)name;
    time_t days = home_io_path(path, PARCEL_LIST, list) == STATUS_OK && stat(list, &sb) == 0
                      ? KEPT_DAYS
                      : 1;
    if (stat(days == 1 ? path : list, &sb) == 0 && sb.st_mtime < time(NULL) - days * DAY_S) {
        remove_parcel(path);
    }
}

int
images_take(struct cli *cli, const char *folder, bool clears)
{
    char here[HOME_IO_PATH_CHARS];
    char error[CONFIG_ERROR_CHARS];
    struct config *config = NULL;
    struct taking taking = {
        .cli = cli, .ours = PARCEL_MARK, .caller = caller_open(cli), .clears = clears};
    if (config_read(cli->home, &config, error, sizeof error) == STATUS_OK) {
        snprintf(taking.ours, sizeof taking.ours, ".%s" PARCEL_MARK, config->institution);
        config_free(config);
    }
    if (home_io_path(cli->home, "images", here) == STATUS_OK) {
        walk(here, drop_old, NULL);
    }

    walk(folder, look_at, &taking);
    caller_close(taking.caller);
    return taking.code;
}
