#include "node/results/publish/journal/rebuild.h"

#include "node/results/publish/channels.h"
#include "node/results/publish/critical.h"
#include "node/results/publish/erasure/erased.h"
#include "node/results/publish/journal/grants.h"
#include "node/results/publish/journal/opt_out.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/publish/journal/withdrawals.h"
#include "node/results/publish/returned.h"
#include "store/charter.h"

static enum status
apply_erasure(struct publisher *publisher, const Hr__ErasureChanged *item)
{
    if (item->now == NULL || item->person.len != HANDLE_BYTES) {
        return STATUS_CORRUPT;
    }
    Hr__ErasedPerson now = *item->now;
    now.member = text_lend(publisher->context->member);
    /* Reopen the erasure, because the backup may have brought back the person's texts and
     * numbers. */
    now.open = !now.bars_only;
    publisher->erased = true;
    return erased_put(publisher->txn, publisher->context->network, item->person.data, &now);
}

static enum status
apply_item(struct publisher *publisher, const Hr__JournalItem *item, bool *erased)
{
    bool changed;
    if (strlen(item->member) > INSTITUTION_CHARS_MAX) {
        return STATUS_CORRUPT;
    }
    if (publisher->context->network_key == NULL) {
        /* The node wrote this item as a hospital, but now has no network key to apply it
         * with. */
        return STATUS_UNAVAILABLE;
    }

    publisher_act_for(publisher, item->member);
    switch ((int)item->what_case) {
    case HR__JOURNAL_ITEM__WHAT_WITHDRAWAL:
        return taken_back_apply(publisher, item->withdrawal, &changed);
    case HR__JOURNAL_ITEM__WHAT_VOIDED:
        return taken_back_apply_void(publisher, item->voided, &changed);
    case HR__JOURNAL_ITEM__WHAT_DOCUMENT:
        return channels_apply(publisher, item->document, &changed);
    case HR__JOURNAL_ITEM__WHAT_NUMBER:
        TRY(numbers_apply(publisher, item->number));
        return returned_match_moved(publisher, item->number);
    case HR__JOURNAL_ITEM__WHAT_GRANT:
        return none_is_fine(grants_apply(publisher, item->grant));
    case HR__JOURNAL_ITEM__WHAT_OPT_OUT:
        return opted_out_apply(publisher, item->opt_out);
    case HR__JOURNAL_ITEM__WHAT_ERASURE:
        *erased = true;
        return apply_erasure(publisher, item->erasure);
    case HR__JOURNAL_ITEM__WHAT_RECORDS:
        *erased = true;
        for (size_t i = 0; i < item->records->n_leaves; i++) {
            TRY(erased_forget(publisher, item->records->leaves[i], NO_LEAF));
        }
        return STATUS_OK;
    default:
        return STATUS_NEWER;
    }
}

/* Earlier releases did not journal whom they erased, so take the person from the ledger row of
 * the erased result.  A journaled or later erasure of that person takes precedence. */
static enum status
deduce_erasure(struct publisher *publisher, const struct ledger_entry *entry)
{
    Hr__ErasedPerson said = HR__ERASED_PERSON__INIT, *before = NULL;
    struct ledger_row row;
    enum status st = ledger_get(publisher->txn, publisher->log, entry->replaces, &row);
    if (st != STATUS_OK || row.type == LEDGER_ERASED) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    said.at = entry->at_s != 0 ? entry->at_s : publisher->context->now_s;
    said.why = ERASED_WHY_OTHER;
    said.member = text_lend(entry->member);
    said.open = true;
    st = erased_get(publisher->txn, publisher->context->network, row.person, &publisher->opened,
                    &before);
    const bool supersedes = st == STATUS_OK && !before->journaled && before->at < said.at;
    if (st != STATUS_NOT_FOUND && !supersedes) {
        return st;
    }

    publisher->erased = true;
    return erased_put(publisher->txn, publisher->context->network, row.person, &said);
}

/* If this entry replaces an earlier one, note that in the ledger.  An erasure or an expiry also
 * deletes the earlier record, which the backup has brought back. */
static enum status
replay_replacement(struct publisher *publisher, uint64_t leaf, bool *erased)
{
    struct ledger_entry entry;
    TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
    if (entry.replaces >= leaf) {
        return STATUS_OK;
    }

    const bool deletes = entry.reason == REASON_ERASED || entry.reason == REASON_TOO_OLD;
    *erased = *erased || deletes;
    TRY(ledger_replace(publisher->txn, publisher->log, entry.replaces, leaf));
    if (!deletes) {
        return critical_note_returned(publisher, leaf);
    }

    if (entry.reason == REASON_ERASED) {
        TRY(deduce_erasure(publisher, &entry));
    }
    return erased_forget(publisher, entry.replaces, leaf);
}

/* This key of SPACE_RETURNED is set if the journal could not be decrypted. */
static const char unreadable[] = "unreadable";

enum status
rebuild_is_incomplete(struct store_txn *txn, const char *network, bool *is)
{
    uint64_t flag = 0;
    enum status st =
        store_kv_get_u64(txn, SPACE_RETURNED, text_view(network), text_view(unreadable), &flag);
    /* Check the other networks too, because a patient's lost request there would also apply
     * here. */
    for (struct view other = text_view(""); st == STATUS_OK && flag == 0;) {
        st = store_charter_next_network(txn, other, &other);
        THEN(st, store_kv_get_u64(txn, SPACE_RETURNED, other, text_view(unreadable), &flag));
    }
    *is = flag != 0;
    return none_is_fine(st);
}

enum status
rebuild_confirm(struct store_txn *txn, const char *network)
{
    return none_is_fine(
        store_kv_drop(txn, SPACE_RETURNED, text_view(network), text_view(unreadable)));
}

/* Flag the rebuild as incomplete because an entry's journal items cannot be decrypted.  That is
 * unnecessary if the entry itself says what was decided, as the withdrawal of a cancelled,
 * wrong or expired result does. */
static enum status
note_unreadable(struct publisher *publisher, uint64_t leaf)
{
    struct ledger_entry entry;
    TRY(ledger_entry(publisher->txn, publisher->log, leaf, &entry));
    if (entry.reason == REASON_CANCELLED || entry.reason == REASON_IN_ERROR ||
        entry.reason == REASON_TOO_OLD) {
        return STATUS_OK;
    }
    return store_kv_put_u64(publisher->txn, SPACE_RETURNED,
                            text_view(publisher->context->network), text_view(unreadable), 1);
}

/* Apply the journal items that begin at entry *leaf, and advance *leaf to their last entry. */
static enum status
replay_journal(struct publisher *publisher, uint64_t *leaf, bool *erased)
{
    struct pb_box box;
    enum status st = journal_read(publisher, leaf, &box);
    if (st == STATUS_BAD_KEY) {
        st = note_unreadable(publisher, *leaf);
    } else if (st == STATUS_OK && box.message != NULL) {
        const Hr__Journal *journal = box.message;
        for (size_t i = 0; st == STATUS_OK && i < journal->n_items; i++) {
            publisher_forget(publisher);
            st = apply_item(publisher, journal->items[i], erased);
        }
        for (size_t i = 0; i < journal->n_settings; i++) {
            const Hr__SharingSetting *setting = journal->settings[i];
            THEN(st, settings_put(publisher->txn, publisher->context->network, setting->name,
                                  setting->digest, true));
        }
    }

    pb_close(&box);
    return st;
}

enum status
rebuild_from(struct publisher *publisher, uint64_t first, bool *erased)
{
    *erased = false;
    TRY(publisher_flush(publisher));
    for (uint64_t leaf = first; leaf < publisher->next; leaf++) {
        publisher_forget(publisher);
        TRY(replay_replacement(publisher, leaf, erased));
        TRY(replay_journal(publisher, &leaf, erased));
    }
    return STATUS_OK;
}
