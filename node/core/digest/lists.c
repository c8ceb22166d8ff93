#include "node/core/digest/lists.h"

#include "proto/base.h"

#include "proto/list.h"
#include "store/cursor.h"
#include "store/spaces.h"

enum { LIST = 'L', ENTRIES = 'E', NUMBER = 'N', LAST_NUMBER = 'M' };
enum { LIST_VALUE_BYTES = 8 + 8 + 4 };

static struct view
list_name(uint32_t day, uint32_t id, uint8_t out[LIST_NAME_BYTES])
{
    out[0] = LIST;
    put_be32(out + 1, day);
    put_be32(out + 5, id);
    return (struct view){out, 1 + 4 + 4};
}

static struct view
entries_name(uint32_t list, uint64_t last, uint8_t out[LIST_NAME_BYTES])
{
    out[0] = ENTRIES;
    put_be32(out + 1, list);
    put_be64(out + 5, last);
    return (struct view){out, LIST_NAME_BYTES};
}

static struct view
number_name(uint32_t number, uint8_t out[LIST_NAME_BYTES])
{
    out[0] = NUMBER;
    put_be32(out + 1, number);
    return (struct view){out, 1 + 4};
}

enum status
lists_read(struct store_txn *txn, struct view network, uint32_t from_day,
           struct shelf_list **out, size_t *count)
{
    uint8_t from[LIST_NAME_BYTES];

    /* No list has the id 0, so this key precedes all lists of `from_day`. */
    struct view name = list_name(from_day, 0, from), value;
    size_t room = 0;
    enum status st;
    *out = NULL;
    *count = 0;
    while ((st = store_kv_next_under(txn, SPACE_DIGEST, network, name, 1, &name, &value)) ==
           STATUS_OK) {
        if (name.count != 1 + 4 + 4 || value.count != LIST_VALUE_BYTES) {
            return STATUS_CORRUPT;
        }
        list_grow(out, &room, *count + 1, sizeof **out);
        (*out)[(*count)++] = (struct shelf_list){.day = get_be32(name.bytes + 1),
                                                 .id = get_be32(name.bytes + 5),
                                                 .entries = get_be64(value.bytes),
                                                 .made_s = (int64_t)get_be64(value.bytes + 8),
                                                 .into = get_be32(value.bytes + 16)};
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
lists_put(struct store_txn *txn, struct view network, const struct shelf_list *list)
{
    uint8_t row_name[LIST_NAME_BYTES], value[LIST_VALUE_BYTES];
    struct view name = list_name(list->day, list->id, row_name);
    if (list->entries == 0) {
        return none_is_fine(store_kv_drop(txn, SPACE_DIGEST, network, name));
    }
    put_be64(value, list->entries);
    put_be64(value + 8, (uint64_t)list->made_s);
    put_be32(value + 16, list->into);
    return store_kv_put(txn, SPACE_DIGEST, network, name, (struct view){value, sizeof value});
}

enum status
lists_number(struct store_txn *txn, struct view network, uint32_t *out)
{
    static const uint8_t last[] = {LAST_NUMBER};
    const struct view name = {last, sizeof last};
    uint8_t row_name[LIST_NAME_BYTES];
    struct view value;
    uint64_t number;
    enum status st = store_kv_get_u64(txn, SPACE_DIGEST, network, name, &number);

    /* Set numbers wrap around, so skip 0 and any number that is still in use. */
    while (st == STATUS_OK) {
        *out = (uint32_t)++number;
        if (set_number(*out) != 0) {
            st = store_kv_get(txn, SPACE_DIGEST, network,
                              number_name(set_number(*out), row_name), &value);
        }
    }

    return st == STATUS_NOT_FOUND ? store_kv_put_u64(txn, SPACE_DIGEST, network, name, number)
                                  : st;
}

enum status
lists_name_set(struct store_txn *txn, struct view network, uint32_t number,
               const struct shelf_place *place)
{
    uint8_t name[LIST_NAME_BYTES], value[8 + ORIGIN_CHARS_MAX];
    put_be64(value, place->leaf);
    memcpy(value + 8, place->origin.bytes, place->origin.count);
    return store_kv_put(txn, SPACE_DIGEST, network, number_name(number, name),
                        (struct view){value, 8 + place->origin.count});
}

void
list_names_open(struct list_names *names, size_t room)
{
    *names = (struct list_names){xcalloc(room + 1, sizeof *names->at),
                                 xcalloc(room + 1, sizeof *names->bytes), 0};
}

void
list_names_free(struct list_names *names)
{
    free(names->at);
    free(names->bytes);
}

void
list_names_row(struct list_names *names, uint32_t list, uint64_t from)
{
    names->at[names->count] = entries_name(list, from, names->bytes[names->count]);
    names->count++;
}

void
list_names_set(struct list_names *names, uint64_t entry)
{
    names->at[names->count] = number_name(set_number(entry), names->bytes[names->count]);
    names->count++;
}

enum status
list_row(struct store_txn *txn, struct view network, uint32_t list, uint64_t from,
         uint64_t *last, struct view *entries)
{
    uint8_t row_name[LIST_NAME_BYTES];
    struct view name = entries_name(list, from - 1, row_name);
    name.count = from == 0 ? 5 : name.count;
    TRY(store_kv_next_under(txn, SPACE_DIGEST, network, name, 5, &name, entries));
    if (name.count != LIST_NAME_BYTES || entries->count == 0 || entries->count % 8 != 0 ||
        entries->count > LIST_ROW_ENTRIES * 8) {
        return STATUS_CORRUPT;
    }
    *last = get_be64(name.bytes + 5);
    return STATUS_OK;
}

enum status
list_row_put(struct store_txn *txn, struct view network, uint32_t list, const uint64_t *entries,
             size_t count)
{
    uint8_t name[LIST_NAME_BYTES], value[LIST_ROW_ENTRIES * 8];
    for (size_t i = 0; i < count; i++) {
        put_be64(value + 8 * i, entries[i]);
    }
    return store_kv_put(txn, SPACE_DIGEST, network,
                        entries_name(list, entries[count - 1], name),
                        (struct view){value, 8 * count});
}

enum status
list_row_drop(struct store_txn *txn, struct view network, uint32_t list, uint64_t last)
{
    uint8_t name[LIST_NAME_BYTES];
    return store_kv_drop(txn, SPACE_DIGEST, network, entries_name(list, last, name));
}

enum status
list_place(struct store_txn *txn, struct view network, uint64_t entry, struct shelf_place *out)
{
    uint8_t name[LIST_NAME_BYTES];
    struct view value;
    TRY(store_kv_get(txn, SPACE_DIGEST, network, number_name(set_number(entry), name), &value));
    if (value.count <= 8) {
        return STATUS_CORRUPT;
    }
    out->leaf = get_be64(value.bytes);
    out->origin = view_from(value, 8);
    return STATUS_OK;
}

enum status
shelf_forget(struct store_txn *txn, const char *network, uint32_t number)
{
    uint8_t name[LIST_NAME_BYTES];
    return store_kv_drop(txn, SPACE_DIGEST, text_view(network), number_name(number, name));
}
