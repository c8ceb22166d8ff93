#include "node/core/ledger/ledger.h"

#include <sodium.h>

#include <string.h>

#include "proto/bigend.h"

#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "store/archive.h"
#include "store/log.h"

/* ---- rows ---- */

/* The numbers of a row, in their order. */
enum {
    NUMBERS = 7 + LEDGER_NUMBERS_MAX,
    DOUBTED_BYTES = 8, /* each is left out if it is 0; their sum tells which are there */
    VALUES_BYTES = 4,
    DAY_BYTES = 2,
    ROW_BYTES_MAX = LEDGER_ROW_BYTES + DOUBTED_BYTES + VALUES_BYTES + DAY_BYTES
};

/* Pack what the store keeps as `rank` bytes. */
static struct view
ledger_row_pack(const struct ledger_row *row, uint8_t bytes[ROW_BYTES_MAX])
{
    uint8_t *out = bytes;
    uint64_t numbers[NUMBERS] = {row->group,
                                 row->replaces,
                                 row->replaced_by,
                                 row->continues,
                                 (uint64_t)row->version.first_s,
                                 (uint64_t)row->version.last_s,
                                 (uint64_t)row->version.sent_s};
    memcpy(&numbers[7], row->numbers, sizeof row->numbers);
    memcpy(out, row->person, HANDLE_BYTES);
    memcpy(out + HANDLE_BYTES, row->service, SERVICE_BYTES);
    out += HANDLE_BYTES + SERVICE_BYTES;
    for (size_t i = 0; i < NUMBERS; i++, out += 8) {
        put_be64(out, numbers[i]);
    }
    out[0] = row->what;
    out[1] = row->type;
    out[2] = row->held;
    out += 3;
    if (row->doubted_s != 0) {
        put_be64(out, (uint64_t)row->doubted_s);
        out += DOUBTED_BYTES;
    }
    if (row->values != 0) {
        put_be32(out, row->values);
        out += VALUES_BYTES;
    }
    if (row->day != 0) {
        put_be16(out, row->day);
        out += DAY_BYTES;
    }
    return (struct view){bytes, (size_t)(out - bytes)};
}

static enum status
ledger_row_unpack(struct view rank, struct ledger_row *row)
{
    const uint8_t *at = rank.bytes;
    uint64_t numbers[NUMBERS];
    size_t more = rank.count - LEDGER_ROW_BYTES;
    if (rank.count < LEDGER_ROW_BYTES || rank.count > ROW_BYTES_MAX || more % 2 != 0) {
        return STATUS_CORRUPT;
    }
    memcpy(row->person, at, HANDLE_BYTES);
    memcpy(row->service, at + HANDLE_BYTES, SERVICE_BYTES);
    at += HANDLE_BYTES + SERVICE_BYTES;
    for (size_t i = 0; i < NUMBERS; i++, at += 8) {
        numbers[i] = get_be64(at);
    }
    row->group = numbers[0];
    row->replaces = numbers[1];
    row->replaced_by = numbers[2];
    row->continues = numbers[3];
    row->version = (struct version){.first_s = (int64_t)numbers[4],
                                    .last_s = (int64_t)numbers[5],
                                    .sent_s = (int64_t)numbers[6]};
    memcpy(row->numbers, &numbers[7], sizeof row->numbers);
    row->what = at[0];
    row->type = at[1];
    row->held = at[2] != 0;
    row->doubted_s = more >= DOUBTED_BYTES ? (int64_t)get_be64(at + 3) : 0;
    row->values = (more & VALUES_BYTES) != 0 ? get_be32(at + 3 + (more & DOUBTED_BYTES)) : 0;
    row->day = (more & DAY_BYTES) != 0 ? get_be16(rank.bytes + rank.count - DAY_BYTES) : 0;
    return at[0] < PUBLISH_NEW || at[0] > PUBLISH_WITHDRAW || at[2] > 1 ? STATUS_CORRUPT
                                                                        : STATUS_OK;
}

enum status
ledger_get(struct store_txn *txn, uint32_t log, uint64_t leaf, struct ledger_row *row)
{
    struct store_own own;
    enum status st = store_own_get(txn, log, leaf, &own);
    if (st != STATUS_OK) {
        return st;
    }
    row->leaf = leaf;
    memcpy(row->handle, own.report, HANDLE_BYTES);
    memcpy(row->content, own.content, HANDLE_BYTES);
    return ledger_row_unpack(own.rank, row);
}

static enum status
put_row(struct store_txn *txn, uint32_t log, const struct ledger_row *row,
        enum status (*put)(struct store_txn *, uint32_t, uint64_t, const struct store_own *))
{
    uint8_t rank[ROW_BYTES_MAX];
    struct store_own own = {.rank = ledger_row_pack(row, rank)};
    memcpy(own.report, row->handle, HANDLE_BYTES);
    memcpy(own.content, row->content, HANDLE_BYTES);
    return put(txn, log, row->leaf, &own);
}

enum status
ledger_put(struct store_txn *txn, uint32_t log, const struct ledger_row *row)
{
    return put_row(txn, log, row, store_own_put);
}

enum status
ledger_put_again(struct store_txn *txn, uint32_t log, const struct ledger_row *row)
{
    return put_row(txn, log, row, store_own_again);
}

void
ledger_order(const struct ledger_row *row, uint8_t out[HANDLE_BYTES])
{
    uint8_t parts[2 * HANDLE_BYTES + SERVICE_BYTES];
    memcpy(parts, row->handle, HANDLE_BYTES);
    memcpy(parts + HANDLE_BYTES, row->person, HANDLE_BYTES);
    memcpy(parts + 2 * HANDLE_BYTES, row->service, SERVICE_BYTES);
    crypto_generichash(out, HANDLE_BYTES, parts, sizeof parts, NULL, 0);
}

enum status
ledger_replace(struct store_txn *txn, uint32_t log, uint64_t leaf, uint64_t by)
{
    uint8_t rank[ROW_BYTES_MAX];
    struct ledger_row row;
    enum status st = ledger_get(txn, log, leaf, &row);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    row.replaced_by = by;
    return store_own_change(txn, log, leaf, ledger_row_pack(&row, rank));
}

/* ---- entries ---- */

static bool
take(uint8_t *out, size_t count, ProtobufCBinaryData from)
{
    if (from.len == count) {
        memcpy(out, from.data, count);
    }
    return from.len == count;
}

/* Entries of version 1 have no order tag. */
static bool
take_tag(struct ledger_entry *out, ProtobufCBinaryData order)
{
    out->untagged = order.len == 0;
    return out->untagged || take(out->order, ORDER_TAG_BYTES, order);
}

static bool
read_entry(const Hr__PubEntry *e, struct ledger_entry *out)
{
    out->replaces = out->follows = NO_LEAF;
    memcpy(out->member, e->member, strnlen(e->member, INSTITUTION_CHARS_MAX));
    out->private_summary = e->summary.len > 0;
    if (e->label.len > 0 && e->label.len <= LABEL_BYTES_MAX) {
        out->label_count = e->label.len;
        memcpy(out->label, e->label.data, e->label.len);
    }
    if (e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH && e->journal.len > 0) {
        out->what =
            PUBLISH_WITHDRAW; /* it only carries the journal: no result, like a digest */
        out->epoch = e->publish->epoch;
        return true;
    }
    if (e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH) {
        const Hr__Publish *p = e->publish;
        out->what = PUBLISH_NEW;
        out->epoch = p->epoch;
        out->follows = p->follows - 1;
        out->held = p->brief.len == 0 && !out->private_summary;
        return take(out->token, TOKEN_BYTES, p->token) &&
               take(out->sealed.bytes, HASH_BYTES, p->sealed) && take_tag(out, p->order);
    }
    if (e->what_case == HR__PUB_ENTRY__WHAT_CORRECT) {
        const Hr__Correct *k = e->correct;
        out->what = PUBLISH_CORRECT;
        out->epoch = k->epoch;
        out->held = k->brief.len == 0 && !out->private_summary;
        out->replaces = out->follows = k->replaces;
        return take(out->token, TOKEN_BYTES, k->token) &&
               take(out->sealed.bytes, HASH_BYTES, k->sealed) && take_tag(out, k->order);
    }
    out->what = PUBLISH_WITHDRAW;
    if (e->what_case == HR__PUB_ENTRY__WHAT_DIGEST) {
        return true; /* no result either, and nothing that it replaces */
    }
    if (e->what_case != HR__PUB_ENTRY__WHAT_WITHDRAW) {
        return false;
    }
    out->epoch = e->withdraw->epoch;
    out->replaces = e->withdraw->replaces;
    out->reason = e->withdraw->reason;
    out->at_s = e->withdraw->at > INT64_MAX ? 0 : (int64_t)e->withdraw->at;
    return take(out->token, TOKEN_BYTES, e->withdraw->token);
}

enum status
ledger_entry(struct store_txn *txn, uint32_t log, uint64_t leaf, struct ledger_entry *out)
{
    struct pb_box box;
    struct view bytes;
    memset(out, 0, sizeof *out);
    enum status st = store_entry_get(txn, log, leaf, &bytes);
    if (st != STATUS_OK) {
        return st;
    }
    st = pb_open(&box, &hr__pub_entry__descriptor, bytes, ENTRY_BYTES_MAX);
    if (st == STATUS_OK && !read_entry(box.message, out)) {
        st = STATUS_CORRUPT; /* our own entries are always well-formed */
    }
    pb_close(&box);
    return st;
}

enum status
ledger_is_of(struct store_txn *txn, uint32_t log, uint64_t leaf, const char *member, bool *is)
{
    struct ledger_entry entry;
    TRY(ledger_entry(txn, log, leaf, &entry));
    *is = strcmp(entry.member, member) == 0;
    return STATUS_OK;
}

enum status
ledger_ends_private(struct store_txn *txn, uint32_t log, bool *is_private)
{
    struct store_log row;
    struct ledger_entry entry = {.what = PUBLISH_WITHDRAW};
    TRY(store_log_get(txn, log, &row));
    for (uint64_t end = row.size; end > 0 && entry.what == PUBLISH_WITHDRAW; end--) {
        const enum status st = ledger_entry(txn, log, end - 1, &entry);
        if (st == STATUS_MALFORMED || st == STATUS_CORRUPT || st == STATUS_TOO_BIG) {
            store_accept_damage(txn);
            entry =
                (struct ledger_entry){.what = PUBLISH_WITHDRAW}; /* It is no report either. */
        } else {
            TRY(st);
        }
    }
    *is_private = entry.private_summary;
    return entry.what == PUBLISH_WITHDRAW ? STATUS_NOT_FOUND : STATUS_OK;
}

bool
ledger_entry_is_expired(const struct ledger_entry *e, const uint8_t ledger_key[KEY_BYTES],
                        int64_t oldest_s)
{
    struct label label;
    return oldest_s != 0 &&
           label_open(ledger_key, &e->sealed, (struct view){e->label, e->label_count},
                      &label) &&
           ((int64_t)label.day + 1) * 86400 < oldest_s;
}
