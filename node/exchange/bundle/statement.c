#include "node/exchange/bundle/statement.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/kv.h"

/* The text that is signed: malloced. */
static uint8_t *
signed_text(const struct statement *s, size_t *count)
{
    size_t head = strlen(s->head), plain = protobuf_c_message_get_packed_size(s->plain);
    *count = head + plain + s->tail.count;
    uint8_t *text = xmalloc(*count);
    memcpy(text, s->head, head);
    (void)protobuf_c_message_pack(s->plain, text + head);
    if (s->tail.count > 0) {
        memcpy(text + head + plain, s->tail.bytes, s->tail.count);
    }
    return text;
}

void
statement_sign(const struct statement *s, const struct sign_key *key,
               uint8_t out[SIGNATURE_BYTES])
{
    size_t count;
    uint8_t *text = signed_text(s, &count);
    (void)crypto_sign_detached(out, NULL, text, count, key->secret_key);
    free(text);
}

static bool
key_counts(const Hr__PublicKeys *k, int64_t at_s)
{
    int64_t end = charter_log_key_end(k);
    return !k->revoked && k->statement.len == KEY_BYTES && (end == 0 || at_s < end) &&
           at_s >= (int64_t)k->from - CHARTER_SKEW_S_MAX;
}

bool
statement_key_counts(const Hr__MemberRow *member, const uint8_t key[KEY_BYTES], int64_t at_s)
{
    bool counts = false;
    for (size_t i = 0; member != NULL && i < member->n_keys && !counts; i++) {
        const Hr__PublicKeys *k = member->keys[i];
        counts = key_counts(k, at_s) && memcmp(k->statement.data, key, KEY_BYTES) == 0;
    }
    return counts;
}

enum status
statement_check(const struct statement *s, const Hr__MemberRow *member, int64_t at_s,
                const uint8_t signature[SIGNATURE_BYTES])
{
    size_t count;
    bool good = false;
    uint8_t *text = signed_text(s, &count);
    for (size_t i = member->n_keys; i-- > 0 && !good;) {
        const Hr__PublicKeys *k = member->keys[i];
        good = key_counts(k, at_s) &&
               crypto_sign_verify_detached(signature, text, count, k->statement.data) == 0;
    }
    free(text);
    return good ? STATUS_OK : STATUS_BAD_SIGNATURE;
}

enum status
statement_number(struct store_txn *txn, uint8_t space, const char *network, struct view name,
                 const char *exch, uint64_t *number)
{
    uint8_t value[8 + ORIGIN_CHARS_MAX];
    struct view before, log = text_view(exch);
    enum status st = store_kv_get(txn, space, text_view(network), name, &before);
    bool same = st == STATUS_OK && before.count == 8 + log.count &&
                memcmp(before.bytes + 8, log.bytes, log.count) == 0;
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return st;
    }
    *number = same ? get_be64(before.bytes) + 1 : 1;
    put_be64(value, *number);
    memcpy(value + 8, log.bytes, log.count);
    return store_kv_put(txn, space, text_view(network), name,
                        (struct view){value, 8 + log.count});
}
