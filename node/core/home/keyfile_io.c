#include "node/core/home/keyfile_io.h"
#include "crypto/keys.h"
#include "proto/text.h"
#include "proto/words.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum status
keyfile_io_write(const char *path, const struct keyfile *key, const struct keyfile_lock *lock,
                 char error[FILE_ERROR_CHARS])
{
    char text[KEYFILE_BYTES_MAX];
    size_t count;
    enum status st = keyfile_encode(key, lock, text, sizeof text, &count);

    error[0] = '\0';
    if (st != STATUS_OK) {
        snprintf(error, FILE_ERROR_CHARS, _("cannot write key file %.300s: %s"), path,
                 status_text(st));
    }
    THEN(st, file_write(path, (struct view){(const uint8_t *)text, count}, 0600, false, error));
    sodium_memzero(text, sizeof text);
    return st;
}

/* What the user should do about a file that does not decode. */
static const char *
advice(enum status st, bool locked)
{
    if (st == STATUS_BAD_KEY) {
        return _("this is not its passphrase");
    }
    if (st == STATUS_CORRUPT) {
        return _("the file is damaged (its check line does not fit); restore it from a copy");
    }
    if (st == STATUS_NEWER) {
        return status_text(st);
    }
    if (st == STATUS_UNSUPPORTED) {
        return _("its first line names no kind of key file known to this version");
    }
    if (st == STATUS_TOO_BIG && locked) {
        return _("it asks for more time or memory than is allowed");
    }
    if (st == STATUS_NO_MEMORY) {
        return _("not enough memory to check the passphrase");
    }
    return _("it is not a key file");
}

enum status
keyfile_io_read(const char *path, struct view passphrase, struct keyfile *out,
                char error[FILE_ERROR_CHARS])
{
    struct view text;
    uint8_t *bytes;

    memset(out, 0, sizeof *out);
    if (text_ends_any(text_view(path), ".pub") > 0) { /* anybody may read it, and should */
        snprintf(error, FILE_ERROR_CHARS,
                 _("%.300s is the public half of a key, which signs nothing: name the file "
                   "without .pub"),
                 path);
        return STATUS_REFUSED;
    }
    enum status st = file_read_secret(path, KEYFILE_BYTES_MAX, &bytes, &text.count, error);
    if (st != STATUS_OK) {
        return st;
    }
    text.bytes = bytes;
    const bool locked = keyfile_is_locked(text);
    st = keyfile_decode(text, passphrase, out);
    if (st == STATUS_BAD_KEY && passphrase.count == 0) {
        snprintf(error, FILE_ERROR_CHARS,
                 _("cannot read key file %.300s: it needs a passphrase"), path);
    } else if (st != STATUS_OK) {
        snprintf(error, FILE_ERROR_CHARS, _("cannot read key file %.300s: %s"), path,
                 advice(st, locked));
    }
    free_secret(bytes, text.count);
    return st;
}
