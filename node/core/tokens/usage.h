/* tokens/usage.h: what the HTTP process has seen of its callers, for `token list` and `todo`.
 *
 * HOME/http-usage has the lines "token ID USED LIMITED", "department CODE" and "order NAME".
 * The file is only a report: no access depends on it, and lines that cannot be read are
 * skipped.  Pure. */
#ifndef NODE_TOKENS_USAGE_H
#define NODE_TOKENS_USAGE_H

#include "node/core/tokens/token.h"
#include "proto/page.h"

enum { USAGE_CODES_MAX = 20, USAGE_CODE_CHARS = 100, USAGE_BYTES_MAX = 128 * LIVE_TOKENS_MAX };

struct token_use {
    char id[LIVE_TOKEN_ID_CHARS];
    int64_t used_s;    /* the time of the token's last request, to the minute; 0: none */
    int64_t limited_s; /* when the patient limit last refused the token; 0: never */
};

/* The first few codes or names of one kind that callers sent, and that were not understood. */
struct usage_codes {
    size_t count;
    char at[USAGE_CODES_MAX][USAGE_CODE_CHARS];
};

/* Set all members to zero first. */
struct usage {
    size_t token_count, token_room;
    struct token_use *tokens;
    json_t *rows; /* maps a token ID to its index in `tokens` */
    struct usage_codes departments, orders;
    bool changed; /* There are unsaved changes. */
};

/* The row of a token; zeros if it has none. */
struct token_use usage_of(const struct usage *usage, const char *id);
/* Return the index of a token in usage->tokens, adding it if necessary.  Returns SIZE_MAX if
 * `id` is not a valid JSON key. */
size_t usage_row(struct usage *usage, const char *id);
void usage_clear(struct usage *usage);
/* Add `code` to `list`, which is a member of *usage, unless it is listed or the list is full.
 */
void usage_add_code(struct usage *usage, struct usage_codes *list, const char *code);
void usage_remove_code(struct usage *usage, struct usage_codes *list, size_t at);

/* Merge the text of a usage file into *usage, keeping each token's later times.  With `codes`,
 * merge its department codes and order names too. */
void usage_merge(struct usage *usage, struct view file, bool codes);
void usage_write(const struct usage *usage, struct page *out);

#endif
