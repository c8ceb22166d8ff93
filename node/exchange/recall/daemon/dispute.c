#include "node/exchange/recall/daemon/dispute.h"

#include "node/exchange/recall/doubt.h"
#include "node/results/publish/daemon/snapshot.h"
#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/rivals.h"
#include "node/results/publish/steps.h"

static enum status
newest_row(struct publisher *publisher, uint64_t leaf, struct ledger_row *row)
{
    for (; leaf != NO_LEAF; leaf = row->replaced_by) {
        TRY(steps_row(publisher, leaf, row));
    }
    return STATUS_OK;
}

static enum status
update_mark(struct network *network, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_entry entry;
    struct ledger_row first;
    struct publisher *publisher;
    uint32_t reason;
    TRY(ledger_entry(txn, network->pub.id, leaf, &entry));
    TRY(engine_publisher_for(network, entry.member, txn, &publisher));
    TRY(publisher_flush(publisher));
    publisher_forget(publisher);
    TRY(steps_row(publisher, leaf, &first));

    /* A correction may have split the report into several entries. */
    struct rows rows = {0};
    bool is_disputed = false;
    TRY(standing_rows(publisher, first.handle, &rows));
    for (size_t i = 0; i < rows.count; i++) {
        TRY(doubt_of(txn, network->name, network->pub.origin, rows.at[i].leaf, &reason));
        if (reason != 0 && ledger_is_live(&rows.at[i])) {
            is_disputed = true;
            TRY(rivals_mark(publisher, &rows.at[i], DISPUTED_S));
        }
    }
    return is_disputed ? STATUS_OK : rivals_end_dispute(publisher, &first);
}

bool
dispute_can_mark(struct network *network)
{
    if (network->charter == NULL) {
        return false;
    }
    struct charter_settings settings;
    charter_settings(network->charter, &settings);
    return settings.replication == CHARTER_FULL && engine_can_publish(network);
}

enum status
dispute_publish(void *ctx, struct store_txn *txn, const char *origin, uint64_t leaf)
{
    struct network *network = ctx;
    if (strcmp(origin, network->pub.origin) != 0 || !dispute_can_mark(network)) {
        return STATUS_OK;
    }
    /* The dispute must be recorded even if its report can no longer be opened and marked. */
    const enum status st = update_mark(network, txn, leaf);
    return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
}

static bool
lacks_mark(struct network *network, struct store_txn *txn, uint64_t leaf)
{
    struct ledger_entry entry;
    struct publisher publisher;
    if (ledger_entry(txn, network->pub.id, leaf, &entry) != STATUS_OK ||
        snapshot_publisher(network, entry.member, txn, &publisher) != STATUS_OK) {
        return false;
    }

    struct ledger_row row;
    struct reopened reopened;
    uint32_t reason = 0;
    enum status st = newest_row(&publisher, leaf, &row);
    THEN(st, doubt_of(txn, network->name, network->pub.origin, row.leaf, &reason));
    const bool lacks = st == STATUS_OK && reason != 0 && ledger_is_live(&row) &&
                       persons_open(&publisher, &row, &reopened) == STATUS_OK &&
                       !part_is_marked(reopened.report);
    publisher_end(&publisher);
    return lacks;
}

bool
dispute_any_unmarked(struct network *network, struct store_txn *txn)
{
    struct recall_row open = recall_row_of(RECALL_DOUBT_OPEN, "", "", 0);
    bool begun = false;
    while (recall_row_next(txn, network->name, RECALL_ALL, &open, &begun) == STATUS_OK) {
        if (strcmp(open.origin, network->pub.origin) == 0 &&
            lacks_mark(network, txn, open.leaf)) {
            return true;
        }
    }
    return false;
}

enum status
dispute_publish_all(struct network *network, struct store_txn *txn)
{
    struct recall_row open = recall_row_of(RECALL_DOUBT_OPEN, "", "", 0);
    bool begun = false;
    enum status st;
    while ((st = recall_row_next(txn, network->name, RECALL_ALL, &open, &begun)) == STATUS_OK) {
        TRY(dispute_publish(network, txn, open.origin, open.leaf));
    }
    return none_is_fine(st);
}

enum status
dispute_send_report(struct network *network, struct store_txn *txn, const char *member,
                    uint64_t leaf, struct call_sink *sink)
{
    struct publisher publisher;
    struct ledger_row row;
    struct reopened reopened;
    TRY(snapshot_publisher(network, member, txn, &publisher));

    enum status st = newest_row(&publisher, leaf, &row);
    THEN(st, persons_reopen(&publisher, row.leaf, &reopened));
    if (st == STATUS_OK && strcmp(publisher.context->member, member) == 0) {
        Hr__Report report = *reopened.report;
        report.held = report.held || row.held;
        const size_t count = hr__report__get_packed_size(&report);
        uint8_t *bytes = xmalloc(count);
        sink->blob(sink->ctx, "report", (struct view){bytes, hr__report__pack(&report, bytes)});
        free_secret(bytes, count);
    }

    publisher_end(&publisher);
    return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
}
