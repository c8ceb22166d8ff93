/* audit/daemon/who_patient.h: the identifiers and results that belong to the patient of an
 * access list. */
#ifndef NODE_AUDIT_DAEMON_WHO_PATIENT_H
#define NODE_AUDIT_DAEMON_WHO_PATIENT_H

#include "node/exchange/erase/patients.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/daemon/own_results.h"
#include "node/results/publish/daemon/snapshot.h"

enum { PERSONS_MAX = 32 };

struct who_patient {
    struct network *network;
    const char *member;
    struct linked documents;
    struct candidates found; /* the patient's results in logs of this hospital */
    /* The identity_person hashes of the patient's identifier, of the documents that are
     * certainly linked to it, and of the identifiers that share a current report with these. */
    uint8_t persons[PERSONS_MAX][HANDLE_BYTES];
    size_t person_count;
    struct patients_search search;
};

/* Find the identifiers and results of patient `id`.  The caller sets patient->network and
 * patient->member first, and frees patient->found and patient->search even on failure. */
MUST_USE enum status who_patient_find(struct who_patient *patient, struct store_txn *txn,
                                      const Hr__Identifier *id);

bool who_patient_is_named(const struct who_patient *who_patient, const Hr__Kept *kept);
/* Return the patient's result at `leaf`, or NULL if that leaf is not one of the patient's
 * results. */
const struct candidate *who_patient_result(const struct who_patient *patient,
                                           const Hr__Leaf *leaf);

#endif
