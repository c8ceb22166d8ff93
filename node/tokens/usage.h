/* tokens/usage.h: what the HTTP process has seen of its callers, for `token list` and `todo`.
 *
 * HOME/http-usage has the lines "token ID USED LIMITED" and "department CODE".  The file is
 * only a report: no access depends on it, and lines that cannot be read are skipped.  Pure. */
#ifndef NODE_TOKENS_USAGE_H
#define NODE_TOKENS_USAGE_H

#include "node/rules/page.h"
#include "node/tokens/token.h"

enum {
    USAGE_DEPARTMENTS_MAX = 20,
    USAGE_CODE_CHARS = 100,
    USAGE_BYTES_MAX = 128 * LIVE_TOKENS_MAX
};

struct token_use {
    char id[LIVE_TOKEN_ID_CHARS];
    int64_t used_s;    /* its last request, to the minute; 0: none */
    int64_t limited_s; /* when the patient limit last refused it, likewise */
};

/* Set all members to zero first. */
struct usage {
    size_t token_count, token_room, department_count;
    struct token_use *tokens;
    json_t *rows; /* by ID: the index in `tokens` */
    /* Department codes that callers sent and departments.csv lacks: the first few. */
    char departments[USAGE_DEPARTMENTS_MAX][USAGE_CODE_CHARS];
    bool changed; /* since it was saved */
};

/* The row of a token; zeros if it has none. */
struct token_use usage_of(const struct usage *u, const char *id);
/* The index of a token's row.  It is added if necessary.  SIZE_MAX: memory is short. */
size_t usage_row(struct usage *u, const char *id);
void usage_clear(struct usage *u);
void usage_add_department(struct usage *u, const char *code);

/* Add the tokens of a file to *u, keeping the later times; and its departments if asked. */
void usage_merge(struct usage *u, struct view file, bool departments);
void usage_write(const struct usage *u, struct page *out);

#endif
