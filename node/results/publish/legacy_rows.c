#include "node/results/publish/legacy_rows.h"

#include "proto/base.h"
#include "proto/day.h"

#include "node/core/upgrade/report.h"
#include "node/results/publish/journal/withdrawals.h"
#include "node/results/publish/standing.h"
#include "store/index.h"

enum { GROUP_MAX = 8 /* the most rows of one report that move_group handles */ };

/* ---- one row ---- */

struct same_handle {
    struct publisher *publisher;
    const struct ledger_row *row;
    struct ledger_row at[GROUP_MAX];
    size_t count;
    enum status status;
};

static bool
take_same_group(void *ctx, uint32_t log, uint64_t leaf)
{
    struct same_handle *handle = ctx;
    struct ledger_row *row = &handle->at[handle->count];
    if (log != handle->publisher->log || leaf == handle->row->leaf) {
        return true;
    }
    handle->status = ledger_get(handle->publisher->txn, log, leaf, row);
    handle->count += handle->status == STATUS_OK && row->group == handle->row->group &&
                     !ledger_is_complete(row);
    handle->status = handle->status == STATUS_NOT_FOUND ? STATUS_OK : handle->status;
    return handle->status == STATUS_OK && handle->count < GROUP_MAX;
}

/* Give the new handle to the other incomplete rows of the group.  They hold the same results
 * under another identifier, which the message may not name, and must be found by the report
 * number too. */
static enum status
move_group(struct publisher *publisher, const struct ledger_row *old,
           const struct ledger_row *now)
{
    struct same_handle handle = {.publisher = publisher, .row = old, .status = STATUS_OK};
    enum status st = store_index_find(publisher->txn, old->handle, take_same_group, &handle);
    st = st == STATUS_OK ? handle.status : st;
    for (size_t i = 0; st == STATUS_OK && i < handle.count; i++) {
        memcpy(handle.at[i].handle, now->handle, HANDLE_BYTES);
        st = ledger_put_again(publisher->txn, publisher->log, &handle.at[i]);
    }
    return st;
}

/* Set *newer if the row's withdrawal really made way for a newer version.  When the pseudonym
 * changed, version 1 withdrew the old leaf as an error and published the new version in the
 * next leaf. */
static enum status
has_newer(struct publisher *publisher, const struct ledger_row *row, uint32_t reason,
          bool *newer)
{
    struct ledger_row next;
    if (reason != REASON_IN_ERROR) {
        *newer = false;
        return STATUS_OK;
    }
    enum status st = ledger_get(publisher->txn, publisher->log, row->replaced_by + 1, &next);
    *newer = st == STATUS_OK && next.what == PUBLISH_NEW && next.group == row->group;
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* If the row's results were withdrawn, and not just to make way for a newer version, store that
 * withdrawal: the results may be sent again, while the withdrawal may not. */
static enum status
keep_withdrawal(struct publisher *publisher, const struct ledger_row *row,
                const Hr__Report *report)
{
    static char none[] = "";
    struct ledger_entry by;
    Hr__Report gone = *report;
    struct publish_message message = {.report = &gone};
    bool newer = false;
    if (row->replaced_by == NO_LEAF) {
        return STATUS_OK;
    }

    /* The service code was not stored, so let the withdrawal match any service. */
    gone.service = gone.service_code = none;
    enum status st = ledger_entry(publisher->txn, publisher->log, row->replaced_by, &by);
    THEN(st, has_newer(publisher, row, by.reason, &newer));
    message.withdraw = by.reason;
    return st == STATUS_OK && by.what == PUBLISH_WITHDRAW && by.reason != REASON_CORRECTED &&
                   !newer
               ? taken_back_deduce(publisher, &message, row->person)
               : st;
}

enum status
older_complete_row(struct publisher *publisher, const Hr__Identifier *id,
                   struct ledger_row *row)
{
    const struct ledger_row old = *row;
    const Hr__Report *report = NULL;
    uint16_t day = ANY_DAY;
    if (ledger_is_complete(row)) {
        return STATUS_OK;
    }

    enum status st = standing_open(publisher, row, id, &report);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (report->patient == NULL || report->patient->n_identifiers == 0) {
        return STATUS_OK;
    }

    id = id == NULL ? report->patient->identifiers[0] : id;
    (void)publish_day(report, &day);
    ledger_describe(publisher->context, report, id, old.version.sent_s, row);
    if (old.type == LEDGER_BARE) {
        /* The earlier release did not store the service code. */
        memset(row->service, 0, sizeof row->service);
    }

    identity_number(publish_identity_key(publisher->context), report->sending_application,
                    report->report_id, day, row->handle);

    st = ledger_put_again(publisher->txn, publisher->log, row);
    THEN(st, move_group(publisher, &old, row));
    return st == STATUS_OK && old.type == LEDGER_BARE ? keep_withdrawal(publisher, row, report)
                                                      : st;
}

/* ---- all rows of one patient ---- */

static enum status
is_incomplete(struct publisher *publisher, uint64_t leaf, bool *is)
{
    struct ledger_row row;
    if (leaf >= publisher->older) {
        return STATUS_OK;
    }
    const enum status st = ledger_get(publisher->txn, publisher->log, leaf, &row);
    *is = st == STATUS_OK && !ledger_is_complete(&row);
    return none_is_fine(st);
}

enum status
older_complete(struct publisher *publisher, const struct publish_message *message,
               const Hr__Identifier *id)
{
    struct candidates list = {.at = NULL};
    bool any = false;
    if (publisher->older == 0) {
        return STATUS_OK;
    }

    /* Usually no row is incomplete, and then nothing has to be decrypted. */
    enum status st = standing_any(publisher, message->report, id, is_incomplete, &any);
    if (st != STATUS_OK || !any) {
        return st;
    }

    st = standing_candidates(publisher, message->report, message->sent_s, id, &list);
    for (size_t i = 0; st == STATUS_OK && i < list.count; i++) {
        struct ledger_row row;
        if (list.at[i].log == publisher->log && list.at[i].leaf < publisher->older) {
            st = ledger_get(publisher->txn, publisher->log, list.at[i].leaf, &row);
            THEN(st, older_complete_row(publisher, id, &row));
            /* An entry that peers returned after a restore has no row. */
            st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
        }
    }

    candidates_free(&list);
    return st;
}

enum status
older_of_number(struct publisher *publisher, const struct publish_message *message,
                struct rows *rows)
{
    enum { MOST_S = 31 * DAY_S };
    uint8_t handle[HANDLE_BYTES];
    size_t kept = rows->count;
    uint16_t day;
    if (publisher->older == 0 ||
        !(publish_day(message->report, &day) ||
          token_day_of_ms(message->sent_s * 1000, &day) == STATUS_OK)) {
        return STATUS_OK;
    }

    report_handle1(publish_identity_key(publisher->context), message->report, handle);
    enum status st = standing_rows(publisher, handle, rows);
    for (size_t i = kept; st == STATUS_OK && i < rows->count; i++) {
        int64_t apart_s = rows->at[i].version.first_s - (int64_t)day * DAY_S;
        if (!ledger_is_complete(&rows->at[i]) && apart_s < MOST_S && apart_s > -MOST_S) {
            rows->at[kept++] = rows->at[i];
        }
    }

    rows->count = kept;
    return st;
}
