/* documents/clinical_result.h: assembles one result from the observations of a CDA document.
 * Pure. */
#ifndef NODE_DOCUMENTS_CLINICAL_RESULT_H
#define NODE_DOCUMENTS_CLINICAL_RESULT_H

#include "node/results/documents/clinical_node.h"
#include "node/results/documents/clinical_terms.h"

/* A result while its parts are read.  Begin with a zeroed one whose status is "F". */
struct assembly {
    struct outline_result result;
    const char *quantity, *words, *judgement; /* the candidates for the result's value */
    const char *time;
    bool has_code_part, has_quantity_part; /* These parts were seen, even if they were empty. */
    const char *exclusion;                 /* why the result must be left out, or NULL */
};

/* Can this part still belong to the result?  If not, it begins the next one. */
bool assembly_accepts(const struct assembly *assembly, enum clinical_part part);

/* Read an observation that holds a part from PART_CODE to PART_REFERENCE, or PART_RESULT. */
void assembly_read_part(struct clinical *clinical, struct assembly *assembly,
                        const struct tree *observation, enum clinical_part part);

/* Read only the status, time, specimen, performers, panel and confidentiality that an
 * observation and its ancestors state. */
void assembly_read_context(struct clinical *clinical, struct assembly *assembly,
                           const struct tree *observation);

/* Choose the value, once all parts are read. */
void assembly_choose_value(struct outline *outline, struct assembly *assembly);

/* Return why an element does not state a fact about the patient, or NULL.  With
 * clinical->wants_refused, a negation is only noted. */
const char *clinical_exclusion(struct clinical *clinical, const struct tree *element);

/* Does the `confidentialityCode` of a document or section forbid showing it to others? */
bool clinical_is_confidential(struct clinical *clinical, const struct tree *at);

#endif
