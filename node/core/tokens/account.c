#include "node/core/tokens/account.h"

#include "proto/base.h"
#include <ctype.h>
#include <sodium.h>

#include "node/core/tokens/staff_number.h"
#include "proto/memory.h"
#include "proto/text.h"

static bool
is_account_of(const json_t *rows, const struct live_token *token, const char *member,
              const char *name)
{
    return token->revoked_s == 0 && strcmp(token->member, member) == 0 &&
           json_object_get(rows, token->id) != NULL && staff_is_same(token->name, name);
}

size_t
account_count_named(const json_t *rows, const struct live_tokens *tokens, const char *member,
                    const char *name)
{
    size_t count = 0;
    for (size_t i = 0; i < tokens->count; i++) {
        count += is_account_of(rows, &tokens->at[i], member, name);
    }
    return count;
}

const struct live_token *
account_by_name(const json_t *rows, const struct live_tokens *tokens, const char *member,
                const char *name)
{
    const bool is_unique = account_count_named(rows, tokens, member, name) == 1;
    for (size_t i = 0; i < tokens->count; i++) {
        const struct live_token *token = &tokens->at[i];
        if (is_account_of(rows, token, member, name) &&
            (is_unique || strcmp(token->name, name) == 0)) {
            return token;
        }
    }
    return NULL;
}

/* An invitation may be typed from paper, so case, blanks and hyphens do not count.  Nor does
 * the full width in which a Chinese input method types. */
void
account_digest(const char *text, char out[ACCOUNT_DIGEST_CHARS])
{
    const struct view typed = text_view(text);
    uint8_t plain[ACCOUNT_INVITATION_CHARS], *narrow = xcalloc(typed.count + 1, 1);
    const size_t length = text_narrow(typed, narrow);
    size_t count = 0;
    struct hash hash;
    for (size_t i = 0; i < length && count < sizeof plain; i++) {
        if (isalnum(narrow[i])) {
            plain[count++] = (uint8_t)tolower(narrow[i]);
        }
    }
    sodium_memzero(narrow, length);
    free(narrow);
    sha256(plain, count, &hash);
    sodium_bin2hex(out, ACCOUNT_DIGEST_CHARS, hash.bytes, HASH_BYTES);
}

static bool
is_recent(const json_t *row, int64_t now_s)
{
    return json_number(row, "since") > now_s - ACCOUNT_INVITATION_S;
}

const char *
account_by_invitation(json_t *rows, const char *invitation, int64_t now_s)
{
    char digest[ACCOUNT_DIGEST_CHARS];
    const char *id;
    json_t *row;
    account_digest(invitation, digest);
    json_object_foreach(rows, id, row)
    {
        if (json_says(row, "invitation", digest) && is_recent(row, now_s)) {
            return id;
        }
    }
    return NULL;
}

const char *
account_state(const json_t *row, int64_t now_s)
{
    if (row == NULL) {
        return NULL;
    }
    if (json_has_text(row, "password")) {
        return "active";
    }
    if (!is_recent(row, now_s)) {
        return "lapsed";
    }
    return json_has_text(row, "half") ? "half" : "invited";
}

const json_t *
account_proposal(const json_t *row, int64_t now_s)
{
    const json_t *proposal = json_object_get(row, "proposal");
    return is_recent(proposal, now_s) ? proposal : NULL;
}

const char *
account_level_name(enum account_level level)
{
    static const char *const names[] = {
        [LEVEL_2] = "2", [LEVEL_3_PENDING] = "3 pending", [LEVEL_3] = "3"};
    return names[level];
}
