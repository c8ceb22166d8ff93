#include "node/oversight/audit/daemon/who_patient.h"

#include <sodium.h>

#include "node/core/engine/acting.h"
#include "node/results/publish/moved.h"
#include "proto/base.h"
#include "proto/list.h"
#include "store/index.h"

static bool
has_person(const struct who_patient *patient, const uint8_t person[HANDLE_BYTES])
{
    for (size_t i = 0; i < patient->person_count; i++) {
        if (memcmp(patient->persons[i], person, HANDLE_BYTES) == 0) {
            return true;
        }
    }
    return false;
}

bool
who_patient_is_named(const struct who_patient *who_patient, const Hr__Kept *kept)
{
    uint8_t person[HANDLE_BYTES];
    for (size_t i = 0; kept->access != NULL && i < kept->access->n_patients; i++) {
        const ProtobufCBinaryData patient = kept->access->patients[i];
        if (patient.len == HANDLE_BYTES && has_person(who_patient, patient.data)) {
            return true;
        }
    }
    identity_person_at(who_patient->network->ledger_key, who_patient->member, kept->type,
                       kept->value, person);
    return has_person(who_patient, person);
}

const struct candidate *
who_patient_result(const struct who_patient *patient, const Hr__Leaf *leaf)
{
    for (size_t i = 0; i < patient->found.count; i++) {
        const struct candidate *candidate = &patient->found.at[i];
        if (candidate->leaf == leaf->index && strcmp(candidate->origin, leaf->origin) == 0) {
            return candidate;
        }
    }
    return NULL;
}

/* ---- the patient's other identifiers ----
 *
 * A report with two identifiers has an entry for each.  This also finds the second entry if an
 * earlier release kept only the hash of its identifier. */

struct twins {
    struct who_patient *patient;
    struct store_txn *txn;
    size_t of; /* index in patient->found */
    struct ledger_row row;
    /* True in the first pass, which collects the patient's other identifiers.  The second pass
     * collects their entries. */
    bool linking;
    enum status status;
};

static void
add_candidate(struct candidates *found, struct candidate like, uint64_t leaf)
{
    found->at = xrealloc(found->at, (found->count + 1) * sizeof *found->at);
    found->at[found->count] = like;
    found->at[found->count++].leaf = leaf;
}

static bool
take_other_identifier(void *ctx, uint32_t log, uint64_t leaf)
{
    struct twins *pair = ctx;
    struct who_patient *patient = pair->patient;
    struct ledger_row other;
    enum status st = log == patient->found.at[pair->of].log
                         ? ledger_get(pair->txn, log, leaf, &other)
                         : STATUS_NOT_FOUND;
    if (st != STATUS_OK || other.type <= LEDGER_ERASED || other.type == pair->row.type ||
        other.group != pair->row.group) {
        pair->status = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    } else if (has_person(patient, other.person)) {
        if (!pair->linking) {
            add_candidate(&patient->found, patient->found.at[pair->of], leaf);
        }
    } else if (pair->linking && ledger_is_live(&pair->row) && ledger_is_live(&other)) {
        if (patient->person_count == PERSONS_MAX) {
            pair->status = STATUS_TOO_BIG;
        } else {
            memcpy(patient->persons[patient->person_count++], other.person, HANDLE_BYTES);
        }
    }
    return pair->status == STATUS_OK;
}

static enum status
find_other_identifiers(struct who_patient *patient, struct store_txn *txn, bool linking)
{
    struct twins pair = {
        .patient = patient, .txn = txn, .linking = linking, .status = STATUS_OK};
    const size_t count = patient->found.count;
    enum status st = STATUS_OK;

    /* Newest first, so that an entry is described by the current version of its report. */
    for (size_t i = count; st == STATUS_OK && i > 0; i--) {
        pair.of = i - 1;
        st = ledger_get(txn, patient->found.at[pair.of].log, patient->found.at[pair.of].leaf,
                        &pair.row);
        if (st == STATUS_OK && pair.row.type > LEDGER_ERASED) {
            st = store_index_find(txn, pair.row.handle, take_other_identifier, &pair);
        }
        st = st == STATUS_OK || st == STATUS_NOT_FOUND ? pair.status : st;
    }
    return st;
}

/* ---- results that were moved to the patient ---- */

/* The ledger rows that have the same report number and day. */
struct siblings {
    struct store_txn *txn;
    uint32_t log;
    struct rows rows; /* malloced */
    enum status status;
};

static bool
take_sibling(void *ctx, uint32_t log, uint64_t leaf)
{
    struct siblings *siblings = ctx;
    struct rows *rows = &siblings->rows;
    list_grow(&rows->at, &rows->room, rows->count + 1, sizeof *rows->at);
    if (log == siblings->log) {
        const enum status st = ledger_get(siblings->txn, log, leaf, &rows->at[rows->count]);
        rows->count += st == STATUS_OK;
        siblings->status = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return siblings->status == STATUS_OK;
}

/* Add the versions that the result patient->found.at[of] had under the patient of the row
 * `from`. */
static void
add_versions_before_move(struct who_patient *patient, size_t of, const struct ledger_row *from,
                         const struct rows *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const Hr__Leaf leaf = {.origin = patient->found.at[of].origin,
                               .index = rows->at[i].leaf};
        if (moved_left_behind(from, &rows->at[i]) &&
            who_patient_result(patient, &leaf) == NULL) {
            add_candidate(&patient->found, patient->found.at[of], leaf.index);
        }
    }
    /* Search for the former identifier too, because the index files this node's own look-ups
     * under the identifier that was asked for. */
    patients_want(&patient->search, patients_tag_of_person(from->person));
}

static enum status
follow_move(struct who_patient *patient, struct store_txn *txn, size_t of)
{
    struct siblings siblings = {
        .txn = txn, .log = patient->found.at[of].log, .status = STATUS_OK};
    struct ledger_row row;
    enum status st = ledger_get(txn, siblings.log, patient->found.at[of].leaf, &row);
    if (st != STATUS_OK || row.type <= LEDGER_ERASED) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    st = store_index_find(txn, row.handle, take_sibling, &siblings);
    THEN(st, siblings.status);
    for (size_t i = 0; st == STATUS_OK && i < siblings.rows.count; i++) {
        bool moved;
        st = moved_between(txn, siblings.log, &siblings.rows.at[i], &row, &moved);
        if (st == STATUS_OK && moved) {
            add_versions_before_move(patient, of, &siblings.rows.at[i], &siblings.rows);
        }
    }

    free(siblings.rows.at);
    return st;
}

/* ---- the search ---- */

static enum status
add_document(struct who_patient *patient, struct store_txn *txn,
             struct linked_document *document)
{
    struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX];
    struct candidates more = {.at = NULL};
    uint16_t today = 0;
    TRY(token_day_of_ms(engine_now_ms(), &today));
    identity_person_at(patient->network->ledger_key, patient->member, document->type,
                       document->value, patient->persons[patient->person_count++]);
    enum status st = own_results_find(patient->network, txn, patient->member, document->type,
                                      document->value, token_quarter_of_day(0),
                                      token_quarter_of_day(today) + 1, keys, &more);
    sodium_memzero(keys, sizeof keys);
    for (size_t i = 0; st == STATUS_OK && i < more.count; i++) {
        add_candidate(&patient->found, more.at[i], more.at[i].leaf);
    }

    candidates_free(&more);
    return st;
}

/* Add the patient's identifiers and results to the tags that patient->search looks for. */
static void
add_search_tags(struct who_patient *patient)
{
    for (size_t i = 0; i < patient->person_count; i++) {
        patients_want(&patient->search, patients_tag_of_person(patient->persons[i]));
    }
    for (size_t i = 0; i < patient->found.count; i++) {
        const struct candidate *candidate = &patient->found.at[i];
        patients_want(&patient->search,
                      patients_tag_of_result(candidate->origin, candidate->leaf));
    }
}

enum status
who_patient_find(struct who_patient *patient, struct store_txn *txn, const Hr__Identifier *id)
{
    TRY(snapshot_linked(patient->network, patient->member, txn, id, &patient->documents));
    for (size_t i = 0; i < patient->documents.count; i++) {
        if (!linked_is_uncertain(&patient->documents, i)) {
            TRY(add_document(patient, txn, &patient->documents.at[i]));
        }
    }

    TRY(find_other_identifiers(patient, txn, true));
    TRY(find_other_identifiers(patient, txn, false));

    /* follow_move appends to the list during this loop, so a result is followed through several
     * moves. */
    for (size_t i = 0; i < patient->found.count; i++) {
        TRY(follow_move(patient, txn, i));
    }

    add_search_tags(patient);
    return STATUS_OK;
}
