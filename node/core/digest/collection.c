/* collection.c: rows in SPACE_DIGEST beside those of lists.h. Integers are big-endian, of 64
 * bits if nothing else is said.
 *
 *   name                 value
 *   'D' origin 0 leaf    from, to, since_s, until_s, tokens (32 bits), number on its shelf (32
 *                        bits, 0: none)
 *   'S' origin 0 leaf    length (8 bits) and entry, length (32 bits) and proof, set
 *   'C' origin 0         struct digest_cover, until_s of the oldest digest */
#include "node/core/digest/collection.h"

#include "proto/base.h"

#include "node/core/digest/entry.h"
#include "node/core/digest/shelf.h"
#include "node/core/logs/entry_proof.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "proto/list.h"
#include "store/cursor.h"
#include "store/kv.h"

enum { ROW = 'D', ITEM = 'S', COVER = 'C' };
enum {
    NAME_BYTES = 1 + ORIGIN_CHARS_MAX + 1 + 8,
    ROW_BYTES = 4 * 8 + 2 * 4,
    COVER_BYTES = 6 * 8
};
enum { ITEM_BYTES = 1 + DIGEST_ENTRY_BYTES_MAX + 4 + DIGEST_PROOF_BYTES_MAX };
static_assert((int)ITEM_BYTES + (int)DIGEST_SET_BYTES_MAX <= (int)STORE_KV_VALUE_BYTES_MAX,
              "a set is one value");

struct row {
    struct digest_stretch of;
    uint32_t number;
};

/* Rows of one log, sorted by leaf. */
struct rows {
    struct row at[DIGEST_KEPT_MAX];
    size_t count;
};

/* Build a row's key in `out`.  If `leaf` is NULL, the key ends after the origin, and is thus a
 * prefix of the keys with a leaf. */
static struct view
name_of(uint8_t kind, struct view origin, const uint64_t *leaf, uint8_t out[NAME_BYTES])
{
    out[0] = kind;
    memcpy(out + 1, origin.bytes, origin.count);
    out[1 + origin.count] = 0;
    if (leaf != NULL) {
        put_be64(out + 2 + origin.count, *leaf);
    }
    return (struct view){out, 2 + origin.count + (leaf != NULL ? 8 : 0)};
}

/* Advance *name to the next row of this kind and log.  STATUS_NOT_FOUND: there is none. */
static enum status
next_row(struct store_txn *txn, struct view network, uint8_t kind, struct view origin,
         struct view *name, struct view *value)
{
    enum status st = store_kv_next(txn, SPACE_DIGEST, network, *name, name, value);
    bool ours = st == STATUS_OK && name->count == 2 + origin.count + 8 &&
                name->bytes[0] == kind && name->bytes[1 + origin.count] == 0 &&
                memcmp(name->bytes + 1, origin.bytes, origin.count) == 0;
    return st == STATUS_OK && !ours ? STATUS_NOT_FOUND : st;
}

static struct row
row_of(struct view name, struct view value)
{
    return (struct row){.of = {.leaf = get_be64(name.bytes + name.count - 8),
                               .from = get_be64(value.bytes),
                               .to = get_be64(value.bytes + 8),
                               .since_s = (int64_t)get_be64(value.bytes + 16),
                               .until_s = (int64_t)get_be64(value.bytes + 24),
                               .count = get_be32(value.bytes + 32)},
                        .number = get_be32(value.bytes + 36)};
}

static enum status
read_rows(struct store_txn *txn, struct view network, struct view origin, struct rows *out)
{
    uint8_t row_name[NAME_BYTES];
    struct view name = name_of(ROW, origin, NULL, row_name), value;
    enum status st;
    out->count = 0;
    while ((st = next_row(txn, network, ROW, origin, &name, &value)) == STATUS_OK) {
        if (value.count != ROW_BYTES || out->count == DIGEST_KEPT_MAX) {
            return STATUS_CORRUPT;
        }
        out->at[out->count++] = row_of(name, value);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
put_row(struct store_txn *txn, struct view network, struct view origin, const struct row *row)
{
    uint8_t name[NAME_BYTES], value[ROW_BYTES];
    put_be64(value, row->of.from);
    put_be64(value + 8, row->of.to);
    put_be64(value + 16, (uint64_t)row->of.since_s);
    put_be64(value + 24, (uint64_t)row->of.until_s);
    put_be32(value + 32, row->of.count);
    put_be32(value + 36, row->number);
    return store_kv_put(txn, SPACE_DIGEST, network, name_of(ROW, origin, &row->of.leaf, name),
                        (struct view){value, sizeof value});
}

static enum status
drop_row(struct store_txn *txn, const char *network, struct view origin, const struct row *row)
{
    uint8_t name[NAME_BYTES];
    struct view net = text_view(network);
    enum status st =
        store_kv_drop(txn, SPACE_DIGEST, net, name_of(ROW, origin, &row->of.leaf, name));
    THEN(st, store_kv_drop(txn, SPACE_DIGEST, net, name_of(ITEM, origin, &row->of.leaf, name)));
    return st == STATUS_OK && row->number != 0 ? shelf_forget(txn, network, row->number) : st;
}

/* ---- what is covered -----------------------------------------------------------------------
 */

/* Compute a log's digest_cover from its digests and store it, or delete it if there are
 * none. */
static enum status
put_cover(struct store_txn *txn, struct view network, struct view origin,
          const struct rows *rows)
{
    struct digest_cover cover = {.to = 0};
    uint8_t row_name[NAME_BYTES], value[COVER_BYTES];
    struct view name = name_of(COVER, origin, NULL, row_name);
    if (rows->count == 0) {
        return store_kv_drop(txn, SPACE_DIGEST, network, name);
    }

    for (size_t i = 0; i < rows->count; i++) {
        const struct row *row = &rows->at[i];
        if (i == 0 ||
            row->of.from > cover.to) { /* The covered range starts again after a gap. */
            cover = (struct digest_cover){
                .from = row->of.from, .to = row->of.to, .since_s = row->of.since_s};
        }
        cover.to = row->of.to > cover.to ? row->of.to : cover.to;
        cover.until_s = row->of.until_s > cover.until_s ? row->of.until_s : cover.until_s;
        cover.leaf = row->of.leaf;
    }

    put_be64(value, cover.from);
    put_be64(value + 8, cover.to);
    put_be64(value + 16, (uint64_t)cover.since_s);
    put_be64(value + 24, (uint64_t)cover.until_s);
    put_be64(value + 32, cover.leaf);
    put_be64(value + 40, (uint64_t)rows->at[0].of.until_s);
    return store_kv_put(txn, SPACE_DIGEST, network, name, (struct view){value, sizeof value});
}

enum status
digest_covered(struct store_txn *txn, const char *network, struct view origin,
               struct digest_cover *out)
{
    uint8_t name[NAME_BYTES];
    struct view value;
    if (origin.count > ORIGIN_CHARS_MAX) {
        return STATUS_NOT_FOUND;
    }

    TRY(store_kv_get(txn, SPACE_DIGEST, text_view(network), name_of(COVER, origin, NULL, name),
                     &value));
    if (value.count != COVER_BYTES) {
        return STATUS_CORRUPT;
    }

    *out = (struct digest_cover){.from = get_be64(value.bytes),
                                 .to = get_be64(value.bytes + 8),
                                 .since_s = (int64_t)get_be64(value.bytes + 16),
                                 .until_s = (int64_t)get_be64(value.bytes + 24),
                                 .leaf = get_be64(value.bytes + 32)};
    return STATUS_OK;
}

/* Advance `origin` to the next log that has a COVER row, and get that row's value. */
static enum status
next_cover(struct store_txn *txn, struct view network, char origin[ORIGIN_CHARS_MAX + 1],
           struct view *value)
{
    uint8_t row_name[NAME_BYTES];
    struct view name = name_of(COVER, text_view(origin), NULL, row_name);
    TRY(store_kv_next_under(txn, SPACE_DIGEST, network, name, 1, &name, value));
    if (value->count != COVER_BYTES || name.count > ORIGIN_CHARS_MAX + 2) {
        return STATUS_CORRUPT;
    }
    /* The copy includes the key's terminating zero byte. */
    memcpy(origin, name.bytes + 1, name.count - 1);
    return STATUS_OK;
}

enum status
digest_next_log(struct store_txn *txn, const char *network, char origin[ORIGIN_CHARS_MAX + 1])
{
    struct view value;
    return next_cover(txn, text_view(network), origin, &value);
}

/* ---- keeping -------------------------------------------------------------------------------
 */

static enum status
check(const struct digest_item *item, int64_t now_s, struct digest_entry *entry,
      struct digest_set *set)
{
    struct hash hash;
    enum status st = digest_read(item->entry, entry);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_MALFORMED : st;
    }
    if (item->proof.count > DIGEST_PROOF_BYTES_MAX || item->origin.count > ORIGIN_CHARS_MAX) {
        return STATUS_TOO_BIG;
    }
    if (item->entry.count > DIGEST_ENTRY_BYTES_MAX || entry->to > item->leaf) {
        return STATUS_MALFORMED;
    }
    if (entry->until_s > now_s + CHARTER_SKEW_S_MAX) {
        return STATUS_NOT_YET;
    }

    sha256(item->set.bytes, item->set.count, &hash);
    if (!hash_equal(&hash, &entry->hash)) {
        return STATUS_BAD_PROOF;
    }

    st = digest_set_open(item->set, set);
    return st == STATUS_OK && set->count != entry->count ? STATUS_MALFORMED : st;
}

/* Whether digest `a` makes `b` redundant.  If both have the same entries and end time, the
 * later leaf wins. */
static bool
covers(const struct digest_stretch *a, const struct digest_stretch *b)
{
    const bool has_as_much = a->from <= b->from && a->to >= b->to && a->until_s >= b->until_s;
    const bool has_more = a->from < b->from || a->to > b->to || a->until_s > b->until_s;
    return has_as_much && (has_more || a->leaf >= b->leaf);
}

/* Drop the digests that `row` covers, and insert `row` into `rows` in leaf order.
 * STATUS_EXISTS: a stored digest already covers `row`. */
static enum status
replace(struct store_txn *txn, const char *network, struct view origin, struct rows *rows,
        const struct row *row)
{
    size_t left = 0;
    for (size_t i = 0; i < rows->count; i++) {
        if (covers(&rows->at[i].of, &row->of)) {
            return STATUS_EXISTS;
        }
    }

    for (size_t i = 0; i < rows->count; i++) {
        if (covers(&row->of, &rows->at[i].of)) {
            TRY(drop_row(txn, network, origin, &rows->at[i]));
        } else {
            rows->at[left++] = rows->at[i];
        }
    }
    if (left == DIGEST_KEPT_MAX) {
        return STATUS_TOO_BIG;
    }

    rows->count = left + 1;
    for (; left > 0 && rows->at[left - 1].of.leaf > row->of.leaf; left--) {
        rows->at[left] = rows->at[left - 1];
    }

    rows->at[left] = *row;
    return STATUS_OK;
}

static enum status
put_item(struct store_txn *txn, struct view network, const struct digest_item *item)
{
    uint8_t name[NAME_BYTES];
    size_t count = 1 + item->entry.count + 4 + item->proof.count + item->set.count;
    uint8_t *value = xmalloc(count), *at = value;
    *at++ = (uint8_t)item->entry.count;
    memcpy(at, item->entry.bytes, item->entry.count);
    at += item->entry.count;
    put_be32(at, (uint32_t)item->proof.count);
    at += 4;
    if (item->proof.count > 0) {
        memcpy(at, item->proof.bytes, item->proof.count);
    }

    memcpy(at + item->proof.count, item->set.bytes, item->set.count);
    enum status st =
        store_kv_put(txn, SPACE_DIGEST, network, name_of(ITEM, item->origin, &item->leaf, name),
                     (struct view){value, count});
    free(value);
    return st;
}

enum status
digest_keep(struct store_txn *txn, const char *network, const struct digest_item *item,
            int64_t now_s)
{
    struct digest_entry entry;
    struct digest_set set;
    struct rows rows;
    struct view net = text_view(network);
    const struct shelf_place place = {item->origin, item->leaf};
    TRY(check(item, now_s, &entry, &set));

    struct row row = {
        .of = {item->leaf, entry.from, entry.to, entry.since_s, entry.until_s, entry.count}};
    TRY(read_rows(txn, net, item->origin, &rows));
    TRY(replace(txn, network, item->origin, &rows, &row));
    if (set.count > 0) {
        TRY(shelf_add(txn, network, (uint32_t)(entry.until_s / DAY_S), now_s, &place, &set,
                      &row.number));
    }

    TRY(put_row(txn, net, item->origin, &row));
    TRY(put_item(txn, net, item));
    return put_cover(txn, net, item->origin, &rows);
}

/* ---- reading -------------------------------------------------------------------------------
 */

static enum status
read_item(struct view value, struct digest_item *out)
{
    const size_t entry = value.count > 0 ? value.bytes[0] : 0;
    if (value.count < 1 + entry + 4) {
        return STATUS_CORRUPT;
    }
    out->entry = (struct view){value.bytes + 1, entry};

    /* The set is what remains behind the proof. */
    out->set = view_from(value, 1 + entry);
    return proven_next(&out->set, &out->proof) ? STATUS_OK : STATUS_CORRUPT;
}

enum status
digest_next(struct store_txn *txn, const char *network, struct view origin, uint64_t from_leaf,
            struct digest_item *out)
{
    uint8_t row_name[NAME_BYTES];
    uint64_t before = from_leaf - 1;
    if (origin.count > ORIGIN_CHARS_MAX) {
        return STATUS_NOT_FOUND;
    }
    struct view name = name_of(ITEM, origin, from_leaf == 0 ? NULL : &before, row_name), value;
    TRY(next_row(txn, text_view(network), ITEM, origin, &name, &value));
    out->leaf = get_be64(name.bytes + name.count - 8);
    out->origin = (struct view){name.bytes + 1, origin.count};
    return read_item(value, out);
}

enum status
digest_next_stretch(struct store_txn *txn, const char *network, struct view origin,
                    uint64_t from_leaf, struct digest_stretch *out)
{
    uint8_t row_name[NAME_BYTES];
    uint64_t before = from_leaf - 1;
    if (origin.count > ORIGIN_CHARS_MAX) {
        return STATUS_NOT_FOUND;
    }
    struct view name = name_of(ROW, origin, from_leaf == 0 ? NULL : &before, row_name), value;
    TRY(next_row(txn, text_view(network), ROW, origin, &name, &value));
    if (value.count != ROW_BYTES) {
        return STATUS_CORRUPT;
    }
    *out = row_of(name, value).of;
    return STATUS_OK;
}

/* A digest whose set may contain tokens[which]. */
struct where {
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t leaf;
    size_t which;
};
struct search {
    struct where *at;
    size_t count, room;
    size_t left_out;
};

static enum status
note_set(void *context, const struct shelf_place *place, size_t which)
{
    struct search *search = context;
    size_t before = 0;
    for (size_t i = 0; i < search->count; i++) {
        before += text_is(place->origin, search->at[i].origin);
    }
    if (before >= DIGEST_HITS_MAX) {
        search->left_out++;
        return STATUS_OK;
    }
    list_grow(&search->at, &search->room, search->count + 1, sizeof *search->at);
    struct where *where = &search->at[search->count++];
    *where = (struct where){.leaf = place->leaf, .which = which};
    memcpy(where->origin, place->origin.bytes, place->origin.count);
    return STATUS_OK;
}

static void
add_hit(struct digest_hits *hits, const struct where *where, const struct digest_entry *entry,
        uint32_t at)
{
    list_grow(&hits->at, &hits->room, hits->count + 1, sizeof *hits->at);
    struct digest_hit *hit = &hits->at[hits->count++];
    *hit = (struct digest_hit){.leaf = where->leaf,
                               .since_s = entry->since_s,
                               .until_s = entry->until_s,
                               .place = at,
                               .which = where->which};
    memcpy(hit->origin, where->origin, sizeof hit->origin);
}

/* Find the places of a token in a set. */
static enum status
look_into(struct store_txn *txn, struct view network, const struct where *where,
          const struct token *token, int64_t from_s, struct digest_hits *hits)
{
    struct digest_set set;
    struct digest_entry entry;
    struct digest_item item;
    struct view value;
    uint8_t name[NAME_BYTES];
    uint32_t at = 0;
    enum status st =
        store_kv_get(txn, SPACE_DIGEST, network,
                     name_of(ITEM, text_view(where->origin), &where->leaf, name), &value);
    THEN(st, read_item(value, &item));
    THEN(st, digest_read(item.entry, &entry));
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_CORRUPT : st;
    }
    if (entry.until_s < from_s) {
        return STATUS_OK;
    }

    digest_set_again(item.set, &set);
    for (unsigned n = digest_set_find(&set, token, &at); n > 0; n--) {
        add_hit(hits, where, &entry, at++);
    }
    return st;
}

static void
warm_sets(struct store_txn *txn, struct view network, const struct search *search)
{
    uint8_t (*bytes)[NAME_BYTES] = xcalloc(search->count + 1, sizeof *bytes);
    struct view *names = xcalloc(search->count + 1, sizeof *names);
    for (size_t i = 0; i < search->count; i++) {
        names[i] =
            name_of(ITEM, text_view(search->at[i].origin), &search->at[i].leaf, bytes[i]);
    }
    store_kv_warm(txn, SPACE_DIGEST, network, names, search->count);
    free(names);
    free(bytes);
}

enum status
digest_search(struct store_txn *txn, const char *network, const struct token *tokens,
              size_t count, int64_t from_s, struct digest_hits *out)
{
    struct search search = {.at = NULL};
    struct view net = text_view(network);
    uint32_t from_day = from_s <= 0 ? 0 : (uint32_t)(from_s / DAY_S);
    *out = (struct digest_hits){.at = NULL};
    enum status st = shelf_search(txn, network, from_day, tokens, count, note_set, &search);
    if (st == STATUS_OK) {
        warm_sets(txn, net, &search);
    }
    for (size_t i = 0; st == STATUS_OK && i < search.count; i++) {
        st = look_into(txn, net, &search.at[i], &tokens[search.at[i].which], from_s, out);
    }
    out->left_out = search.left_out;
    free(search.at);
    return st;
}

void
digest_hits_free(struct digest_hits *hits)
{
    free(hits->at);
    *hits = (struct digest_hits){.at = NULL};
}

/* ---- merging and expiring ---- */

/* Drop the oldest digests of a log. */
static enum status
drop_old(struct store_txn *txn, const char *network, struct view origin, int64_t before_s)
{
    struct rows rows;
    struct view net = text_view(network);
    size_t gone = 0;
    TRY(read_rows(txn, net, origin, &rows));
    while (gone < rows.count && rows.at[gone].of.until_s < before_s) {
        TRY(drop_row(txn, network, origin, &rows.at[gone++]));
    }
    rows.count -= gone;
    memmove(rows.at, rows.at + gone, rows.count * sizeof *rows.at);
    return put_cover(txn, net, origin, &rows);
}

/* Find a log whose oldest digest ended before `before_s`. */
static enum status
find_old(struct store_txn *txn, struct view network, int64_t before_s,
         char origin[ORIGIN_CHARS_MAX + 1], bool *found)
{
    struct view value;
    enum status st;
    origin[0] = '\0';
    *found = false;
    while (!*found && (st = next_cover(txn, network, origin, &value)) == STATUS_OK) {
        *found = (int64_t)get_be64(value.bytes + 40) < before_s;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
digest_tidy(struct store_txn *txn, const char *network, int64_t before_s, int64_t now_s,
            bool *more)
{
    char origin[ORIGIN_CHARS_MAX + 1];
    uint32_t from_day = before_s <= 0 ? 0 : (uint32_t)(before_s / DAY_S);
    enum status st = shelf_tidy(txn, network, from_day, now_s, more);
    if (st == STATUS_OK && !*more) {
        st = find_old(txn, text_view(network), before_s, origin, more);
        st =
            st == STATUS_OK && *more ? drop_old(txn, network, text_view(origin), before_s) : st;
    }
    return st;
}
