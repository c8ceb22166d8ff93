#include "node/rules/home.h"

#include <stdlib.h>
#include <string.h>

#include "node/charter/store.h"
#include "node/rules/pack/file.h"
#include "proto/text.h"
#include "store/kv.h"

enum { ERROR_CHARS = 1024 };

static const struct view no_network = {NULL, 0};

enum status
policy_home_note(struct store_txn *txn, const struct hash *address)
{
    return store_kv_put(txn, SPACE_PACKS, no_network, (struct view){address->bytes, HASH_BYTES},
                        (struct view){NULL, 0});
}

enum status
policy_home_add_one(struct store_txn *txn, struct policy_set *set,
                    const uint8_t hash[HASH_BYTES])
{
    struct hash address;
    struct pack_header header;
    struct view lines, rules, vectors = {NULL, 0};
    uint8_t *file = NULL;
    size_t count;
    char error[ERROR_CHARS] = "";
    memcpy(address.bytes, hash, HASH_BYTES);
    if (policy_set_find_hash(set, hash) != SIZE_MAX) {
        return STATUS_OK;
    }
    enum status st = store_blob_get(txn, &address, &lines);
    st = st == STATUS_OK ? pack_header_decode(lines, &header) : st;
    st = st == STATUS_OK ? store_blob_get(txn, &header.rules, &rules) : st;
    if (st == STATUS_OK && header.vectors_bytes > 0) {
        st = store_blob_get(txn, &header.vectors, &vectors);
    }
    st = st == STATUS_OK ? pack_file_join(lines, rules, vectors, &file, &count) : st;
    if (st == STATUS_OK) {
        st = policy_set_add_file(set, (struct view){file, count}, NULL, 0, &address, error,
                                 sizeof error);
    }
    free(file);
    return st == STATUS_NO_MEMORY || st == STATUS_IO || st == STATUS_CORRUPT ? st : STATUS_OK;
}

/* Add the packs and annexes that the rows of a charter name, and mark them as those in
 * force. */
static enum status
add_of_charter(struct store_txn *txn, struct policy_set *set, const struct charter *c)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < charter_pack_count(c); i++) {
        const Hr__PolicyRow *row = charter_pack_at(c, i);
        uint8_t annexes[ANNEXES_OF_PACK_MAX][HASH_BYTES];
        size_t count = 0;
        if (row->hash.len == HASH_BYTES) {
            st = policy_home_add_one(txn, set, row->hash.data);
            policy_set_prefer(set, row->hash.data);
        }
        for (size_t k = 0; st == STATUS_OK && k < row->n_annexes; k++) {
            if (row->annexes[k]->hash.len == HASH_BYTES && count < ANNEXES_OF_PACK_MAX) {
                memcpy(annexes[count++], row->annexes[k]->hash.data, HASH_BYTES);
                st = policy_home_add_one(txn, set, row->annexes[k]->hash.data);
            }
        }
        if (st == STATUS_OK && count > 0 && count == row->n_annexes) {
            st = policy_set_name_annexes(set, row->pack, (const uint8_t(*)[HASH_BYTES])annexes,
                                         count);
            /* too many annexes: they count as unknown */
            st = st == STATUS_TOO_BIG ? STATUS_OK : st;
        }
    }
    return st;
}

enum status
policy_home_add(struct store_txn *txn, struct policy_set *set)
{
    char after[NETWORK_CHARS_MAX + 1] = "";
    struct view network, name, value, last = {NULL, 0};
    uint8_t at[HASH_BYTES];
    enum status st = STATUS_OK;
    while (st == STATUS_OK &&
           (st = store_charter_next_network(txn, text_view(after), &network)) == STATUS_OK) {
        struct charter *c = NULL;
        char reason[CHARTER_REASON_CHARS];
        memcpy(after, network.bytes, network.count);
        after[network.count] = '\0';
        st = charter_store_load_rules(txn, after, &c, reason);
        if (st == STATUS_OK) {
            st = add_of_charter(txn, set, c);
        } else if (st == STATUS_NOT_FOUND) {
            st = STATUS_OK;
        }
        charter_free(c);
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    while (st == STATUS_OK && (st = store_kv_next(txn, SPACE_PACKS, no_network, last, &name,
                                                  &value)) == STATUS_OK) {
        if (name.count != HASH_BYTES) {
            return STATUS_CORRUPT;
        }
        memcpy(at, name.bytes, HASH_BYTES);
        last = (struct view){at, HASH_BYTES};
        st = policy_home_add_one(txn, set, at);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
