/* reopening.c: opens the issuer's own records with the identifiers of persons.h. */
#include "proto/base.h"

#include "node/results/publish/numbers.h"
#include "node/results/publish/persons.h"
#include "node/results/publish/standing.h"

/* Find the identifier of a row's patient.  Fall back on the table of local patient numbers,
 * where earlier releases stored it. */
static enum status
find_identifier(struct publisher *publisher, const struct ledger_row *row,
                const Hr__Identifier **id)
{
    struct view sealed;
    const enum status st =
        persons_get(publisher->txn, publisher->context->network, row->person, &sealed);
    if (st != STATUS_NOT_FOUND) {
        return st == STATUS_OK ? numbers_open_bytes(publisher, sealed, id) : st;
    }

    for (size_t i = 0; i < LEDGER_NUMBERS_MAX && row->numbers[i] != 0; i++) {
        Hr__PatientNumber *known;
        TRY(numbers_read(publisher, row->numbers[i], &known));
        for (size_t k = 0; k < known->n_persons; k++) {
            const ProtobufCBinaryData person = known->persons[k]->person;
            if (person.len == HANDLE_BYTES &&
                memcmp(person.data, row->person, HANDLE_BYTES) == 0) {
                return numbers_open(publisher, known->persons[k], id);
            }
        }
    }
    return STATUS_NOT_FOUND;
}

enum status
persons_open(struct publisher *publisher, const struct ledger_row *row, struct reopened *out)
{
    out->row = *row;
    enum status st = find_identifier(publisher, row, &out->id);
    THEN(st, standing_open(publisher, row, out->id, &out->report));
    return st == STATUS_NOT_FOUND ? STATUS_UNAVAILABLE : st;
}

enum status
persons_reopen(struct publisher *publisher, uint64_t leaf, struct reopened *out)
{
    struct ledger_row row;
    struct ledger_entry entry;
    TRY(ledger_get(publisher->txn, publisher->log, leaf, &row));
    bool is_live = ledger_is_live(&row) && row.type != LEDGER_ERASED;
    if (is_live) {
        TRY(returned_is_live(publisher->txn, publisher->log, leaf, &is_live));
    }
    TRY(is_live ? ledger_entry(publisher->txn, publisher->log, leaf, &entry)
                : STATUS_NOT_FOUND);
    publisher_act_for(publisher, entry.member);
    return persons_open(publisher, &row, out);
}
