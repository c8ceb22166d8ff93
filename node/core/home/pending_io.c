#include "node/core/home/pending_io.h"

#include "proto/base.h"

#include "node/core/home/home_io.h"

static const char pending[] = "invitation", ended[] = "invitation.ended";

enum status
invitation_read(const char *path, struct invitation *out, char error[FILE_ERROR_CHARS])
{
    uint8_t *bytes;
    size_t count;
    TRY(file_read(path, INVITATION_BYTES_MAX, &bytes, &count, error));
    const enum status st = invitation_decode((struct view){bytes, count}, out);
    free(bytes);

    if (st == STATUS_NEWER) {
        snprintf(error, FILE_ERROR_CHARS,
                 _("%.200s is an invitation of a later release: upgrade huren"), path);
    } else if (st == STATUS_UNSUPPORTED) {
        snprintf(error, FILE_ERROR_CHARS,
                 _("%.200s is not an invitation; \"huren network invite\" writes one"), path);
    } else {
        snprintf(error, FILE_ERROR_CHARS,
                 _("%.200s was altered or damaged: ask the authority for the invitation again"),
                 path);
    }
    return st;
}

static enum status
pending_path(const char *home, const char *name, char path[HOME_IO_PATH_CHARS],
             char error[FILE_ERROR_CHARS])
{
    return home_io_path(home, name, path) == STATUS_OK
               ? STATUS_OK
               : file_trouble(ENAMETOOLONG, _("open data directory"), home, error);
}

enum status
pending_read(const char *home, struct invitation *out, char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    TRY(pending_path(home, pending, path, error));
    return invitation_read(path, out, error);
}

enum status
pending_write(const char *home, const struct invitation *invitation,
              char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS], text[INVITATION_BYTES_MAX];
    invitation_encode(invitation, text);
    TRY(pending_path(home, pending, path, error));
    return file_write(path, text_view(text), 0600, true, error);
}

void
pending_end(const char *home, const struct invitation *invitation)
{
    char path[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    struct invitation kept;
    if (pending_path(home, ended, to, error) == STATUS_OK &&
        pending_path(home, pending, path, error) == STATUS_OK &&
        invitation_read(path, &kept, error) == STATUS_OK &&
        memcmp(kept.secret, invitation->secret, sizeof kept.secret) == 0) {
        (void)rename(path, to);
    }
}

enum status
pending_read_last(const char *home, struct invitation *out, char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    enum status st = pending_read(home, out, error);
    return st == STATUS_NOT_FOUND && pending_path(home, ended, path, error) == STATUS_OK
               ? invitation_read(path, out, error)
               : st;
}
