#include "node/exchange/lookup/searched.h"

#include <sodium.h>

#include "node/core/digest/collection.h"
#include "node/core/gossip/frontier.h"
#include "node/core/logs/walk.h"
#include "proto/text.h"

bool
searched_received(const struct searched *s, size_t member)
{
    return member < MEMBER_ROWS_MAX &&
           ((s->received[member / 8] | s->digests.received[member / 8]) >> member % 8 & 1) != 0;
}

/* Of some logs only the digests are here: they belong to what is searched. */
static enum status
find_digests(struct searched_digests *s, const struct charter *charter, const char *network,
             struct store_txn *txn, int64_t now_s)
{
    crypto_hash_sha256_state state;
    crypto_hash_sha256_init(&state);
    *s = (struct searched_digests){.at_s = 0};
    for (size_t i = 0; i < charter_member_count(charter) && i < MEMBER_ROWS_MAX; i++) {
        char origin[ORIGIN_CHARS_MAX + 1], text[FRONTIER_LINE_CHARS_MAX + 1];
        struct digest_cover c;
        origin_pub(network, charter_member_at(charter, i)->institution, origin);
        enum status st = digest_covered(txn, network, text_view(origin), &c);
        if (st == STATUS_OK) {
            struct frontier_line line = {
                .what = FRONTIER_DIGEST, .name = text_view(origin), .number = c.leaf + 1};
            size_t length = frontier_write(&line, text);
            text[length] = '\n';
            crypto_hash_sha256_update(&state, (const unsigned char *)text, length + 1);
            s->received[i / 8] |= (uint8_t)(1 << i % 8);
        } else if (st != STATUS_NOT_FOUND) {
            return st;
        }
    }
    crypto_hash_sha256_final(&state, s->as_of);
    s->at_s = now_s;
    return STATUS_OK;
}

enum status
searched_update(struct searched *s, const struct charter *charter, const char *network,
                struct store_txn *txn, int64_t now_s)
{
    struct charter_settings settings;
    uint64_t changes = store_log_changes(txn);
    enum status st = STATUS_OK;
    charter_settings(charter, &settings);
    bool digests = settings.replication == CHARTER_DIGEST;
    if (digests && (s->digests.at_s == 0 || now_s < s->digests.at_s ||
                    now_s >= s->digests.at_s + SEARCHED_DIGESTS_S)) {
        s->changes = 0;
        st = find_digests(&s->digests, charter, network, txn, now_s);
    }
    if (st != STATUS_OK || (changes != 0 && s->changes == changes)) {
        return st;
    }
    *s = (struct searched){.digests = s->digests};
    crypto_hash_sha256_state state;
    crypto_hash_sha256_init(&state);
    char after[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin o;
    while ((st = logwalk_next(txn, network, ORIGIN_PUB, after, &log, &o)) == STATUS_OK) {
        char text[FRONTIER_LINE_CHARS_MAX + 1];
        struct frontier_line line = {
            .what = FRONTIER_LOG, .name = log.origin, .number = log.size, .hash = log.root};
        size_t count = frontier_write(&line, text);
        crypto_hash_sha256_update(&state, (const unsigned char *)text, count);
        crypto_hash_sha256_update(&state, (const unsigned char *)"\n", 1);
        s->log_count++;
        size_t at = charter_member_place(charter, o.institution);
        struct view head; /* an empty log has one, too */
        if (at < charter_member_count(charter) && at < MEMBER_ROWS_MAX &&
            (log.size > 0 ||
             store_note_get(txn, log.id, STORE_NOTE_HEAD, &head) == STATUS_OK)) {
            s->received[at / 8] |= (uint8_t)(1 << at % 8);
        }
    }
    crypto_hash_sha256_update(&state, s->digests.as_of, digests ? HASH_BYTES : 0);
    crypto_hash_sha256_final(&state, s->as_of);
    s->changes = st == STATUS_NOT_FOUND ? changes : 0;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
