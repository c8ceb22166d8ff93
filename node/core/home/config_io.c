/* home/config_io.c: reading HOME/config.yaml. */
#include <stdio.h>
#include <stdlib.h>

#include "node/core/home/config_impl.h"
#include "node/core/home/home_io.h"
#include "proto/words.h"
#include "store/secrets.h"

/* A passphrase is a file of one line that only its owner may read. */
static enum status
read_passphrase(const char *home, struct config_block *c, char *error, size_t error_bytes)
{
    char base[FILE_PATH_CHARS_MAX], path[FILE_PATH_CHARS_MAX], why[FILE_ERROR_CHARS];
    if (home_io_path(home, "config.yaml", base) != STATUS_OK ||
        !file_beside(base, c->config.passphrase_file, path)) {
        snprintf(error, error_bytes, _("%.200s: passphrase_file has too long a name"), base);
        return STATUS_MALFORMED;
    }
    enum status st = file_read_passphrase(path, &c->passphrase, &c->passphrase_count, why);
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, _("passphrase of the seed: %s"), why);
        return st;
    }
    secrets_add(c->passphrase, c->passphrase_count);
    return STATUS_OK;
}

enum status
config_read(const char *home, struct config **out, char *error, size_t error_bytes)
{
    char path[FILE_PATH_CHARS_MAX], why[FILE_ERROR_CHARS];
    uint8_t *bytes;
    size_t count;
    *out = NULL;
    if (home_io_path(home, "config.yaml", path) != STATUS_OK) {
        snprintf(error, error_bytes, _("the name of the data directory is too long"));
        return STATUS_TOO_BIG;
    }
    enum status st = file_read(path, CONFIG_BYTES_MAX, &bytes, &count, why);
    if (st == STATUS_NOT_FOUND) {
        snprintf(error, error_bytes,
                 _("%.300s is no huren data directory (no config.yaml); create one with huren "
                   "join or huren network create, or name yours with --home or HUREN_HOME"),
                 home);
        return st;
    }
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, "%s", why);
        return st;
    }
    st = config_parse((struct view){bytes, count}, path, out, error, error_bytes);
    free(bytes);
    return st;
}

enum status
config_load(const char *home, struct config **out, char *error, size_t error_bytes)
{
    enum status st = config_read(home, out, error, error_bytes);
    if (st == STATUS_OK && (*out)->passphrase_file[0] != 0) {
        st = read_passphrase(home, (struct config_block *)*out, error, error_bytes);
        if (st != STATUS_OK) {
            config_free(*out);
            *out = NULL;
        }
    }
    return st;
}

bool
config_changed(const char *home, struct file_seen *seen)
{
    char path[FILE_PATH_CHARS_MAX];
    return home_io_path(home, "config.yaml", path) == STATUS_OK && file_changed(path, seen);
}
