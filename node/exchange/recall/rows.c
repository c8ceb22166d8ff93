#include "node/exchange/recall/rows.h"

#include <assert.h>
#include <string.h>

#include "crypto/sha256.h"
#include "node/exchange/recall/outcomes.h"
#include "node/exchange/recall/use.h"
#include "proto/bigend.h"
#include "proto/row.h"
#include "proto/text.h"
#include "store/cursor.h"

enum { VALUE_BYTES = 8 + 8 + 8 + 4 + 1 };
static_assert(2 + ORIGIN_CHARS_MAX + 8 + 4 + 8 + INSTITUTION_CHARS_MAX <=
                  STORE_KV_NAME_BYTES_MAX,
              "the name of a use fits");

struct recall_row
recall_row_of(enum recall_kind kind, const char *who, const char *origin, uint64_t leaf)
{
    struct recall_row row = {.kind = kind, .leaf = leaf};
    assert(strlen(who) <= INSTITUTION_CHARS_MAX && strlen(origin) <= ORIGIN_CHARS_MAX);
    memcpy(row.who, who, strlen(who) + 1);
    memcpy(row.origin, origin, strlen(origin) + 1);
    return row;
}

struct recall_row
recall_row_for(struct recall_row key, const char *member)
{
    assert(strlen(member) < sizeof key.item);
    strcpy(key.item, member);
    return key;
}

/* Such a name ends with a hash of the member, unless that is "".  Its code would not fit. */
enum { MEMBER_HASH_BYTES = 16 };

static bool
by_member(enum recall_kind kind)
{
    return kind == RECALL_RELIED || kind == RECALL_RELY_OPEN || kind == RECALL_NAMED;
}

static bool
who_first(enum recall_kind kind)
{
    return kind == RECALL_TELLING || kind == RECALL_RELY_OPEN || kind == RECALL_DOUBT_OPEN ||
           kind == RECALL_DOUBT_SEND || kind == RECALL_GAP || kind == RECALL_GAP_OPEN ||
           kind == RECALL_RESTORED || kind == RECALL_NAMED;
}

static bool
who_last(enum recall_kind kind)
{
    return kind == RECALL_RELYING || kind == RECALL_TOLD || kind == RECALL_DOUBTED ||
           kind == RECALL_CONFIRMED || kind == RECALL_KNOWN || kind == RECALL_CALLED ||
           kind == RECALL_CALLED_URGENTLY;
}

/* Is the name that of a decision? */
static bool
of_decision(enum recall_kind kind)
{
    return kind == RECALL_OUTCOME || kind == RECALL_READ;
}

/* Does the row name an entry of ours in its value? */
static bool
has_entry(enum recall_kind kind)
{
    return kind == RECALL_DOUBTED || kind == RECALL_CONFIRMED;
}

/* Write the name of a row, or the first part of it that `scope` selects. */
static struct view
name_of(const struct recall_row *r, enum recall_scope scope,
        uint8_t out[STORE_KV_NAME_BYTES_MAX])
{
    size_t n = 0;
    out[n++] = (uint8_t)r->kind;
    if (scope == RECALL_ALL) {
        return (struct view){out, n};
    }
    if (of_decision(r->kind)) {
        n += row_put_number(out + n, r->exch_log, 4);
        n += row_put_number(out + n, r->exch, 8);
        return (struct view){out, n};
    }
    n += who_first(r->kind) ? row_put_text(out + n, r->who, true) : 0;
    if (who_first(r->kind) && scope == RECALL_FIRST) {
        return (struct view){out, n};
    }
    n += row_put_text(out + n, r->origin, true);
    if (scope == RECALL_FIRST || r->kind == RECALL_SCANNED) {
        return (struct view){out, n};
    }
    n += row_put_number(out + n, r->leaf, 8);
    return (struct view){out, n};
}

static struct view
whole_name(const struct recall_row *r, uint8_t out[STORE_KV_NAME_BYTES_MAX])
{
    struct view v = name_of(r, RECALL_LEAF, out);
    size_t n = v.count;
    if (who_last(r->kind)) {
        n += row_put_text(out + n, r->who, false);
    } else if (by_member(r->kind) && r->item[0] != '\0') {
        struct hash hash;
        sha256((const uint8_t *)r->item, strlen(r->item), &hash);
        memcpy(out + n, hash.bytes, MEMBER_HASH_BYTES);
        n += MEMBER_HASH_BYTES;
    } else if (r->kind == RECALL_USE) {
        n += row_put_number(out + n, r->exch_log, 4);
        n += row_put_number(out + n, r->exch, 8);
        n += row_put_text(out + n, r->who, false);
    }
    return (struct view){out, n};
}

static bool
read_name(struct view v, struct recall_row *r)
{
    uint64_t log = 0;
    bool ok = v.count > 1;
    r->kind = ok ? (enum recall_kind)v.bytes[0] : r->kind;
    v = ok ? view_from(v, 1) : v;
    if (ok && !of_decision(r->kind)) {
        ok = !who_first(r->kind) || row_take_text(&v, r->who, INSTITUTION_CHARS_MAX, true);
        ok = ok && row_take_text(&v, r->origin, ORIGIN_CHARS_MAX, true);
        ok = ok && (r->kind == RECALL_SCANNED || row_take_number(&v, 8, &r->leaf));
        if (who_last(r->kind)) {
            ok = ok && row_take_text(&v, r->who, INSTITUTION_CHARS_MAX, false);
        }
    }
    if (ok && (of_decision(r->kind) || r->kind == RECALL_USE)) {
        ok = row_take_number(&v, 4, &log) && row_take_number(&v, 8, &r->exch);
        r->exch_log = (uint32_t)log;
    }
    if (ok && r->kind == RECALL_USE) {
        ok = row_take_text(&v, r->who, INSTITUTION_CHARS_MAX, false);
    }
    return ok && (v.count == 0 || (by_member(r->kind) && v.count == MEMBER_HASH_BYTES));
}

static bool
read_value(struct view v, struct recall_row *r)
{
    if (v.count < VALUE_BYTES) {
        return false;
    }
    r->by = get_be64(v.bytes);
    r->at_ms = get_be64(v.bytes + 8);
    r->then_ms = get_be64(v.bytes + 16);
    r->count = get_be32(v.bytes + 24);
    r->what = v.bytes[28];
    v = view_from(v, VALUE_BYTES);
    if (has_entry(r->kind)) {
        uint64_t log = 0;
        bool ok = row_take_number(&v, 4, &log) && row_take_number(&v, 8, &r->exch);
        r->exch_log = (uint32_t)log;
        r->said_ms = 0;
        ok = ok && v.count >= HASH_BYTES;
        memcpy(r->hash, v.bytes, ok ? HASH_BYTES : 0);
        v = view_from(v, (ok ? HASH_BYTES : 0));
        /* Rows of earlier releases end here. */
        return ok && (v.count == 0 || (row_take_number(&v, 8, &r->said_ms) && v.count == 0));
    }
    return row_take_text(&v, r->item, CODE_CHARS_MAX, false);
}

enum status
recall_row_put(struct store_txn *txn, const char *network, const struct recall_row *r)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    uint8_t value[VALUE_BYTES + CODE_CHARS_MAX + 1];
    row_put_number(value, r->by, 8);
    row_put_number(value + 8, r->at_ms, 8);
    row_put_number(value + 16, r->then_ms, 8);
    row_put_number(value + 24, r->count, 4);
    value[28] = r->what;
    size_t n = VALUE_BYTES;
    if (has_entry(r->kind)) {
        n += row_put_number(value + n, r->exch_log, 4);
        n += row_put_number(value + n, r->exch, 8);
        memcpy(value + n, r->hash, HASH_BYTES);
        n += HASH_BYTES;
        n += row_put_number(value + n, r->said_ms, 8);
    } else {
        n += row_put_text(value + n, r->item, false);
    }
    return store_kv_put(txn, SPACE_RECALL, text_view(network), whole_name(r, name),
                        (struct view){value, n});
}

enum status
recall_row_get(struct store_txn *txn, const char *network, struct recall_row *r)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    struct view value;
    enum status st =
        r->kind == RECALL_OUTCOME ? outcomes_get(txn, network, r) : STATUS_NOT_FOUND;
    if (st != STATUS_NOT_FOUND) {
        return st;
    }
    st = store_kv_get(txn, SPACE_RECALL, text_view(network), whole_name(r, name), &value);
    return st == STATUS_OK && !read_value(value, r) ? STATUS_CORRUPT : st;
}

enum status
recall_row_drop(struct store_txn *txn, const char *network, const struct recall_row *r)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    return store_kv_drop(txn, SPACE_RECALL, text_view(network), whole_name(r, name));
}

static enum status
next_row(struct store_txn *txn, const char *network, enum recall_scope scope,
         struct recall_row *row, bool *begun)
{
    uint8_t prefix_bytes[STORE_KV_NAME_BYTES_MAX];
    uint8_t after_bytes[STORE_KV_NAME_BYTES_MAX];
    struct view prefix = name_of(row, scope, prefix_bytes);
    struct view after =
        *begun ? whole_name(row, after_bytes) : name_of(row, scope, after_bytes);
    struct view name;
    struct view value;
    TRY(store_kv_next_under(txn, SPACE_RECALL, text_view(network), after, prefix.count, &name,
                            &value));
    struct recall_row next = {0};
    if (!read_name(name, &next) || !read_value(value, &next)) {
        return STATUS_CORRUPT;
    }
    *row = next;
    *begun = true;
    return STATUS_OK;
}

enum status
recall_row_next(struct store_txn *txn, const char *network, enum recall_scope scope,
                struct recall_row *row, bool *begun)
{
    struct recall_row use = *row;
    if (row->kind != RECALL_USE) {
        return next_row(txn, network, scope, row, begun);
    }
    assert(scope != RECALL_FIRST);
    if (!*begun || !row->beside) {
        enum status st = next_row(txn, network, scope, row, begun);
        if (st != STATUS_NOT_FOUND) {
            return st;
        }
        use.exch_log = 0;
        use.exch = 0;
    }
    enum status st = recall_use_next(txn, network, scope, &use);
    if (st == STATUS_OK) {
        *row = use;
        *begun = true;
    }
    return st;
}

enum status
recall_next_use_by(struct store_txn *txn, const char *network, const char *member,
                   struct recall_row *use, bool *begun)
{
    do {
        TRY(recall_row_next(txn, network, RECALL_LEAF, use, begun));
    } while (strcmp(use->who, member) != 0);
    return STATUS_OK;
}

enum status
recall_row_any(struct store_txn *txn, const char *network, enum recall_scope scope,
               struct recall_row key, bool *any)
{
    bool begun = false;
    enum status st = recall_row_next(txn, network, scope, &key, &begun);
    *any = st == STATUS_OK;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
recall_row_next_who(struct store_txn *txn, const char *network, enum recall_kind kind,
                    char who[INSTITUTION_CHARS_MAX + 1])
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    struct view found;
    struct view value;
    size_t n = 0;
    assert(who_first(kind));
    name[n++] = (uint8_t)kind;
    if (who[0] != '\0') {
        n += row_put_text(name + n, who, false);
        name[n++] = 1; /* sorts after all names that begin with this text and a zero byte */
    }
    TRY(store_kv_next_under(txn, SPACE_RECALL, text_view(network), (struct view){name, n}, 1,
                            &found, &value));
    struct recall_row row = {0};
    if (!read_name(found, &row)) {
        return STATUS_CORRUPT;
    }
    memcpy(who, row.who, sizeof row.who);
    return STATUS_OK;
}

enum status
recall_reliance(struct store_txn *txn, const char *network, const char *who, const char *origin,
                uint64_t leaf, struct recall_row *out)
{
    static const enum recall_kind kinds[] = {RECALL_RELYING, RECALL_TELLING, RECALL_TOLD};
    enum status st = STATUS_NOT_FOUND;
    for (size_t i = 0; st == STATUS_NOT_FOUND && i < sizeof kinds / sizeof *kinds; i++) {
        *out = recall_row_of(kinds[i], who, origin, leaf);
        st = recall_row_get(txn, network, out);
    }
    return st;
}
