#include "node/core/digest/shelf.h"

#include "proto/base.h"

#include "node/core/digest/lists.h"
#include "proto/list.h"
#include "store/kv.h"

enum { TOKEN_BITS = 64, BUCKET_BITS = TOKEN_BITS - DIGEST_LOW_BITS };

enum status
shelf_add(struct store_txn *txn, const char *network, uint32_t day, int64_t now_s,
          const struct shelf_place *place, const struct digest_set *set, uint32_t *number)
{
    uint64_t row[LIST_ROW_ENTRIES], bits, last = 0;
    struct shelf_list list = {.day = day, .made_s = now_s};
    struct digest_walk walk = {.set = set};
    struct view net = text_view(network);
    const uint64_t end = UINT64_C(1) << (BUCKET_BITS - 1 - set->bucket_bits);
    size_t count = 0;
    assert(end > UINT64_C(1) << NUMBER_BITS >> 1 && place->origin.count <= ORIGIN_CHARS_MAX);
    enum status st = lists_number(txn, net, &list.id);
    *number = set_number(list.id);
    THEN(st, lists_name_set(txn, net, *number, place));
    while (st == STATUS_OK && digest_set_next(&walk, &bits)) {
        uint64_t entry = bits | end | *number;
        if (entry == last) {
            continue; /* Two tokens are equal after truncation. */
        }
        if (count == LIST_ROW_ENTRIES) {
            st = list_row_put(txn, net, list.id, row, count);
            count = 0;
        }
        row[count++] = last = entry;
        list.entries++;
    }

    st = st == STATUS_OK && count > 0 ? list_row_put(txn, net, list.id, row, count) : st;
    return st == STATUS_OK && list.entries > 0 ? lists_put(txn, net, &list) : st;
}

/* Whether the truncated token in a list entry matches the leading bits of `token`. */
static bool
is_alike(uint64_t entry, uint64_t token)
{
    uint64_t cut = entry >> NUMBER_BITS;
    return cut != 0 && ((entry ^ token) >> (NUMBER_BITS + __builtin_ctzll(cut)) >> 1) == 0;
}

/* The first entry of a row that is not below `from`. */
static size_t
first_from(struct view row, uint64_t from)
{
    size_t at;
    LIST_PLACE(at, row.count / 8, get_be64(row.bytes + 8 * at) < from);
    return at;
}

/* A list entry that matches tokens[which]. */
struct match {
    uint64_t entry;
    size_t which;
};
struct search {
    struct store_txn *txn;
    struct view network;
    struct match *found;
    size_t found_count, found_room;
};

/* Return a lower bound for the list entries that can match `token`: its first 24 bits, followed
 * by zeros. */
static uint64_t
first_alike(const struct token *token)
{
    return get_be64(token->bytes) >> BUCKET_BITS << BUCKET_BITS;
}

static enum status
search_list(struct search *search, uint32_t list, const struct token *token, size_t which)
{
    uint64_t bits = get_be64(token->bytes), from = first_alike(token), last;
    const uint64_t to = from | ((UINT64_C(1) << BUCKET_BITS) - 1);
    struct view row;
    enum status st;
    while ((st = list_row(search->txn, search->network, list, from, &last, &row)) ==
           STATUS_OK) {
        for (size_t i = first_from(row, from); i < row.count / 8; i++) {
            uint64_t entry = get_be64(row.bytes + 8 * i);
            if (entry > to) {
                return STATUS_OK;
            }
            if (!is_alike(entry, bits)) {
                continue;
            }
            list_grow(&search->found, &search->found_room, search->found_count + 1,
                      sizeof *search->found);
            search->found[search->found_count++] = (struct match){entry, which};
        }
        if (last >= to) {
            return STATUS_OK;
        }
        from = last + 1;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
search_lists(struct search *search, const struct shelf_list *lists, size_t lists_count,
             const struct token *tokens, size_t count)
{
    struct list_names names;
    enum status st = STATUS_OK;

    list_names_open(&names, lists_count * count);
    for (size_t i = 0; i < lists_count * count; i++) {
        list_names_row(&names, lists[i / count].id, first_alike(&tokens[i % count]));
    }

    store_kv_warm(search->txn, SPACE_DIGEST, search->network, names.at, names.count);
    for (size_t i = lists_count; st == STATUS_OK && i > 0; i--) {
        for (size_t k = 0; st == STATUS_OK && k < count; k++) {
            st = search_list(search, lists[i - 1].id, &tokens[k], k);
        }
    }

    list_names_free(&names);
    return st;
}

/* Call `hit` for each match whose set is still stored. */
static enum status
tell_sets(const struct search *search, shelf_hit_fn hit, void *context)
{
    struct list_names names;
    struct shelf_place place;
    enum status st = STATUS_OK;

    list_names_open(&names, search->found_count);
    for (size_t i = 0; i < search->found_count; i++) {
        list_names_set(&names, search->found[i].entry);
    }

    store_kv_warm(search->txn, SPACE_DIGEST, search->network, names.at, names.count);
    for (size_t i = 0; st == STATUS_OK && i < search->found_count; i++) {
        st = list_place(search->txn, search->network, search->found[i].entry, &place);
        st = st == STATUS_OK ? hit(context, &place, search->found[i].which) : none_is_fine(st);
    }

    list_names_free(&names);
    return st;
}

enum status
shelf_any(struct store_txn *txn, const char *network, uint32_t from_day, bool *any)
{
    struct shelf_list *lists;
    size_t count;
    enum status st = lists_read(txn, text_view(network), from_day, &lists, &count);
    *any = count > 0;
    free(lists);
    return st;
}

enum status
shelf_search(struct store_txn *txn, const char *network, uint32_t from_day,
             const struct token *tokens, size_t count, shelf_hit_fn hit, void *context)
{
    struct search search = {.txn = txn, .network = text_view(network)};
    struct shelf_list *lists;
    size_t lists_count;
    enum status st = lists_read(txn, search.network, from_day, &lists, &lists_count);
    THEN(st, search_lists(&search, lists, lists_count, tokens, count));
    THEN(st, tell_sets(&search, hit, context));
    free(search.found);
    free(lists);
    return st;
}
