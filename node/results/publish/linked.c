#include "node/results/publish/linked.h"

#include "proto/base.h"

#include "node/results/publish/local_patients.h"
#include "node/results/publish/numbers.h"
#include "node/results/publish/persons.h"

struct linking {
    struct publisher *publisher;
    struct linked *all;
};

static struct linked_document *
document_of(struct linked *all, const char *type)
{
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i].type, type) == 0) {
            return &all->at[i];
        }
    }
    return NULL;
}

enum status
linked_add(struct publisher *publisher, const Hr__Identifier *id, struct linked *out)
{
    if (document_of(out, id->type) != NULL) {
        /* A second document of the same type would belong to another person. */
        return STATUS_OK;
    }
    if (out->count == LINKED_MAX) {
        return STATUS_TOO_BIG;
    }
    struct linked_document *document = &out->at[out->count++];
    snprintf(document->type, sizeof document->type, "%s", id->type);
    snprintf(document->value, sizeof document->value, "%s", id->value);
    return opted_out_add_identifier(publisher, id, &out->who);
}

static enum status
link_number(const struct linking *linking, uint64_t number)
{
    Hr__PatientNumber *known;
    enum status st = numbers_read(linking->publisher, number, &known);
    /* Do not link through a number that many share, or whose results were moved: after a move,
     * its persons include the wrong patient. */
    bool sure = st == STATUS_OK && !known->crowded && known->n_owner == 0;
    for (size_t i = 0; sure && st == STATUS_OK && i < known->n_persons; i++) {
        const Hr__Identifier *id = NULL;
        st = numbers_open(linking->publisher, known->persons[i], &id);
        THEN(st, linked_add(linking->publisher, id, linking->all));
    }
    return st;
}

bool
linked_is_twin(const struct ledger_row *row, const struct ledger_row *other)
{
    return ledger_is_live(other) && other->group == row->group && other->type != row->type &&
           ledger_is_complete(other) && other->type != LEDGER_ERASED;
}

static enum status
link_twin(const struct linking *linking, const Hr__Identifier *id,
          const struct ledger_row *twin, uint64_t name)
{
    struct publisher *publisher = linking->publisher;
    const Hr__Identifier *other = NULL;
    const Hr__Report *report = NULL;
    struct view sealed;
    TRY(opted_out_add(publisher->txn, publisher->context->network, twin->person,
                      &linking->all->who));
    if (persons_get(publisher->txn, publisher->context->network, twin->person, &sealed) ==
        STATUS_OK) {
        TRY(numbers_open_bytes(publisher, sealed, &other));
    } else if (twin->held && standing_open(publisher, twin, id, &report) == STATUS_OK &&
               report->patient != NULL && report->patient->n_identifiers > 0) {
        /* Decrypting a restricted record needs no identifier, so read the twin's identifier
         * from its record. */
        other = report->patient->identifiers[0];
    } else {
        return STATUS_OK;
    }

    TRY(linked_add(publisher, other, linking->all));
    struct linked_document *document = document_of(linking->all, other->type);
    if (document != NULL && document->name == 0 && strcmp(document->value, other->value) == 0) {
        document->name = name;
    }
    return STATUS_OK;
}

static enum status
link_row(void *ctx, const Hr__Identifier *id, struct ledger_row *row)
{
    const struct linking *linking = ctx;
    struct linked_document *document = document_of(linking->all, id->type);
    const Hr__Report *report = NULL;
    struct rows rows = {.at = NULL};
    assert(document != NULL);
    if (document->name == 0 &&
        standing_open(linking->publisher, row, id, &report) == STATUS_OK &&
        report->patient != NULL) {
        document->name = known_name_hash(linking->publisher->context, report->patient->name);
    }

    TRY(ledger_is_complete(row) ? standing_rows(linking->publisher, row->handle, &rows)
                                : STATUS_OK);
    for (size_t i = 0; i < rows.count; i++) {
        TRY(linked_is_twin(row, &rows.at[i])
                ? link_twin(linking, id, &rows.at[i], document->name)
                : STATUS_OK);
    }

    for (size_t i = 0; i < LEDGER_NUMBERS_MAX; i++) {
        TRY(row->numbers[i] == 0 ? STATUS_OK : link_number(linking, row->numbers[i]));
    }
    return STATUS_OK;
}

enum status
linked_each_row(struct publisher *publisher, struct linked *all, linked_visit *visit, void *ctx)
{
    enum status st = STATUS_OK;
    all->unknown = 0;
    for (size_t d = 0; st == STATUS_OK && d < all->count; d++) {
        struct candidates list = {.count = 0};
        Hr__Identifier id = HR__IDENTIFIER__INIT;
        id.type = all->at[d].type;
        id.value = all->at[d].value;
        st = standing_all_candidates(publisher, &id, &list);
        const uint64_t size = publisher->next;
        for (size_t i = 0; st == STATUS_OK && i < list.count; i++) {
            struct ledger_row row;
            if (list.at[i].log != publisher->log || list.at[i].state != CANDIDATE_LIVE) {
                continue;
            }
            publisher_forget(publisher);
            st = ledger_get(publisher->txn, publisher->log, list.at[i].leaf, &row);
            all->unknown += st == STATUS_NOT_FOUND;
            THEN(st, ledger_is_live(&row) ? visit(ctx, &id, &row) : STATUS_OK);
            st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
        }
        candidates_free(&list);
        if (publisher->next > size) {
            THEN(st, numbers_republished(publisher, &id));
        }
    }
    return st;
}

enum status
linked_find(struct publisher *publisher, const Hr__Identifier *id, struct linked *out)
{
    TRY(linked_add(publisher, id, out));
    const bool is_hospital = publisher->context->network_key != NULL;
    return is_hospital
               ? linked_each_row(publisher, out, link_row, &(struct linking){publisher, out})
               : STATUS_OK;
}

bool
linked_is_uncertain(const struct linked *all, size_t index)
{
    return all->at[index].uncertain || (all->at[0].name != 0 && all->at[index].name != 0 &&
                                        all->at[index].name != all->at[0].name);
}

json_t *
linked_mask(const char *type, const char *value)
{
    const size_t count = strlen(value);
    return json_sprintf("%s:*%s", type, value + (count > 4 ? count - 4 : 0));
}

json_t *
linked_masked(const struct linked *all)
{
    json_t *list = json_array();
    for (size_t i = 0; i < all->count; i++) {
        json_array_append_new(list, linked_mask(all->at[i].type, all->at[i].value));
    }
    return list;
}
