#include "node/core/tokens/token_io.h"

#include "proto/base.h"
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "node/core/home/home_io.h"
#include "node/core/tokens/changes_io.h"

bool
tokens_load(const char *home, struct live_tokens *out, char error[FILE_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    uint8_t *bytes;
    size_t count, line;
    live_tokens_clear(out);
    if (home_io_path(home, "tokens", path) != STATUS_OK) {
        snprintf(error, FILE_ERROR_CHARS, _("the name of the data directory is too long"));
        return false;
    }

    enum status st = file_read_own(path, LIVE_TOKENS_BYTES_MAX, &bytes, &count, error);
    if (st == STATUS_NOT_FOUND) {
        return true;
    }
    if (st != STATUS_OK) {
        return false;
    }

    st = live_tokens_read((struct view){bytes, count}, out, &line);
    free(bytes);
    if (st != STATUS_OK) {
        live_tokens_clear(out);
        snprintf(error, FILE_ERROR_CHARS, "%s", _(status_text(st)));
    }
    if (st == STATUS_MALFORMED) {
        snprintf(error, FILE_ERROR_CHARS, _("%.300s:%zu: this is no token; remove the line"),
                 path, line);
    }
    return st == STATUS_OK;
}

enum status
tokens_save(const char *home, const struct live_tokens *tokens, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], *text;
    size_t count;
    snprintf(path, sizeof path, "%s/tokens", home);
    live_tokens_write(tokens, &text, &count);
    const enum status st =
        file_write(path, (struct view){(uint8_t *)text, count}, 0600, true, error);
    free(text);
    return st;
}

static enum status
revoke_locked(const char *home, const char *id, int64_t now_s)
{
    static struct live_tokens tokens;
    char error[FILE_ERROR_CHARS];
    json_auto_t *changes = json_array();
    struct live_token *token =
        tokens_load(home, &tokens, error) ? live_token_by_id(&tokens, id) : NULL;
    if (token == NULL) {
        return STATUS_NOT_FOUND;
    }
    token->revoked_s = now_s;
    token_changes_note(changes, "revoked", token);
    json_set_text(json_array_get(changes, 0), "by", "restore");
    TRY(tokens_save(home, &tokens, error));
    return token_changes_append(home, changes) ? STATUS_OK : STATUS_IO;
}

enum status
tokens_revoke_again(const char *home, const char *id, int64_t now_s)
{
    const int lock = open(home, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lock < 0) {
        return STATUS_IO;
    }
    const enum status st =
        flock(lock, LOCK_EX | LOCK_NB) == 0 ? revoke_locked(home, id, now_s) : STATUS_BUSY;
    (void)close(lock);
    return st;
}

static void
merge_file(const char *path, struct usage *usage, bool departments)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes;
    size_t count;
    if (file_read_own(path, USAGE_BYTES_MAX, &bytes, &count, error) == STATUS_OK) {
        usage_merge(usage, (struct view){bytes, count}, departments);
        free(bytes);
    }
}

void
usage_load(const char *home, struct usage *out)
{
    char path[HOME_IO_PATH_CHARS];
    usage_clear(out);
    if (home_io_path(home, "http-usage", path) == STATUS_OK) {
        merge_file(path, out, true);
    }
    out->changed = false;
}

enum status
usage_save(const char *home, const char *written, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct page page = {0};
    struct usage usage = {0};
    snprintf(path, sizeof path, "%s/http-usage", home);
    usage_merge(&usage, text_view(written), true);
    merge_file(path, &usage, false);
    usage_write(&usage, &page);
    usage_clear(&usage);
    char *text = page_take(&page);
    const enum status st = file_write_own(path, text_view(text), 0600, 0, error);
    free(text);
    return st;
}
