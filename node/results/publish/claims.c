/* If a polled database holds an older value than another channel has published, that result
 * becomes doubtful. */
#include "node/results/publish/claims.h"

#include "proto/base.h"

#include "node/results/publish/part.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/steps.h"
#include "proto/row.h"
#include "store/kv.h"

enum { RESULT_BYTES = 8 };

struct claim_name {
    uint8_t own[HANDLE_BYTES], other[HANDLE_BYTES], person[HANDLE_BYTES];
};

struct claim {
    struct claim_name name;
    struct view results; /* the hashes of the claimed results; empty if there is no claim */
};

static struct view
view_of_name(const struct claim_name *name)
{
    return (struct view){(const uint8_t *)name, sizeof *name};
}

/* Read the claim of `handle` on `row`. claim->results is valid until the next write to the
 * store. */
static enum status
read_claim(struct publisher *publisher, const uint8_t *handle, const struct ledger_row *row,
           struct claim *claim)
{
    struct view value;
    uint64_t length;
    claim->results = text_view("");
    memcpy(claim->name.own, handle, HANDLE_BYTES);
    memcpy(claim->name.other, row->handle, HANDLE_BYTES);
    memcpy(claim->name.person, row->person, HANDLE_BYTES);
    const enum status st =
        store_kv_get(publisher->txn, SPACE_CLAIMS, text_view(publisher->context->network),
                     view_of_name(&claim->name), &value);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (!row_take_number(&value, CLAIM_HEAD_BYTES, &length) || length > value.count) {
        return STATUS_CORRUPT;
    }

    claim->results = view_from(value, length);
    return STATUS_OK;
}

/* Write the hash of a result, and return whether `results` has it. */
static bool
find_result(const struct publisher *publisher, struct view results, const struct result *result,
            uint8_t hash[RESULT_BYTES])
{
    const Hr__Item *item = result->item;
    const char *texts[] = {"huren claim v1", result->report->report_id,
                           item->local_code, item->name,
                           item->sub_id,     identity_collected_at(result)};
    identity_hash(publish_identity_key(publisher->context), texts, sizeof texts / sizeof *texts,
                  hash, RESULT_BYTES);
    for (size_t at = 0; at + RESULT_BYTES <= results.count; at += RESULT_BYTES) {
        if (memcmp(results.bytes + at, hash, RESULT_BYTES) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
note_claim(struct publisher *publisher, const Hr__Report *said, const struct found *found,
           size_t at)
{
    const Hr__Report *stands = found->at[at].report;
    struct claim claim;
    TRY(read_claim(publisher, found->handle, &found->rows[at], &claim));

    const size_t head = CLAIM_HEAD_BYTES;
    uint8_t *value = report_alloc(publisher->arena,
                                  head + claim.results.count +
                                      RESULT_BYTES * (said->n_items + stands->n_items + 1));
    if (value == NULL) {
        return STATUS_NO_MEMORY;
    }

    memset(value, 0, head);
    claim.results.bytes = memcpy(value + head, claim.results.bytes, claim.results.count);

    for (size_t i = 0; i < said->n_items; i++) {
        for (size_t j = 0; j < stands->n_items; j++) {
            /* Either channel may send the next version, so claim the result as each of them
             * names it. */
            const struct result pair[] = {{said, said->items[i]}, {stands, stands->items[j]}};
            for (size_t k = 0; k < 2 && identity_same_across_channels(&pair[0], &pair[1]);
                 k++) {
                if (!find_result(publisher, claim.results, &pair[k],
                                 value + head + claim.results.count)) {
                    claim.results.count += RESULT_BYTES;
                }
            }
        }
    }

    return store_kv_put(publisher->txn, SPACE_CLAIMS, text_view(publisher->context->network),
                        view_of_name(&claim.name),
                        (struct view){value, head + claim.results.count});
}

enum status
claims_note(struct publisher *publisher, const struct publish_message *message,
            const struct found *found)
{
    for (size_t i = 0; message->polled && i < found->count; i++) {
        if (found->at[i].foreign) {
            TRY(note_claim(publisher, message->report, found, i));
        }
    }
    return STATUS_OK;
}

/* Move `name` to the next claim of the same database report. */
static enum status
next_claim(struct store_txn *txn, struct view network, struct claim_name *name)
{
    struct view found, value;
    TRY(store_kv_next(txn, SPACE_CLAIMS, network, view_of_name(name), &found, &value));
    if (found.count != sizeof *name || memcmp(found.bytes, name->own, HANDLE_BYTES) != 0) {
        return STATUS_NOT_FOUND;
    }
    memcpy(name, found.bytes, sizeof *name);
    return STATUS_OK;
}

enum status
claims_handle(struct store_txn *txn, const char *network, const uint8_t handle[HANDLE_BYTES],
              uint8_t out[HANDLE_BYTES])
{
    struct claim_name name = {0};
    memcpy(name.own, handle, HANDLE_BYTES);
    const enum status st = next_claim(txn, text_view(network), &name);
    memcpy(out, st == STATUS_OK ? name.other : handle, HANDLE_BYTES);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
claims_rows(struct publisher *publisher, const uint8_t handle[HANDLE_BYTES], struct rows *rows)
{
    const struct view network = text_view(publisher->context->network);
    struct claim_name name = {0};
    memcpy(name.own, handle, HANDLE_BYTES);
    enum status st;
    while ((st = next_claim(publisher->txn, network, &name)) == STATUS_OK) {
        const size_t before = rows->count;
        struct rows all = {.at = NULL};
        TRY(standing_rows(publisher, name.other, &all));
        for (size_t i = 0; i < all.count; i++) {
            if (ledger_is_live(&all.at[i]) &&
                memcmp(all.at[i].person, name.person, HANDLE_BYTES) == 0) {
                TRY(standing_push_row(publisher, rows, &all.at[i]));
            }
        }
        if (rows->count == before) {
            TRY(store_kv_drop(publisher->txn, SPACE_CLAIMS, network, view_of_name(&name)));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
claims_withdraw(struct publisher *publisher, const uint8_t handle[HANDLE_BYTES],
                const struct ledger_row *row, uint32_t reason)
{
    struct reopened reopened;
    struct claim claim;
    const enum status st = persons_reopen(publisher, row->leaf, &reopened);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND || st == STATUS_UNAVAILABLE ? STATUS_OK : st;
    }

    const Hr__Report *report = reopened.report;
    TRY(read_claim(publisher, handle, row, &claim));
    bool *stays = report_alloc(publisher->arena, report->n_items + 1);
    for (size_t i = 0; stays != NULL && i < report->n_items; i++) {
        uint8_t hash[RESULT_BYTES];
        stays[i] = !find_result(publisher, claim.results,
                                &(struct result){report, report->items[i]}, hash);
    }

    Hr__Report *rest = stays == NULL ? NULL : part_of(publisher->arena, report, stays);
    if (rest == NULL) {
        return STATUS_NO_MEMORY;
    }
    if (rest->n_items == report->n_items) {
        return STATUS_OK;
    }

    TRY(steps_withdraw(publisher, row->leaf, reason));
    rest->n_attachments = 0; /* Drop the attachments, because they show a withdrawn value. */
    memcpy(publisher->numbers, row->numbers, sizeof publisher->numbers);
    const struct plan_step step = {.what = PUBLISH_NEW,
                                   .continues = NO_LEAF,
                                   .rest_of = row->leaf,
                                   .follows = row->leaf,
                                   .held = row->held,
                                   .sent_s = row->version.sent_s,
                                   .doubted_s = row->doubted_s,
                                   .report = rest};
    return rest->n_items == 0 ? STATUS_OK
                              : steps_add(publisher, &step, reopened.id, row->handle);
}
