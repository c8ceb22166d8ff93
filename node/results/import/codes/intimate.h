/* import/codes/intimate.h: which texts and studies are intimate.  Others may be able to see a
 * physician's screen, so these stay behind a click unless her department treats them.  Unlike a
 * sensitive result (sensitive.h), they are not restricted.  `specialties` is the department's
 * set of enum specialty, and the words are in vocabulary/clinical_words.csv.  Pure. */
#ifndef NODE_IMPORT_INTIMATE_H
#define NODE_IMPORT_INTIMATE_H

#include "proto/text.h"

/* Return whether a department sees findings of the breast, the reproductive organs and the
 * anus. */
bool intimate_organs_are_treated(unsigned specialties);

/* Return whether even the name of a laboratory test is withheld, because it tells of a
 * pregnancy, or of a venereal or psychiatric diagnosis. */
bool intimate_name(unsigned specialties, struct view name);

/* Like intimate_name, for a finding.  Those organs count too. */
bool intimate_text(unsigned specialties, struct view text);

/* Return whether all findings of a study with this name are intimate. */
bool intimate_study(unsigned specialties, struct view name);

#endif
