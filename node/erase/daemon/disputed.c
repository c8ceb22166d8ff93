/* erase/daemon/disputed.c: takes back the copies of a result that an erasure keeps for a doubt.
 *
 * The result is published again as restricted, as for an opt-out, so that nodes of every
 * release delete the earlier record and must ask us.  A correction that is still on its way
 * stays open, because asking for it would cost its reader another round of the USB drive. */
#include "node/erase/daemon/erase.h"
#include "node/publish/daemon/publishing.h"
#include "node/publish/journal/grants.h"
#include "node/publish/opt_out_act.h"
#include "node/publish/persons.h"
#include "node/recall/rows.h"

enum { GRANTED_S = 60 * 86400 /* This covers the doubt, and a correction that answers it. */ };

/* Only full replication and letters leave copies at other nodes. */
static bool
may_have_copies(struct network *n, struct store_txn *txn)
{
    struct charter_settings settings;
    charter_settings(n->charter, &settings);
    bool may = settings.replication == CHARTER_FULL;
    for (size_t i = 0; !may && i < charter_member_count(n->charter); i++) {
        may = engine_coverage(n, txn, charter_member_at(n->charter, i)->institution).by_drive;
    }
    return may;
}

/* Everybody who had the result may come to need its correction.  retained_is_withheld decides
 * whose grant works. */
static enum status
grant_to_readers(const struct network *n, struct publisher *p, uint64_t leaf,
                 const struct ledger_row *row)
{
    const int64_t until_s = p->context->now_s + GRANTED_S;
    struct recall_row node = recall_row_of(RECALL_RELYING, "", n->pub.origin, leaf);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(p->txn, n->name, RECALL_LEAF, &node, &begun)) == STATUS_OK) {
        struct recall_row hosted = recall_row_of(RECALL_NAMED, node.who, n->pub.origin, leaf);
        bool hosted_begun = false;
        TRY(grants_change(p, row, node.who, until_s));
        while ((st = recall_row_next(p->txn, n->name, RECALL_LEAF, &hosted, &hosted_begun)) ==
               STATUS_OK) {
            TRY(grants_change(p, row, hosted.item, until_s));
        }
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* An earlier release kept no identifier, so the erasure's own come first. */
static enum status
restrict_row(struct publisher *p, struct erase_who *who, struct ledger_row *row)
{
    p->step_count = 0;
    for (size_t i = 0; i < who->named_count; i++) {
        if (memcmp(who->persons.at[i], row->person, HANDLE_BYTES) == 0) {
            Hr__Identifier id = HR__IDENTIFIER__INIT;
            id.type = who->named[i].type;
            id.value = who->named[i].value;
            return opt_out_restrict_row(p, &id, row);
        }
    }
    struct reopened opened;
    const enum status st = persons_open(p, row, &opened);
    if (st != STATUS_OK) {
        return st == STATUS_UNAVAILABLE ? STATUS_OK : st;
    }
    return opt_out_restrict_row(p, opened.id, row);
}

/* Restrict the newest version of a doubted leaf under both of its identifiers. */
static enum status
restrict_result(struct network *n, struct publisher *p, struct erase_who *who, uint64_t doubted)
{
    struct ledger_row row;
    struct rows rows = {0};
    uint64_t leaf = doubted;
    bool is_kept;
    bool is_own;
    TRY(retained_is_only_disputed(n, p->txn, &leaf, &is_kept));
    TRY(ledger_is_of(p->txn, p->log, leaf, who->member, &is_own));
    if (!is_kept || !is_own) {
        return STATUS_OK;
    }
    publisher_forget(p);
    TRY(ledger_get(p->txn, p->log, leaf, &row));
    TRY(standing_rows(p, row.handle, &rows));
    for (struct ledger_row *twin = rows.at; twin != rows.at + rows.count; twin++) {
        if (twin->group != row.group || !ledger_is_live(twin) || twin->held) {
            continue;
        }
        TRY(restrict_row(p, who, twin));
        struct ledger_row restricted;
        TRY(ledger_get(p->txn, p->log, twin->leaf, &restricted));
        if (restricted.replaced_by != NO_LEAF && twin->leaf == leaf) {
            TRY(ledger_get(p->txn, p->log, restricted.replaced_by, &restricted));
            TRY(restricted.held ? grant_to_readers(n, p, doubted, &restricted) : STATUS_OK);
        }
        n->pub.dirty = true;
    }
    return publisher_flush(p);
}

enum status
erase_restrict_disputed(struct network *n, struct store_txn *txn, struct erase_who *who)
{
    struct recall_row doubt = recall_row_of(RECALL_DOUBTED, "", n->pub.origin, 0);
    struct publisher *p;
    bool begun = false;
    enum status st;
    if (n->current_key == NULL || !may_have_copies(n, txn)) {
        return STATUS_OK;
    }
    TRY(engine_publisher_for(n, who->member, txn, &p));
    TRY(publisher_flush(p));
    while ((st = recall_row_next(txn, n->name, RECALL_FIRST, &doubt, &begun)) == STATUS_OK) {
        TRY(doubt.what == 0 ? restrict_result(n, p, who, doubt.leaf) : STATUS_OK);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}
