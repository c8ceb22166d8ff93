#include "node/core/tokens/daemon/current.h"

#include <time.h>

#include "node/core/home/home_io.h"
#include "node/core/tokens/token_io.h"

const struct live_tokens *
tokens_current(const char *home)
{
    static struct live_tokens tokens;
    static struct file_seen seen;
    static bool loaded;
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS];
    if (home_io_path(home, "tokens", path) != STATUS_OK || file_changed(path, &seen) ||
        !loaded) {
        loaded = tokens_load(home, &tokens, error);
    }
    return loaded ? &tokens : NULL;
}

bool
tokens_has_ended(const char *home, const char *id)
{
    if (id[0] == '\0') {
        return false;
    }
    const struct live_tokens *tokens = tokens_current(home);
    if (tokens == NULL) {
        return true;
    }
    const struct live_token *token = live_token_by_id(tokens, id);
    return token != NULL && live_token_state(token, (int64_t)time(NULL)) != LIVE_TOKEN_VALID;
}
