#include "node/exchange/lookup/waiting.h"

#include <string.h>

#include "proto/bigend.h"
#include "proto/row.h"
#include "proto/text.h"
#include "store/cursor.h"
#include "store/kv.h"

/* Names: L, origin, 0, leaf, member; Q, hash of the Asked entry. */
enum {
    LEAF = 'L',
    QUESTION = 'Q',
    LEAF_BYTES = HASH_BYTES + 1 + 8 + 1,
    QUESTION_HEAD_BYTES = 4 + 8 + 8 + 8
};

/* ---- leaves ---- */

static_assert(2 + ORIGIN_CHARS_MAX + 8 + INSTITUTION_CHARS_MAX <= STORE_KV_NAME_BYTES_MAX,
              "the name of a leaf fits");

static struct view
leaf_name(const char *member, const char *origin, uint64_t leaf,
          uint8_t out[STORE_KV_NAME_BYTES_MAX])
{
    size_t n = strnlen(origin, ORIGIN_CHARS_MAX);
    out[0] = LEAF;
    memcpy(out + 1, origin, n);
    out[1 + n] = 0;
    put_be64(out + 2 + n, leaf);
    return (struct view){out, 2 + n + 8 + row_put_text(out + 2 + n + 8, member, false)};
}

enum status
waiting_leaf_put(struct store_txn *txn, const char *network, const char *member,
                 const char *origin, uint64_t leaf, const struct waiting_leaf *row)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX], value[LEAF_BYTES];
    memcpy(value, row->asked.bytes, HASH_BYTES);
    value[HASH_BYTES] = (uint8_t)row->state;
    put_be64(value + HASH_BYTES + 1, row->at_ms);
    value[HASH_BYTES + 9] = row->doubted;
    return store_kv_put(txn, SPACE_WAITING, text_view(network),
                        leaf_name(member, origin, leaf, name),
                        (struct view){value, sizeof value});
}

enum status
waiting_leaf_get(struct store_txn *txn, const char *network, const char *member,
                 const char *origin, uint64_t leaf, struct waiting_leaf *out)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    struct view v;
    enum status st = store_kv_get(txn, SPACE_WAITING, text_view(network),
                                  leaf_name(member, origin, leaf, name), &v);
    if (st == STATUS_OK && v.count != LEAF_BYTES) {
        return STATUS_CORRUPT;
    }
    if (st == STATUS_OK) {
        memcpy(out->asked.bytes, v.bytes, HASH_BYTES);
        out->state = (enum waiting_state)v.bytes[HASH_BYTES];
        out->at_ms = get_be64(v.bytes + HASH_BYTES + 1);
        out->doubted = v.bytes[HASH_BYTES + 9];
    }
    return st;
}

enum status
waiting_leaf_drop(struct store_txn *txn, const char *network, const char *member,
                  const char *origin, uint64_t leaf)
{
    uint8_t name[STORE_KV_NAME_BYTES_MAX];
    enum status st = store_kv_drop(txn, SPACE_WAITING, text_view(network),
                                   leaf_name(member, origin, leaf, name));
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- questions ---- */

static struct view
question_name(const struct hash *asked, uint8_t out[1 + HASH_BYTES])
{
    out[0] = QUESTION;
    memcpy(out + 1, asked->bytes, HASH_BYTES);
    return (struct view){out, 1 + HASH_BYTES};
}

enum status
waiting_question_put(struct store_txn *txn, const char *network,
                     const struct waiting_question *q)
{
    uint8_t name[1 + HASH_BYTES], value[QUESTION_HEAD_BYTES + INSTITUTION_CHARS_MAX];
    size_t n = row_put_number(value, q->log, 4);
    n += row_put_number(value + n, q->index, 8);
    n += row_put_number(value + n, q->asked_ms, 8);
    n += row_put_number(value + n, q->answered_ms, 8);
    n += row_put_text(value + n, q->institution, false);
    return store_kv_put(txn, SPACE_WAITING, text_view(network), question_name(&q->asked, name),
                        (struct view){value, n});
}

static enum status
read_question(struct view v, struct waiting_question *q)
{
    uint64_t log = 0;
    bool whole = row_take_number(&v, 4, &log) && row_take_number(&v, 8, &q->index) &&
                 row_take_number(&v, 8, &q->asked_ms) &&
                 row_take_number(&v, 8, &q->answered_ms) &&
                 row_take_text(&v, q->institution, INSTITUTION_CHARS_MAX, false);
    q->log = (uint32_t)log;
    return whole ? STATUS_OK : STATUS_CORRUPT;
}

enum status
waiting_question_get(struct store_txn *txn, const char *network, struct waiting_question *q)
{
    uint8_t name[1 + HASH_BYTES];
    struct view v;
    enum status st = store_kv_get(txn, SPACE_WAITING, text_view(network),
                                  question_name(&q->asked, name), &v);
    return st == STATUS_OK ? read_question(v, q) : st;
}

enum status
waiting_question_drop(struct store_txn *txn, const char *network, const struct hash *asked)
{
    uint8_t name[1 + HASH_BYTES];
    enum status st =
        store_kv_drop(txn, SPACE_WAITING, text_view(network), question_name(asked, name));
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
waiting_question_next(struct store_txn *txn, const char *network, struct waiting_question *q)
{
    uint8_t name[1 + HASH_BYTES];
    struct view found, v;
    struct view after = question_name(&q->asked, name);
    after.count = q->institution[0] == '\0' ? 1 : after.count; /* the first one */
    TRY(store_kv_next_under(txn, SPACE_WAITING, text_view(network), after, 1, &found, &v));
    TRY(found.count == 1 + HASH_BYTES ? STATUS_OK : STATUS_CORRUPT);
    memcpy(q->asked.bytes, found.bytes + 1, HASH_BYTES);
    return read_question(v, q);
}

/* ---- age ---- */

static enum status
tidy_questions(struct store_txn *txn, const char *network, uint64_t oldest_ms)
{
    struct waiting_question q = {.institution = ""};
    enum status st;
    while ((st = waiting_question_next(txn, network, &q)) == STATUS_OK) {
        uint64_t last_ms = q.answered_ms > q.asked_ms ? q.answered_ms : q.asked_ms;
        if (last_ms < oldest_ms) {
            st = waiting_question_drop(txn, network, &q.asked);
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
waiting_tidy(struct store_txn *txn, const char *network, uint64_t oldest_ms)
{
    struct cursor c =
        cursor_under(txn, SPACE_WAITING, network, (struct view){&(uint8_t){LEAF}, 1});
    while (cursor_next(&c)) {
        if (c.value.count == LEAF_BYTES && c.value.bytes[HASH_BYTES] != WAITING_GIVEN &&
            get_be64(c.value.bytes + HASH_BYTES + 1) < oldest_ms) {
            TRY(cursor_drop(&c));
        }
    }
    TRY(c.status);
    return tidy_questions(txn, network, oldest_ms);
}
