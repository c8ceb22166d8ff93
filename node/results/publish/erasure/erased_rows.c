/* publish/erasure/erased_rows.c: erases persons from the tables of local patient numbers
 * (numbers.h), received withdrawals (ledger.h) and document ids (channels.h). */
#include "proto/base.h"

#include "node/results/publish/carried.h"
#include "node/results/publish/channels.h"
#include "node/results/publish/erasure/erased.h"
#include "node/results/publish/message_row.h"
#include "node/results/publish/numbers.h"
#include "proto/bigend.h"
#include "store/cursor.h"
#include "store/spaces.h"

enum { ROWS_AT_ONCE = 500 };

/* What becomes of a row. */
enum row_fate { ROW_STAYS, ROW_CHANGES, ROW_GOES };

/* Remove the erased persons from `list` in place, and return how many remain. */
static size_t
remove_erased_persons(const struct erased_persons *who, Hr__KnownPerson **list, size_t count)
{
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        if (!erased_has(who, list[i]->person.data, list[i]->person.len)) {
            list[kept++] = list[i];
        }
    }
    return kept;
}

static enum row_fate
clean_number(const struct erased_wanted *wanted, ProtobufCMessage *message)
{
    Hr__PatientNumber *known = (Hr__PatientNumber *)message;
    size_t persons = known->n_persons, owners = known->n_owner;
    if (persons + owners + known->n_erased == 0) {
        /* The row names nobody, and messages may be waiting for this number. */
        return ROW_STAYS;
    }
    if (wanted->older_s != 0 && known->seen == 0) {
        /* Earlier releases stored no time, so the retention period starts now. */
        known->seen = wanted->now_s;
        return ROW_CHANGES;
    }
    if (wanted->older_s != 0) {
        return known->seen < wanted->older_s ? ROW_GOES : ROW_STAYS;
    }
    if (wanted->later) {
        return ROW_STAYS;
    }

    bool last = persons > 0 && erased_has(wanted->who, known->persons[persons - 1]->person.data,
                                          known->persons[persons - 1]->person.len);
    known->n_persons = remove_erased_persons(wanted->who, known->persons, persons);
    known->named = last ? 0 : known->named;
    if (known->n_persons == persons) {
        return ROW_STAYS;
    }

    const bool empty = known->n_persons + known->n_erased == 0 && known->changed == 0;
    return empty ? ROW_GOES : ROW_CHANGES;
}

/* If a local number belonged to an erased person, record that in its row, unless known->changed
 * is later than the erasure.  The person's old results must be refused even if they come
 * without an identifier, or after the number was reassigned. */
static enum status
mark_number(struct publisher *publisher, const struct erased_wanted *wanted, uint64_t number,
            Hr__PatientNumber *known)
{
    Hr__ErasedHolder holder = HR__ERASED_HOLDER__INIT;
    Hr__KnownPerson **list = known->n_owner > 0 ? known->owner : known->persons;
    size_t count = known->n_owner > 0 ? known->n_owner : known->n_persons;
    for (size_t i = 0; i < count; i++) {
        if (erased_has(wanted->who, list[i]->person.data, list[i]->person.len)) {
            holder.person = list[i]->person;
        }
    }
    if (holder.person.len == 0 || known->changed > wanted->at_s) {
        return STATUS_OK;
    }

    publisher_forget(publisher);
    holder.at = wanted->at_s;
    holder.size = wanted->size;
    TRY(numbers_add_erased(publisher, known, &holder));
    return numbers_change(publisher, number, known, NULL);
}

static bool
is_old(const struct erased_wanted *wanted, const Hr__TakenBack *taken_back)
{
    if (taken_back->sent != 0) {
        return taken_back->sent < wanted->older_s;
    }
    const int64_t at =
        taken_back->reported_to != 0 ? taken_back->reported_to : taken_back->collected_to;
    return at < wanted->older_s;
}

/* Remove the expired withdrawals from a list.  A patient's erasure removes none: they hold only
 * keyed hashes and times, and a withdrawn result must stay withdrawn if the erasure is
 * lifted. */
static enum row_fate
clean_withdrawals(const struct erased_wanted *wanted, ProtobufCMessage *message)
{
    Hr__TakenBackList *list = (Hr__TakenBackList *)message;
    size_t before = list->n_items;
    list->n_items = 0;
    for (size_t i = 0; i < before; i++) {
        Hr__TakenBack *taken_back = list->items[i];
        if (wanted->older_s == 0 || !is_old(wanted, taken_back)) {
            list->items[list->n_items++] = taken_back;
        }
    }
    if (list->n_items == before) {
        return ROW_STAYS;
    }
    return list->n_items == 0 ? ROW_GOES : ROW_CHANGES;
}

static const struct {
    uint8_t space;
    const ProtobufCMessageDescriptor *of;
    enum row_fate (*clean)(const struct erased_wanted *wanted, ProtobufCMessage *message);
} tables[] = {{SPACE_NUMBERS, &hr__patient_number__descriptor, clean_number},
              {SPACE_TAKEN_BACK, &hr__taken_back_list__descriptor, clean_withdrawals},
              {SPACE_CHANNELS, NULL, NULL}}; /* clean_document reads these rows */

static enum status
write_row(struct store_txn *txn, const char *network, const struct erased_rows *at,
          const ProtobufCMessage *message, bool empty)
{
    struct view name = {at->after, at->after_count};
    if (empty) {
        return store_kv_drop(txn, tables[at->table].space, text_view(network), name);
    }
    return message_row_put(txn, tables[at->table].space, network, name, message);
}

/* Apply mark_number to the row at->after. *value is that row's content, and is reloaded
 * afterwards. */
static enum status
mark_number_row(struct publisher *publisher, const struct erased_wanted *wanted,
                const struct erased_rows *at, struct view *value)
{
    struct pb_box box;
    enum status st =
        pb_open(&box, &hr__patient_number__descriptor, *value, STORE_KV_VALUE_BYTES_MAX);
    THEN(st, mark_number(publisher, wanted, get_be64(at->after), box.message));
    pb_close(&box);
    TRY(st);
    return store_kv_get(publisher->txn, SPACE_NUMBERS, text_view(publisher->context->network),
                        (struct view){at->after, at->after_count}, value);
}

/* Decode the row at->after, count it if the erasure affects it, and unless `look` is set,
 * rewrite or delete it. */
static enum status
erase_from_row(struct store_txn *txn, const char *network, const struct erased_wanted *wanted,
               bool look, struct erased_rows *at, struct view value)
{
    struct pb_box box;
    enum status st = pb_open(&box, tables[at->table].of, value, STORE_KV_VALUE_BYTES_MAX);
    const Hr__PatientNumber *known =
        st == STATUS_OK && tables[at->table].space == SPACE_NUMBERS ? box.message : NULL;
    const uint64_t name = known == NULL ? 0 : known->named;
    enum row_fate fate =
        st == STATUS_OK ? tables[at->table].clean(wanted, box.message) : ROW_STAYS;
    if (fate != ROW_STAYS) {
        at->count++;
        if (known != NULL && at->after_count == 8 && at->number_count < ERASED_NUMBERS_MAX) {
            at->names[at->number_count] = known->named == 0 ? name : 1;
            at->numbers[at->number_count++] = get_be64(at->after);
        }
        st = look ? STATUS_OK : write_row(txn, network, at, box.message, fate == ROW_GOES);
    }

    pb_close(&box);
    return st == STATUS_NO_MEMORY || st == STATUS_OK || st == STATUS_IO || st == STATUS_NO_SPACE
               ? st
               : STATUS_CORRUPT;
}

static enum status
clean_document(struct publisher *publisher, const struct erased_wanted *wanted,
               const struct erased_rows *at)
{
    publisher_forget(publisher);
    return channels_erase(publisher, (struct view){at->after, at->after_count},
                          wanted->older_s == 0 ? wanted->who : NULL, wanted->older_s);
}

/* Clean the row that at->after names.  Without a publisher it is only counted. */
static enum status
clean_row(struct store_txn *txn, const char *network, const struct erased_wanted *wanted,
          struct publisher *publisher, struct erased_rows *at, struct view value)
{
    const bool look = publisher == NULL;
    const uint8_t space = tables[at->table].space;
    if (space == SPACE_CHANNELS) {
        return look ? STATUS_OK : clean_document(publisher, wanted, at);
    }
    const bool is_number = space == SPACE_NUMBERS && at->after_count == 8;
    if (!look && wanted->at_s != 0 && is_number) {
        TRY(mark_number_row(publisher, wanted, at, &value));
    }
    return erase_from_row(txn, network, wanted, look, at, value);
}

enum status
erased_rows_some(struct store_txn *txn, const char *network, const struct erased_wanted *wanted,
                 struct publisher *publisher, struct erased_rows *at, bool *over)
{
    const bool begins = at->table == 0 && at->after_count == 0;
    *over = false;

    /* In the first step, drop the rows that are keyed by person.  SPACE_REPEATED holds
     * decisions to repeat a test, which await this node's result (lookup/daemon/repeated.h). */
    for (size_t i = 0; publisher != NULL && begins && i < wanted->who->count; i++) {
        TRY(store_kv_drop_under(txn, SPACE_REPEATED, network,
                                (struct view){wanted->who->at[i], HANDLE_BYTES}));

        /* Unless the patient has later results, delete the stored identifier, even if a dispute
         * or recall keeps the last report. */
        if (!wanted->later) {
            TRY(carried_drop(txn, network, wanted->who->at[i]));
            TRY(none_is_fine(store_kv_drop(txn, SPACE_PERSONS, text_view(network),
                                           (struct view){wanted->who->at[i], HANDLE_BYTES})));
        }
    }

    for (int i = 0; i < ROWS_AT_ONCE && !*over; i++) {
        struct view name, value;
        const enum status st =
            store_kv_next(txn, tables[at->table].space, text_view(network),
                          (struct view){at->after, at->after_count}, &name, &value);
        if (st == STATUS_NOT_FOUND) {
            at->after_count = 0;
            *over = ++at->table == sizeof tables / sizeof *tables;
            continue;
        }
        TRY(st);
        if (name.count > sizeof at->after) {
            return STATUS_CORRUPT;
        }
        memcpy(at->after, name.bytes, name.count);
        at->after_count = name.count;
        TRY(clean_row(txn, network, wanted, publisher, at, value));
    }
    return STATUS_OK;
}
