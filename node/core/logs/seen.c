#include "node/core/logs/seen.h"

#include <string.h>

#include "crypto/tlog/checkpoint.h"
#include "node/core/logs/walk.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "store/kv.h"

/* Each head takes its name, size, root and at most 64 bytes around them. */
static_assert(SEEN_HEADS_MAX * (ORIGIN_CHARS_MAX + HASH_BYTES + 8 + 2 * 8) < ENTRY_BYTES_MAX,
              "an entry fits");

struct seen_head {
    Hr__Head head;
    char origin[ORIGIN_CHARS_MAX + 1];
    struct hash root;
};

/* Read the newest head of a log, if it is larger than the one that was named last. */
static enum status
read_head(struct store_txn *txn, const char *network, const struct store_log *log,
          struct seen_head *out, bool *grew)
{
    struct view bytes;
    struct checkpoint c;
    uint64_t named = 0;
    *grew = false;
    enum status st = store_note_get(txn, log->id, STORE_NOTE_HEAD, &bytes);
    if (st == STATUS_NOT_FOUND) {
        return STATUS_OK;
    }
    st = st == STATUS_OK
             ? store_kv_get_u64(txn, SPACE_SEEN, text_view(network), log->origin, &named)
             : st;
    if (st != STATUS_OK || checkpoint_peek(bytes, &c) != STATUS_OK || c.size <= named) {
        return st;
    }
    *grew = true;
    hr__head__init(&out->head);
    memcpy(out->origin, log->origin.bytes, log->origin.count);
    out->origin[log->origin.count] = '\0';
    out->root = c.root;
    out->head.origin = out->origin;
    out->head.size = c.size;
    out->head.root = (ProtobufCBinaryData){HASH_BYTES, out->root.bytes};
    return STATUS_OK;
}

enum status
seen_next(struct store_txn *txn, const char *network, uint64_t at_ms,
          char at[ORIGIN_CHARS_MAX + 1], uint8_t out[ENTRY_BYTES_MAX], size_t *count)
{
    struct seen_head heads[SEEN_HEADS_MAX];
    Hr__Head *list[SEEN_HEADS_MAX];
    Hr__Seen seen = HR__SEEN__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    struct store_log log;
    struct origin origin;
    enum status st = STATUS_OK;
    seen.at_ms = at_ms;
    seen.heads = list;
    while (seen.n_heads < SEEN_HEADS_MAX &&
           (st = logwalk_next(txn, network, ORIGIN_PUB, at, &log, &origin)) == STATUS_OK) {
        struct seen_head *h = &heads[seen.n_heads];
        bool grew = false;
        st = (log.flags & STORE_LOG_OWN) != 0 ? STATUS_OK
                                              : read_head(txn, network, &log, h, &grew);
        if (st == STATUS_OK && grew) {
            list[seen.n_heads++] = &h->head;
            st = store_kv_put_u64(txn, SPACE_SEEN, text_view(network), text_view(h->origin),
                                  h->head.size);
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
    if ((st != STATUS_OK && st != STATUS_NOT_FOUND) || seen.n_heads == 0) {
        return st;
    }
    e.what_case = HR__EXCH_ENTRY__WHAT_SEEN;
    e.seen = &seen;
    return pb_pack(&e.base, out, ENTRY_BYTES_MAX, count);
}
