#include "node/core/home/pages_root_io.h"

#include "crypto/keys.h"
#include "proto/base.h"
#include <sodium.h>
#include <time.h>
#include <unistd.h>

#define PAGES_NOW "pages"
#define PAGES_OLD "pages-old"

enum { PEM_BYTES_MAX = 256 * 1024 };

static const char *
path_of(const char *home, const char *name, const char *ending, char out[FILE_PATH_CHARS_MAX])
{
    snprintf(out, FILE_PATH_CHARS_MAX, "%s/%s%s", name[0] == '/' ? "" : home, name, ending);
    return out;
}

bool
pages_root_read(const char *home, const char *name, char out[CERTIFICATE_PEM_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    uint8_t *pem;
    size_t count;
    out[0] = '\0';
    const bool good = file_read(path_of(home, name, "", path), PEM_BYTES_MAX, &pem, &count,
                                error) == STATUS_OK &&
                      certificate_export((struct view){pem, count}, out);
    free(pem);
    return good;
}

bool
pages_root_offered(const char *home, const char *name, char out[CERTIFICATE_PEM_CHARS])
{
    return pages_root_read(home, PAGES_NEXT ".pem", out) || pages_root_read(home, name, out);
}

static bool
read_pair(const char *home, const char *name, struct certificate_pair *out)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    uint8_t *key;
    size_t count;
    if (file_read(path_of(home, name, ".key", path), sizeof out->key - 1, &key, &count,
                  error) != STATUS_OK) {
        return false;
    }
    memcpy(out->key, key, count + 1);
    free_secret(key, count);
    snprintf(path, sizeof path, "%s.pem", name);
    return pages_root_read(home, path, out->text) &&
           certificate_has_key(text_view(out->text), text_view(out->key));
}

static enum status
write_pair(const char *home, const char *name, const struct certificate_pair *pair, char *error)
{
    char path[FILE_PATH_CHARS_MAX];
    TRY(file_write(path_of(home, name, ".key", path), text_view(pair->key), 0600, true, error));
    return file_write(path_of(home, name, ".pem", path), text_view(pair->text), 0600, true,
                      error);
}

static void
remove_pair(const char *home, const char *name)
{
    char path[FILE_PATH_CHARS_MAX];
    (void)unlink(path_of(home, name, ".pem", path));
    (void)unlink(path_of(home, name, ".key", path));
}

static enum status
make_root(const char *home, const char *name, const char *host, char *error)
{
    struct certificate_pair root;
    if (!certificate_make_root(host, time(NULL), &root)) {
        snprintf(error, FILE_ERROR_CHARS, _("no certificate can be made for '%.200s'"), host);
        return STATUS_MALFORMED;
    }
    const enum status st = write_pair(home, name, &root, error);
    sodium_memzero(&root, sizeof root);
    return st;
}

enum status
pages_root_provide(const char *home, const char *host, bool moved, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    if (access(path_of(home, PAGES_CERTIFICATE, "", path), F_OK) != 0 && errno == ENOENT) {
        return make_root(home, PAGES_NOW, host, error);
    }

    struct certificate_pair now, old;
    enum status st = STATUS_OK;
    if (moved && read_pair(home, PAGES_NOW, &now) &&
        certificate_kind(text_view(now.text)) != CERTIFICATE_FOREIGN &&
        !certificate_names(text_view(now.text), host)) {
        const bool moves_back =
            read_pair(home, PAGES_OLD, &old) && certificate_names(text_view(old.text), host);
        st = write_pair(home, PAGES_OLD, &now, error);
        THEN(st, moves_back ? write_pair(home, PAGES_NOW, &old, error)
                            : make_root(home, PAGES_NOW, host, error));
        remove_pair(home, PAGES_NEXT);
    }

    sodium_memzero(&now, sizeof now);
    sodium_memzero(&old, sizeof old);
    return st;
}

enum status
pages_root_prepare(const char *home, const char *host, char error[FILE_ERROR_CHARS])
{
    return make_root(home, PAGES_NEXT, host, error);
}

/* The next root's files are deleted last, so that an interrupted switch can be repeated. */
enum status
pages_root_switch(const char *home, const char *host, char error[FILE_ERROR_CHARS])
{
    struct certificate_pair next;
    enum status st = STATUS_NOT_FOUND;
    if (read_pair(home, PAGES_NEXT, &next) && certificate_names(text_view(next.text), host)) {
        st = write_pair(home, PAGES_NOW, &next, error);
    } else {
        snprintf(error, FILE_ERROR_CHARS,
                 _("no new root waits for this address: run huren doctor --root new first"));
    }
    sodium_memzero(&next, sizeof next);
    TRY(st);
    remove_pair(home, PAGES_OLD); /* The old root's key may have been stolen. */
    remove_pair(home, PAGES_NEXT);
    return STATUS_OK;
}
