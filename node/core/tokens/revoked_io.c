#include "node/core/tokens/revoked_io.h"

#include <time.h>

#include "node/core/tokens/account_io.h"
#include "node/core/tokens/token_io.h"
#include "proto/page.h"

#define PATH_FORMAT "%s/%s.revoked"
enum { FILE_BYTES_MAX = 64 << 20 };

static void
add(json_t *set, const char *id)
{
    const bool is_id = id != NULL && strlen(id) < ACCOUNT_CREDENTIAL_CHARS &&
                       id[strspn(id, "0123456789abcdef")] == '\0';
    if (is_id) {
        json_set_flag(set, id, true);
    }
}

void
revoked_list(const char *home, json_t *set)
{
    struct live_tokens tokens = {0};
    char error[FILE_ERROR_CHARS];
    json_t *rows = accounts_current(home)->rows, *row;
    const char *id;
    (void)tokens_load(home, &tokens, error);
    for (size_t i = 0; i < tokens.count; i++) {
        add(set, tokens.at[i].revoked_s == 0 ? NULL : tokens.at[i].id);
    }

    live_tokens_clear(&tokens);
    json_object_foreach(rows, id, row)
    {
        JSON_EACH (old, json_object_get(row, "retired")) {
            add(set, json_string_value(old));
        }
    }
}

static enum status
retire_again(json_t *rows, void *set)
{
    const char *id;
    json_t *row;
    json_object_foreach(rows, id, row)
    {
        if (json_flag(set, json_text(row, "credential"))) {
            account_replace(rows, id, json_object());
        }
    }
    return STATUS_OK;
}

enum status
revoked_apply(const char *home, json_t *set, void (*say)(void *ctx, const char *line),
              void *ctx)
{
    struct live_tokens tokens = {0};
    char line[FILE_ERROR_CHARS];
    json_t *rows = accounts_current(home)->rows, *row;
    const char *id;
    bool revived = false;
    enum status st = STATUS_OK;
    (void)tokens_load(home, &tokens, line);
    for (size_t i = 0; st == STATUS_OK && i < tokens.count; i++) {
        id = tokens.at[i].id;
        if (tokens.at[i].revoked_s != 0 || !json_flag(set, id)) {
            continue;
        }
        st = tokens_revoke_again(home, id, (int64_t)time(NULL));
        if (st == STATUS_OK) {
            snprintf(line, sizeof line,
                     _("the token %s is revoked again, as it was before the restore"), id);
            say(ctx, line);
        }
    }

    live_tokens_clear(&tokens);
    TRY(st);
    json_object_foreach(rows, id, row)
    {
        if (json_flag(set, json_text(row, "credential"))) {
            snprintf(line, sizeof line,
                     _("the account %s needs a new invitation, because its password is newer "
                       "than the backup"),
                     id);
            say(ctx, line);
            revived = true;
        }
    }
    return revived ? accounts_change(home, retire_again, set, line) : STATUS_OK;
}

enum status
revoked_read(const char *target, const char *institution, json_t *set,
             char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], *rest;
    uint8_t *text;
    size_t count;
    snprintf(path, sizeof path, PATH_FORMAT, target, institution);
    enum status st = file_read_own(path, FILE_BYTES_MAX, &text, &count, error);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    const bool is_intact = strspn((const char *)text, "0123456789abcdef\r\n") == count;
    for (const char *id = strtok_r((char *)text, "\r\n", &rest); id != NULL;
         id = strtok_r(NULL, "\r\n", &rest)) {
        add(set, id);
    }

    free(text);
    return is_intact ? STATUS_OK : STATUS_MALFORMED;
}

enum status
revoked_save(const char *home, const char *target, const char *institution)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    json_auto_t *set = json_object();
    const enum status found = revoked_read(target, institution, set, error);
    TRY(found == STATUS_MALFORMED ? STATUS_OK : found); /* A damaged file is written anew. */
    const size_t saved = json_object_size(set);
    revoked_list(home, set);
    if (found == STATUS_OK && json_object_size(set) == saved) {
        return STATUS_OK;
    }

    struct page ids = {0};
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        page_put(&ids, "%s\n", json_object_iter_key(at));
    }

    char *text = page_take(&ids);
    snprintf(path, sizeof path, PATH_FORMAT, target, institution);
    const enum status st = file_write_own(path, text_view(text), 0600, 0, error);
    free(text);
    return st;
}
