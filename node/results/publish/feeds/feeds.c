#include "node/results/publish/feeds/feeds.h"

#include "proto/base.h"

#include "proto/bigend.h"
#include "store/kv.h"

enum { ROW_BYTES = 16 + FEED_STEPS / 8 };

/* Build a sender's key, which is a dot and its name.  The dot avoids an empty key, which the
 * store refuses, and distinguishes senders from the rows about images in the same space. */
static struct view
key_of(const char *sender, char key[FEED_NAME_BYTES + 2])
{
    size_t length = strnlen(sender, FEED_NAME_BYTES);
    while (length > 0 && (sender[length] & 0xc0) == 0x80) {
        length--; /* Do not cut a UTF-8 character in two. */
    }
    key[0] = '.';
    memcpy(key + 1, sender, length);
    key[length + 1] = '\0';
    return (struct view){(const uint8_t *)key, length + 1};
}

static enum status
read_row(struct view name, struct view row, struct feed *out)
{
    if (row.count != ROW_BYTES || name.count == 0 || name.count > FEED_NAME_BYTES + 1) {
        return STATUS_CORRUPT;
    }
    memcpy(out->name, name.bytes + 1, name.count - 1);
    out->name[name.count - 1] = '\0';
    out->first = get_be64(row.bytes);
    out->last = get_be64(row.bytes + 8);
    memcpy(out->steps, row.bytes + 16, sizeof out->steps);
    return STATUS_OK;
}

enum status
feeds_next(struct store_txn *txn, const char *network, const char *after, struct feed *out)
{
    char key[FEED_NAME_BYTES + 2];
    struct view name, row;
    const struct view from = after == NULL ? (struct view){NULL, 0} : key_of(after, key);
    TRY(store_kv_next(txn, SPACE_FEED, text_view(network), from, &name, &row));
    return text_begins(name, ".") ? read_row(name, row, out) : STATUS_NOT_FOUND;
}

/* Make room for another sender, if there are too many. */
static enum status
drop_oldest(struct store_txn *txn, const char *network)
{
    struct feed one, oldest = {.last = UINT64_MAX};
    char key[FEED_NAME_BYTES + 2];
    unsigned count = 0;
    enum status st = feeds_next(txn, network, NULL, &one);
    for (; st == STATUS_OK; count++) {
        oldest = one.last < oldest.last ? one : oldest;
        st = feeds_next(txn, network, one.name, &one);
    }

    if (st != STATUS_NOT_FOUND) {
        return st;
    }
    if (count < FEEDS_MAX) {
        return STATUS_OK;
    }
    return store_kv_drop(txn, SPACE_FEED, text_view(network), key_of(oldest.name, key));
}

enum status
feeds_note(struct store_txn *txn, const char *network, const char *sender, int64_t now_s)
{
    char key[FEED_NAME_BYTES + 2];
    const struct view name = key_of(sender, key);
    uint8_t bytes[ROW_BYTES];
    struct feed feed = {.first = 0};
    struct view row;
    enum status st = store_kv_get(txn, SPACE_FEED, text_view(network), name, &row);
    if (st == STATUS_NOT_FOUND) {
        st = drop_oldest(txn, network);
    } else if (st == STATUS_OK) {
        st = read_row(name, row, &feed);
    }
    if (st != STATUS_OK || !feed_note(&feed, now_s)) {
        return st;
    }

    put_be64(bytes, feed.first);
    put_be64(bytes + 8, feed.last);
    memcpy(bytes + 16, feed.steps, sizeof feed.steps);
    return store_kv_put(txn, SPACE_FEED, text_view(network), name,
                        (struct view){bytes, sizeof bytes});
}
