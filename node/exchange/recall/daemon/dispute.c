#include "node/exchange/recall/daemon/dispute.h"

#include "node/exchange/recall/doubt.h"
#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/rivals.h"
#include "node/results/publish/steps.h"

static enum status
advance_to_newest(struct publisher *p, struct ledger_row *row)
{
    while (row->replaced_by != NO_LEAF) {
        TRY(steps_row(p, row->replaced_by, row));
    }
    return STATUS_OK;
}

static enum status
update_mark(struct network *n, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_entry entry;
    struct ledger_row first, row;
    struct publisher *p;
    uint32_t reason;
    TRY(ledger_entry(txn, n->pub.id, leaf, &entry));
    TRY(engine_publisher_for(n, entry.member, txn, &p));
    TRY(publisher_flush(p));
    publisher_forget(p);
    TRY(steps_row(p, leaf, &first));
    row = first;
    TRY(advance_to_newest(p, &row));
    TRY(doubt_of(txn, n->name, n->pub.origin, row.leaf, &reason));
    return reason != 0 ? rivals_mark(p, &row, DISPUTED_S) : rivals_end_dispute(p, &first);
}

bool
dispute_can_mark(struct network *n)
{
    if (n->charter == NULL) {
        return false;
    }
    struct charter_settings settings;
    charter_settings(n->charter, &settings);
    return settings.replication == CHARTER_FULL && engine_can_publish(n);
}

enum status
dispute_publish(void *ctx, struct store_txn *txn, const char *origin, uint64_t leaf)
{
    struct network *n = ctx;
    if (strcmp(origin, n->pub.origin) != 0 || !dispute_can_mark(n)) {
        return STATUS_OK;
    }
    /* The dispute must be recorded even if its report can no longer be opened and marked. */
    const enum status st = update_mark(n, txn, leaf);
    return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
}

static bool
lacks_mark(struct network *n, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_entry entry;
    struct publisher p;
    if (ledger_entry(txn, n->pub.id, leaf, &entry) != STATUS_OK ||
        snapshot_publisher(n, entry.member, txn, &p) != STATUS_OK) {
        return false;
    }

    struct ledger_row row;
    struct reopened o;
    uint32_t reason = 0;
    enum status st = steps_row(&p, leaf, &row);
    THEN(st, advance_to_newest(&p, &row));
    THEN(st, doubt_of(txn, n->name, n->pub.origin, row.leaf, &reason));
    const bool lacks = st == STATUS_OK && reason != 0 && ledger_is_live(&row) &&
                       persons_open(&p, &row, &o) == STATUS_OK && !part_is_marked(o.report);
    publisher_end(&p);
    return lacks;
}

bool
dispute_any_unmarked(struct network *n, struct store_txn *txn)
{
    struct recall_row open = recall_row_of(RECALL_DOUBT_OPEN, "", "", 0);
    bool begun = false;
    while (recall_row_next(txn, n->name, RECALL_ALL, &open, &begun) == STATUS_OK) {
        if (strcmp(open.origin, n->pub.origin) == 0 && lacks_mark(n, txn, open.leaf)) {
            return true;
        }
    }
    return false;
}

enum status
dispute_publish_all(struct network *n, struct store_txn *txn)
{
    struct recall_row open = recall_row_of(RECALL_DOUBT_OPEN, "", "", 0);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(txn, n->name, RECALL_ALL, &open, &begun)) == STATUS_OK) {
        TRY(dispute_publish(n, txn, open.origin, open.leaf));
    }
    return none_is_fine(st);
}

enum status
dispute_send_report(struct network *n, struct store_txn *txn, const char *member, uint64_t leaf,
                    struct call_sink *sink)
{
    struct publisher p;
    struct ledger_row row;
    struct reopened o;
    TRY(snapshot_publisher(n, member, txn, &p));

    enum status st = steps_row(&p, leaf, &row);
    THEN(st, advance_to_newest(&p, &row));
    THEN(st, persons_reopen(&p, row.leaf, &o));
    if (st == STATUS_OK && strcmp(p.context->member, member) == 0) {
        Hr__Report report = *o.report;
        report.held = report.held || row.held;
        const size_t count = hr__report__get_packed_size(&report);
        uint8_t *bytes = xmalloc(count);
        sink->blob(sink->ctx, "report", (struct view){bytes, hr__report__pack(&report, bytes)});
        free_secret(bytes, count);
    }

    publisher_end(&p);
    return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
}
