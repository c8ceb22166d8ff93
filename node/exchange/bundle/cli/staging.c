/* bundle/cli/staging.c: the services behind the drive's page.
 *
 * Two folders in HOME/drive stand in for the drive of each token, and the functions of `bundle
 * exchange` read and write them.  An upload is stored under its number, so no name that a
 * browser sends reaches the file system. */
#include "proto/base.h"

#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/config.h"
#include "node/core/tokens/token.h"
#include "node/exchange/bundle/cli/bundle.h"
#include "node/exchange/bundle/services.h"

enum { KEPT_S = 3600, STAGED_BYTES_MAX = 1000 * 1000 * 1000, PART_BYTES = 16 * 1000 * 1000 };

struct staged {
    char path[FILE_PATH_CHARS_MAX];
};

/* Return the path of a file in the access token's staging folder "in" or "out".  An empty
 * `name` gives the folder itself. */
static struct staged
staged_file(const struct cli *cli, const char *side, const char *name)
{
    struct staged staged;
    snprintf(staged.path, sizeof staged.path, "%s/drive/%s.%s/%s", cli->home, cli->token->id,
             side, name);
    return staged;
}

static struct staged
uploaded_file(const struct cli *cli, size_t number)
{
    char name[32];
    snprintf(name, sizeof name, "%zu.hrb", number);
    return staged_file(cli, "in", name);
}

/* Delete the files matching `pattern` that are at least `age_s` old, and return the total size
 * of the others. */
static uint64_t
sweep(const char *pattern, int64_t age_s)
{
    glob_t found = {0};
    uint64_t bytes = 0;
    const size_t count = glob(pattern, GLOB_NOSORT, NULL, &found) == 0 ? found.gl_pathc : 0;
    for (size_t i = 0; i < count; i++) {
        struct stat sb;
        if (lstat(found.gl_pathv[i], &sb) == 0 && llabs(time(NULL) - sb.st_mtime) < age_s) {
            bytes += (uint64_t)sb.st_size;
        } else {
            (void)unlink(found.gl_pathv[i]);
        }
    }
    globfree(&found);
    return bytes;
}

/* Delete expired staging files, check that there is room for `bytes` more, and create the
 * token's folder. */
static int
prepare(struct cli *cli, const char *side, size_t bytes)
{
    struct staged all, folder = staged_file(cli, side, "");
    snprintf(all.path, sizeof all.path, "%s/drive/*/*", cli->home);
    if (sweep(all.path, KEPT_S) + bytes > STAGED_BYTES_MAX && bytes > 0) {
        return CLI_NO;
    }
    return file_make_folders(folder.path) ? CLI_YES
                                          : cli_error(cli, CLI_TROUBLE, "%s", strerror(errno));
}

/* ---- reading the drive ---- */

int
drive_store(struct cli *cli, uint32_t number, uint32_t offset, struct view piece)
{
    const bool fits = number < DRIVE_FILES_MAX && offset + piece.count <= DRIVE_FILE_BYTES_MAX;
    if (!fits || prepare(cli, "in", piece.count) != CLI_YES) {
        return CLI_NO;
    }
    const int fd = open(uploaded_file(cli, number).path,
                        O_WRONLY | O_CLOEXEC | (offset == 0 ? O_CREAT | O_TRUNC : 0), 0600);
    const bool written = fd >= 0 && lseek(fd, 0, SEEK_END) == offset && file_put(fd, piece);
    return fd >= 0 && close(fd) == 0 && written ? CLI_YES : CLI_NO;
}

/* Return NULL if an uploaded file should be applied, "" if it is for other members, or else why
 * it is unusable.  The command line silently skips such files, but here a clerk has chosen each
 * one and must learn of a mistake. */
static const char *
obstacle_of(const struct cli *cli, const struct config *config, const char *path, int64_t bytes)
{
    char error[FILE_ERROR_CHARS];
    struct bundle_input in;
    struct stat sb;
    if (bytes > DRIVE_FILE_BYTES_MAX) {
        return _("It is larger than 200 MB, so the operator must read it at the server.");
    }
    if (stat(path, &sb) != 0 || sb.st_size != bytes) {
        return _("It was not uploaded completely. Choose it again.");
    }

    const enum status st = bundle_input_open(path, cli->home, &in, error);
    bool of_our_network = false;
    for (size_t i = 0; st == STATUS_OK && i < config->network_count; i++) {
        of_our_network |= strcmp(config->networks[i].name, in.label.network) == 0;
    }

    const bool for_us =
        of_our_network && text_lists(in.label.for_whom, text_view(config->institution));
    bundle_input_close(&in);
    if (st == STATUS_MALFORMED && bytes > 0) {
        return _("It is no exchange file, or its beginning is damaged.");
    }
    if (st != STATUS_OK || for_us) {
        return NULL;
    }
    return of_our_network ? "" : _("It belongs to another network. Is this the wrong drive?");
}

int
drive_read(struct cli *cli, json_t *files, bool *stop)
{
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct staged folder = staged_file(cli, "in", "");
    if (config_read(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    /* Visit every file number, to delete the leftovers of an earlier upload too. */
    for (size_t i = 0; i < DRIVE_FILES_MAX; i++) {
        json_t *file = json_array_get(files, i);
        const struct staged staged = uploaded_file(cli, i);
        const char *obstacle =
            file == NULL ? ""
                         : obstacle_of(cli, config, staged.path, json_number(file, "bytes"));
        if (obstacle != NULL) {
            (void)unlink(staged.path);
        }
        (void)json_set_text(file, "reason",
                            obstacle != NULL ? obstacle : _("It could not be opened here."));
    }

    config_free(config);
    int code = prepare(cli, "in", 0);
    if (code == CLI_YES) {
        code = bundle_apply(cli, (char *[]){folder.path}, 1, NULL, stop);
    }

    JSON_EACH (told, cli->answers) {
        const char *path = json_text(told, "file");
        if (text_begins(text_view(path), folder.path)) {
            const size_t number = strtoul(strrchr(path, '/') + 1, NULL, 10);
            (void)json_object_update(json_array_get(files, number), told);
        }
    }

    (void)sweep(staged_file(cli, "in", "*").path, 0);
    return code;
}

/* ---- writing the drive ---- */

/* Give the new files fixed names and list them in `names`.  They then overwrite our older files
 * on the drive, which a browser cannot delete. */
static int
name_files(struct cli *cli, const char *folder, json_t *names)
{
    struct bundle_found *list;
    size_t count;
    int code = bundle_find(cli, folder, false, &list, &count);
    for (size_t i = 0; code == CLI_YES && i < count; i++) {
        char name[NETWORK_CHARS_MAX + INSTITUTION_CHARS_MAX + 32];
        snprintf(name, sizeof name, "%s.%s.%zu.hrb", list[i].label.network, list[i].label.maker,
                 i + 1);
        if (rename(list[i].path, staged_file(cli, "out", name).path) != 0 ||
            json_array_append_new(names, json_string(name)) != 0) {
            code = cli_error(cli, CLI_TROUBLE, "%s", strerror(errno));
        }
    }
    free(list);
    return code;
}

int
drive_write(struct cli *cli, const json_t *networks, json_t *names)
{
    const struct staged folder = staged_file(cli, "out", "");
    struct bundle_order order = {.part_bytes = PART_BYTES, .output = folder.path};
    (void)sweep(staged_file(cli, "out", "*").path, 0);
    int code = prepare(cli, "out", 0);
    for (size_t i = 0; code != CLI_TROUBLE && (i == 0 || i < json_array_size(networks)); i++) {
        const char *network = json_string_value(json_array_get(networks, i));
        order.network = network != NULL ? network : caller_network();
        code = bundle_create(cli, &order);
    }
    /* Revoked keys are no fatal error: the files were still written, and the page shows the
     * message. */
    return code == CLI_TROUBLE ? code : name_files(cli, folder.path, names);
}

int
drive_fetch(struct cli *cli, const char *name, uint8_t **bytes, size_t *count)
{
    char error[FILE_ERROR_CHARS];
    const bool found = strchr(name, '/') == NULL &&
                       file_read_own(staged_file(cli, "out", name).path, DRIVE_FILE_BYTES_MAX,
                                     bytes, count, error) == STATUS_OK;
    return found ? CLI_YES : CLI_NO;
}
