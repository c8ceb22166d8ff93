/* identity.h: checks that an opened report belongs to the patient.  Source: DESIGN 5.  Pure. */
#ifndef NODE_LOOKUP_IDENTITY_H
#define NODE_LOOKUP_IDENTITY_H

#include "node/exchange/lookup/lookup.h"

/* Compare a report's name, sex and birth date with the question, the ID card number and the
 * other reports.  A mismatch sets leaf->in_doubt. */
void identity_compare_with(const struct lookup *lookup, struct lookup_leaf *leaf);

/* Return whether the question's name is that of an opened report with a suffix (name_extends),
 * and no opened report has that very name.  Hospitals mark namesakes in the same way, so the
 * birth date of the document's holder rules a newborn out, unless the sex differs. */
bool identity_suggests_newborn(const struct lookup *lookup);

/* Return whether the question gives the name, sex and birth date, the last two perhaps by the
 * card number.  An unknown sex, a partial date and a placeholder date do not count. */
bool identity_is_stated(const struct lookup_question *question);

#endif
