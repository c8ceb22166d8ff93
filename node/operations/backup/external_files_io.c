#include "node/operations/backup/external_files_io.h"

#include "proto/base.h"
#include <sys/stat.h>
#include <unistd.h>

#include "node/operations/backup/copy_io.h"
#include "proto/page.h"

bool
backup_outside_at(const char *home, const struct config *config, bool sealed, size_t index,
                  struct backup_outside *out)
{
    const char *const all[BACKUP_OUTSIDE_FILES][2] = {
        {"saved.http_certificate", config->http_certificate},
        {"saved.http_key", config->http_key},
        {"saved.http_clients", config->http_clients},
        {"saved.mllp_certificate", config->mllp_certificate},
        {"saved.mllp_key", config->mllp_key},
        {"saved.mllp_clients", config->mllp_clients},
        {"saved.pacs_certificate", config->pacs_certificate},
        {"saved.pacs_login", config->pacs_login},
        {"saved.backup_passphrase", sealed ? config->backup.passphrase_file : ""}};
    char base[HOME_IO_PATH_CHARS];
    struct stat sb;
    out->name = all[index][0];
    out->setting = all[index][1];
    return out->setting[0] != '\0' && home_io_path(home, "config.yaml", base) == STATUS_OK &&
           file_beside(base, out->setting, out->path) &&
           !(backup_takes(out->setting) && lstat(out->path, &sb) == 0 && S_ISREG(sb.st_mode));
}

/* Replace each YAML scalar `old` by `new`, and keep the layout and comments. */
static char *
replaced(const char *yaml, const char *old, const char *new)
{
    const size_t length = strlen(old);
    struct page out = {0};
    for (const char *at = yaml; *at != '\0';) {
        if (at > yaml && strchr(" \t\"'", at[-1]) != NULL && strncmp(at, old, length) == 0 &&
            strchr(" \t\"'\r\n,}", at[length]) != NULL) {
            page_put(&out, "%s", new);
            at += length;
        } else {
            page_put(&out, "%c", *at++);
        }
    }
    return page_take(&out);
}

static enum status
point_to_copy(const char *home, const struct backup_outside *outside, char *error)
{
    char path[HOME_IO_PATH_CHARS];
    uint8_t *yaml = NULL;
    size_t count;
    enum status st = backup_path(home, "config.yaml", path, error);
    THEN(st, file_read_own(path, CONFIG_BYTES_MAX, &yaml, &count, error));
    char *text =
        st == STATUS_OK ? replaced((const char *)yaml, outside->setting, outside->name) : NULL;
    THEN(st, file_write(path, text_view(text), 0600, true, error));
    free(text);
    free(yaml);
    return st;
}

enum status
backup_outside_adopt(const char *home, backup_say_fn say, void *context,
                     char error[BACKUP_ERROR_CHARS])
{
    char copy[HOME_IO_PATH_CHARS], line[BACKUP_ERROR_CHARS];
    struct backup_outside outside;
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < BACKUP_OUTSIDE_FILES; i++) {
        /* Reread the configuration in each round, because two settings may name the same
         * file. */
        struct config *config = NULL;
        st = config_read(home, &config, error, BACKUP_ERROR_CHARS);
        if (st == STATUS_OK && backup_outside_at(home, config, true, i, &outside) &&
            access(outside.path, F_OK) != 0 &&
            home_io_path(home, outside.name, copy) == STATUS_OK) {
            const bool saved = access(copy, F_OK) == 0;
            st = saved ? point_to_copy(home, &outside, error) : STATUS_OK;
            (void)backup_refuse(
                st, line,
                saved ? _("%s is missing here, so config.yaml now names its copy, %s")
                      : _("%s is missing here and in the backup: put it back%.0s"),
                outside.path, copy);
            say(context, line);
        }
        config_free(config);
    }
    return st;
}
