#include "node/results/publish/erasure/erased_persons.h"

#include "proto/base.h"

#include "node/results/publish/journal/journal.h"
#include "node/results/publish/message_row.h"
#include "store/index.h"
#include "store/kv.h"

bool
erased_has(const struct erased_persons *who, const uint8_t *person, size_t bytes)
{
    bool has = false;
    for (size_t i = 0; !has && bytes == HANDLE_BYTES && i < who->count; i++) {
        has = memcmp(who->at[i], person, HANDLE_BYTES) == 0;
    }
    return has;
}

enum status
erased_put(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
           const Hr__ErasedPerson *said)
{
    return message_row_put(txn, SPACE_ERASED, network, (struct view){person, HANDLE_BYTES},
                           &said->base);
}

enum status
erased_keeps(struct store_txn *txn, const char *network, const uint8_t person[HANDLE_BYTES],
             uint64_t leaf, bool *keeps)
{
    struct view value;
    struct pb_box box;
    TRY(store_kv_get(txn, SPACE_ERASED, text_view(network), (struct view){person, HANDLE_BYTES},
                     &value));
    const enum status st =
        pb_open(&box, &hr__erased_person__descriptor, value, STORE_KV_VALUE_BYTES_MAX);
    const Hr__ErasedPerson *said = box.message;
    *keeps = false;
    for (size_t i = 0; st == STATUS_OK && i < said->n_kept; i++) {
        *keeps |= said->kept[i] == leaf;
    }
    pb_close(&box);
    return st;
}

enum status
erased_next(struct store_txn *txn, const char *network, uint8_t person[HANDLE_BYTES],
            struct pb_arena *arena, Hr__ErasedPerson **out)
{
    struct view name, value;
    enum status st = store_kv_next(txn, SPACE_ERASED, text_view(network),
                                   (struct view){person, HANDLE_BYTES}, &name, &value);
    if (st == STATUS_OK && name.count != HANDLE_BYTES) {
        return STATUS_CORRUPT;
    }
    if (st == STATUS_OK) {
        memcpy(person, name.bytes, HANDLE_BYTES);
        st = erased_unpack(value, arena, out);
    }
    return st;
}

static enum status
put_and_journal(struct publisher *publisher, const uint8_t person[HANDLE_BYTES],
                const Hr__ErasedPerson *said)
{
    Hr__ErasureChanged item = HR__ERASURE_CHANGED__INIT;
    Hr__ErasedPerson now = HR__ERASED_PERSON__INIT;
    now.at = said->at;
    now.why = said->why;
    now.size = said->size;
    now.lifted = said->lifted;
    now.journaled = said->journaled;
    now.bars_only = said->bars_only;
    now.kept = said->kept;
    now.n_kept = said->n_kept;
    item.person = (ProtobufCBinaryData){HANDLE_BYTES, (uint8_t *)(uintptr_t)person};
    item.now = &now;
    publisher->erased = true;
    TRY(erased_put(publisher->txn, publisher->context->network, person, said));
    return journal_add_decision(publisher, HR__JOURNAL_ITEM__WHAT_ERASURE, &item);
}

enum status
erased_begin(struct publisher *publisher, const uint8_t person[HANDLE_BYTES],
             Hr__ErasedPerson *said)
{
    Hr__ErasedPerson *before = NULL;
    enum status st = erased_get(publisher->txn, publisher->context->network, person,
                                &publisher->opened, &before);
    TRY(none_is_fine(st));
    const bool deletes_here =
        st == STATUS_OK && !before->bars_only && (before->open || !erased_is_lifted(before));
    if (said->bars_only && deletes_here) {
        /* Keep the earlier erasure, which deletes data here, because a restore must repeat it.
         * admit() finds the new one in the other network. */
        return STATUS_OK;
    }

    const uint64_t lifted_before = st == STATUS_OK ? before->lifted : 0;
    said->size = publisher->next;
    said->lifted = lifted_before < publisher->next ? lifted_before : publisher->next;
    said->journaled = true;
    return put_and_journal(publisher, person, said);
}

enum status
erased_lift(struct publisher *publisher, const uint8_t person[HANDLE_BYTES])
{
    Hr__ErasedPerson *said = NULL;
    TRY(erased_get(publisher->txn, publisher->context->network, person, &publisher->opened,
                   &said));
    if (erased_is_lifted(said)) {
        return STATUS_NOT_FOUND;
    }
    said->lifted = publisher->next + 1;
    return put_and_journal(publisher, person, said);
}

/* ---- after a restore ---- */

/* The state of a search under one pseudonym for a withdrawal that erased a patient's
 * results. */
struct erasure {
    struct publisher *publisher;
    int64_t at_s; /* the time of the latest erasure found, or 0 */
    enum status status;
};

static bool
take_erasure(void *ctx, uint32_t log, uint64_t leaf)
{
    struct erasure *erasure = ctx;
    struct ledger_entry entry;
    if (log == erasure->publisher->log && leaf >= erasure->publisher->returned) {
        erasure->status = ledger_entry(erasure->publisher->txn, log, leaf, &entry);
        if (erasure->status == STATUS_OK && entry.what == PUBLISH_WITHDRAW &&
            entry.reason == REASON_ERASED &&
            strcmp(entry.member, erasure->publisher->context->member) == 0) {
            erasure->at_s = entry.at_s > erasure->at_s ? entry.at_s : erasure->at_s;
        }
    }
    return erasure->status == STATUS_OK;
}

/* Deduce a patient's erasure from the withdrawals that peers returned after a restore, because
 * earlier releases did not journal whom they erased.  Store it as open, so that the patient's
 * other data is erased again too. */
static enum status
deduce_returned_erasure(struct publisher *publisher, const Hr__Report *report,
                        const Hr__Identifier *id, const uint8_t person[HANDLE_BYTES],
                        int64_t *at_s)
{
    const struct publish_context *context = publisher->context;
    struct erasure erasure = {.publisher = publisher, .status = STATUS_OK};
    Hr__ErasedPerson said;
    struct token token;
    for (size_t e = 0; erasure.status == STATUS_OK && context->network_key != NULL &&
                       e <= context->earlier_count;
         e++) {
        const struct network_key *key =
            e == context->earlier_count ? context->network_key : &context->earlier[e];
        if (publish_token(key, report, id, &token) == STATUS_OK) {
            enum status st =
                store_index_find(publisher->txn, token.bytes, take_erasure, &erasure);
            erasure.status = st == STATUS_OK ? erasure.status : st;
        }
    }

    *at_s = erasure.at_s;
    hr__erased_person__init(&said);
    said.at = erasure.at_s;
    said.member = text_lend(context->member);
    said.why = ERASED_WHY_OTHER;
    said.open = true;
    return erasure.status == STATUS_OK && erasure.at_s != 0
               ? erased_put(publisher->txn, context->network, person, &said)
               : erasure.status;
}

enum status
erased_reopen(struct publisher *publisher, const uint8_t person[HANDLE_BYTES])
{
    Hr__ErasedPerson *said = NULL;
    const enum status st = erased_get(publisher->txn, publisher->context->network, person,
                                      &publisher->opened, &said);
    if (st != STATUS_OK || said->open || said->bars_only || erased_is_lifted(said)) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    said->open = true;
    return erased_put(publisher->txn, publisher->context->network, person, said);
}

/* ---- messages ---- */

enum status
erased_until(struct publisher *publisher, const Hr__Report *report, const Hr__Identifier *id,
             int64_t *at_s)
{
    uint8_t person[HANDLE_BYTES];
    Hr__ErasedPerson *said = NULL;
    identity_person(publish_identity_key(publisher->context), id, person);
    enum status st = erased_get(publisher->txn, publisher->context->network, person,
                                &publisher->opened, &said);
    *at_s = st == STATUS_OK && !erased_is_lifted(said) ? said->at : 0;
    if (st != STATUS_NOT_FOUND) {
        return st;
    }
    const bool restored = publisher->returned != NO_LEAF;
    return restored ? deduce_returned_erasure(publisher, report, id, person, at_s) : STATUS_OK;
}

enum status
erased_holder_until(struct publisher *publisher, const Hr__ErasedHolder *holder, int64_t *at_s)
{
    Hr__ErasedPerson *said = NULL;
    if (holder->person.len != HANDLE_BYTES) {
        return STATUS_CORRUPT;
    }
    enum status st = erased_get(publisher->txn, publisher->context->network,
                                holder->person.data, &publisher->opened, &said);
    *at_s = st == STATUS_OK && said->lifted <= holder->size ? holder->at : 0;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
