#include "node/logs/entry.h"

#include <string.h>

#include "node/upgrade/entry.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"

static bool
pub_fits(const Hr__PubEntry *e)
{
    const Hr__Publish *p = e->publish;
    const Hr__Correct *c = e->correct;
    switch (e->what_case) {
    case HR__PUB_ENTRY__WHAT_PUBLISH:
        return p->token.len == TOKEN_BYTES && p->epoch > 0 && p->sealed.len == HASH_BYTES &&
               (p->brief.len == 0 || p->brief.len == BRIEF_BYTES);
    case HR__PUB_ENTRY__WHAT_CORRECT:
        return c->token.len == TOKEN_BYTES && c->epoch > 0 && c->sealed.len == HASH_BYTES &&
               (c->brief.len == 0 || c->brief.len == BRIEF_BYTES);
    case HR__PUB_ENTRY__WHAT_WITHDRAW:
        return e->withdraw->token.len == TOKEN_BYTES && e->withdraw->epoch > 0;
    case HR__PUB_ENTRY__WHAT_DIGEST:
        return e->digest->from <= e->digest->to && e->digest->hash.len == HASH_BYTES;
    case HR__PUB_ENTRY__WHAT__NOT_SET:
        break;
    case _HR__PUB_ENTRY__WHAT__CASE_IS_INT_SIZE:
        break;
    }
    return false;
}

/* Whether it is a Publish with all its fields, each of the usual length.  Nearly all entries
 * are, and then need not be unpacked. */
static bool
is_usual(struct view entry)
{
    enum { TOKEN_AT = 2, EPOCH_AT = 20, SEALED_AT = 22, BRIEF_AT = 56, ORDER_AT = 110 };
    enum { ORDER_BYTES = 6, ALL_BYTES = ORDER_AT + 2 + ORDER_BYTES, LABEL_BYTES = 16 };
    const uint8_t *b = entry.bytes; /* before each field stand its tag and its length */
    const bool labelled = entry.count == ALL_BYTES + 2 + LABEL_BYTES && b[ALL_BYTES] == 0x42 &&
                          b[ALL_BYTES + 1] == LABEL_BYTES;
    return (entry.count == ALL_BYTES || labelled) && b[0] == 0x0a &&
           b[1] == ALL_BYTES - TOKEN_AT && b[TOKEN_AT] == 0x0a &&
           b[TOKEN_AT + 1] == TOKEN_BYTES && b[EPOCH_AT] == 0x10 && b[EPOCH_AT + 1] > 0 &&
           b[EPOCH_AT + 1] < 0x80 && b[SEALED_AT] == 0x1a && b[SEALED_AT + 1] == HASH_BYTES &&
           b[BRIEF_AT] == 0x22 && b[BRIEF_AT + 1] == BRIEF_BYTES && b[ORDER_AT] == 0x2a &&
           b[ORDER_AT + 1] == ORDER_BYTES;
}

enum status
entry_check(enum origin_log log, struct view entry)
{
    struct pb_box box;
    bool pub = log == ORIGIN_PUB;
    if (entry.count > (pub ? (size_t)PUB_ENTRY_BYTES_MAX : (size_t)ENTRY_BYTES_MAX)) {
        return STATUS_MALFORMED;
    }
    if (!pub || is_usual(entry)) {
        return STATUS_OK;
    }
    enum status st = pub_open(&box, entry);
    if (st == STATUS_NEWER) {
        st = STATUS_OK;
    } else if (st == STATUS_TOO_BIG || (st == STATUS_OK && !pub_fits(box.message))) {
        st = STATUS_MALFORMED;
    }
    pb_close(&box);
    return st;
}

bool
entry_department(const char *code)
{
    size_t count = strlen(code);
    bool ok = count == 2 || count == 5 || count == 8;
    for (size_t i = 0; ok && i < count; i++) {
        ok = i % 3 == 2 ? code[i] == '.' : code[i] >= '0' && code[i] <= '9';
    }
    return ok;
}
