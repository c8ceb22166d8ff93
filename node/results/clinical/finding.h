/* clinical/finding.h: recognizes the few plain ways to say that nothing was found.  Any other
 * text needs a physician's eyes, so an unknown wording hides nothing.  The words are in
 * vocabulary/clinical_words.csv.  Pure. */
#ifndef NODE_CLINICAL_FINDING_H
#define NODE_CLINICAL_FINDING_H

#include "proto/text.h"

/* Return whether a value consists of negative words, perhaps with an assay's signal, as in
 * "阴性(0.02)". */
bool finding_is_negative(struct view value);

/* Return whether the text of a culture, a smear or a similar test says that nothing was found,
 * or nothing yet.  It needs a plain denial, and outside its denials it may have no sign of an
 * organism or a finding, and no unknown Latin word.  Other Chinese words are skipped. */
bool finding_is_nothing(struct view text);

/* Return whether a text states a dilution that reacted, such as "1:640" but not "<1:2". */
bool finding_has_titre(struct view text);

#endif
