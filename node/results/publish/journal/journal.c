#include "node/results/publish/journal/journal.h"

#include "proto/base.h"
#include <sodium.h>

#include "node/core/logs/entry.h"
#include "node/results/publish/journal/last_decision.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/log.pb-c.h"
#include "store/log.h"

enum {
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SEAL_BYTES = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    FIELD_BYTES = 3, /* the tag and length of PubEntry.journal */
    /* Journal bytes per entry, leaving room for the Publish message that carries them. */
    PIECE_BYTES = PUB_ENTRY_BYTES_MAX - 72,
    JOURNAL_BYTES_MAX = 64 * 1024 * 1024
};

static const char key_label[] = "huren journal v1";

static void
add_packed(struct publisher *publisher, const Hr__Journal *one)
{
    size_t count = publisher->journal.count + hr__journal__get_packed_size(one);
    list_grow(&publisher->journal.bytes, &publisher->journal.room, count, 1);
    /* Appending packed protobuf messages concatenates their repeated fields. */
    hr__journal__pack(one, publisher->journal.bytes + publisher->journal.count);
    publisher->journal.count = count;
}

void
journal_add(struct publisher *publisher, Hr__JournalItem__WhatCase what, const void *body)
{
    Hr__JournalItem item = HR__JOURNAL_ITEM__INIT, *items = &item;
    Hr__Journal one = HR__JOURNAL__INIT;
    if (publisher->context->network_key == NULL) {
        return; /* This node is no hospital, and has no publications to restore. */
    }
    item.what_case = what;
    item.member = text_lend(publisher->context->member);
    /* All members of the union are pointers, so any of them can be set. */
    item.withdrawal = (void *)(uintptr_t)body;
    one.items = &items;
    one.n_items = 1;
    add_packed(publisher, &one);
}

enum status
journal_add_decision(struct publisher *publisher, Hr__JournalItem__WhatCase what,
                     const void *body)
{
    journal_add(publisher, what, body);

    /* The item goes into a queued entry or a later one, and a head covers whole transactions.
     */
    const struct last_decision decision = {publisher->context->now_s,
                                           publisher->next - publisher->count};
    return last_decision_put(publisher->txn, publisher->context->network, decision);
}

void
journal_add_setting(struct publisher *publisher, const char *name, uint64_t digest)
{
    Hr__SharingSetting setting = HR__SHARING_SETTING__INIT, *settings = &setting;
    Hr__Journal one = HR__JOURNAL__INIT;
    setting.name = text_lend(name);
    setting.digest = digest;
    one.settings = &settings;
    one.n_settings = 1;
    add_packed(publisher, &one);
}

/* Encrypt the pending journal items for the entry `leaf`, and return the size.  `out` needs
 * room for the items plus SEAL_BYTES.  The nonce depends on the leaf, so that equal items do
 * not encrypt alike. */
static size_t
seal(struct publisher *publisher, uint64_t leaf, uint8_t *out)
{
    uint8_t key[KEY_BYTES], place[8];
    crypto_generichash_state hasher;
    size_t count = publisher->journal.count;
    assert(count > 0);
    identity_subkey(publisher->context->ledger_key, key_label, key);
    put_be64(place, leaf);
    crypto_generichash_init(&hasher, publisher->context->ledger_key, KEY_BYTES, NONCE_BYTES);
    crypto_generichash_update(&hasher, place, sizeof place);
    crypto_generichash_update(&hasher, publisher->journal.bytes, count);
    crypto_generichash_final(&hasher, out, NONCE_BYTES);
    crypto_aead_xchacha20poly1305_ietf_encrypt(out + NONCE_BYTES, NULL,
                                               publisher->journal.bytes, count, place,
                                               sizeof place, NULL, out, key);
    sodium_memzero(key, sizeof key);
    publisher->journal.count = 0;
    return count + SEAL_BYTES;
}

/* Add the pending journal items to a queued entry.  The entry is repacked, because its fields
 * must stay in order. */
static void
attach_to(struct publisher *publisher, struct queued *queued)
{
    uint8_t sealed[PUB_ENTRY_BYTES_MAX];
    struct pb_box box;
    const struct view entry = {queued->made.entry, queued->made.entry_count};
    if (pb_open(&box, &hr__pub_entry__descriptor, entry, PUB_ENTRY_BYTES_MAX) == STATUS_OK) {
        Hr__PubEntry *published = box.message;
        published->journal =
            (ProtobufCBinaryData){seal(publisher, queued->row.leaf, sealed), sealed};
        queued->made.entry_count = hr__pub_entry__pack(published, queued->made.entry);
        queued->journaled = true;
    }
    pb_close(&box);
}

void
journal_attach(struct publisher *publisher)
{
    for (size_t i = publisher->count; i > 0 && publisher->journal.count > 0; i--) {
        struct queued *queued = &publisher->queue[i - 1];
        if (queued->journaled) {
            /* Attaching to an earlier entry would put the new items before older ones. */
            return;
        }
        const size_t needed =
            queued->made.entry_count + FIELD_BYTES + SEAL_BYTES + publisher->journal.count;
        if (queued->row.what == PUBLISH_WITHDRAW && needed <= PUB_ENTRY_BYTES_MAX) {
            attach_to(publisher, queued);
        }
    }
}

/* Append one piece of the encrypted items as a log entry.  To other nodes the entry looks like
 * a restricted report under a token that nobody looks up. */
static enum status
append_piece(struct publisher *publisher, ProtobufCBinaryData piece, bool continued)
{
    uint8_t bytes[PUB_ENTRY_BYTES_MAX], noise[TOKEN_BYTES + HASH_BYTES];
    Hr__PubEntry published = HR__PUB_ENTRY__INIT;
    Hr__Publish carrier = HR__PUBLISH__INIT;
    assert(piece.len <= PIECE_BYTES);
    crypto_generichash(noise, sizeof noise, piece.data, piece.len, NULL, 0);
    carrier.token = (ProtobufCBinaryData){TOKEN_BYTES, noise};
    carrier.sealed = (ProtobufCBinaryData){HASH_BYTES, noise + TOKEN_BYTES};

    /* An authority or auditor has no network key, and any epoch serves for this token. */
    carrier.epoch =
        publisher->context->network_key != NULL ? publisher->context->network_key->epoch : 1;
    published.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    published.publish = &carrier;
    published.journal = piece;
    published.continued = continued;
    const struct view entry = {bytes, hr__pub_entry__pack(&published, bytes)};
    publisher->next++;
    publisher->appended++;
    return store_log_append(publisher->txn, publisher->log, &entry, 1, NULL, NULL);
}

enum status
journal_write(struct publisher *publisher)
{
    if (publisher->journal.count == 0) {
        return STATUS_OK;
    }
    uint8_t *sealed = xmalloc(publisher->journal.count + SEAL_BYTES);
    const size_t count = seal(publisher, publisher->next, sealed);
    enum status st = STATUS_OK;
    for (size_t at = 0; st == STATUS_OK && at < count; at += PIECE_BYTES) {
        const bool continued = count - at > PIECE_BYTES;
        const size_t length = continued ? PIECE_BYTES : count - at;
        st = append_piece(publisher, (ProtobufCBinaryData){length, sealed + at}, continued);
    }
    free(sealed);
    return st;
}

struct pieces {
    uint8_t *bytes;
    size_t count, room;
    bool continued;
};

static enum status
read_piece(struct publisher *publisher, uint64_t leaf, struct pieces *all)
{
    struct view entry;
    struct pb_box box;
    TRY(store_entry_get(publisher->txn, publisher->log, leaf, &entry));
    enum status st = pb_open(&box, &hr__pub_entry__descriptor, entry, ENTRY_BYTES_MAX);
    const Hr__PubEntry *published = box.message;
    all->continued = st == STATUS_OK && published->continued;
    if (st == STATUS_OK) {
        list_add_bytes(&all->bytes, &all->count, &all->room, published->journal.data,
                       published->journal.len);
    }
    pb_close(&box);
    return st;
}

/* Decrypt the joined pieces in place and unpack them.  They begin at entry `first_leaf`. */
static enum status
unseal(const struct publisher *publisher, uint64_t first_leaf, struct pieces *all,
       struct pb_box *box)
{
    if (all->count <= SEAL_BYTES) {
        return STATUS_BAD_KEY;
    }
    uint8_t key[KEY_BYTES], place[8], *text = all->bytes + NONCE_BYTES;
    put_be64(place, first_leaf);
    identity_subkey(publisher->context->ledger_key, key_label, key);
    const int failed = crypto_aead_xchacha20poly1305_ietf_decrypt(
        text, NULL, NULL, text, all->count - NONCE_BYTES, place, sizeof place, all->bytes, key);
    sodium_memzero(key, sizeof key);
    if (failed != 0) {
        return STATUS_BAD_KEY;
    }
    return pb_open(box, &hr__journal__descriptor, (struct view){text, all->count - SEAL_BYTES},
                   JOURNAL_BYTES_MAX);
}

enum status
journal_read(struct publisher *publisher, uint64_t *leaf, struct pb_box *box)
{
    struct pieces all = {.bytes = NULL};
    const uint64_t first_leaf = *leaf;
    pb_box_init(box);
    enum status st = read_piece(publisher, first_leaf, &all);
    while (st == STATUS_OK && all.continued) {
        st = read_piece(publisher, ++*leaf, &all);
    }
    if (all.count > 0) {
        THEN(st, unseal(publisher, first_leaf, &all, box));
    }
    free(all.bytes);
    return st;
}
