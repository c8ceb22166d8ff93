/* erase/daemon/kept_results.c: lists the results that an erasure must keep for an open dispute
 * or recall, and has other nodes delete their copies.
 *
 * If other nodes may hold copies, such a result is republished as restricted, as for an
 * opt-out, so that nodes of every release delete the earlier record and must ask this node.  A
 * correction stays unrestricted if one of its readers is offline, because asking would take
 * another round trip of the USB drive.
 */
#include "node/exchange/bundle/state.h"
#include "node/exchange/erase/daemon/erase.h"
#include "node/exchange/recall/rows.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/journal/grants.h"
#include "node/results/publish/opt_out_act.h"
#include "node/results/publish/persons.h"
#include "proto/day.h"
#include "proto/list.h"

enum { GRANTED_S = 60 * DAY_S /* A grant lasts through a dispute and its correction. */ };

bool
erase_is_kept(const struct erase_who *who, uint64_t leaf)
{
    bool is = false;
    for (size_t i = 0; !is && i < who->kept_count; i++) {
        is = who->kept[i] == leaf;
    }
    return is;
}

void
erase_keep(struct erase_who *who, uint64_t leaf)
{
    if (erase_is_kept(who, leaf)) {
        return;
    }
    list_grow(&who->kept, &who->kept_room, who->kept_count + 1, sizeof *who->kept);
    who->kept[who->kept_count++] = leaf;
}

enum status
erase_keep_twins(struct network *network, struct store_txn *txn, struct erase_who *who)
{
    for (size_t i = 0; i < who->kept_count; i++) {
        struct publisher *publisher;
        struct ledger_row row;
        struct rows rows = {0};
        TRY(engine_publisher_for(network, who->member, txn, &publisher));
        publisher_forget(publisher);
        enum status st = ledger_get(txn, publisher->log, who->kept[i], &row);
        THEN(st,
             ledger_is_live(&row) ? standing_rows(publisher, row.handle, &rows) : STATUS_OK);
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
        for (size_t k = 0; k < rows.count; k++) {
            if (rows.at[k].group == row.group && ledger_is_live(&rows.at[k])) {
                erase_keep(who, rows.at[k].leaf);
            }
        }
    }
    return STATUS_OK;
}

/* Whether other nodes may hold copies of this node's records, which happens only through full
 * replication or letters on a USB drive. */
static bool
may_have_copies(struct network *network, struct store_txn *txn)
{
    struct charter_settings settings;
    charter_settings(network->charter, &settings);
    bool may = settings.replication == CHARTER_FULL;
    for (size_t i = 0; !may && i < charter_member_count(network->charter); i++) {
        may = engine_coverage(network, txn, charter_member_at(network->charter, i)->institution)
                  .by_drive;
    }
    return may;
}

/* Advance *reader to the next node that relies on reader->leaf or on an earlier version of that
 * result. */
static enum status
next_reader(const struct network *network, struct store_txn *txn, struct recall_row *reader,
            bool *begun)
{
    for (;;) {
        struct ledger_entry entry;
        const struct recall_row key = *reader;
        const uint64_t leaf = key.leaf;
        const enum status st = recall_row_next(txn, network->name, RECALL_LEAF, reader, begun);
        if (st != STATUS_NOT_FOUND) {
            return st;
        }
        TRY(ledger_entry(txn, network->pub.id, leaf, &entry));
        if (entry.follows >= leaf) {
            return STATUS_NOT_FOUND;
        }
        *reader = recall_row_of(key.kind, key.who, network->pub.origin, entry.follows);
        *begun = false;
    }
}

static bool
has_address(const struct network *network, const char *institution)
{
    const Hr__MemberRow *member = charter_member(network->charter, institution);
    return member != NULL && member->n_addresses > 0;
}

/* Set *must if the result must stay unrestricted because a correction is still on its way.  A
 * restriction would keep the value from an offline reader.  Under a newer network key it would
 * also move the result to another pseudonym, away from its recall. */
static enum status
must_stay_open(struct network *network, struct store_txn *txn, uint64_t leaf, bool *must)
{
    struct recall_row reader = recall_row_of(RECALL_RELYING, "", network->pub.origin, leaf);
    struct ledger_entry entry;
    bool begun = false;
    TRY(retained_is_on_its_way(network, txn, leaf, NULL, must));
    TRY(ledger_entry(txn, network->pub.id, leaf, &entry));
    if (!*must || entry.epoch != network->current_key->epoch) {
        return STATUS_OK;
    }

    enum status st;
    *must = false;
    while ((st = next_reader(network, txn, &reader, &begun)) == STATUS_OK) {
        const bool has_line = has_address(network, reader.who) ||
                              has_address(network, network->engine->institution);
        *must |= !has_line || engine_coverage(network, txn, reader.who).by_drive ||
                 bundle_has_courier(txn, network->name, reader.who, engine_now_ms());
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Grant the restricted result to all members that had it, because any of them may need its
 * correction. retained_is_withheld decides which of the grants take effect. */
static enum status
grant_to_readers(const struct network *network, struct publisher *publisher,
                 const struct ledger_row *row)
{
    const int64_t until_s = publisher->context->now_s + GRANTED_S;
    struct recall_row node = recall_row_of(RECALL_RELYING, "", network->pub.origin, row->leaf);
    bool begun = false;
    enum status st;
    while ((st = next_reader(network, publisher->txn, &node, &begun)) == STATUS_OK) {
        struct recall_row hosted =
            recall_row_of(RECALL_NAMED, node.who, network->pub.origin, row->leaf);
        bool hosted_begun = false;
        TRY(grants_change(publisher, row, node.who, until_s));
        while ((st = next_reader(network, publisher->txn, &hosted, &hosted_begun)) ==
               STATUS_OK) {
            TRY(grants_change(publisher, row, hosted.item, until_s));
        }
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Republish a row's result as restricted.  Prefer the identifier that the erasure request
 * names, because an earlier release stored none with the result. */
static enum status
restrict_row(struct publisher *publisher, struct erase_who *who, struct ledger_row *row)
{
    publisher->step_count = 0;
    for (size_t i = 0; i < who->named_count; i++) {
        if (memcmp(who->persons.at[i], row->person, HANDLE_BYTES) == 0) {
            Hr__Identifier id = HR__IDENTIFIER__INIT;
            id.type = who->named[i].type;
            id.value = who->named[i].value;
            return opt_out_restrict_row(publisher, &id, row);
        }
    }

    struct reopened opened;
    const enum status st = persons_open(publisher, row, &opened);
    if (st != STATUS_OK) {
        return st == STATUS_UNAVAILABLE ? STATUS_OK : st;
    }
    return opt_out_restrict_row(publisher, opened.id, row);
}

static enum status
restrict_result(struct network *network, struct publisher *publisher, struct erase_who *who,
                uint64_t leaf)
{
    struct ledger_row row;
    bool stays_open;
    const enum status st = ledger_get(publisher->txn, publisher->log, leaf, &row);
    if (st != STATUS_OK || !ledger_is_live(&row) || row.held) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    TRY(must_stay_open(network, publisher->txn, leaf, &stays_open));
    if (stays_open) {
        return STATUS_OK;
    }

    publisher_forget(publisher);
    TRY(restrict_row(publisher, who, &row));
    TRY(ledger_get(publisher->txn, publisher->log, leaf, &row));
    if (row.replaced_by != NO_LEAF) {
        TRY(ledger_get(publisher->txn, publisher->log, row.replaced_by, &row));
        TRY(row.held ? grant_to_readers(network, publisher, &row) : STATUS_OK);
    }

    network->pub.dirty = true;
    return publisher_flush(publisher);
}

enum status
erase_restrict_kept(struct network *network, struct store_txn *txn, struct erase_who *who)
{
    struct publisher *publisher;
    if (network->current_key == NULL || !may_have_copies(network, txn)) {
        return STATUS_OK;
    }
    TRY(engine_publisher_for(network, who->member, txn, &publisher));
    TRY(publisher_flush(publisher));
    for (size_t i = 0; i < who->kept_count; i++) {
        TRY(restrict_result(network, publisher, who, who->kept[i]));
    }
    return STATUS_OK;
}
