/* relative.h: signs that the patient is a child who was registered with an adult's document.
 * Pure. */
#ifndef PROTO_RELATIVE_H
#define PROTO_RELATIVE_H

#include <stdint.h>

#include "proto/view.h"

/* A document's holder who is this much older than the patient is taken for a relative. */
enum { RELATIVE_YEARS = 12 };

/* What a look-up states of its patient.  The name and the birth date may be NULL. */
struct stated_patient {
    const char *type, *value; /* the document, in its normal form (identifier.h) */
    const char *name;
    const char *birth_date; /* YYYY[-MM[-DD]] */
};

/* Return whether the document's results must not be shown for this patient: the name is a
 * baby's, or the birth date is that of a child under 14 whose card is of somebody
 * RELATIVE_YEARS older.  A child's own card counts even under a baby's name.  `today` is in
 * days since 1970. */
bool relative_holds_document(const struct stated_patient *patient, int32_t today);

/* What the name of a ward or department says of its patients, the strongest sign last.  NICU
 * is the intensive care unit of neonatology in some hospitals, and of neurology in others. */
enum ward { WARD_OTHER, WARD_PERHAPS_NEONATAL, WARD_NEONATAL };

/* Return what `name` says, or `known` if that is the stronger sign. */
enum ward relative_ward(enum ward known, struct view name);

#endif
